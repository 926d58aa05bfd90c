package io.cadastre.stores.cost;

import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;

/**
 * Counts round trips in a row. The bucket holds every request until this process has nothing left
 * to do, and then answers them all. So a request is in a later round only if it needed a response
 * of the round before, however slow the machine is. Thread-safe.
 */
final class Rounds {
  private static final long SAMPLE_MILLIS = 10;

  /** Samples in a row without a running thread or a new request, after which a round ends. */
  private static final int QUIET_SAMPLES = 25;

  /** Ends a round even if an unrelated thread of this process keeps running. */
  private static final Duration MAX_ROUND = Duration.ofSeconds(20);

  private final List<CompletableFuture<Void>> held = new ArrayList<>();
  private Predicate<Request> holds = request -> false;

  /** Called by the bucket before it answers a request. */
  void awaitTurn(Request request) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    synchronized (this) {
      if (!holds.test(request)) {
        return;
      }
      held.add(turn);
    }
    turn.join();
  }

  /** The number of requests in each round of an action, for at most this many rounds. */
  List<Integer> of(Testbed.Action action, Predicate<Request> counted, int limit) throws Exception {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          action.run();
          return null;
        });
    List<Integer> sizes = new ArrayList<>();
    hold(counted);
    try {
      new Thread(task, "read-in-rounds").start();
      while (sizes.size() < limit && awaitQuiet(task)) {
        sizes.add(release());
      }
    } finally {
      hold(request -> false);
      release();
    }
    task.get();
    return sizes;
  }

  /** Returns false if the action has ended instead. */
  private boolean awaitQuiet(FutureTask<Void> task) throws InterruptedException {
    long start = System.nanoTime();
    int quiet = 0;
    int seen = 0;
    while (!task.isDone()) {
      Thread.sleep(SAMPLE_MILLIS);
      int now = heldCount();
      quiet = now == 0 || now != seen || anotherThreadRuns() ? 0 : quiet + 1;
      seen = now;
      if (quiet == QUIET_SAMPLES || (now > 0 && System.nanoTime() - start > MAX_ROUND.toNanos())) {
        return true;
      }
    }
    return false;
  }

  private static boolean anotherThreadRuns() {
    return Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 1))
        .filter(thread -> thread.getThreadId() != Thread.currentThread().getId())
        .anyMatch(Rounds::runsJavaCode);
  }

  /** A thread that waits for a socket is RUNNABLE too, but in a native method. */
  private static boolean runsJavaCode(ThreadInfo thread) {
    return thread.getThreadState() == Thread.State.RUNNABLE
        && thread.getStackTrace().length > 0
        && !thread.getStackTrace()[0].isNativeMethod();
  }

  private synchronized void hold(Predicate<Request> requests) {
    holds = requests;
  }

  private synchronized int heldCount() {
    return held.size();
  }

  private synchronized int release() {
    int count = held.size();
    held.forEach(turn -> turn.complete(null));
    held.clear();
    return count;
  }
}
