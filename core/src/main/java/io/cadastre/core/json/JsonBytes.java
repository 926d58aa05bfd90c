package io.cadastre.core.json;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * JSON as bytes in UTF-8, the same as {@link Json} writes, without an object for a value: for
 * results of many lines. Used by one thread.
 */
final class JsonBytes {
  private static final long MILLIS_A_DAY = 86_400_000L;

  /** Below the year 10000, whose text is longer. */
  private static final long MAX_MILLIS = 253_402_300_800_000L;

  private static final int MAX_DIGITS = 20;
  private static final int UTC_BYTES = 26;
  private static final byte[] COMMA = constant(",");
  private static final byte[] COLON = constant(":");
  private static final byte[] QUOTE = constant("\"");

  private byte[] bytes;
  private int size;

  JsonBytes(int initialCapacity) {
    bytes = new byte[initialCapacity];
  }

  static boolean hasFourDigitYear(long millis) {
    return millis >= 0 && millis < MAX_MILLIS;
  }

  /** Such a time without quotes; several times faster than a DateTimeFormatter. */
  static String utcText(long millis) {
    byte[] quoted = new JsonBytes(UTC_BYTES).utc(millis).bytes;
    return new String(quoted, 1, UTC_BYTES - 2, StandardCharsets.ISO_8859_1);
  }

  /** A constant made of these characters. */
  static byte[] constant(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  int size() {
    return size;
  }

  /** Hands over what is there, and begins anew. */
  void drain(OutputStream out) throws IOException {
    out.write(bytes, 0, size);
    size = 0;
  }

  /** Returns what is there, and begins anew. */
  byte[] take() {
    byte[] content = Arrays.copyOf(bytes, size);
    size = 0;
    return content;
  }

  /** A member that follows another one. */
  void member(String name, Object value) {
    raw(COMMA).string(name).raw(COLON);
    if (value instanceof Long || value instanceof Integer) {
      number(((Number) value).longValue());
    } else if (value instanceof String text) {
      string(text);
    } else {
      raw(constant(Json.text(value)));
    }
  }

  private JsonBytes string(String text) {
    byte[] utf8 = constant(text);
    return raw(QUOTE).escaped(utf8, 0, utf8.length).raw(QUOTE);
  }

  private void ensure(int more) {
    if (size + more > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
    }
  }

  /** As it is. */
  JsonBytes raw(byte[] text) {
    return raw(text, 0, text.length);
  }

  private JsonBytes raw(byte[] text, int from, int length) {
    ensure(length);
    System.arraycopy(text, from, bytes, size, length);
    size += length;
    return this;
  }

  JsonBytes number(long value) {
    if (value == Long.MIN_VALUE) {
      return raw(constant(Long.toString(value)));
    }
    ensure(MAX_DIGITS);
    long rest = value;
    if (rest < 0) {
      bytes[size++] = '-';
      rest = -rest;
    }
    int digits = 1;
    for (long bound = rest; bound >= 10; bound /= 10) {
      digits++;
    }
    for (int at = size + digits - 1; at >= size; at--) {
      bytes[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    size += digits;
    return this;
  }

  JsonBytes bool(boolean value) {
    return raw(value ? TRUE : FALSE);
  }

  private static final byte[] TRUE = constant("true");
  private static final byte[] FALSE = constant("false");

  /** What stands between the quotes for this text in UTF-8. */
  JsonBytes escaped(byte[] text, int from, int length) {
    int end = from + length;
    for (int i = from; i < end; i++) {
      byte b = text[i];
      if (b < 0x20 || b == '"' || b == '\\' || b == 0x7f) {
        // Also all that is not ASCII: some of it is hidden.
        String quoted = Json.quoted(new String(text, from, length, StandardCharsets.UTF_8));
        return raw(constant(quoted.substring(1, quoted.length() - 1)));
      }
    }
    return raw(text, from, length);
  }

  /** A moment as {@link Json#utc} gives it, in quotes. */
  JsonBytes utc(long millis) {
    if (!hasFourDigitYear(millis)) {
      return raw(constant(Json.quoted(Json.utc(millis))));
    }
    ensure(UTC_BYTES);
    bytes[size++] = '"';
    date((int) (millis / MILLIS_A_DAY));
    int rest = (int) (millis % MILLIS_A_DAY);
    digits('T', rest / 3_600_000, 2);
    digits(':', rest / 60_000 % 60, 2);
    digits(':', rest / 1_000 % 60, 2);
    digits('.', rest % 1_000, 3);
    bytes[size++] = 'Z';
    bytes[size++] = '"';
    return this;
  }

  /**
   * Year, month and day of a day since 1970, by the arithmetic of Howard Hinnant's
   * "chrono-Compatible Low-Level Date Algorithms": years begin in March, so that the leap day is
   * the last.
   */
  private void date(int day) {
    int shifted = day + 719_468;
    int era = shifted / 146_097;
    int ofEra = shifted % 146_097;
    int year = (ofEra - ofEra / 1_460 + ofEra / 36_524 - ofEra / 146_096) / 365;
    int ofYear = ofEra - (365 * year + year / 4 - year / 100);
    int month = (5 * ofYear + 2) / 153;
    boolean later = month >= 10;
    fixed(year + era * 400 + (later ? 1 : 0), 4);
    digits('-', later ? month - 9 : month + 3, 2);
    digits('-', ofYear - (153 * month + 2) / 5 + 1, 2);
  }

  private void digits(char before, int value, int width) {
    bytes[size++] = (byte) before;
    fixed(value, width);
  }

  private void fixed(int value, int width) {
    int rest = value;
    for (int at = size + width - 1; at >= size; at--) {
      bytes[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    size += width;
  }
}
