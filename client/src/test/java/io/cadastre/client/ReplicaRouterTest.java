package io.cadastre.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.NodeInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which master reads go to; no network, and a clock that the test turns. */
final class ReplicaRouterTest {
  private static final List<String> MASTERS = List.of("h1:1", "h2:1", "h3:1", "h4:1");
  private static final String LEADER = "h1:1";

  /** Any beginning will do, also one whose numbers are about to turn negative. */
  private long now = Long.MAX_VALUE - Duration.ofSeconds(5).toNanos();

  private ReplicaRouter router = new ReplicaRouter(7, "");

  private void pass(Duration time) {
    now += time.toNanos();
  }

  private void says(String master, String cluster, String role, Duration roundTrip) {
    NodeInfo info =
        NodeInfo.newBuilder()
            .setNode("m" + master.charAt(1))
            .setClusterId(cluster)
            .setRole(role)
            .build();
    router.heard(master, info, roundTrip.toNanos(), now);
  }

  private void says(String master, Duration roundTrip) {
    says(master, "c", master.equals(LEADER) ? "LEADER" : "FOLLOWER", roundTrip);
  }

  /** All answer in the same time, and the first one leads. */
  private void allServe() {
    MASTERS.forEach(master -> says(master, Duration.ofMillis(2)));
    router.leads(LEADER, 1, now);
  }

  /** Asks whoever is due, of these. */
  private List<String> look(String... answering) {
    List<String> due = router.due(MASTERS, now);
    List.of(answering).stream()
        .filter(due::contains)
        .forEach(master -> says(master, Duration.ofMillis(2)));
    return due;
  }

  @Test
  void nobodyIsAskedBeforeALeaderHasToldTheCluster() {
    says("h2:1", Duration.ofMillis(2));
    assertThat(router.chosen()).isNull();

    says(LEADER, Duration.ofMillis(2));
    router.leads(LEADER, 1, now);

    assertThat(router.chosen()).isEqualTo("h2:1");
    assertThat(router.cluster()).isEqualTo("c");
  }

  @Test
  void aMasterFromBeforeARecoveryIsNotAsked() {
    allServe();
    NodeInfo.Builder recovered = NodeInfo.newBuilder().setClusterId("c").setGroupId("g");
    router.heard(LEADER, recovered.setRole("LEADER").build(), 1, now);
    router.leads(LEADER, 1, now);
    assertThat(router.chosen()).isNull();
    router.heard("h3:1", recovered.setRole("FOLLOWER").build(), 1, now);
    assertThat(router.chosen()).isEqualTo("h3:1");
  }

  @Test
  void aClientStaysWithOneMaster() {
    allServe();
    String first = router.chosen();
    assertThat(first).isNotNull().isNotEqualTo(LEADER);
    for (int i = 0; i < 50; i++) {
      pass(Duration.ofSeconds(10));
      assertThat(look(MASTERS.toArray(String[]::new))).containsExactlyElementsOf(MASTERS);
      assertThat(router.chosen()).isEqualTo(first);
    }
  }

  @Test
  void clientsAreSpreadOverEquallyQuickMastersWhateverTheirOrder() {
    Map<String, Integer> clients = new TreeMap<>();
    for (long client = 0; client < 3_000; client++) {
      router = new ReplicaRouter(client * 0x9e3779b97f4a7c15L, "");
      allServe();
      clients.merge(router.chosen(), 1, Integer::sum);
    }
    assertThat(clients).containsOnlyKeys("h2:1", "h3:1", "h4:1");
    assertThat(clients.values()).allMatch(count -> count > 850 && count < 1_150);
  }

  @Test
  void whoeverAnswersQuickestIsAsked() {
    for (long client = 0; client < 20; client++) {
      router = new ReplicaRouter(client, "");
      allServe();
      says("h2:1", Duration.ofMillis(40));
      says("h3:1", Duration.ofNanos(300_000));
      assertThat(router.chosen()).isEqualTo("h3:1");
    }
  }

