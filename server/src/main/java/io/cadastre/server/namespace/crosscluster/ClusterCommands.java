package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.AwaitCluster;
import io.cadastre.core.api.proto.AwaitResult;
import io.cadastre.core.api.proto.ClusterEntry;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.ClusterStanding;
import io.cadastre.core.api.proto.ExchangeRequest;
import io.cadastre.core.api.proto.ExchangeResult;
import io.cadastre.core.api.proto.JoinClusters;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.api.proto.SharedMount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.journal.record.proto.PutPosition;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** What operators want of the clusters that share stores, and what these tell each other. */
public final class ClusterCommands {
  private static final int LONGEST_NAME = 64;
  private static final long MAX_WAIT_MILLIS = 600_000;

  private final Supplier<Leadership> leaderships;
  private final ApplyEngine engine;
  private final ClusterCalls calls;
  private final ClusterRegistryUpdater registryUpdater;
  private final Following following;

  public ClusterCommands(
      Supplier<Leadership> leaderships,
      ApplyEngine engine,
      ClusterCalls calls,
      ClusterRegistryUpdater registryUpdater,
      Following following) {
    this.leaderships = leaderships;
    this.engine = engine;
    this.calls = calls;
    this.registryUpdater = registryUpdater;
    this.following = following;
  }

  /**
   * What this cluster knows of all others; takes over what it hears, if this master leads and the
   * cluster takes part.
   *
   * @param leader address of the master that leads, for one that does not
   */
  public ExchangeResult exchange(ExchangeRequest request, String leader)
      throws InterruptedException {
    Leadership leadership = null;
    try {
      leadership = leaderships.get();
      registryUpdater.merge(leadership, request.getClustersList());
    } catch (MetadataException e) {
      if (leadership != null) {
        throw e;
      }
    }
    try (AppliedView view = engine.view()) {
      ClusterRegistry registry = ClusterRegistry.of(view);
      return ExchangeResult.newBuilder()
          .setClusterId(view.clusterId())
          .addAllClusters(registry.toProto())
          .setLeader(leadership == null ? leader : "")
          .build();
    }
  }

  /**
   * Does what is asked for, and tells how all stands.
   *
   * @throws MetadataException NOT_LEADER; INVALID_ARGUMENT with what to do instead
   */
  public ClusterReport manage(ManageRequest request) throws InterruptedException {
    Leadership leadership = leaderships.get();
    String notice =
        switch (request.getChangeCase()) {
          case JOIN -> join(leadership, request.getJoin());
          case LEAVE -> leave(leadership, request.getIdempotent());
          case FORGET -> forget(leadership, request.getForget(), request.getIdempotent());
          case RESYNC_CLUSTER -> resyncCluster(leadership, request.getResyncCluster());
          case RESYNC_PATH -> resyncPath(leadership, request.getResyncPath());
          case CHANGE_NOT_SET -> "";
        };
    return report(leadership, notice);
  }

  /**
   * Waits until the changes of a cluster are known here up to an index: reads that begin later show
   * what the store has of them.
   *
   * @return fails with DEADLINE_EXCEEDED if that takes too long, and with NOT_LEADER if the term
   *     ends first
   * @throws MetadataException NOT_LEADER; INVALID_ARGUMENT if that cluster is not followed
   */
  public CompletableFuture<AwaitResult> await(AwaitCluster request) {
    Leadership leadership = leaderships.get();
    PutPeer peer = ClusterRegistryUpdater.registry(leadership).named(request.getCluster());
    PeerState state =
        following
            .state(leadership, peer.getClusterId())
            .orElseThrow(() -> notFollowed(leadership, peer));
    long patience =
        Math.min(MAX_WAIT_MILLIS, Math.max(1, Integer.toUnsignedLong(request.getTimeoutMillis())));
    return state
        .await(request.getStateIndex())
        .orTimeout(patience, TimeUnit.MILLISECONDS)
        .handle((unused, failure) -> {
          if (failure != null && !(failure instanceof TimeoutException)) {
            throw MetadataExceptions.unwrap(failure);
          }
          if (failure != null) {
            // The caller's time is up, so nobody asks again.
            throw new MetadataException(
                ErrorCode.DEADLINE_EXCEEDED,
                "The changes of "
                    + peer.getName()
                    + " have been received up to index "
                    + state.knownIndex()
                    + ", but not yet up to "
                    + request.getStateIndex()
                    + (state.trouble().isEmpty() ? "" : ": " + state.trouble()));
          }
          return AwaitResult.getDefaultInstance();
        });
  }

  /** A subscription starts shortly after an election or a mount, so the caller retries. */
  private static MetadataException notFollowed(Leadership leadership, PutPeer peer) {
    try (AppliedView view = leadership.view()) {
      return Following.isShared(peer, Following.followedMounts(view))
          ? new MetadataException(
              ErrorCode.UNAVAILABLE,
              "The subscription to " + peer.getName() + " has not started yet")
          : MetadataException.invalid(
              "cluster", peer.getName() + " shares no mounted store with this cluster");
    }
  }

