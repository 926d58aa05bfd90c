package io.cadastre.server.namespace.balance;

import io.cadastre.core.api.proto.MemberCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Collects the counts of all members. Callers share a collection that begins after their call, so
 * at most one runs at a time. Thread-safe; never blocks.
 */
public final class ClusterCounts {
  private final LocalCounts own;
  private final Supplier<List<String>> members;
  private final Function<String, CompletableFuture<MemberCounts>> peers;

  // Guarded by this.
  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
  private CompletableFuture<Balances> next;

  /**
   * @param peers requests the counts of another member; the future ends within a few seconds
   */
  public ClusterCounts(
      LocalCounts own,
      Supplier<List<String>> members,
      Function<String, CompletableFuture<MemberCounts>> peers) {
    this.own = own;
    this.members = members;
    this.peers = peers;
  }

  public LocalCounts own() {
    return own;
  }

  /** The future is the caller's own, and may complete on a thread that must not be kept busy. */
  public synchronized CompletableFuture<Balances> collect() {
    CompletableFuture<Balances> shared = next;
    if (shared == null) {
      CompletableFuture<Balances> queued = new CompletableFuture<>();
      next = queued;
      shared = queued;
      var unused =
          running
              .handle((result, failure) -> queued)
              .thenCompose(this::begin)
              .whenComplete((sum, failure) -> {
                if (failure == null) {
                  queued.complete(sum);
                } else {
                  queued.completeExceptionally(failure);
                }
              });
    }
    return shared.copy();
  }

  private CompletableFuture<Balances> begin(CompletableFuture<Balances> queued) {
    synchronized (this) {
      // Without its result, which holds every period of every mount.
      running = queued.handle((sum, failure) -> null);
      next = null;
    }
    MemberCounts local = own.report();
    Map<String, CompletableFuture<MemberCounts>> others = new TreeMap<>();
    members.get().stream()
        .filter(name -> !name.equals(local.getNode()))
        .forEach(name ->
            others.put(
                name,
                peers.apply(name).exceptionally(failure -> MemberCounts.getDefaultInstance())));
    return CompletableFuture.allOf(others.values().toArray(CompletableFuture[]::new))
        .thenApply(unused -> sum(local, others));
  }

  private Balances sum(MemberCounts local, Map<String, CompletableFuture<MemberCounts>> others) {
    List<MemberCounts> parts = new ArrayList<>(List.of(local));
    List<String> missing = new ArrayList<>();
    others.forEach((name, response) -> {
      // Another master may have taken over the member's address.
      MemberCounts part = response.join();
      if (part.getNode().equals(name) && part.getGroupId().equals(local.getGroupId())) {
        parts.add(part);
      } else {
        missing.add(name);
      }
    });
    return new Balances(parts, missing, own.window(), own.nowMillis());
  }
}
