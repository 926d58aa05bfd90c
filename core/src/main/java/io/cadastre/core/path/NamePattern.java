package io.cadastre.core.path;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One component of a {@link PathPattern}: a {@link Glob} that may have alternatives, such as {@code
 * {a,b*}}. Immutable.
 */
public final class NamePattern {
  /** Bounds the work for each name. Beyond it, a star replaces the rest of the text. */
  static final int MAX_ALTERNATIVES = 1_024;

  /** Bounds the recursion. */
  private static final int MAX_NESTING = 16;

  static final NamePattern ANY = of("*");

  /**
   * @param prefix the text before the first wildcard, without escapes
   * @param glob null if the prefix is the whole name
   */
  private record Alternative(String prefix, Glob glob) {
    static Alternative of(String text) {
      StringBuilder prefix = new StringBuilder();
      for (int i = 0; i < text.length(); i = Glob.endOfToken(text, i)) {
        if ("*?[".indexOf(text.charAt(i)) >= 0) {
          return new Alternative(prefix.toString(), Glob.of(text));
        }
        prefix.append(text.charAt(Glob.endOfToken(text, i) - 1));
      }
      return new Alternative(prefix.toString(), null);
    }

    boolean matches(String name) {
      return glob == null ? name.equals(prefix) : name.startsWith(prefix) && glob.matches(name);
    }
  }

  private final List<Alternative> alternatives;
  private final String prefix;
  private final boolean matchesAll;

  private NamePattern(List<String> globs) {
    this.alternatives = globs.stream().map(Alternative::of).toList();
    this.prefix =
        alternatives.stream().map(Alternative::prefix).reduce(NamePattern::common).orElseThrow();
    this.matchesAll = globs.contains("*");
  }

  /**
   * @throws IllegalArgumentException if a bracket or a brace is not closed, or a range is wrong
   */
  static NamePattern of(String text) {
    return new NamePattern(new Expansion(text).sequence(0));
  }

  private static String common(String left, String right) {
    int length = 0;
    while (length < Math.min(left.length(), right.length())
        && left.codePointAt(length) == right.codePointAt(length)) {
      length += Character.charCount(left.codePointAt(length));
    }
    return left.substring(0, length);
  }

  /** Turns the alternatives of a text into single globs. */
  private static final class Expansion {
    private final String text;
    private int next;

    Expansion(String text) {
      this.text = text;
    }

    /** Reads up to the end of the text or of the current alternative. */
    List<String> sequence(int nesting) {
      List<String> globs = List.of("");
      boolean widened = false;
      while (next < text.length() && (nesting == 0 || ",}".indexOf(text.charAt(next)) < 0)) {
        List<String> ends = text.charAt(next) == '{' ? group(nesting + 1) : List.of(plain());
        if (!widened) {
          widened = (long) globs.size() * ends.size() > MAX_ALTERNATIVES;
          List<String> added = widened ? List.of("*") : ends;
          globs = globs.stream().flatMap(start -> added.stream().map(start::concat)).toList();
        }
      }
      return globs;
    }

    private String plain() {
      int start = next;
      do {
        next = Glob.endOfToken(text, next);
      } while (next < text.length() && "{,}".indexOf(text.charAt(next)) < 0);
      return text.substring(start, next);
    }

    private List<String> group(int nesting) {
      if (nesting > MAX_NESTING) {
        throw invalid("more than " + MAX_NESTING + " nested braces");
      }
      List<String> globs = new ArrayList<>();
      do {
        next++;
        globs.addAll(sequence(nesting));
        if (next == text.length()) {
          throw invalid("unclosed {");
        }
      } while (text.charAt(next) == ',');
      next++;
      return globs;
    }

    private IllegalArgumentException invalid(String reason) {
      return new IllegalArgumentException("'" + text + "' is not a valid pattern: " + reason);
    }
  }

  /** The text with which every matching name begins. */
  public String prefix() {
    return prefix;
  }

  /** The only name that matches; empty if there can be several. */
  public Optional<String> literal() {
    return alternatives.size() == 1 && alternatives.get(0).glob() == null
        ? Optional.of(prefix)
        : Optional.empty();
  }

  public boolean matchesAll() {
    return matchesAll;
  }

  public boolean matches(String name) {
    return matchesAll || alternatives.stream().anyMatch(alternative -> alternative.matches(name));
  }

  /** Whether neither this name nor a later one matches. */
  public boolean endsBefore(String name) {
    return NamespacePath.compareNames(name, prefix) > 0
        && (!name.startsWith(prefix) || literal().isPresent());
  }

  int alternatives() {
    return alternatives.size();
  }
}
