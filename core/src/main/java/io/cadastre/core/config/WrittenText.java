package io.cadastre.core.config;

import io.cadastre.core.error.MetadataException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Extracts a value from typed text. Surrounding whitespace and quotes are removed. A trailing
 * comment, a variable and a control character are refused: taken literally they would silently
 * become part of a name or a path. Text in single quotes is literal.
 */
final class WrittenText {
  private static final String OPENING_QUOTES = "'\"\u2018\u201c";
  private static final String CLOSING_QUOTES = "'\"\u2019\u201d";
  private static final Pattern NO_BREAK_SPACE = Pattern.compile("\u00a0(?<=\\p{L}.)\\p{L}");
  private static final Pattern VARIABLE = Pattern.compile("\\$(?:[A-Za-z_]\\w*|[{(])");

  /** More of a value than this helps nobody to recognise it. */
  private static final int SHOWN_CHARS = 200;

  /** A problem repeats the part of the value that is wrong, which may be all of it. */
  private static final int PROBLEM_CHARS = 500;

  private WrittenText() {}

  /**
   * Reads a value by its type.
   *
   * @param name the key or option, for the error
   * @param origin where the text comes from, for the error; empty if the name says it
   * @param secret whether the value must not be shown
   * @throws MetadataException INVALID_ARGUMENT naming value, problem, expectation and origin
   */
  static <T> T read(ValueType<T> type, String text, String name, String origin, boolean secret) {
    try {
      return type.parse(value(text, type));
    } catch (IllegalArgumentException e) {
      // The value of a secret must not come back in the message of its parser either.
      String problem =
          e.getMessage() == null || secret
              ? ""
              : " (" + visible(e.getMessage(), PROBLEM_CHARS) + ")";
      String shown = secret && !text.isEmpty() ? "***" : visible(TypedText.stripped(text));
      throw MetadataException.invalid(
              name,
              "got '"
                  + shown
                  + "'"
                  + problem
                  + "; expected "
                  + type.expected()
                  + (origin.isEmpty() ? "" : "; " + origin))
          .with("origin", origin.isEmpty() ? name : origin);
    }
  }

  /**
   * The value in what was written.
   *
   * @throws IllegalArgumentException saying what has no meaning here
   */
  static String value(String text, ValueType<?> type) {
    String stripped = TypedText.stripped(text);
    boolean quoted = TypedText.isQuoted(stripped);
    String inner = quoted ? TypedText.stripped(TypedText.unquoted(stripped)) : stripped;
    if (!quoted) {
      refuseComment(stripped);
      TypedText.refuseAmbiguous(stripped);
      if (!type.isList()) {
        refuseLoneQuote(stripped);
        refuseNoBreakSpace(stripped);
      }
    }
    if (!quoted || "\"\u201c".indexOf(stripped.charAt(0)) >= 0) {
      refuseVariable(inner);
    }
    if (inner.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException(
          "it contains a tab, a line break or another control character; in a file, write a"
              + " literal backslash twice");
    }
    return inner;
  }

  /** Cut to a length that can be read, with what cannot be seen as an escape. */
  static String visible(String text) {
    return visible(text, SHOWN_CHARS);
  }

  private static String visible(String text, int max) {
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < text.length() && shown.length() < max; i++) {
      char c = text.charAt(i);
      boolean seen = c == ' ' || !(TypedText.isBlank(c) || Character.isISOControl(c));
      shown.append(seen ? String.valueOf(c) : String.format(Locale.ROOT, "\\u%04x", (int) c));
    }
    return text.length() > max ? shown + "..." : shown.toString();
  }

  private static void refuseComment(String text) {
    // A value may have spaces, so dropping the comment could cut a path such as "/disk #2".
    if (TypedText.has(text, TypedText.TRAILING_COMMENT)) {
      throw new IllegalArgumentException(
          "a comment after a value would become part of it; put the comment on its own line");
    }
  }

  private static void refuseLoneQuote(String text) {
    boolean quoted =
        !text.isEmpty()
            && (OPENING_QUOTES.indexOf(text.charAt(0)) >= 0
                || CLOSING_QUOTES.indexOf(text.charAt(text.length() - 1)) >= 0);
    if (quoted) {
      throw new IllegalArgumentException("unbalanced quote; remove the quotes");
    }
  }

  private static void refuseNoBreakSpace(String text) {
    if (NO_BREAK_SPACE.matcher(text).find()) {
      throw new IllegalArgumentException(
          "a no-break space is between its words; type a space, or put the value in quotes");
    }
  }

  private static void refuseVariable(String text) {
    if (VARIABLE.matcher(text).find()) {
      throw new IllegalArgumentException("variables are not expanded here; write the value itself");
    }
  }
}
