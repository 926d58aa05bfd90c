package io.cadastre.server.crosscluster;

import io.cadastre.core.api.proto.ClusterEntry;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.config.HostPort;
import io.cadastre.core.error.MetadataException;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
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
 */
public final class ClusterRegistryUpdater implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterRegistryUpdater.class);
  private static final long PERIOD_MILLIS = 500;
  private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ClusterCalls calls;
  private final Supplier<Membership> members;
  private final Map<String, Told> told = new HashMap<>();
  private final Lock updating = new ReentrantLock();

  /**
   * The entries last sent to a cluster (none after a failure), and when to send again even if
   * nothing has changed.
   */
  private record Told(List<ClusterEntry> registry, long againNanos) {}

  public ClusterRegistryUpdater(ClusterCalls calls, Supplier<Membership> members) {
    this.calls = calls;
    this.members = members;
  }

  @Override
  public String name() {
    return "cluster-book";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    update(leadership, current -> refreshOwnEntry(leadership, current));
    ClusterRegistry registry = registry(leadership);
    if (registry.own().isEmpty()) {
      return PERIOD_MILLIS;
    }
    for (Peer peer : registry.others()) {
      exchangeIfDue(leadership, registry, peer.getEntry());
    }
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

  private void exchangeIfDue(Leadership leadership, ClusterRegistry registry, PutPeer peer)
      throws InterruptedException {
    Told last = told.get(peer.getClusterId());
    List<ClusterEntry> entries = registry.toProto();
    long now = System.nanoTime();
    if (last != null && last.registry().equals(entries) && now - last.againNanos() < 0) {
      return;
    }
    if (last != null && last.registry().isEmpty() && now - last.againNanos() < 0) {
      return;
    }
    try {
      merge(leadership, tell(registry, peer).getClustersList());
      told.put(peer.getClusterId(), new Told(entries, System.nanoTime() + AGAIN_NANOS));
    } catch (MetadataException e) {
      LOG.debug(
          "Cannot send the list of peer clusters to cluster {}: {}",
          peer.getName(),
          e.getMessage());
      told.put(peer.getClusterId(), new Told(List.of(), System.nanoTime() + AFTER_FAILURE_NANOS));
    }
  }

  /**
   * Sends the registry to a peer cluster.
   *
   * @return the peer cluster's registry
   * @throws MetadataException if none of its masters accepts the request
   */
  ExchangeResult tell(ClusterRegistry registry, PutPeer peer) {
    MetadataException trouble = MetadataException.invalid("cluster", "it has no masters");
    for (String address : peer.getAddressesList()) {
      try {
        ExchangeResult result = tell(address, registry);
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

  /**
   * Sends the registry to the master at this address, and then to its leader if that is another
   * master.
   */
  ExchangeResult tell(String address, ClusterRegistry registry) {
    ExchangeRequest request =
        ExchangeRequest.newBuilder()
            .setClusterId(registry.ownId())
            .addAllClusters(registry.toProto())
            .build();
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
