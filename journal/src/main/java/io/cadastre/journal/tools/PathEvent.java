package io.cadastre.journal.tools;

import java.util.List;

/**
 * One event in the history of a path.
 *
 * @param index the state index at which it took effect, as in the audit log
 * @param beforeIndex the state index at which it began. A change of a writable mount begins with
 *     its intent, before the store is touched; otherwise this equals {@code index}.
 * @param seriesIndex of a delete of a child or of an empty directory, the state index at which its
 *     {@link DeleteSeries} began; otherwise {@code beforeIndex}
 * @param millis cluster time at {@code index}
 * @param user who made the call; empty if there was no call
 */
public record PathEvent(
    long index,
    long beforeIndex,
    long seriesIndex,
    long millis,
    Cause cause,
    String user,
    Change change) {
  /** An event that is not part of a series. */
  public PathEvent(
      long index, long beforeIndex, long millis, Cause cause, String user, Change change) {
    this(index, beforeIndex, beforeIndex, millis, cause, user, change);
  }

  /** What happened to the path. */
  public enum Kind {
    CREATED,
    CHANGED,
    RENAMED_HERE,
    RENAMED_AWAY,
    DELETED,
    /** A recursive delete or a rename stopped after it may have changed a part of the store. */
    INTERRUPTED,
    /** A recursive delete or a rename has not ended where the history ends. */
    RUNNING
  }

  /** Why it happened. */
  public enum Cause {
    CALL,
    /** The leader found a difference in a store. */
    SYNC,
    /** The leader removed a file that its writer never completed. */
    EXPIRY,
    MOUNT,
    UNMOUNT,
    /** Unknown: the backup after a gap in the archive differs from the state before the gap. */
    GAP
  }

  /**
   * The effect on the path.
   *
   * @param path the path whose history is read, or one of its children
   * @param ancestor the directory above the path that was deleted or renamed; else empty
   * @param otherPath of a rename, where the path's inode came from or went to; else empty
   * @param details the kind of inode, or the attributes that changed, for people
   */
  public record Change(
      Kind kind, String path, String ancestor, String otherPath, List<String> details) {}
}
