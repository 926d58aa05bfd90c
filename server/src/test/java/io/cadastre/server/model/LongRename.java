package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.model.MountReader.Request;
import io.cadastre.server.model.SharedStore.Mount;
import io.cadastre.ufs.spi.UfsPath;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A rename in steps that takes seconds, with reads of its source. No other writer has changed the
 * store, so a read must show the whole source until the destination exists. The oracle alone would
 * also accept the states that the store passes through.
 */
final class LongRename {
  /** Of the copies, and again of the deletes. Syncs stop waiting for a change after 2 s. */
  private static final long PHASE_NANOS = MILLISECONDS.toNanos(3_000);

  private static final int MIN_ENTRIES = 4;

  private final World world;
  private final SharedStore store;
  private final Mount mount;
  private final Dice dice;
  private final String source;
  private final String destination;
  private final Map<String, StoreValue> before = new TreeMap<>();

  private LongRename(World world, SharedStore store, Mount mount, Dice dice, String source) {
    this.world = world;
    this.store = store;
    this.mount = mount;
    this.dice = dice;
    this.source = source;
    this.destination = dice.from(store.freePlacesFor(source));
    TablePaths.subtree(source).forEach(path -> before.put(path, store.value(path)));
  }

  /** Empty if no directory is large enough and has a place to go. */
  static Optional<LongRename> draw(World world, SharedStore store, Mount mount, Dice dice) {
    List<String> sources =
        TablePaths.ALL.stream()
            .filter(path -> !path.isEmpty() && entries(store, path).size() >= MIN_ENTRIES)
            .filter(path -> !store.freePlacesFor(path).isEmpty())
            .toList();
    return sources.isEmpty()
        ? Optional.empty()
        : Optional.of(new LongRename(world, store, mount, dice, dice.from(sources)));
  }

  private static List<String> entries(SharedStore store, String top) {
    return TablePaths.subtree(top).stream().filter(path -> !store.value(path).isAbsent()).toList();
  }

  /** Returns when the rename has ended. */
  void run(MountWriter writer) {
    store.slowDownChanges(PHASE_NANOS / entries(store, source).size());
    writer.rename(mount, source, destination);
    store.slowDownChanges(0);
  }

  /** Performs one random read that covers a part of the source. */
  void read(MountReader reader, long intervalMillis) {
    Request request = dice.oneOf(Request.STAT, Request.LIST, Request.LIST_RECURSIVE);
    List<String> paths =
        before.keySet().stream()
            .filter(path -> before.get(path).isDirectory() || request == Request.STAT)
            .toList();
    String path = dice.chance(20) ? UfsPath.parent(source) : dice.from(paths);
    if (dice.chance(20)) {
      reader.read(dice.from(store.mounts), request, path, intervalMillis);
    } else {
      reader.read(mount, request, path, intervalMillis).ifPresent(this::check);
    }
  }

  private void check(Map<String, StoreValue> shown) {
    Map<String, StoreValue> ofSource = new TreeMap<>(shown);
    ofSource.keySet().retainAll(before.keySet());
    boolean whole = before.entrySet().containsAll(ofSource.entrySet());
    boolean moved =
        ofSource.values().stream().allMatch(StoreValue::isAbsent) && store.value(source).isAbsent();
    world.invariants.check(
        Invariant.FRESH,
        whole || moved,
        "a read during the rename of "
            + mount.resolve(source)
            + " shows "
            + ofSource
            + " of "
            + before);
  }
}
