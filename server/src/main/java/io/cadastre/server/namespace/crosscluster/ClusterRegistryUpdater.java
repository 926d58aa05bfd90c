package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.ClusterEntry;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.core.time.Backoff;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.journal.record.proto.StoreAt;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this cluster's entry in the {@link ClusterRegistry} up to date with its mounts and master
 * addresses, and exchanges the registry with the peer clusters. It runs in the background on the
 * leader, so a mount never waits for a peer cluster.
 *
 * <p>Only a change of this cluster's own entry is sent to every peer. A regular exchange with one
 * random peer brings the entries of clusters that cannot reach this one.
 */
public final class ClusterRegistryUpdater implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterRegistryUpdater.class);
  private static final long PERIOD_MILLIS = 500;
  private static final Backoff RETRIES = Backoff.ofMillis(5_000, 120_000);
  private static final long GOSSIP_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** A peer that hangs then delays no other. */
  public static final Executor NEW_THREADS =
      task -> Threads.daemon("cluster-exchange", task).start();

  private final ClusterCalls calls;
  private final Supplier<Membership> members;
  private final Executor executor;
  private final Map<String, Exchange> exchanges = new HashMap<>();
  private final Lock updating = new ReentrantLock();
  private long gossipedNanos = System.nanoTime();

  /**
   * The latest background exchange with a peer.
   *
   * @param own this cluster's entry in the request
   * @param retries the failures in a row before this exchange
   */
  private record Exchange(
      PutPeer own, long startNanos, int retries, CompletableFuture<Boolean> succeeded) {
    boolean isDue(PutPeer current, long now) {
      long pauseNanos = TimeUnit.MILLISECONDS.toNanos(RETRIES.millis(retries));
      return succeeded.isDone()
          && (succeeded.join() ? !own.equals(current) : now - startNanos >= pauseNanos);
    }
  }

  /**
   * @param executor runs each exchange
   */
  public ClusterRegistryUpdater(
      ClusterCalls calls, Supplier<Membership> members, Executor executor) {
    this.calls = calls;
    this.members = members;
    this.executor = executor;
  }

  @Override
  public String name() {
    return "cluster-book";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    update(leadership, current -> refreshOwnEntry(leadership, current));
    ClusterRegistry registry = registry(leadership);
    registry.own().ifPresent(own -> startDueExchanges(leadership, registry, own));
    return PERIOD_MILLIS;
  }

  private List<JournalRecord> refreshOwnEntry(Leadership leadership, ClusterRegistry registry) {
    Optional<PutPeer> known = registry.own();
    Optional<PutPeer> refreshed = known.map(entry -> ownEntry(leadership, entry));
    return refreshed.equals(known) ? List.of() : List.of(Records.of(refreshed.orElseThrow()));
  }

  /**
   * Journals the records that {@code plan} derives from the current registry. Updates run one at a
   * time: the higher version of an entry wins, so one that was planned from an outdated registry
   * would be ignored, or would undo a newer one.
   *
   * @param plan must not call another cluster, which may be calling this one
   */
  void update(Leadership leadership, Function<ClusterRegistry, List<JournalRecord>> plan)
      throws InterruptedException {
    updating.lockInterruptibly();
    try {
      append(leadership, plan.apply(registry(leadership)));
    } finally {
      updating.unlock();
    }
  }

  /** Adopts the entries that a peer cluster has sent, unless this cluster has not joined. */
  void merge(Leadership leadership, List<ClusterEntry> received) throws InterruptedException {
    update(leadership, current -> current.own().isPresent() ? current.merge(received) : List.of());
  }

  static ClusterRegistry registry(Leadership leadership) {
    try (AppliedView view = leadership.view()) {
      return ClusterRegistry.of(view);
    }
  }

  /** This cluster's current entry. It has a new version if it differs from the known one. */
  PutPeer ownEntry(Leadership leadership, PutPeer known) {
    List<StoreAt> places;
    try (AppliedView view = leadership.view()) {
      places = Places.topmost(Places.mounted(view).values()).stream().map(Places::toRow).toList();
    }
    List<String> addresses =
        members.get().all().stream()
            .map(Membership.Member::clientAddress)
            .flatMap(Optional::stream)
            .map(HostPort::toString)
            .distinct()
            .toList();
    boolean same =
        known.getPlacesList().equals(places) && known.getAddressesList().equals(addresses);
    long first = ClusterRegistry.firstVersion(leadership.epoch());
    return same && known.getVersion() >= first
        ? known
        : known.toBuilder()
            .clearPlaces()
            .addAllPlaces(places)
            .clearAddresses()
            .addAllAddresses(addresses)
            .setVersion(Math.max(first, known.getVersion() + 1))
            .build();
  }

  private void startDueExchanges(Leadership leadership, ClusterRegistry registry, PutPeer own) {
    List<Peer> peers = registry.others();
    long now = System.nanoTime();
    int gossip = -1;
    if (!peers.isEmpty() && now - gossipedNanos >= GOSSIP_NANOS) {
      gossip = ThreadLocalRandom.current().nextInt(peers.size());
      gossipedNanos = now;
    }
    ExchangeRequest request = requestOf(registry);
    for (int i = 0; i < peers.size(); i++) {
      PutPeer peer = peers.get(i).getEntry();
      Exchange last = exchanges.get(peer.getClusterId());
      if (last == null || last.isDue(own, now) || (i == gossip && last.succeeded().isDone())) {
        int retries = last == null || last.succeeded().join() ? 0 : last.retries() + 1;
        exchanges.put(
            peer.getClusterId(), new Exchange(own, now, retries, start(leadership, request, peer)));
      }
    }
  }

  /**
   * Exchanges the registry with all peer clusters concurrently, and waits for them.
   *
   * @return the names of those that have not received it
   */
  List<String> exchangeWithAll(Leadership leadership) {
    ClusterRegistry registry = registry(leadership);
    ExchangeRequest request = requestOf(registry);
    Map<PutPeer, CompletableFuture<Boolean>> started = new LinkedHashMap<>();
    for (Peer peer : registry.others()) {
      started.put(peer.getEntry(), start(leadership, request, peer.getEntry()));
    }
    return started.keySet().stream()
        .filter(peer -> !started.get(peer).join())
        .map(PutPeer::getName)
        .toList();
  }

  private static ExchangeRequest requestOf(ClusterRegistry registry) {
    return ExchangeRequest.newBuilder()
        .setClusterId(registry.ownId())
        .addAllClusters(registry.toProto())
        .build();
  }

  /** The future never fails. It says whether both clusters have the other's entries. */
  private CompletableFuture<Boolean> start(
      Leadership leadership, ExchangeRequest request, PutPeer peer) {
    CompletableFuture<Boolean> succeeded = new CompletableFuture<>();
    executor.execute(() -> {
      try {
        merge(leadership, send(request, peer).getClustersList());
        succeeded.complete(true);
      } catch (MetadataException e) {
        LOG.debug(
            "Cannot exchange the list of peer clusters with cluster {}: {}",
            peer.getName(),
            e.getMessage());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        succeeded.complete(false);
      }
    });
    return succeeded;
  }

  /**
   * Returns the peer cluster's registry.
   *
   * @throws MetadataException if none of its masters accepts the request
   */
  private ExchangeResult send(ExchangeRequest request, PutPeer peer) {
    MetadataException trouble = MetadataException.invalid("cluster", "it has no masters");
    for (String address : peer.getAddressesList()) {
      try {
        ExchangeResult result = sendToLeader(request, address);
        if (result.getClusterId().equals(peer.getClusterId())) {
          return result;
        }
        trouble = MetadataException.invalid("address " + address, "now belongs to another cluster");
      } catch (MetadataException e) {
        trouble = e;
      }
    }
    throw trouble;
  }

  /** The master at this address names its leader, if that is another master. */
  private ExchangeResult sendToLeader(ExchangeRequest request, String address) {
    ExchangeResult result = calls.exchange(address, request);
    return result.getLeader().isEmpty() || result.getLeader().equals(address)
        ? result
        : calls.exchange(result.getLeader(), request);
  }

  /** Journals the records, if there are any. */
  static void append(Leadership leadership, List<JournalRecord> records)
      throws InterruptedException {
    if (records.isEmpty()) {
      return;
    }
    try {
      leadership.append(records).get();
    } catch (ExecutionException e) {
      throw MetadataExceptions.unwrap(e);
    }
  }
}
