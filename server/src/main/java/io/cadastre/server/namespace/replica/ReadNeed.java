package io.cadastre.server.namespace.replica;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;

/**
 * What has to be true before a read is answered.
 *
 * @param user whose share a sync counts against; null if the query is
 * @param query synced first if it is due; null if the read shows no path
 * @param arrivalNanos when the request arrived, by System.nanoTime
 */
public record ReadNeed(
    Recency recency, User user, Query query, long arrivalNanos, long deadlineNanos) {
  /** The need of a read that involves no store. */
  public static ReadNeed ofState(Recency recency, long arrivalNanos, long deadlineNanos) {
    return new ReadNeed(recency, null, null, arrivalNanos, deadlineNanos);
  }

  /** The same need for another path. */
  public ReadNeed at(NamespacePath other) {
    return new ReadNeed(
        recency, user, new Query(other, depth(), sync()), arrivalNanos, deadlineNanos);
  }

  /**
   * For a repeated sync. If each repetition restarted the client's timeout, the read might never
   * end.
   */
  public ReadNeed withoutProgress() {
    return new ReadNeed(
        recency,
        user,
        query.withOptions(sync().toBuilder().clearProgressMillis().clearProgressId().build()),
        arrivalNanos,
        deadlineNanos);
  }

  public NamespacePath path() {
    return query == null ? null : query.path();
  }

  public SyncDepth depth() {
    return query == null ? null : query.depth();
  }

  public SyncOptions sync() {
    return query == null ? null : query.options();
  }
}
