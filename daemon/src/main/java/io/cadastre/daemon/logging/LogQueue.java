package io.cadastre.daemon.logging;

import io.cadastre.core.error.IoErrors;
import io.cadastre.core.thread.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lines that wait for one destination, and the thread that writes them. Lines that do not fit
 * are dropped and counted, and a warning reports the gap when the writer has caught up. A failed
 * write is repeated until it succeeds.
 *
 * <p>Thread-safe and lock-free. Only {@link #close} waits, for a bounded time.
 *
 * <p>Log4j's {@code Async} appender could replace only {@code QueuedAppender}, because the audit
 * log and standard error need this queue anyway. It neither repeats a failed write, nor reports a
 * gap, nor reserves room for the reason of a halt. Lines are written in blocks, because waking a
 * thread for each line costs more than a stat.
 */
public final class LogQueue<T> implements AutoCloseable {
  /** A destination whose write takes longer is stuck. */
  static final Duration STUCK = Duration.ofSeconds(2);

  /** The queues that have a thread, so that a process can flush them before it ends. */
  static final Set<LogQueue<?>> RUNNING = ConcurrentHashMap.newKeySet();

  private static final Logger LOG = LoggerFactory.getLogger(LogQueue.class);
  private static final long REST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long NOT_WRITING = Long.MIN_VALUE;

  /** Where the lines go. Called by one thread at a time. */
  public interface Destination<T> {
    /** May block. If it throws, it is called again with the same lines. */
    void write(List<T> lines);

    /** Called after each successful write, when its lines have left the queue. */
    default void written() {}
  }

  private record Entry<T>(T line, int bytes) {}

  private final String name;
  private final long maxBytes;
  private final int batchLines;
  private final Destination<T> destination;
  private final Queue<Entry<T>> entries = new ConcurrentLinkedQueue<>();
  private final AtomicLong addedBytes = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();
  private final AtomicReference<Instant> gapStart = new AtomicReference<>();
  private final AtomicBoolean hasThread = new AtomicBoolean();
  private volatile boolean closed;
  private volatile Thread sleeper;

  // Written only by the queue's thread.
  private volatile long writtenBytes;
  private volatile long batches;
  private volatile long writeStartNanos = NOT_WRITING;
  private volatile Optional<String> failure = Optional.empty();
  private long reported;

  /**
   * @param name of the thread, and of the log in messages
   * @param maxBytes the memory for queued lines
   * @param batchLines the maximum number of lines in one write
   */
  public LogQueue(String name, long maxBytes, int batchLines, Destination<T> destination) {
    this.name = name;
    this.maxBytes = maxBytes;
    this.batchLines = batchLines;
    this.destination = destination;
    ensureThread();
  }

  /**
   * Queues a line, or drops it.
   *
   * @param bytes the memory that the line holds; positive
   * @param urgent whether the line may use a reserve, which is as large as the queue
   */
  public void add(T line, int bytes, boolean urgent) {
    if (queuedBytes() >= (urgent ? 2 * maxBytes : maxBytes)) {
      if (gapStart.get() == null) {
        gapStart.set(Instant.now());
      }
      dropped.incrementAndGet();
      return;
    }
    addedBytes.addAndGet(bytes);
    entries.add(new Entry<>(line, bytes));
    Thread asleep = sleeper;
    if (asleep != null) {
      sleeper = null;
      LockSupport.unpark(asleep);
    }
    if (closed) {
      ensureThread();
    }
  }

  /** The memory of the lines that are queued or being written. */
  public long queuedBytes() {
    long written = writtenBytes;
    return addedBytes.get() - written;
  }

  /** The number of successful writes. */
  public long batches() {
    return batches;
  }

  /** The number of dropped lines. */
  public long dropped() {
    return dropped.get();
  }

  /** Why the last write failed; empty if it succeeded. */
  public Optional<String> failure() {
    return failure;
  }

  /** Whether the last write succeeded, and the current one is not stuck. */
  public boolean isWorking() {
    return failure.isEmpty() && !isStuck();
  }

  boolean isStuck() {
    long start = writeStartNanos;
    return start != NOT_WRITING && System.nanoTime() - start > STUCK.toNanos();
  }

  /** Waits until the lines queued so far are written, unless the destination does not work. */
  void flush(long deadlineNanos) {
    long target = addedBytes.get();
    while (writtenBytes < target && isWorking() && System.nanoTime() - deadlineNanos < 0) {
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  private void ensureThread() {
    if (hasThread.compareAndSet(false, true)) {
      RUNNING.add(this);
      Threads.daemon(name, this::run).start();
    }
  }

  private void run() {
    while (!closed || !entries.isEmpty()) {
      if (!writeBatch()) {
        rest();
      }
    }
    RUNNING.remove(this);
    hasThread.set(false);
    if (!entries.isEmpty()) {
      ensureThread();
    }
  }

  private void rest() {
    // Under load, lines accumulate during this pause, and their callers need not wake the thread.
    LockSupport.parkNanos(REST_NANOS);
    sleeper = Thread.currentThread();
    if (entries.isEmpty() && !closed) {
      LockSupport.park(this);
    }
    sleeper = null;
  }

  /** Returns whether any line was queued. */
  private boolean writeBatch() {
    List<T> lines = new ArrayList<>();
    long bytes = 0;
    for (Entry<T> entry; lines.size() < batchLines && (entry = entries.poll()) != null; ) {
      lines.add(entry.line());
      bytes += entry.bytes();
    }
    if (lines.isEmpty()) {
      return false;
    }
    boolean written = tryWrite(lines);
    while (!written && !closed) {
      LockSupport.parkNanos(RETRY_NANOS);
      written = tryWrite(lines);
    }
    if (written) {
      batches = batches + 1;
    } else {
      dropped.addAndGet(lines.size());
    }
    reportGap(queuedBytes() - bytes);
    writtenBytes = writtenBytes + bytes;
    if (written) {
      destination.written();
    }
    return true;
  }

  private boolean tryWrite(List<T> lines) {
    writeStartNanos = System.nanoTime();
    try {
      destination.write(lines);
      if (failure.isPresent()) {
        failure = Optional.empty();
        LOG.info("The log '{}' can be written again", name);
      }
      return true;
    } catch (RuntimeException e) {
      String reason = IoErrors.innermost(e);
      if (failure.isEmpty()) {
        LOG.error("Cannot write the log '{}': {}", name, reason);
      }
      failure = Optional.of(reason);
      return false;
    } finally {
      writeStartNanos = NOT_WRITING;
    }
  }

  /** Waits for room, because the warning may have to pass through this queue. */
  private void reportGap(long remainingBytes) {
    long total = dropped.get();
    if (total > reported && remainingBytes <= maxBytes / 2) {
      Instant start = gapStart.getAndSet(null);
      LOG.warn(
          "Dropped {} lines of '{}', because it was blocked, failing or too slow{}",
          total - reported,
          name,
          start == null ? "" : "; the gap starts at " + start);
      reported = total;
    }
  }

  /**
   * Waits briefly for the queued lines, and lets the thread end. A later line starts a thread
   * again. Failed writes are no longer repeated.
   */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(sleeper);
    flush(System.nanoTime() + STUCK.toNanos());
  }
}
