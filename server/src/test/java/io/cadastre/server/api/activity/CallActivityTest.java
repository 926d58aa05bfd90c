package io.cadastre.server.api.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRow;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.server.transaction.access.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How exact the counts are, how much they keep, and which calls are logged as slow. */
class CallActivityTest {
  private static final long MILLI = 1_000_000;
  private static final Caller ANN = caller("ann", "10.0.0.1:1");

  private final ManualTimeSource time = new ManualTimeSource();
  private final List<String> logged = new ArrayList<>();
  private CallActivity activity = activity(true, Duration.ofSeconds(1));

  private CallActivity activity(boolean counting, Duration slow) {
    return new CallActivity(
        "m1", new CallActivity.Settings(counting, slow), time, call -> logged.add(call.toString()));
  }

  private static Caller caller(String user, String address) {
    return new Caller(user, List.of(), false, address);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      time.advance(Duration.ofSeconds(1));
      activity.sweep();
    }
  }

  private TopReport report(int depth) {
    return activity.report(depth).build();
  }

  @Test
  void fewCallsAreCountedExactlyUntilTheyLeaveTheWindow() {
    activity.record(ANN, "get_status", "/a/b/c", "OK", 2 * MILLI);
    activity.record(caller("ann", "10.0.0.1:2"), "get_status", "/a/b/d", "NOT_FOUND", 4 * MILLI);
    activity.record(caller("ann", "0:0:0:0:0:0:0:1:3"), "list", "/a", "BUSY", 90 * MILLI);
    activity.record(ANN, "revoke_token", "token=abc", "NOT_LEADER", 0);
    pass(10);

    TopReport report = report(2);
    TopRow ann = report.getUsers(0);
    assertThat(ann.getCallsPerSecond()).isEqualTo(0.4);
    assertThat(ann.getErrorsPerSecond()).isEqualTo(0.1);
    assertThat(ann.getRefusedPerSecond()).isEqualTo(0.1);
    assertThat(ann.getSecondsPerSecond()).isCloseTo(0.0006, withinPercentage(0.1));
    assertThat(ann.getMaxMicros()).isEqualTo(4_000);
    assertThat(report.getClientsList())
        .extracting(TopRow::getHost, TopRow::getCallsPerSecond)
        .containsExactly(tuple("10.0.0.1", 0.3), tuple("0:0:0:0:0:0:0:1", 0.1));
    assertThat(report.getPathsList()).map(TopRow::getPath).containsExactly("/a/b", "/a");
    assertThat(report(1).getPathsList()).map(TopRow::getPath).containsExactly("/a");
    assertThat(report(0).getPathsList())
        .map(TopRow::getPath)
        .containsExactlyInAnyOrder("/a/b/c", "/a/b/d", "/a");
    assertThat(report.getMasters(0).getSampled()).isFalse();

    pass(2);
    assertThat(report(2).getUsersList()).isEmpty();
  }

  /** The standard error of the greedy user's rate is below 1 %. */
  @Test
  void aFloodIsSampledWithoutBiasAndDoesNotHideOtherOperationsOrSlowCalls() {
    Caller greedy = caller("greedy", "10.0.0.2:1");
    for (int second = 0; second < 10; second++) {
      IntStream.range(0, 50_000)
          .parallel()
          .forEach(
              i -> activity.record(i % 5 == 0 ? ANN : greedy, "get_status", "/d/f", "OK", 1_000));
      activity.record(ANN, "rename", "/r", "OK", MILLI);
      activity.record(caller("unlucky", "10.0.0.3:1"), "get_status", "/s", "OK", 200 * MILLI);
      pass(1);
    }

    TopReport report = report(1);
    assertThat(report.getMasters(0).getSampled()).isTrue();
    assertThat(report.getUsersList())
        .map(TopRow::getUser)
        .containsExactly("greedy", "ann", "unlucky");
    assertThat(report.getUsers(0).getCallsPerSecond()).isCloseTo(40_000, withinPercentage(10));
    assertThat(report.getUsers(2).getCallsPerSecond()).isEqualTo(1);
    assertThat(report.getOperations(1).getCallsPerSecond()).isEqualTo(1);
  }

  @Test
  void theSamplerBoundsTheCountedCallsEvenInTheFirstSlice() {
    Sampler sampler = new Sampler(100);
    int counted = 0;
    for (int i = 0; i < 1_000_000; i++) {
      int weight = sampler.weight();
      if (weight > 0) {
        sampler.counted(weight);
        counted++;
      }
    }
    assertThat(counted).isLessThan(2_000);

    sampler.nextSlice();
    sampler.nextSlice();
    assertThat(sampler.weight()).as("after an idle slice").isOne();
  }

  @Test
  void heavyKeysSurviveAnyNumberOfOthersWithABoundedError() {
    HeavyHitters table = new HeavyHitters();
    Sample quick = new Sample("u", "a", "op", "", Sample.Outcome.SERVED, 1_000, 1);
    Sample slow = new Sample("u", "a", "op", "", Sample.Outcome.SERVED, 20 * MILLI, 1);
    table.add("slow", slow);
    // These would fill a table that never lowers its counts, and keep a late key out.
    for (int i = 0; i < 50_000; i++) {
      table.add("early" + i % 1_000, quick);
    }
    for (int i = 0; i < 150_000; i++) {
      table.add(i % 50 == 0 ? "late" : "once" + i, quick);
    }

    Map<String, Tally> tallies = new HashMap<>();
    table.addTo(tallies);
    assertThat(tallies.size()).isLessThan(HeavyHitters.CAPACITY);
    assertThat(tallies.get("late").calls()).isBetween(3_000L - 200_001 / HeavyHitters.RANK, 3_000L);
    assertThat(tallies.get("slow").nanos()).isEqualTo(20 * MILLI);
  }

  @Test
  void aLongPathIsCutBetweenCharacters() {
    activity.record(ANN, "exists", "/" + "\uD83D\uDE00".repeat(1 << 20), "INVALID_PATH", 0);
    assertThat(report(0).getPaths(0).getPath()).isEqualTo("/" + "\uD83D\uDE00".repeat(127) + "...");
  }

  @Test
  void slowCallsGiveOneLinePerOperationAndPeriod() {
    for (int i = 0; i < 1_000; i++) {
      activity.record(ANN, "get_status", "/" + i, "OK", (i == 7 ? 3_000 : 1_000) * MILLI);
    }
    activity.record(
        caller("a\nb", "10.0.0.2:1"), "rename", "/\u001b", "LOCK_TIMEOUT", 2_000 * MILLI);
    activity.record(ANN, "exists", "/", "OK", 999 * MILLI);
    activity.record(ANN, "delete", "/", "RUNNING", 5_000 * MILLI);
    activity.record(ANN, "load_metadata", "/", "OK", 5_000 * MILLI);
    pass(4);
    assertThat(logged).isEmpty();

    pass(11);
    assertThat(logged)
        .containsExactlyInAnyOrder(
            """
            {"operation":"get_status","millis":3000,"user":"ann","address":"10.0.0.1:1",\
            "path":"/7","result":"OK","slowCalls":1000}\
            """,
            """
            {"operation":"rename","millis":2000,"user":"a\\nb","address":"10.0.0.2:1",\
            "path":"/\\u001b","result":"LOCK_TIMEOUT","slowCalls":1}\
            """);
  }

  @Test
  void bothCanBeTurnedOff() {
    activity = activity(false, Duration.ofMillis(-1));
    activity.record(ANN, "get_status", "/", "OK", 9_000 * MILLI);
    pass(5);

    assertThat(logged).isEmpty();
    assertThat(report(1).getUsersList()).isEmpty();
    assertThat(report(1).getMasters(0).getProblem()).contains("cadastre.master.top.enabled");
  }
}
