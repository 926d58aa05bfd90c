package io.cadastre.core.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds what a shell or a template should have replaced in a local path: {@code ~/x}, {@code
 * $HOME/x}, {@code %HOME%/x}, {@code %h/x}, <code>{{ dir }}/x</code>, {@code <dir>/x}. All of these
 * are legal file names, so a path that exists is never refused.
 */
public final class UnexpandedPaths {
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "^~[^/]*|^\\$[{(]?[A-Za-z_][^/]*|^%[A-Za-z](?=/|$)"
              + "|%[A-Za-z_]\\w{2,}%|\\{\\{[^/]*}}|<[A-Za-z][^/]*>");

  private UnexpandedPaths() {}

  /** Why this path must not be created: it has a placeholder, and it does not exist yet. */
  public static Optional<String> refusal(String path) {
    return warning(path)
        .filter(warning -> !Files.exists(Path.of(path)))
        .map(warning -> warning + ", or create it first if that is its name");
  }

  /** Says what the path means, if it has a placeholder. */
  static Optional<String> warning(String path) {
    return PLACEHOLDER
        .matcher(path)
        .results()
        .findFirst()
        .map(MatchResult::group)
        .map(placeholder ->
            "'"
                + placeholder
                + "' is not expanded, so the path is "
                + Path.of(path).toAbsolutePath().normalize()
                + "; write the full path that you mean");
  }
}
