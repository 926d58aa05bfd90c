package io.cadastre.hadoop.namespace;

import java.io.IOException;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.GlobFilter;

/**
 * One of Hadoop's patterns as a listing of the cluster. Immutable.
 *
 * <p>Each alternative with a slash takes its own listing. {@code FileContext}, and a set with an
 * escaped bracket, list each directory instead.
 */
final class GlobPlan {
  /** The cluster's limit. */
  private static final int MAX_PATTERN_CHARS = 4_096;

  /**
   * What means the same to Hadoop and to the cluster. Hadoop passes sets and escapes on to a
   * regular expression, where {@code \d} or {@code [a\]]} have other meanings.
   */
  private static final Pattern PORTABLE =
      Pattern.compile("(?:[^\\[\\\\]|\\\\\\p{Punct}|\\[[!^]?+(?:\\w-\\w|\\w)++])*+");

  private static final Pattern STARS = Pattern.compile("\\*\\*+");
  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  /** The path before the first wildcard. */
  final String directory;

  /** The rest; empty if there is no wildcard. */
  final String pattern;

  private GlobPlan(String directory, String pattern) {
    this.directory = directory;
    this.pattern = pattern;
  }

  /**
   * @param glob an absolute path, without a slash between braces
   * @return empty if the cluster has no equivalent
   * @throws IOException if Hadoop refuses the pattern
   */
  static Optional<GlobPlan> of(String glob) throws IOException {
    StringJoiner directory = new StringJoiner("/", "/", "");
    StringJoiner pattern = new StringJoiner("/");
    for (String component : glob.split("/", -1)) {
      if (component.isEmpty()) {
        continue;
      }
      boolean wildcard = new GlobFilter(component).hasPattern();
      String name = wildcard ? component : ESCAPE.matcher(component).replaceAll("$1");
      if (name.equals(".") || name.equals("..") || !PORTABLE.matcher(component).matches()) {
        return Optional.empty();
      } else if (wildcard || pattern.length() > 0) {
        // Two stars are not recursive in Hadoop.
        pattern.add(STARS.matcher(component).matches() ? "*" : component);
      } else {
        directory.add(name);
      }
    }
    return pattern.length() > MAX_PATTERN_CHARS
        ? Optional.empty()
        : Optional.of(new GlobPlan(directory.toString(), pattern.toString()));
  }
}
