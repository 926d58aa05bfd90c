package io.cadastre.journal.apply;

/**
 * Derives rows from the changes of the inode tree. {@link TreeRows} reports each change in log
 * order, on the apply thread of every replica, whether a call, a sync or a settled intent has
 * caused it. {@link RecordApplier} lists the observers.
 *
 * <p>An observer writes into the applier's batch, so its rows commit atomically with the change. It
 * must be deterministic, and its rows must not depend on where batches end. It cannot refuse a
 * change: an exception halts the replica.
 *
 * <p>A key is that of the family `children`, and a row is an {@code InodeRow}. An observer must not
 * change these arrays. During a call, the batch already has the change in `children`, but
 * `directories` still has the inode's old place. The parent may be in a subtree that was removed.
 *
 * <p>The creation of the root and changes of sync marks are not reported.
 *
 * <p>A new observer may write rows only from a new format level on, or the replicas differ during
 * an upgrade.
 */
interface TreeObserver {
  /** An inode was created. A new directory is empty. */
  void added(byte[] key, byte[] row);

  /** The row of an inode was replaced. It keeps its id, and a directory stays a directory. */
  void updated(byte[] key, byte[] oldRow, byte[] row);

  /** The row of a file now describes its copy, and {@link #moved} will follow for its directory. */
  default void copied(byte[] key, byte[] oldRow, byte[] row) {
    updated(key, oldRow, row);
  }

  /** An inode moved to a free name, with everything below it. Its attributes may have changed. */
  void moved(byte[] oldKey, byte[] oldRow, byte[] key, byte[] row);

  /** An inode was removed, with everything below it. Its descendants are not reported. */
  void removed(byte[] key, byte[] row);

  /**
   * A directory gained or lost entries, which have already been reported. The directory's own row
   * gets its new child count and times later in the batch, without a call to {@link #updated}.
   *
   * @param mtimeMillis the lower bound that this sets for the directory's mtime
   */
  default void entriesChanged(long directoryId, long mtimeMillis) {}

  /**
   * A directory has lost its row in `directories`: after it was {@link #removed}, or when the
   * removed subtree that held it is reclaimed. Delete the rows that are keyed by its id.
   */
  default void forgotten(long directoryId) {}

  /**
   * Writes all buffered rows into the batch. Called at the end of each batch, and before a part of
   * a removed subtree is reclaimed.
   */
  default void flush() {}
}
