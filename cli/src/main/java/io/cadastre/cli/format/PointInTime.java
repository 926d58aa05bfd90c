package io.cadastre.cli.format;

import io.cadastre.core.config.DurationType;
import io.cadastre.core.error.MetadataException;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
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

  private static final int MAX_YEAR = 9999;

  private static final List<ChronoField> DATE_FIELDS =
      List.of(ChronoField.YEAR, ChronoField.DAY_OF_MONTH, ChronoField.DAY_OF_WEEK);

  /** Needs a time: "yesterday" alone is midnight to some programs and 24 hours ago to others. */
  private static final Pattern NAMED_DAY = Pattern.compile("(?i)(today|yesterday) ");

  /** java.time would choose a country for an abbreviation such as CST, so it is not given one. */
  private static final Pattern ABBREVIATION =
      Pattern.compile("(.*:.*) (?!UTC|GMT)([A-Z]{3,5})((?: \\d{4})?)");

  /** In the TZ variable, UTC+1 is the offset -01:00. */
  private static final Pattern UTC_WITH_OFFSET = Pattern.compile("(?i)(?<!/)(?:UTC?|GMT)[-+]");

  private static final DateTimeFormatter YEAR =
      new DateTimeFormatterBuilder()
          .appendLiteral(' ')
          .appendValue(ChronoField.YEAR, 4)
          .toFormatter();

  /** ISO 8601, and the output of date, git and systemd, which differ in the place of the year. */
  private static final DateTimeFormatter FORMAT =
      new DateTimeFormatterBuilder()
          .parseCaseInsensitive()
          .appendPattern("[EEE[,] ][uuuu-M-d][uuuu/M/d][uuuuMMdd'T'HHmmss][MMM d][d MMM]")
          .appendOptional(YEAR)
          .appendPattern("['T'][ ]")
          // First, because America begins with AM.
          .appendOptional(time("H", " VV"))
          .appendOptional(time("h", "[ ]a"))
          .appendOptional(time("H", ""))
          .appendOptional(YEAR)
          .appendPattern("[ ][XXX][X][VV]")
          .appendOptional(YEAR)
          .toFormatter(Locale.US)
          .withResolverStyle(ResolverStyle.STRICT);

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

  private static DateTimeFormatter time(String hour, String suffix) {
    return new DateTimeFormatterBuilder()
        .appendPattern(hour + ":mm[:ss[")
        .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
        .appendPattern("]]" + suffix)
        .toFormatter();
  }

  /**
   * @param field the option, for the message
   * @param localZone applies to a time without an offset
   * @throws MetadataException INVALID_ARGUMENT
   */
  static Instant parse(String text, String field, Instant now, ZoneId localZone) {
    return new PointInTime(text, field, now, localZone)
        .parse(text.replaceAll("(?U)\\s+", " ").strip());
  }

  private Instant parse(String text) {
    Matcher unixTime = UNIX_TIME.matcher(text);
    if (unixTime.matches()) {
      if (unixTime.group(1).length() > MAX_UNIX_TIME_DIGITS) {
        throw refused("@ takes seconds since 1970, not milliseconds");
      }
      return Instant.ofEpochMilli(new BigDecimal(text.substring(1)).movePointRight(3).longValue());
    }
    return ago(text).orElseGet(() -> dated(text));
  }

  private Optional<Instant> ago(String text) {
    String amount = text.replaceFirst("(?i) ago$", "").replaceFirst("^-", "");
    if (NUMBER.matcher(amount).matches()) {
      throw refused("a number needs a unit; for seconds since 1970 write @SECONDS");
    }
    try {
      return Optional.of(now.minus(DurationType.read(amount, field)));
    } catch (MetadataException notADuration) {
      return Optional.empty();
    }
  }

  private Instant dated(String text) {
    Matcher day = NAMED_DAY.matcher(text);
    String rest = day.lookingAt() ? text.substring(day.end()) : text;
    Matcher abbreviation = ABBREVIATION.matcher(rest);
    boolean abbreviated = abbreviation.matches();
    TemporalAccessor fields =
        fields(abbreviated ? abbreviation.group(1) + abbreviation.group(3) : rest);

    LocalTime time = fields.query(TemporalQueries.localTime());
    LocalDate date = fields.query(TemporalQueries.localDate());
    boolean isOnlyTime = DATE_FIELDS.stream().noneMatch(fields::isSupported);
    ZoneId zone = Objects.requireNonNullElse(fields.query(TemporalQueries.zone()), localZone);
    if (time != null && isOnlyTime) {
      date = recentDay(rest.equals(text) ? "" : day.group(1), time, zone);
    } else if (date == null
        || !rest.equals(text)
        || date.getYear() < 0
        || date.getYear() > MAX_YEAR) {
      throw malformed();
    } else if (time == null) {
      // The end of 2026-12-17-10 is an hour, and not an offset.
      if (fields.query(TemporalQueries.zone()) != null) {
        throw malformed();
      }
      return date.atStartOfDay(localZone).toInstant();
    }
    boolean isNamed = abbreviated && fields.query(TemporalQueries.offset()) == null;
    return instant(date.atTime(time), zone, isNamed ? abbreviation.group(2) : "");
  }

  private TemporalAccessor fields(String text) {
    if (UTC_WITH_OFFSET.matcher(text).find()) {
      throw malformed();
    }
    try {
      // `date --iso-8601=ns` prints a decimal comma, and Java the zone's name after its offset.
      return FORMAT.parse(
          text.replaceFirst("(?<=\\d),(?=\\d)", ".")
              .replaceFirst("(?<=[-+]\\d\\d:\\d\\d|Z)\\[.+]$", ""));
    } catch (DateTimeParseException e) {
      throw e.getCause() == null ? malformed() : refused(e.getCause().getMessage());
    }
  }

  /** Without a name, the last day on which that time has passed. */
  private LocalDate recentDay(String name, LocalTime time, ZoneId zone) {
    LocalDate today = LocalDate.ofInstant(now, zone);
    boolean isYesterday =
        name.isEmpty()
            ? today.atTime(time).atZone(zone).toInstant().isAfter(now)
            : name.equalsIgnoreCase("yesterday");
    return isYesterday ? today.minusDays(1) : today;
  }

  private Instant instant(LocalDateTime local, ZoneId zone, String name) {
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
    if (offsets.isEmpty()) {
      throw clockChange("does not exist", local, zone);
    }
    if (!name.isEmpty()) {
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
    return local.toInstant(offsets.getFirst());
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
