package io.cadastre.server.model;

import io.cadastre.ufs.spi.UfsPath;
import java.util.ArrayList;
import java.util.List;

/**
 * The paths of a {@link SharedStore}: tables, their partitions, and one more level. All directories
 * of one depth have the same names in them, so a rename within one depth makes no new path. Most
 * draws are near one partition, so that readers and writers meet.
 */
final class TablePaths {
  static final String SUCCESS = "_SUCCESS";

  /** By depth. The keys of "p" sort after those of "p-1", although the name sorts before it. */
  private static final List<List<String>> DIRECTORIES =
      List.of(List.of("t", "u", "v"), List.of("p", "p-1", "q"), List.of("s"), List.of());

  private static final List<List<String>> FILES =
      List.of(List.of("f"), List.of("f", SUCCESS), List.of("f", "g", SUCCESS), List.of("f"));

  /** Every path, including the root, with parents before their children. */
  static final List<String> ALL = all();

  private final Dice dice;
  private final String hot;

  TablePaths(Dice dice) {
    this.dice = dice;
    this.hot = dice.from(DIRECTORIES.get(0)) + "/" + dice.from(DIRECTORIES.get(1));
  }

  private static List<String> all() {
    List<String> paths = new ArrayList<>(List.of("", Scenario.KEPT));
    collect("", paths);
    return List.copyOf(paths);
  }

  private static void collect(String directory, List<String> paths) {
    paths.addAll(files(directory));
    for (String child : directories(directory)) {
      paths.add(child);
      collect(child, paths);
    }
  }

  private static int depth(String path) {
    return path.isEmpty() ? 0 : path.split("/", -1).length;
  }

  /** The paths in a directory that are meant for files. */
  static List<String> files(String directory) {
    return FILES.get(depth(directory)).stream()
        .map(name -> UfsPath.child(directory, name))
        .toList();
  }

  /** The paths in a directory that are meant for directories. A file sometimes takes one. */
  static List<String> directories(String directory) {
    return DIRECTORIES.get(depth(directory)).stream()
        .map(name -> UfsPath.child(directory, name))
        .toList();
  }

  /** A path and all paths below it. */
  static List<String> subtree(String top) {
    return ALL.stream().filter(path -> UfsPath.isPrefix(top, path)).toList();
  }

  /** A path and the paths directly below it. */
  static List<String> withChildren(String top) {
    return subtree(top).stream().filter(path -> depth(path) <= depth(top) + 1).toList();
  }

  /** The other paths to which an entry can be renamed. */
  static List<String> alternatives(String path) {
    boolean file = isForFile(path);
    return ALL.stream()
        .filter(other -> depth(other) == depth(path) && !other.equals(Scenario.KEPT))
        .filter(other -> isForFile(other) == file && !other.equals(path))
        .toList();
  }

  private static boolean isForFile(String path) {
    return files(UfsPath.parent(path)).contains(path);
  }

  /** A path for a directory, other than the root. */
  String directory() {
    String partition = dice.chance(70) ? hot : dice.from(directories(dice.from(directories(""))));
    return dice.chance(30)
        ? UfsPath.parent(partition)
        : dice.chance(85) ? partition : dice.from(directories(partition));
  }

  /** A path for a file. */
  String file() {
    return dice.from(files(dice.chance(3) ? "" : dice.chance(50) ? hot : directory()));
  }
}
