package io.cadastre.client;

import io.cadastre.core.api.proto.ServedAt;

/**
 * The master and the state that served a read, or that applied a mutation.
 *
 * @param stateIndex the state index of the result
 * @param term the term in which the master served the call
 * @param node the name of the master
 * @param ageMillis how far the result may lag behind the newest state; 0 for linearizable reads,
 *     and -1 if it is unknown because the master has not heard from a leader yet
 * @param staleReason why the result could not be compared with its store; empty if it is not stale
 * @param epoch the cluster epoch that the state index belongs to
 * @param skippedEntries how many entries of the stores a listing, count or feed leaves out, because
 *     the namespace cannot hold them; {@code staleReason} names one
 */
public record Served(
    long stateIndex,
    long term,
    String node,
    int ageMillis,
    String staleReason,
    long epoch,
    long skippedEntries) {
  static Served of(ServedAt served, String frameNode) {
    String node = served.getNode().isEmpty() ? frameNode : served.getNode();
    return new Served(
        served.getStateIndex(),
        served.getTerm(),
        node,
        served.getAgeMillis(),
        served.getStaleReason(),
        served.getEpoch(),
        served.getSkippedEntries());
  }
}
