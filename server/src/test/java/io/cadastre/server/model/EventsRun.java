package io.cadastre.server.model;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.cluster.quorum.WarningCode;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.simulation.scheduler.Scheduler;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.spi.StoreTraits.SilentChange;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Verifies store events with the default settings, but more frequent audits. With an odd seed, the
 * store also has the changes that Azure does not report. For as many seconds as the run has
 * operations, events are late and come in bursts, and must raise no alarm. Then the mount is idle,
 * its events stop, some of them return, and all of them return.
 */
final class EventsRun implements Run {
  private static final String NAME = "verified";
  private static final String MOUNT = "/lake";
  private static final int PARTITIONS = 40;
  private static final int MAX_DELAY_SECONDS = 100;
  private static final int IDLE_MINUTES = 2;
  private static final int NOTICE_SECONDS = 300;

  /** Longer than the 4 minutes without evidence after which a source recovers. */
  private static final int LOSSY_MINUTES = 8;

  /** An event that the store sends at a virtual time. */
  private record Event(long nanos, String key, Scope scope) {}

  private record Deleted(String key, long mtimeMillis) {}

  private final World world;
  private final Dice dice;
  private final int healthySeconds;
  private final MemoryStore store;
  private final MetadataClient reader;
  private final Queue<Event> late = new PriorityQueue<>(Comparator.comparingLong(Event::nanos));
  private final List<String> keys = new ArrayList<>();
  private final boolean hasSilentChanges;
  private final Queue<Deleted> deleted = new ArrayDeque<>();
  private int written;

  EventsRun(Scheduler scheduler, long seed, int operations, Path directory) {
    this.dice = new Dice(seed);
    this.healthySeconds = operations;
    Map<String, String> settings =
        Map.of(
            "cadastre.user.file.metadata.load.type",
            "ONCE",
            "cadastre.master.metadata.sync.invalidated.rate",
            "50",
            "cadastre.master.metadata.sync.mark.delay",
            "1s",
            "cadastre.master.raft.election.timeout.min",
            "4s",
            "cadastre.master.ufs.events.compare.interval",
            (operations / 2 + 1_000) + "s",
            "cadastre.master.raft.election.timeout.max",
            "8s");
    this.world =
        new World(
            scheduler, seed, directory, PlantedBug.NONE, settings, SimulatedCluster.Clocks.EXACT);
    this.store =
        MemoryStore.named(NAME)
            .clock(System::currentTimeMillis)
            .setFlat(true)
            .setDirectories(false)
            .setOwnership(false);
    this.hasSilentChanges = seed % 2 == 1;
    store.setTraits(
        new StoreTraits(
            StoreKind.OBJECT_STORE,
            1_000,
            Set.of(),
            hasSilentChanges ? Set.of(SilentChange.values()) : Set.of()));
    this.reader = world.client.withReadFrom(dice.oneOf(ReadFrom.values()));
  }

  @Override
  public Optional<Throwable> run() {
    try {
      mount();
      healthy();
      idle();
      String unread = stopped();
      lossy();
      returned(unread);
      world.checkHalted();
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      world.history.note("FAILED: " + e);
      return Optional.of(e);
    }
  }

