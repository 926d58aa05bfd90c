package io.cadastre.server.cluster.quorum.epoch;

import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.AnnounceRequest;
import io.cadastre.core.api.proto.EpochServiceGrpc;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.net.HostLookups;
import io.cadastre.server.cluster.quorum.Dialer;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of {@link EpochWatch} to other masters, over one connection for each address. Each
 * method blocks. Thread-safe for different addresses.
 */
final class EpochProbes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EpochProbes.class);

  /** Long enough for the first TLS handshake of a process on a busy machine. */
  private static final long TIMEOUT_SECONDS = 10;

  private final Dialer dialer;
  private final Map<HostPort, ManagedChannel> channels = new ConcurrentHashMap<>();
  private boolean closed;

  EpochProbes(Dialer dialer) {
    this.dialer = dialer;
  }

  /** What the master at this address reports; empty if none answers. */
  Optional<NodeInfo> nodeInfo(HostPort address) {
    // gRPC logs a warning for each lookup that fails.
    if (!channels.containsKey(address) && !HostLookups.isKnown(address.host())) {
      return Optional.empty();
    }
    try {
      return channel(address)
          .map(channel ->
              AdminServiceGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                  .getNodeInfo(NodeInfoRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      // A new channel connects immediately; this one would back off for up to two minutes.
      disconnect(address);
      return Optional.empty();
    }
  }

  /** Asks the master at this address to check the epoch of the master at another one. */
  void announce(HostPort address, HostPort own) {
    try {
      channel(address)
          .ifPresent(channel ->
              EpochServiceGrpc.newBlockingStub(channel)
                  .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                  .announce(AnnounceRequest.newBuilder().setAddress(own.toString()).build()));
    } catch (StatusRuntimeException e) {
      LOG.debug("{} did not accept the announcement", address, e);
    }
  }

  private synchronized Optional<ManagedChannel> channel(HostPort address) {
    return closed
        ? Optional.empty()
        : Optional.of(channels.computeIfAbsent(address, key -> dialer.dial(key)));
  }

  void disconnect(HostPort address) {
    ManagedChannel channel = channels.remove(address);
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
