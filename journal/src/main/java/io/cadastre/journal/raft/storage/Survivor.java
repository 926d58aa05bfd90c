package io.cadastre.journal.raft.storage;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * A member whose cluster has lost its majority, by what its storage knows of the others.
 *
 * @param voters Raft ids of all that had a vote
 * @param alone the Raft configuration in which it is the only one, as Ratis keeps it in a file
 */
public record Survivor(List<String> voters, byte[] alone) {
  /** Where Ratis keeps the members in force, beside the log. */
  public static final String FILE = "raft-meta.conf";

  /**
   * Reads it.
   *
   * @throws MetadataException CORRUPT if the storage does not say who the members are
   */
  public static Survivor of(StorageDirectory storage, NodeIdentity identity) throws IOException {
    Path file =
        storage.raft().resolve(identity.groupId().toString()).resolve("current").resolve(FILE);
    if (Files.exists(file)) {
      RaftConfigurationProto members =
          LogEntryProto.parseFrom(Files.readAllBytes(file)).getConfigurationEntry();
      for (RaftPeerProto peer : members.getPeersList()) {
        if (peer.getId().toStringUtf8().equals(identity.raftId())) {
          return new Survivor(
              members.getPeersList().stream().map(each -> each.getId().toStringUtf8()).toList(),
              alone(peer, identity.nodeName()));
        }
      }
    }
    throw new MetadataException(
            ErrorCode.CORRUPT, "The Raft log does not say that this master had a vote")
        .with("file", file);
  }

  /** In front of the entry with which a restored log begins. */
  private static byte[] alone(RaftPeerProto peer, String name) {
    return LogEntryProto.newBuilder()
        .setTerm(RestoredStorage.FIRST_TERM)
        .setIndex(RestoredStorage.FIRST_INDEX - 1)
        .setConfigurationEntry(
            RaftConfigurationProto.newBuilder()
                .addPeers(peer.toBuilder().setId(ByteString.copyFromUtf8(name))))
        .build()
        .toByteArray();
  }
}
