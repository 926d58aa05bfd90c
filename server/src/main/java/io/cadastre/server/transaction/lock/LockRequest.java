package io.cadastre.server.transaction.lock;

import io.cadastre.core.path.NamespacePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The locks that an operation needs: sorted, distinct keys, each shared or exclusive. Immutable. A
 * key is a path, or the name of another resource such as the mount table; names and paths never
 * collide. When two requests are merged, exclusive wins.
 *
 * <p>Names sort first, and then paths in the order of {@link NamespacePath}, ancestors before
 * descendants. The order makes requests comparable and readable. Safety does not depend on it,
 * because a request is granted as a whole.
 */
public final class LockRequest {
  /** How a key is held. */
  public enum Mode {
    SHARED,
    EXCLUSIVE
  }

  /** Sorts before every path (a slash is greater), and no path starts with it. */
  private static final String NAME_PREFIX = "!";

  private static final LockKey ROOT = LockKey.of(NamespacePath.ROOT.toString());

  private final LockKey[] keys;
  private final boolean[] exclusive;
  private final int hash;

  private LockRequest(LockKey[] keys, boolean[] exclusive) {
    this.keys = keys;
    this.exclusive = exclusive;
    this.hash = 31 * Arrays.hashCode(keys) + Arrays.hashCode(exclusive);
  }

  /** Locks the path exclusively and its ancestors shared, to change the path's entry. */
  public static LockRequest forWrite(NamespacePath path) {
    return chain(path, Mode.EXCLUSIVE);
  }

  /**
   * Locks several entries of one directory exclusively, and the directory and its ancestors shared.
   *
   * @param names at least one, in ascending order of unsigned UTF-8 bytes
   */
  public static LockRequest forWrites(NamespacePath directory, List<String> names) {
    LockKey[] above = chain(directory, Mode.SHARED).keys;
    LockKey[] keys = Arrays.copyOf(above, above.length + names.size());
    boolean[] exclusive = new boolean[keys.length];
    String prefix = directory.isRoot() ? "/" : directory + "/";
    for (int i = above.length; i < keys.length; i++) {
      String text = prefix.concat(names.get(i - above.length));
      keys[i] = above[above.length - 1].extendedTo(text, text.length());
      exclusive[i] = true;
    }
    return new LockRequest(keys, exclusive);
  }

  /** Locks each of these paths as {@link #forWrite} does. There must be at least one. */
  public static LockRequest forWrites(List<NamespacePath> paths) {
    return chains(paths, Mode.EXCLUSIVE);
  }

  /** For a rename: both paths exclusive, all ancestors of both shared. */
  public static LockRequest forWrites(NamespacePath one, NamespacePath other) {
    return forWrite(one).and(forWrite(other));
  }

  /** Locks the path and its ancestors shared, so that they cannot change. */
  public static LockRequest forRead(NamespacePath path) {
    return chain(path, Mode.SHARED);
  }

  /** Locks a resource that is not a path, exclusively. */
  public static LockRequest nameLock(String name) {
    return nameLock(name, Mode.EXCLUSIVE);
  }

  /** Locks a resource that is not a path. */
  public static LockRequest nameLock(String name, Mode mode) {
    return new LockRequest(
        new LockKey[] {LockKey.of(nameKey(name))}, new boolean[] {mode == Mode.EXCLUSIVE});
  }

  /** Adds shared locks on many paths and their ancestors. */
  public LockRequest withAllShared(List<NamespacePath> paths) {
    return paths.isEmpty() ? this : and(chains(paths, Mode.SHARED));
  }

  /** Adds shared locks on a path and its ancestors. */
  public LockRequest withShared(NamespacePath path) {
    return and(forRead(path));
  }

  /** Merges two requests. A key is exclusive if either request needs it exclusively. */
  public LockRequest and(LockRequest other) {
    LockKey[] mergedKeys = new LockKey[keys.length + other.keys.length];
    boolean[] mergedModes = new boolean[mergedKeys.length];
    int left = 0;
    int right = 0;
    int count = 0;
    while (left < keys.length || right < other.keys.length) {
      int order =
          left == keys.length
              ? 1
              : right == other.keys.length ? -1 : keys[left].compareTo(other.keys[right]);
      mergedKeys[count] = order <= 0 ? keys[left] : other.keys[right];
      if (order <= 0) {
        mergedModes[count] |= exclusive[left++];
      }
      if (order >= 0) {
        mergedModes[count] |= other.exclusive[right++];
      }
      count++;
    }
    return new LockRequest(Arrays.copyOf(mergedKeys, count), Arrays.copyOf(mergedModes, count));
  }

