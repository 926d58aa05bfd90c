package io.cadastre.server.bootstrap;

import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Leads what libraries log by java.util.logging (gRPC, and the one that Ratis brings along) into
 * this master's log, under their own names: its configuration says what of it is kept. The terminal
 * is for the master's own words.
 */
final class LibraryLogs extends Handler {
  private final SimpleFormatter formatter = new SimpleFormatter();

  private LibraryLogs() {}

  /** Takes the place of whatever wrote to the console. */
  static void install() {
    LogManager.getLogManager().reset();
    java.util.logging.Logger.getLogger("").addHandler(new LibraryLogs());
  }

  @Override
  public void publish(LogRecord entry) {
    String name = entry.getLoggerName() == null ? "java.util.logging" : entry.getLoggerName();
    org.slf4j.event.Level level = level(entry);
    LoggerFactory.getLogger(name)
        .atLevel(level)
        .setCause(entry.getThrown())
        .log(() -> formatter.formatMessage(entry));
  }

  static org.slf4j.event.Level level(LogRecord entry) {
    if (reportsDiscardedData(entry)) {
      return org.slf4j.event.Level.DEBUG;
    }
    int value = entry.getLevel().intValue();
    if (value >= Level.SEVERE.intValue()) {
      return org.slf4j.event.Level.ERROR;
    } else if (value >= Level.WARNING.intValue()) {
      return org.slf4j.event.Level.WARN;
    }
    return value >= Level.INFO.intValue()
        ? org.slf4j.event.Level.INFO
        : org.slf4j.event.Level.DEBUG;
  }

  /**
   * Netty fails the writes that still wait for flow control when their stream closes, and gRPC's
   * server warns of that. It only means that the peer has cancelled or disconnected, or that this
   * master has reset the stream. gRPC and Ratis each shade the classes, so only names can match.
   */
  private static boolean reportsDiscardedData(LogRecord entry) {
    return entry.getThrown() != null
        && entry.getThrown().getClass().getName().endsWith(".Http2Exception$StreamException")
        && "Stream closed before write could take place".equals(entry.getThrown().getMessage());
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
