package io.cadastre.server.api.diagnostics;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * One thread for each kind of diagnostic request. A report that waits for a deadlocked journal, or
 * a log on a hanging disk, therefore cannot block the thread dump that explains it. A thread exists
 * only while it is used, so there is nothing to close. Thread-safe.
 */
public final class DiagnosticThreads {
  private static final int MAX_QUEUED = 8;
  private static final long IDLE_SECONDS = 5;

  private final String node;
  private final Map<String, Executor> byKind = new ConcurrentHashMap<>();

  public DiagnosticThreads(String node) {
    this.node = node;
  }

  /**
   * Runs a task after the earlier ones of its kind.
   *
   * @param kind one of a fixed set of names
   * @throws MetadataException BUSY if too many tasks of this kind are waiting
   */
  public void execute(String kind, Runnable task) {
    try {
      byKind.computeIfAbsent(kind, this::executor).execute(task);
    } catch (RejectedExecutionException e) {
      throw new MetadataException(
          ErrorCode.BUSY, "Earlier requests for " + kind + " have not finished on this master");
    }
  }

  private Executor executor(String kind) {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            Threads.named(node + "-diagnostics-" + kind));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }
}
