package io.cadastre.server.api.diagnostics;

import io.cadastre.core.config.NearestName;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.api.call.AuditLog;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.LoggerConfig;

/**
 * Which logger may be set to which level at run time. The audit log cannot be changed. DEBUG and
 * TRACE are limited to an allowlist, because at these levels Netty, gRPC, the AWS SDK and Apache
 * HttpClient log request headers with their credentials, and a store plug-in may bring any library.
 * Stateless.
 */
final class LoggerRules {
  /** Netty and gRPC, as Ratis bundles them. */
  private static final String RATIS_LIBRARIES = "org.apache.ratis.thirdparty";

  /** These loggers keep their level, whatever is set for the packages above them. */
  static final List<String> FIXED = List.of(AuditLog.NAME, RATIS_LIBRARIES);

  private static final List<String> MAY_BE_VERBOSE = List.of("io.cadastre", "org.apache.ratis");
  private static final List<Level> LEVELS =
      List.of(Level.OFF, Level.ERROR, Level.WARN, Level.INFO, Level.DEBUG, Level.TRACE);
  private static final Pattern NAME = Pattern.compile("[\\w$-]+(\\.[\\w$-]+)*");
  private static final int MAX_NAME_LENGTH = 256;
  private static final Duration MAX_DURATION = Duration.ofDays(365);

  private LoggerRules() {}

  /** The name that Log4j uses, which is empty for the root logger. */
  static String name(String logger) {
    if (logger.length() > MAX_NAME_LENGTH) {
      throw MetadataException.invalid(
          "logger", "a name may have at most " + MAX_NAME_LENGTH + " characters");
    }
    if (!NAME.matcher(logger).matches()) {
      throw MetadataException.invalid(
          "logger",
          "got '" + logger + "'; expected a class or package, such as io.cadastre.server.sync");
    }
    if (isWithin(logger, AuditLog.NAME)) {
      throw MetadataException.invalid(
          "logger", "'" + logger + "' is the audit log, whose level cannot be changed at run time");
    }
    if (isWithin(logger, RATIS_LIBRARIES)) {
      throw MetadataException.invalid(
          "logger", "'" + logger + "' logs network traffic, and cannot be changed at run time");
    }
    return logger.equalsIgnoreCase(LoggerConfig.ROOT) ? "" : logger;
  }

  /** The level of this text, if the logger may have it. */
  static Level level(String name, String text) {
    Level level = Level.getLevel(text.toUpperCase(Locale.ROOT));
    if (level == null || !LEVELS.contains(level)) {
      throw MetadataException.invalid("level", "got '" + text + "'; expected one of " + LEVELS);
    }
    boolean verbose = level.intLevel() > Level.INFO.intLevel();
    if (verbose && MAY_BE_VERBOSE.stream().noneMatch(allowed -> isWithin(name, allowed))) {
      throw MetadataException.invalid(
          "logger",
          ("%s is not allowed for '%s', because libraries log credentials at that level; use"
                  + " INFO, or the full name of a class or package within %s")
              .formatted(
                  level,
                  name.isEmpty() ? LoggerConfig.ROOT : name,
                  String.join(" or ", MAY_BE_VERBOSE)));
    }
    return level;
  }

  static Duration duration(long millis) {
    if (millis < 0 || millis > MAX_DURATION.toMillis()) {
      throw MetadataException.invalid(
          "duration", "got " + millis + " ms; expected at most " + MAX_DURATION.toDays() + "d");
    }
    return Duration.ofMillis(millis);
  }

  /** Whether the logger is this one, or one below it. */
  static boolean isWithin(String logger, String parent) {
    return parent.isEmpty() || logger.equals(parent) || logger.startsWith(parent + ".");
  }

  /** The existing class or package that an unknown name probably means; empty if there is none. */
  static String similar(String name, List<String> existing) {
    Set<String> candidates = new TreeSet<>(existing);
    for (String logger : existing) {
      for (int dot = logger.indexOf('.'); dot > 0; dot = logger.indexOf('.', dot + 1)) {
        candidates.add(logger.substring(0, dot));
      }
    }
    // The log abbreviates packages: i.c.s.b.LogArchiver.
    String last = "." + name.substring(name.lastIndexOf('.') + 1);
    return candidates.stream()
        .filter(candidate -> candidate.endsWith(last))
        .findFirst()
        .or(() -> NearestName.of(name, candidates))
        .orElse("");
  }
}
