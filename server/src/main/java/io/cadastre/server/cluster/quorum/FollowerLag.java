package io.cadastre.server.cluster.quorum;

import io.cadastre.journal.raft.FollowerProgress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether background writes should wait for a follower.
 *
 * <p>Lag is measured in time, because an entry holds anything from one record to thousands. Only a
 * follower that would gain from the wait counts: not one that is down or hung, or that is still
 * fetching a snapshot. Used by one thread at a time.
 */
public final class FollowerLag {
  /** A follower lags if it lacks what the leader had applied this long ago. */
  static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** A lagging follower that has not advanced for this long is not waited for. */
  static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(10);

  private record Position(long index, long nanos) {}

  /** The leader's positions of the last {@link #MAX_LAG_NANOS}, oldest first. */
  private final Deque<Position> recent = new ArrayDeque<>();

  /** The newest position of the leader that is older than those. */
  private long dueIndex = -1;

  /** Each follower's index, and when it last advanced. */
  private Map<String, Position> advanced = Map.of();

  /**
   * Takes a sample. Call it repeatedly.
   *
   * @param followers those that are worth waiting for; empty unless this master leads
   */
  public boolean isBehind(long leaderIndex, List<FollowerProgress> followers, long nowNanos) {
    while (!recent.isEmpty() && nowNanos - recent.peek().nanos() >= MAX_LAG_NANOS) {
      dueIndex = recent.remove().index();
    }
    recent.add(new Position(leaderIndex, nowNanos));

    boolean behind = false;
    Map<String, Position> positions = new HashMap<>();
    for (FollowerProgress follower : followers) {
      Position position = advanced.get(follower.raftId());
      if (position == null) {
        position = new Position(follower.index(), nowNanos - STALLED_NANOS);
      } else if (position.index() != follower.index()) {
        position = new Position(follower.index(), nowNanos);
      }
      positions.put(follower.raftId(), position);
      boolean advances = nowNanos - position.nanos() < STALLED_NANOS;
      boolean lags = follower.index() < dueIndex;
      behind |= follower.responds() && (lags ? advances : follower.storeBehind());
    }
    advanced = positions;
    return behind;
  }
}
