package io.cadastre.core.config;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Numbers without a unit, where a type accepts them. Such a number means milliseconds or bytes, but
 * may have been meant in a larger unit, and then gets a warning.
 */
public final class BareNumbers {
  private static final Pattern POSITIVE = Pattern.compile("0*[1-9][0-9]{0,17}");

  private static final Pattern STORE_DURATION =
      Pattern.compile("(?!(dfs|fs|hadoop|ipc)\\.).+\\.(timeout|interval)");

  /** The usual timeout of one request. */
  public static final Duration USUAL_TIMEOUT = Duration.ofSeconds(10);

  /** The usual wait for another program, for which even 18000 probably means seconds. */
  public static final Duration USUAL_WAIT = Duration.ofHours(1);

  private BareNumbers() {}

  /**
   * The warning about a duration in a request, if it is an implausible bare number.
   *
   * @param field the name, for the message
   * @param usual the default, or a typical value
   */
  public static Optional<String> durationWarning(String text, String field, Duration usual) {
    return duration(TypedText.stripped(text), usual).map(warning -> field + ": " + warning);
  }

  /**
   * Refuses a duration without a unit in the typed options of a store. The store itself accepts
   * one, because mounts have stored them. Each of Hadoop's own options has its own unit.
   *
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT
   */
  public static void checkStoreOptions(Map<String, String> options) {
    options.forEach((name, text) -> {
      if (STORE_DURATION.matcher(name).matches() && POSITIVE.matcher(text.strip()).matches()) {
        DurationType.read(text, name);
      }
    });
  }

  static Optional<String> duration(String text, Duration usual) {
    if (!POSITIVE.matcher(text).matches()) {
      return Optional.empty();
    }
    long millis = Long.parseLong(text);
    if (isEvidentlyMillis(millis, usual)) {
      return Optional.empty();
    }
    return Optional.of(
        "'"
            + text
            + "' has no unit and is read as milliseconds"
            + approximately(millis)
            + "; add a unit, such as "
            + (text + "s or " + text + "ms"));
  }

  /** Such as 5000 for a timeout. 3600 is not. */
  private static boolean isEvidentlyMillis(long millis, Duration usual) {
    return millis % 1_000 == 0
        && (millis >= usual.toMillis() / 10 || usual.compareTo(USUAL_WAIT) < 0);
  }

  /** Implausible is less than the usual value in the next smaller unit. */
  static Optional<String> size(String text, long usualBytes) {
    if (!POSITIVE.matcher(text).matches() || Long.parseLong(text) >= usualBytes / 1_024) {
      return Optional.empty();
    }
    return Optional.of(
        "'"
            + text
            + "' has no unit and is read as bytes; add a unit, such as "
            + (text + "GB, " + text + "MB or " + text + "B"));
  }

  private static String approximately(long millis) {
    if (millis < 2_000) {
      return "";
    }
    return millis < 120_000
        ? " (about " + Math.round(millis / 1_000.0) + " seconds)"
        : " (about " + Math.round(millis / 60_000.0) + " minutes)";
  }
}
