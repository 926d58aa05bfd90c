package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.ChangeMembersRequest;
import io.cadastre.core.api.proto.ChangeMembersResult;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Waits;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.server.cluster.quorum.MemberChanges;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Masters lose their disk, their place and their vote while the others go on. */
@Timeout(300)
class MemberChangesTest {
  @TempDir Path directory;

  private static ChangeMembersRequest.Builder request() {
    return ChangeMembersRequest.newBuilder();
  }

  private static void write(MetadataClient client, String prefix) {
    IntStream.range(0, 50).forEach(i -> client.createDirectory("/" + prefix + i));
  }

  private static ChangeMembersResult preview(
      MetadataClient client, ChangeMembersRequest.Builder r) {
    return client.admin().changeMembers(r.setPreview(true).build());
  }

  /** Asks until it is done: a master is not taken in before it has its checkpoint. */
  static void change(MetadataClient client, ChangeMembersRequest.Builder change) {
    await().untilAsserted(() -> assertThat(whatIsMissing(client, change)).isEmpty());
  }

  private static String whatIsMissing(MetadataClient client, ChangeMembersRequest.Builder change) {
    try {
      // Less than the patience, so that a call which gets no answer is told from refusals.
      ChangeMembersResult result =
          client.withTimeout(Duration.ofSeconds(40)).admin().changeMembers(change.build());
      return result.getChanges() ? "asked again: " + result : "";
    } catch (MetadataException e) {
      return e.toString();
    }
  }

  private static List<String> members(MetadataClient client) {
    return client.admin().quorum().getMembersList().stream().map(QuorumMember::getNode).toList();
  }

  /** As `quorum info` shows it. */
  private static QuorumMember asked(MetadataClient client, String name) {
    return client.admin().askedQuorum().getMembersList().stream()
        .filter(member -> member.getNode().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static void assertEqualStates(MetadataClient client) {
    assertThat(client.admin().checkState().getVerdict()).isEqualTo("EQUAL");
  }

  private static int other(MasterCluster cluster, int member) {
    int leader = cluster.leader();
    return IntStream.range(0, MasterCluster.SIZE)
        .filter(each -> each != member && each != leader)
        .findFirst()
        .orElseThrow();
  }

  /**
   * Covers a change that would leave no reachable majority. The error says "no leader could be
   * elected", with the number of voters and those that respond. The exit code is 5.
   */
  @Test
  @Tag("bad-input:members.majority")
  void aNewDiskTakesThePlaceOfALostOne() {
    try (MasterCluster cluster = new MasterCluster(directory);
        MetadataClient client = cluster.client()) {
      write(client, "before");
      int lost = (cluster.leader() + 1) % MasterCluster.SIZE;
      String name = MasterCluster.name(lost);
      cluster.kill(lost);
      cluster.replaceDisk(lost);
      write(client, "two-are-left");
      QuorumMember away = asked(client, name);
      assertThat(away.getState()).isEqualTo("away");
      assertThat(away.getBehindEntries()).isPositive();
      assertThat(away.getBehindMillis()).isBetween(1L, Waits.TIMEOUT.toMillis());
      assertThat(away.getVersion()).isEmpty();
      cluster.startAll();
      // The read-only switch does not stop the change, and reaches the new disk.
      client.readOnly().turnOn("", waiting -> {});
      change(client, request().setReplace(name));

      assertThat(members(client)).hasSize(MasterCluster.SIZE).contains(name);
      await().until(() -> cluster.master(lost).health().warningCodes().contains("READ_ONLY"));
      client.readOnly().turnOff();
      write(client, "three-again");
      assertEqualStates(client);
      await()
          .untilAsserted(() -> {
            QuorumMember back = asked(client, name);
            assertThat(back.getState()).isEqualTo("serving");
            assertThat(back.getVoter()).isTrue();
            assertThat(back.getBehindEntries()).isZero();
            assertThat(back.getVersion()).isNotEmpty();
            assertThat(back.getCommit()).isEqualTo("unknown");
            assertThat(back.getDiskFreeBytes()).isPositive();
            assertThat(back.getDiskUsedBytes()).isPositive();
          });

      // Its vote and its log count: without it the two that run would be no majority.
      cluster.kill(other(cluster, lost));
      write(client, "with-the-new-one");
      await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> preview(client, request().setRemove(name)))
                  .isInstanceOf(MetadataException.class)
                  .hasMessageContaining("no leader could be elected"));
      assertThat(cluster.halted()).isEmpty();
    }
  }

