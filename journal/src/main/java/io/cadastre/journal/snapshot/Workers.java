package io.cadastre.journal.snapshot;

import io.cadastre.core.thread.Threads;
import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * The threads of one long job, such as a hash, a backup or a transfer. {@link #close} returns only
 * when all of them have ended, so the caller may then close the store that they used. Thread-safe.
 */
public final class Workers implements AutoCloseable {
  /** About six threads that read rows saturate the one thread that computes their SHA-256. */
  private static final int MAX_THREADS = 8;

  /** A thread holds up to about 20 MB of rows, and a job may take a third of the heap. */
  private static final long HEAP_BYTES_PER_THREAD = 60L << 20;

  /** Produces the items of a job. One thread calls it at a time. */
  public interface Source<T> {
    /** Empty at the end, also if it is called again. */
    Optional<T> next() throws IOException;
  }

  /** Processes one item. */
  public interface Task<T> {
    void run(T item) throws IOException, InterruptedException;
  }

  private final ExecutorService pool;
  private final int threads;

  /** Threads start when they are first needed. */
  public Workers(String name, int threads) {
    this.threads = threads;

    this.pool = Executors.newFixedThreadPool(threads, Threads.numbered(name));
  }

  /** The number of threads for an offline tool, which has the machine to itself. */
  public static int allCores() {
    return within(Runtime.getRuntime().availableProcessors());
  }

  /** The number of threads for a job of a master, which must keep serving. */
  public static int halfOfTheCores() {
    return within(Runtime.getRuntime().availableProcessors() / 2);
  }

  private static int within(int cores) {
    long byHeap = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_THREAD;
    return (int) Math.max(1, Math.min(Math.min(cores, MAX_THREADS), byHeap));
  }

  public int threads() {
    return threads;
  }

  public <T> Future<T> submit(Callable<T> task) {
    return pool.submit(task);
  }

  /** Waits for a result, and throws what the task threw. */
  public static <T> T await(Future<T> result) throws IOException, InterruptedException {
    try {
      return result.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException cause) {
        throw cause;
      }
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      if (e.getCause() instanceof Error cause) {
        throw cause;
      }
      throw new IllegalStateException("a task failed", e);
    }
  }

  /** Processes all items on new threads. The first failure interrupts the others, and is thrown. */
  public static <T> void forEach(String name, int threads, Iterable<T> items, Task<T> task)
      throws IOException, InterruptedException {
    Iterator<T> rest = items.iterator();
    drain(name, threads, () -> rest.hasNext() ? Optional.of(rest.next()) : Optional.empty(), task);
  }

  /** As {@link #forEach}, for items that are produced only when a thread is free. */
  public static <T> void drain(String name, int threads, Source<T> items, Task<T> task)
      throws IOException, InterruptedException {
    try (Workers workers = new Workers(name, threads)) {
      CompletionService<Void> ended = new ExecutorCompletionService<>(workers.pool);
      for (int i = 0; i < threads; i++) {
        Future<Void> unused = ended.submit(() -> workers.work(items, task));
      }
      for (int i = 0; i < threads; i++) {
        await(ended.take());
      }
    }
  }

  private <T> Void work(Source<T> items, Task<T> task) throws IOException, InterruptedException {
    for (Optional<T> item = next(items); item.isPresent(); item = next(items)) {
      task.run(item.get());
    }
    return null;
  }

  private synchronized <T> Optional<T> next(Source<T> items) throws IOException {
    return pool.isShutdown() ? Optional.empty() : items.next();
  }

  /** Drops the tasks that have not started, interrupts the others, and waits for their end. */
  @Override
  public void close() {
    pool.shutdownNow();
    boolean interrupted = false;
    while (!pool.isTerminated()) {
      try {
        boolean unused = pool.awaitTermination(1, TimeUnit.MINUTES);
      } catch (InterruptedException e) {
        // Closing RocksDB under a task would crash the process.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
