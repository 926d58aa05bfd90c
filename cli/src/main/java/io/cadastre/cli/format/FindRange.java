package io.cadastre.cli.format;

import io.cadastre.core.error.MetadataException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The sizes or modification times that `find` accepts, with both ends included. The arguments of
 * {@code -size} and {@code -mtime} are those of find(1): +N is more than N, -N is less than N, and
 * N is exactly N, each after rounding to whole units.
 */
public record FindRange(long min, long max) {
  public static final FindRange ALL = new FindRange(Long.MIN_VALUE, Long.MAX_VALUE);

  private static final Pattern ARGUMENT = Pattern.compile("([+-]?)([0-9]+)(.*)");
  private static final Map<String, Integer> UNIT_BYTES =
      Map.of("", 512, "b", 512, "c", 1, "w", 2, "k", 1 << 10, "M", 1 << 20, "G", 1 << 30);
  private static final BigInteger DAY_MILLIS = BigInteger.valueOf(Duration.ofDays(1).toMillis());

  public static FindRange atLeast(long min) {
    return new FindRange(min, Long.MAX_VALUE);
  }

  /** Sizes in bytes. A size is rounded up to the unit, so only an empty file is less than 1M. */
  public static FindRange ofSize(String text) {
    Matcher parts = ARGUMENT.matcher(text);
    if (!parts.matches() || !UNIT_BYTES.containsKey(parts.group(3))) {
      throw MetadataException.invalid(
          "-size",
          "got '"
              + text
              + "'; expected +N, -N or N with a whole number and one of the units c (bytes), w (2"
              + " bytes), b (512 bytes, the default), k, M or G, such as +100M");
    }
    BigInteger unit = BigInteger.valueOf(UNIT_BYTES.get(parts.group(3)));
    FindRange exact = endingAt(new BigInteger(parts.group(2)).multiply(unit), unit);
    return switch (parts.group(1)) {
      case "+" -> exact.above();
      case "-" -> exact.below();
      default -> exact;
    };
  }

  /** Times in Unix milliseconds. An age is rounded down to days, so +1 is at least two days. */
  public static FindRange ofAge(String text, long nowMillis) {
    Matcher parts = ARGUMENT.matcher(text);
    if (!parts.matches() || !parts.group(3).isEmpty()) {
      throw MetadataException.invalid(
          "-mtime",
          "got '"
              + text
              + "'; expected +N, -N or N with a whole number of days, such as -7; for other units,"
              + " use --newer");
    }
    BigInteger age = new BigInteger(parts.group(2)).multiply(DAY_MILLIS);
    FindRange exact = endingAt(BigInteger.valueOf(nowMillis).subtract(age), DAY_MILLIS);
    return switch (parts.group(1)) {
      case "+" -> exact.below();
      case "-" -> exact.above();
      default -> exact;
    };
  }

  private static FindRange endingAt(BigInteger last, BigInteger length) {
    return new FindRange(clamp(last.subtract(length).add(BigInteger.ONE)), clamp(last));
  }

  /** Leaves room for {@link #above} and {@link #below}. */
  private static long clamp(BigInteger value) {
    return value
        .max(BigInteger.valueOf(Long.MIN_VALUE + 1))
        .min(BigInteger.valueOf(Long.MAX_VALUE - 1))
        .longValue();
  }

  private FindRange above() {
    return atLeast(max + 1);
  }

  private FindRange below() {
    return new FindRange(Long.MIN_VALUE, min - 1);
  }

  /** The values that are in both ranges. */
  public FindRange and(FindRange other) {
    return new FindRange(Math.max(min, other.min), Math.min(max, other.max));
  }

  public boolean contains(long value) {
    return min <= value && value <= max;
  }
}
