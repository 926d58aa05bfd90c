package io.cadastre.core.path;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * An absolute, normalized path in the namespace. Immutable. {@code /} is the root. A path is valid
 * UTF-8, and has no trailing slash, empty component, {@code .}, {@code ..} or NUL. A component has
 * at most {@value #MAX_COMPONENT_BYTES} bytes of UTF-8, and the whole path at most {@value
 * #MAX_PATH_BYTES}. Paths sort by their components in unsigned UTF-8 bytes, ancestors first, which
 * is also the order of lock keys.
 */
public final class NamespacePath implements Comparable<NamespacePath> {
  /** Longest component, in bytes of UTF-8. */
  public static final int MAX_COMPONENT_BYTES = 255;

  /** Longest path, in bytes of UTF-8. */
  public static final int MAX_PATH_BYTES = 4096;

  /** A string needs 48 bytes for a name of one character, so deeper names are only in the text. */
  private static final int KEPT_NAMES = 32;

  public static final NamespacePath ROOT = new NamespacePath("/", 0, new char[0], new String[0]);

  private final String text;
  private final int depth;

  /** Where each component ends in the text. An ancestor shares both arrays with its descendant. */
  private final char[] ends;

  /** The first components. */
  private final String[] names;

  private NamespacePath(String text, int depth, char[] ends, String[] names) {
    this.text = text;
    this.depth = depth;
    this.ends = ends;
    this.names = names;
  }

  /**
   * Parses user input. Doubled and trailing slashes are normalised away; everything else that is
   * not a plain absolute path is refused.
   *
   * @throws MetadataException INVALID_PATH, naming the rule that was broken
   */
  public static NamespacePath of(String path) {
    if (path == null || path.isEmpty()) {
      throw invalid("The path is empty; expected an absolute path such as /data", "");
    }
    if (path.charAt(0) != '/') {
      String remedy =
          path.contains(":/")
              ? ". For a file in a store, give its path below the store's mount point, not its URL"
              : "";
      throw invalid("The path is not absolute; it must start with /" + remedy, shorten(path));
    }
    // Each char is at most 3 bytes of UTF-8, so the exact count is needed only in the doubtful
    // range.
    if (path.length() > MAX_PATH_BYTES
        || (path.length() > MAX_PATH_BYTES / 3 && utf8Length(path) > MAX_PATH_BYTES)) {
      throw invalid("The path is longer than " + MAX_PATH_BYTES + " bytes", shorten(path));
    }
    List<String> parts = new ArrayList<>(8);
    boolean normal = true;
    for (int start = 1; start <= path.length(); ) {
      int slash = path.indexOf('/', start);
      int end = slash < 0 ? path.length() : slash;
      if (end == start) {
        normal = false;
      } else {
        String part = path.substring(start, end);
        checkComponent(part, path);
        parts.add(part);
      }
      start = end + 1;
    }
    if (parts.isEmpty()) {
      return ROOT;
    }
    char[] ends = new char[parts.size()];
    String[] names = new String[Math.min(ends.length, KEPT_NAMES)];
    for (int i = 0, end = 0; i < ends.length; i++) {
      end += 1 + parts.get(i).length();
      ends[i] = (char) end;
    }
    Arrays.setAll(names, parts::get);
    return new NamespacePath(
        normal ? path : "/" + String.join("/", parts), ends.length, ends, names);
  }

  /** Whether this name is a valid path component. */
  public static boolean isValidComponent(String name) {
    return problemOf(name) == null;
  }

  private static void checkComponent(String name, String path) {
    String problem = problemOf(name);
    if (problem != null) {
      throw invalid(problem, shorten(path));
    }
  }

  private static String problemOf(String name) {
    int length = name.length();
    if (length == 0) {
      return "A path component is empty";
    }
    if (name.charAt(0) == '.' && (length == 1 || (length == 2 && name.charAt(1) == '.'))) {
      return "The path has a component '" + name + "'; relative components are not allowed";
    }
    boolean ascii = true;
    for (int i = 0; i < length; i++) {
      char c = name.charAt(i);
      if (c == 0) {
        return "The path contains a NUL character";
      }
      if (c == '/') {
        return "A name contains a slash";
      }
      ascii &= c < 0x80;
    }
    if (ascii) {
      return length > MAX_COMPONENT_BYTES ? tooLong() : null;
    }
    try {
      int bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(name)).remaining();
      return bytes > MAX_COMPONENT_BYTES ? tooLong() : null;
    } catch (CharacterCodingException e) {
      return "The path is not valid UTF-8 (an unpaired surrogate)";
    }
  }

  private static String tooLong() {
    return "A path component is longer than " + MAX_COMPONENT_BYTES + " bytes";
  }

  private static int utf8Length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  private static String shorten(String path) {
    return path.length() <= 200 ? path : path.substring(0, 200) + "...";
  }

  private static MetadataException invalid(String text, String path) {
    return new MetadataException(ErrorCode.INVALID_PATH, text).with("path", path);
  }

  public boolean isRoot() {
    return depth == 0;
  }

  /** Number of components; 0 for the root. */
  public int depth() {
    return depth;
  }

  public String component(int index) {
    Objects.checkIndex(index, depth);
    return index < names.length ? names[index] : text.substring(ends[index - 1] + 1, ends[index]);
  }

  /** The last component; empty for the root. */
  public String name() {
    return depth == 0 ? "" : component(depth - 1);
  }

  /**
   * The directory above.
   *
   * @throws IllegalStateException for the root
   */
  public NamespacePath parent() {
    if (depth == 0) {
      throw new IllegalStateException("the root has no parent");
    }
    return ancestor(depth - 1);
  }

  /** The first `depth` components. */
  public NamespacePath ancestor(int depth) {
    if (depth == this.depth) {
      return this;
    }
    if (depth == 0) {
      return ROOT;
    }
    Objects.checkIndex(depth, this.depth);
    return new NamespacePath(text.substring(0, ends[depth - 1]), depth, ends, names);
  }

  /**
   * The child of this name.
   *
   * @throws MetadataException INVALID_PATH if the name or the resulting path breaks a rule
   */
  public NamespacePath child(String name) {
    checkComponent(name, name);
    String joined = isRoot() ? "/" + name : text + "/" + name;
    if (joined.length() > MAX_PATH_BYTES / 3 && utf8Length(joined) > MAX_PATH_BYTES) {
      throw invalid("The path is longer than " + MAX_PATH_BYTES + " bytes", shorten(joined));
    }
    char[] moreEnds = Arrays.copyOf(ends, depth + 1);
    moreEnds[depth] = (char) joined.length();
    String[] moreNames = names;
    if (depth < KEPT_NAMES) {
      moreNames = Arrays.copyOf(names, depth + 1);
      moreNames[depth] = name;
    }
    return new NamespacePath(joined, depth + 1, moreEnds, moreNames);
  }

  /** Whether this path equals the other one, or is its ancestor. */
  public boolean isPrefixOf(NamespacePath other) {
    return other.depth >= depth
        && other.text.startsWith(text)
        && (isRoot()
            || other.text.length() == text.length()
            || other.text.charAt(text.length()) == '/');
  }

  /** The deepest path that is at or above both paths. */
  public NamespacePath commonAncestor(NamespacePath other) {
    int same = commonLength(other);
    int shared = 0;
    while (shared < Math.min(depth, other.depth)
        && ends[shared] <= same
        && ends[shared] == other.ends[shared]) {
      shared++;
    }
    return ancestor(shared);
  }

  private int commonLength(NamespacePath other) {
    int common = Math.min(text.length(), other.text.length());
    int at = 0;
    while (at < common && text.charAt(at) == other.text.charAt(at)) {
      at++;
    }
    return at;
  }

  /** Returns the part below an ancestor, without a leading slash; empty if the paths are equal. */
  public String relativeTo(NamespacePath ancestor) {
    if (!ancestor.isPrefixOf(this)) {
      throw new IllegalArgumentException(ancestor + " is not above " + this);
    }
    if (ancestor.depth == depth) {
      return "";
    }
    return text.substring(ancestor.isRoot() ? 1 : ancestor.text.length() + 1);
  }

  /** This path with the prefix `from` replaced by `to`. */
  public NamespacePath moved(NamespacePath from, NamespacePath to) {
    String rest = relativeTo(from);
    if (rest.isEmpty()) {
      return to;
    }
    return of(to.isRoot() ? "/" + rest : to.text + "/" + rest);
  }

  @Override
  public int compareTo(NamespacePath other) {
    return compare(text, text.length(), other.text, other.text.length());
  }

  /** Compares the first characters of two texts as paths: a slash is lower than any character. */
  public static int compare(String left, int leftLength, String right, int rightLength) {
    for (int i = 0; i < Math.min(leftLength, rightLength); i++) {
      char a = left.charAt(i);
      char b = right.charAt(i);
      if (a != b) {
        return a == '/' ? -1 : b == '/' ? 1 : compareChars(a, b);
      }
    }
    return leftLength - rightLength;
  }

  /** UTF-16 puts surrogates below U+E000..U+FFFF; UTF-8 puts them above. */
  private static int compareChars(char a, char b) {
    boolean aHigh = Character.isSurrogate(a);
    return aHigh == Character.isSurrogate(b) ? a - b : aHigh ? 1 : -1;
  }

  /** Compares two names in unsigned UTF-8 bytes, without encoding them. */
  public static int compareNames(String left, String right) {
    int common = Math.min(left.length(), right.length());
    for (int i = 0; i < common; i++) {
      char a = left.charAt(i);
      char b = right.charAt(i);
      if (a != b) {
        return compareChars(a, b);
      }
    }
    return left.length() - right.length();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof NamespacePath path && text.equals(path.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /** The path as text, for example `/a/b`. */
  @Override
  public String toString() {
    return text;
  }
}
