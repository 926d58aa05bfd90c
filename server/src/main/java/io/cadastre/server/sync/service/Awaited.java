package io.cadastre.server.sync.service;

import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.transaction.Leadership;
import java.util.concurrent.CompletableFuture;

/** The syncs that one call waits for. */
interface Awaited {
  /** How far the syncs have come. */
  record Progress(long responses, long entries) {
    Progress plus(Progress other) {
      return new Progress(responses + other.responses, entries + other.entries);
    }
  }

  static Awaited ofRead(
      AccessSync.Parts parts, Leadership leadership, User user, Query query, long untilNanos) {
    return parts.barriers().isEmpty()
        ? of(parts, leadership, user, query, untilNanos)
        : new BarrierSync(parts, leadership, user, query, untilNanos);
  }

  /** Like {@link #ofRead}, without passing a barrier. */
  static Awaited of(
      AccessSync.Parts parts, Leadership leadership, User user, Query query, long untilNanos) {
    return query.pattern() == null
        ? new AccessSync(parts, leadership, user, query, untilNanos, false)
        : new PatternSync(parts, leadership, user, query, untilNanos);
  }

  /** Completes when nothing that the call shows is due. */
  CompletableFuture<Verdict> next();

  /** The caller waits until this time. Thread-safe. */
  Progress keepWaiting(long untilNanos);
}