  private String join(Leadership leadership, JoinClusters join) throws InterruptedException {
    String name = join.getName().strip();
    if (name.length() > LONGEST_NAME || !name.matches("[A-Za-z0-9][A-Za-z0-9._-]*")) {
      throw MetadataException.invalid(
          "--as",
          "'"
              + name
              + "'; expected up to "
              + LONGEST_NAME
              + " letters, digits, dots, dashes and underscores, such as paris");
    }
    ClusterRegistry registry = ClusterRegistryUpdater.registry(leadership);
    requireFree(registry, name);
    List<ClusterEntry> received =
        join.getAddressesCount() > 0
            ? firstAnswer(registry.ownId(), join.getAddressesList()).getClustersList()
            : List.of();
    List<Peer> theirs =
        received.stream()
            .map(entry -> Peer.newBuilder().setEntry(ClusterRegistry.toRow(entry)).build())
            .toList();
    requireFree(new ClusterRegistry(registry.ownId(), theirs), name);
    registryUpdater.update(leadership, current -> joined(leadership, current, name, received));
    return toldNow(leadership);
  }

  private List<JournalRecord> joined(
      Leadership leadership, ClusterRegistry registry, String name, List<ClusterEntry> received) {
    List<JournalRecord> records = new ArrayList<>(registry.merge(received));
    records.removeIf(record -> record.getPutPeer().getClusterId().equals(registry.ownId()));
    PutPeer known =
        registry
            .entry(registry.ownId())
            .orElse(PutPeer.newBuilder().setClusterId(registry.ownId()).build());
    PutPeer entry = registryUpdater.ownEntry(leadership, known);
    // The time makes it newer than an entry that the peers may have kept from an earlier join.
    long version = Math.max(entry.getVersion() + 1, leadership.clock().millis());
    records.add(
        Records.of(entry.toBuilder().setName(name).setLeft(false).setVersion(version).build()));
    return records;
  }

  private static void requireFree(ClusterRegistry registry, String name) {
    for (Peer other : registry.others()) {
      if (other.getEntry().getName().equals(name)) {
        throw MetadataException.invalid(
            "--as",
            "the name '"
                + name
                + "' is taken by the cluster with the id "
                + other.getEntry().getClusterId()
                + "; choose another name or, if that cluster no longer exists, run `cadastre"
                + " cross-cluster forget "
                + name
                + "` on a cluster that knows it");
      }
    }
  }

  private ExchangeResult firstAnswer(String ownId, List<String> addresses) {
    List<String> failures = new ArrayList<>();
    for (String address : addresses) {
      ExchangeResult heard;
      try {
        heard = calls.exchange(address, ExchangeRequest.newBuilder().setClusterId(ownId).build());
      } catch (MetadataException e) {
        failures.add(address + ": " + e.getMessage());
        continue;
      }
      if (heard.getClusterId().equals(ownId)) {
        throw MetadataException.invalid(
            "address " + address,
            "is a master of this cluster; specify a master of another cluster, or none if this is"
                + " the first cluster");
      }
      if (heard.getClustersList().stream()
          .noneMatch(
              entry -> entry.getClusterId().equals(heard.getClusterId()) && !entry.getLeft())) {
        throw MetadataException.invalid(
            "address " + address,
            "belongs to a cluster that has no name yet; run `cadastre cross-cluster join --as NAME`"
                + " there first");
      }
      return heard;
    }
    throw new MetadataException(
        ErrorCode.DEADLINE_EXCEEDED,
        "No master of another cluster responds: " + String.join(", ", failures));
  }

  /** Tells the others without waiting for the next time. */
  private String toldNow(Leadership leadership) {
    List<String> missed = registryUpdater.exchangeWithAll(leadership);
    return missed.isEmpty()
        ? ""
        : "These clusters could not be reached and have not been notified yet: " + missed;
  }

  private String leave(Leadership leadership, boolean idempotent) throws InterruptedException {
    registryUpdater.update(
        leadership,
        current ->
            idempotent && current.hasLeft(current.ownId())
                ? List.of()
                : left(requireJoined(current)));
    ClusterRegistry registry = ClusterRegistryUpdater.registry(leadership);
    String name = registry.entry(registry.ownId()).orElseThrow().getName();
    String missed = toldNow(leadership);
    return missed.isEmpty()
        ? ""
        : missed + "; run `cadastre cross-cluster forget " + name + "` there";
  }

  private static PutPeer requireJoined(ClusterRegistry registry) {
    return registry
        .own()
        .orElseThrow(() ->
            MetadataException.invalid(
                "cluster", "has not joined cross-cluster sync, so it cannot leave"));
  }

