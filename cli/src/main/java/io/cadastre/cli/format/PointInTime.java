package io.cadastre.cli.format;

import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a point in time as people type it and as other programs print it. Input that names no
 * instant, or more than one, is refused: a bare number, a day that does not exist, a local time
 * that a clock change skips or repeats, and the abbreviation of another time zone.
 */
final class PointInTime {
  private static final Pattern NUMBER = Pattern.compile("[-+]?[\\d.]+");
  private static final Pattern UNIX_TIME = Pattern.compile("@(\\d+)(?:\\.\\d+)?");

  /** Unix time in seconds has at most 10 digits until the year 2286; in milliseconds it has 13. */
  private static final int MAX_UNIX_TIME_DIGITS = 10;

  /** ISO 8601 without separators, as in the id of a backup. */
  private static final Pattern COMPACT =
      Pattern.compile("(?i)^(\\d{4})(\\d\\d)(\\d\\d)T(\\d\\d)(\\d\\d)(\\d\\d)");

  private static final Pattern DAY_AND_REST =
      Pattern.compile("(?i)(?:(\\d{4})([-/])(\\d\\d?)\\2(\\d\\d?)|(today|yesterday))(?:[T ](.+))?");
  private static final Pattern TIME_AND_ZONE =
      Pattern.compile(
          "(?i)(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:[.,](?<fraction>\\d+))?)?"
              + "(?: ?(?<half>[AP]M)\\b)? ?(?<zone>[-+A-Z].*)?");

  /** Go and Java print the name of the zone after its offset. */
  private static final Pattern OFFSET =
      Pattern.compile("([-+]\\d\\d?(?::?\\d\\d)?|Z)(?: [A-Z]+|\\[[^]]+])?");

  private static final DateTimeFormatter ZONE_NAME = DateTimeFormatter.ofPattern("z", Locale.US);

  private final String typed;
  private final String field;
  private final Instant now;
  private final ZoneId localZone;

  private PointInTime(String typed, String field, Instant now, ZoneId localZone) {
    this.typed = typed;
    this.field = field;
    this.now = now;
    this.localZone = localZone;
  }

  /**
   * @param field the option, for the message
   * @param localZone applies to a time without an offset
   * @throws MetadataException INVALID_ARGUMENT
   */
  static Instant parse(String text, String field, Instant now, ZoneId localZone) {
    PointInTime parser = new PointInTime(text, field, now, localZone);
    try {
      return parser.parse(text.replaceAll("(?U)\\s+", " ").strip());
    } catch (DateTimeException e) {
      throw parser.refused(e.getMessage());
    }
  }

  private Instant parse(String text) {
    Matcher unixTime = UNIX_TIME.matcher(text);
    if (unixTime.matches()) {
      if (unixTime.group(1).length() > MAX_UNIX_TIME_DIGITS) {
        throw refused("@ takes seconds since 1970, not milliseconds");
      }
      return Instant.ofEpochMilli(new BigDecimal(text.substring(1)).movePointRight(3).longValue());
    }
    String numeric =
        EnglishDates.toNumeric(COMPACT.matcher(text).replaceFirst("$1-$2-$3T$4:$5:$6"));
    Matcher day = DAY_AND_REST.matcher(numeric);
    if (day.matches()) {
      return onDay(day);
    }
    Matcher time = TIME_AND_ZONE.matcher(text);
    return time.matches() ? mostRecent(time) : now.minus(ago(text));
  }

  private Duration ago(String text) {
    String amount = text.replaceFirst("(?i) ago$", "").replaceFirst("^-", "");
    if (NUMBER.matcher(amount).matches()) {
      throw refused("a number needs a unit; for seconds since 1970 write @SECONDS");
    }
    try {
      return DurationType.read(amount, field);
    } catch (MetadataException e) {
      throw malformed();
    }
  }

  private Instant onDay(Matcher day) {
    String word = day.group(5);
    if (day.group(6) == null) {
      // "yesterday" alone is midnight to some programs and 24 hours ago to others.
      if (word != null) {
        throw malformed();
      }
      return date(day).atStartOfDay(localZone).toInstant();
    }
    Matcher time = TIME_AND_ZONE.matcher(day.group(6));
    if (!time.matches()) {
      throw malformed();
    }
    LocalDate date =
        word == null
            ? date(day)
            : LocalDate.ofInstant(now, zone(time))
                .minusDays(word.equalsIgnoreCase("today") ? 0 : 1);
    return instant(dateTime(date, time), time);
  }

