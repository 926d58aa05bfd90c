package io.cadastre.core.json;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Formats a time for {@link Json#utc}. Each line of a listing has several times, and a {@link
 * DateTimeFormatter} is too slow for them. Stateless.
 */
final class UtcText {
  private static final int MILLIS_PER_DAY = 86_400_000;
  private static final long YEAR_10000_MILLIS = 253_402_300_800_000L;
  private static final byte[] TEMPLATE = ascii("0000-00-00T00:00:00.000Z");

  private static final DateTimeFormatter ANY_YEAR =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT);

  private UtcText() {}

  static byte[] of(long millis) {
    if (millis < 0 || millis >= YEAR_10000_MILLIS) {
      return ascii(ANY_YEAR.format(Instant.ofEpochMilli(millis).atOffset(ZoneOffset.UTC)));
    }
    LocalDate date = LocalDate.ofEpochDay(millis / MILLIS_PER_DAY);
    int time = (int) (millis % MILLIS_PER_DAY);
    byte[] text = TEMPLATE.clone();
    putDigits(text, 3, date.getYear());
    putDigits(text, 6, date.getMonthValue());
    putDigits(text, 9, date.getDayOfMonth());
    putDigits(text, 12, time / 3_600_000);
    putDigits(text, 15, time / 60_000 % 60);
    putDigits(text, 18, time / 1_000 % 60);
    putDigits(text, 22, time % 1_000);
    return text;
  }

  private static void putDigits(byte[] text, int lastIndex, int value) {
    for (int at = lastIndex, rest = value; rest > 0; at--, rest /= 10) {
      text[at] = (byte) ('0' + rest % 10);
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
