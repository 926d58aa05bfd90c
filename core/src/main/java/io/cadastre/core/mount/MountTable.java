package io.cadastre.core.mount;

import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All mounts at one point in time. Immutable. A change creates a new table, in time proportional to
 * the number of mounts. A lookup takes one step for each component, and does not copy the path.
 */
public final class MountTable {
  private static final MountTable EMPTY = new MountTable(List.of());

  /** One component of the mounts' paths. A node without a mount has a descendant with one. */
  private static final class Node {
    private final Map<String, Node> children = new HashMap<>();
    // The mounts strictly below, by path.
    private final List<MountPoint> below = new ArrayList<>();
    private MountPoint mount;
  }

  // By path, ancestors first.
  private final List<MountPoint> mounts;
  // Written by the constructor only.
  private final Node root = new Node();
  private final Map<Long, MountPoint> byId = new HashMap<>();

  private MountTable(Collection<MountPoint> mounts) {
    this.mounts = mounts.stream().sorted(Comparator.comparing(MountPoint::path)).toList();
    for (MountPoint mount : this.mounts) {
      Node node = root;
      for (int i = 0; i < mount.path().depth(); i++) {
        node.below.add(mount);
        node = node.children.computeIfAbsent(mount.path().component(i), name -> new Node());
      }
      if (node.mount != null) {
        throw new IllegalArgumentException("two mounts at " + mount.path());
      }
      node.mount = mount;
      byId.put(mount.mountId(), mount);
    }
  }

  public static MountTable empty() {
    return EMPTY;
  }

  /**
   * A table of these mounts.
   *
   * @throws IllegalArgumentException if two of them are at one path or have one id
   */
  public static MountTable of(Collection<MountPoint> mounts) {
    long ids = mounts.stream().mapToLong(MountPoint::mountId).distinct().count();
    if (ids != mounts.size()) {
      throw new IllegalArgumentException("two mounts have the same id");
    }
    return mounts.isEmpty() ? EMPTY : new MountTable(mounts);
  }

  /**
   * Returns a table that includes this mount, in place of any mount with the same id.
   *
   * @throws IllegalArgumentException if a mount with another id is at its path
   */
  public MountTable with(MountPoint mount) {
    List<MountPoint> longer = others(mount.mountId());
    longer.add(mount);
    return new MountTable(longer);
  }

  /** Returns a table without the mount with this id, or this table if it has no such mount. */
  public MountTable without(long mountId) {
    List<MountPoint> shorter = others(mountId);
    return shorter.size() == mounts.size() ? this : of(shorter);
  }

  private List<MountPoint> others(long mountId) {
    List<MountPoint> others = new ArrayList<>(mounts);
    others.removeIf(mount -> mount.mountId() == mountId);
    return others;
  }

  /** The mount that a path belongs to, the innermost one; empty if it is outside any mount. */
  public Optional<MountResolution> resolve(NamespacePath path) {
    MountPoint innermost = root.mount;
    Node node = root;
    for (int i = 0; i < path.depth(); i++) {
      node = node.children.get(path.component(i));
      if (node == null) {
        break;
      }
      if (node.mount != null) {
        innermost = node.mount;
      }
    }
    return innermost == null
        ? Optional.empty()
        : Optional.of(new MountResolution(innermost, path.relativeTo(innermost.path())));
  }

  /** The innermost mount around another one; null if there is none. Allocates nothing. */
  public MountPoint around(MountPoint inner) {
    MountPoint outer = null;
    Node node = root;
    for (int i = 0; i < inner.path().depth() && node != null; i++) {
      outer = node.mount != null ? node.mount : outer;
      node = node.children.get(inner.path().component(i));
    }
    return outer;
  }

  /** The mount at exactly this path. */
  public Optional<MountPoint> at(NamespacePath path) {
    Node node = node(path);
    return node == null ? Optional.empty() : Optional.ofNullable(node.mount);
  }

  public Optional<MountPoint> byId(long mountId) {
    return Optional.ofNullable(byId.get(mountId));
  }

  public boolean isMountPoint(NamespacePath path) {
    Node node = node(path);
    return node != null && node.mount != null;
  }

  /** Whether a mount is at or below this path. A store's state never changes such an entry. */
  public boolean isMountPointOrAbove(NamespacePath path) {
    return isMountPoint(path) || holdsMountBelow(path);
  }

  /** Whether a mount is strictly below this path. */
  public boolean holdsMountBelow(NamespacePath path) {
    Node node = node(path);
    return node != null && !node.children.isEmpty();
  }

  /** The mounts strictly below this path, at any depth, by path. */
  public List<MountPoint> mountsBelow(NamespacePath path) {
    Node node = node(path);
    return node == null ? List.of() : Collections.unmodifiableList(node.below);
  }

  /** All mounts, by path, ancestors first. */
  public List<MountPoint> all() {
    return mounts;
  }

  public int size() {
    return mounts.size();
  }

  private Node node(NamespacePath path) {
    Node node = root;
    for (int i = 0; i < path.depth() && node != null; i++) {
      node = node.children.get(path.component(i));
    }
    return node;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof MountTable that && mounts.equals(that.mounts);
  }

  @Override
  public int hashCode() {
    return mounts.hashCode();
  }

  @Override
  public String toString() {
    return mounts.toString();
  }
}
