package io.cadastre.core.path;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/**
 * A shell pattern for names: `*`, `?`, `[a-z]`, `[!a-z]`, and a backslash before a character that
 * is meant as it is.
 */
public final class Glob {
  private final Pattern pattern;
  private final boolean typedDot;

  private Glob(Pattern pattern, boolean typedDot) {
    this.pattern = pattern;
    this.typedDot = typedDot;
  }

  /**
   * @throws IllegalArgumentException if a bracket is not closed or a range is wrong
   */
  public static Glob of(String glob) {
    return of(glob, 0);
  }

  /** The same, upper and lower case being one. */
  public static Glob ignoringCase(String glob) {
    return of(glob, Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
  }

  private static Glob of(String glob, int flags) {
    List<String> beforeStars = new ArrayList<>();
    StringBuilder regex = new StringBuilder();
    int i = 0;
    while (i < glob.length()) {
      int c = glob.codePointAt(i);
      int next = i + Character.charCount(c);
      switch (c) {
        case '*' -> {
          beforeStars.add(regex.toString());
          regex.setLength(0);
        }
        case '?' -> regex.append('.');
        case '[' -> next = appendSet(regex, glob, i);
        case '\\' -> {
          int quoted = next < glob.length() ? glob.codePointAt(next) : '\\';
          regex.append(Pattern.quote(Character.toString(quoted)));
          next = Math.min(glob.length(), next + Character.charCount(quoted));
        }
        default -> regex.append(Pattern.quote(Character.toString(c)));
      }
      i = next;
    }
    String whole = withStars(beforeStars) + regex;
    return new Glob(compile(glob, whole, Pattern.DOTALL | flags), glob.startsWith("."));
  }

  /**
   * A part between two stars keeps its first match, because a later one only leaves less for the
   * rest. Trying them all would multiply the time with each star.
   */
  private static String withStars(List<String> parts) {
    if (parts.isEmpty()) {
      return "";
    }
    return parts.stream()
        .skip(1)
        .map(part -> "(?>.*?" + part + ")")
        .collect(Collectors.joining("", parts.get(0), ".*"));
  }

  private static Pattern compile(String glob, String regex, int flags) {
    try {
      return Pattern.compile(regex, flags);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "'" + glob + "' is not a valid pattern: invalid character range", e);
    }
  }

  private static int appendSet(StringBuilder regex, String glob, int open) {
    boolean negated = isNegated(glob, open);
    int start = negated ? open + 2 : open + 1;
    int close = endOfToken(glob, open) - 1;
    regex.append(negated ? "[^" : "[");
    for (int i = start; i < close; i++) {
      char c = glob.charAt(i);
      boolean range = c == '-' && i > start && i < close - 1;
      regex.append(Character.isLetterOrDigit(c) || range || c > 127 ? "" : "\\").append(c);
    }
    regex.append(']');
    return close + 1;
  }

  private static boolean isNegated(String glob, int open) {
    return glob.startsWith("[!", open) || glob.startsWith("[^", open);
  }

  /**
   * The index after the set, the escaped character or the other character at an index.
   *
   * @throws IllegalArgumentException if a bracket is not closed
   */
  public static int endOfToken(String glob, int index) {
    if (glob.charAt(index) != '[') {
      return Math.min(glob.length(), index + (glob.charAt(index) == '\\' ? 2 : 1));
    }
    // A bracket directly after the opening one is a member of the set.
    int close = glob.indexOf(']', index + (isNegated(glob, index) ? 3 : 2));
    if (close < 0) {
      throw new IllegalArgumentException("'" + glob + "' is not a valid pattern: unclosed [");
    }
    return close + 1;
  }

  public boolean matches(String name) {
    return pattern.matcher(name).matches();
  }

  /** As a shell matches files: a dot at the beginning must be typed. */
  public boolean matchesVisible(String name) {
    return (!name.startsWith(".") || typedDot) && matches(name);
  }
}
