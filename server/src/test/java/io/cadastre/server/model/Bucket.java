package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.client.CountOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The store of a {@link BucketRun}: flat listings, events, and renames and deletes in steps. It is
 * compared with the leader's rows directly, because a call would sync what it reads. Paths are
 * relative to the mount. Used by the run's thread.
 */
final class Bucket implements AutoCloseable {
  static final String MOUNT = "/bucket";
  private static final String NAME = "model-bucket";
  private static final String DIRECTORY = "directory";
  private static final List<String> NAMES = List.of("a", "a-b", "a0", "b", "z");
  private static final long POLL_NANOS = MILLISECONDS.toNanos(50);

  final MemoryStore store;
  private final World world;
  private final Dice dice;
  private int names;

  /** What the namespace has at a path. The content of a file is its fingerprint. */
  record Known(long id, String content) {}

  Bucket(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
    this.store =
        MemoryStore.named(NAME)
            .clock(() -> world.scheduler.now() / 1_000_000)
            .setFlat(true)
            .setDirectories(false)
            .setOwnership(false)
            .setPageEntries(dice.between(3, 8))
            .setStepEntries(dice.between(1, 5));
    world.storeFaults.reset(store);
  }

  void mount() {
    world.client.mount(
        MOUNT,
        store.uri(),
        MountOptions.DEFAULT
            .withWritable(true)
            .withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
  }

  /** A name that was never used. */
  String newName() {
    return NAMES.get(dice.below(NAMES.size())) + names++;
  }

  /** Writes files at several depths of a new top-level directory. */
  void addTable(int files, boolean announced) {
    String table = newName();
    for (int i = 0; i < files; i++) {
      String path = table;
      for (int depth = dice.below(3); depth > 0; depth--) {
        path += "/" + NAMES.get(dice.below(NAMES.size()));
      }
      write(path + "/" + newName() + ".f", announced);
    }
  }

  private void write(String path, boolean announced) {
    world.history.note("   outside: write " + path + (announced ? "" : ", without an event"));
    store.write(path, dice.between(1, 1_000));
    if (announced) {
      store.events().changed(path, Scope.ENTRY);
    }
  }

  /** Another program adds, rewrites or removes something. */
  void changeOutside(boolean announced) {
    List<String> paths = List.copyOf(store.entries("").keySet());
    String path = paths.get(dice.below(paths.size()));
    boolean directory = store.peek(path).isDirectory();
    if (path.contains("/") && dice.chance(30)) {
      world.history.note("   outside: remove " + path + (announced ? "" : ", without an event"));
      store.remove(path);
      if (announced) {
        store.events().changed(path, Scope.REMOVED);
      }
    } else if (dice.chance(15)) {
      addTable(dice.between(1, 4), announced);
    } else if (directory) {
      write(path + (dice.chance(50) ? "/" + newName() : "") + "/" + newName() + ".f", announced);
    } else {
      write(path, announced);
    }
  }

  /** A top-level directory with many entries. */
  String someTable() {
    List<String> tables =
        store.entries("").keySet().stream()
            .filter(path -> !path.contains("/") && store.entries(path).size() > 5)
            .toList();
    return tables.get(dice.below(tables.size()));
  }

  /** What the store has below a directory. */
  Map<String, String> stored(String directory) {
    Map<String, String> contents = new TreeMap<>();
    store
        .entries(directory)
        .forEach((path, status) ->
            contents.put(path, status.isDirectory() ? DIRECTORY : status.fingerprint()));
    return contents;
  }

  /** The inode ids below a directory. */
  Map<String, Long> ids(String directory) {
    String prefix = directory.isEmpty() ? "" : directory + "/";
    Map<String, Long> ids = new TreeMap<>();
    known()
        .forEach((path, entry) -> {
          if (path.startsWith(prefix)) {
            ids.put(path.substring(prefix.length()), entry.id());
          }
        });
    return ids;
  }

  /** Checks that the namespace equals the store now. */
  void checkMirrored(Invariant invariant) {
    List<String> differences = differences();
    world.invariants.check(invariant, differences.isEmpty(), differences.toString());
  }

  /** Waits until the background sync has made the namespace equal to the store. */
  void awaitMirrored() {
    long giveUp = world.scheduler.now() + World.PATIENCE_NANOS;
    while (!differences().isEmpty() && world.scheduler.now() < giveUp) {
      // This count syncs nothing, but the background sync follows only what is read.
      world.client.count(MOUNT, CountOptions.DEFAULT.withSkipSync(true));
      world.scheduler.sleep(POLL_NANOS);
    }
    checkMirrored(Invariant.CONVERGENCE);
  }

  private List<String> differences() {
    Map<String, Known> known = known();
    Map<String, String> stored = stored("");
    Set<String> paths = new TreeSet<>(known.keySet());
    paths.addAll(stored.keySet());
    List<String> differences = new ArrayList<>();
    for (String path : paths) {
      String content = known.containsKey(path) ? known.get(path).content() : null;
      if (content == null || !content.equals(stored.get(path))) {
        differences.add(path + ": " + content + " here, " + stored.get(path) + " in the store");
      }
    }
    return differences;
  }

  private Map<String, Known> known() {
    long newest = world.client.exists("/").served().stateIndex();
    return world.awaitLeaderView(newest, view -> walk(view, MOUNT));
  }

  /** The entries below a top-level mount point, by their paths in the store. */
  static Map<String, Known> walk(AppliedView view, String mount) {
    Map<String, Known> known = new TreeMap<>();
    byte[] top = view.get(Family.CHILDREN, KeyLayout.child(InodeRow.ROOT_ID, mount.substring(1)));
    walk(view, InodeRow.id(top), "", known);
    return known;
  }

  private static void walk(AppliedView view, long id, String directory, Map<String, Known> known) {
    try (RowCursor rows =
        view.scan(Family.CHILDREN, KeyLayout.firstChild(id), KeyLayout.afterChildren(id))) {
      for (; rows.valid(); rows.next()) {
        byte[] row = rows.value();
        String path = UfsPath.child(directory, KeyLayout.nameOf(rows.key()));
        boolean isDirectory = InodeRow.isDirectory(row);
        String content = isDirectory ? DIRECTORY : InodeRow.body(row).getFingerprint();
        known.put(path, new Known(InodeRow.id(row), content));
        if (isDirectory) {
          walk(view, InodeRow.id(row), path, known);
        }
      }
    }
  }

  @Override
  public void close() {
    MemoryStore.forget(NAME);
  }
}
