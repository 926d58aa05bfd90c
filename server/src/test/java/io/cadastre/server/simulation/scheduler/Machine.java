package io.cadastre.server.simulation.scheduler;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.function.Supplier;

/**
 * One simulated process with its own clocks. A thread belongs to the machine of the thread that
 * started it. Each machine has an event thread, which runs timers and incoming messages.
 */
public final class Machine {
  /** 2026-01-01T00:00:00Z. */
  private static final long WALL_ORIGIN_MILLIS = 1_767_225_600_000L;

  /** Something that the event thread runs at a virtual time. */
  public static final class Event {
    private final long time;
    private final long sequence;
    private Runnable action;

    private Event(long time, long sequence, Runnable action) {
      this.time = time;
      this.sequence = sequence;
      this.action = action;
    }

    public void cancel() {
      action = null;
    }
  }

  private final Scheduler scheduler;
  private final String name;
  private final long nanoOrigin;
  private final double clockRate;
  private final long wallSkewMillis;
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(
          Comparator.<Event>comparingLong(event -> event.time)
              .thenComparingLong(event -> event.sequence));
  private Task eventThread;
  private boolean idle;
  private long sequence;
  private boolean stopped;
  long pausedUntil;

  Machine(
      Scheduler scheduler, String name, long nanoOrigin, double clockRate, long wallSkewMillis) {
    this.scheduler = scheduler;
    this.name = name;
    this.nanoOrigin = nanoOrigin;
    this.clockRate = clockRate;
    this.wallSkewMillis = wallSkewMillis;
  }

  /** The machine of the calling thread. */
  public static Machine current() {
    return Scheduler.current().machine;
  }

  public String name() {
    return name;
  }

  long nanoTime() {
    return nanoOrigin + (long) (scheduler.now() * clockRate);
  }

  long wallMillis() {
    return WALL_ORIGIN_MILLIS + wallSkewMillis + scheduler.now() / 1_000_000;
  }

  /** The virtual time at which this machine's clock will have advanced by so many nanoseconds. */
  public long after(long nanos) {
    double time = scheduler.now() + Math.ceil(Math.max(0, nanos) / clockRate);
    return time > Long.MAX_VALUE / 2 ? Scheduler.NEVER : (long) time;
  }

  /** Runs code on the calling thread as part of this machine: with its clocks, for its threads. */
  public <T> T call(Supplier<T> code) {
    Task task = Scheduler.current();
    Machine before = task.machine;
    task.machine = this;
    try {
      return code.get();
    } finally {
      task.machine = before;
    }
  }

  /** As {@link #call}, without a result. */
  public void run(Runnable code) {
    call(() -> {
      code.run();
      return null;
    });
  }

  /** Stops all its threads until a virtual time, like SIGSTOP. Its clocks keep running. */
  public void pauseUntil(long time) {
    pausedUntil = time;
  }

  /** Has the event thread run an action at a virtual time. Equal times run in order. */
  public Event post(long time, Runnable action) {
    Event event = new Event(time, sequence++, action);
    if (stopped) {
      return event;
    }
    events.add(event);
    if (eventThread == null) {
      Thread thread = new Thread(this::runEvents, name + "-events");
      run(() -> scheduler.start(thread));
      eventThread = scheduler.task(thread);
    } else if (idle) {
      scheduler.resumeBy(eventThread, time);
    }
    return event;
  }

  private void runEvents() {
    while (!stopped) {
      Event first = events.peek();
      if (first != null && first.action == null) {
        events.poll();
      } else if (first != null && first.time <= scheduler.now()) {
        events.poll().action.run();
      } else {
        idle = true;
        scheduler.block(first == null ? Scheduler.NEVER : first.time);
        idle = false;
      }
    }
  }

  /** Ends the event thread; pending and later events are dropped. */
  public void stop() {
    stopped = true;
    events.clear();
    if (eventThread != null) {
      scheduler.wake(eventThread);
    }
  }
}
