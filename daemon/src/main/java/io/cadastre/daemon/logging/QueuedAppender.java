package io.cadastre.daemon.logging;

import java.util.List;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LoggingException;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.apache.logging.log4j.core.filter.Filterable;
import org.apache.logging.log4j.status.StatusLogger;

/**
 * Moves the writes of one Log4j appender to a {@link LogQueue}. It becomes the appender's last
 * filter, which queues each event and then denies it. So the configuration keeps its structure,
 * with the levels and filters that the operator has set. Log4j's own asynchronous appender would
 * have to be in the operator's file, and hides failed writes. Thread-safe.
 */
final class QueuedAppender implements LogQueue.Destination<LogEvent> {
  /** Receives the failures of the current thread's direct writes, if the thread wants them. */
  static final ThreadLocal<List<RuntimeException>> FAILURES = new ThreadLocal<>();

  private static final int EVENT_BYTES = 300;
  private static final int THROWABLE_BYTES = 4_096;

  final LogQueue<LogEvent> queue;
  private final String directLogger;
  private volatile Appender appender;

  /**
   * @param directLogger its events are written by the thread that logs them
   */
  QueuedAppender(String name, String directLogger) {
    this.directLogger = directLogger;
    // One line in each write, so that a repeated write duplicates no line.
    this.queue = new LogQueue<>("log-" + name, Logs.MAX_QUEUED_BYTES, 1, this);
  }

  /** Takes over an appender. When Log4j reloads its file, a new one replaces it. */
  void attach(Appender next) {
    if (next != appender && next instanceof Filterable filterable) {
      appender = next;
      Filter own = filterable.getFilter();
      filterable.removeFilter(own);
      filterable.addFilter(new Diversion(next, own));
    }
  }

  @Override
  public void write(List<LogEvent> events) {
    Appender current = appender;
    try {
      if (current.isStarted()) {
        events.forEach(event -> append(current, event));
      }
    } catch (LoggingException e) {
      // The destination is at fault. Log4j has reported that on standard error.
      throw e;
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      // The event is at fault, so another attempt would fail too.
      StatusLogger.getLogger().error("Cannot format a line for {}", current.getName(), e);
    }
  }

  private static void append(Appender to, LogEvent event) {
    // Flushes an appender that buffers, so that its failure shows now.
    event.setEndOfBatch(true);
    to.append(event);
  }

  private final class Diversion extends AbstractFilter {
    private final Appender target;
    private final Filter own;

    Diversion(Appender target, Filter own) {
      this.target = target;
      this.own = own;
    }

    @Override
    public Result filter(LogEvent event) {
      if (own != null && own.filter(event) == Result.DENY) {
        return Result.DENY;
      }
      if (directLogger.equals(event.getLoggerName())) {
        return writeDirectly(event);
      }
      LogEvent copy = event.toImmutable();
      int bytes =
          EVENT_BYTES
              + 2 * String.valueOf(copy.getMessage().getFormattedMessage()).length()
              + (copy.getThrown() == null ? 0 : THROWABLE_BYTES);
      queue.add(copy, bytes, copy.getLevel().isMoreSpecificThan(Level.ERROR));
      return Result.DENY;
    }

    private Result writeDirectly(LogEvent event) {
      List<RuntimeException> failures = FAILURES.get();
      if (failures == null) {
        return Result.NEUTRAL;
      }
      try {
        append(target, event);
      } catch (RuntimeException e) {
        failures.add(e);
      }
      return Result.DENY;
    }
  }
}
