package io.cadastre.journal.raft.storage;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A voter or reader whose cluster has lost its majority, by what its storage knows of the others.
 *
 * @param voters Raft ids of all that had a vote
 * @param alone the Raft configuration in which it is the only voter, as Ratis keeps it in a file
 */
public record Survivor(List<String> voters, byte[] alone) {
  /** Where Ratis keeps the members in force, beside the log. */
  public static final String FILE = "raft-meta.conf";

  /**
   * Reads it.
   *
   * @throws MetadataException CORRUPT if the storage does not name this master as a member
   */
  public static Survivor of(StorageDirectory storage, NodeIdentity identity) throws IOException {
    RaftConfigurationProto members = members(storage, identity);
    RaftPeerProto self =
        all(members)
            .filter(peer -> peer.getId().toStringUtf8().equals(identity.raftId()))
            .findFirst()
            .orElseThrow(() ->
                new MetadataException(
                        ErrorCode.CORRUPT,
                        "The Raft log does not list this master as a member: it was removed, or"
                            + " never added. Recover another master, or run `cadastre journal"
                            + " backup` on this storage and then `cadastre journal restore"
                            + " --take-over`")
                    .with("file", file(storage, identity)));
    return new Survivor(
        members.getPeersList().stream().map(each -> each.getId().toStringUtf8()).toList(),
        alone(self, identity.nodeName()));
  }

  /** {@link #alone}, for a master that now has this address: its disk may be in another machine. */
  public byte[] aloneAt(ClusterMember place) throws IOException {
    LogEntryProto.Builder entry = LogEntryProto.parseFrom(alone).toBuilder();
    entry
        .getConfigurationEntryBuilder()
        .getPeersBuilder(0)
        .setAddress(place.raft().toString())
        .setClientAddress(place.rpc().toString())
        .setAdminAddress(place.http().toString());
    return entry.build().toByteArray();
  }

  /** The client addresses of all members that a storage names, as host:port. */
  public static List<String> clientAddresses(StorageDirectory storage, NodeIdentity identity)
      throws IOException {
    return all(members(storage, identity))
        .map(RaftPeerProto::getClientAddress)
        .filter(address -> !address.isEmpty())
        .toList();
  }

  private static Path file(StorageDirectory storage, NodeIdentity identity) {
    return storage.raft().resolve(identity.groupId().toString()).resolve("current").resolve(FILE);
  }

  private static RaftConfigurationProto members(StorageDirectory storage, NodeIdentity identity)
      throws IOException {
    Path file = file(storage, identity);
    return Files.exists(file)
        ? LogEntryProto.parseFrom(Files.readAllBytes(file)).getConfigurationEntry()
        : RaftConfigurationProto.getDefaultInstance();
  }

  /** While the members change, those of the old configuration still belong to the cluster. */
  private static Stream<RaftPeerProto> all(RaftConfigurationProto members) {
    return Stream.of(
            members.getPeersList(),
            members.getListenersList(),
            members.getOldPeersList(),
            members.getOldListenersList())
        .flatMap(List::stream);
  }

  /** In front of the entry with which a restored log begins. */
  private static byte[] alone(RaftPeerProto peer, String name) {
    return LogEntryProto.newBuilder()
        .setTerm(RestoredStorage.FIRST_TERM)
        .setIndex(RestoredStorage.FIRST_INDEX - 1)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder()
                .addPeers(
                    peer.toBuilder()
                        .setId(ByteString.copyFromUtf8(name))
                        .setStartupRole(RaftPeerRole.FOLLOWER)))
        .build()
        .toByteArray();
  }
}
