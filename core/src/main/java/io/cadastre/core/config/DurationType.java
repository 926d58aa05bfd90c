package io.cadastre.core.config;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A duration in whole milliseconds: {@code 500ms}, {@code 10s}, {@code 5m}, {@code 24h}, {@code
 * 7d}, with the units in words too, {@code 1.5h}, {@code 1m30s}; a bare number is milliseconds.
 * Where it is allowed, {@code never} or {@code -1} means never and is returned as a duration of -1
 * ms.
 */
public final class DurationType implements ValueType<Duration> {
  static final Duration NEVER = Duration.ofMillis(-1);

  private static final DurationType ANY = new DurationType("0", Long.MAX_VALUE + "", false);

  /** A typical value of a key whose default is never: those are intervals between syncs. */
  private static final Duration USUAL_INTERVAL = Duration.ofMinutes(30);

  /** What every release reads. */
  private static final Pattern PLAIN = Pattern.compile("-1|[0-9]{1,18} ?(?:ms|s|m|h|d|)");

  private final long minMillis;
  private final long maxMillis;
  private final boolean neverAllowed;
  private final String range;

  private DurationType(String min, String max, boolean neverAllowed) {
    this.minMillis = millis(min);
    this.maxMillis = millis(max);
    this.neverAllowed = neverAllowed;
    this.range = min + " to " + max;
  }

  public static DurationType between(String min, String max) {
    return new DurationType(min, max, false);
  }

  public static DurationType betweenOrNever(String min, String max) {
    return new DurationType(min, max, true);
  }

  /**
   * Reads the value of an option by the rules of the configuration, of any length.
   *
   * @param field the option, for the message
   * @throws io.cadastre.core.error.MetadataException INVALID_ARGUMENT
   */
  public static Duration read(String text, String field) {
    return WrittenText.read(ANY, text, field, "", false);
  }

  @Override
  public Duration parse(String text) {
    if (neverAllowed && (text.equals("-1") || text.equalsIgnoreCase("never"))) {
      return NEVER;
    }
    long millis = millis(text);
    if (millis < minMillis || millis > maxMillis) {
      throw new IllegalArgumentException("out of range");
    }
    return Duration.ofMillis(millis);
  }

  @Override
  public String plain(String text) {
    Duration duration = parse(text);
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    return text(duration.toMillis());
  }

  /** A duration in the largest unit that is exact, such as {@code 5m}. */
  public static String text(long millis) {
    if (millis <= 0) {
      return Long.toString(millis);
    }
    for (String unit : new String[] {"d", "h", "m", "s"}) {
      if (millis % unit(unit) == 0) {
        return millis / unit(unit) + unit;
      }
    }
    return millis + "ms";
  }

  @Override
  public Optional<String> warning(String text, String defaultText) {
    Duration byDefault = parse(defaultText);
    boolean isUsual = !byDefault.equals(NEVER) && !byDefault.isZero();
    return BareNumbers.duration(text, isUsual ? byDefault : USUAL_INTERVAL);
  }

  private static long millis(String text) {
    try {
      return Amount.parse(text, DurationType::unit).longValueExact();
    } catch (ArithmeticException e) {
      throw new IllegalArgumentException("not a whole number of milliseconds", e);
    }
  }

  private static long unit(String name) {
    if (name.equals("M")) {
      throw new IllegalArgumentException("M could mean months; write m or min for minutes");
    }
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "", "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> 1;
      case "s", "sec", "secs", "second", "seconds" -> 1_000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      default -> throw new IllegalArgumentException("unknown unit '" + name + "'");
    };
  }

  @Override
  public String expected() {
    return "a duration"
        + (maxMillis == Long.MAX_VALUE ? "" : " from " + range)
        + ", such as 500ms, 10s, 5m, 24h or 7d (a bare number is milliseconds)"
        + (neverAllowed ? ", or never" : "");
  }

  @Override
  public String unit() {
    return "duration";
  }

  @Override
  public String range() {
    return range + (neverAllowed ? ", or -1" : "");
  }
}
