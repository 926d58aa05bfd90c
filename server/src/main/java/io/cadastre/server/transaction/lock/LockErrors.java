package io.cadastre.server.transaction.lock;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** What a caller is told who does not get its locks. In none of these cases is anything held. */
final class LockErrors {
  private LockErrors() {}

  static MetadataException notLeader(long term) {
    return new MetadataException(
            ErrorCode.NOT_LEADER, "This master is no longer the leader; nothing was done")
        .with("term", term);
  }

  static MetadataException tooManyWaiters(int limit) {
    return new MetadataException(
            ErrorCode.BUSY, "Too many operations are waiting for locks; try again later")
        .with("limit", limit);
  }

  static MetadataException tooManyKeys(int limit) {
    return new MetadataException(
            ErrorCode.BUSY,
            "Too many operations on many or very deep paths are in progress; try again later")
        .with("limit", limit);
  }

  static MetadataException noThread(RejectedExecutionException cause) {
    return new MetadataException(
        ErrorCode.BUSY,
        "No thread was available to resume the operation after it waited for locks; try again"
            + " later",
        cause);
  }

  static MetadataException timeout(String key, long waitedNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(waitedNanos);
    return new MetadataException(
            ErrorCode.LOCK_TIMEOUT,
            "Timed out after "
                + millis
                + " ms waiting for the lock on "
                + key
                + "; nothing was done, try again")
        .with("path", key)
        .with("waitedMillis", millis);
  }
}
