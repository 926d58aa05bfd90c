package io.cadastre.stores.commands;

import io.cadastre.core.testing.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The state of a {@link Lake}, by relative path.
 *
 * @param entries the contents of a file, {@link #DIRECTORY}, or {@link #LINK} and a link's target
 * @param inodes the inode number of each entry
 * @param changeTimes of each file, which any change of its permissions advances
 * @param rights who may read or write each file, as the kernel decides; empty if it was not checked
 */
record Snapshot(
    SortedMap<String, String> entries,
    Map<String, Object> inodes,
    Map<String, Object> changeTimes,
    Map<String, Set<String>> rights) {
  static final String DIRECTORY = "/";
  static final String LINK = "-> ";

  static final List<Integer> USERS = List.of(70001, 70002, 70003, 70004);
  static final List<Integer> GROUPS = List.of(70101, 70102, 70103);

  /** The groups of each user. The last one is in the group that the test's own new files get. */
  private static final List<String> MEMBERSHIPS = List.of("70101", "70102", "70101,70103", "0");

  /** Only root can give files away and act as other users. */
  static final boolean CHECKS_RIGHTS =
      System.getProperty("user.name").equals("root") && Tool.SETPRIV.isInstalled();

  static Snapshot of(Path root) throws IOException {
    SortedMap<String, String> entries = new TreeMap<>();
    Map<String, Object> inodes = new HashMap<>();
    Map<String, Object> changeTimes = new HashMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.skip(1).toList()) {
        String name = root.relativize(path).toString();
        entries.put(name, describe(path));
        inodes.put(name, Files.getAttribute(path, "unix:ino", LinkOption.NOFOLLOW_LINKS));
        if (Files.isRegularFile(path)) {
          changeTimes.put(name, Files.getAttribute(path, "unix:ctime"));
        }
      }
    }
    return new Snapshot(entries, inodes, changeTimes, Map.of());
  }

  /** Adds the rights, which take several processes to find, unless no file has changed. */
  Snapshot withRights(Path root, Snapshot earlier) throws IOException, InterruptedException {
    boolean known =
        !earlier.rights.isEmpty()
            && inodes.equals(earlier.inodes)
            && changeTimes.equals(earlier.changeTimes);
    return new Snapshot(
        entries, inodes, changeTimes, known || !CHECKS_RIGHTS ? earlier.rights : rights(root));
  }

  private static String describe(Path path) throws IOException {
    if (Files.isSymbolicLink(path)) {
      return LINK + Files.readSymbolicLink(path);
    }
    return Files.isDirectory(path) ? DIRECTORY : Files.readString(path);
  }

  /** A link to a file has that file's rights. */
  private static Map<String, Set<String>> rights(Path root)
      throws IOException, InterruptedException {
    Map<String, Set<String>> rights = new HashMap<>();
    for (int i = 0; i < USERS.size(); i++) {
      String user = USERS.get(i).toString();
      List<String> words = new ArrayList<>();
      words.addAll(List.of("setpriv", "--reuid", user, "--regid", user));
      words.addAll(List.of("--groups", MEMBERSHIPS.get(i), "find", ".", "-xtype", "f", "("));
      words.addAll(List.of("-printf", "%P\\n", ",", "-readable", "-printf", "%P reads\\n"));
      words.addAll(List.of(",", "-writable", "-printf", "%P writes\\n", ")"));
      // It also reports links that form a loop, and then fails.
      for (String line : Programs.run(root, words).output().lines().toList()) {
        String[] fields = line.split(" ", -1);
        Set<String> granted = rights.computeIfAbsent(fields[0], path -> new TreeSet<>());
        if (fields.length == 2) {
          granted.add(user + " " + fields[1]);
        }
      }
    }
    return rights;
  }

  boolean isFile(String path) {
    return entries.containsKey(path) && !isDirectory(path) && !isLink(path);
  }

  boolean isDirectory(String path) {
    return DIRECTORY.equals(entries.get(path));
  }

  boolean isLink(String path) {
    return entries.getOrDefault(path, "").startsWith(LINK);
  }

  List<String> files() {
    return entries.keySet().stream().filter(this::isFile).toList();
  }

  Set<String> contents() {
    return new TreeSet<>(files().stream().map(entries::get).toList());
  }
}
