package io.cadastre.daemon.logging;

import io.cadastre.core.thread.Threads;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractOutputStreamAppender;
import org.apache.logging.log4j.core.appender.FileManager;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.status.StatusLogger;

/**
 * The logs of this process. After {@link #install}, each appender of the logging configuration,
 * standard output and standard error have their own {@link LogQueue}, so a blocked one delays
 * neither a caller nor another log. Thread-safe.
 */
public final class Logs {
  /** The memory of each queue: about 4,000 lines of the server log. */
  static final long MAX_QUEUED_BYTES = 2 << 20;

  private static final List<LogQueue<?>> INSTALLED = new CopyOnWriteArrayList<>();

  // Guarded by the class.
  private static final Map<String, QueuedAppender> APPENDERS = new HashMap<>();

  private Logs() {}

  /**
   * Starts Log4j, and puts the queues in place. Call it once.
   *
   * @param directLogger a logger that bypasses the queues, because it has its own
   */
  public static void install(String directLogger) {
    // First, so that a console appender gets the real stream, and notices when it is blocked.
    LoggerContext context = LoggerContext.getContext(false);
    attach(context, directLogger);
    context.addPropertyChangeListener(reloaded -> attach(context, directLogger));
    PrintStream errors = queued("stderr", System.err);
    // Before setErr: the listener closes its previous stream, unless that is System.err.
    StatusLogger.getLogger().getFallbackListener().setStream(errors);
    System.setErr(errors);
    System.setOut(queued("stdout", System.out));
    Runtime.getRuntime().addShutdownHook(Threads.daemon("log-flush", Logs::flush));
  }

  private static PrintStream queued(String name, PrintStream target) {
    QueuedStream stream = new QueuedStream(name, target);
    INSTALLED.add(stream.queue);
    return stream.printer();
  }

  private static synchronized void attach(LoggerContext context, String directLogger) {
    List<LoggerConfig> loggers = new ArrayList<>(context.getConfiguration().getLoggers().values());
    loggers.add(context.getConfiguration().getRootLogger());
    for (LoggerConfig logger : loggers) {
      for (Appender appender : logger.getAppenders().values()) {
        APPENDERS
            .computeIfAbsent(appender.getName(), name -> queued(name, directLogger))
            .attach(appender);
      }
    }
  }

  private static QueuedAppender queued(String name, String directLogger) {
    QueuedAppender appender = new QueuedAppender(name, directLogger);
    INSTALLED.add(appender.queue);
    return appender;
  }

  /**
   * Runs a statement that logs to the direct logger, and throws the failure of an appender. Log4j
   * would swallow it.
   */
  public static void checked(Runnable statement) {
    List<RuntimeException> failures = new ArrayList<>();
    QueuedAppender.FAILURES.set(failures);
    try {
      statement.run();
    } finally {
      QueuedAppender.FAILURES.remove();
    }
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  /** The file to which a logger writes, if it has one. */
  public static Optional<Path> fileOf(String logger) {
    LoggerContext context = LoggerContext.getContext(false);
    for (Appender appender :
        context.getConfiguration().getLoggerConfig(logger).getAppenders().values()) {
      if (appender instanceof AbstractOutputStreamAppender<?> stream
          && stream.getManager() instanceof FileManager file) {
        return Optional.of(Path.of(file.getFileName()).toAbsolutePath());
      }
    }
    return Optional.empty();
  }

  /** The lines that the queues of {@link #install} have dropped. */
  public static long dropped() {
    return INSTALLED.stream().mapToLong(LogQueue::dropped).sum();
  }

  /** Whether a write to any log has not returned for two seconds. */
  public static boolean isStuck() {
    return LogQueue.RUNNING.stream().anyMatch(LogQueue::isStuck);
  }

  /** Waits for at most two seconds until every log that works has the lines logged so far. */
  public static void flush() {
    long deadline = System.nanoTime() + LogQueue.STUCK.toNanos();
    LogQueue.RUNNING.forEach(queue -> queue.flush(deadline));
  }

  /**
   * Writes the last lines, and ends the process within four seconds. It runs no shutdown hooks,
   * which might wait for threads that can no longer make progress.
   */
  public static void flushAndHalt(int code) {
    try {
      if (!INSTALLED.isEmpty()) {
        flush();
        closeAppenders();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  /** On another thread, because Log4j waits for the lock that a blocked write holds. */
  private static void closeAppenders() throws InterruptedException {
    if (!isStuck()) {
      Thread closing = Threads.daemon("log-close", LogManager::shutdown);
      closing.start();
      TimeUnit.NANOSECONDS.timedJoin(closing, LogQueue.STUCK.toNanos());
    }
  }
}
