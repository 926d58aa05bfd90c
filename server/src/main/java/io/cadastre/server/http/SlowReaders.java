package io.cadastre.server.http;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Cuts off who takes nothing of his answer for too long. The JDK's server knows a limit for the
 * whole answer only, and a long listing is in order. Interrupting a thread that waits in a channel
 * closes that channel. Thread-safe.
 */
final class SlowReaders {
  /** Who takes this much is not slow. */
  private static final int SLICE_BYTES = 32 << 10;

  private final long patienceNanos;
  private final Set<Watched> open = ConcurrentHashMap.newKeySet();

  /**
   * @param patience how long one write may take
   */
  SlowReaders(Duration patience) {
    this.patienceNanos = patience.toNanos();
  }

  /** Called now and then. */
  void look() {
    long now = System.nanoTime();
    open.forEach(stream -> stream.look(now));
  }

  /** A stream to one client, watched until it is closed; for one thread. */
  Watched watched(OutputStream out) {
    Watched watched = new Watched(out);
    open.add(watched);
    return watched;
  }

  /** A stream that can be cut off. */
  final class Watched extends FilterOutputStream {
    private final Thread thread = Thread.currentThread();
    // Guarded by this.
    private boolean writing;
    private boolean cut;
    private long sinceNanos;

    Watched(OutputStream out) {
      super(out);
    }

    private synchronized void look(long now) {
      if (now - sinceNanos > patienceNanos) {
        cutOff();
      }
    }

    /** Ends a write that waits for the client; nothing happens if there is none. */
    synchronized void cutOff() {
      if (writing && !cut) {
        cut = true;
        thread.interrupt();
      }
    }

    private synchronized void begin() {
      writing = true;
      sinceNanos = System.nanoTime();
    }

    private synchronized void end() {
      writing = false;
      if (cut) {
        // The thread has more to do for others.
        Thread.interrupted();
      }
    }

    /** Something that may wait for the client. */
    private interface Step {
      void run() throws IOException;
    }

    private void watch(Step step) throws IOException {
      begin();
      try {
        step.run();
      } finally {
        end();
      }
    }

    @Override
    public void write(int b) throws IOException {
      watch(() -> out.write(b));
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      for (int at = from; at < from + length; at += SLICE_BYTES) {
        int start = at;
        watch(() -> out.write(bytes, start, Math.min(SLICE_BYTES, from + length - start)));
      }
    }

    @Override
    public void flush() throws IOException {
      watch(out::flush);
    }

    @Override
    public void close() throws IOException {
      try {
        // Closing sends what is buffered.
        watch(out::close);
      } finally {
        open.remove(this);
      }
    }
  }
}
