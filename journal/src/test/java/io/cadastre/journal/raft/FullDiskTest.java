package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.journal.raft.storage.StoredMembers;
import io.cadastre.journal.raft.storage.VoteFile;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Raft's small files on a full disk. The check `partial-failures` fills a real one. */
class FullDiskTest {
  @TempDir Path directory;

  private Path current(TestCluster cluster) {
    return cluster.storage("m1").resolve("raft").resolve(cluster.clusterId).resolve("current");
  }

  @Test
  void aVoteThatCannotBeWrittenLeavesTheLastOne() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      RaftJournal journal = cluster.leader().journal;
      long term = journal.currentTerm();
      Field division = RaftJournal.class.getDeclaredField("division");
      division.setAccessible(true);
      RaftStorageMetadataFile votes =
          ((RaftServer.Division) division.get(journal)).getRaftStorage().getMetadataFile();
      assertThat(votes).isInstanceOf(VoteFile.class);
      Files.createSymbolicLink(current(cluster).resolve("raft-meta.tmp"), Path.of("/dev/full"));

      assertThatThrownBy(
              () -> votes.persist(RaftStorageMetadata.valueOf(term + 9, RaftPeerId.valueOf("m2"))))
          .isInstanceOf(IOException.class);

      cluster.stop("m1");
      cluster.start("m1");
      assertThat(cluster.leader().journal.currentTerm()).isBetween(term + 1, term + 8);
    }
  }

  @Test
  void anEmptyMemberListIsRestoredFromTheInodeStore() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      RaftSettings settings = cluster.settings("m1");
      cluster.stop("m1");
      Path members = current(cluster).resolve("raft-meta.conf");
      byte[] before = Files.readAllBytes(members);
      Files.write(members, new byte[0]);

      try (RocksInodeStore store =
          RocksInodeStore.open(
              cluster.storage("m1").resolve("store"),
              new StoreSettings(8 << 20, 4 << 20, 16 << 20))) {
        StoredMembers.complete(
            store, settings.storageDirectory(), UUID.fromString(cluster.clusterId));
      }

      assertThat(Files.readAllBytes(members)).isNotEmpty().isEqualTo(before);
    }
  }
}
