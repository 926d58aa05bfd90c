package io.cadastre.ufs.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.testing.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RootCheckTest {
  private final AtomicInteger checks = new AtomicInteger();
  private final Semaphore responses = new Semaphore(0);
  private volatile boolean fails;

  private RootCheck check(Duration ttl) {
    return new RootCheck(
        ttl,
        deadline -> {
          int number = checks.incrementAndGet();
          responses.acquireUninterruptibly();
          if (fails) {
            throw new UfsException(UfsException.Kind.UNKNOWN, "no such bucket");
          }
          return "check " + number;
        });
  }

  private static String identity(RootCheck check) {
    return check.identity(StoreDeadline.after(Waits.TIMEOUT));
  }

  /** Returns once the caller waits, for the store or for another caller. */
  private static FutureTask<String> waitingCaller(RootCheck check) {
    FutureTask<String> call = new FutureTask<>(() -> identity(check));
    Thread thread = new Thread(call);
    thread.start();
    await().until(() -> thread.getState().name().endsWith("WAITING"));
    return call;
  }

  private static List<FutureTask<String>> waitingCallers(RootCheck check) {
    return Stream.generate(() -> waitingCaller(check)).limit(8).toList();
  }

  @Test
  void theFirstCallersShareOneCheck() throws Exception {
    List<FutureTask<String>> callers = waitingCallers(check(Duration.ofHours(1)));
    responses.release(callers.size());
    for (FutureTask<String> caller : callers) {
      assertThat(caller.get()).isEqualTo("check 1");
    }
  }

  @Test
  void whileOneCallerRenewsAResultTheOthersDoNotWait() throws Exception {
    RootCheck check = check(Duration.ofNanos(1));
    responses.release();
    identity(check);
    FutureTask<String> renewing = waitingCaller(check);

    assertThat(identity(check)).isEqualTo("check 1");

    responses.release();
    assertThat(renewing.get()).isEqualTo("check 2");
  }

  @Test
  void withoutATtlCallersShareOnlyACheckThatBeganAfterThem() throws Exception {
    RootCheck check = check(Duration.ZERO);
    FutureTask<String> first = waitingCaller(check);
    List<FutureTask<String>> later = waitingCallers(check);
    responses.release(1 + later.size());

    assertThat(first.get()).isEqualTo("check 1");
    for (FutureTask<String> caller : later) {
      assertThat(caller.get()).isEqualTo("check 2");
    }
  }

  @Test
  void afterAFailedCheckNobodyGetsTheEarlierResult() throws Exception {
    RootCheck check = check(Duration.ofNanos(1));
    responses.release(2);
    identity(check);
    fails = true;
    assertThatThrownBy(() -> identity(check)).hasMessage("no such bucket");
    FutureTask<String> next = waitingCaller(check);

    assertThatThrownBy(() -> check.identity(StoreDeadline.afterMillis(1)))
        .isInstanceOf(UfsException.class);

    fails = false;
    responses.release();
    assertThat(next.get()).isEqualTo("check 3");
  }
}
