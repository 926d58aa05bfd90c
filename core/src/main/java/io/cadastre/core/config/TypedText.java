package io.cadastre.core.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The comments, quotes and separators of every file that people type: the configuration, the group
 * file and the gateway's key file. docs/reference/text-files.md states the rule.
 *
 * <p>A double quote opens anywhere. A single or typographic quote opens only at the start of a word
 * or value, so {@code o'brien} needs none. Nothing has a special meaning inside quotes.
 */
public final class TypedText {
  private static final Pattern QUOTED =
      Pattern.compile(
          "(?U)\"[^\"]*+\"|(?<![^\\s,;=])"
              + "(?:'[^']*+'|\u2018[^\u2018\u2019]*+\u2019|\u201c[^\u201c\u201d]*+\u201d)"
              + "(?![^\\s,;=])");

  /** Replaces quoted text while a pattern is matched. It is not a letter, blank or separator. */
  private static final String MASK = "\ufffc";

  private static final Pattern UNCLOSED_QUOTE =
      Pattern.compile("(?U)\"|(?<![^\\s,;=])['\u2018\u201c]");

  /** The start of what is a comment in other formats, such as INI, Java or SQL. */
  static final Pattern REMARK = Pattern.compile("(?U)\\s(?:;(?=\\s*+\\S)|//|/\\*|--)");

  static final Pattern PUNCTUATION = Pattern.compile("[,;]");
  static final Pattern BLANKS = Pattern.compile("(?U)\\s++");

  /** The start of a comment at the end of a line. */
  public static final Pattern TRAILING_COMMENT = Pattern.compile("(?U)#(?<=[\\s\\p{Cf}]#)");

  // Both begin only at the first blank of a run, so that a long run takes linear time.
  private static final Pattern EQUALS = Pattern.compile("(?U)(?<!\\s)\\s*+=\\s*+");
  private static final Pattern SEPARATOR = Pattern.compile("(?U)\\s*+[,;]\\s*+|\\s++");
  private static final Pattern PLAIN = Pattern.compile("(?U)[^\\s\\p{Cf};'\u2018\u201c]*(?<!,)");

  private TypedText() {}

  /** Returns a line without its comment, and without the blanks around the rest. */
  public static String withoutComment(String line) {
    return isComment(line) ? "" : WrittenText.stripped(before(line, TRAILING_COMMENT));
  }

  /** Whether the whole line is a comment. */
  static boolean isComment(String line) {
    String text = WrittenText.stripped(line);
    return text.startsWith("#") || text.startsWith(";");
  }

  /** Returns the text before the first match outside quotes, or all of it. */
  public static String before(String text, Pattern pattern) {
    Matcher match = pattern.matcher(masked(text));
    return match.find() ? text.substring(0, match.start()) : text;
  }

  /** Whether the pattern matches anywhere outside quotes. */
  public static boolean has(String text, Pattern pattern) {
    return pattern.matcher(masked(text)).find();
  }

  /** Whether the text seems to end with a comment in the style of another format. */
  public static boolean hasRemark(String text) {
    return has(text, REMARK);
  }

  public static boolean hasUnclosedQuote(String text) {
    return hasQuotes(text) && has(text, UNCLOSED_QUOTE);
  }

  /** Splits at each match outside quotes. The parts keep their quotes, and may be empty. */
  public static List<String> split(String text, Pattern separator) {
    List<String> parts = new ArrayList<>();
    int start = 0;
    for (Matcher match = separator.matcher(masked(text)); match.find(); start = match.end()) {
      parts.add(text.substring(start, match.start()));
    }
    parts.add(text.substring(start));
    return parts;
  }

  /** Splits at blanks. The words keep their quotes. */
  public static List<String> words(String text) {
    return nonEmpty(split(text, BLANKS));
  }

  /** Splits at commas and semicolons. The items keep their quotes. */
  public static List<String> items(String text) {
    return nonEmpty(split(text, PUNCTUATION));
  }

  private static List<String> nonEmpty(List<String> parts) {
    return parts.stream().map(WrittenText::stripped).filter(part -> !part.isEmpty()).toList();
  }

  /**
   * Returns the entries of a list in which a stray word is invalid, such as addresses or {@code
   * NAME=VALUE} pairs. A list of plain names needs {@link NameList} instead.
   *
   * @throws IllegalArgumentException if an entry is empty
   */
  static List<String> entries(String text) {
    List<String> parts =
        split(String.join("=", split(WrittenText.stripped(text), EQUALS)), SEPARATOR);
    if (parts.size() > 1 && parts.get(parts.size() - 1).isEmpty()) {
      parts.remove(parts.size() - 1);
    }
    List<String> entries = parts.stream().map(TypedText::unquoted).toList();
    if (entries.contains("")) {
      throw new IllegalArgumentException("an entry is empty");
    }
    return entries;
  }

  /** Removes every pair of quotes. */
  public static String unquoted(String text) {
    return !hasQuotes(text)
        ? text
        : QUOTED
            .matcher(text)
            .replaceAll(quoted -> Matcher.quoteReplacement(inner(quoted.group())));
  }

  private static String inner(String quoted) {
    return quoted.substring(1, quoted.length() - 1);
  }

  /** Whether the whole text is inside one pair of quotes. */
  public static boolean isQuoted(String text) {
    return QUOTED.matcher(text).matches();
  }

  /** Returns a value, which must have no double quote, as one word of a file. */
  public static String quoted(String value) {
    return PLAIN.matcher(value).matches() ? value : '"' + value + '"';
  }

  /** Returns a text of the same length, in which no pattern can match quoted text. */
  private static String masked(String text) {
    return !hasQuotes(text)
        ? text
        : QUOTED.matcher(text).replaceAll(quoted -> MASK.repeat(quoted.group().length()));
  }

  /** Much faster than a search for {@link #QUOTED}, and most text has no quotes. */
  private static boolean hasQuotes(String text) {
    return text.indexOf('"') >= 0
        || text.indexOf('\'') >= 0
        || text.indexOf('\u2018') >= 0
        || text.indexOf('\u201c') >= 0;
  }
}
