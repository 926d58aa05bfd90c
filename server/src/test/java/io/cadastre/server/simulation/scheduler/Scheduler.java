package io.cadastre.server.simulation.scheduler;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Decides which thread runs, and what time it is. Threads are real, but only one of them runs. It
 * keeps running until it blocks or reaches a preemption point; then the thread with the earliest
 * resume time takes over, and the clock jumps to that time. Each wake-up has a random latency, so
 * the seed determines the interleaving.
 *
 * <p>Only one scheduler may run in a JVM at a time. Call its methods from simulated threads only.
 */
public final class Scheduler {
  /** A time that never comes. */
  public static final long NEVER = Long.MAX_VALUE;

  /** Real time without a thread switch after which the running thread is considered stuck. */
  private static final long STUCK_MILLIS = 120_000;

  /** Lets idle pool threads expire after a run. */
  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(65);

  /** Libraries keep readings of nanoTime in static fields, so it must not go back between runs. */
  private static final long NANOS_PER_RUN = 1L << 46;

  private static final Field THREAD_HOLDER = field(Thread.class, "holder");
  private static final Field THREAD_TARGET = field(THREAD_HOLDER.getType(), "task");
  private static volatile Task running;
  private static long runs;

  final Monitors monitors = new Monitors();
  private final long nanoOrigin = ++runs * NANOS_PER_RUN;
  private final SplittableRandom random;
  private final TreeSet<Task> queue = new TreeSet<>();
  private final Map<Long, Task> tasks = new HashMap<>();
  private final List<Machine> machines = new ArrayList<>();
  private final List<String> uncaught = new ArrayList<>();

  /** One wake-up in so many is late by milliseconds. It differs by seed. */
  private final int slowOneIn;

  private long now;
  private int nextId;
  private long trace;
  private volatile long switches;

  // Guarded by this.
  private boolean ended;
  private Throwable failure;

  private Scheduler(long seed) {
    this.random = new SplittableRandom(seed);
    this.slowOneIn = 50 << random.nextInt(6);
  }

  /**
   * Runs the body as the first simulated thread, and waits for it in real time.
   *
   * @throws IllegalStateException if the body throws, all threads are blocked, or a thread blocks
   *     outside the scheduler
   */
  public static <T> T run(long seed, Function<Scheduler, T> body) {
    Scheduler scheduler = new Scheduler(seed);
    List<T> result = new ArrayList<>();
    Thread main =
        new Thread(
            () -> {
              try {
                result.add(body.apply(scheduler));
                scheduler.machines.forEach(Machine::stop);
                scheduler.sleep(DRAIN_NANOS);
                scheduler.end(null);
              } catch (RuntimeException | Error e) {
                scheduler.end(e);
              }
            },
            "simulation");
    Task first = scheduler.register(main, scheduler.addMachine("test", 1, 0));
    running = first;
    main.start();
    scheduler.awaitEnd();
    return result.get(0);
  }

