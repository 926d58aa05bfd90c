package io.cadastre.server.transaction;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the leader's tasks during one term, each on its own thread. Close it when the term ends. */
public final class LeaderTasks implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderTasks.class);
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 1_000;

  private final List<Thread> threads = new ArrayList<>();

  public LeaderTasks(Leadership leadership, List<LeaderTask> tasks) {
    for (LeaderTask task : tasks) {
      Thread thread = Threads.daemon("leader-" + task.name(), () -> run(leadership, task));
      threads.add(thread);
      thread.start();
    }
  }

  private static void run(Leadership leadership, LeaderTask task) {
    while (!leadership.isClosed()) {
      long pause;
      try {
        pause = task.runOnce(leadership);
      } catch (InterruptedException e) {
        return;
      } catch (MetadataException e) {
        if (leadership.isClosed()) {
          return;
        }
        // This includes NOT_LEADER: the log refuses entries during a leadership transfer, and the
        // term continues if the transfer fails.
        LOG.info("The leader task {} is delayed: {}", task.name(), e.getMessage());
        pause = PAUSE_AFTER_FAILURE_MILLIS;
      } catch (RuntimeException e) {
        LOG.error("The leader task {} failed; retrying", task.name(), e);
        pause = PAUSE_AFTER_FAILURE_MILLIS;
      }
      try {
        Thread.sleep(pause);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
  }
}
