package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedTransferTest {
  /** Ratis has no appender for a follower while it restarts one, after a connection error. */
  @Test
  void aTransferThatFailsImmediatelyDoesNotBlockWritesOrLaterTransfers(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.converge();
      TestNode leader = cluster.leader();
      TestNode target = cluster.followers().get(0);
      List<LogAppender> appenders = appenders(leader);
      LogAppender hidden =
          appenders.stream()
              .filter(one -> one.getFollowerId().toString().equals(target.journal.raftId()))
              .findFirst()
              .orElseThrow();

      appenders.remove(hidden);
      assertThatThrownBy(() -> leader.journal.transferLeadership(target.name(), 60_000))
          .hasMessageContaining("is reconnecting to " + target.name());
      appenders.add(hidden);

      TestCluster.Outcome write = new TestCluster.Outcome(cluster.create("after"));
      leader.writer().submit(write);
      assertThat(write.get()).isEqualTo("applied");
      leader.journal.transferLeadership(target.name(), 60_000);
      await().until(target::leads);
      assertThat(leader.journal.mayServe()).isFalse();
    }
  }

  @Test
  void aTransferToAStoppedMasterSaysWhatToCheck(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.converge();
      String stopped = cluster.followers().get(0).name();
      cluster.stop(stopped);

      // The first attempts may fail sooner, while the leader reconnects.
      await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> cluster.leader().journal.transferLeadership(stopped, 200))
                  .hasMessage(
                      "The leadership transfer failed: "
                          + stopped
                          + " did not become the leader within 200 ms. Check with `cadastre quorum info` that it is running and has caught up"));
    }
  }

  @SuppressWarnings("unchecked")
  private static List<LogAppender> appenders(TestNode leader) throws Exception {
    RaftServer server = (RaftServer) field(field(leader.journal, "handover"), "server");
    Object role = field(server.getDivision(server.getGroupIds().iterator().next()), "role");
    Object state = ((AtomicReference<?>) field(role, "leaderState")).get();
    return (List<LogAppender>) field(field(state, "senders"), "senders");
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
