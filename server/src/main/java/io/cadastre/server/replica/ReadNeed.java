package io.cadastre.server.replica;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.admission.User;
import io.cadastre.server.sync.freshness.SyncDepth;

/**
 * What has to be true before a read is answered.
 *
 * @param user whose share a sync counts against; null if the path is
 * @param path compared with its store first, if it is due; null: the read is of no path
 * @param arrivalNanos when the request came, by System.nanoTime
 */
public record ReadNeed(
    Recency recency,
    User user,
    NamespacePath path,
    SyncDepth depth,
    SyncOptions sync,
    long arrivalNanos,
    long deadlineNanos) {
  /** Of a read that asks no store. */
  public static ReadNeed ofState(Recency recency, long arrivalNanos, long deadlineNanos) {
    return new ReadNeed(recency, null, null, null, null, arrivalNanos, deadlineNanos);
  }

  /** The same need for another path. */
  public ReadNeed at(NamespacePath other) {
    return new ReadNeed(recency, user, other, depth, sync, arrivalNanos, deadlineNanos);
  }
}
