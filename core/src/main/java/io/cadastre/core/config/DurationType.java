package io.cadastre.core.config;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A duration in whole milliseconds: {@code 500ms}, {@code 10s}, {@code 5m}, {@code 24h}, {@code
 * 7d}, with the units in words too, {@code 1.5h}, {@code 1m30s}. Every number but 0 needs a unit.
 * Where it is allowed, {@code never} or {@code -1} means never and is returned as a duration of -1
 * ms.
 */
public final class DurationType implements ValueType<Duration> {
  static final Duration NEVER = Duration.ofMillis(-1);

  private static final String MAX = Long.MAX_VALUE + "";
  private static final DurationType ANY = between("0", MAX);
  private static final DurationType ANY_OR_MILLIS = ANY.orMillis();
  private static final DurationType ANY_RETENTION = retention("0", MAX);

  /** A typical sync interval, which is the only key that may lack a unit. */
  private static final Duration USUAL_INTERVAL = Duration.ofMinutes(30);

  /** What every release reads. */
  private static final Pattern PLAIN = Pattern.compile("-1|[0-9]{1,18} ?(?:ms|s|m|h|d|)");

  private enum Syntax {
    WITH_UNIT,
    OR_MILLIS,
    RETENTION
  }

  private final long minMillis;
  private final long maxMillis;
  private final boolean neverAllowed;
  private final String range;
  private final Syntax syntax;

  private DurationType(
      long minMillis, long maxMillis, String range, boolean neverAllowed, Syntax syntax) {
    this.minMillis = minMillis;
    this.maxMillis = maxMillis;
    this.range = range;
    this.neverAllowed = neverAllowed;
    this.syntax = syntax;
  }

  private static DurationType of(String min, String max, boolean neverAllowed, Syntax syntax) {
    return new DurationType(millis(min), millis(max), min + " to " + max, neverAllowed, syntax);
  }

  public static DurationType between(String min, String max) {
    return of(min, max, false, Syntax.WITH_UNIT);
  }

  public static DurationType betweenOrNever(String min, String max) {
    return of(min, max, true, Syntax.WITH_UNIT);
  }

  /** How long data is kept. Refuses {@code 6m}, which means months to other backup programs. */
  static DurationType retention(String min, String max) {
    return of(min, max, false, Syntax.RETENTION);
  }

  /**
   * Also reads a bare number, as milliseconds: in a sync interval, and in what a mount has stored.
   */
  public DurationType orMillis() {
    return new DurationType(minMillis, maxMillis, range, neverAllowed, Syntax.OR_MILLIS);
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

  /** Like {@link #read}, for a sync interval or a field of the HTTP API: see {@link #orMillis}. */
  public static Duration readOrMillis(String text, String field) {
    return WrittenText.read(ANY_OR_MILLIS, text, field, "", false);
  }

  /** Like {@link #read}, for a {@link #retention}. */
  public static Duration readRetention(String text, String field) {
    return WrittenText.read(ANY_RETENTION, text, field, "", false);
  }

  @Override
  public Duration parse(String text) {
    if (neverAllowed && (text.equals("-1") || text.equalsIgnoreCase("never"))) {
      return NEVER;
    }
    long millis = millis(text);
    if (millis > 0 && syntax != Syntax.OR_MILLIS) {
      checkUnit(text);
    }
    if (millis < minMillis || millis > maxMillis) {
      throw new IllegalArgumentException("out of range");
    }
    return Duration.ofMillis(millis);
  }

  private void checkUnit(String text) {
    String number = text.replaceAll("[^0-9.]", "");
    String units = text.replaceAll("\\P{L}", "");
    if (units.isEmpty()) {
      String other = syntax == Syntax.RETENTION ? "d" : "ms";
      throw new IllegalArgumentException(
          "a number needs a unit, such as " + number + "s or " + number + other);
    } else if (units.equals("m") && syntax == Syntax.RETENTION) {
      throw new IllegalArgumentException(
          "m could mean minutes or months; write " + number + "min, or days such as 30d");
    }
  }

  @Override
  public String fromStored(String text) {
    return text.matches("[0-9]++ ?") && !text.strip().equals("0") ? text + "ms" : text;
  }

  @Override
  public String plain(String text) {
    Duration duration = parse(text);
    if (syntax == Syntax.RETENTION || PLAIN.matcher(text).matches()) {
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
    return BareNumbers.duration(text, USUAL_INTERVAL);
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
      throw new IllegalArgumentException("M could mean months; write min for minutes");
    }
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "", "ms", "msec", "msecs", "millis", "millisecond", "milliseconds" -> 1;
      case "s", "sec", "secs", "second", "seconds" -> 1_000;
      case "m", "min", "mins", "minute", "minutes" -> 60_000;
      case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
      case "d", "day", "days" -> 86_400_000;
      case "w", "week", "weeks" -> 604_800_000;
      default -> throw new IllegalArgumentException("unknown unit '" + name + "'");
    };
  }

  @Override
  public String expected() {
    return "a duration"
        + (maxMillis == Long.MAX_VALUE ? "" : " from " + range)
        + (syntax == Syntax.RETENTION
            ? ", such as 90min, 24h, 7d or 2w"
            : ", such as 500ms, 10s, 5m, 24h or 7d")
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
