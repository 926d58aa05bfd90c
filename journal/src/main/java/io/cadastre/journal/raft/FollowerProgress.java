package io.cadastre.journal.raft;

/**
 * How far a follower is, as the leader knows it.
 *
 * @param index the Raft index that the follower has applied; if it does not report that, the index
 *     up to which its log matches the leader's
 * @param reported whether the follower reports what it has applied, which older releases do not
 * @param storeBehind whether its inode store is behind with flushes or compactions
 * @param silentMillis the time since its last response
 */
public record FollowerProgress(
    String raftId, long index, boolean reported, boolean storeBehind, long silentMillis) {
  /** A follower that has entries to take responds many times in this period. */
  private static final long SILENT_MILLIS = 2_000;

  public boolean responds() {
    return silentMillis < SILENT_MILLIS;
  }

  /**
   * Whether this follower would probably not share the delay of a leader that cannot apply its
   * committed entries. Every member applies the same entries, so a compaction backlog is usually
   * common to all. A follower is never ahead, because it learns of a commit only after the leader
   * has applied the entry.
   */
  boolean isBetterOff(long leaderAppliedIndex, boolean leaderStoreBehind) {
    return responds()
        && index >= leaderAppliedIndex
        && (reported ? !storeBehind : !leaderStoreBehind);
  }
}
