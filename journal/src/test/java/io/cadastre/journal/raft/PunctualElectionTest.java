package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis' own election timeout is a random time of up to a day here. */
class PunctualElectionTest {
  @TempDir Path directory;

  private static RaftSettings patient(RaftSettings s) {
    return new RaftSettings(
        s.groupId(),
        s.nodeName(),
        s.storageDirectory(),
        s.members(),
        s.bindAddress(),
        s.electionTimeoutMin(),
        Duration.ofDays(1),
        s.segmentBytes(),
        s.preservedEntries(),
        s.holdBytes(),
        s.snapshotEntries(),
        s.snapshotBytes(),
        s.snapshotInterval(),
        s.fsync(),
        s.lease(),
        s.commitCap());
  }

  @Test
  void aLeaderThatRefusesConnectionsIsReplacedWithoutTheElectionTimeout() {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      // Only after the first election, in which a split vote needs the usual timeout.
      cluster.with(PunctualElectionTest::patient);
      for (TestNode follower : cluster.followers()) {
        cluster.stop(follower.name());
        cluster.start(follower.name());
        cluster.writeMany("after-" + follower.name(), 1);
        cluster.converge();
      }
      // The first timeout after a start is at most twice the minimum.
      long patientNanos = System.nanoTime() + 2 * TestCluster.ELECTION_TIMEOUT_MIN.toNanos();
      await().until(() -> System.nanoTime() - patientNanos > 0);
      TestNode leader = cluster.leader();
      long term = leader.journal.currentTerm();
      cluster.stop(leader.name());
      await()
          .until(
              () -> cluster.nodes().stream().anyMatch(node -> node.journal.leadingTerm() > term));
      cluster.writeMany("later", 1);
      assertThat(cluster.nodes()).hasSize(2);
      cluster.converge();
    }
  }
}
