package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ChangePosition;
import io.cadastre.core.api.proto.FollowRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedChanges;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.server.namespace.replica.ReadBarriers;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Serves this cluster's store changes to peer clusters, from any master. Peers poll batch by batch,
 * so a slow or dead peer delays nothing and uses no memory here. A master reports that there is
 * nothing new, or that a history is gone, only if it is in contact with its leader. Thread-safe.
 */
public final class ChangeSource {
  private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_WAIT_MILLIS = 10_000;

  private final String clusterId;
  private final ApplyEngine engine;
  private final ReadBarriers barriers;
  private final Executor executor;
  private final int most;
  // Guarded by this.
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private int asking;

  /**
   * @param executor reads the changes
   * @param most the maximum number of concurrent requests
   */
  public ChangeSource(
      String clusterId, ApplyEngine engine, ReadBarriers barriers, Executor executor, int most) {
    this.clusterId = clusterId;
    this.engine = engine;
    this.barriers = barriers;
    this.executor = executor;
    this.most = most;
  }

  /** Called for each applied batch, before it is published. */
  public void applied(AppliedChanges changes, long stateIndex) {
    if (!changes.isStoreChanged()) {
      return;
    }
    List<CompletableFuture<Void>> all;
    synchronized (this) {
      all = List.copyOf(waiting);
      waiting.clear();
    }
    if (!all.isEmpty()) {
      engine.await(stateIndex).thenRun(() -> all.forEach(one -> one.complete(null)));
    }
  }

  /**
   * Returns the changes after a position, and waits for some if there are none.
   *
   * @return a future that fails with UNAVAILABLE if this master cannot reach its leader
   * @throws MetadataException INVALID_ARGUMENT if the request is for another cluster; BUSY if there
   *     are too many requests
   */
  public CompletableFuture<ChangeBatch> next(FollowRequest request) {
    if (!request.getOfClusterId().equals(clusterId)) {
      throw new MetadataException(
              ErrorCode.INVALID_ARGUMENT, "This master belongs to another cluster")
          .with("cluster", clusterId);
    }
    synchronized (this) {
      if (asking >= most) {
        throw new MetadataException(
            ErrorCode.BUSY, "Too many peer clusters subscribe to this master");
      }
      asking++;
    }
    return answer(request)
        .whenComplete((batch, failure) -> {
          synchronized (this) {
            asking--;
          }
        });
  }

  private CompletableFuture<ChangeBatch> answer(FollowRequest request) {
    if (!request.hasPosition() || request.getConfirmed()) {
      return confirmed(request);
    }
    CompletableFuture<Void> news = news();
    ChangeBatch now = read(request, false);
    if (now == null || now.getChangesCount() > 0 || now.getMore()) {
      forget(news);
      return now == null ? confirmed(request) : CompletableFuture.completedFuture(now);
    }
    long wait = Math.min(LONGEST_WAIT_MILLIS, Integer.toUnsignedLong(request.getWaitMillis()));
    return news.completeOnTimeout(null, wait, TimeUnit.MILLISECONDS)
        .thenComposeAsync(
            unused -> {
              forget(news);
              ChangeBatch later = read(request, false);
              return later != null && later.getChangesCount() > 0
                  ? CompletableFuture.completedFuture(later)
                  : confirmed(request);
            },
            executor);
  }

  /** Registers a waiter. Call it before reading the changes, so that no later one is missed. */
  private synchronized CompletableFuture<Void> news() {
    CompletableFuture<Void> news = new CompletableFuture<>();
    waiting.add(news);
    return news;
  }

  private synchronized void forget(CompletableFuture<Void> news) {
    waiting.remove(news);
  }

  /** Reads from a state that includes everything that this cluster has acknowledged so far. */
  private CompletableFuture<ChangeBatch> confirmed(FollowRequest request) {
    long now = System.nanoTime();
    return barriers
        .since(now, now + CONFIRM_NANOS)
        .thenApplyAsync(unused -> read(request, true), executor);
  }

  /**
   * @param sure whether this master has applied everything that its cluster has acknowledged
   * @return null if the position is not found, but this master may only be behind
   */
  private ChangeBatch read(FollowRequest request, boolean sure) {
    try (AppliedView view = engine.view()) {
      ChangeLogReader reader = new ChangeLogReader(view);
      ChangePosition position = request.getPosition();
      boolean first = !request.hasPosition();
      String gone = first ? "" : reader.gone(position);
      if (!gone.isEmpty() && !sure) {
        return null;
      }
      ChangeBatch.Builder batch;
      if (first || !gone.isEmpty()) {
        batch = ChangeBatch.newBuilder().setResetReason(gone);
        batch.setThrough(ChangeLogReader.end(view));
        Places.topmost(Places.mounted(view).values())
            .forEach(place -> batch.addPlaces(Places.toProto(place)));
      } else {
        List<StorePlace> places = request.getPlacesList().stream().map(Places::of).toList();
        batch = reader.read(position, places);
      }
      return batch
          .setConfirmed(sure)
          .setNewestIndex(view.stateIndex())
          .setNowMillis(view.clusterMillis())
          .build();
    }
  }
}
