package io.cadastre.server.simulation.scheduler;

import java.lang.reflect.Field;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import sun.misc.Unsafe;

/**
 * What rewritten classes call instead of the JDK. All of {@code java.util.concurrent} blocks
 * through {@code park}, so its locks, queues, futures and pools run unchanged. Threads outside the
 * simulation, such as the main thread, get the real behavior.
 */
public final class JdkCalls {
  private static final String FUTURE = "java/util/concurrent/CompletableFuture";
  private static final String OBJECT = "java/lang/Object";
  private static final String SYSTEM = "java/lang/System";
  private static final String THREAD = "java/lang/Thread";
  private static final String UNSAFE = "jdk/internal/misc/Unsafe";

  /** Not a method handle: linking one locks JDK tables while another thread may be running. */
  static final Unsafe REAL = realUnsafe();

  private JdkCalls() {}

  @Replaces(SYSTEM)
  public static long nanoTime() {
    Task self = Scheduler.current();
    return self == null ? System.nanoTime() : self.machine.nanoTime();
  }

  @Replaces(SYSTEM)
  public static long currentTimeMillis() {
    Task self = Scheduler.current();
    return self == null ? System.currentTimeMillis() : self.machine.wallMillis();
  }

  /** Replaces {@code ThreadLocalRandom.current()}. */
  public static Random random() {
    return Scheduler.current().random;
  }

  /** Called at the start of the methods that are preemption points. */
  public static void preempt() {
    Task self = Scheduler.current();
    if (self != null) {
      self.scheduler.preempt();
    }
  }

  @Replaces(value = UNSAFE, instance = true)
  public static void park(Object unsafe, boolean absolute, long time) {
    Task self = Scheduler.current();
    if (self == null) {
      REAL.park(absolute, time);
      return;
    }
    if (!self.permit && !self.thread.isInterrupted()) {
      long nanos = absolute ? TimeUnit.MILLISECONDS.toNanos(time - currentTimeMillis()) : time;
      self.scheduler.block(time == 0 ? Scheduler.NEVER : self.machine.after(nanos));
    }
    self.permit = false;
  }

  @Replaces(value = UNSAFE, instance = true)
  public static void unpark(Object unsafe, Object thread) {
    Task target = simulated((Thread) thread);
    if (target == null) {
      REAL.unpark(thread);
    } else {
      target.permit = true;
      target.scheduler.wake(target);
    }
  }

  @Replaces(value = THREAD, instance = true)
  public static void start(Thread thread) {
    Task self = Scheduler.current();
    if (self == null) {
      thread.start();
    } else {
      self.scheduler.start(thread);
    }
  }

  /** A pool starts its threads through a container, which only serves thread dumps. */
  @Replaces(value = "jdk/internal/vm/SharedThreadContainer", instance = true)
  public static void start(Object container, Thread thread) {
    start(thread);
  }

  @Replaces(value = THREAD, instance = true)
  public static void interrupt(Thread thread) {
    Task target = simulated(thread);
    if (target == null || target == Scheduler.current()) {
      thread.interrupt();
    } else {
      target.interrupted = true;
      target.scheduler.wake(target);
    }
  }

  @Replaces(value = THREAD, instance = true)
  public static boolean isAlive(Thread thread) {
    return Scheduler.current() == null ? thread.isAlive() : simulated(thread) != null;
  }

  @Replaces(value = THREAD, instance = true)
  public static void join(Thread thread) throws InterruptedException {
    join(thread, 0);
  }

  @Replaces(value = THREAD, instance = true)
  public static void join(Thread thread, long millis) throws InterruptedException {
    Task self = Scheduler.current();
    Task target = simulated(thread);
    if (self == null) {
      thread.join(millis);
    } else if (target != null) {
      target.joiners.add(self);
      long until = timeout(self, millis, 0);
      while (!target.ended && self.scheduler.now() < until) {
        blockInterruptibly(self, until);
      }
    }
  }

  @Replaces(THREAD)
  public static void sleep(long millis) throws InterruptedException {
    sleep(millis, 0);
  }

  @Replaces(THREAD)
  public static void sleep(long millis, int nanos) throws InterruptedException {
    Task self = Scheduler.current();
    if (self == null) {
      Thread.sleep(millis, nanos);
      return;
    }
    long until = timeout(self, millis, Math.max(1, nanos));
    do {
      blockInterruptibly(self, until);
    } while (self.scheduler.now() < until);
  }

