package io.cadastre.server.api.rpc;

import io.cadastre.core.api.AddressTrouble;
import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ClusterServiceGrpc;
import io.cadastre.core.api.proto.ClusterServiceGrpc.ClusterServiceBlockingStub;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.namespace.crosscluster.ClusterCalls;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Connections to masters of other clusters, one for each. One that breaks is given up: the next
 * question makes another at once, without a pause of the library's own. Thread-safe.
 */
public final class ClusterLinks implements ClusterCalls, AutoCloseable {
  private static final long ANSWER_MILLIS = 3_000;
  private static final int MAX_MESSAGE_BYTES = 16 << 20;

  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Dialer dialer;
  private volatile boolean closed;

  public ClusterLinks(Dialer dialer) {
    this.dialer = dialer;
  }

  @Override
  public ExchangeResult exchange(String address, ExchangeRequest request) {
    return ask(address, ANSWER_MILLIS, stub -> stub.exchange(request));
  }

  @Override
  public ChangeBatch follow(String address, FollowRequest request) {
    return ask(address, request.getWaitMillis() + ANSWER_MILLIS, stub -> stub.follow(request));
  }

  private <T> T ask(
      String address, long patienceMillis, Function<ClusterServiceBlockingStub, T> question) {
    if (closed) {
      throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
    }
    ManagedChannel channel = channels.computeIfAbsent(address, this::open);
    try {
      return question.apply(
          ClusterServiceGrpc.newBlockingStub(channel)
              .withDeadlineAfter(patienceMillis, TimeUnit.MILLISECONDS));
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.UNAVAILABLE
          || code == Status.Code.DEADLINE_EXCEEDED
          || code == Status.Code.UNKNOWN) {
        channels.remove(address, channel);
        channel.shutdownNow();
      }
      throw explained(e, code);
    }
  }

  private MetadataException explained(StatusRuntimeException failure, Status.Code code) {
    return switch (code) {
      case DEADLINE_EXCEEDED ->
          new MetadataException(ErrorCode.UNAVAILABLE, "it did not respond in time");
      case UNIMPLEMENTED ->
          new MetadataException(ErrorCode.UNAVAILABLE, "the server there is not a Cadastre master");
      case UNAVAILABLE, INTERNAL, UNKNOWN -> {
        MetadataException told = StatusMapper.fromStatus(failure);
        yield AddressTrouble.of(told, dialer.encrypted())
            .map(trouble -> new MetadataException(ErrorCode.UNAVAILABLE, "it " + trouble.text()))
            .orElse(told);
      }
      default -> StatusMapper.fromStatus(failure);
    };
  }

  private ManagedChannel open(String address) {
    return dialer.dial(
        HostPort.parse(address), builder -> builder.maxInboundMessageSize(MAX_MESSAGE_BYTES));
  }

  @Override
  public void close() {
    closed = true;
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
