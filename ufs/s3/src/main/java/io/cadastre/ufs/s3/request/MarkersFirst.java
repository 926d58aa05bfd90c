package io.cadastre.ufs.s3.request;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * Makes the concurrent writes below a directory wait for the write of its marker. SeaweedFS creates
 * the parent of each new key, and that can replace a marker that is written at the same time. If
 * the marker's write fails, they fail in the same way without a request: below a file, Ozone would
 * respond with a server error that hides the reason.
 *
 * <p>The requests must be started in their order, so that none waits for one without a thread. Used
 * by one thread.
 */
public final class MarkersFirst<T> {
  private record Marker(String key, Future<?> written) {}

  private final boolean enabled;
  private final Deque<Marker> enclosing = new ArrayDeque<>();
  private final List<Callable<T>> requests = new ArrayList<>();

  /**
   * @param enabled false for a store that keeps no directory tree, whose writes need not wait
   */
  public MarkersFirst(boolean enabled) {
    this.enabled = enabled;
  }

  /** Adds the write of an object. Objects are added in key order. */
  public void add(String key, Callable<T> write) {
    while (!enclosing.isEmpty() && !key.startsWith(enclosing.peek().key())) {
      enclosing.pop();
    }
    Marker above = enclosing.peek();
    FutureTask<T> task =
        new FutureTask<>(() -> {
          if (above != null) {
            result(above.written());
          }
          return write.call();
        });
    if (enabled && key.endsWith("/")) {
      enclosing.push(new Marker(key, task));
    }
    requests.add(() -> {
      task.run();
      return result(task);
    });
  }

  private static <R> R result(Future<R> write) throws Exception {
    try {
      return write.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
  }

  public List<Callable<T>> requests() {
    return requests;
  }
}
