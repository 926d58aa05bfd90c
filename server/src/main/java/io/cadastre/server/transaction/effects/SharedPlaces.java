package io.cadastre.server.transaction.effects;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.ufs.spi.StorePlace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the other mounts and the peer clusters that notify this cluster of changes in a store.
 *
 * <p>A report can arrive too late. If a peer changes {@code a/x}, and this cluster renames {@code
 * a} first, the report invalidates only the vacated name. So a rename invalidates its directory if
 * a peer or another writable mount shows a part of it. Store events need no such rule: a file
 * system reports the rename itself, and a rename in a bucket compares its copies with the rows.
 */
public final class SharedPlaces {
  private SharedPlaces() {}

  /** Whether another writable mount, or a peer cluster, shows a part of this subtree. */
  public static boolean isShared(AppliedView view, MountResolution path) {
    long mountId = path.mount().mountId();
    return rootOf(view, mountId)
        .map(root -> root.resolve(path.relativePath()))
        .filter(place -> isOnOtherMount(view, place, mountId) || isOnPeer(view, place))
        .isPresent();
  }

  private static boolean isOnOtherMount(AppliedView view, StorePlace place, long mountId) {
    return view.mounts().all().stream()
        .filter(other -> other.writable() && other.mountId() != mountId)
        .flatMap(other -> rootOf(view, other.mountId()).stream())
        .anyMatch(place::intersects);
  }

  private static boolean isOnPeer(AppliedView view, StorePlace place) {
    return clusters(view).stream()
        .map(Peer::getEntry)
        .filter(peer -> !peer.getLeft() && !peer.getClusterId().equals(view.clusterId()))
        .flatMap(peer -> peer.getPlacesList().stream())
        .anyMatch(root -> place.intersects(new StorePlace(root.getRealm(), root.getPath())));
  }

  /** The location of a mount's root; empty until its store has reported that. */
  static Optional<StorePlace> rootOf(AppliedView view, long mountId) {
    PutMount mount = view.storedMount(mountId);
    return mount.getPlaceRealm().isEmpty()
        ? Optional.empty()
        : Optional.of(new StorePlace(mount.getPlaceRealm(), mount.getPlacePath()));
  }

  /** The rows of the cluster registry, including this cluster's own. */
  public static List<Peer> clusters(AppliedView view) {
    List<Peer> peers = new ArrayList<>();
    try (RowCursor rows = view.scan(Family.PEERS, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        peers.add(parse(rows.value()));
      }
    }
    return peers;
  }

  /** One row of the cluster registry. */
  public static Optional<Peer> cluster(AppliedView view, String clusterId) {
    return Optional.ofNullable(view.get(Family.PEERS, KeyLayout.peer(clusterId)))
        .map(SharedPlaces::parse);
  }

  private static Peer parse(byte[] row) {
    try {
      return Peer.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored peer cluster cannot be parsed", e);
    }
  }
}