  private static LockRequest chain(NamespacePath path, Mode last) {
    LockKey[] keys = new LockKey[path.depth() + 1];
    keys[0] = ROOT;
    extend(keys, 0, path);
    boolean[] exclusive = new boolean[keys.length];
    exclusive[path.depth()] = last == Mode.EXCLUSIVE;
    return new LockRequest(keys, exclusive);
  }

  /** Fills in the path's keys below a depth. The index of a key is its depth. */
  private static void extend(LockKey[] chain, int known, NamespacePath path) {
    int end = 0;
    for (int depth = 1; depth <= path.depth(); depth++) {
      end += 1 + path.component(depth - 1).length();
      if (depth > known) {
        chain[depth] = chain[depth - 1].extendedTo(path.toString(), end);
      }
    }
  }

  /** In sorted order, a path adds only the keys that it does not share with the one before. */
  private static LockRequest chains(List<NamespacePath> paths, Mode last) {
    LockKey[] chain =
        new LockKey[paths.stream().mapToInt(NamespacePath::depth).max().orElse(0) + 1];
    chain[0] = ROOT;
    List<LockKey> keys = new ArrayList<>(List.of(ROOT));
    BitSet ends = new BitSet();
    NamespacePath previous = NamespacePath.ROOT;
    for (NamespacePath path : paths.stream().sorted().toList()) {
      int shared = path.commonAncestor(previous).depth();
      extend(chain, shared, path);
      keys.addAll(Arrays.asList(chain).subList(shared + 1, path.depth() + 1));
      ends.set(keys.size() - 1);
      previous = path;
    }
    boolean[] exclusive = new boolean[keys.size()];
    ends.stream().forEach(index -> exclusive[index] = last == Mode.EXCLUSIVE);
    return new LockRequest(keys.toArray(LockKey[]::new), exclusive);
  }

  private static String nameKey(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("a name lock needs a name");
    }
    return NAME_PREFIX + name;
  }

  /** Number of keys. */
  public int size() {
    return keys.length;
  }

  /** Whether this locks the path itself in this mode. An exclusive lock includes a shared one. */
  public boolean covers(NamespacePath path, Mode mode) {
    int at = Arrays.binarySearch(keys, LockKey.of(path.toString()));
    return at >= 0 && (mode == Mode.SHARED || exclusive[at]);
  }

  /** The paths that this locks exclusively, and that are at, above or below a path. */
  public List<NamespacePath> exclusiveAround(NamespacePath path) {
    String text = path.toString();
    List<NamespacePath> paths = new ArrayList<>(0);
    for (int i = 0; i < keys.length; i++) {
      if (exclusive[i] && keys[i].sharesStartWith(text)) {
        NamespacePath locked = NamespacePath.of(keys[i].toString());
        if (path.isPrefixOf(locked) || locked.isPrefixOf(path)) {
          paths.add(locked);
        }
      }
    }
    return paths;
  }

  /** The key at this position: a path, or {@code !} and a name. */
  LockKey key(int index) {
    return keys[index];
  }

  boolean isExclusive(int index) {
    return exclusive[index];
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LockRequest request
        && Arrays.equals(keys, request.keys)
        && Arrays.equals(exclusive, request.exclusive);
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /** For example `[/ S, /a S, /a/b X]`. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("[");
    for (int i = 0; i < keys.length; i++) {
      text.append(i == 0 ? "" : ", ").append(keys[i]).append(exclusive[i] ? " X" : " S");
    }
    return text.append(']').toString();
  }

  /** Whether the two cannot be held at the same time. */
  public boolean excludes(LockRequest other) {
    for (int i = 0; i < keys.length; i++) {
      int j = Arrays.binarySearch(other.keys, keys[i]);
      if (j >= 0 && (exclusive[i] || other.exclusive[j])) {
        return true;
      }
    }
    return false;
  }
}