  private Instant mostRecent(Matcher time) {
    ZoneId zone = zone(time);
    LocalDateTime today = dateTime(LocalDate.ofInstant(now, zone), time);
    return instant(today.atZone(zone).toInstant().isAfter(now) ? today.minusDays(1) : today, time);
  }

  private LocalDate date(Matcher day) {
    try {
      return LocalDate.of(number(day.group(1)), number(day.group(3)), number(day.group(4)));
    } catch (DateTimeException e) {
      throw refused("that day does not exist");
    }
  }

  private LocalDateTime dateTime(LocalDate date, Matcher time) {
    int hour = number(time.group("hour"));
    int minute = number(time.group("minute"));
    int second = number(time.group("second"));
    String fraction = time.group("fraction");
    int millis = fraction == null ? 0 : number((fraction + "00").substring(0, 3));
    String half = time.group("half");
    if (half == null && hour == 24 && minute + second + millis == 0) {
      return date.plusDays(1).atStartOfDay();
    }
    if (hour > (half == null ? 23 : 12) || minute > 59 || second > 59) {
      throw refused("that time of day does not exist");
    }
    if (half != null) {
      hour = hour % 12 + (half.equalsIgnoreCase("PM") ? 12 : 0);
    }
    return date.atTime(LocalTime.of(hour, minute, second, millis * 1_000_000));
  }

  /** The zone that the text names; the local zone if it has none, or only an abbreviation. */
  private ZoneId zone(Matcher time) {
    String name = time.group("zone");
    if (name == null || isAbbreviation(name)) {
      return localZone;
    }
    if (name.matches("(?i)Z|UTC|GMT")) {
      return ZoneOffset.UTC;
    }
    Matcher offset = OFFSET.matcher(name);
    if (offset.matches()) {
      return ZoneOffset.of(offset.group(1));
    }
    // Not UTC+1: in the TZ variable that is the offset -01:00.
    if (!name.contains("/")) {
      throw malformed();
    }
    return ZoneId.of(name);
  }

  private static boolean isAbbreviation(String zone) {
    return zone.matches("(?i)(?!UTC$|GMT$)[A-Z]{2,5}");
  }

  private Instant instant(LocalDateTime local, Matcher time) {
    ZoneId zone = zone(time);
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw clockChange("does not exist", local, zone);
    }
    String name = time.group("zone");
    if (name != null && isAbbreviation(name)) {
      // CST or IST mean different offsets in different countries, so only the user's own is safe.
      offsets =
          offsets.stream()
              .filter(it -> ZONE_NAME.format(ZonedDateTime.ofStrict(local, it, zone)).equals(name))
              .toList();
      if (offsets.isEmpty()) {
        throw refused(
            name + " is not the time of " + zone + " on that day; write an offset such as +01:00");
      }
    }
    if (offsets.size() > 1) {
      throw clockChange("occurs twice", local, zone);
    }
    return local.toInstant(offsets.get(0));
  }

  private MetadataException clockChange(String problem, LocalDateTime local, ZoneId zone) {
    var change = zone.getRules().getTransition(local);
    return MetadataException.invalid(
        field,
        String.format(
            Locale.ROOT,
            "got '%s', which %s in %s because the clocks change; add the offset: %s or %s",
            typed,
            problem,
            zone,
            local.atOffset(change.getOffsetBefore()),
            local.atOffset(change.getOffsetAfter())));
  }

  private static int number(String digits) {
    return digits == null ? 0 : Integer.parseInt(digits);
  }

  private MetadataException malformed() {
    return refused("");
  }

  private MetadataException refused(String problem) {
    return MetadataException.invalid(
        field,
        "got '"
            + typed
            + (problem.isEmpty() ? "'" : "' (" + problem + ")")
            + "; expected a date such as 2026-12-17 or 2026-12-17T14:30Z, a time in the last"
            + " 24 hours such as 14:30, or how long ago, such as 10m or 2 days");
  }
}
