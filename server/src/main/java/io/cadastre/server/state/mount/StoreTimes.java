package io.cadastre.server.state.mount;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.ufs.spi.UfsStatus;

/** Compares the modification time of a row with its store's. */
public final class StoreTimes {
  private StoreTimes() {}

  /**
   * Whether the store's modification time must replace the row's. A store that cannot set times
   * still reports when each file was written, and only a time that a user has set overrides that.
   */
  public static boolean differ(
      UfsStatus status, byte[] row, InodeBody body, boolean storeSetsTimes) {
    if (InodeRow.mtimeMillis(row) == status.mtimeMillis()) {
      return false;
    }
    if (storeSetsTimes) {
      return true;
    }
    if (status.isDirectory() || status.mtimeMillis() == 0) {
      return false;
    }
    // A user may have set the time in a row of an earlier release, but not after its last change.
    return body.hasMtimeFromStore()
        ? body.getMtimeFromStore()
        : status.mtimeMillis() > InodeRow.ctimeMillis(row);
  }
}
