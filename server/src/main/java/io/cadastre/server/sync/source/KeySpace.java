package io.cadastre.server.sync.source;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Numbers the keys that look like a given key, so that distances between keys can be measured and a
 * key at a given distance can be made up. Each character of the key is a digit with an alphabet of
 * its own. In {@code table0003/day=00042/}, only the decimal digits vary, so the next table is
 * 100,000 away. Letters vary in a word that looks random, or in which a nearby key differs.
 *
 * <p>All of this is a guess: a wrong one costs a request, and never affects a result. Immutable.
 */
final class KeySpace {
  private static final String DIGITS = "0123456789";
  private static final String UPPER = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  private static final String LOWER = "abcdefghijklmnopqrstuvwxyz";
  private static final Pattern HEX = Pattern.compile("[0-9a-f]*[0-9][0-9a-f]*|[0-9A-F]{4,}");

  /** Letters and digits alternate, as in a hash. */
  private static final Pattern RANDOM = Pattern.compile("[0-9][a-zA-Z]+[0-9]+[a-zA-Z]");

  /** Above this character, stores disagree on the order of keys. */
  private static final char MAX_CHARACTER = '\ud7ff';

  /** The characters of each position, in ascending order. */
  private final String[] alphabets;

  /**
   * @param key the model
   * @param length how many of its characters count, at most
   * @param nearby other keys, which show where keys vary
   */
  KeySpace(String key, int length, List<String> nearby) {
    int used = 0;
    while (used < Math.min(length, key.length()) && key.charAt(used) <= MAX_CHARACTER) {
      used++;
    }
    alphabets = new String[used];
    for (int start = 0, end; start < used; start = end) {
      end = start + 1;
      while (isAlphanumeric(key, start) && isAlphanumeric(key, end)) {
        end++;
      }
      String letters = letters(key, start, end, nearby);
      for (int i = start; i < Math.min(end, used); i++) {
        alphabets[i] = letters != null ? letters : isDigit(key, i) ? DIGITS : "" + key.charAt(i);
      }
    }
    for (String other : nearby) {
      int at = commonLength(key, other);
      if (at < used && at < other.length() && alphabets[at].indexOf(other.charAt(at)) < 0) {
        alphabets[at] = widened(alphabets[at], other.charAt(at));
      }
    }
  }

  /** The length of the longest common prefix. */
  static int commonLength(String one, String other) {
    int at = Arrays.mismatch(one.toCharArray(), other.toCharArray());
    return at < 0 ? one.length() : at;
  }

  private static boolean isDigit(String key, int at) {
    return at < key.length() && DIGITS.indexOf(key.charAt(at)) >= 0;
  }

  private static boolean isAlphanumeric(String key, int at) {
    return at < key.length() && key.charAt(at) < 128 && Character.isLetterOrDigit(key.charAt(at));
  }

  /** The alphabet of a word whose letters vary; null for any other word, and for a separator. */
  private static String letters(String key, int start, int end, List<String> nearby) {
    String word = key.substring(start, end);
    boolean varies = RANDOM.matcher(word).find();
    for (String other : nearby) {
      int at = commonLength(key, other);
      if (at >= start
          && at < end
          && isAlphanumeric(other, at)
          && !(isDigit(key, at) && isDigit(other, at))) {
        varies = true;
        word += other.charAt(at);
      }
    }
    if (!varies || !isAlphanumeric(key, start)) {
      return null;
    }
    if (HEX.matcher(word).matches()) {
      return DIGITS + (usesAny(word, UPPER) ? UPPER : LOWER).substring(0, 6);
    }
    return (usesAny(word, DIGITS) ? DIGITS : "")
        + (usesAny(word, UPPER) ? UPPER : "")
        + (usesAny(word, LOWER) ? LOWER : "");
  }

  private static boolean usesAny(String word, String characters) {
    return word.chars().anyMatch(character -> characters.indexOf(character) >= 0);
  }

  /** Extends an alphabet by all characters up to this one, if that is outside of it. */
  private static String widened(String alphabet, char character) {
    char first = alphabet.charAt(0);
    char last = alphabet.charAt(alphabet.length() - 1);
    StringBuilder all = new StringBuilder();
    for (char below = (char) Math.max(' ', character); below < first; below++) {
      all.append(below);
    }
    all.append(alphabet);
    for (char above = last; above < Math.min(character, MAX_CHARACTER); ) {
      all.append(++above);
    }
    return all.toString();
  }

  /** The number of a key; null stands for the end of all keys. Never falls as keys ascend. */
  BigInteger numberOf(String key) {
    BigInteger number = key == null ? BigInteger.ONE : BigInteger.ZERO;
    boolean exact = key != null;
    for (int i = 0; i < alphabets.length; i++) {
      int digit = 0;
      if (exact && i < key.length()) {
        while (digit < alphabets[i].length() && alphabets[i].charAt(digit) < key.charAt(i)) {
          digit++;
        }
        exact = digit < alphabets[i].length() && alphabets[i].charAt(digit) == key.charAt(i);
      }
      number = number.multiply(radix(i)).add(BigInteger.valueOf(digit));
    }
    return number;
  }

  /**
   * The key with this number, without the trailing characters that matter less than the precision.
   *
   * @param number less than that of the end
   */
  String keyOf(BigInteger number, BigInteger precision) {
    StringBuilder reversed = new StringBuilder();
    BigInteger rest = number;
    BigInteger weight = BigInteger.ONE;
    for (int i = alphabets.length - 1; i >= 0; i--) {
      BigInteger[] parts = rest.divideAndRemainder(radix(i));
      rest = parts[0];
      weight = weight.multiply(radix(i));
      if (weight.compareTo(precision) > 0) {
        reversed.append(alphabets[i].charAt(parts[1].intValue()));
      }
    }
    return reversed.reverse().toString();
  }

  private BigInteger radix(int position) {
    return BigInteger.valueOf(alphabets[position].length());
  }
}
