package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ChangePosition;
import io.cadastre.core.api.proto.ClusterEntry;
import io.cadastre.core.api.proto.ClusterServiceGrpc;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.server.api.rpc.ClusterLinks;
import io.cadastre.server.cluster.quorum.Dialer;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** An idle peer cluster as a master sees it: a server and a subscriber, without a namespace. */
final class ImitatedPeer extends ClusterServiceGrpc.ClusterServiceImplBase
    implements AutoCloseable {
  /** The responses that the subscriber has received. */
  final AtomicInteger batches = new AtomicInteger();

  final ClusterLinks links = new ClusterLinks(new Dialer(Optional.empty()));
  private final String id = UUID.randomUUID().toString();
  private final Server server;

  /** The error that has ended the subscription. */
  volatile MetadataException failure;

  ImitatedPeer() throws IOException {
    InetSocketAddress loopback = new InetSocketAddress("127.0.0.1", 0);
    server = NettyServerBuilder.forAddress(loopback).directExecutor().addService(this).build();
    server.start();
  }

  /** Its entry in the registry, with three masters and the mounts of another cluster. */
  ClusterEntry entry(ClusterEntry other) {
    String address = "127.0.0.1:" + server.getPort();
    return other.toBuilder()
        .setClusterId(id)
        .setName("peer-" + server.getPort())
        .clearAddresses()
        .addAddresses(address)
        .addAddresses(address)
        .addAddresses(address)
        .build();
  }

  void subscribeTo(ClusterEntry cluster) {
    FollowRequest.Builder request =
        FollowRequest.newBuilder()
            .setClusterId(id)
            .setOfClusterId(cluster.getClusterId())
            .addAllPlaces(cluster.getPlacesList())
            .setWaitMillis(1_000);
    Threads.daemon("imitated-peer", () -> poll(cluster.getAddresses(0), request)).start();
  }

  private void poll(String address, FollowRequest.Builder request) {
    while (failure == null && !server.isShutdown()) {
      try {
        request.setPosition(links.follow(address, request.build()).getThrough());
        batches.incrementAndGet();
      } catch (MetadataException e) {
        failure = isTimeout(e) ? null : e;
      }
    }
  }

  /** A real peer repeats a call that has timed out, too. */
  static boolean isTimeout(Throwable failure) {
    return failure instanceof MetadataException
        && failure.getMessage().equals("it did not respond in time");
  }

  @Override
  public void exchange(ExchangeRequest request, StreamObserver<ExchangeResult> observer) {
    observer.onNext(
        ExchangeResult.newBuilder()
            .setClusterId(id)
            .addAllClusters(request.getClustersList())
            .build());
    observer.onCompleted();
  }

  @Override
  public void follow(FollowRequest request, StreamObserver<ChangeBatch> observer) {
    ChangePosition.Builder end =
        ChangePosition.newBuilder().setEpoch(1).setGroupId(id).setStateIndex(1);
    ChangeBatch nothing =
        ChangeBatch.newBuilder().setThrough(end).setConfirmed(true).setNewestIndex(1).build();
    long waitMillis = request.getConfirmed() ? 0 : request.getWaitMillis();
    CompletableFuture.delayedExecutor(waitMillis, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> {
          observer.onNext(nothing);
          observer.onCompleted();
        });
  }

  @Override
  public void close() {
    links.close();
    server.shutdownNow();
  }
}
