package io.cadastre.server.namespace.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Permit;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets one of three views, and who loses one. */
class ListViewsTest {
  private static final User ALICE = new User("alice", false);
  private static final User BOB = new User("bob", false);
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final Duration IDLE = Duration.ofMinutes(1);
  private static final Duration LONG = Duration.ofHours(1);
  private static TestMaster master;

  private final ManualTimeSource time = new ManualTimeSource();
  private final ListViews views =
      new ListViews(new Admission.Settings(3, 10, WAIT.toNanos()), IDLE, LONG, time, new Metrics());

  @BeforeAll
  static void start(@TempDir Path directory) {
    master = TestMaster.in(directory).start();
  }

  @AfterAll
  static void stop() {
    master.close();
  }

  @AfterEach
  void closeViews() {
    views.close();
  }

  private CompletableFuture<Permit> admit(User user) {
    return views.admit(user, time.nanoTime() + LONG.toNanos());
  }

  /** Like a stream, it releases its view when it is notified. */
  private ListViews.Lease open(User user) {
    time.advance(Duration.ofMillis(1));
    ListViews.Lease lease = views.open(master.view(), admit(user).getNow(null));
    views.onOverdue(lease, () -> views.release(lease, false));
    return lease;
  }

  private void pass(Duration duration) {
    time.advance(duration);
    views.sweep();
  }

  @Test
  void aViewStaysOpenUntilItsReaderEndsAlthoughTheMasterStops() {
    ListViews.Lease lease = open(ALICE);
    // After two changes, the applier has released that view.
    master.client().createDirectory("/one");
    master.client().createDirectory("/two");

    boolean stillOpen =
        lease.read(() -> {
          views.close();
          return lease.read(() -> true);
        });

    assertThat(stillOpen).isTrue();
    assertThatThrownBy(() -> lease.read(() -> true)).hasMessageContaining("stopping");
  }

  @Test
  void aListingThatOpensAfterTheStopHoldsNoView() {
    views.close();

    assertThatThrownBy(() -> open(ALICE)).hasMessageContaining("stopping");
    assertThat(views.size()).isZero();
  }

  @Test
  void aTokenFromBeforeARestartDoesNotResumeAnotherListingsView() {
    long idBeforeRestart = open(ALICE).id();
    try (ListViews restarted =
        new ListViews(new Admission.Settings(3, 10, 0), IDLE, LONG, time, new Metrics())) {
      ListViews.Lease other = restarted.open(master.view(), restarted.admit(BOB, 0).getNow(null));
      restarted.release(other, false);

      Permit slot = restarted.admit(ALICE, 0).getNow(null);

      assertThat(restarted.resume(idBeforeRestart, slot)).isEmpty();
      assertThat(restarted.resume(other.id(), slot)).contains(other);
    }
  }

  /**
   * Covers the case that a client stops reading a listing while others wait for a view. The error
   * is VIEW_EXPIRED: "The client stopped reading this listing".
   */
  @Test
  @Tag("bad-input:share.stalled")
  void theLongestStalledListingOfTheGreediestUserGivesWay() {
    ListViews.Lease reading = open(ALICE);
    ListViews.Lease stalledFirst = open(ALICE);
    ListViews.Lease stalledLater = open(ALICE);
    CompletableFuture<Permit> own = admit(ALICE);
    CompletableFuture<Permit> other = admit(BOB);

    pass(Duration.ofMillis(900));
    assertThat(other).isNotDone();
    views.sent(reading, 1);
    pass(Duration.ofMillis(200));

    assertThat(other).isCompleted();
    assertThatThrownBy(() -> views.checkLive(stalledFirst))
        .hasMessageContainingAll("stopped reading", "cadastre.master.list.views.max");
    pass(Duration.ofSeconds(2));
    assertThat(own).isNotDone();
    assertThat(views.isLive(reading)).isTrue();
    assertThat(views.isLive(stalledLater)).isTrue();
  }

  /**
   * Covers more open listings than the user's share, for longer than they may wait. The error is
   * BUSY: "too many open listings for user", with the user and {@code
   * cadastre.master.list.views.max}.
   */
  @Test
  @Tag("bad-input:share.views")
  void aUsersOwnStalledListingsGiveWayOnlyAfterTheIdleTime() {
    ListViews.Lease oldest = open(ALICE);
    open(ALICE);
    open(ALICE);
    CompletableFuture<Permit> early = admit(ALICE);

    pass(WAIT);
    assertThat(early).isCompletedExceptionally();
    assertThatThrownBy(early::join)
        .hasMessageContainingAll(
            "too many open listings for user 'alice'", "raise cadastre.master.list.views.max");
    pass(IDLE);
    assertThat(views.isLive(oldest)).as("nobody is waiting").isTrue();

    CompletableFuture<Permit> late = admit(ALICE);
    views.sweep();
    assertThat(late).isCompleted();
    assertThat(views.isLive(oldest)).isFalse();
  }

  @Test
  void oneUsersInterruptedListingsDoNotDisplaceTheViewThatAnotherWillResume() {
    ListViews.Lease interrupted = open(BOB);
    views.release(interrupted, false);

    for (int i = 0; i < 10; i++) {
      views.release(open(ALICE), false);
    }

    assertThat(views.size()).isEqualTo(3);
    assertThat(views.resume(interrupted.id(), admit(BOB).getNow(null))).contains(interrupted);
  }
}
