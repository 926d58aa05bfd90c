package io.cadastre.core.json;

import java.util.HexFormat;

/**
 * Characters that are not seen where they stand: controls, which steer a terminal, ends of lines,
 * and Unicode's invisible ones, such as U+202E, which turns the text behind it around. Joiners
 * (U+200C, U+200D) count only beside a letter that needs none: Persian words and many emoji have
 * them.
 */
public final class HiddenCharacters {
  /** JSON itself requires an escape for each hidden character below this one. */
  static final int DEL = 0x7f;

  private static final int NON_JOINER = 0x200c;
  private static final int JOINER = 0x200d;

  /** Below it are the letters of Europe, which never join. */
  private static final int FIRST_JOINING = 0x0600;

  private HiddenCharacters() {}

  public static boolean isIn(String text) {
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      if (isHidden(text, i)) {
        return true;
      }
    }
    return false;
  }

  /** The text with a ? for each. */
  public static String replacedIn(String text) {
    StringBuilder replaced = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
      replaced.appendCodePoint(isHidden(text, i) ? '?' : text.codePointAt(i));
    }
    return replaced.toString();
  }

  /** The JSON text with an escape for each. */
  static String escapedInJson(String json) {
    StringBuilder escaped = new StringBuilder();
    int copied = 0;
    for (int i = 0; i < json.length(); i += Character.charCount(json.codePointAt(i))) {
      if (json.charAt(i) >= DEL && isHidden(json, i)) {
        escaped.append(json, copied, i);
        char[] units = Character.toChars(json.codePointAt(i));
        for (char unit : units) {
          escaped.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
        copied = i + units.length;
      }
    }
    return copied == 0 ? json : escaped.append(json, copied, json.length()).toString();
  }

  private static boolean isHidden(String text, int index) {
    int character = text.codePointAt(index);
    if (character == NON_JOINER || character == JOINER) {
      return index == 0
          || text.codePointBefore(index) < FIRST_JOINING
          || index + 1 == text.length()
          || text.codePointAt(index + 1) < FIRST_JOINING;
    }
    return switch (Character.getType(character)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          true;
      default -> false;
    };
  }
}
