package io.cadastre.server.namespace.crosscluster;

import io.cadastre.core.api.proto.ClusterEntry;
import io.cadastre.core.config.NearestName;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.server.transaction.effects.SharedPlaces;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of the registry of clusters that share stores: the name, master addresses and mounts
 * of each. Every cluster holds the whole registry. Only a cluster itself writes its entry, and the
 * higher version wins, so entries can spread by any route.
 */
record ClusterRegistry(String ownId, List<Peer> peers) {
  /** The registry ignores clusters beyond this number. */
  static final int MAX_CLUSTERS = 256;

  /**
   * Each epoch has its own range of versions. The first one starts at the time of the join, in
   * milliseconds.
   */
  private static final long EPOCH_VERSIONS = 100_000_000_000_000L;

  /** The lowest version that a cluster's entry has in this epoch. */
  static long firstVersion(long epoch) {
    return Math.max(0, epoch - 1) * EPOCH_VERSIONS;
  }

  static ClusterRegistry of(AppliedView view) {
    return new ClusterRegistry(view.clusterId(), SharedPlaces.clusters(view));
  }

  /** This cluster's own entry; empty if it has not joined, or has left. */
  Optional<PutPeer> own() {
    return entry(ownId).filter(entry -> !entry.getLeft());
  }

  Optional<PutPeer> entry(String clusterId) {
    return peer(clusterId).map(Peer::getEntry);
  }

  Optional<Peer> peer(String clusterId) {
    return peers.stream()
        .filter(peer -> peer.getEntry().getClusterId().equals(clusterId))
        .findFirst();
  }

  /** The peer clusters that have not left. */
  List<Peer> others() {
    return peers.stream()
        .filter(peer -> !peer.getEntry().getLeft())
        .filter(peer -> !peer.getEntry().getClusterId().equals(ownId))
        .toList();
  }

  /** Whether a cluster with this name or id has left, and no current cluster has taken its name. */
  boolean hasLeft(String nameOrId) {
    List<PutPeer> matches =
        peers.stream().map(Peer::getEntry).filter(entry -> isNamed(entry, nameOrId)).toList();
    return !matches.isEmpty() && matches.stream().allMatch(PutPeer::getLeft);
  }

  private static boolean isNamed(PutPeer entry, String nameOrId) {
    return entry.getName().equals(nameOrId) || entry.getClusterId().equals(nameOrId);
  }

  /**
   * Finds a peer cluster.
   *
   * @param nameOrId as the user typed it
   * @throws MetadataException INVALID_ARGUMENT if there is no such cluster (the message suggests
   *     the nearest name), or if it is this cluster
   */
  PutPeer named(String nameOrId) {
    if (nameOrId.equals(ownId)
        || own().filter(entry -> entry.getName().equals(nameOrId)).isPresent()) {
      throw MetadataException.invalid(
          "cluster",
          nameOrId
              + " is this cluster; specify another cluster, or run `cadastre cross-cluster leave`"
              + " to leave");
    }
    List<String> names = others().stream().map(peer -> peer.getEntry().getName()).toList();
    return others().stream()
        .map(Peer::getEntry)
        .filter(entry -> isNamed(entry, nameOrId))
        .findFirst()
        .orElseThrow(() ->
            MetadataException.invalid(
                "cluster",
                "'"
                    + nameOrId
                    + "' is not a known cluster; "
                    + NearestName.of(nameOrId, names)
                        .map(near -> "did you mean " + near + "?")
                        .orElse("known clusters: " + (names.isEmpty() ? "none" : names))));
  }

  /**
   * Returns the records that adopt the received entries that are newer than the known ones. A
   * received entry about this cluster is never adopted. Instead, this cluster gives its own entry a
   * higher version, unless the received version belongs to a higher epoch.
   */
  List<JournalRecord> merge(List<ClusterEntry> heard) {
    List<JournalRecord> records = new ArrayList<>();
    int room = MAX_CLUSTERS - peers.size();
    for (ClusterEntry entry : heard) {
      Optional<PutPeer> known = entry(entry.getClusterId());
      if (known.isPresent() && outdoes(known.get(), entry)) {
        continue;
      }
      if (entry.getClusterId().equals(ownId)) {
        known
            .filter(own -> own.getVersion() / EPOCH_VERSIONS == entry.getVersion() / EPOCH_VERSIONS)
            .ifPresent(own ->
                records.add(
                    Records.of(own.toBuilder().setVersion(entry.getVersion() + 1).build())));
      } else if (!entry.getClusterId().isEmpty() && (known.isPresent() || room-- > 0)) {
        records.add(Records.of(toRow(entry)));
      }
    }
    return records;
  }

  /**
   * Whether the known entry wins. After a recovery, this cluster may reuse a version from its lost
   * log with different content.
   */
  private boolean outdoes(PutPeer known, ClusterEntry heard) {
    return known.getVersion() == heard.getVersion()
        ? !known.getClusterId().equals(ownId) || toProto(known).equals(heard)
        : known.getVersion() > heard.getVersion();
  }

  List<ClusterEntry> toProto() {
    return peers.stream().map(Peer::getEntry).map(ClusterRegistry::toProto).toList();
  }

  static ClusterEntry toProto(PutPeer row) {
    return ClusterEntry.newBuilder()
        .setClusterId(row.getClusterId())
        .setName(row.getName())
        .addAllAddresses(row.getAddressesList())
        .addAllPlaces(places(row).stream().map(Places::toProto).toList())
        .setVersion(row.getVersion())
        .setLeft(row.getLeft())
        .build();
  }

  static PutPeer toRow(ClusterEntry entry) {
    return PutPeer.newBuilder()
        .setClusterId(entry.getClusterId())
        .setName(entry.getName())
        .addAllAddresses(entry.getAddressesList())
        .addAllPlaces(entry.getPlacesList().stream().map(Places::of).map(Places::toRow).toList())
        .setVersion(entry.getVersion())
        .setLeft(entry.getLeft())
        .build();
  }

  static List<StorePlace> places(PutPeer row) {
    return row.getPlacesList().stream().map(Places::of).toList();
  }
}
