package io.cadastre.server.transaction.access;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.cache.BlockCache;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.DirectoryFacts;
import io.cadastre.server.state.cache.InodeAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Resolves a path in one view, and checks that the caller may traverse each directory. Directories
 * come from the cache, and the target's row from the inode store. Thread-safe.
 */
public final class PathResolver {
  private final DirectoryCache cache;

  public PathResolver(DirectoryCache cache) {
    this.cache = cache;
  }

  /** The cached facts about the directories that a resolution names. */
  public DirectoryFacts facts() {
    return cache.facts();
  }

  public BlockCache blocks() {
    return cache.blocks();
  }

  /**
   * Resolves a path.
   *
   * @return a resolution, whose row is null if the target or one of its ancestors is missing
   * @throws MetadataException NOT_A_DIRECTORY if an ancestor is not a directory; PERMISSION_DENIED
   *     if the caller may not traverse a directory
   */
  public Resolution resolve(AppliedView view, NamespacePath path, Caller caller) {
    return resolve(view, path, caller, false);
  }

  private Resolution resolve(
      AppliedView view, NamespacePath path, Caller caller, boolean cachedFiles) {
    List<DirectoryEntry> directories = new ArrayList<>(path.depth() + 1);
    if (path.isRoot()) {
      return new Resolution(
          path, List.of(), view.get(Family.CHILDREN, KeyLayout.child(InodeRow.ROOT_PARENT_ID, "")));
    }
    DirectoryEntry directory = directory(view, InodeRow.ROOT_PARENT_ID, "", path, 0);
    if (directory == null) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The cluster has no root yet; it is being initialized");
    }
    int last = path.depth() - 1;
    for (int i = 0; ; i++) {
      directories.add(directory);
      checkPassage(caller, path, i, directory);
      if (i == last) {
        return new Resolution(
            path,
            directories,
            cachedFiles
                ? cache.files().get(view, directory.id(), path.name())
                : view.get(Family.CHILDREN, KeyLayout.child(directory.id(), path.name())));
      }
      DirectoryEntry next = directory(view, directory.id(), path.component(i), path, i + 1);
      if (next == null) {
        return new Resolution(path, directories, null);
      }
      directory = next;
    }
  }

  /** As {@link #resolve}, but empty instead of NOT_A_DIRECTORY. */
  public Optional<Resolution> resolveUnlessBelowFile(
      AppliedView view, NamespacePath path, Caller caller) {
    return unlessBelowFile(view, path, caller, false);
  }

  /**
   * As {@link #resolveUnlessBelowFile}, for a freshness check: the row of a file that is read often
   * comes from memory, and must not be changed.
   */
  public Optional<Resolution> resolveMounted(AppliedView view, NamespacePath path, Caller caller) {
    return unlessBelowFile(view, path, caller, true);
  }

  private Optional<Resolution> unlessBelowFile(
      AppliedView view, NamespacePath path, Caller caller, boolean cachedFiles) {
    try {
      return Optional.of(resolve(view, path, caller, cachedFiles));
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_A_DIRECTORY) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * The directories from the root down to a path, without permission checks; empty unless the path
   * is a directory. Unlike a resolution, this needs no read of the inode store once they are
   * cached.
   */
  public List<DirectoryEntry> directoriesTo(AppliedView view, NamespacePath path) {
    List<DirectoryEntry> way = new ArrayList<>(path.depth() + 1);
    try {
      for (int depth = 0; depth <= path.depth(); depth++) {
        DirectoryEntry next =
            depth == 0
                ? directory(view, InodeRow.ROOT_PARENT_ID, "", path, 0)
                : directory(view, way.get(depth - 1).id(), path.component(depth - 1), path, depth);
        if (next == null) {
          return List.of();
        }
        way.add(next);
      }
      return way;
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_A_DIRECTORY) {
        throw e;
      }
      return List.of();
    }
  }

  /**
   * Makes the permission checks of {@link #resolve} on a path that was resolved for another caller.
   *
   * @throws MetadataException PERMISSION_DENIED if the caller may not traverse a directory
   */
  public static void checkPassage(Caller caller, Resolution resolution) {
    for (int i = 0; i < resolution.directories().size(); i++) {
      checkPassage(caller, resolution.path(), i, resolution.directories().get(i));
    }
  }

  private static void checkPassage(
      Caller caller, NamespacePath path, int depth, DirectoryEntry directory) {
    // Only the error needs the ancestor's path, which is a copy.
    if (!Permissions.allows(caller, directory.access(), Permissions.EXECUTE)) {
      Permissions.check(caller, path.ancestor(depth), directory.access(), Permissions.EXECUTE);
    }
  }

  private DirectoryEntry directory(
      AppliedView view, long parentId, String name, NamespacePath path, int depth) {
    DirectoryEntry cached = cache.get(parentId, name, view.stateIndex());
    if (cached != null) {
      return cached;
    }
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parentId, name));
    if (row == null) {
      return null;
    }
    InodeBody body = InodeRow.body(row);
    if (body.getKind() != InodeKind.DIRECTORY) {
      throw new MetadataException(
          ErrorCode.NOT_A_DIRECTORY, "Not a directory: " + path.ancestor(depth));
    }
    DirectoryEntry read =
        new DirectoryEntry(body.getId(), InodeAccess.of(body).interned(), view.stateIndex());
    cache.put(parentId, name, read);
    return read;
  }
}
