package io.cadastre.server.state.admission;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AdmissionTest {
  private static final User ALICE = new User("alice", false);
  private static final User BOB = new User("bob", false);
  private static final User ROOT = new User("root", true);
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration LONG = Duration.ofHours(1);

  private final ManualTimeSource time = new ManualTimeSource();
  private final Metrics metrics = new Metrics();
  private Admission admission;

  private final class Request implements Admission.Listener {
    final Permit permit;
    boolean admitted;
    MetadataException refusal;

    Request(User user, int count, Duration timeout) {
      permit = admission.request(user, count, timeout.toNanos(), this);
    }

    Request(User user) {
      this(user, 1, LONG);
    }

    @Override
    public void admitted(Permit granted) {
      assertThat(isQueued()).isTrue();
      admitted = true;
    }

    @Override
    public void refused(MetadataException busy) {
      assertThat(isQueued()).isTrue();
      refusal = busy;
    }

    boolean isQueued() {
      return !admitted && refusal == null;
    }
  }

  private void limit(int slots, int queue) {
    admission =
        new Admission(
            Limit.CALLS, new Admission.Settings(slots, queue, WAIT.toNanos()), time, metrics);
  }

  private List<Request> request(User user, int times) {
    return IntStream.range(0, times).mapToObj(i -> new Request(user)).toList();
  }

  private int gauge(MetricName name) {
    Metrics.Series series =
        metrics.series().stream().filter(one -> one.name() == name).findFirst().orElseThrow();
    return ((Number) ((Gauge<?>) series.metric()).getValue()).intValue();
  }

  private long refused(String reason) {
    return metrics.counter(MetricNames.ADMISSION_REFUSED, "calls", reason).getCount();
  }

  @Test
  void aPauseQueuesAllButAdministrativeRequests() {
    limit(1_000, 1_000);
    AtomicBoolean paused = new AtomicBoolean(true);
    admission.pauseWhile(paused::get, "its audit log is behind");
    Request patient = new Request(ALICE);
    Request hurried = new Request(BOB, 1, Duration.ZERO);
    assertThat(new Request(User.ADMINISTRATION).admitted).isTrue();

    admission.sweep();
    assertThat(patient.isQueued()).isTrue();
    assertThat(hurried.refusal).hasMessageContaining("because its audit log is behind");

    paused.set(false);
    admission.sweep();
    assertThat(patient.admitted).isTrue();
  }

  @Test
  void aUserAloneGetsMostOfTheLimitAndAnotherIsStillAdmittedImmediately() {
    limit(1_000, 1_000);
    List<Request> greedy = request(ALICE, 1_200);

    assertThat(greedy).filteredOn(request -> request.admitted).hasSize(845);
    assertThat(gauge(MetricNames.ADMISSION_QUEUED)).isEqualTo(355);
    assertThat(request(BOB, 90)).allMatch(request -> request.admitted);
  }

  @Test
  void twoBusyUsersConvergeOnEqualSharesWhoeverCameFirst() {
    limit(1_000, 10_000);
    List<Request> first = request(ALICE, 3_000);
    request(BOB, 3_000);

    first.subList(0, 845).forEach(request -> request.permit.close());

    assertThat(admission.held(ALICE)).isBetween(440, 455);
    assertThat(admission.held(BOB)).isBetween(440, 455);
  }

  @Test
  void aBurstIsAdmittedInOrderAsSlotsAreFreed() {
    limit(1, 10);
    List<Request> burst = request(ALICE, 5);

    for (int i = 0; i < burst.size(); i++) {
      assertThat(burst.get(i).admitted).isTrue();
      assertThat(burst.subList(i + 1, burst.size())).allMatch(Request::isQueued);
      burst.get(i).permit.close();
    }
  }

  @Test
  void aFreedSlotGoesToTheUserWhoHoldsTheFewest() {
    limit(3, 10);
    List<Request> greedy = request(ALICE, 6);
    Request late = new Request(BOB);

    greedy.get(0).permit.close();

    assertThat(late.admitted).isTrue();
    assertThat(admission.held(ALICE)).isEqualTo(2);
  }

  @Test
  void operatorsHaveAReserveWhenUsersHaveTakenEverything() {
    limit(400, 1_000);
    IntStream.range(0, 500).forEach(i -> new Request(new User("user" + i, false)));
    assertThat(gauge(MetricNames.ADMISSION_USED)).isEqualTo(380);

    List<Request> job = request(ROOT, 19);

    assertThat(job.get(18).isQueued()).isTrue();
    assertThat(new Request(User.ADMINISTRATION).admitted).isTrue();
    job.subList(0, 2).forEach(request -> request.permit.close());
    assertThat(job.get(18).admitted).isTrue();
  }

  @Test
  void busySuperUsersLeaveRoomForOthers() {
    limit(1_000, 10);
    IntStream.range(0, 3).forEach(i -> request(new User("root" + i, true), 1_000));

    assertThat(new Request(BOB).admitted).isTrue();
  }

  @Test
  void aGroupThatCanNeverFitIsAdmittedWhenItsUserHoldsNothing() {
    limit(10, 1_000);
    Request small = new Request(ALICE, 8, LONG);
    Request large = new Request(ALICE, 100, LONG);
    assertThat(large.isQueued()).isTrue();

    small.permit.close();
    Request other = new Request(BOB);

    assertThat(large.admitted).isTrue();
    large.permit.release(90);
    assertThat(other.isQueued()).isTrue();
    large.permit.release(1);
    assertThat(other.admitted).isTrue();
  }

  /**
   * Covers more calls than the user's share, for longer than they may wait. The error is BUSY: "too
   * many calls in progress for user", with the user and {@code cadastre.master.calls.max}.
   */
  @Test
  @Tag("bad-input:share.timeout")
  void aRequestWaitsForHalfItsTimeoutOrTheQueuesAndTheRefusalNamesUserLimitAndKey() {
    limit(2, 10);
    request(ALICE, 2);
    Request patient = new Request(ALICE);
    Request urgent = new Request(ALICE, 1, Duration.ofSeconds(2));

    time.advance(Duration.ofMillis(999));
    admission.sweep();
    assertThat(urgent.isQueued()).isTrue();
    time.advance(Duration.ofMillis(1));
    admission.sweep();

    assertThat(urgent.refusal.code()).isEqualTo(ErrorCode.BUSY);
    assertThat(urgent.refusal)
        .hasMessageContainingAll(
            "too many calls in progress for user 'alice'",
            "no slot became free within 1000 ms",
            "raise cadastre.master.calls.max");
    assertThat(patient.isQueued()).isTrue();
    time.advance(Duration.ofSeconds(4));
    admission.sweep();
    assertThat(patient.refusal).isNotNull();
    assertThat(refused("timeout")).isEqualTo(2);
  }

  /**
   * Covers more waiting calls than the user's share of the queue. The error is BUSY: "its share of
   * the queue", with {@code cadastre.master.queue.max}.
   */
  @Test
  @Tag("bad-input:share.queue")
  void aUserCannotFillTheQueueForOthers() {
    limit(1, 100);
    List<Request> greedy = request(ALICE, 200);

    assertThat(greedy.get(199).refusal)
        .hasMessageContainingAll(
            "user 'alice'", "its share of the queue (cadastre.master.queue.max) is full");
    assertThat(refused("queue_full")).isEqualTo(110);
    assertThat(new Request(BOB).isQueued()).isTrue();
  }

  @Test
  void aCancelledRequestIsNeverAdmittedAndAnAdmittedOneCannotBeCancelled() {
    limit(1, 10);
    List<Request> requests = request(ALICE, 3);

    assertThat(requests.get(0).permit.cancel()).isFalse();
    assertThat(requests.get(1).permit.cancel()).isTrue();
    requests.get(0).permit.close();
    requests.get(0).permit.close();

    assertThat(requests.get(1).isQueued()).isTrue();
    assertThat(requests.get(2).admitted).isTrue();
    assertThat(admission.held(ALICE)).isEqualTo(1);
  }

  @Test
  void listenersThatReleaseImmediatelyDoNotOverflowTheStack() {
    limit(1, 100_000);
    Request first = new Request(ALICE);
    List<Permit> finished = new ArrayList<>();
    Admission.Listener quick =
        new Admission.Listener() {
          @Override
          public void admitted(Permit permit) {
            permit.close();
            finished.add(permit);
          }

          @Override
          public void refused(MetadataException busy) {
            throw busy;
          }
        };
    IntStream.range(0, 30_000).forEach(i -> admission.request(ALICE, 1, LONG.toNanos(), quick));

    first.permit.close();

    assertThat(finished).hasSize(30_000);
  }

  @Test
  void aRandomHistoryKeepsTheBoundsAndLeavesNoStateOfAnyUser() {
    limit(100, 50);
    Random random = new Random(1);
    List<Request> open = new ArrayList<>();
    for (int step = 0; step < 5_000; step++) {
      int name = random.nextBoolean() ? random.nextInt(3) : step;
      open.add(new Request(new User("u" + name, name % 3 == 0), 1 + random.nextInt(8), LONG));
      open.get(random.nextInt(open.size())).permit.release(1);
      if (open.size() > 60) {
        open.remove(random.nextInt(open.size())).permit.close();
      }
      time.advance(Duration.ofMillis(200));
      admission.sweep();
      assertThat(gauge(MetricNames.ADMISSION_USED)).isLessThan(100 + 8);
      assertThat(gauge(MetricNames.ADMISSION_QUEUED)).isLessThan(50 + 8);
    }

    open.forEach(request -> request.permit.close());

    assertThat(refused("timeout")).isPositive();
    assertThat(gauge(MetricNames.ADMISSION_USED)).isZero();
    assertThat(gauge(MetricNames.ADMISSION_USERS)).isZero();
    assertThat(admission.neediest()).isEmpty();
  }
}
