package io.cadastre.stores.differential;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The contents of a store below one root. A path is relative, and the root is the empty path.
 *
 * @param entries by key: the path, followed by a slash for a directory. A bucket can hold both.
 */
record Tree(SortedMap<String, Entry> entries) {
  /**
   * A file or a directory.
   *
   * @param content empty for a directory
   * @param mode 0 in a store without modes
   * @param archived whether the store refuses to read or copy the file
   */
  record Entry(String content, int mode, boolean archived) {
    @Override
    public String toString() {
      return (content.isEmpty() ? "" : " \"" + content + "\"")
          + (mode == 0 ? "" : " mode " + Integer.toOctalString(mode))
          + (archived ? " archived" : "");
    }
  }

  static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  static String child(String directory, String name) {
    return directory.isEmpty() ? name : directory + "/" + name;
  }

  /** Whether a path or key is {@code top} or one of its descendants. */
  static boolean isWithin(String path, String top) {
    return top.isEmpty() || path.equals(top) || path.startsWith(top + "/");
  }

  boolean isFile(String path) {
    return entries.containsKey(path);
  }

  boolean isDirectory(String path) {
    return path.isEmpty() || entries.containsKey(path + "/");
  }

  boolean exists(String path) {
    return isFile(path) || isDirectory(path);
  }

  boolean isBelowFile(String path) {
    return !path.isEmpty() && (isFile(parent(path)) || isBelowFile(parent(path)));
  }

  boolean hasChildren(String directory) {
    return within(directory).entries.size() > 1;
  }

  boolean hasArchivedFile() {
    return entries.values().stream().anyMatch(Entry::archived);
  }

  List<String> files() {
    return entries.keySet().stream().filter(key -> !key.endsWith("/")).toList();
  }

  /** All except the root, parents first. */
  List<String> directories() {
    return entries.keySet().stream().filter(key -> key.endsWith("/")).map(Tree::parent).toList();
  }

  /** All except the root, parents first. */
  List<String> paths() {
    return Stream.concat(directories().stream(), files().stream()).toList();
  }

  Tree within(String top) {
    return filter(key -> isWithin(key, top));
  }

  Tree without(String top) {
    return filter(key -> !isWithin(key, top));
  }

  /** The entries that the other tree lacks, or has with other values. */
  Tree minus(Tree other) {
    return filter(key -> !entries.get(key).equals(other.entries.get(key)));
  }

  /** The result of a rename that replaces its destination. */
  Tree moved(String source, String destination) {
    SortedMap<String, Entry> result = new TreeMap<>(without(source).without(destination).entries);
    within(source)
        .entries
        .forEach((key, entry) -> result.put(destination + key.substring(source.length()), entry));
    return new Tree(result);
  }

  private Tree filter(Predicate<String> keeps) {
    SortedMap<String, Entry> kept = new TreeMap<>(entries);
    kept.keySet().removeIf(keeps.negate());
    return new Tree(kept);
  }

  @Override
  public String toString() {
    return entries.keySet().stream().map(key -> key + entries.get(key)).toList().toString();
  }
}
