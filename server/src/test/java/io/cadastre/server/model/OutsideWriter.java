package io.cadastre.server.model;

import io.cadastre.server.model.FreshnessOracle.StoreChange;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.UfsPath;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Another program that deletes, recreates, replaces and swaps the entries of a {@link SharedStore},
 * always under the same few names. Its events are late, and some are lost. Used by one thread.
 */
final class OutsideWriter {
  private static final int PERCENT_OF_LOST_EVENTS = 5;

  private record Unreported(StoreChange change, Map<String, Scope> events) {}

  private final SharedStore store;
  private final Dice dice;
  private final Runnable pause;
  private final Deque<Unreported> unreported = new ArrayDeque<>();
  private int events;

  /**
   * @param pause runs between the steps of one action
   */
  OutsideWriter(SharedStore store, Dice dice, Runnable pause) {
    this.store = store;
    this.dice = dice;
    this.pause = pause;
  }

  /** Performs one random action. */
  void act() {
    String file = store.paths.file();
    String directory = store.paths.directory();
    switch (dice.below(12)) {
      case 0, 1 -> write(file);
      case 2 -> remove(file);
      case 3 -> inTurn(() -> remove(file), () -> write(file));
      case 4, 5 -> inTurn(() -> write(file), () -> remove(file));
      case 6 -> remove(directory);
      case 7, 8 -> inTurn(() -> remove(directory), () -> fill(directory));
      case 9 -> swap(dice.chance(70) ? directory : file);
      case 10 -> fill(directory);
      default -> changeType(directory);
    }
  }

  /** Creates a file that is absent, or else removes it. */
  void toggle(String file) {
    if (store.value(file).isAbsent()) {
      write(file);
    } else {
      remove(file);
    }
  }

  private void inTurn(Runnable first, Runnable second) {
    first.run();
    pause.run();
    second.run();
  }

  /** Writes a directory as a job does, with {@code _SUCCESS} last. */
  private void fill(String directory) {
    if (store.value(directory).isFile()) {
      remove(directory);
    }
    for (String child : TablePaths.directories(directory)) {
      if (dice.chance(40)) {
        fill(child);
      }
    }
    for (String file : TablePaths.files(directory)) {
      if (file.endsWith(TablePaths.SUCCESS) || dice.chance(60)) {
        write(file);
        if (dice.chance(30)) {
          pause.run();
        }
      }
    }
  }

  private void changeType(String path) {
    if (store.value(path).isDirectory() && dice.chance(50)) {
      inTurn(() -> remove(path), () -> write(path));
    } else {
      fill(path);
    }
  }

  private void swap(String path) {
    List<String> others = TablePaths.alternatives(path);
    if (!others.isEmpty()) {
      inTurn(() -> move(path, dice.from(others)), () -> move(dice.from(others), path));
    }
  }

  private void write(String path) {
    if (store.canCreate(path) && !store.value(path).isDirectory()) {
      change("write", List.of(path), () -> store.write(path));
    }
  }

  private void remove(String path) {
    if (!store.value(path).isAbsent()) {
      change("remove", List.of(path), () -> store.memory.remove(path));
    }
  }

  private void move(String source, String destination) {
    if (!store.value(source).isAbsent() && store.canCreate(destination)) {
      change("move", List.of(source, destination), () -> store.memory.move(source, destination));
    }
  }

  private void change(String verb, List<String> paths, Runnable action) {
    Map<String, Scope> scopes = new TreeMap<>();
    paths.forEach(path -> scopes.put(path, scope(path)));
    StoreChange change = store.change("outside " + verb + " " + paths, action);
    paths.stream()
        .filter(path -> scope(path) == Scope.SUBTREE)
        .forEach(path -> scopes.put(path, Scope.SUBTREE));
    if (store.hasEvents && !dice.chance(PERCENT_OF_LOST_EVENTS)) {
      unreported.add(new Unreported(change, store.bucket ? keyEvents(change) : scopes));
    }
    if (dice.chance(70)) {
      report();
    }
  }

  /** A file system reports a directory once, with everything below it. */
  private Scope scope(String path) {
    return store.value(path).isDirectory() ? Scope.SUBTREE : Scope.ENTRY;
  }

  /** A bucket reports each key. A directory has a key only while it is empty. */
  private static Map<String, Scope> keyEvents(StoreChange change) {
    Set<String> changed = change.values().keySet();
    Map<String, Scope> scopes = new TreeMap<>();
    change
        .values()
        .forEach((path, value) -> {
          if (value.isFile()
              || changed.stream().noneMatch(other -> UfsPath.parent(other).equals(path))) {
            scopes.put(path, value.isAbsent() ? Scope.REMOVED : Scope.ENTRY);
          }
        });
    return scopes;
  }

  /** Sends the events that are still waiting. */
  void report() {
    while (!unreported.isEmpty()) {
      Unreported next = unreported.remove();
      next.events()
          .forEach((path, scope) ->
              store
                  .memory
                  .events()
                  .changed(
                      path,
                      scope,
                      store.bucket && !next.change().values().get(path).isDirectory()));
      events += next.events().size();
      store.reported(next.change(), events);
    }
  }
}
