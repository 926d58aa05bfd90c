package io.cadastre.core.config;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The comments, quotes and separators of every file that people type: the configuration, the group
 * file and the gateway's key file. The section "Text files" of docs/reference/configuration.md
 * states the rules.
 *
 * <p>A double quote opens anywhere. A single or typographic quote opens only at the start of a word
 * or value, so {@code o'brien} needs none. Nothing has a special meaning inside quotes.
 *
 * <p>Mounts store their excluded names as typed, and no library has the same quotes.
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

  /** What is a comment or a separator in other formats, such as INI, Java or SQL. */
  private static final Pattern AMBIGUOUS = Pattern.compile("(?U);|\\s(?://|/\\*|--)");

  /** Only a mount's excluded names, which are stored as typed, may still have the semicolon. */
  private static final Pattern PUNCTUATION = Pattern.compile("[,;]");

  private static final Pattern BLANKS = Pattern.compile("(?U)\\s++");

  /** The start of a comment at the end of a line. */
  public static final Pattern TRAILING_COMMENT = Pattern.compile("(?U)#(?<=[\\s\\p{Cf}]#)");

  // Both begin only at the first blank of a run, so that a long run takes linear time.
  private static final Pattern EQUALS = Pattern.compile("(?U)(?<!\\s)\\s*+=\\s*+");
  private static final Pattern COMMA = Pattern.compile("(?U)(?<!\\s)\\s*+,\\s*+|,\\s*+");
  private static final Pattern PLAIN = Pattern.compile("(?U)[^\\s\\p{Cf};'\u2018\u201c]*(?<!,)");

  private TypedText() {}

  /** Removes the blanks around a text, including no-break spaces and invisible characters. */
  public static String stripped(String text) {
    int start = 0;
    int end = text.length();
    while (start < end && isBlank(text.charAt(start))) {
      start++;
    }
    while (end > start && isBlank(text.charAt(end - 1))) {
      end--;
    }
    return text.substring(start, end);
  }

  static boolean isBlank(char c) {
    return c <= ' '
        || Character.isWhitespace(c)
        || Character.isSpaceChar(c)
        || Character.getType(c) == Character.FORMAT;
  }

  /** Returns a line without its comment, and without the blanks around the rest. */
  public static String withoutComment(String line) {
    return isComment(line) ? "" : stripped(before(line, TRAILING_COMMENT));
  }

  /** Whether the whole line is a comment. */
  static boolean isComment(String line) {
    String text = stripped(line);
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

  /** Whether a part of the text could be a comment, a separator or a part of a value. */
  public static boolean isAmbiguous(String text) {
    return has(text, AMBIGUOUS);
  }

  static void refuseAmbiguous(String text) {
    require(
        !isAmbiguous(text),
        "a semicolon, //, /* or -- could be a comment, a separator or a part of a value; start a"
            + " comment with #, separate entries with commas, or put the value in quotes");
  }

  /**
   * Checks a text that has several values.
   *
   * @throws IllegalArgumentException if it is ambiguous, or a quote is not closed
   */
  public static void checkSplittable(String text) {
    refuseAmbiguous(text);
    require(!hasQuotes(text) || !has(text, UNCLOSED_QUOTE), "a quote is not closed");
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
    return parts.stream().map(TypedText::stripped).filter(part -> !part.isEmpty()).toList();
  }

  /**
   * Returns the entries of a list of values or {@code NAME=VALUE} pairs.
   *
   * @throws IllegalArgumentException if an entry is empty or ambiguous
   */
  static List<String> entries(String text) {
    checkSplittable(text);
    List<String> parts = split(String.join("=", split(stripped(text), EQUALS)), COMMA);
    if (parts.size() > 1 && parts.getLast().isEmpty()) {
      parts.removeLast();
    }
    List<String> entries = parts.stream().map(TypedText::oneWord).toList();
    require(!entries.contains(""), "an entry is empty");
    return entries;
  }

  /**
   * Returns the names of a list of users who get a right. Any word is a valid name, so a remark or
   * half of a name would silently get that right.
   *
   * @throws IllegalArgumentException with the remedy; the message never quotes the list
   */
  public static List<String> names(String text) {
    String whole = stripped(text);
    // A comma is also part of an LDAP distinguished name, which has = too.
    require(
        !(isQuoted(whole) && whole.matches("[^=]*[,;][^=]*")),
        "the quotes make one name of the whole list; quote each name by itself, or add a comma after the only name");
    checkSplittable(text);
    List<String> items = items(whole);
    require(
        items.stream().noneMatch(item -> item.startsWith("(")),
        "text in parentheses could be a comment or a name; start a comment with #");
    return items.stream().map(TypedText::oneWord).filter(name -> !name.isEmpty()).toList();
  }

  private static String oneWord(String entry) {
    require(
        !has(entry, BLANKS),
        "words without a comma between them could be one entry or several; separate entries with commas, and quote one with spaces, as in \"Mary Ann\", joe");
    return unquoted(entry);
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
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
