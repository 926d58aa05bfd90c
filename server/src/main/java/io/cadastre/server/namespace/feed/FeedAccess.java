package io.cadastre.server.namespace.feed;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedChangeRow.Access;
import io.cadastre.journal.record.proto.FeedChangeRow.Location;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Decides which names a reader may see, by the rules of a recursive listing of the watched
 * directory. Used by one thread, for one view.
 */
final class FeedAccess {
  private final AppliedView view;
  private final Caller caller;
  private final NamespacePath watched;
  private final Map<Access, Boolean> past = new HashMap<>();
  private final Map<NamespacePath, Boolean> present = new HashMap<>();

  FeedAccess(AppliedView view, Caller caller, NamespacePath watched) {
    this.view = view;
    this.caller = caller;
    this.watched = watched;
  }

  /** The inodes from the root to a path, as far as they exist. The index of each is its depth. */
  static List<InodeBody> along(AppliedView view, NamespacePath path) {
    List<InodeBody> inodes = new ArrayList<>();
    long parentId = InodeRow.ROOT_PARENT_ID;
    for (int depth = 0; depth <= path.depth(); depth++) {
      byte[] row =
          view.get(
              Family.CHILDREN,
              KeyLayout.child(parentId, depth == 0 ? "" : path.component(depth - 1)));
      if (row == null) {
        break;
      }
      inodes.add(InodeRow.body(row));
      parentId = InodeRow.id(row);
    }
    return inodes;
  }

  /**
   * Fails with PERMISSION_DENIED unless the caller may list the watched directory, or would reach
   * it if it existed.
   */
  void checkWatched() {
    List<InodeBody> inodes = caller.superuser() ? List.of() : along(view, watched);
    for (int depth = 0; depth < inodes.size() && isDirectory(inodes.get(depth)); depth++) {
      Permissions.check(
          caller, watched.ancestor(depth), InodeAccess.of(inodes.get(depth)), wanted(depth));
    }
  }

  /** Whether the caller could reach a location when it changed. */
  boolean allowed(Location location) {
    return caller.superuser() || location.getRestrictionsList().stream().allMatch(this::allowed);
  }

  boolean allowed(Access access) {
    return past.computeIfAbsent(
        access, key -> allows(FeedRows.inode(key.getInode()), key.getDepth()));
  }

  /**
   * Whether no directory on the way to this one, or the directory itself, denies the caller now.
   */
  boolean allowsNow(NamespacePath directory) {
    return caller.superuser()
        || present.computeIfAbsent(
            directory,
            path -> {
              List<InodeBody> inodes = along(view, path);
              return IntStream.range(0, inodes.size())
                  .allMatch(
                      depth -> !isDirectory(inodes.get(depth)) || allows(inodes.get(depth), depth));
            });
  }

  boolean mayEnter(InodeBody inode, int depth) {
    return isDirectory(inode) && allows(inode, depth);
  }

  private boolean allows(InodeBody directory, int depth) {
    return Permissions.allows(caller, InodeAccess.of(directory), wanted(depth));
  }

  private int wanted(int depth) {
    return depth < watched.depth() ? Permissions.EXECUTE : Permissions.READ | Permissions.EXECUTE;
  }

  static boolean isDirectory(InodeBody inode) {
    return inode.getKind() == InodeKind.DIRECTORY;
  }
}
