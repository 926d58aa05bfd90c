package io.cadastre.server.cluster.quorum;

import io.cadastre.core.api.proto.StateHashResult;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The members' answers for one state check, and whether to wait for more. The time that a hash
 * takes grows with the namespace, so the wait has no fixed limit: it lasts while any member makes
 * progress. Reads no clock. Thread-safe.
 */
final class HashCollector {
  /** How long a member that has never answered is waited for. */
  private static final long UNREACHABLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final long startNanos;
  private final long stallNanos;
  private final Map<String, StateHashResult> latest = new LinkedHashMap<>();

  /** The latest answer of each member that has given one. */
  private final Map<String, StateHashResult> answered = new LinkedHashMap<>();

  private long progressNanos;

  /**
   * @param stallMillis the wait ends when no member has made progress for this long
   */
  HashCollector(long nowNanos, long stallMillis) {
    this.startNanos = nowNanos;
    this.progressNanos = nowNanos;
    this.stallNanos = TimeUnit.MILLISECONDS.toNanos(stallMillis);
  }

  /** Whether this member's result may still change. */
  synchronized boolean isOpen(String node) {
    StateHashResult known = latest.get(node);
    return known == null
        || !(known.getState().equals("READY") || known.getState().equals("FAILED"));
  }

  synchronized void add(StateHashResult result, long nowNanos) {
    latest.put(result.getNode(), result);
    if (!result.getState().equals("UNREACHABLE")
        && !result.equals(answered.put(result.getNode(), result))) {
      progressNanos = nowNanos;
    }
  }

  /** Forgets the masters that have left the cluster: they never reach the checked index. */
  synchronized void retain(Collection<String> members) {
    latest.keySet().retainAll(members);
  }

  /** Whether another round of requests is worthwhile. */
  synchronized boolean shouldWait(long nowNanos) {
    boolean early = nowNanos - startNanos < UNREACHABLE_NANOS;
    return nowNanos - progressNanos < stallNanos
        && latest.keySet().stream()
            .anyMatch(node -> isOpen(node) && (early || answered.containsKey(node)));
  }

  synchronized List<StateHashResult> results() {
    return List.copyOf(latest.values());
  }
}
