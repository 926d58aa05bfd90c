package io.cadastre.stores.permissions;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws users, trees and calls from a seed. About half of the calls are allowed. */
final class Generator {
  /** Matches the name of any entry. */
  static final Pattern NAME = Pattern.compile("\\bn\\d+\\b");

  /** Numbers that have no name on usual hosts. */
  private static final List<String> USERS = List.of("40001", "40002", "40003", "40004");

  private static final List<String> GROUPS = List.of("50001", "50002", "50003", "50004");
  private static final int INITIAL_ENTRIES = 20;
  private static final int SETUID = 04000;
  private static final int SETGID = 02000;

  private final SplittableRandom random;
  private final boolean hasSetIdBits;
  private final User superuser;
  private final List<User> users = new ArrayList<>();
  private final int aclPercent;
  private int names;

  Generator(long seed, Store store) {
    random = new SplittableRandom(seed);
    hasSetIdBits = store.kind() == Store.Kind.LOCAL;
    superuser = store.superuser();
    aclPercent = pick(List.of(0, 30, 60));
    for (String name : USERS) {
      Stream<String> groups = Stream.generate(() -> pick(GROUPS)).limit(random.nextInt(1, 4));
      users.add(new User(name, groups.distinct().toList()));
    }
  }

  boolean percent(int chance) {
    return random.nextInt(100) < chance;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  Tree tree() {
    Tree tree = new Tree(new TreeMap<>());
    tree.entries().put(Tree.ROOT, entry(true).withAcl(0777, Entry.baseAcl(0777, "")));
    for (int i = 0; i < INITIAL_ENTRIES; i++) {
      tree.entries().put(newPath(tree), entry(percent(60)));
    }
    return tree;
  }

  Entry entry(boolean isDirectory) {
    int mode = permissions() | specialBits(isDirectory);
    String acl = Entry.baseAcl(mode, percent(aclPercent) ? extendedEntries() : "");
    if (isDirectory && percent(aclPercent)) {
      String defaults = Entry.baseAcl(permissions(), percent(80) ? extendedEntries() : "");
      acl += ("," + defaults).replace(",", ",default:");
    }
    return new Entry(isDirectory, pick(USERS), pick(GROUPS), mode, acl, time());
  }

  /** What an outside chmod, setfacl or chown leaves. */
  Entry changed(Entry old) {
    Entry drawn = entry(old.isDirectory());
    Entry owned = percent(25) ? drawn : old;
    // A change of only the named entries leaves the whole status as it was.
    boolean aclOnly = aclPercent > 0 && percent(40);
    return new Entry(
        old.isDirectory(),
        owned.owner(),
        owned.group(),
        aclOnly ? old.mode() : drawn.mode(),
        aclOnly ? Entry.baseAcl(old.mode(), extendedEntries()) : drawn.acl(),
        old.mtimeMillis());
  }

  private int permissions() {
    return (rights(90) << 6) | (rights(65) << 3) | rights(55);
  }

  private int rights(int fullPercent) {
    if (percent(fullPercent)) {
      return 7;
    }
    return percent(40) ? 5 : random.nextInt(8);
  }

  private int specialBits(boolean isDirectory) {
    return (isDirectory && percent(20) ? Entry.STICKY : 0)
        | (hasSetIdBits && percent(20) ? SETGID : 0)
        | (hasSetIdBits && percent(5) ? SETUID : 0);
  }

  private String extendedEntries() {
    List<String> entries = new ArrayList<>();
    USERS.stream().filter(user -> percent(25)).forEach(user -> entries.add("user:" + user));
    entries.add("group:");
    GROUPS.stream().filter(group -> percent(25)).forEach(group -> entries.add("group:" + group));
    return entries.stream()
        .map(entry -> entry + ":" + Entry.rights(rights(45)))
        .collect(Collectors.joining(","));
  }

  private long time() {
    return random.nextInt(Entry.MIN_MTIME_MILLIS, Entry.MAX_MTIME_MILLIS);
  }

  String existingPath(Tree tree) {
    return pick(tree.paths(path -> true));
  }

  private String newPath(Tree tree) {
    return below(pick(tree.paths(tree::isDirectory)));
  }

  private String below(String path) {
    return path + "/n" + ++names;
  }

  /** Mostly an entry of the wanted type, and sometimes any other path. Never the root. */
  private String target(Tree tree, boolean isDirectory) {
    List<String> fitting =
        tree.paths(path -> !path.equals(Tree.ROOT) && tree.isDirectory(path) == isDirectory);
    return fitting.isEmpty() || percent(5) ? below(existingPath(tree)) : pick(fitting);
  }

  Call call(Tree tree) {
    Operation operation = pick(List.of(Operation.values()));
    String path = path(operation, tree);
    return new Call(user(tree, path), operation, path, argument(operation, tree, path));
  }

  private User user(Tree tree, String path) {
    if (percent(4)) {
      return superuser;
    }
    String name = tree.exists(path) && percent(25) ? tree.at(path).owner() : pick(USERS);
    return USERS.contains(name) ? users.get(USERS.indexOf(name)) : superuser;
  }

  private String path(Operation operation, Tree tree) {
    return switch (operation) {
      case STAT, LIST, LIST_RECURSIVE, COUNT, CHMOD, CHOWN, CHGRP, SET_TIMES ->
          percent(5) ? Tree.ROOT : target(tree, percent(70));
      case MKDIR, CREATE -> percent(90) ? newPath(tree) : target(tree, percent(50));
      case MKDIRS, CREATE_WITH_PARENTS ->
          percent(90) ? deeper(newPath(tree)) : target(tree, percent(50));
      case OVERWRITE -> target(tree, percent(5));
      case DELETE, RENAME, REPLACE -> target(tree, percent(40));
      case DELETE_RECURSIVE, DELETE_UNCHECKED -> target(tree, percent(90));
    };
  }

  private String deeper(String path) {
    return percent(40) ? path : deeper(below(path));
  }

  private String argument(Operation operation, Tree tree, String path) {
    return switch (operation) {
      case MKDIR, MKDIRS ->
          percent(50) ? "" : octal(permissions() | (percent(10) ? Entry.STICKY : 0));
      case CREATE, CREATE_WITH_PARENTS, OVERWRITE -> percent(50) ? "" : octal(permissions());
      case RENAME -> destination(tree, path, 10);
      case REPLACE -> destination(tree, path, 90);
      case CHMOD -> octal(permissions() | specialBits(tree.isDirectory(path)));
      case CHOWN -> tree.exists(path) && percent(50) ? tree.at(path).owner() : pick(USERS);
      case CHGRP -> pick(GROUPS);
      case SET_TIMES -> String.valueOf(time());
      default -> "";
    };
  }

  private String destination(Tree tree, String source, int existingPercent) {
    String path = percent(existingPercent) ? target(tree, tree.isDirectory(source)) : newPath(tree);
    return Tree.isWithin(path, source) ? below(Tree.parent(source)) : path;
  }

  private static String octal(int mode) {
    return String.format(Locale.ROOT, "%04o", mode);
  }
}
