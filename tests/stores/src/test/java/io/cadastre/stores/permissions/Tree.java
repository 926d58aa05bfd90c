package io.cadastre.stores.permissions;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The entries of a tree by path, such as "./n1/n2". No name occurs twice. */
record Tree(SortedMap<String, Entry> entries) {
  static final String ROOT = ".";

  static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  static boolean isWithin(String path, String top) {
    return path.equals(top) || path.startsWith(top + "/");
  }

  boolean exists(String path) {
    return entries.containsKey(path);
  }

  boolean isDirectory(String path) {
    return exists(path) && at(path).isDirectory();
  }

  Entry at(String path) {
    return entries.get(path);
  }

  List<String> paths(Predicate<String> wanted) {
    return entries.keySet().stream().filter(wanted).toList();
  }

  List<String> children(String directory) {
    return paths(path -> parent(path).equals(directory));
  }

  List<String> subtree(String top) {
    return paths(path -> isWithin(path, top));
  }

  Tree only(Predicate<String> wanted) {
    SortedMap<String, Entry> kept = new TreeMap<>(entries);
    kept.keySet().removeIf(wanted.negate());
    return new Tree(kept);
  }

  /** What a read must return, if it is allowed. */
  String result(Call read) {
    String top = read.path();
    List<String> subtree = subtree(top);
    if (read.operation() == Operation.COUNT) {
      long directories = subtree.stream().filter(this::isDirectory).count();
      return count(directories, subtree.size() - directories);
    }
    if (read.operation() == Operation.STAT || !isDirectory(top)) {
      return only(top::equals).statuses();
    }
    List<String> listed =
        read.operation() == Operation.LIST ? children(top) : subtree.subList(1, subtree.size());
    return only(listed::contains).statuses();
  }

  static String count(long directories, long files) {
    return directories + " directories, " + files + " files";
  }

  String statuses() {
    return entries.entrySet().stream()
        .map(entry -> entry.getKey() + " " + entry.getValue().status())
        .collect(Collectors.joining("; "));
  }

  @Override
  public String toString() {
    return entries.entrySet().stream()
        .map(entry -> "    " + entry.getKey() + " " + entry.getValue() + "\n")
        .collect(Collectors.joining());
  }
}
