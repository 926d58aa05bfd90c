package io.cadastre.server.call;

import io.cadastre.core.error.IoErrors;
import io.cadastre.core.thread.Threads;
import io.cadastre.server.access.Caller;
import io.cadastre.server.activity.CallActivity;
import io.cadastre.server.logging.LogFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One line for each call: time, master, user, client address, operation, path, result, duration,
 * how the caller was authenticated, and the state index of a change.
 *
 * <p>Callers only queue the fields, because the applier is one of them. A background thread formats
 * the lines and passes them to the logger in batches, about 10 ms after the call. If too many lines
 * are queued, callers write them themselves, so no line is dropped. Thread-safe.
 *
 * <p>Every protocol reports its calls here, so this is also where they reach {@link CallActivity}.
 */
public final class AuditLog implements AutoCloseable {
  /** The logger's name, for the logging configuration. A message holds one or more lines. */
  public static final String NAME = "io.cadastre.audit";

  private static final Logger LOG = LoggerFactory.getLogger(NAME);
  private static final int MAX_WAITING = 65_536;

  private static final int LINES_AT_ONCE = 256;
  private static final int LINE_CHARACTERS = 256;
  private static final long REST_NANOS = 10_000_000;

  private final String node;
  private final Consumer<CharSequence> sink;
  private final CallActivity activity;
  private final ConcurrentLinkedQueue<AuditLine> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicInteger count = new AtomicInteger();
  private final AtomicLong batches = new AtomicLong();
  private final Optional<Path> directory;
  private final Thread thread;
  private volatile Optional<String> failure = Optional.empty();
  private volatile boolean asleep;
  private volatile boolean closed;

  /**
   * Writes to the logger {@link #NAME}.
   *
   * @param node the name of this master
   */
  public AuditLog(String node, CallActivity activity) {
    this(node, LOG.isInfoEnabled() ? lines -> LOG.info("{}", lines) : null, activity);
  }

  /**
   * @param sink receives complete lines, without the final line break; null disables the log
   */
  public AuditLog(String node, Consumer<CharSequence> sink) {
    this(node, sink, new CallActivity(node, CallActivity.Settings.DEFAULT));
  }

  private AuditLog(String node, Consumer<CharSequence> sink, CallActivity activity) {
    this.node = node;
    this.activity = activity;
    this.sink = sink;
    this.directory = sink == null ? Optional.empty() : LogFiles.of(NAME).map(Path::getParent);
    this.thread = Threads.daemon(node + "-audit", this::run);
    thread.start();
  }

  /** The calls that were written here recently, and those that are running. */
  public CallActivity activity() {
    return activity;
  }

  /** Rises whenever the writer finishes a batch. Never blocks. */
  public long progress() {
    return batches.get();
  }

  /** Whether lines are queued or being written. Never blocks. */
  public boolean isWaiting() {
    return count.get() > 0;
  }

  /** Why the last write failed; empty if it succeeded. Never blocks. */
  public Optional<String> failure() {
    return failure;
  }

  /** The directory of the audit file; empty if the audit log is off or has no file. */
  public Optional<Path> directory() {
    return directory;
  }

  /** The caller of a request that was refused before its user was known, or that names no user. */
  public static Caller somebody(Principal principal) {
    Principal.Proof proof = principal.proof();
    return proof == null
        ? new Caller("?", List.of(), false, principal.address())
        : new Caller(proof.user(), List.of(), false, principal.address(), proof.text(), "", "");
  }

  /** Logs a call on one path that changed nothing. */
  public void write(Caller caller, String what, String path, String result, long nanos) {
    write(caller, what, path, null, result, nanos);
  }

  /** Logs a call that changed nothing. */
  public void write(Caller caller, String what, String path, String to, String result, long nanos) {
    write(caller, what, path, to, result, nanos, 0);
  }

  /**
   * Logs a call.
   *
   * @param to the destination of a rename; null for other calls
   * @param result OK or the name of an error code
   * @param stateIndex the index at which the call changed the state; 0 if it changed nothing
   */
  public void write(
      Caller caller,
      String what,
      String path,
      String to,
      String result,
      long nanos,
      long stateIndex) {
    activity.record(caller, what, path, result, nanos);
    if (sink == null) {
      return;
    }
    waiting.add(
        AuditLine.of(
            System.currentTimeMillis(), caller, what, path, to, result, nanos, stateIndex));
    if (count.incrementAndGet() > MAX_WAITING) {
      writeSome();
    } else if (asleep || closed) {
      wake();
    }
  }

  private void wake() {
    if (closed) {
      writeSome();
    } else {
      asleep = false;
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    while (!closed) {
      while (writeSome()) {
        // Drain the queue.
      }
      // Under load, lines accumulate during this pause, and their callers need not wake the thread.
      LockSupport.parkNanos(REST_NANOS);
      if (waiting.isEmpty()) {
        asleep = true;
        if (waiting.isEmpty() && !closed) {
          LockSupport.park(this);
        }
        asleep = false;
      }
    }
  }

  /** Writes one batch, and returns whether any line was queued. */
  private boolean writeSome() {
    StringBuilder text =
        new StringBuilder(LINE_CHARACTERS * Math.min(LINES_AT_ONCE, Math.max(0, count.get())));
    int lines = 0;
    for (AuditLine line; lines < LINES_AT_ONCE && (line = waiting.poll()) != null; lines++) {
      line.appendTo(lines == 0 ? text : text.append('\n'), node);
    }
    if (lines == 0) {
      return false;
    }
    try {
      sink.accept(text);
      failure = Optional.empty();
    } catch (RuntimeException e) {
      failure = Optional.of(IoErrors.innermost(e));
    }
    count.addAndGet(-lines);
    batches.incrementAndGet();
    return true;
  }

  /** Writes the queued lines. Later lines are written by their callers. */
  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(thread);
    while (writeSome()) {
      // Drain the queue.
    }
  }
}
