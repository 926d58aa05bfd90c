package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.function.CheckedConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers of Ratis that take a minute. The tests fire them by reflection instead of waiting. */
class RatisTimersTest {
  @TempDir Path directory;

  @Test
  @SuppressWarnings("unchecked")
  void aMemberKeepsRunningAfterAPauseOfADay() throws Exception {
    try (LoneMember member = new LoneMember(directory)) {
      RaftServer server = member.division().getRaftServer();
      Object onPause = field(field(server, "pauseMonitor"), "handler");

      ((CheckedConsumer<TimeDuration, IOException>) onPause)
          .accept(TimeDuration.valueOf(1, TimeUnit.DAYS));

      assertThat(server.getLifeCycleState()).isEqualTo(LifeCycle.State.RUNNING);
    }
  }

  @Test
  void theTimerOfAnEarlierSnapshotDoesNotFailTheNextOne() throws Exception {
    CompletableFuture<Void> applying = new CompletableFuture<>();
    try (TestCluster cluster = new TestCluster(directory, 1).startAll()) {
      TestNode node = cluster.leader();
      long written = node.journal.appliedRaftIndex();
      Object handler = field(field(node.journal, "division"), "snapshotRequestHandler");
      AtomicReference<?> pending = (AtomicReference<?>) field(field(handler, "pending"), "ref");
      Method timeout = handler.getClass().getDeclaredMethod("timeout");
      timeout.setAccessible(true);
      CompletableFuture<Long> snapshot;
      try {
        node.journal.engine().afterAll(applying::join);
        snapshot = CompletableFuture.supplyAsync(node.journal::checkpoint);
        await().until(() -> pending.get() != null);

        timeout.invoke(handler);
      } finally {
        applying.complete(null);
      }

      assertThat(snapshot.join()).isGreaterThanOrEqualTo(written);
    }
  }

  @Test
  void theTimerOfAnEarlierTransferDoesNotEndTheNextOne() throws Exception {
    Duration timeout = Duration.ofSeconds(3);
    try (TestCluster cluster = new TestCluster(directory, 3).startAll()) {
      String target = cluster.followers().get(0).name();
      cluster.stop(target);
      TestNode leader = cluster.leader();
      Object transfers = field(field(leader.journal, "division"), "transferLeadership");
      AtomicReference<?> pending = (AtomicReference<?>) field(transfers, "pending");
      long begin = System.nanoTime();
      CompletableFuture<Void> transfer =
          CompletableFuture.runAsync(
              () -> leader.journal.transferLeadership(target, timeout.toMillis()));
      await().until(() -> pending.get() != null || transfer.isDone());

      timeOut(transfers);

      Throwable failure = catchThrowable(transfer::join);
      Duration waited = Duration.ofNanos(System.nanoTime() - begin);
      assertThat(failure).isNotNull();
      // On a busy host the leader may lose its term first, which is another error.
      if (failure.getMessage().contains("did not become the leader")) {
        assertThat(waited).isGreaterThanOrEqualTo(timeout);
      }
    }
  }

  private static void timeOut(Object transfers) throws ReflectiveOperationException {
    Class<?> result = Class.forName(transfers.getClass().getName() + "$Result");
    Class<?> type = Class.forName(result.getName() + "$Type");
    Field timedOut = type.getField("TIMED_OUT");
    Constructor<?> newResult = result.getDeclaredConstructor(type, String.class);
    Method complete = transfers.getClass().getDeclaredMethod("complete", result);
    AccessibleObject.setAccessible(new AccessibleObject[] {timedOut, newResult, complete}, true);
    complete.invoke(transfers, newResult.newInstance(timedOut.get(null), "60s"));
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }
}
