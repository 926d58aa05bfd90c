package io.cadastre.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.thread.Threads;
import java.io.StringWriter;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Not in `core`, which has no logging implementation. */
class ThreadsTest {
  private final RuntimeException planted = new IllegalStateException("planted");
  private final StringWriter log = new StringWriter();
  private final Logger logger = (Logger) LogManager.getLogger(Threads.class);
  private final Appender appender =
      WriterAppender.newBuilder().setName("test").setTarget(log).build();

  @BeforeEach
  void captureLog() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void releaseLog() {
    logger.removeAppender(appender);
  }

  private void fail() {
    throw planted;
  }

  private static void run(Thread thread) throws InterruptedException {
    thread.start();
    thread.join();
  }

  @Test
  void anUncaughtExceptionIsLoggedAndReachesTheDefaultHandler() throws Exception {
    List<Throwable> handled = new CopyOnWriteArrayList<>();
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    Thread.setDefaultUncaughtExceptionHandler((thread, cause) -> handled.add(cause));
    try {
      run(Threads.named("worker").newThread(this::fail));
    } finally {
      Thread.setDefaultUncaughtExceptionHandler(before);
    }

    assertThat(log.toString()).contains("The thread worker has died", "planted");
    assertThat(handled).contains(planted);
  }

  @Test
  void aVitalThreadHaltsOnlyIfItFails() throws Exception {
    List<String> halts = new CopyOnWriteArrayList<>();
    run(Threads.vital("ends", () -> {}, (reason, cause) -> halts.add(reason)));
    run(Threads.vital("fails", this::fail, (reason, cause) -> halts.add(reason + cause)));

    assertThat(halts).singleElement().asString().contains("has died: fails", "planted");
    assertThat(log.toString()).contains("The thread fails has died");
  }

  @Test
  void aSchedulerLogsAFailedPeriodicTaskAndKeepsRunning() throws Exception {
    ScheduledExecutorService timer = Threads.scheduler(1, Threads.named("timer"));
    try {
      timer.schedule(() -> {}, 0, TimeUnit.SECONDS).get();
      var unused = timer.scheduleWithFixedDelay(this::fail, 0, 1, TimeUnit.MILLISECONDS);
      timer.schedule(() -> {}, 0, TimeUnit.SECONDS).get();
    } finally {
      timer.shutdownNow();
    }

    assertThat(log.toString()).containsOnlyOnce("on the thread timer").contains("planted");
  }

  @Test
  void aFactoryNumbersItsDaemonThreadsFromOne() {
    ThreadFactory factory = Threads.numbered("plan");

    assertThat(List.of(factory.newThread(() -> {}), factory.newThread(() -> {})))
        .allMatch(Thread::isDaemon)
        .extracting(Thread::getName)
        .containsExactly("plan-1", "plan-2");
  }
}
