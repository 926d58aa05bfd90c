package io.cadastre.cli.base;

import io.cadastre.core.path.Glob;
import java.util.ArrayList;
import java.util.List;

/** One component of a path that {@link PathPatterns} expands. Immutable. */
final class ShellPattern {
  private final String text;

  /** Null if the component is only a name. */
  private final Glob glob;

  /**
   * @throws CliFailure if it has a wildcard, and is not a valid pattern
   */
  ShellPattern(String text) {
    this.text = text;
    this.glob = PathPatterns.isPattern(text) || text.contains("[") ? parse(text) : null;
  }

  private static Glob parse(String text) {
    try {
      return Glob.of(text);
    } catch (IllegalArgumentException e) {
      if (PathPatterns.isPattern(text)) {
        throw CliFailure.usage(e.getMessage());
      }
      return null;
    }
  }

  boolean isName() {
    return glob == null;
  }

  /** With brackets and no other wildcard, it is a pattern only where no entry has this name. */
  boolean prefersName() {
    return glob != null && !PathPatterns.isPattern(text);
  }

  boolean matches(String name) {
    return (name.equals(text) && !PathPatterns.isPattern(text))
        || (glob != null && glob.matchesVisible(name));
  }

  /** In the syntax of a listing's pattern. It matches at least the same names. */
  String forListing() {
    List<String> alternatives = new ArrayList<>();
    if (!PathPatterns.isPattern(text)) {
      alternatives.add(text.replaceAll("[\\\\\\[{},]", "\\\\$0"));
    }
    if (glob != null) {
      addVisible(alternatives, tokens());
    }
    return "{" + String.join(",", alternatives) + "}";
  }

  /** Braces and commas have no meaning here, and two stars mean one. */
  private List<String> tokens() {
    List<String> tokens = new ArrayList<>();
    for (int i = 0; i < text.length(); i = Glob.endOfToken(text, i)) {
      String token = text.substring(i, Glob.endOfToken(text, i));
      if (!(token.equals("*") && !tokens.isEmpty() && tokens.get(tokens.size() - 1).equals("*"))) {
        tokens.add(token.length() == 1 && "{},\\".contains(token) ? "\\" + token : token);
      }
    }
    return tokens;
  }

  /** A wildcard at the start must not lead the listing into hidden directories. */
  private static void addVisible(List<String> alternatives, List<String> tokens) {
    List<String> rest = tokens.subList(1, tokens.size());
    switch (tokens.get(0)) {
      case "?" -> alternatives.add("[!.]" + String.join("", rest));
      case "*" -> {
        alternatives.add("[!.]" + String.join("", tokens));
        if (!rest.isEmpty() && !rest.get(0).equals(".")) {
          addVisible(alternatives, rest);
        }
      }
      default -> alternatives.add(String.join("", tokens));
    }
  }
}