  /** Waits on a plain monitor, so the caller shares no lock of the JDK with simulated threads. */
  private synchronized void awaitEnd() {
    long seen = -1;
    while (!ended) {
      if (seen == switches) {
        throw stuck(running.thread);
      }
      seen = switches;
      try {
        wait(STUCK_MILLIS);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
    if (failure != null) {
      throw new IllegalStateException("The simulation did not complete", failure);
    }
  }

  private static IllegalStateException stuck(Thread thread) {
    IllegalStateException stuck =
        new IllegalStateException(
            "Thread " + thread.getName() + " spins, or blocks on something that is not simulated");
    stuck.setStackTrace(thread.getStackTrace());
    return stuck;
  }

  /** Threads that are still blocked never run again. */
  private synchronized void end(Throwable cause) {
    running = null;
    failure = cause;
    ended = true;
    notifyAll();
  }

  /** The calling thread, or null if it is not the running simulated thread. */
  static Task current() {
    Task task = running;
    return task != null && task.thread == Thread.currentThread() ? task : null;
  }

  /**
   * Adds a machine with a clock of its own.
   *
   * @param clockRate its nanoseconds per virtual nanosecond
   * @param wallSkewMillis how far its wall clock is ahead
   */
  public Machine addMachine(String name, double clockRate, long wallSkewMillis) {
    long origin = nanoOrigin + random.nextLong(NANOS_PER_RUN / 4);
    Machine machine = new Machine(this, name, origin, clockRate, wallSkewMillis);
    machines.add(machine);
    return machine;
  }

  /** Virtual nanoseconds since the start of the run. */
  public long now() {
    return now;
  }

  /** The source of randomness for everything that is simulated. */
  public SplittableRandom random() {
    return random;
  }

  /** A hash of all thread switches so far: which thread resumed at which time. */
  public long trace() {
    return trace;
  }

  public long switches() {
    return switches;
  }

  /** Exceptions that ended a simulated thread. */
  public List<String> uncaught() {
    return uncaught;
  }

  /** Blocks the calling thread for this virtual time, ignoring interrupts. */
  public void sleep(long nanos) {
    long until = now + nanos;
    do {
      block(until);
    } while (now < until);
  }

  /** Stops a machine's threads whose names end in this suffix, until a virtual time. */
  public void stall(Machine machine, String nameSuffix, long until) {
    for (Task task : tasks.values()) {
      if (task.machine == machine && task.thread.getName().endsWith(nameSuffix)) {
        task.stalledUntil = until;
      }
    }
  }

  /** Sometimes lets other threads run, as the operating system would. */
  void preempt() {
    if (random.nextInt(4) == 0) {
      sleep(0);
    }
  }

  /** Mostly microseconds, sometimes milliseconds, and rarely as long as a slow disk write. */
  private long latency() {
    if (random.nextInt(slowOneIn) != 0) {
      return random.nextLong(1_000, 30_000);
    }
    return random.nextLong(random.nextInt(20) == 0 ? 100_000_000 : 5_000_000);
  }

  /** Starts a thread on the caller's machine. */
  void start(Thread thread) {
    wake(register(thread, running.machine));
    thread.start();
  }

  private Task register(Thread thread, Machine machine) {
    Task task = new Task(this, thread, nextId++, machine, random.nextLong());
    try {
      Object holder = THREAD_HOLDER.get(thread);
      Runnable target = (Runnable) THREAD_TARGET.get(holder);
      if (target == null) {
        throw new IllegalStateException("A simulated thread needs a Runnable: " + thread);
      }
      THREAD_TARGET.set(holder, (Runnable) () -> live(task, target));
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
    thread.setDaemon(true);
    tasks.put(thread.threadId(), task);
    return task;
  }

  private void live(Task task, Runnable target) {
    awaitTurn(task);
    try {
      target.run();
    } catch (RuntimeException | Error e) {
      uncaught.add(task.thread.getName() + ": " + e + " at " + List.of(e.getStackTrace()));
    }
    if (running == task) {
      task.ended = true;
      tasks.remove(task.thread.threadId());
      task.joiners.forEach(this::wake);
      resume(next());
    }
  }

  /** The task of a simulated thread that has not ended, or null. */
  Task task(Thread thread) {
    return tasks.get(thread.threadId());
  }

  /** Makes a blocked task resume soon. */
  void wake(Task task) {
    if (task != running && !task.ended) {
      resumeBy(task, now);
    }
  }

  /** Makes a blocked task resume shortly after this time, unless it resumes earlier anyway. */
  void resumeBy(Task task, long time) {
    if (time < task.dueAt) {
      task.dueAt = time;
      enqueue(task, Math.min(task.resumeAt, Math.max(time, now) + latency()));
    }
  }

  private void enqueue(Task task, long time) {
    queue.remove(task);
    task.resumeAt = time;
    queue.add(task);
  }

  /** Blocks the running thread until it is woken or the time has come; callers check which. */
  void block(long until) {
    Task self = running;
    resumeBy(self, until);
    Task next = next();
    if (next != self) {
      self.interrupted |= Thread.interrupted();
      resume(next);
      awaitTurn(self);
    }
  }

  /** Null if every thread is blocked for ever. */
  private Task next() {
    for (Task task = queue.pollFirst(); task != null; task = queue.pollFirst()) {
      long pausedUntil = Math.max(task.machine.pausedUntil, task.stalledUntil);
      if (task.resumeAt < pausedUntil) {
        enqueue(task, pausedUntil + latency());
        continue;
      }
      now = task.resumeAt;
      task.resumeAt = NEVER;
      task.dueAt = NEVER;
      trace = (Long.rotateLeft(trace, 23) ^ now ^ (long) task.id << 48) * 0x9E3779B97F4A7C15L;
      switches = switches + 1;
      return task;
    }
    return null;
  }

  private void resume(Task next) {
    if (next == null) {
      end(new IllegalStateException("Deadlock: all simulated threads are blocked"));
      return;
    }
    running = next;
    JdkCalls.REAL.unpark(next.thread);
  }

  /**
   * Neither this nor {@link #resume} may use {@code LockSupport}, which is rewritten: if the turn
   * came back to the caller just before the call, the call would be simulated instead of real.
   */
  private static void awaitTurn(Task task) {
    while (running != task) {
      JdkCalls.REAL.park(false, 0);
    }
    if (task.interrupted) {
      task.interrupted = false;
      task.thread.interrupt();
    }
  }

  private static Field field(Class<?> owner, String name) {
    try {
      Field field = owner.getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (NoSuchFieldException e) {
      throw new IllegalStateException("The simulation needs JDK 25", e);
    }
  }
}
