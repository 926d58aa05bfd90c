package io.cadastre.journal.raft;

/**
 * How far a follower is, as the leader knows it.
 *
 * @param index the Raft index that the follower has applied; if it does not report that, the index
 *     up to which its log matches the leader's
 * @param storeBehind whether its inode store is behind with flushes or compactions
 * @param silentMillis the time since its last response
 */
public record FollowerProgress(String raftId, long index, boolean storeBehind, long silentMillis) {
  /** A follower that has entries to take responds many times in this period. */
  private static final long SILENT_MILLIS = 2_000;

  public boolean responds() {
    return silentMillis < SILENT_MILLIS;
  }
}
