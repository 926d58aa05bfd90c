package io.cadastre.server.model;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Bounds the store requests that no read asks for: those of an idle cluster, of events, of
 * abandoned uploads and of watchers. It has a bucket of its own, and needs a cluster without
 * faults. Used by the run's thread.
 *
 * <p>A quarter of the freshness seeds check the idle cluster and one other cause. Every limit above
 * 0 allows 10 more requests.
 *
 * <ul>
 *   <li>An idle cluster sends none, also with watchers at the default settings.
 *   <li>A burst of events in a large directory costs three listings of it, and each later single
 *       event one lookup.
 *   <li>An abandoned upload costs 2, and 2 more during a watch of 20 s.
 *   <li>Up to five watchers of a directory with a sync interval together cost twice its pages for
 *       each interval.
 * </ul>
 */
final class BackgroundCosts implements AutoCloseable {
  private static final String NAME = "costs";
  private static final String MOUNT = "/" + NAME;
  private static final int PAGE_ENTRIES = 15;
  private static final Duration PAGE_LATENCY = Duration.ofMillis(50);
  private static final int LANDING_FILES = 300;
  private static final int PARTITIONS = 60;
  private static final int LANDING_PAGES = LANDING_FILES / PAGE_ENTRIES;

  /** Each partition has one file. */
  private static final int TABLE_PAGES = PARTITIONS / PAGE_ENTRIES;

  /** Allowed in addition to each bound that is not 0. */
  private static final int SLACK = 10;

  /** For the syncs that are running to end. */
  private static final Duration SETTLING = Duration.ofSeconds(3);

  private static final Duration IDLE = Duration.ofSeconds(4);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final World world;
  private final Dice dice;
  private final MetadataClient client;
  private final PathPolicies policies;
  private final MemoryStore store;

  BackgroundCosts(World world, Dice dice, PathPolicies policies) {
    this.world = world;
    this.dice = dice;
    this.client = world.client;
    this.policies = policies;
    this.store =
        MemoryStore.named(NAME)
            .clock(() -> world.scheduler.now() / 1_000_000)
            .setFlat(true)
            .setDirectories(false)
            .setOwnership(false)
            .setPageEntries(PAGE_ENTRIES);
    world.storeFaults.slowDown(store, StoreOperation.PAGE, PAGE_LATENCY);
    world.storeFaults.slowDown(store, StoreOperation.FLAT_PAGE, PAGE_LATENCY);
  }