  private void mount() {
    IntStream.range(0, PARTITIONS).forEach(i -> store.write("table/p" + i + "/first", 1));
    world.client.mount(
        MOUNT,
        store.uri(),
        MountOptions.DEFAULT
            .withWritable(true)
            .withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    pass(2);
    world.client.loadMetadata(
        MOUNT, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
    require(state().equals("unproven"), "a source without any event is " + state());
    store.write("table/p0/unproven", 1);
    require(
        names("table/p0", ReadOptions.DEFAULT).contains("unproven"),
        "a mount whose source is unproven is not exact");
    report("table/p0/unproven", Scope.ENTRY);
  }

  private void healthy() {
    long end = world.scheduler.now() + TimeUnit.SECONDS.toNanos(healthySeconds);
    long hours = 0;
    while (world.scheduler.now() < end) {
      if (TimeUnit.NANOSECONDS.toHours(world.scheduler.now()) > hours) {
        System.out.println(++hours + " of " + healthySeconds / 3_600 + " hours simulated");
      }
      IntStream.range(0, dice.chance(5) ? 60 : dice.below(3)).forEach(i -> change());
      if (dice.chance(20)) {
        changeOtherwise();
      }
      // Such a read finds changes before their events.
      names(
          partition(),
          dice.chance(20) ? ReadOptions.DEFAULT.withSyncIntervalMillis(0) : ReadOptions.DEFAULT);
      pass(5);
      require(!isWarned(), "late events have raised an alarm");
    }
    require(mounted().getEvents().getGaps() == 1, "the mount of a healthy source was listed again");
  }

  private String partition() {
    return "table/p" + dice.below(PARTITIONS);
  }

  private void change() {
    boolean exists = !keys.isEmpty() && dice.chance(50);
    String key =
        exists
            ? keys.remove(dice.below(keys.size()))
            : partition() + dice.oneOf("/f", "/f", "/new/f") + written;
    written++;
    if (exists && dice.chance(30)) {
      deleted.add(new Deleted(key, store.peek(key).mtimeMillis()));
      store.remove(key);
      report(key, Scope.REMOVED);
    } else if (exists && dice.chance(30)) {
      boolean cadastreOnly = dice.chance(50);
      world.client.getStatus(MOUNT + "/" + key, ReadOptions.DEFAULT.withSyncIntervalMillis(0));
      world.client.delete(MOUNT + "/" + key, DeleteOptions.DEFAULT.withCadastreOnly(cadastreOnly));
      if (!cadastreOnly) {
        report(key, Scope.REMOVED);
      }
    } else {
      store.write(key, written);
      keys.add(key);
      report(key, Scope.ENTRY);
    }
  }

  /** The changes of {@code docs/stores/events.md} other than writes and deletes. */
  private void changeOtherwise() {
    String key = partition() + "/f" + written++;
    String old = partition() + "/first";
    switch (dice.below(5)) {
      case 0 -> {
        // New metadata, a page, or an append.
        store.write(old, store.peek(old).size() + dice.below(2));
        reportUnlessSilent(old, Scope.ENTRY);
      }
      case 1 -> undelete();
      case 2 -> renameOrDropDirectory();
      case 3 -> upload(key);
      // A transition has an event, and changes nothing.
      default -> report(old, Scope.REMOVED);
    }
  }

  private void undelete() {
    Deleted file = deleted.peek();
    // A store's times cannot order changes within one second.
    if (file != null && late.stream().noneMatch(event -> event.key().equals(file.key()))) {
      deleted.remove();
      store.clock(() -> file.mtimeMillis() - 1_000).write(file.key(), 1);
      store.clock(System::currentTimeMillis);
      reportUnlessSilent(file.key(), Scope.REMOVED);
    }
  }

  private void renameOrDropDirectory() {
    String from = "table/staged";
    String to = "table/published";
    if (store.exists(to)) {
      store.remove(to);
      report(to, Scope.SUBTREE);
    } else if (store.exists(from)) {
      store.move(from, to);
      Stream.of(from, to).forEach(directory -> report(directory, Scope.SUBTREE));
    } else {
      store.write(from + "/part", written);
      report(from + "/part", Scope.ENTRY);
    }
  }

  /** The end of an upload is visible within about its duration, even without an event. */
  private void upload(String key) {
    if (hasSilentChanges) {
      int seconds = 1 + dice.below(10);
      store.write(key, 0);
      store.events().changed(key, Scope.STARTED);
      pass(seconds);
      store.write(key, 1);
      await(
          "an unclosed upload has its size",
          seconds + 10,
          () -> reader.getStatus(MOUNT + "/" + key).value().getSize() == 1);
    }
  }

  private void reportUnlessSilent(String key, Scope scope) {
    world.history.note("updated or undeleted " + key);
    if (!hasSilentChanges) {
      report(key, scope);
    }
  }

  private void report(String key, Scope scope) {
    world.history.note(scope + " " + key);
    late.add(
        new Event(
            world.scheduler.now()
                + TimeUnit.SECONDS.toNanos(dice.chance(50) ? dice.below(MAX_DELAY_SECONDS) : 0),
            key,
            scope));
  }

  private void idle() {
    // The last events arrive, the last reads get their sample, and what those have found is judged.
    pass(MAX_DELAY_SECONDS + 60);
    long before = requests();
    pass(60 * IDLE_MINUTES);
    require(
        requests() - before <= 2 * IDLE_MINUTES,
        "an idle mount has sent " + (requests() - before) + " requests");
    require(state().equals("working") && !isWarned(), "a healthy source is " + state());
  }

  /** Returns a directory that has changed, and that nobody has read since. */
  private String stopped() {
    String read = "table/p0";
    String unread = "table/p1";
    // An outdated listing would show the new file immediately, which proves nothing about events.
    names(read, ReadOptions.DEFAULT);
    Stream.of(read, unread).forEach(directory -> store.write(directory + "/silent", 1));
    await(
        "a directory that is being read is right",
        NOTICE_SECONDS,
        () -> names(read, ReadOptions.DEFAULT).contains("silent") && isWarned());
    require(state().equals("failing"), "a silent source is " + state());
    String other = "table/p2";
    store.write(other + "/silent", 1);
    require(
        names(other, ReadOptions.DEFAULT).contains("silent"),
        "a mount whose source is failing is not exact");
    return unread;
  }

  /** A source that delivers some events and loses others must not recover. */
  private void lossy() {
    for (int minute = 0; minute < LOSSY_MINUTES; minute++) {
      store.write("table/p0/lost" + minute, 1);
      writeWithEvent();
      for (int second = 0; second < 60; second += 10) {
        names("table/p0", ReadOptions.DEFAULT);
        pass(10);
        require(isWarned(), "a source that still loses changes has recovered");
      }
    }
  }

  /**
   * A sample may find a change from the outage after the first event. The leader cannot tell it
   * from a new loss, and waits for a later event, so the writer continues.
   */
  private void returned(String unread) {
    store.write(unread + "/last", 1);
    await(
        "the source recovers",
        2 * NOTICE_SECONDS,
        () -> {
          writeWithEvent();
          return !isWarned();
        });
    require(
        names(unread, ReadOptions.DEFAULT.withSyncIntervalMillis(-1))
            .containsAll(List.of("silent", "last")),
        "the gap is still open");
  }

  private void writeWithEvent() {
    String key = "table/p3/again" + written++;
    store.write(key, 1);
    store.events().changed(key, Scope.ENTRY, true);
  }

  private void await(String what, int seconds, BooleanSupplier condition) {
    int waited = 0;
    for (; !condition.getAsBoolean(); waited += 5) {
      require(waited < seconds, "not within " + seconds + " s: " + what);
      pass(5);
    }
    world.history.note(what + " after " + waited + " s");
  }

  /** Lets time pass, and sends the events that become due. */
  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      while (!late.isEmpty() && late.element().nanos() <= world.scheduler.now()) {
        Event event = late.remove();
        store.events().changed(event.key(), event.scope(), event.scope() != Scope.SUBTREE);
      }
      world.scheduler.sleep(TimeUnit.SECONDS.toNanos(1));
    }
  }

  private List<String> names(String directory, ReadOptions options) {
    List<String> names = new ArrayList<>();
    try (ListStream pages =
        reader.list(MOUNT + "/" + directory, ListOptions.DEFAULT.withRead(options))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }

  private String state() {
    return mounted().getEvents().getState();
  }

  private MountEntry mounted() {
    return world.client.listMounts().value().getMountsList().stream()
        .filter(mount -> mount.getPath().equals(MOUNT))
        .findFirst()
        .orElseThrow();
  }

  private boolean isWarned() {
    return world
        .cluster
        .askLeader(master ->
            Optional.of(
                master.health().codedWarnings().stream()
                    .anyMatch(warning -> warning.code() == WarningCode.STORE_EVENTS_FAILING)))
        .orElseThrow();
  }

  private long requests() {
    return Stream.of(StoreOperation.STATUS, StoreOperation.PAGE, StoreOperation.FLAT_PAGE)
        .mapToLong(store::requests)
        .sum();
  }

  private void require(boolean holds, String fault) {
    world.invariants.check(Invariant.EVENTS, holds, fault);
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
    return Map.of();
  }

  @Override
  public void close() {
    world.close();
    MemoryStore.forget(NAME);
  }
}
