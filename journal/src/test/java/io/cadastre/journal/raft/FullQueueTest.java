package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.record.proto.PlannedOperation;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A writer with one entry in flight and a full queue of one operation. */
@Timeout(60)
class FullQueueTest {
  private static final Duration NEVER = Duration.ofHours(1);

  private final BlockingQueue<PendingEntry> sent = new LinkedBlockingQueue<>();
  private final JournalWriter writer =
      new JournalWriter(
          new HeldJournal(),
          1,
          new ClusterClock(TimeSource.system(), 0),
          new JournalWriter.Settings(1 << 20, 1, 1, 1 << 20, 1),
          JournalMetrics.NONE,
          (reason, cause) -> {});
  private PendingEntry inFlight;

  /** Leaves each entry to the test. */
  private final class HeldJournal implements Journal {
    @Override
    public CompletableFuture<Void> submit(PendingEntry pending) {
      sent.add(pending);
      return new CompletableFuture<>();
    }

    @Override
    public ApplyEngine engine() {
      throw new UnsupportedOperationException();
    }

    @Override
    public long leadingTerm() {
      return 1;
    }

    @Override
    public boolean mayServe() {
      return true;
    }

    @Override
    public void stepDown(String reason) {}
  }

  /** A thread that waits for room. */
  private final class Waiter {
    final CompletableFuture<String> result = new CompletableFuture<>();
    final Thread thread = new Thread(() -> result.complete(submit(NEVER)));

    Waiter() {
      thread.start();
      await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
    }
  }

  private String submit(Duration timeout) {
    try {
      writer.submit(new TestCluster.Outcome(PlannedOperation.getDefaultInstance()), timeout);
      return "queued";
    } catch (MetadataException e) {
      return e.code() + (Thread.interrupted() ? ", interrupted" : "");
    }
  }

  @BeforeEach
  void fill() throws InterruptedException {
    submit(Duration.ZERO);
    inFlight = sent.take();
    assertThat(submit(Duration.ZERO)).isEqualTo("queued");
  }

  @AfterEach
  void close() {
    writer.close();
  }

  @Test
  void eachEntryThatLeavesAdmitsAWaitingOperation() throws Exception {
    Waiter first = new Waiter();
    Waiter second = new Waiter();

    inFlight.applied(1, 1);
    assertThat(first.result.get()).isEqualTo("queued");
    assertThat(writer.queued()).isEqualTo(1);
    assertThat(second.result).isNotDone();

    sent.take().applied(2, 1);
    assertThat(second.result.get()).isEqualTo("queued");
  }

  @Test
  void theEndOfTheTermEndsEveryWait() throws Exception {
    Waiter first = new Waiter();
    Waiter second = new Waiter();

    writer.close();

    assertThat(first.result.get()).isEqualTo("NOT_LEADER");
    assertThat(second.result.get()).isEqualTo("NOT_LEADER");
  }

  @Test
  void theTimeoutAndAnInterruptEndTheWait() throws Exception {
    assertThat(submit(Duration.ofMillis(1))).isEqualTo("BUSY");

    Waiter waiter = new Waiter();
    waiter.thread.interrupt();

    assertThat(waiter.result.get()).isEqualTo("BUSY, interrupted");
    assertThat(writer.queued()).isEqualTo(1);
  }
}
