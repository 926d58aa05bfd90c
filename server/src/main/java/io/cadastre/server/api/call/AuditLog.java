package io.cadastre.server.api.call;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.daemon.logging.LogQueue;
import io.cadastre.daemon.logging.Logs;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.api.activity.CallActivity;
import io.cadastre.server.transaction.access.Caller;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One line for each call: time, master, user, client address, operation, path, result, duration,
 * how the caller was authenticated, and the state index of a change.
 *
 * <p>Callers only queue the fields and never wait, because the applier and event loops are among
 * them. A background thread formats the lines and passes them to the logger in batches, about 10 ms
 * after the call. While that thread works but {@link #isBehind is behind}, no calls are admitted,
 * so no line is lost. While it is stuck or its writes fail, calls continue, and the lines that do
 * not fit into the queue are dropped and counted. Thread-safe.
 *
 * <p>Every protocol reports the end of its calls here, so this is also where they are {@link #count
 * counted}.
 */
public final class AuditLog implements AutoCloseable {
  /** The logger's name, for the logging configuration. A message holds one or more lines. */
  public static final String NAME = "io.cadastre.audit";

  private static final Logger LOG = LoggerFactory.getLogger(NAME);

  /** The memory for lines that wait for a writer that does not work: about 65,000 lines. */
  private static final long MAX_QUEUED_BYTES = 16 << 20;

  /** Low, so that the lines of the calls in progress still fit. */
  private static final long BEHIND_BYTES = MAX_QUEUED_BYTES / 4;

  private static final int LINES_AT_ONCE = 256;
  private static final int LINE_CHARACTERS = 256;

  /** Results such as RUNNING and LEFT are not failures. */
  private static final Set<String> FAILURES =
      Stream.of(ErrorCode.values()).map(ErrorCode::name).collect(Collectors.toSet());

  private final String node;
  private final Consumer<CharSequence> sink;
  private final CallActivity activity;
  private final Metrics metrics;
  private final Optional<Path> directory;
  private final LogQueue<AuditLine> queue;
  private volatile Runnable progressListener = () -> {};

  /**
   * Writes to the logger {@link #NAME}.
   *
   * @param node the name of this master
   */
  public AuditLog(String node, CallActivity activity, Metrics metrics) {
    this(node, LOG.isInfoEnabled() ? AuditLog::log : null, activity, metrics);
  }

  /**
   * @param sink receives complete lines, without the final line break; null disables the log
   */
  public AuditLog(String node, Consumer<CharSequence> sink) {
    this(node, sink, new CallActivity(node, CallActivity.Settings.DEFAULT), new Metrics());
  }

  AuditLog(String node, Consumer<CharSequence> sink, CallActivity activity, Metrics metrics) {
    this.node = node;
    this.activity = activity;
    this.metrics = metrics;
    this.sink = sink;
    this.directory = sink == null ? Optional.empty() : Logs.fileOf(NAME).map(Path::getParent);
    this.queue = new LogQueue<>(node + "-audit", MAX_QUEUED_BYTES, LINES_AT_ONCE, new Writer());
    metrics.count(MetricNames.AUDIT_LINES_DROPPED, queue::dropped);
  }

  private static void log(CharSequence lines) {
    Logs.checked(() -> LOG.info("{}", lines));
  }

  /** The calls that were written here recently, and those that are running. */
  public CallActivity activity() {
    return activity;
  }

  /** Rises whenever the writer finishes a batch. Never blocks. */
  public long progress() {
    return queue.batches();
  }

  /** Whether lines are queued or being written. Never blocks. */
  public boolean isWaiting() {
    return queue.queuedBytes() > 0;
  }

  /** Why the last write failed. It is repeated, so this clears by itself. Never blocks. */
  public Optional<String> failure() {
    return queue.failure();
  }

  /** The directory of the audit file; empty if the audit log is off or has no file. */
  public Optional<Path> directory() {
    return directory;
  }

  /** Whether new calls must wait, so that the writer can catch up. Never blocks. */
  boolean isBehind() {
    return queue.queuedBytes() > BEHIND_BYTES && queue.isWorking();
  }

  /** Sets the listener that the writer calls after each batch. It must not block. */
  void onProgress(Runnable listener) {
    progressListener = listener;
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
    count(caller, what, path, result, nanos);
    if (sink == null) {
      return;
    }
    AuditLine line =
        AuditLine.of(System.currentTimeMillis(), caller, what, path, to, result, nanos, stateIndex);
    queue.add(line, line.heapBytes(), isBehind());
  }

  /**
   * Counts the end of a call for `top` and in the metric of failed calls. {@link #write} does so
   * too; call this only for a call that gets no line.
   */
  public void count(Caller caller, String what, String path, String result, long nanos) {
    activity.record(caller, what, path, result, nanos);
    if (FAILURES.contains(result)) {
      metrics.counter(MetricNames.CALL_ERRORS, what, result).inc();
    }
  }

  private final class Writer implements LogQueue.Destination<AuditLine> {
    @Override
    public void write(List<AuditLine> lines) {
      StringBuilder text = new StringBuilder(LINE_CHARACTERS * lines.size());
      // A failed write may have left a part of a line, which must not run into the next one.
      String separator = queue.failure().isPresent() ? "\n" : "";
      for (AuditLine line : lines) {
        line.appendTo(text.append(separator), node);
        separator = "\n";
      }
      sink.accept(text);
    }

    @Override
    public void written() {
      progressListener.run();
    }
  }

  /** Waits briefly for the queued lines. Later lines are still written. */
  @Override
  public void close() {
    queue.close();
  }
}
