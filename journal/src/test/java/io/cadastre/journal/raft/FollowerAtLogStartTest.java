package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.config.ClusterMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What leads to RATIS-2500: a member is down while leadership moves (which starts a new segment)
 * and the log before that is purged. With Ratis' own rule the member would then need exactly the
 * first entry of the leader's log, the entry before it would be gone, and the leader would ask it
 * for ever to install a snapshot. {@link PurgeLimit} keeps the last entry that the member has.
 */
class FollowerAtLogStartTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 300, unit = TimeUnit.SECONDS)
  void catchesUpFromTheLog(boolean storeIsOlderThanItsLog) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3)
            .with(s -> RaftJournalTest.with(s, 16 << 10, 1_000_000, 1L << 40, Duration.ofHours(1)))
            .startAll()) {
      TestNode leader = cluster.leader();
      TestNode follower = cluster.followers().get(0);
      TestNode next = cluster.followers().get(1);
      cluster.writeMany("a", 50);
      cluster.converge();
      // As after a kill -9: entries were committed, and reported so, but are not in the store yet.
      Path olderStore = directory.resolve("older-store");
      follower.store.checkpoint(olderStore);
      cluster.writeMany("b", 200);
      cluster.converge();
      long last = follower.applied();
      await().until(() -> commitOf(next, follower.name()) == last);
      cluster.stop(follower.name());
      if (storeIsOlderThanItsLog) {
        replace(follower.storage.resolve("store"), olderStore);
      }

      leader.journal.transferLeadership(next.name(), 10_000);
      await().until(next::leads);
      cluster.writeMany("c", 100);
      cluster.converge();
      next.journal.checkpoint();
      await().untilAsserted(() -> assertThat(next.journal.logStartIndex()).isBetween(2L, last));

      TestNode back = cluster.start(follower.name());
      cluster.converge();
      assertThat(TestCluster.has(back, "c99")).isTrue();
      cluster.writeMany("d", 5);
      cluster.converge();
      cluster.assertHealthy();
      assertThat(cluster.leader()).isSameAs(next);
    }
  }

  private static long commitOf(TestNode asSeenBy, String member) {
    return asSeenBy.journal.members().stream()
        .filter(info -> info.member().name().equals(member))
        .findFirst()
        .orElseThrow()
        .commitIndex();
  }

  private static void replace(Path target, Path by) throws IOException {
    try (Stream<Path> files = Files.walk(target)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    Files.move(by, target);
  }

  @ParameterizedTest
  @CsvSource({
    "51, 50, -1, true",
    "50, 50, -1, false",
    "50, 50, 49, true",
    "49, 50, 48, false",
    "0, 50, -1, false",
    "0, 0, -1, true",
    "10, -1, -1, true",
  })
  void theLogServesWhoeverHasTheEntryBefore(
      long nextIndex, long logStart, long snapshotIndex, boolean serves) {
    assertThat(CadastreLogAppender.logServes(nextIndex, logStart, snapshotIndex)).isEqualTo(serves);
  }

  @Test
  void nothingIsPurgedThatAMemberHasNotReported() {
    Membership members =
        Membership.first(ClusterMembers.parse("m1=h1:1:2:3,m2=h2:1:2:3,m3=h3:1:2:3").all());
    assertThat(PurgeLimit.of(members, 100, List.of())).isEqualTo(-1);
    assertThat(PurgeLimit.of(members, 100, List.of(commit("m1", 100), commit("m2", 90))))
        .as("a member that was not heard of")
        .isEqualTo(-1);
    assertThat(
            PurgeLimit.of(
                members, 100, List.of(commit("m1", 100), commit("m2", 90), commit("m3", 95))))
        .isEqualTo(89);
    assertThat(
            PurgeLimit.of(
                members, 80, List.of(commit("m1", 100), commit("m2", 90), commit("m3", 95))))
        .isEqualTo(79);
  }

  /** Arguments: limit if everybody is waited for, applied, held from, needed by who fetches. */
  @ParameterizedTest
  @CsvSource({
    "89, 100, 50, 1000, 89",
    "-1, 100, 50, 1000, 49",
    "-1, 100, 500, 1000, 99",
    "-1, 100, 50, 30, 29",
    "89, 100, 50, 30, 29",
    "-1, 100, 0, 1000, -1",
  })
  void whoIsFurtherBehindThanTheHoldIsWaitedForOnlyWhileItFetches(
      long everybody, long applied, long heldFrom, long fetched, long limit) {
    assertThat(PurgeLimit.within(everybody, applied, heldFrom, fetched)).isEqualTo(limit);
  }

  private static CommitInfoProto commit(String name, long index) {
    return ProtoUtils.toCommitInfoProto(RaftPeer.newBuilder().setId(name).build(), index);
  }
}