  /** Replaces the instruction; only one thread runs rewritten code outside a simulation. */
  public static void monitorEnter(Object monitor) {
    Task self = Scheduler.current();
    if (self != null) {
      self.scheduler.monitors.enter(self, monitor);
    }
  }

  /** Replaces the instruction. */
  public static void monitorExit(Object monitor) {
    Task self = Scheduler.current();
    if (self != null) {
      self.scheduler.monitors.exit(self, monitor);
    }
  }

  @Replaces(value = OBJECT, instance = true)
  public static void wait(Object monitor) throws InterruptedException {
    wait(monitor, 0L, 0);
  }

  @Replaces(value = OBJECT, instance = true)
  public static void wait(Object monitor, long millis) throws InterruptedException {
    wait(monitor, millis, 0);
  }

  @Replaces(value = OBJECT, instance = true)
  public static void wait(Object monitor, long millis, int nanos) throws InterruptedException {
    Task self = Scheduler.current();
    self.scheduler.monitors.await(self, monitor, timeout(self, millis, nanos));
  }

  @Replaces(value = OBJECT, instance = true)
  public static void notify(Object monitor) {
    Task self = Scheduler.current();
    self.scheduler.monitors.signal(self, monitor, 1);
  }

  @Replaces(value = OBJECT, instance = true)
  public static void notifyAll(Object monitor) {
    Task self = Scheduler.current();
    self.scheduler.monitors.signal(self, monitor, Integer.MAX_VALUE);
  }

  /** The timer of {@link CompletableFuture} is global; this one belongs to the caller's machine. */
  @Replaces(value = FUTURE, instance = true)
  public static <T> CompletableFuture<T> orTimeout(
      CompletableFuture<T> future, long delay, TimeUnit unit) {
    return unlessDone(
        future, unit.toNanos(delay), () -> future.completeExceptionally(new TimeoutException()));
  }

  @Replaces(value = FUTURE, instance = true)
  public static <T> CompletableFuture<T> completeOnTimeout(
      CompletableFuture<T> future, T value, long delay, TimeUnit unit) {
    return unlessDone(future, unit.toNanos(delay), () -> future.complete(value));
  }

  private static <T> CompletableFuture<T> unlessDone(
      CompletableFuture<T> future, long nanos, Runnable action) {
    if (!future.isDone()) {
      Machine machine = Machine.current();
      Machine.Event event = machine.post(machine.after(nanos), action);
      var _ = future.whenComplete((_, _) -> event.cancel());
    }
    return future;
  }

  @Replaces(FUTURE)
  public static Executor delayedExecutor(long delay, TimeUnit unit) {
    return task -> {
      Machine machine = Machine.current();
      machine.post(
          machine.after(unit.toNanos(delay)), () -> start(new Thread(task, "common-pool")));
    };
  }

  @Replaces(FUTURE)
  public static <T> CompletableFuture<T> supplyAsync(Supplier<T> supplier) {
    return CompletableFuture.supplyAsync(supplier, defaultExecutor(null));
  }

  @Replaces(FUTURE)
  public static CompletableFuture<Void> runAsync(Runnable task) {
    return CompletableFuture.runAsync(task, defaultExecutor(null));
  }

  /** The common pool is global too, so each of its tasks gets a thread on the caller's machine. */
  @Replaces(value = FUTURE, instance = true)
  public static Executor defaultExecutor(CompletableFuture<?> future) {
    return task -> start(new Thread(task, "common-pool"));
  }

  /** The task of a thread if both it and the caller are simulated, else null. */
  private static Task simulated(Thread thread) {
    Task self = Scheduler.current();
    return self == null ? null : self.scheduler.task(thread);
  }

  /** As in the JDK, a timeout of zero means none. */
  private static long timeout(Task self, long millis, int nanos) {
    return millis == 0 && nanos == 0
        ? Scheduler.NEVER
        : self.machine.after(Math.min(TimeUnit.MILLISECONDS.toNanos(millis), 1L << 62) + nanos);
  }

  private static void blockInterruptibly(Task self, long until) throws InterruptedException {
    if (!self.thread.isInterrupted()) {
      self.scheduler.block(until);
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  private static Unsafe realUnsafe() {
    try {
      Field instance = Unsafe.class.getDeclaredField("theUnsafe");
      instance.setAccessible(true);
      return (Unsafe) instance.get(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
