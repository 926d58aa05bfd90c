package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.client.LoadOptions;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.simulation.scheduler.Scheduler;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A run of the work that continues in the background, whose progress the model cannot predict: flat
 * loads, the sync of invalidated paths, changes in steps, and the read-only switch. It consists of
 * episodes with faults. The oracle is the {@link Bucket} itself, which the namespace equals before
 * and after each episode.
 *
 * <ul>
 *   <li>After a resumed load, existing entries keep their ids.
 *   <li>After outside changes with events and gaps, the background sync catches up without any
 *       access.
 *   <li>A rename or delete in steps, which is sometimes cancelled, matches its response.
 *   <li>No change commits while the switch is on, also after a failover.
 * </ul>
 */
final class BucketRun implements Run {
  private static final int EVERY_SEEDS = 5;
  private static final int OPERATIONS_PER_EPISODE = 80;
  private static final int MAX_LOADS = 5;

  /** So that a load lasts long enough to journal its position. */
  private static final Duration PAGE_LATENCY = Duration.ofMillis(350);

  private static final long POLL_NANOS = MILLISECONDS.toNanos(50);
  private static final Map<String, String> SETTINGS =
      Map.of(
          "cadastre.master.metadata.sync.invalidated.rate", "200",
          "cadastre.master.metadata.sync.concurrency.level", "1",
          "cadastre.master.ufs.events.gap.pause", "0");

  private enum Episode {
    EVENTS,
    RENAME,
    FREEZE,
    LOAD,
    DELETE
  }

  private final World world;
  private final Dice dice;
  private final Faults injected;
  private final RandomFaults faults;
  private final Bucket bucket;
  private final int episodes;

  BucketRun(Scheduler scheduler, long seed, int operations, Path directory) {
    this.world = new World(scheduler, seed, directory, PlantedBug.NONE, SETTINGS);
    this.dice = new Dice(seed);
    this.injected = new Faults(world);
    this.faults = new RandomFaults(world, injected, dice);
    this.bucket = new Bucket(world, dice);
    this.episodes = Math.max(1, operations / OPERATIONS_PER_EPISODE);
  }

  /** Whether a seed is of this kind. Planted bugs need the model. */
  static boolean takes(long seed, PlantedBug bug) {
    return bug == PlantedBug.NONE && seed % EVERY_SEEDS == 0;
  }

  @Override
  public Optional<Throwable> run() {
    try {
      bucket.mount();
      for (int table = 0; table < 4; table++) {
        bucket.addTable(dice.between(15, 50), false);
      }
      load();
      List<Episode> left = new ArrayList<>();
      for (int number = 0; number < episodes; number++) {
        if (left.isEmpty()) {
          left.addAll(List.of(Episode.values()));
        }
        Episode episode = left.remove(dice.below(left.size()));
        world.history.note("#" + number + " " + episode);
        play(episode);
        world.checkHalted();
      }
      Comparison comparison = new Comparison(world);
      new AtRest(world, injected, new Reads(world, comparison), comparison).checkCluster();
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      world.history.note("FAILED: " + e);
      world.cluster.halted().forEach(halt -> world.history.note("halted: " + halt));
      return Optional.of(e);
    }
  }

  private void play(Episode episode) {
    switch (episode) {
      case EVENTS -> events();
      case LOAD -> reload();
      case RENAME, DELETE -> largeChange(episode == Episode.RENAME);
      case FREEZE -> new Freeze(world, bucket, faults, dice).run();
    }
    if (episode == Episode.DELETE || episode == Episode.FREEZE) {
      // In place of the table that may be gone.
      bucket.addTable(dice.between(10, 20), true);
      bucket.awaitMirrored();
    }
  }

  private void events() {
    Map<String, Long> before = bucket.ids("");
    for (int round = dice.between(2, 4); round > 0; round--) {
      faults.begin();
      for (int change = dice.between(1, 12); change > 0; change--) {
        bucket.changeOutside(true);
        faults.sleepUpTo(200);
      }
      if (dice.chance(20)) {
        bucket.changeOutside(false);
        bucket.store.events().lose("simulated");
      }
    }
    faults.heal();
    bucket.awaitMirrored();
    checkIdsKept(before);
  }

  /** A sync that deletes an entry by mistake and creates it again gives it another id. */
  private void checkIdsKept(Map<String, Long> before) {
    bucket
        .ids("")
        .forEach((path, id) ->
            world.invariants.check(Invariant.IDS, id.equals(before.getOrDefault(path, id)), path));
  }

  private void largeChange(boolean renames) {
    LargeChange change = new LargeChange(world, bucket, renames, dice);
    faults.sleepUpTo(change.durationMillis() / 2);
    if (dice.chance(50)) {
      change.announce();
    } else if (dice.chance(50)) {
      bucket.store.events().lose("simulated");
    }
    if (dice.chance(25)) {
      change.cancel();
    }
    if (dice.chance(40)) {
      faults.failOver();
    }
    faults.until(change.answer()::isDone, change.durationMillis() / 2);
    faults.heal();
    change.verify();
  }

  private void reload() {
    Map<String, Long> before = bucket.ids("");
    for (int change = dice.between(3, 20); change > 0; change--) {
      bucket.changeOutside(false);
    }
    load();
    checkIdsKept(before);
  }

  /** Compares everything in a task, which changes its leader once it has journaled a position. */
  private void load() {
    world.storeFaults.slowDown(bucket.store, StoreOperation.FLAT_PAGE, PAGE_LATENCY);
    long id = startLoad();
    PutTask row = awaitTask(id, true);
    boolean resumed = TaskRows.isOpen(row);
    if (resumed) {
      world.history.note("   load " + id + " has journaled its position");
      faults.sleepUpTo(500);
      faults.failOver();
      faults.until(() -> false, 1_000);
    }
    world.storeFaults.reset(bucket.store);
    faults.heal();
    row = awaitTask(id, false);
    for (int loads = 1; loads < MAX_LOADS && !isClean(row); loads++) {
      world.history.note("   load " + row.getState() + " " + row.getFailuresList());
      resumed = false;
      row = awaitTask(startLoad(), false);
    }
    bucket.checkMirrored(resumed ? Invariant.RESUMED_LOADS : Invariant.LISTINGS);
  }

  private long startLoad() {
    LoadOptions all = LoadOptions.DEFAULT.withRecursive(true).withForce(true);
    return world.client.startLoad(Bucket.MOUNT, all).value().getTaskId();
  }

  private static boolean isClean(PutTask row) {
    return row.getState() == PutTask.State.DONE && row.getCounts().getFailed() == 0;
  }

  /** Waits until a task has ended, or has a position if that is enough. */
  private PutTask awaitTask(long id, boolean positionIsEnough) {
    long giveUp = world.scheduler.now() + World.PATIENCE_NANOS;
    long started = world.client.exists("/").served().stateIndex();
    while (true) {
      PutTask row = world.awaitLeaderView(started, view -> TaskRows.require(view, id));
      if (!TaskRows.isOpen(row) || (positionIsEnough && row.getPositionsCount() > 0)) {
        return row;
      }
      world.invariants.check(
          Invariant.NOTHING_LEFT, world.scheduler.now() < giveUp, "load " + id + " does not end");
      world.scheduler.sleep(POLL_NANOS);
    }
  }

  @Override
  public Invariants invariants() {
    return world.invariants;
  }

  @Override
  public History history() {
    return world.history;
  }

  @Override
  public Map<Fault.Kind, Integer> faults() {
    return injected.done();
  }

  @Override
  public void close() {
    injected.finish();
    world.close();
    bucket.close();
  }
}
