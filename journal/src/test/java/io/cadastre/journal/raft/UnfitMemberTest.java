package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.journal.raft.proto.FitnessReport;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Raft does for the fitness checks. */
class UnfitMemberTest {
  @TempDir Path directory;

  private static final class Link implements FitnessLink {
    final Map<String, Long> clocks = new ConcurrentHashMap<>();
    private final long clock;
    private final boolean unfit;

    Link(TestNode node, long clock, boolean unfit) {
      this.clock = clock;
      this.unfit = unfit;
      node.journal.link(this);
    }

    @Override
    public Optional<FitnessReport> report() {
      return Optional.of(FitnessReport.newBuilder().setWallMillis(clock).build());
    }

    @Override
    public void heard(String raftId, Reply reply) {
      clocks.put(raftId, reply.report().map(FitnessReport::getWallMillis).orElse(-1L));
    }

    @Override
    public boolean defersElection() {
      return unfit;
    }
  }

  @Test
  void votersExchangeReportsAndTellWhoSendsNone() {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      Link first = new Link(cluster.node("m1"), 11, false);
      Link second = new Link(cluster.node("m2"), 22, false);
      await().until(() -> first.clocks.equals(Map.of("m2", 22L, "m3", -1L)));
      await().until(() -> second.clocks.equals(Map.of("m1", 11L, "m3", -1L)));
    }
  }

  @Test
  void aLeaderWhoseRaftIsStuckIsReplacedOnceItRenounces() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      TestNode stuck = cluster.leader();
      long term = stuck.journal.currentTerm();
      Field division = RaftJournal.class.getDeclaredField("division");
      division.setAccessible(true);
      // Ratis holds this lock while it waits for the disk, and needs it to step down.
      synchronized (division.get(stuck.journal)) {
        stuck.journal.renounce(term);
        assertThat(stuck.journal.mayServe()).isFalse();
        assertThat(stuck.journal.leader()).isEmpty();
        await()
            .until(
                () -> cluster.nodes().stream().anyMatch(node -> node.journal.leadingTerm() > term));
        assertThat(stuck.journal.raftRole()).isEqualTo("LEADER");
        stuck.journal.stepDown("a test wants it");
        assertThat(stuck.journal.leadingTerm()).isZero();
      }
      cluster.writeMany("after", 3);
      cluster.converge();

      // Only that term was renounced.
      await()
          .ignoreExceptions()
          .until(() -> {
            cluster.leader().journal.transferLeadership(stuck.name(), 10_000);
            return stuck.journal.mayServe();
          });
      cluster.assertHealthy();
    }
  }

  @Test
  void membersThatAreAllUnfitStillElectALeaderButLater() {
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      cluster.converge();
      cluster.followers().forEach(node -> new Link(node, 0, true));
      String leader = cluster.leader().name();
      long start = System.nanoTime();
      cluster.stop(leader);
      cluster.leader();
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .as("four election timeouts")
          .isGreaterThan(Duration.ofSeconds(8));
    }
  }

  @Test
  void theDeferralBeginsAnewAfterEachLeader() {
    AtomicLong now = new AtomicLong();
    ElectionDeferral deferral = new ElectionDeferral(() -> true, Duration.ofNanos(10), now::get);
    assertThat(deferral.defers()).isTrue();
    now.set(39);
    assertThat(deferral.defers()).isTrue();
    now.set(40);
    assertThat(deferral.defers()).isFalse();
    deferral.heardLeader();
    assertThat(deferral.defers()).isTrue();
    assertThat(new ElectionDeferral(() -> false, Duration.ofNanos(10), now::get).defers())
        .isFalse();
  }
}
