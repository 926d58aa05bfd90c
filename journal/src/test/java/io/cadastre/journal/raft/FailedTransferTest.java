package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedTransferTest {
  private static final String START_LEADER_ELECTION = "RaftServerImpl.startLeaderElection";

  /** Ratis has no appender for a follower while it restarts one, after a connection error. */
  @Test
  void aTransferThatFailsImmediatelyDoesNotBlockWritesOrLaterTransfers(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.converge();
      TestNode leader = cluster.leader();
      TestNode target = cluster.followers().get(0);
      List<LogAppender> appenders = appenders(leader);
      LogAppender hidden = appender(leader, target);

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

  /** A master that has just restarted refuses the request until it has heard the leader. */
  @Test
  void aTransferSucceedsIfItsFirstRequestToStandFails(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.converge();
      TestNode target = cluster.followers().get(0);
      AtomicBoolean failed = new AtomicBoolean();
      CodeInjectionForTesting.put(
          START_LEADER_ELECTION,
          (local, _, _) -> {
            if (local.toString().equals(target.journal.raftId()) && !failed.getAndSet(true)) {
              throw new IllegalStateException("Not ready");
            }
            return true;
          });
      try {
        cluster.leader().journal.transferLeadership(target.name(), 30_000);
      } finally {
        CodeInjectionForTesting.remove(START_LEADER_ELECTION);
      }

      assertThat(failed).isTrue();
      await().until(target::leads);
    }
  }

  @Test
  void aTransferSucceedsIfTheTargetsLastAcknowledgmentWasLost(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.writeOneByOne("before", 2);
      cluster.converge();
      TestNode leader = cluster.leader();
      TestNode target = cluster.followers().get(0);
      FollowerInfo follower = appender(leader, target).getFollower();
      long next = follower.getNextIndex();
      // The only call that lowers the match index.
      follower.setSnapshotIndex(next - 2);
      follower.setNextIndex(next);

      leader.journal.transferLeadership(target.name(), 30_000);

      await().until(target::leads);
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

  private static LogAppender appender(TestNode leader, TestNode follower) throws Exception {
    return appenders(leader).stream()
        .filter(one -> one.getFollowerId().toString().equals(follower.journal.raftId()))
        .findFirst()
        .orElseThrow();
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
