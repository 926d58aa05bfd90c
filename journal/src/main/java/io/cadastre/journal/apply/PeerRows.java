package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.journal.record.proto.Peer;
import io.cadastre.journal.record.proto.PutPeer;
import io.cadastre.journal.record.proto.PutPosition;
import io.cadastre.journal.record.proto.RemovePeer;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;

/**
 * Keeps the book of clusters, and up to where the changes of each are known here. All of it is
 * planned without locks: an older entry is without effect, and so is the position of a cluster that
 * is not in the book. Used by the apply thread.
 */
final class PeerRows {
  private final StoreBatch batch;
  private final ClusterState state;

  PeerRows(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
  }

  void put(PutPeer entry) {
    check(entry.getClusterId());
    Peer known = row(entry.getClusterId());
    if (known != null && known.getEntry().getVersion() >= entry.getVersion()) {
      return;
    }
    Peer.Builder row = known == null ? Peer.newBuilder() : known.toBuilder();
    if (entry.getLeft()) {
      row.clearPosition();
    }
    write(row.setEntry(entry).build());
  }

  void put(PutPosition position) {
    check(position.getClusterId());
    Peer known = row(position.getClusterId());
    if (known != null && !known.getEntry().getLeft()) {
      write(known.toBuilder().setPosition(position).build());
    }
  }

  void remove(RemovePeer peer) {
    check(peer.getClusterId());
    batch.delete(Family.PEERS, KeyLayout.peer(peer.getClusterId()));
  }

  private void write(Peer row) {
    batch.put(Family.PEERS, KeyLayout.peer(row.getEntry().getClusterId()), row.toByteArray());
  }

  private Peer row(String clusterId) {
    byte[] row = batch.get(Family.PEERS, KeyLayout.peer(clusterId));
    try {
      return row == null ? null : Peer.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new ApplyException("A stored peer cluster cannot be parsed: " + e.getMessage());
    }
  }

  private void check(String clusterId) {
    if (clusterId.isEmpty() || state.formatLevel < OldLevels.PEERS) {
      throw new ApplyException(
          clusterId.isEmpty() ? "A peer without an id" : "A record requires a later format level");
    }
  }
}
