package io.cadastre.cli.format;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Moments as text. Input is always UTC milliseconds since 1970. */
public final class TimeText {
  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm", Locale.ROOT);
  private static final DateTimeFormatter MILLIS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS xxx", Locale.ROOT);

  /** In place of {@link #minute}: as wide, and two words too, for scripts that count them. */
  static final String NO_MINUTE = "-              -";

  private TimeText() {}

  /**
   * A point in time: a date with or without a time, the most recent occurrence of a time of day, or
   * how long ago. {@link PointInTime} says what is refused.
   *
   * @param zone applies to a time without an offset
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static long parseSince(String text, String field, long nowMillis, ZoneId zone) {
    return PointInTime.parse(text, field, Instant.ofEpochMilli(nowMillis), zone).toEpochMilli();
  }

  /** As a listing shows it: `2026-11-21 14:03`. */
  public static String minute(long millis, ZoneId zone) {
    return MINUTE.format(Instant.ofEpochMilli(millis).atZone(zone));
  }

  /** Local time with its offset, and UTC behind it; `never` at 0. */
  public static String full(long millis, ZoneId zone) {
    return millis == 0 ? "never" : moment(millis, zone);
  }

  /** The same, where 0 is a moment like any other. */
  static String moment(long millis, ZoneId zone) {
    return MILLIS.format(Instant.ofEpochMilli(millis).atZone(zone)) + " (" + Json.utc(millis) + ")";
  }

  /** A length of time for people: `350 ms`, `4.2 s`, `3 min 20 s`, `2 h 5 min`. */
  public static String elapsed(long millis) {
    if (millis < 1_000) {
      return millis + " ms";
    }
    if (millis < 60_000) {
      return String.format(Locale.ROOT, "%.1f s", Math.floor(millis / 100.0) / 10);
    }
    long seconds = millis / 1_000;
    if (seconds < 3_600) {
      return seconds / 60 + " min " + seconds % 60 + " s";
    }
    return seconds / 3_600 + " h " + seconds / 60 % 60 + " min";
  }
}
