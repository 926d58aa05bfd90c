package org.apache.ratis.server.raftlog.segmented;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog.Task;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.DataBlockingQueue;

/**
 * Lets the masters of tests stop without a delay. The thread that writes a Raft log waits up to a
 * second for a task before it looks whether its log was closed, and whoever stops a master waits
 * for that thread. Here it gets a task that does nothing, again and again. In the package of Ratis
 * because tasks are visible only there.
 */
public final class LogAlarm {
  private static final long PERIOD_MILLIS = 20;

  private static final ScheduledExecutorService CLOCK =
      Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "log-alarm");
        thread.setDaemon(true);
        return thread;
      });

  private LogAlarm() {}

  /** For all logs that this JVM opens from now on. */
  public static void set() {
    CodeInjectionForTesting.put(
        SegmentedRaftLogWorker.RUN_WORKER,
        (server, none, arguments) -> {
          @SuppressWarnings("unchecked")
          DataBlockingQueue<Task> tasks = (DataBlockingQueue<Task>) arguments[0];
          ring(Thread.currentThread(), tasks);
          return true;
        });
  }

  private static void ring(Thread writer, DataBlockingQueue<Task> tasks) {
    if (writer.isAlive()) {
      if (tasks.getNumElements() == 0) {
        tasks.offer(new Nothing());
      }
      CLOCK.schedule(() -> ring(writer, tasks), PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private static final class Nothing extends Task {
    @Override
    void execute() {}

    /** Behind all entries: a log that has failed says so only of entries that it has. */
    @Override
    long getEndIndex() {
      return Long.MAX_VALUE;
    }
  }
}
