package io.cadastre.checks.soak;

import io.cadastre.core.thread.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Runs each activity on a thread of its own, at a limited rate. An activity that falls behind does
 * not catch up, so a slow host gets less load. One thread starts and stops them.
 */
final class PacedActivities {
  private final Map<String, LongConsumer> activities;
  private final long periodNanos;
  private final Map<String, AtomicLong> steps = new ConcurrentHashMap<>();
  private final Map<String, RuntimeException> failures = new ConcurrentHashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean running;

  PacedActivities(Map<String, LongConsumer> activities, double stepsPerSecond) {
    this.activities = activities;
    this.periodNanos = (long) (1e9 / stepsPerSecond);
    activities.keySet().forEach(name -> steps.put(name, new AtomicLong()));
  }

  /** Each activity makes at least one step before the next pause. */
  void resume() {
    running = true;
    activities.keySet().forEach(name -> threads.add(Threads.daemon(name, () -> run(name))));
    threads.forEach(Thread::start);
  }

  /** Waits for the running steps. */
  void pause() throws InterruptedException {
    running = false;
    for (Thread thread : threads) {
      thread.join();
    }
    threads.clear();
  }

  private void run(String name) {
    do {
      long next = System.nanoTime() + periodNanos;
      long step = steps.get(name).getAndIncrement();
      try {
        activities.get(name).accept(step);
      } catch (RuntimeException e) {
        if (failures.putIfAbsent(name, e) == null) {
          System.out.println("Step " + step + " of the activity '" + name + "' failed:");
          e.printStackTrace(System.out);
        }
      }
      Calls.sleep(next - System.nanoTime());
    } while (running);
  }

  long steps() {
    return steps.values().stream().mapToLong(AtomicLong::get).sum();
  }

  /** The first failure of each activity that has failed. */
  Map<String, RuntimeException> failures() {
    return Map.copyOf(failures);
  }
}
