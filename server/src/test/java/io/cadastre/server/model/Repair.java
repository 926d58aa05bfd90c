package io.cadastre.server.model;

import java.util.HashSet;
import java.util.Set;

/** The syncs that follow a change which its store has refused for a difference. */
final class Repair {
  /** A rename of the deepest paths of a scenario needs no more. */
  static final int MAX_SYNCS = 12;

  private Repair() {}

  /** A change that deletes or replaces contents is left to its caller. */
  static boolean isFollowedByAttempt(Change change) {
    return !(change instanceof Change.Remove
        || change instanceof Change.Complete
        || (change instanceof Change.Move move && move.overwrite()));
  }

  /**
   * Brings the way to each path of the change up to date.
   *
   * @param maxSyncs after which a fault ends the repair
   */
  static void run(Namespace namespace, Change change, int maxSyncs) {
    Inode top = namespace.find(change.path());
    if (change instanceof Change.Remove remove && remove.recursive() && top.directory) {
      if (maxSyncs > 0) {
        SyncModel.compare(namespace, change.path(), SyncModel.Depth.ALL, SyncModel.Scope.ALL);
      }
      return;
    }
    Set<String> synced = new HashSet<>();
    for (String path : change.paths()) {
      while (synced.size() < maxSyncs) {
        String next = next(namespace, path, synced);
        if (next == null) {
          break;
        }
        synced.add(next);
        SyncModel.compare(namespace, next, SyncModel.Depth.SELF, SyncModel.Scope.ALL);
      }
    }
  }

  /** The deepest known entry on the way to a path, then the first missing one; else null. */
  private static String next(Namespace namespace, String path, Set<String> synced) {
    String missing = null;
    String known = path;
    while (namespace.find(known) == null) {
      missing = known;
      known = Paths.parent(known);
    }
    if (!synced.contains(known)) {
      return known;
    }
    return namespace.find(known).directory && !synced.contains(missing) ? missing : null;
  }
}
