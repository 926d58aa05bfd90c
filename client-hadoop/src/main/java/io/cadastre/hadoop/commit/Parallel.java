package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.http.DaemonThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.util.functional.CallableRaisingIOE;
import org.apache.hadoop.util.functional.ConsumerRaisingIOE;
import org.apache.hadoop.util.functional.FutureIO;

/** Sends blocking requests concurrently. Each caller bounds its own threads. */
final class Parallel {
  /** Fewer than the connections and threads that s3a has by default. */
  static final int MAX_REQUESTS = 32;

  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(new DaemonThreads("cadastre-committer"));

  private Parallel() {}

  static <T> CompletableFuture<T> start(CallableRaisingIOE<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    THREADS.execute(() -> {
      try {
        result.complete(work.apply());
      } catch (Throwable e) {
        result.completeExceptionally(e);
      }
    });
    return result;
  }

  /** After a failure, it starts no further item, and waits for the running ones. */
  static <T> void each(List<T> items, ConsumerRaisingIOE<T> work) throws IOException {
    AtomicInteger next = new AtomicInteger();
    CompletableFuture<?>[] workers = new CompletableFuture<?>[Math.min(MAX_REQUESTS, items.size())];
    for (int i = 0; i < workers.length; i++) {
      workers[i] = start(() -> drain(items, next, work));
    }
    try {
      FutureIO.awaitFuture(CompletableFuture.allOf(workers));
    } finally {
      next.set(items.size());
    }
  }

  private static <T> Void drain(List<T> items, AtomicInteger next, ConsumerRaisingIOE<T> work)
      throws IOException {
    try {
      for (int i = next.getAndIncrement(); i < items.size(); i = next.getAndIncrement()) {
        work.accept(items.get(i));
      }
      return null;
    } finally {
      next.set(items.size());
    }
  }

  /** The results of all of these, once each has ended. */
  static <T> List<T> results(List<CompletableFuture<T>> running) throws IOException {
    FutureIO.awaitFuture(CompletableFuture.allOf(running.toArray(new CompletableFuture<?>[0])));
    List<T> results = new ArrayList<>();
    running.forEach(ended -> results.add(ended.join()));
    return results;
  }
}
