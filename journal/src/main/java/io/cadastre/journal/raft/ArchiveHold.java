package io.cadastre.journal.raft;

import java.util.function.BooleanSupplier;

/**
 * How long the log waits for entries to be archived: until they are, but never beyond a size, nor
 * while the disk is nearly full. Thread-safe.
 */
final class ArchiveHold {
  private final LogHold log;
  private volatile long bytes;
  private volatile BooleanSupplier isShort = () -> false;
  private volatile long archived = -1;

  ArchiveHold(LogHold log) {
    this.log = log;
  }

  /**
   * From now on the log waits.
   *
   * @param most bytes of the log
   * @param isDiskShort whether the disk needs the room
   */
  void begin(long most, BooleanSupplier isDiskShort) {
    isShort = isDiskShort;
    bytes = most;
  }

  /** All up to this Raft index lies in the archive. */
  void archived(long index) {
    archived = Math.max(archived, index);
  }

  /** Whether unarchived entries take more than half of the size that is retained for them. */
  boolean isHalfFull() {
    return bytes > 0 && archived < log.startIndex(bytes / 2) - 1;
  }

  /** The highest index that may be purged, of what may be purged otherwise. */
  long within(long limit) {
    if (bytes == 0 || archived >= limit || isShort.getAsBoolean()) {
      return limit;
    }
    return Math.min(limit, Math.max(archived, log.startIndex(bytes) - 1));
  }
}
