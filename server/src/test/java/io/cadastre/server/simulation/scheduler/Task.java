package io.cadastre.server.simulation.scheduler;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The scheduler's record of one simulated thread. */
final class Task implements Comparable<Task> {
  final Scheduler scheduler;
  final Thread thread;
  final int id;
  final Random random;
  final List<Task> joiners = new ArrayList<>();
  Machine machine;

  /** When it becomes runnable, or {@link Scheduler#NEVER} while only another thread can wake it. */
  long dueAt = Scheduler.NEVER;

  /** When it runs next: {@link #dueAt} plus a latency. */
  long resumeAt = Scheduler.NEVER;

  /** The permit of {@code LockSupport}. */
  boolean permit;

  /** Its interrupt status while it does not run. */
  boolean interrupted;

  boolean ended;

  /** It does not run before this time, even if its machine does. */
  long stalledUntil;

  Task(Scheduler scheduler, Thread thread, int id, Machine machine, long seed) {
    this.scheduler = scheduler;
    this.thread = thread;
    this.id = id;
    this.machine = machine;
    this.random = new Random(seed);
  }

  @Override
  public int compareTo(Task other) {
    int byTime = Long.compare(resumeAt, other.resumeAt);
    return byTime != 0 ? byTime : Integer.compare(id, other.id);
  }
}
