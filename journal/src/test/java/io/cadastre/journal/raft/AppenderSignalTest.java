package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.testing.Waits;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class AppenderSignalTest {
  private final AtomicBoolean nothingToSend = new AtomicBoolean();
  private final AppenderSignal signal = new AppenderSignal("m2", nothingToSend::get);

  @Test
  void aSignalJustBeforeTheWaitIsNotLostAndCountsOnce() throws InterruptedException {
    signal.signal();
    signal.signal();

    assertThat(signal.await(1, TimeUnit.NANOSECONDS)).isTrue();
    assertThat(signal.await(1, TimeUnit.NANOSECONDS)).isFalse();
  }

  @Test
  void aWaitingAppenderIsWoken() throws Exception {
    FutureTask<Boolean> wait = new FutureTask<>(() -> signal.await(1, TimeUnit.HOURS));
    Thread appender = new Thread(wait);
    appender.setDaemon(true);
    appender.start();
    await().until(() -> appender.getState() == Thread.State.TIMED_WAITING);

    signal.signal();

    assertThat(wait.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void anAppenderWithNothingToSendIsNotWoken() throws InterruptedException {
    nothingToSend.set(true);

    signal.signal();

    assertThat(signal.await(1, TimeUnit.NANOSECONDS)).isFalse();
  }
}
