package io.cadastre.server.api.rpc;

import io.cadastre.core.api.StatusMapper;
import io.cadastre.core.api.proto.AdminServiceGrpc;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.CancelCallRequest;
import io.cadastre.core.api.proto.CancelCallResult;
import io.cadastre.core.api.proto.CountsRequest;
import io.cadastre.core.api.proto.MemberCounts;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.NodeInfoRequest;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportRequest;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.api.proto.TopServiceGrpc;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.api.top.TopPeers;
import io.cadastre.server.cluster.quorum.Dialer;
import io.cadastre.server.cluster.quorum.OneAnswer;
import io.grpc.ManagedChannel;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Calls the top service, reads the reports of the members, readers included, and forwards calls to
 * them. Thread-safe.
 */
public final class TopLinks implements TopPeers {
  /** A frozen member delays a report by this long. */
  private static final long TIMEOUT_MILLIS = 3_000;

  private final String groupId;
  private final Supplier<Membership> membership;
  private final Dialer dialer;

  public TopLinks(String groupId, Supplier<Membership> membership, Dialer dialer) {
    this.groupId = groupId;
    this.membership = membership;
    this.dialer = dialer;
  }

  @Override
  public String groupId() {
    return groupId;
  }

  @Override
  public List<String> names() {
    return membership.get().all().stream().map(Membership.Member::name).distinct().toList();
  }

  @Override
  public CompletableFuture<TopReport> top(String name, TopRequest request) {
    return call(name, TopServiceGrpc::newStub, (stub, answer) -> stub.getTop(request, answer));
  }

  @Override
  public CompletableFuture<CancelCallResult> cancel(String name, CancelCallRequest request) {
    return call(name, TopServiceGrpc::newStub, (stub, answer) -> stub.cancelCall(request, answer));
  }

  public CompletableFuture<Report> report(String name) {
    return call(
        name,
        AdminServiceGrpc::newStub,
        (stub, answer) -> stub.getReport(ReportRequest.getDefaultInstance(), answer));
  }

  public CompletableFuture<MemberCounts> counts(String name) {
    return call(
        name,
        TopServiceGrpc::newStub,
        (stub, answer) -> stub.getCounts(CountsRequest.getDefaultInstance(), answer));
  }

  /**
   * Sends a call that may take long. A request for the member's status comes first, so that a
   * frozen member causes only a short delay, and another master at its address gets nothing.
   */
  public CompletableFuture<CallResponse> forward(String name, CallRequest request) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.getTimeoutMillis());
    CompletableFuture<NodeInfo> status =
        call(
            name,
            Math.min(TIMEOUT_MILLIS, request.getTimeoutMillis()),
            AdminServiceGrpc::newStub,
            (stub, answer) -> stub.getNodeInfo(NodeInfoRequest.getDefaultInstance(), answer));
    return status.thenCompose(info -> {
      if (!info.getNode().equals(name) || !info.getGroupId().equals(groupId)) {
        throw new MetadataException(
            ErrorCode.UNAVAILABLE, "a different master listens at its address");
      }
      int left = (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime()));
      return call(
          name,
          left,
          MetadataServiceGrpc::newStub,
          (stub, answer) -> stub.call(request.toBuilder().setTimeoutMillis(left).build(), answer));
    });
  }

  private <S extends AbstractStub<S>, T> CompletableFuture<T> call(
      String name, Function<ManagedChannel, S> newStub, BiConsumer<S, StreamObserver<T>> method) {
    return call(name, TIMEOUT_MILLIS, newStub, method);
  }

  /** Makes one call, on a connection of its own. */
  private <S extends AbstractStub<S>, T> CompletableFuture<T> call(
      String name,
      long timeoutMillis,
      Function<ManagedChannel, S> newStub,
      BiConsumer<S, StreamObserver<T>> method) {
    ManagedChannel channel =
        membership.get().all().stream()
            .filter(member -> member.name().equals(name))
            .flatMap(member -> member.clientAddress().stream())
            .findFirst()
            .map(address -> dialer.dial(address))
            .orElse(null);
    if (channel == null) {
      return CompletableFuture.failedFuture(
          new MetadataException(ErrorCode.UNAVAILABLE, "its client address is unknown"));
    }
    OneAnswer<T> answer = new OneAnswer<>();
    method.accept(
        newStub.apply(channel).withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS), answer);
    return answer.handle((response, failure) -> {
      channel.shutdownNow();
      if (failure != null) {
        throw StatusMapper.fromStatus(failure);
      }
      return response;
    });
  }
}
