package io.cadastre.server.namespace.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.GatewayInfo;
import io.cadastre.core.api.proto.MemberCounts;
import io.cadastre.core.api.proto.MountBalance;
import io.cadastre.core.api.proto.MountComparisons;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.ufs.spi.RequestCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sum of several members' counts, and the warning, on a manual clock. */
class BalancesTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final MountPoint LAKE =
      new MountPoint(
          2,
          NamespacePath.of("/lake"),
          "s3://lake/",
          false,
          false,
          List.of(),
          "root",
          0,
          false,
          false);

  private final ManualTimeSource time = new ManualTimeSource(1_000 * HOUR.toMillis());
  private final Map<String, LocalCounts> members = new TreeMap<>();
  private final LocalCounts leader = start("m1", "group");
  private final LocalCounts follower = start("m2", "group");
  private final ClusterCounts cluster =
      new ClusterCounts(
          leader,
          () -> List.of("m1", "m2"),
          name ->
              CompletableFuture.completedFuture(name)
                  .thenApply(members::get)
                  .thenApply(LocalCounts::report));

  private LocalCounts start(String name, String group) {
    LocalCounts counts = new LocalCounts(name, group, new Window(HOUR), new Metrics(), time);
    counts.follow(MountTable.of(List.of(LAKE)));
    members.put(name, counts);
    return counts;
  }

  private void pass(int minutes) {
    for (int i = 0; i < minutes; i++) {
      time.advance(Duration.ofMinutes(1));
      members.values().forEach(LocalCounts::advance);
    }
  }

  private void send(RequestCause cause, int requests) {
    IntStream.range(0, requests).forEach(unused -> leader.of(LAKE).sent(cause));
  }

  private MountBalance balance() {
    return cluster.collect().join().of(LAKE.mountId(), LAKE.path(), false, false);
  }

  @Test
  void addsAllMembersByPeriodAndForgetsWhatIsOlderThanTheWindow() {
    leader.of(LAKE).lookup(1);
    send(RequestCause.READ, 2);
    pass(2);
    follower.of(LAKE).listing(7);
    send(RequestCause.CHANGE, 5);

    assertThat(balance().getSavedByPeriodList()).containsExactly(1L, 0L, 7L);
    assertThat(balance().getCostByPeriodList()).containsExactly(2L, 0L, 0L);
    assertThat(balance().getTotal().getSentMap()).isEqualTo(Map.of("read", 2L, "change", 5L));
    pass(59);
    assertThat(balance().getTotal().getSaved()).isEqualTo(7);
    assertThat(balance().getCost()).isZero();
    assertThat(balance().getSavedByPeriodCount()).isEqualTo(61);
  }

  @ParameterizedTest
  @CsvSource({
    "SCHEDULE, 100, 0, a sync schedule",
    "EVENT, 300, 200, reported changes",
    "READ, 2200, 2000, Lengthen the sync interval",
    "SCHEDULE, 99, 0,",
    "READ, 2199, 2000,",
    "COMMAND, 5000, 0,",
    "AUDIT, 5000, 0,",
    "CHANGE, 5000, 0,"
  })
  void warnsOfARecurringDeficitAfterAWholeWindow(
      RequestCause cause, int sent, int saved, String advice) {
    pass(59);
    send(cause, sent);
    follower.of(LAKE).listing(saved);
    assertThat(balance().getWarning()).isEmpty();

    pass(1);
    if (advice == null) {
      assertThat(balance().getWarning()).isEmpty();
    } else {
      assertThat(balance().getWarning()).contains("In the last 1h", "/lake", advice);
    }
  }

  private MountComparisons comparisons() {
    return cluster.collect().join().comparisons(LAKE.mountId());
  }

  @Test
  void theComparisonsOfAllLeadersCountForADay() {
    leader.compared(LAKE, true, 0);
    pass(12 * 60);
    follower.compared(LAKE, false, 7);
    follower.compared(LAKE, false, 1);
    pass(12 * 60);
    assertThat(comparisons())
        .isEqualTo(
            MountComparisons.newBuilder()
                .setSinceMillis(time.wallMillis() - 24 * HOUR.toMillis())
                .setTotal(3)
                .setChanged(1)
                .setAvoidableRequests(8)
                .build());

    pass(24);
    assertThat(comparisons().getTotal()).isEqualTo(2);
    assertThat(comparisons().getChanged()).isZero();
  }

  @Test
  void afterARestartThePeriodOfTheComparisonsContainsAllThatItCounts() {
    leader.compared(LAKE, true, 0);
    pass(50);
    long shortlyBefore = time.wallMillis();
    leader.compared(LAKE, false, 1);
    pass(5);
    start("m2", "group");

    assertThat(comparisons().getTotal()).isEqualTo(1);
    assertThat(comparisons().getSinceMillis()).isEqualTo(shortlyBefore);
  }

  @Test
  void aRestartedMemberShortensThePeriodSoThatItsLostSavingsRaiseNoWarning() {
    pass(50);
    send(RequestCause.READ, 500);
    follower.of(LAKE).listing(9_000);
    pass(15);
    start("m2", "group");

    assertThat(balance().getSinceMillis()).isEqualTo(time.wallMillis());
    assertThat(balance().getCost()).isZero();
    assertThat(balance().getWarning()).isEmpty();
  }

  @Test
  void anUnreachableOrForeignMemberIsNamedAndRaisesNoWarning() {
    pass(61);
    send(RequestCause.READ, 500);
    start("m2", "another group").of(LAKE).lookup(1);
    assertThat(cluster.collect().join().missing()).containsExactly("m2");
    assertThat(balance().getTotal().getLookups()).isZero();

    members.remove("m2");
    assertThat(cluster.collect().join().missing()).containsExactly("m2");
    assertThat(balance().getWarning()).isEmpty();
  }

  @Test
  void callersShareTheCollectionThatBeginsAfterTheRunningOne() {
    List<CompletableFuture<MemberCounts>> calls = new ArrayList<>();
    ClusterCounts slow =
        new ClusterCounts(
            leader,
            () -> List.of("m2"),
            name -> {
              calls.add(new CompletableFuture<>());
              return calls.get(calls.size() - 1);
            });
    CompletableFuture<Balances> first = slow.collect();
    leader.of(LAKE).lookup(1);
    CompletableFuture<Balances> impatient = slow.collect();
    CompletableFuture<Balances> second = slow.collect();
    impatient.cancel(false);
    assertThat(calls).hasSize(1);

    calls.get(0).complete(follower.report());
    assertThat(first).isCompleted();
    calls.get(1).complete(follower.report());
    assertThat(second.join().of(LAKE.mountId(), LAKE.path(), false, false).getTotal().getLookups())
        .isEqualTo(1);
    assertThat(calls).hasSize(2);
  }

  @Test
  void aGatewayIsListedOnceWithItsLatestCountsUntilItHasBeenSilentForFiveMinutes() {
    GatewayInfo.Builder gateway = GatewayInfo.newBuilder().setUrl("http://g:1").setUser("forged");
    follower.announced(gateway.setRequests(1).build(), "gateway");
    pass(1);
    leader.announced(gateway.setRequests(2).build(), "gateway");
    leader.announced(gateway.setUrl("x".repeat(2_000)).build(), "gateway");

    assertThat(cluster.collect().join().gateways())
        .map(one -> one.getUser() + " " + one.getRequests())
        .containsExactly("gateway 2");
    pass(6);
    assertThat(cluster.collect().join().gateways()).isEmpty();
  }

  @Test
  void aFullTableOfGatewaysHasRoomAgainWhenTheyFallSilent() {
    for (int i = 0; i < 3_000; i++) {
      leader.announced(GatewayInfo.newBuilder().setUrl("http://g:" + i).build(), "gateway");
    }
    assertThat(leader.report().getGatewaysCount()).isEqualTo(1_000);

    pass(6);
    leader.announced(GatewayInfo.newBuilder().setUrl("http://new:1").build(), "gateway");

    assertThat(leader.report().getGatewaysList())
        .map(GatewayInfo::getUrl)
        .containsExactly("http://new:1");
  }

  @Test
  void healthWarnsOfACostThatOnlyAFollowerHasCounted() throws InterruptedException {
    WasteWatch watch = new WasteWatch(cluster, null);
    pass(59);
    IntStream.range(0, 200).forEach(unused -> follower.of(LAKE).sent(RequestCause.OPEN));
    watch.check(List.of(LAKE));
    assertThat(watch.warnings()).isEmpty();

    pass(1);
    watch.check(List.of(LAKE));
    assertThat(watch.warnings()).singleElement().asString().contains("has cost 200 requests");

    follower.of(LAKE).listing(200);
    watch.check(List.of(LAKE));
    assertThat(watch.warnings()).isEmpty();
  }
}