  /**
   * Checks an idle cluster, and one other cause of requests.
   *
   * @param others the stores of the earlier rounds
   */
  void check(List<SharedStore> others) {
    IntStream.range(0, LANDING_FILES).forEach(i -> store.write("landing/f" + i, 1));
    IntStream.range(0, PARTITIONS).forEach(i -> store.write("table/p" + i + "/f", 1));
    client.mount(
        MOUNT,
        store.uri(),
        MountOptions.DEFAULT
            .withWritable(true)
            .withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    // Enabling events invalidates the mount.
    sleep(Duration.ofSeconds(1));
    // The mount is exact until its source has reported a change.
    writeWithEvent("landing/first");
    sleep(Duration.ofSeconds(1));
    client.loadMetadata(MOUNT, LoadOptions.DEFAULT.withRecursive(true).withForce(true), p -> {});
    client.feeds().create(MOUNT, FeedOptions.DEFAULT);
    sleep(SETTLING);
    idle(others);
    dice.<Runnable>oneOf(this::events, this::leases, this::watchers).run();
  }

  private void idle(List<SharedStore> others) {
    List<MemoryStore> all =
        Stream.concat(Stream.of(store), others.stream().map(other -> other.memory)).toList();
    long before = all.stream().mapToLong(BackgroundCosts::requests).sum();
    watch(MOUNT, dice.below(3), IDLE);
    long sent = all.stream().mapToLong(BackgroundCosts::requests).sum() - before;
    require("an idle cluster", sent, 0);
  }

  /** A burst may cause a listing, but later events cost a lookup each, even during a listing. */
  private void events() {
    int burst = dice.between(20, 100);
    int single = 30;
    bound(
        "a burst of " + burst + " events, and " + single + " single ones",
        single + 3 * (LANDING_PAGES + (burst + single) / PAGE_ENTRIES) + SLACK,
        () -> {
          IntStream.range(0, burst).forEach(i -> writeWithEvent("landing/burst" + i));
          for (int i = 0; i < single; i++) {
            sleep(Duration.ofMillis(300));
            writeWithEvent("landing/single" + i);
          }
          sleep(SETTLING);
        });
  }

  private void writeWithEvent(String path) {
    store.write(path, 1);
    store.events().changed(path, Scope.ENTRY);
  }

  /** A job is killed during its uploads. */
  private void leases() {
    int leases = dice.between(15, 30);
    for (int i = 0; i < leases; i++) {
      client.createFile(
          MOUNT + "/job/task" + i + "/part",
          FileOptions.DEFAULT.withParents(true).withOverwrite(true));
    }
    if (dice.chance(50)) {
      client.delete(MOUNT + "/job", DeleteOptions.DEFAULT.withRecursive(true));
    }
    bound(leases + " abandoned uploads", 2 * leases + SLACK, () -> sleep(SETTLING));
    String position = position(MOUNT);
    bound(
        "a watch of 20 s above " + leases + " abandoned uploads",
        2 * leases + SLACK,
        () -> follow(MOUNT, position, Duration.ofSeconds(20)));
  }

  /** Any number of watchers cost one recursive listing for each interval. */
  private void watchers() {
    int watchers = dice.between(1, 5);
    int intervals = 4;
    policies.setInterval(MOUNT + "/table", INTERVAL.toMillis());
    String path = dice.oneOf(MOUNT, MOUNT + "/table");
    bound(
        watchers + " watchers of " + path + " for " + intervals + " intervals",
        (intervals + 1) * (2 * TABLE_PAGES + SLACK),
        () -> watch(path, watchers, INTERVAL.multipliedBy(intervals)));
  }

  private void watch(String path, int watchers, Duration time) {
    String position = position(path);
    List<CompletableFuture<Void>> running =
        IntStream.range(0, watchers)
            .mapToObj(i -> CompletableFuture.runAsync(() -> follow(path, position, time)))
            .toList();
    sleep(time);
    running.forEach(CompletableFuture::join);
  }

  private String position(String path) {
    return client.feeds().read(path, FeedStart.NOW, 1, Duration.ZERO).value().getPosition();
  }

  private void follow(String path, String start, Duration time) {
    long end = world.scheduler.now() + time.toNanos();
    String position = start;
    // A master with a fast clock ends the wait a little early.
    while (world.scheduler.now() < end - time.toNanos() / 10) {
      Duration left = Duration.ofNanos(end - world.scheduler.now());
      FeedPage page = client.feeds().read(path, position, 100, left).value();
      position = page.getPosition();
    }
  }

  private void bound(String what, long limit, Runnable action) {
    long before = requests(store);
    action.run();
    require(what, requests(store) - before, limit);
  }

  private void require(String what, long sent, long limit) {
    String text = what + ": " + sent + " requests, of at most " + limit;
    world.history.note(text);
    world.invariants.check(Invariant.COST, sent <= limit, text);
  }

  /** Opening a listing sends no request to a bucket. */
  private static long requests(MemoryStore store) {
    return Stream.of(StoreOperation.STATUS, StoreOperation.PAGE, StoreOperation.FLAT_PAGE)
        .mapToLong(store::requests)
        .sum();
  }

  private void sleep(Duration time) {
    world.scheduler.sleep(time.toNanos());
  }

  @Override
  public void close() {
    MemoryStore.forget(NAME);
  }
}
