package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.journal.snapshot.DirectoryTree;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What health checks say about a member that runs but does not do its part. */
@Timeout(300)
class UnwellMemberTest {
  @TempDir Path directory;

  private static void eventually(ThrowingRunnable assertion) {
    await().untilAsserted(assertion);
  }

  private Shell shell(MasterCluster cluster) {
    return new Shell(directory, String.join(",", cluster.addresses()));
  }

  private static void awaitLeaderWarning(MasterCluster cluster, String start) {
    eventually(() ->
        assertThat(cluster.master(cluster.leader()).health().warnings())
            .anyMatch(warning -> warning.startsWith(start)));
  }

  @Test
  void aFollowerThatAppliesNothingIsNotServing() {
    CompletableFuture<Void> repaired = new CompletableFuture<>();
    try (MasterCluster cluster = new MasterCluster(directory);
        MetadataClient client = cluster.client()) {
      int member = (cluster.leader() + 1) % MasterCluster.SIZE;
      String name = MasterCluster.name(member);
      InProcessMaster follower = cluster.master(member);
      Shell shell = shell(cluster);
      follower.stallUntil(repaired);
      try {
        client.createDirectory("/a");
        eventually(() -> assertThat(follower.health().state()).isEqualTo("stalled"));
        assertThat(follower.health().ready()).isFalse();
        awaitLeaderWarning(cluster, name + " is behind");
        eventually(() -> {
          InProcessMaster leader = cluster.master(cluster.leader());
          assertThat(leader.gauge(MetricNames.RAFT_FOLLOWER_STALLED, name)).isOne();
          assertThat(follower.gauge(MetricNames.HEALTH_READY)).isZero();
          assertThat(follower.gauge(MetricNames.HEALTH_WARNINGS, "MEMBER_STALLED")).isOne();
          assertThat(shell.run("quorum", "info").out()).contains("stalled");
          Said health = shell.run("health");
          assertThat(health.exit()).isEqualTo(7);
          assertThat(health.out())
              .contains(
                  name + " is not serving: it is stalled",
                  "Warning: " + name + ": This master is behind the leader");
          shell.run("quorum", "wait", name, "--timeout", "1s").refuses(5, "it is stalled");
        });
      } finally {
        repaired.complete(null);
      }
      eventually(() -> shell.run("health").succeeds());
      eventually(() -> assertThat(follower.health().ready()).isTrue());
    }
  }

  @Test
  void aDeadMemberIsAWarningAndAReaderWithoutALeaderIsNotReady() {
    try (MasterCluster cluster = new MasterCluster(directory);
        MetadataClient client = cluster.client()) {
      int member = (cluster.leader() + 1) % MasterCluster.SIZE;
      String name = MasterCluster.name(member);
      MemberChangesTest.change(client, ChangeMembersRequest.newBuilder().setDemote(name));
      InProcessMaster reader = cluster.master(member);
      await()
          .ignoreExceptions()
          .until(() -> reader.health().role().equals("READER") && reader.health().ready());
      cluster.kill(member);
      awaitLeaderWarning(cluster, name + " is down");
      eventually(() ->
          assertThat(
                  cluster
                      .master(cluster.leader())
                      .gauge(MetricNames.RAFT_FOLLOWER_SILENT_SECONDS, name))
              .isGreaterThanOrEqualTo(10));

      cluster.startAll();
      eventually(() -> assertThat(cluster.master(member).health().ready()).isTrue());
      shell(cluster).run("quorum", "remove", name, "--yes", "--timeout", "120s").succeeds();
      eventually(() -> assertThat(cluster.master(member).health().ready()).isFalse());
      assertThat(cluster.master(cluster.leader()).health().warnings()).isEmpty();
    }
  }

  @Test
  void aRolledBackMasterSaysSoAndRecoveryEndsTheWaitForAMajority() throws IOException {
    try (MasterCluster cluster = new MasterCluster(directory)) {
      int old = (cluster.leader() + 1) % MasterCluster.SIZE;
      int lost = (old + 1) % MasterCluster.SIZE;
      int best = (old + 2) % MasterCluster.SIZE;
      Shell shell = shell(cluster);
      cluster.kill(old);
      Trees.copy(cluster.storage(old), directory.resolve("copy"));
      cluster.startAll();
      shell.run("fs", "mkdir", "/precious", "--timeout", "120s").succeeds();
      // Each round is a commit, after which the leader has passed on the positions before it.
      for (int i = 0; i < 3; i++) {
        shell.run("fs", "mkdir", "/round-" + i, "--timeout", "120s").succeeds();
        shell.run("quorum", "wait", MasterCluster.name(old)).succeeds();
        shell.run("quorum", "wait", MasterCluster.name(best)).succeeds();
      }
      cluster.killAll();
      DirectoryTree.delete(cluster.storage(old));
      Trees.copy(directory.resolve("copy"), cluster.storage(old));
      cluster.replaceDisk(lost);

      cluster.startAll();
      InProcessMaster rolledBack = cluster.master(old);
      eventually(() -> assertThat(rolledBack.health().state()).isEqualTo("rolled back"));
      assertThat(rolledBack.health().ready()).isFalse();
      assertThat(rolledBack.health().warnings()).anyMatch(text -> text.contains("does not vote"));
      eventually(() -> {
        Said health = shell.run("health", "--timeout", "2s");
        assertThat(health.exit()).isEqualTo(5);
        assertThat(health.err())
            .containsPattern("Warning: " + MasterCluster.name(old) + ": .*does not vote");
      });

      cluster.killAll();
      shell.run("quorum", "recover", "--dir", cluster.storage(best).toString(), "--yes").succeeds();
      cluster.start(best);
      shell.run("fs", "stat", "/precious", "--timeout", "120s").succeeds();
    }
  }
}
