package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.sync.freshness.ComparedDirectories.Comparison;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the directories on the way to a path whose permissions must be compared with their store
 * before they grant access: those that are older than the request's interval, or invalidated. Sends
 * no request to a store. If nothing is due, it reads only caches. Thread-safe.
 */
public final class DueAncestors {
  /**
   * The way of one request, in one view.
   *
   * @param mount the innermost mount of the path
   * @param directories the known directories on the way to the path, the root first
   * @param interval the maximum age of their permissions
   */
  public record Way(
      MountPoint mount, NamespacePath path, List<DirectoryEntry> directories, long interval) {}

  /** A directory that is due. */
  public record Ancestor(MountPoint mount, NamespacePath path) {}

  private final ComparedDirectories compared;

  public DueAncestors(ComparedDirectories compared) {
    this.compared = compared;
  }

  /**
   * Returns the due directories, also those of the mounts around the path's own.
   *
   * @param mayHaveOwners false for a store that is known to have no owners
   */
  public List<Ancestor> find(
      AppliedView view,
      Way inner,
      Freshness freshness,
      Predicate<MountPoint> mayHaveOwners,
      long nowMillis) {
    List<Ancestor> due = List.of();
    int end = inner.directories().size();
    for (MountPoint mount = inner.mount(); mount != null; mount = view.mounts().around(mount)) {
      int top = mount.path().depth();
      Way way =
          mount.equals(inner.mount())
              ? inner
              : through(view, inner, Math.max(top, end - 1), freshness);
      Overrides above = Overrides.NONE;
      DirectoryState parent = null;
      for (int depth = top; depth < end && (depth > top || hasOwners(way, mount)); depth++) {
        DirectoryEntry directory = way.directories().get(depth);
        DirectoryState state = freshness.marks().facts().state(view, directory.id());
        Overrides own = above.and(Overrides.ofStatus(state));
        long since =
            Math.max(
                Math.max(own.invalidated(), own.outdated()),
                entryInvalidated(view, way, depth, parent));
        if (Marks.predatesAcls(view, mount, directory.id())) {
          since = Math.max(since, view.aclsFrom());
        }
        above = above.and(Overrides.ofSubtree(state));
        parent = state;
        if (isCompared(view, directory, since, way.interval(), nowMillis)) {
          continue;
        }
        if (!mayHaveOwners.test(mount)) {
          compared.put(Comparison.withoutOwners(way.directories().get(top).id()));
          break;
        }
        Ancestor ancestor = new Ancestor(mount, way.path().ancestor(depth));
        if (!isMarked(view, way, ancestor, freshness, since, nowMillis)) {
          due = new ArrayList<>(due);
          due.add(ancestor);
        }
      }
      end = Math.min(end, top);
    }
    return due;
  }

  /** The cache of an inner mount must not keep a permission that an outer mount has lost. */
  private static Way through(AppliedView view, Way way, int outerDepth, Freshness freshness) {
    NamespacePath outer = way.path().ancestor(outerDepth);
    long interval = freshness.rules().choices().permissionsMillis(view, outer, way.interval());
    return new Way(way.mount(), way.path(), way.directories(), interval);
  }

  private boolean hasOwners(Way way, MountPoint mount) {
    Comparison root = compared.get(way.directories().get(mount.path().depth()).id());
    return !mount.inactive() && (root == null || root.hasOwners());
  }

  /** The state index at which a directory's own entry was invalidated; 0 if it was not. */
  private static long entryInvalidated(
      AppliedView view, Way way, int depth, DirectoryState parent) {
    if (parent == null) {
      return 0;
    }
    String name = way.path().component(depth - 1);
    long parentId = way.directories().get(depth - 1).id();
    return parent.mayBeStale(name)
        ? new StaleEntries(view, null, parentId, parent).sinceOrMerged(name)
        : Overrides.ofEntries(parent);
  }

  private boolean isCompared(
      AppliedView view, DirectoryEntry directory, long since, long interval, long nowMillis) {
    if (interval < 0 && since == 0) {
      return true;
    }
    Comparison last = compared.get(directory.id());
    return last != null
        && last.index() >= since
        && interval != 0
        && (interval < 0 || last.index() >= view.timeRepairs().index())
        && (interval < 0 || nowMillis - last.millis() < interval)
        && directory.access().equals(last.access());
  }

  /** Whether an ordinary sync has compared the directory. If so, that is remembered. */
  private boolean isMarked(
      AppliedView view, Way way, Ancestor ancestor, Freshness freshness, long since, long now) {
    NamespacePath path = ancestor.path();
    // The listing of its parent leaves such a directory as it is.
    if (way.interval() == 0 || view.mounts().isMountPointOrAbove(path)) {
      return false;
    }
    Resolution found = freshness.rules().resolve(view, path).orElseThrow();
    NamespacePath mountPoint = ancestor.mount().path();
    Marks.Covering mark = freshness.marks().covering(view, found, mountPoint, SyncDepth.SELF);
    LoadType type = freshness.rules().loadType(view, way.path(), SyncOptions.getDefaultInstance());
    if (mark.invalidated()
        || mark.isOld(way.interval(), now)
        || (mark.isOutdated() && type != LoadType.NEVER)
        || freshness.marks().mayLackAcls(view, found, mountPoint, SyncDepth.SELF)) {
      return false;
    }
    DirectoryEntry directory = way.directories().get(path.depth());
    compared.put(
        new Comparison(
            directory.id(), directory.access(), mark.millis(), Math.max(mark.index(), since)));
    return true;
  }
}
