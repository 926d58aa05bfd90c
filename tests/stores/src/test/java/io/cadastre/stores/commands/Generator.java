package io.cadastre.stores.commands;

import io.cadastre.stores.commands.Command.Operand;
import io.cadastre.stores.commands.Command.Route;
import io.cadastre.stores.commands.Command.Verb;
import io.cadastre.ufs.testing.Setfacl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/** Random trees and commands. There are few names, so that paths often collide or overlap. */
final class Generator {
  private static final List<String> DIRECTORIES = List.of("d", "e");
  private static final List<String> FILES = List.of("x", "y", "z");
  private static final List<Integer> MODES = List.of(0600, 0640, 0644, 0660, 0604, 0664, 0444);

  /** The first read of this file fails with EIO. */
  static final String FAILING_FILE = "/proc/self/mem";

  private final Random random;
  private final Lake lake;
  private int versions;

  Generator(long seed, Lake lake) {
    // The first values of neighboring seeds would be alike.
    this.random = new Random(new Random(seed).nextLong());
    this.lake = lake;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  /** Unique, so that the test can find each version of a file. */
  String contents() {
    return "version " + ++versions + ".".repeat(versions);
  }

  void fill() throws IOException {
    List<String> directories = new ArrayList<>();
    List<String> files = new ArrayList<>();
    fill(Lake.STORE, 2, directories, files);
    fill(Lake.LOCAL, 1, directories, files);
    directories.removeIf(lake::isObject);
    files.removeIf(lake::isObject);
    for (int i = 0; i < 6 && !files.isEmpty(); i++) {
      Path link = lake.root.resolve(pick(directories)).resolve(pick(FILES));
      if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
        continue;
      }
      if (chance(30)) {
        Files.createLink(link, lake.root.resolve(pick(files)));
      } else {
        Path target = lake.root.resolve(pick(chance(80) ? files : directories));
        if (!link.startsWith(target)) {
          Files.createSymbolicLink(link, link.getParent().relativize(target));
        }
      }
    }
    for (String directory : directories) {
      if (chance(35)) {
        Setfacl.set(lake.root.resolve(directory), acl("default:", "rwx"));
      }
    }
  }

  private void fill(String directory, int depth, List<String> directories, List<String> files)
      throws IOException {
    lake.createDirectory(directory);
    directories.add(directory);
    for (String name : FILES) {
      if (chance(55)) {
        files.add(directory + "/" + name);
        write(directory + "/" + name);
      }
    }
    for (String name : DIRECTORIES) {
      if (depth > 0 && chance(75)) {
        fill(directory + "/" + name, depth - 1, directories, files);
      }
    }
  }

  /** Writes a file as another program, with random permissions. */
  void write(String path) throws IOException {
    lake.write(path, contents());
    if (Snapshot.CHECKS_RIGHTS && !lake.isObject(path)) {
      Path file = lake.root.resolve(path);
      Files.setAttribute(file, "unix:uid", chance(50) ? 0 : pick(Snapshot.USERS));
      Files.setAttribute(file, "unix:gid", chance(30) ? 0 : pick(Snapshot.GROUPS));
      Files.setAttribute(file, "unix:mode", pick(MODES));
      if (chance(25)) {
        Setfacl.set(file, acl("", "rw-"));
      }
    }
  }

  private String acl(String scope, String owner) {
    List<String> rights = List.of("---", "r--", "rw-");
    return scope
        + String.join(
            "," + scope,
            "user::" + owner,
            "user:" + pick(Snapshot.USERS) + ":" + pick(rights),
            "group::" + pick(rights),
            "group:" + pick(Snapshot.GROUPS) + ":" + pick(rights),
            "mask::" + pick(List.of("r--", "rw-")),
            "other::" + pick(List.of("---", "r--")));
  }

  Command command(Snapshot state) {
    Verb verb = lake.inBucket && chance(85) ? Verb.MV : pick(List.of(Verb.values()));
    Route mount = chance(85) ? Route.MOUNT : Route.SECOND_MOUNT;
    boolean localSources = verb == Verb.PUT || (verb == Verb.CP && chance(15));
    boolean localDestination = verb == Verb.GET || (verb == Verb.CP && !localSources && chance(15));
    List<Operand> sources = new ArrayList<>();
    for (int i = chance(70) ? 1 : 2 + random.nextInt(2); i > 0; i--) {
      sources.add(source(state, verb, localSources ? Route.LOCAL : usually(mount)));
    }
    boolean several = sources.size() > 1 || sources.get(0).path().contains("*");
    Route route = localDestination ? Route.LOCAL : usually(mount);
    String destination = path(state, route, chance(several ? 92 : 25) ? state::isDirectory : null);
    if (!several && destination.equals(sources.get(0).path()) && chance(70)) {
      destination = path(state, route, absent -> false);
    }
    if (!several && state.isLink(sources.get(0).path()) && chance(40)) {
      Path link = Path.of(sources.get(0).path());
      String text = state.entries().get(link.toString()).substring(Snapshot.LINK.length());
      String target = link.resolveSibling(text).normalize().toString();
      destination = target.startsWith(Lake.STORE + "/") ? target : destination;
    }
    return new Command(
        verb,
        chance(85),
        verb == Verb.MV && !several && chance(20),
        sources,
        new Operand(route, destination, chance(state.isDirectory(destination) ? 30 : 4)));
  }

  private Route usually(Route mount) {
    return chance(95) ? mount : pick(List.of(Route.MOUNT, Route.SECOND_MOUNT));
  }

  private Operand source(Snapshot state, Verb verb, Route route) {
    if (route == Route.LOCAL && chance(8)) {
      return new Operand(route, FAILING_FILE, false);
    }
    if (route != Route.LOCAL && chance(8)) {
      String pattern = pick(List.of("*/" + pick(FILES), pick(DIRECTORIES) + "/*", "*/*/x"));
      return new Operand(route, Lake.STORE + "/" + pattern, false);
    }
    boolean directory = verb == Verb.MV && chance(25);
    String path = path(state, route, directory ? state::isDirectory : null);
    return new Operand(route, path.contains("/") ? path : path + "/" + pick(FILES), false);
  }

  /**
   * Usually an existing path. A local path is sometimes in the store's own directory.
   *
   * @param kind null for a file or a link
   */
  String path(Snapshot state, Route route, Predicate<String> kind) {
    String top = route == Route.LOCAL && (lake.inBucket || chance(60)) ? Lake.LOCAL : Lake.STORE;
    List<String> below = state.entries().keySet().stream().filter(p -> p.startsWith(top)).toList();
    List<String> wanted =
        below.stream().filter(kind != null ? kind : path -> !state.isDirectory(path)).toList();
    if (!wanted.isEmpty() && chance(88)) {
      return pick(wanted);
    }
    List<String> parents = below.stream().filter(path -> !state.isFile(path)).toList();
    return pick(parents) + "/" + pick(chance(70) ? FILES : DIRECTORIES);
  }

  Disturbance disturbance(Runnable otherWriter) {
    return chance(55)
        ? Disturbance.none()
        : new Disturbance(
            pick(List.of(Disturbance.Kind.values())),
            1 + random.nextInt(lake.inBucket ? 12 : 7),
            otherWriter);
  }
}