  @Test
  void oneSlowAnswerDoesNotCountAndManyDo() {
    allServe();
    String first = router.chosen();
    says(first, Duration.ofSeconds(1));
    assertThat(router.chosen()).isEqualTo(first);

    for (int i = 0; i < 5; i++) {
      MASTERS.forEach(master -> says(master, Duration.ofMillis(master.equals(first) ? 300 : 2)));
    }
    assertThat(router.chosen()).isNotNull().isNotEqualTo(first);
  }

  @Test
  void aMasterThatRefusesIsLeftForASecondAndAsksItselfBackIn() {
    allServe();
    String first = router.chosen();
    router.refused(first, now);
    String second = router.chosen();
    assertThat(second).isNotNull().isNotEqualTo(first);

    // What it says of itself meanwhile does not mean that it answers reads.
    pass(Duration.ofMillis(900));
    says(first, Duration.ofMillis(2));
    assertThat(look(first)).isEmpty();
    assertThat(router.chosen()).isEqualTo(second);

    pass(Duration.ofMillis(100));
    assertThat(look(first)).containsExactly(first);
    assertThat(router.chosen()).isEqualTo(first);
  }

  @Test
  void aMasterThatIsGoneIsNotAskedToReadBeforeItHasAnsweredAgain() {
    allServe();
    String first = router.chosen();
    router.refused(first, now);
    pass(Duration.ofSeconds(60));
    assertThat(look("h1:1")).contains(first);

    assertThat(router.chosen()).isNotNull().isNotEqualTo(first);
  }

  @Test
  void inANewTermAllAreAskedAnew() {
    allServe();
    List.of("h2:1", "h3:1", "h4:1").forEach(m -> router.refused(m, now));
    says("h2:1", "c", "LEADER", Duration.ofMillis(2));
    router.leads("h2:1", 2, now);

    assertThat(router.isTimeToLook(now)).isTrue();
    assertThat(router.due(MASTERS, now)).containsExactlyElementsOf(MASTERS);
    says(LEADER, "c", "FOLLOWER", Duration.ofMillis(2));
    assertThat(router.chosen()).isEqualTo(LEADER);
  }

  @Test
  void amongTwoClustersOnlyALeaderTellsWhichIsMeant() {
    says("h2:1", "c", "FOLLOWER", Duration.ofMillis(2));
    says("h3:1", "other", "FOLLOWER", Duration.ofMillis(1));
    router.nobodyLeads();
    assertThat(router.chosen()).isNull();

    says(LEADER, Duration.ofMillis(2));
    router.leads(LEADER, 1, now);
    assertThat(router.chosen()).isEqualTo("h2:1");
  }

  @Test
  void withoutALeaderTheMastersOfOneClusterMayAnswer() {
    says("h2:1", "c", "CANDIDATE", Duration.ofMillis(2));
    router.nobodyLeads();

    assertThat(router.chosen()).isEqualTo("h2:1");
  }

  @Test
  void aClusterThatIsNamedNeedsNoLeaderToBeKnown() {
    router = new ReplicaRouter(7, "c");
    says("h3:1", "other", "FOLLOWER", Duration.ofMillis(1));
    assertThat(router.chosen()).isNull();
    says("h2:1", "c", "FOLLOWER", Duration.ofMillis(2));
    assertThat(router.chosen()).isEqualTo("h2:1");
  }

  @Test
  void mastersAreKnownByTheNameThatTheySay() {
    allServe();
    assertThat(router.named("m3")).isEqualTo("h3:1");
    assertThat(router.named("m9")).isNull();
  }

  @Test
  void notEachReadLooksThroughAllMasters() {
    assertThat(router.isTimeToLook(now)).isTrue();
    assertThat(router.isTimeToLook(now + 1)).isFalse();
    pass(Duration.ofMillis(100));
    assertThat(router.isTimeToLook(now)).isTrue();
  }
}
