package io.cadastre.server.sync.write;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the deletes that only an unmount has caused: those below a directory of the store on which
 * another file system was mounted. It looks each such directory up once, after the run's listings,
 * and fails the run if the file system is missing. Used by one thread.
 */
final class NestedFileSystems {
  private final SyncContext context;
  private final Map<NamespacePath, Boolean> missing = new HashMap<>();
  private long lastDirectoryId;
  private boolean lastResult;

  NestedFileSystems(SyncContext context) {
    this.context = context;
  }

  boolean isBelowMissing(Pending delete) {
    if (delete.directoryId() != lastDirectoryId) {
      lastDirectoryId = delete.directoryId();
      try (AppliedView view = context.leadership().view()) {
        lastResult =
            context
                .directory(view, delete.directory().path())
                .filter(found -> isAtOrBelowMissing(view, delete.directory(), found))
                .isPresent();
      }
    }
    return lastResult;
  }

  private boolean isAtOrBelowMissing(AppliedView view, SyncTarget directory, Resolution found) {
    for (int depth = directory.mount().path().depth(); depth < found.path().depth(); depth++) {
      NamespacePath path = found.path().ancestor(depth + 1);
      byte[] row =
          view.get(
              Family.CHILDREN, KeyLayout.child(found.directories().get(depth).id(), path.name()));
      if (UfsStatus.isFileSystemRoot(InodeRow.body(row).getFingerprint())
          && missing.computeIfAbsent(path, unused -> isMissing(directory.at(path), row))) {
        return true;
      }
    }
    return false;
  }

  private boolean isMissing(SyncTarget root, byte[] row) {
    StoreLookup lookup = context.lookup(root);
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.fail(root.path(), unknown);
      return true;
    }
    boolean unmounted =
        lookup instanceof StoreLookup.Present present
            && NameStates.isUnmounted(present.status(), row, InodeRow.body(row));
    if (unmounted) {
      context
          .progress()
          .fail(
              root.path(),
              ErrorCode.STORE_ROOT_CHANGED,
              "A file system is no longer mounted on "
                  + root.store().uriOf(root.storePath())
                  + ", so its entries were not deleted. Mount it on the leader's host, or run"
                  + " `cadastre fs rm -R --cadastre-only "
                  + ShellWords.quote(root.path())
                  + "` if it is gone for good");
    }
    return unmounted;
  }
}
