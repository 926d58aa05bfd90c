package io.cadastre.server.namespace.balance;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import java.util.function.ToIntFunction;

/**
 * Credits a bucket's mount with the requests that every bare client sends for a change: those that
 * write, and the HEAD before a copy. Clients report their other lookups themselves. Thread-safe.
 */
public record BareChanges(LocalCounts counts, ToIntFunction<MountPoint> pageEntries) {
  public void createDirectory(MountPoint mount) {
    credit(mount, 1);
  }

  /** One delete request for up to a page of files. */
  public void deleteFiles(MountPoint mount) {
    credit(mount, 1);
  }

  /** The listing that shows a directory, and then a listing and a delete for each page. */
  public void deleteTree(AppliedView view, MountPoint mount, long directoryId) {
    credit(
        mount, 1 + 2 * ServedReads.pages(files(view, directoryId), pageEntries.applyAsInt(mount)));
  }

  public void renameFile(MountPoint mount) {
    credit(mount, 3);
  }

  public void renameTree(AppliedView view, MountPoint mount, long directoryId) {
    credit(mount, 2 * files(view, directoryId));
    deleteTree(view, mount, directoryId);
  }

  private static long files(AppliedView view, long directoryId) {
    return view.totals(directoryId).files();
  }

  private void credit(MountPoint mount, long requests) {
    if (mount.isBucket()) {
      counts.of(mount).saved(requests);
    }
  }
}
