package io.cadastre.client;

import io.cadastre.core.api.ClusterEpoch;
import io.cadastre.core.api.proto.ServedAt;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.Map;

/**
 * The highest epoch that this client has seen of each cluster; it never goes back from that. Sends
 * the epoch with each gRPC call and stream, so that a master of a lower epoch refuses it.
 * Thread-safe.
 */
final class KnownEpochs implements ClientInterceptor {
  /** By cluster id: an address may belong to another cluster, or to one that was set up anew. */
  private final Map<String, ClusterEpoch> highest = new HashMap<>();

  /** The entry of the cluster that this client calls; null before any master was heard. */
  private volatile ClusterEpoch current;

  /** Whether a leader of that cluster was chosen, which binds the client to its Raft group. */
  private boolean bound;

  KnownEpochs(SessionToken session) {
    if (!session.cluster().isEmpty()) {
      SeenIndex.State seen = session.seen();
      heard(new ClusterEpoch(session.cluster(), "", seen.epoch(), seen.index()));
    }
  }

  /** A master has reported this epoch. */
  synchronized void heard(ClusterEpoch epoch) {
    ClusterEpoch known = highest.get(epoch.clusterId());
    // A master that joins has no state at first, and reports neither epoch nor state index.
    if (known == null
        || epoch.supersedes(known)
        || (known.stateIndex() == 0 && known.groupId().equals(epoch.groupId()))) {
      put(epoch);
    }
  }

  /** The client sends its calls to a leader of this epoch from now on. */
  synchronized void chose(ClusterEpoch epoch) {
    current = null;
    bound = true;
    put(epoch);
  }

  private void put(ClusterEpoch epoch) {
    if (highest.size() > Masters.MAX_MASTERS) {
      highest.values().removeIf(other -> !other.equals(current));
    }
    highest.put(epoch.clusterId(), epoch);
    if (current == null || current.clusterId().equals(epoch.clusterId())) {
      current = epoch;
    }
  }

  /** Whether a response shows a higher epoch than any master has reported so far. */
  boolean isRaisedBy(ServedAt served) {
    ClusterEpoch known = current;
    if (known == null || known.epoch() == served.getEpoch()) {
      return false;
    }
    ClusterEpoch shown = of(known, served);
    heard(shown);
    return shown.supersedes(known);
  }

  /**
   * Whether a response is of a lower epoch. Its stream may have been opened before this client saw
   * the higher one.
   */
  boolean supersedes(ServedAt served) {
    ClusterEpoch known = current;
    return known != null
        && served.getEpoch() != 0
        && known.epoch() != served.getEpoch()
        && known.supersedes(of(known, served));
  }

  private static ClusterEpoch of(ClusterEpoch known, ServedAt served) {
    return new ClusterEpoch(known.clusterId(), "", served.getEpoch(), served.getStateIndex());
  }

  /** Whether this client must not use a master of this epoch. */
  synchronized boolean excludes(ClusterEpoch epoch) {
    ClusterEpoch known = highest.get(epoch.clusterId());
    return known != null
        && ((bound && known.equals(current)) ? known.excludes(epoch) : known.supersedes(epoch));
  }

  /** The highest epoch of the cluster that this one belongs to. */
  synchronized ClusterEpoch highest(ClusterEpoch epoch) {
    return highest.getOrDefault(epoch.clusterId(), epoch);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClusterEpoch known = current;
    ClientCall<Q, R> call = next.newCall(method, options);
    // No master is older than the first epoch.
    if (known == null || known.epoch() <= 1) {
      return call;
    }
    return new ForwardingClientCall.SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        headers.put(ClusterEpoch.METADATA, known.header());
        super.start(listener, headers);
      }
    };
  }
}
