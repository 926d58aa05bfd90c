package io.cadastre.server.api.diagnostics;

import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.ChangeLogLevelResult;
import io.cadastre.core.api.proto.LoggerLevel;
import io.cadastre.core.api.proto.LoggerLevels;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.core.time.TimeSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.LoggerConfig;

/**
 * Changes the levels of Log4j's loggers at run time, within the limits of {@link LoggerRules}. A
 * change lasts until it expires, is reset, or the process ends. Thread-safe.
 */
final class LogLevels {
  /** Each change holds a little memory. */
  static final int MAX_CHANGES = 100;

  /**
   * A logger before it was changed.
   *
   * @param configured whether it had an entry in the logging configuration
   * @param level of that entry; null if it inherited one
   */
  private record Original(boolean configured, Level level) {}

  /** A level that was set at run time. */
  private record Change(Original original, OptionalLong endNanos) {}

  /** A master is reopened within its process after a snapshot transfer; its levels must stay. */
  private static final class OfProcess {
    static final LogLevels LEVELS =
        new LogLevels((LoggerContext) LogManager.getContext(false), TimeSource.system());
  }

  private final LoggerContext context;
  private final TimeSource time;
  private final Map<String, Change> changes = new HashMap<>();

  /** The loggers that must not inherit a change; valid while there are changes. */
  private final Map<String, Original> pinned = new HashMap<>();

  /** Not the master's timer, which may be stuck during an incident. */
  private final ScheduledThreadPoolExecutor timer =
      Threads.scheduler(1, Threads.named("log-level-expiry"));

  private Future<?> nextExpiry;
  private Configuration changed;

  LogLevels(LoggerContext context, TimeSource time) {
    this.context = context;
    this.time = time;
    timer.setRemoveOnCancelPolicy(true);
  }

  static LogLevels ofProcess() {
    return OfProcess.LEVELS;
  }

  /** The loggers that have a level of their own, sorted by name. */
  synchronized LoggerLevels levels() {
    LoggerLevels.Builder levels = LoggerLevels.newBuilder();
    new TreeMap<>(configuration().getLoggers())
        .forEach((name, logger) -> levels.addLoggers(describe(name, logger)));
    return levels.build();
  }

  private LoggerLevel describe(String name, LoggerConfig logger) {
    Change change = changes.get(name);
    LoggerLevel.Builder level =
        LoggerLevel.newBuilder()
            .setLogger(name.isEmpty() ? LoggerConfig.ROOT : name)
            .setLevel(logger.getLevel().name())
            .setChanged(change != null);
    if (change != null && change.endNanos().isPresent()) {
      long remaining = change.endNanos().getAsLong() - time.nanoTime();
      level.setRemainingMillis(Math.max(0, TimeUnit.NANOSECONDS.toMillis(remaining)));
    }
    return level.build();
  }

  /**
   * Sets or resets a level.
   *
   * @throws MetadataException INVALID_ARGUMENT; nothing has changed then
   */
  synchronized ChangeLogLevelResult change(ChangeLogLevelRequest request) {
    Configuration configuration = configuration();
    boolean resetsAll = request.getLogger().isEmpty() && request.getLevel().isEmpty();
    String name = resetsAll ? "" : LoggerRules.name(request.getLogger());
    List<String> existing =
        Stream.concat(
                context.getLoggers().stream().map(logger -> logger.getName()),
                configuration.getLoggers().keySet().stream())
            .toList();
    if (!request.getLevel().isEmpty()) {
      Level level = LoggerRules.level(name, request.getLevel());
      Duration duration = LoggerRules.duration(request.getDurationMillis());
      requireRoom(name);
      if (!request.getPreview()) {
        set(name, level, duration);
      }
    } else if (!request.getPreview()) {
      (resetsAll ? List.copyOf(changes.keySet()) : List.of(name)).forEach(this::reset);
    }
    expire();
    boolean known = existing.stream().anyMatch(logger -> LoggerRules.isWithin(logger, name));
    return ChangeLogLevelResult.newBuilder()
        .setLevels(levels())
        .setKnown(known)
        .setSuggestion(known ? "" : LoggerRules.similar(name, existing))
        .build();
  }

  private void requireRoom(String name) {
    if (changes.size() >= MAX_CHANGES && !changes.containsKey(name)) {
      throw MetadataException.invalid(
          "logger", MAX_CHANGES + " levels are changed already; reset some of them first");
    }
  }

  /** If Log4j has reloaded its file, the changes are gone. */
  private Configuration configuration() {
    if (changed != context.getConfiguration()) {
      changed = context.getConfiguration();
      changes.clear();
    }
    return changed;
  }

  private void set(String name, Level level, Duration duration) {
    if (changes.isEmpty()) {
      // A logger with a level of its own inherits none.
      for (String fixed : LoggerRules.FIXED) {
        pinned.put(fixed, original(fixed));
        setLevel(fixed, changed.getLoggerConfig(fixed).getLevel());
      }
    }
    OptionalLong end =
        duration.isZero()
            ? OptionalLong.empty()
            : OptionalLong.of(time.nanoTime() + duration.toNanos());
    Change earlier = changes.get(name);
    changes.put(name, new Change(earlier == null ? original(name) : earlier.original(), end));
    setLevel(name, level);
    context.updateLoggers();
  }

  private Original original(String name) {
    LoggerConfig entry = changed.getLoggers().get(name);
    return entry == null ? new Original(false, null) : new Original(true, entry.getExplicitLevel());
  }

  private void setLevel(String name, Level level) {
    LoggerConfig entry = changed.getLoggers().get(name);
    if (entry == null) {
      changed.addLogger(name, new LoggerConfig(name, level, true));
    } else {
      entry.setLevel(level);
    }
  }

  private void reset(String name) {
    Change change = changes.remove(name);
    if (change == null) {
      return;
    }
    restore(name, change.original());
    if (changes.isEmpty()) {
      pinned.forEach(this::restore);
    }
    context.updateLoggers();
  }

  private void restore(String name, Original original) {
    if (original.configured()) {
      setLevel(name, original.level());
    } else {
      changed.removeLogger(name);
    }
  }

  /** Resets the expired levels, and schedules itself for the next expiry. */
  synchronized void expire() {
    configuration();
    long next = Long.MAX_VALUE;
    for (String name : List.copyOf(changes.keySet())) {
      OptionalLong end = changes.get(name).endNanos();
      long remaining = end.isPresent() ? end.getAsLong() - time.nanoTime() : Long.MAX_VALUE;
      if (remaining <= 0) {
        reset(name);
      } else {
        next = Math.min(next, remaining);
      }
    }
    if (nextExpiry != null) {
      nextExpiry.cancel(false);
    }
    nextExpiry =
        next == Long.MAX_VALUE ? null : timer.schedule(this::expire, next, TimeUnit.NANOSECONDS);
  }
}
