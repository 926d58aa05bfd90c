package io.cadastre.ufs.s3.request;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;

/**
 * Makes the concurrent writes below a directory wait for the write of its marker. SeaweedFS creates
 * the parent of each new key, and that can replace a marker that is written at the same time.
 *
 * <p>The requests must be started in their order, so that none waits for one without a thread. Used
 * by one thread.
 */
public final class MarkersFirst<T> {
  private record Marker(String key, CountDownLatch written) {}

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
    CountDownLatch written = new CountDownLatch(1);
    if (enabled && key.endsWith("/")) {
      enclosing.push(new Marker(key, written));
    }
    requests.add(
        () -> {
          try {
            if (above != null) {
              above.written().await();
            }
            return write.call();
          } finally {
            written.countDown();
          }
        });
  }

  public List<Callable<T>> requests() {
    return requests;
  }
}
