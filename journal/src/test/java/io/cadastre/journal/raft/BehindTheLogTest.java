package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.snapshot.CheckpointFetcher;
import io.cadastre.journal.snapshot.CheckpointFiles;
import io.cadastre.journal.snapshot.CheckpointManifest;
import io.cadastre.journal.snapshot.CheckpointSource;
import io.cadastre.journal.snapshot.StorePosition;
import io.cadastre.journal.snapshot.TransferRate;
import io.cadastre.journal.testing.LocalLender;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A member was away for longer than the log waits. It fetches a checkpoint while it runs, and opens
 * again on that; Ratis never installs anything.
 */
@Timeout(300)
class BehindTheLogTest {
  @TempDir Path directory;

  static TestCluster cluster(Path directory) {

    return new TestCluster(directory, 3)
        .with(s ->
            new RaftSettings(
                s.groupId(),
                s.nodeName(),
                s.storageDirectory(),
                s.members(),
                s.bindAddress(),
                s.electionTimeoutMin(),
                s.electionTimeoutMax(),
                16 << 10,
                0,
                32 << 10,
                s.snapshotEntries(),
                s.snapshotBytes(),
                Duration.ofHours(1),
                s.fsync(),
                s.lease(),
                s.commitCap()))
        .startAll();
  }

  /** Writes until the log of all that run begins behind what this member had. */
  static void outrun(TestCluster cluster, long had) {
    int round = 0;
    while (cluster.nodes().stream().anyMatch(node -> node.journal.logStartIndex() <= had + 1)) {
      cluster.writeOneByOne("r" + had + "-" + round++ + "-", 100);
      cluster.converge();
      cluster.nodes().forEach(node -> node.journal.checkpoint());
    }
  }

  static CheckpointSource source(TestNode node) {
    return new CheckpointSource(
        new StorageDirectory(node.storage).checkpoints(),
        node.name(),
        node.store,
        new CheckpointSource.Log() {
          @Override
          public long startIndex() {
            return node.journal.logStartIndex();
          }

          @Override
          public boolean copyEntry(long index, Path file) throws IOException {
            return node.journal.copyEntry(index, file);
          }
        },
        new CheckpointSource.Settings(Duration.ofMinutes(1), 2));
  }

  static CheckpointManifest fetch(TestNode receiver, TestNode lender) throws Exception {
    try (CheckpointSource source = source(lender)) {
      return new CheckpointFetcher(
              new CheckpointFiles(
                  receiver.storage,
                  receiver.storage.resolve("store"),
                  StorePosition.of(receiver.store),
                  new TransferRate(1L << 40),
                  new CheckpointFiles.Room(() -> Long.MAX_VALUE, 0)),
              () -> List.of(new LocalLender(lender.name(), () -> source)),
              () -> receiver.behind,
              CheckpointFetcher.Timeouts.DEFAULT)
          .fetch();
    }
  }

  @Test
  void aMemberComesBackByACheckpointOfAFollowerAndGoesOnWithTheLog() throws Exception {
    try (TestCluster cluster = cluster(directory)) {
      cluster.writeMany("a", 50);
      cluster.converge();
      TestNode away = cluster.followers().get(0);
      long had = away.applied();
      cluster.stop(away.name());
      outrun(cluster, had);

      TestNode back = cluster.start(away.name());
      await().until(() -> back.behind > had);
      assertThat(back.applied()).isEqualTo(had);
      TestNode lender =
          cluster.followers().stream().filter(node -> node != back).findFirst().orElseThrow();
      CheckpointManifest manifest = fetch(back, lender);
      cluster.writeMany("while", 20);
      cluster.stop(back.name());
      TestNode again = cluster.start(back.name());
      assertThat(again.applied()).isGreaterThanOrEqualTo(manifest.index());
      cluster.converge();
      assertThat(again.behind).as("behind again").isEqualTo(-1);
      assertThat(again.storage).isDirectoryNotContaining("glob:**{incoming,store.old}");

      // It can lead, restart and serve others like any other member.
      cluster.leader().journal.transferLeadership(again.name(), 10_000);
      await().until(again::leads);
      cluster.writeMany("led", 20);
      cluster.stop(again.name());
      cluster.start(again.name());
      cluster.writeMany("end", 5);
      cluster.converge();
      cluster.assertHealthy();
    }
  }

  /**
   * The others have purged what it lacks; without its vote nobody leads, and nothing is committed.
   */
  @Test
  void aMemberThatIsNeededForAMajorityComesBackToo() throws Exception {
    try (TestCluster cluster = cluster(directory)) {
      cluster.writeMany("a", 20);
      cluster.converge();
      String away = cluster.followers().get(0).name();
      long had = cluster.node(away).applied();
      cluster.stop(away);
      outrun(cluster, had);
      String lost = cluster.leader().name();
      cluster.stop(lost);
      TestNode last = cluster.nodes().iterator().next();

      TestNode back = cluster.start(away);
      await().until(() -> back.behind > had);
      fetch(back, last);
      cluster.stop(away);
      cluster.start(away);
      cluster.writeMany("b", 20);
      cluster.converge();
      cluster.start(lost);
      cluster.writeMany("c", 5);
      cluster.converge();
      cluster.assertHealthy();
    }
  }
}
