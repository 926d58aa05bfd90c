package io.cadastre.core.path;

import io.cadastre.core.error.MetadataException;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects entries below a directory, with one {@link NamePattern} for each level. Level 0 has the
 * directory's own entries. Clients translate their own dialects into a pattern that matches at
 * least the same paths, and filter the result themselves. Immutable.
 */
public final class PathPattern {
  /** The last component may be this one. It matches everything at and below its level. */
  public static final String SUBTREE = "**";

  /** Bounds the memory of a pattern, which holds a copy of a component for each alternative. */
  private static final int MAX_EXPANDED_CHARS = 1 << 20;

  private static final int MAX_CHARS = NamespacePath.MAX_PATH_BYTES;

  private final String text;
  private final boolean belowMatches;
  private final boolean endsInSubtree;
  private final List<NamePattern> names = new ArrayList<>();

  /**
   * @param belowMatches whether everything below a matching directory is selected too
   * @throws MetadataException INVALID_ARGUMENT
   */
  public PathPattern(String text, boolean belowMatches) {
    if (text.length() > MAX_CHARS) {
      throw invalid("it is longer than " + MAX_CHARS + " characters");
    }
    List<String> components = List.of(text.split("/", -1));
    this.text = text;
    this.belowMatches = belowMatches;
    this.endsInSubtree = components.get(components.size() - 1).equals(SUBTREE);
    long expanded = 0;
    for (String component : components.subList(0, components.size() - (endsInSubtree ? 1 : 0))) {
      names.add(parse(component));
      expanded += (long) component.length() * names.get(names.size() - 1).alternatives();
      if (expanded > MAX_EXPANDED_CHARS) {
        throw invalid("it has too many alternatives");
      }
    }
  }

  private static NamePattern parse(String component) {
    if (component.isEmpty()) {
      throw invalid("expected a relative path without empty components, such as */*.csv");
    }
    if (component.equals(SUBTREE)) {
      throw invalid("only the last component can be " + SUBTREE);
    }
    try {
      return NamePattern.of(component);
    } catch (IllegalArgumentException e) {
      throw invalid(e.getMessage());
    }
  }

  private static MetadataException invalid(String reason) {
    return MetadataException.invalid("pattern", reason);
  }

  public String text() {
    return text;
  }

  public boolean belowMatches() {
    return belowMatches;
  }

  /** Whether the text ends with {@link #SUBTREE}. */
  public boolean endsInSubtree() {
    return endsInSubtree;
  }

  /** Whether any entry of this level can be selected. */
  public boolean reaches(int level) {
    return level < names.size() || endsInSubtree || belowMatches;
  }

  /** Whether all entries at and below this level are selected, if their directory is. */
  public boolean selectsAllFrom(int level) {
    return level >= names.size() && reaches(level);
  }

  /** The pattern of a level that it {@link #reaches}. */
  public NamePattern at(int level) {
    return level < names.size() ? names.get(level) : NamePattern.ANY;
  }

  /** Whether everything below a directory is selected. */
  public boolean selectsAllBelow(NamespacePath top, NamespacePath directory) {
    boolean selected = selectsAllFrom(directory.depth() - top.depth());
    for (int level = 0; selected && level < names.size(); level++) {
      selected = names.get(level).matches(directory.component(top.depth() + level));
    }
    return selected;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PathPattern that
        && text.equals(that.text)
        && belowMatches == that.belowMatches;
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