  @Test
  void theLeaderIsLetGoAndTakenInAgain() {
    try (MasterCluster cluster = new MasterCluster(directory);
        MetadataClient client = cluster.client()) {
      write(client, "before");
      int leader = cluster.leader();
      String name = MasterCluster.name(leader);
      assertThat(preview(client, request().setRemove(name)).getAfter().getVotersList())
          .hasSize(MasterCluster.SIZE - 1)
          .doesNotContain(name);
      assertThat(members(client)).as("a preview changes nothing").contains(name);
      client.admin().changeMembers(request().setRemove(name).build());
      ChangeMembersRequest retry = request().setRemove(name).setIdempotent(true).build();
      assertThat(client.admin().changeMembers(retry).getChanges()).isFalse();
      assertThat(members(client)).hasSize(MasterCluster.SIZE - 1).doesNotContain(name);
      write(client, "two-are-left");
      awaitSeriesOf(cluster, members(client));

      cluster.kill(leader);
      cluster.replaceDisk(leader);
      cluster.startAll();
      change(client, request().setAdd(cluster.place(leader)));
      write(client, "three-again");
      assertEqualStates(client);
      awaitSeriesOf(cluster, members(client));
    }
  }

  private static void awaitSeriesOf(MasterCluster cluster, List<String> members) {
    for (MetricName name :
        List.of(
            MetricNames.RAFT_FOLLOWER_LAG,
            MetricNames.RAFT_LOG_HELD_ENTRIES,
            MetricNames.RAFT_FOLLOWER_SILENT_SECONDS,
            MetricNames.RAFT_FOLLOWER_STALLED)) {
      await()
          .untilAsserted(
              () -> assertThat(cluster.master(cluster.leader()).labels(name)).isEqualTo(members));
    }
  }

  private static NodeInfo info(long startedMillis, long applied) {
    return NodeInfo.newBuilder()
        .setStartedMillis(startedMillis)
        .setAppliedRaftIndex(applied)
        .build();
  }

  @Test
  void aLeaderThatGoesHandsOverToWhoHasRunTheLongest() {
    List<String> heard = List.of("new", "silent", "old", "behind");
    Map<String, NodeInfo> infos =
        Map.of("new", info(3, 5_000), "old", info(2, 4_990), "behind", info(1, 10));
    assertThat(MemberChanges.successor(heard, infos, 5_000)).isEqualTo("old");
    assertThat(MemberChanges.successor(heard, Map.of(), 5_000)).isEqualTo("new");
  }

  private static String role(MetadataClient client, String name) {
    return client.admin().nodeInfos().stream()
        .flatMap(answer -> answer.info().stream())
        .filter(info -> info.getNode().equals(name) && info.getState().equals("serving"))
        .map(info -> info.getRole())
        .findFirst()
        .orElse("");
  }

  @Test
  void aVoterBecomesAReaderAndAVoterAgain() {
    try (MasterCluster cluster = new MasterCluster(directory);
        MetadataClient client = cluster.client()) {
      write(client, "three-vote");
      int member = (cluster.leader() + 1) % MasterCluster.SIZE;
      String name = MasterCluster.name(member);
      change(client, request().setDemote(name));
      await().until(() -> role(client, name).equals("READER"));
      write(client, "two-vote");
      assertEqualStates(client);
      assertThatThrownBy(() -> client.admin().transferLeadership(name))
          .isInstanceOf(MetadataException.class)
          .hasMessageContaining("reader");

      change(client, request().setPromote(name));
      await().until(() -> role(client, name).equals("FOLLOWER"));
      cluster.kill(other(cluster, member));
      write(client, "its-vote-counts");
      assertThat(cluster.halted()).isEmpty();
    }
  }
}
