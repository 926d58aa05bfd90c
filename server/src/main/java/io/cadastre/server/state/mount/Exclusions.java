package io.cadastre.server.state.mount;

import io.cadastre.core.config.TypedText;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The names that a mount leaves out at any depth, with everything below them. In a pattern, {@code
 * *} matches any characters. Immutable.
 */
public record Exclusions(List<String> patterns) {
  /** Completes a sentence about a path. */
  public static final String REASON =
      "is excluded by the mount option '" + MountOption.EXCLUDE + "'";

  private static final Exclusions NONE = new Exclusions(List.of());

  /** Every listed name is compared with each pattern. */
  private static final int MAX_PATTERNS = 100;

  /** Clients write a replacement under such a name, and then rename it. No pattern excludes it. */
  private static final String OWN_PREFIX = ".cadastre-";

  private static final String TRASH = ".Trash";

  private static final Pattern LINE_END = Pattern.compile("\\R");
  private static final Pattern SEPARATOR = Pattern.compile("[,;\\r\\n]");
  private static final Pattern BLANK = Pattern.compile("(?U)[\\s\\p{Cntrl}]");

  /** Needs the space, because #recycle is a common name. */
  private static final Pattern COMMENT = Pattern.compile("(?U)[\\s\\p{Cf}]*#+\\s.*");

  /** Not every dollar sign counts: $RECYCLE.BIN and *_$folder$ are common names. */
  private static final Pattern REGULAR_EXPRESSION =
      Pattern.compile("^\\^|[\\\\|]|\\.\\+|^[^$]+\\$$");

  public Exclusions {
    patterns = List.copyOf(patterns);
  }

  static Exclusions of(MountPoint mount) {
    return mount.option(MountOption.EXCLUDE).map(Exclusions::parse).orElse(NONE);
  }

  /**
   * Returns the value to store for a typed one, which may be the lines of a file.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static String stored(String typed) {
    String text =
        String.join(
            ",",
            TypedText.split(typed, LINE_END).stream()
                .filter(line -> !line.isBlank() && !COMMENT.matcher(line).matches())
                .toList());
    for (String item : TypedText.items(text)) {
      if (!TypedText.isQuoted(item) && BLANK.matcher(item).find()) {
        throw notOneName(item);
      }
    }
    parse(text);
    return text;
  }

  /** Warnings about a stored value whose names are literal, but were probably not meant so. */
  public static List<String> doubts(String text) {
    List<String> items = TypedText.items(text);
    List<String> doubts = new ArrayList<>();
    for (String item : items) {
      if (TypedText.isQuoted(item)) {
        if (item.equals(text.strip()) && SEPARATOR.matcher(item).find()) {
          doubts.add(item + " is one name; remove the quotes if it is a list");
        }
      } else if (item.startsWith("!")) {
        doubts.add(item + " is a literal name, and makes no exception from other names");
      } else if (REGULAR_EXPRESSION.matcher(item).find()) {
        doubts.add(item + " is not read as a regular expression; only * is a wildcard");
      } else if (item.endsWith("/")) {
        doubts.add(item + " also excludes files of that name");
      }
    }
    if (parse(text).excludesName(TRASH)) {
      doubts.add(
          "it excludes "
              + TRASH
              + ", so a Hadoop trash on this mount cannot take files; use `-rm -skipTrash`");
    }
    return doubts.stream().map(doubt -> "Option " + MountOption.EXCLUDE + ": " + doubt).toList();
  }

  /** Must accept every value that any release has stored. */
  private static Exclusions parse(String text) {
    List<String> patterns = new ArrayList<>();
    for (String item : TypedText.items(text)) {
      String name = TypedText.unquoted(item);
      String pattern = name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
      if (!NamespacePath.isValidComponent(pattern) || pattern.replace("*", "").isEmpty()) {
        throw invalid(
            "'"
                + item
                + "' is not a name; expected names without a slash, such as .snapshot,_temporary,.Trash*");
      }
      if (!TypedText.isQuoted(item) && pattern.chars().anyMatch(c -> " ?[{\"'".indexOf(c) >= 0)) {
        throw notOneName(item);
      }
      patterns.add(pattern);
    }
    if (patterns.size() > MAX_PATTERNS) {
      throw invalid("expected at most " + MAX_PATTERNS + " names");
    }
    return new Exclusions(patterns);
  }

  private static MetadataException notOneName(String item) {
    return invalid(
        "separate names by commas, and use only * as a wildcard; put "
            + item
            + " in quotes if it is one literal name");
  }

  private static MetadataException invalid(String why) {
    return MetadataException.invalid("option " + MountOption.EXCLUDE, why);
  }

  boolean excludesName(String name) {
    if (name.startsWith(OWN_PREFIX)) {
      return false;
    }
    for (String pattern : patterns) {
      if (matches(pattern, name)) {
        return true;
      }
    }
    return false;
  }

  /**
   * @param path relative to the mount point
   */
  boolean excludesPath(String path) {
    return !patterns.isEmpty()
        && !path.isEmpty()
        && Stream.of(path.split("/")).anyMatch(this::excludesName);
  }

  /** After a mismatch, the last star takes one more character. */
  private static boolean matches(String pattern, String name) {
    int next = 0;
    int star = -1;
    int starEnd = 0;
    for (int at = 0; at < name.length(); ) {
      if (next < pattern.length() && pattern.charAt(next) == '*') {
        star = next++;
        starEnd = at;
      } else if (next < pattern.length() && pattern.charAt(next) == name.charAt(at)) {
        next++;
        at++;
      } else if (star < 0) {
        return false;
      } else {
        next = star + 1;
        at = ++starEnd;
      }
    }
    return pattern.chars().skip(next).allMatch(c -> c == '*');
  }
}
