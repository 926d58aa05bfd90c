package io.cadastre.server.transaction.lock;

import io.cadastre.core.path.NamespacePath;

/**
 * A path or a name that can be locked. Immutable. The ancestors of a path share its text, because
 * copies would need memory that is quadratic in the path's depth.
 */
final class LockKey implements Comparable<LockKey> {
  private final String text;
  private final int length;

  /** Computed here, and so outside the table's mutex. */
  private final int hash;

  private LockKey(String text, int length, int hash) {
    this.text = text;
    this.length = length;
    this.hash = hash;
  }

  static LockKey of(String text) {
    return new LockKey(text, text.length(), text.hashCode());
  }

  /** The key of the first characters of a text that begins with this key. */
  LockKey extendedTo(String longer, int end) {
    int extended = hash;
    for (int i = length; i < end; i++) {
      extended = 31 * extended + longer.charAt(i);
    }
    return new LockKey(longer, end, extended);
  }

  /** Whether this key's text begins with the other text, or the reverse. */
  boolean sharesStartWith(String other) {
    return text.regionMatches(0, other, 0, Math.min(length, other.length()));
  }

  /** Names first, and then paths in their order. */
  @Override
  public int compareTo(LockKey other) {
    boolean isPath = text.charAt(0) == '/';
    if (isPath != (other.text.charAt(0) == '/')) {
      return isPath ? 1 : -1;
    }
    return NamespacePath.compare(text, length, other.text, other.length);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LockKey key
        && length == key.length
        && text.regionMatches(0, key.text, 0, length);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    return text.substring(0, length);
  }
}
