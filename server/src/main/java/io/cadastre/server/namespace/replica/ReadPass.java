package io.cadastre.server.namespace.replica;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.Verdict.PathState;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.Optional;

/**
 * Permits a read to be answered from any view that is taken from now on.
 *
 * @param leadership this master's leadership; null on a follower
 * @param staleReason why the result may lag behind the store; empty if it does not
 * @param ageMillis how far the result may lag behind the newest state, or {@link #UNKNOWN_AGE}
 * @param clusterMillis the cluster time on a follower; not earlier than on the leader
 * @param state what the freshness check found; null if it found nothing that can be reused
 * @param covered what must still hold in the view that answers the read
 */
public record ReadPass(
    Leadership leadership,
    String staleReason,
    int ageMillis,
    long clusterMillis,
    PathState state,
    List<Coverage> covered) {
  /** The largest unsigned number, as in the wire format. */
  public static final int UNKNOWN_AGE = -1;

  /** The same with the coverage of another sync. */
  public ReadPass withCovered(List<Coverage> other) {
    return new ReadPass(leadership, staleReason, ageMillis, clusterMillis, state, other);
  }

  /** What the freshness check found, if this view shows the same state. */
  public Optional<PathState> stateIn(AppliedView view) {
    return Optional.ofNullable(state)
        .filter(found -> found.stateIndex() == view.stateIndex() && found.target() != null);
  }

  /** Cluster time, UTC milliseconds. */
  public long nowMillis(AppliedView view) {
    return leadership == null
        ? Math.max(view.clusterMillis(), clusterMillis)
        : leadership.clock().millis();
  }
}
