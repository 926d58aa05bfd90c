package io.cadastre.server.api.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.activity.CallActivity;
import io.cadastre.server.state.admission.Admission;
import io.cadastre.server.state.admission.Limit;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.transaction.access.Caller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class AuditLogTest {
  private static final Caller ALICE = new Caller("alice", List.of(), false, "127.0.0.1:9");

  private final List<String> written = Collections.synchronizedList(new ArrayList<>());

  private final Metrics metrics = new Metrics();

  private AuditLog audit() {
    return audit(() -> {});
  }

  /**
   * @param disk runs before each write
   */
  private AuditLog audit(Runnable disk) {
    Consumer<CharSequence> sink =
        lines -> {
          disk.run();
          Collections.addAll(written, lines.toString().split("\n"));
        };
    return new AuditLog("m1", sink, new CallActivity("m1", CallActivity.Settings.DEFAULT), metrics);
  }

  private long dropped() {
    return metrics.counter(MetricNames.AUDIT_LINES_DROPPED).getCount();
  }

  /** Its time stands still, so no queued call times out. */
  private Calls calls(AuditLog audit) {
    Admission admission =
        new Admission(
            Limit.CALLS, new Admission.Settings(100, 100, 1_000), new ManualTimeSource(), metrics);
    return new Calls(
        null, null, null, null, admission, null, null, audit, new Calls.Settings("m1", "c", 1_000));
  }

  /** A call that writes this many lines. */
  private static CompletableFuture<Void> call(Calls calls, User user, int lines) {
    return calls.admitted(
        user,
        0,
        () -> {
          for (int i = 0; i < lines; i++) {
            calls.audit().write(ALICE, "mkdir", "/" + i, "OK", 0);
          }
          return CompletableFuture.completedFuture(null);
        });
  }

  @Test
  void aLineSaysWhenWhereWhoWhatAndStaysALine() {
    try (AuditLog audit = audit()) {
      audit.write(ALICE, "mkdir", "/a b\nc\u0085\u2028", "OK", 812_345);
      await().until(() -> !written.isEmpty());
      assertThat(written)
          .singleElement()
          .asString()
          .matches(
              "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z m1 user=alice"
                  + " from=127\\.0\\.0\\.1:9 op=mkdir path=/a\\\\u0020b\\\\u000ac\\\\u0085\\\\u2028 result=OK"
                  + " micros=812");
    }
  }

  @Test
  void theTimeIsUtcWithThreeDigitsOfMilliseconds() {
    for (String time :
        List.of(
            "2026-01-31T23:59:59.999Z", "2026-02-01T00:00:00.000Z", "2026-02-01T00:00:00.042Z")) {
      StringBuilder line = new StringBuilder();
      AuditLine.of(Instant.parse(time).toEpochMilli(), ALICE, "mkdir", "/a", null, "OK", 0, 0)
          .appendTo(line, "m1");
      assertThat(line).startsWith(time + " m1 user=alice ");
    }
  }

  @Test
  void noNameCanPassForAnotherField() {
    try (AuditLog audit = audit()) {
      audit.write(ALICE, "rename", "/a to=/b", "/c\\u0020", "OK", 0);
      await().until(() -> !written.isEmpty());
      assertThat(written)
          .singleElement()
          .asString()
          .contains(" path=/a\\u0020to=/b to=/c\\u005cu0020 result=OK ");
    }
  }

  @Test
  void aLineIsBoundedWhateverTheRequest() {
    try (AuditLog audit = audit()) {
      audit.write(ALICE, "mkdir", "\n".repeat(16 << 20), "INVALID_PATH", 0);
      await().until(() -> !written.isEmpty());
      assertThat(written)
          .singleElement()
          .asString()
          .contains("\\u000a...(16777216) result=INVALID_PATH ")
          .hasSizeLessThan(6 * 4_096 + 200);
    }
  }

  @Test
  void itWakesUpForALineAfterARest() {
    try (AuditLog audit = audit()) {
      for (int i = 1; i <= 20; i++) {
        int wanted = i;
        audit.write(ALICE, "mkdir", "/" + i, "OK", 0);
        await().until(() -> written.size() == wanted);
      }
    }
  }

  @Test
  void noLineIsLostWhenMoreComeThanAreWritten() {
    // The disk takes 2 ms for each write, which is far slower than the callers.
    try (AuditLog audit = audit(() -> LockSupport.parkNanos(2_000_000))) {
      Calls calls = calls(audit);
      for (int i = 0; i < 300; i++) {
        call(calls, ALICE.share(), 1_000).join();
      }
      await().until(() -> !audit.isWaiting());
    }
    assertThat(dropped()).isZero();
    assertThat(written.size()).isEqualTo(300_000);
  }

  @Test
  void aStuckWriterDelaysNoCallAndItsDroppedLinesAreCounted() {
    Semaphore disk = new Semaphore(0);
    try (AuditLog audit = audit(disk::acquireUninterruptibly)) {
      call(calls(audit), ALICE.share(), 200_000).join();
      await().until(() -> !audit.isBehind());
      assertThat(call(calls(audit), ALICE.share(), 1)).isCompleted();
      assertThat(audit.isWaiting()).isTrue();
      assertThat(audit.progress()).isZero();

      disk.release(200_000);
      await().until(() -> !audit.isWaiting());
      assertThat(audit.progress()).isPositive();
      assertThat(dropped()).isPositive().isEqualTo(200_001 - written.size());
    }
  }

  @Test
  void aFailedWriteIsRepeatedWithoutAnotherCall() {
    AtomicBoolean full = new AtomicBoolean(true);
    Runnable disk =
        () -> {
          if (full.get()) {
            throw new UncheckedIOException(new IOException("No space left on device"));
          }
        };
    try (AuditLog audit = audit(disk)) {
      audit.write(ALICE, "mkdir", "/a", "OK", 0);
      await().until(() -> audit.failure().isPresent());
      assertThat(audit.failure().orElseThrow()).containsIgnoringCase("no space left");

      full.set(false);
      await().until(() -> audit.failure().isEmpty());
      assertThat(written).hasSize(2).first().isEqualTo("");
      assertThat(written.get(1)).contains("path=/a ");
    }
  }

  @Test
  void aLineAfterTheCloseIsWrittenByAnotherThread() {
    List<Thread> writers = Collections.synchronizedList(new ArrayList<>());
    AuditLog audit = audit(() -> writers.add(Thread.currentThread()));
    audit.write(ALICE, "mkdir", "/early", "OK", 0);
    audit.close();
    await().until(() -> !writers.isEmpty() && !writers.get(0).isAlive());

    audit.write(AuditLog.somebody(Principal.unproven("127.0.0.1:9")), "mkdir", "/late", "OK", 0);
    await().until(() -> written.size() == 2);
    assertThat(written.get(1)).contains("user=? from=127.0.0.1:9 op=mkdir");
    assertThat(writers).doesNotContain(Thread.currentThread());
  }
}