  private String forget(Leadership leadership, String name, boolean idempotent)
      throws InterruptedException {
    registryUpdater.update(
        leadership,
        current ->
            idempotent && current.hasLeft(name)
                ? List.of()
                : left(requireSilent(leadership, current.named(name))));
    return toldNow(leadership);
  }

  private PutPeer requireSilent(Leadership leadership, PutPeer peer) {
    if (following
        .state(leadership, peer.getClusterId())
        .filter(state -> state.isHeard(following.silenceNanos()))
        .isPresent()) {
      throw MetadataException.invalid(
          "cluster",
          peer.getName() + " is connected; run `cadastre cross-cluster leave` there instead");
    }
    return peer;
  }

  private static List<JournalRecord> left(PutPeer entry) {
    return List.of(
        Records.of(
            entry.toBuilder()
                .setLeft(true)
                .clearPlaces()
                .clearAddresses()
                .setVersion(entry.getVersion() + 1)
                .build()));
  }

  private String resyncCluster(Leadership leadership, String name) throws InterruptedException {
    PutPeer peer = ClusterRegistryUpdater.registry(leadership).named(name);
    List<StorePlace> theirs = ClusterRegistry.places(peer);
    List<JournalRecord> invalidations = new ArrayList<>();
    Set<String> mounts = new TreeSet<>();
    try (AppliedView view = leadership.view()) {
      Places.invalidations(view, theirs)
          .forEach((mount, records) -> {
            invalidations.addAll(records);
            mounts.add(mount.path().toString());
          });
    }
    if (mounts.isEmpty()) {
      throw MetadataException.invalid(
          "cluster", peer.getName() + " shares no mounted store with this cluster");
    }
    ClusterRegistryUpdater.append(leadership, invalidations);
    return "Invalidated; the next access syncs: " + String.join(", ", mounts);
  }

  private String resyncPath(Leadership leadership, String text) throws InterruptedException {
    NamespacePath path = NamespacePath.of(text);
    JournalRecord invalidation;
    try (AppliedView view = leadership.view()) {
      if (view.mounts().resolve(path).filter(on -> !on.mount().inactive()).isEmpty()) {
        throw new MetadataException(
                ErrorCode.NOT_A_MOUNT,
                "The path is not on an active mount; `cadastre fs mounts` lists the mounts")
            .with("path", text);
      }
      invalidation = Invalidations.ofPath(view, path);
    }
    ClusterRegistryUpdater.append(leadership, List.of(invalidation));
    return "Invalidated; the next access syncs: " + text;
  }

  private ClusterReport report(Leadership leadership, String notice) {
    try (AppliedView view = leadership.view()) {
      ClusterRegistry registry = ClusterRegistry.of(view);
      ClusterReport.Builder report =
          ClusterReport.newBuilder()
              .setClusterId(view.clusterId())
              .setStateIndex(view.stateIndex())
              .setNotice(notice)
              .setName(registry.own().map(PutPeer::getName).orElse(""));
      Map<MountPoint, StorePlace> mounted = Places.mounted(view);
      for (Peer peer : registry.others()) {
        boolean shared =
            mounted.values().stream()
                .anyMatch(place -> Places.isShared(place, ClusterRegistry.places(peer.getEntry())));
        report.addClusters(standing(leadership, peer, shared));
      }
      mounted.forEach((mount, place) ->
          report.addMounts(
              SharedMount.newBuilder()
                  .setPath(mount.path().toString())
                  .setPlace(Places.toProto(place))
                  .addAllClusters(Following.sharing(registry, place))
                  .addAllHints(Lookalikes.of(registry, place))));
      return report.build();
    }
  }

  private ClusterStanding standing(Leadership leadership, Peer peer, boolean shared) {
    PutPosition position = peer.getPosition();
    ClusterStanding.Builder standing =
        ClusterStanding.newBuilder()
            .setEntry(ClusterRegistry.toProto(peer.getEntry()))
            .setKnownIndex(position.getStateIndex())
            .setResets(position.getResets())
            .setResetMillis(position.getResetMillis())
            .setResetReason(position.getResetReason());
    Optional<PeerState> state = following.state(leadership, peer.getEntry().getClusterId());
    if (state.isEmpty()) {
      return standing.setState(shared ? "NEVER_SEEN" : "NOT_SHARED").build();
    }
    PeerState now = state.get();
    long silence = following.silenceNanos();
    return standing
        .setState(
            !now.wasHeard()
                ? peer.hasPosition() ? "SILENT" : "NEVER_SEEN"
                : !now.isHeard(silence)
                    ? "SILENT"
                    : now.isCurrent(silence) ? "CONNECTED" : "CATCHING_UP")
        .setKnownIndex(now.knownIndex())
        .setNewestIndex(now.newestIndex())
        .setBehindMillis(now.behindMillis())
        .setSilentMillis(now.silentMillis())
        .setTrouble(now.trouble())
        .setReceived(now.received())
        .build();
  }
}
