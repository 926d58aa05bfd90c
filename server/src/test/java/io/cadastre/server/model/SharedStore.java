package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.server.model.FreshnessOracle.Call;
import io.cadastre.server.model.FreshnessOracle.Outcome;
import io.cadastre.server.model.FreshnessOracle.StoreChange;
import io.cadastre.server.simulation.scheduler.Machine;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A store of a {@link FreshnessRun} with its mounts. It reports each change of the store to the
 * oracle of each mount, and also the moment from which the mount must know that change. Used by
 * simulated threads.
 */
final class SharedStore implements AutoCloseable {
  private static final List<StoreOperation> READS =
      List.of(
          StoreOperation.STATUS,
          StoreOperation.LIST,
          StoreOperation.PAGE,
          StoreOperation.LIST_FLAT,
          StoreOperation.FLAT_PAGE);

  /** Half of the store deadline. */
  private static final long MAX_HOLD_NANOS = MILLISECONDS.toNanos(1_500);

  private static final long POLL_NANOS = MILLISECONDS.toNanos(5);

  /** A cluster, under the name that its peer knows. */
  record Site(String name, MetadataClient client, OwnCalls calls, PathPolicies policies) {}

  record Mount(Site site, String point, FreshnessOracle oracle, boolean hasEvents) {
    String resolve(String path) {
      return path.isEmpty() ? point : point + "/" + path;
    }
  }

  /** A change that a cluster has journaled at this state index; 0 if the index is not known. */
  private record Logged(Site site, StoreChange change, long stateIndex) {}

  /** A change that is journaled once the cluster has taken this many events. */
  private record Reported(StoreChange change, int events) {}

  private record OpenCall(Mount mount, Call call, List<StoreChange> changes) {}

  final MemoryStore memory;
  final TablePaths paths;
  final boolean bucket;
  final boolean hasSteps;
  final boolean hasEvents;
  final List<Mount> mounts = new ArrayList<>();

  private final World world;
  private final Dice dice;
  private final String name;
  private final int slowPercent;
  private final int maxDelayMillis;
  private final Map<String, StoreValue> values = new TreeMap<>();
  private final Deque<Reported> reported = new ArrayDeque<>();
  private final List<Logged> logged = new ArrayList<>();

  /** Newest first, and at most one for each mount. */
  private final Deque<OpenCall> open = new ArrayDeque<>();

  private Optional<InnerMount> inner = Optional.empty();
  private Runnable afterNextChange = () -> {};
  private final Map<String, Runnable> afterNextRead = new HashMap<>();
  private long changeDelayNanos;
  private long changes;
  private int files;

  SharedStore(World world, Dice dice, String name) {
    this.world = world;
    this.dice = dice;
    this.name = name;
    this.paths = new TablePaths(dice);
    this.bucket = dice.chance(55);
    this.hasSteps = bucket && dice.chance(50);
    this.hasEvents = dice.chance(60);
    this.slowPercent = dice.oneOf(5, 20, 40);
    this.maxDelayMillis = dice.oneOf(20, 60, 150);
    this.memory =
        MemoryStore.named(name)
            .clock(() -> world.scheduler.now() / 1_000_000)
            .setFlat(bucket)
            .setDirectories(!bucket)
            .setOwnership(!bucket)
            .setPageEntries(dice.oneOf(2, 4, 100))
            .setStepEntries(hasSteps ? dice.between(2, 8) : 0);
    memory.write(Scenario.KEPT, 1);
    fill("");
    values.putAll(snapshot());
    // This rule comes first, because a lost response skips the later ones.
    memory.faults().on(StoreFaults.CHANGES).runAfter(path -> requestChanged());
    world.storeFaults.addTo(memory);
    for (StoreOperation operation : READS) {
      memory.faults().on(operation).run(() -> world.storeFaults.delay(drawDelay(slowPercent / 3)));
      memory.faults().on(operation).runAfter(path -> delayResponse(operation, path));
    }
    memory.faults().on(StoreFaults.CHANGES).runAfter(path -> delayResponseOfChange());
  }

  private void delayResponseOfChange() {
    Runnable hold = afterNextChange;
    afterNextChange = () -> {};
    hold.run();
    world.storeFaults.delay(changeDelayNanos + drawDelay(5));
  }

  /** Adds this time to every request that changes the store. */
  void slowDownChanges(long nanos) {
    changeDelayNanos = nanos;
  }

  /**
   * Holds the response to the next change of the store, until a condition is true or a time has
   * passed.
   *
   * @return completes when the store has changed
   */
  CompletableFuture<Void> holdNextResponse(BooleanSupplier released) {
    CompletableFuture<Void> changed = new CompletableFuture<>();
    afterNextChange = () -> hold(changed, released);
    return changed;
  }

  /** Like {@link #holdNextResponse}, for the next read of this kind and path. */
  CompletableFuture<Void> holdNextRead(
      StoreOperation operation, String path, BooleanSupplier released) {
    CompletableFuture<Void> read = new CompletableFuture<>();
    afterNextRead.put(operation + " " + path, () -> hold(read, released));
    return read;
  }

  private void hold(CompletableFuture<Void> begun, BooleanSupplier released) {
    begun.complete(null);
    long giveUp = world.scheduler.now() + MAX_HOLD_NANOS;
    while (!released.getAsBoolean() && world.scheduler.now() < giveUp) {
      world.storeFaults.delay(POLL_NANOS);
    }
  }

  private void fill(String directory) {
    memory.mkdirs(directory);
    TablePaths.files(directory).stream().filter(file -> dice.chance(75)).forEach(this::write);
    TablePaths.directories(directory).stream().filter(child -> dice.chance(65)).forEach(this::fill);
  }

  private long drawDelay(int percent) {
    return dice.chance(percent) ? MICROSECONDS.toNanos(dice.below(maxDelayMillis * 1_000)) : 0;
  }

  /** The store has computed the response already, so newer responses can overtake it. */
  private void delayResponse(StoreOperation operation, String path) {
    long nanos = drawDelay(slowPercent);
    world.history.note(
        "      "
            + Machine.current().name()
            + " "
            + operation
            + " '"
            + path
            + (nanos == 0 ? "'" : "', delayed " + nanos / 1_000_000 + " ms"));
    Optional.ofNullable(afterNextRead.remove(operation + " " + path)).ifPresent(Runnable::run);
    if (nanos > 0) {
      world.storeFaults.delay(nanos);
    }
  }

  /** Mounts the store. Only the cluster of the first mount reads its events. */
  void mount(Site site, String point) {
    boolean events = hasEvents && (mounts.isEmpty() || mounts.get(0).site().equals(site));
    MountOptions options =
        MountOptions.DEFAULT
            .withWritable(true)
            .withShared(true)
            .withProperties(
                events ? Map.of(MemoryUnderFileSystemFactory.EVENTS, "true") : Map.of());
    site.client().mount(point, memory.uri(), options);
    mounts.add(
        new Mount(
            site,
            point,
            new FreshnessOracle(world.invariants, world.scheduler::now, values, bucket),
            events));
  }

  void setInnerMount(InnerMount mounted) {
    inner = Optional.of(mounted);
  }

  /** The store that is, or may still be, mounted below one of these mounts. */
  Optional<InnerMount> innerMountOf(Mount mount) {
    return inner.filter(below -> below.outer.equals(mount) && !below.isUnmounted());
  }

  StoreValue value(String path) {
    return values.get(path);
  }

  /** The paths to which an entry can be renamed without replacing another. */
  List<String> freePlacesFor(String path) {
    return TablePaths.alternatives(path).stream()
        .filter(other -> value(other).isAbsent() && value(UfsPath.parent(other)).isDirectory())
        .toList();
  }

  /** Whether no file is in the way of a new entry. */
  boolean canCreate(String path) {
    String parent = UfsPath.parent(path);
    return parent.isEmpty() || (!value(parent).isFile() && canCreate(parent));
  }

  /** Writes a new version of a file. Call it within {@link #change}. */
  void write(String path) {
    memory.write(path, ++files);
  }

  /** Changes the store as another program does, in one step. */
  StoreChange change(String what, Runnable action) {
    action.run();
    StoreChange change = difference(false);
    world.history.note("   change " + change.number() + ", " + what + ": " + change.values());
    mounts.forEach(mount -> mount.oracle().changed(change, false));
    return change;
  }

  private void requestChanged() {
    StoreChange change = difference(true);
    world.history.note("   change " + change.number() + ", by a request: " + change.values());
    // A request that arrives after its call has ended counts as an outside change.
    Optional<OpenCall> cause =
        open.stream()
            .filter(call -> change.values().keySet().stream().allMatch(call.call()::touches))
            .findFirst();
    cause.ifPresent(call -> call.changes().add(change));
    for (Mount mount : mounts) {
      mount.oracle().changed(change, cause.isPresent() && cause.get().mount().equals(mount));
    }
  }

  private Map<String, StoreValue> snapshot() {
    Map<String, UfsStatus> entries = memory.entries("");
    Map<String, StoreValue> all = new TreeMap<>();
    for (String path : TablePaths.ALL) {
      all.put(
          path, entries.containsKey(path) ? StoreValue.of(entries.get(path)) : StoreValue.ABSENT);
    }
    all.put("", StoreValue.DIRECTORY);
    return all;
  }

  private StoreChange difference(boolean byCall) {
    Map<String, StoreValue> changed = snapshot();
    changed.entrySet().removeIf(entry -> entry.getValue().equals(values.get(entry.getKey())));
    values.putAll(changed);
    return new StoreChange(++changes, changed, byCall);
  }

  /**
   * Begins a change through a mount.
   *
   * @param earlier changes that the call announces besides its own
   */
  void begin(Mount mount, Call call, List<StoreChange> earlier) {
    collectEvents();
    open.addFirst(new OpenCall(mount, call, new ArrayList<>(earlier)));
    mount.oracle().begin(call);
  }

  /** Ends the open call of a mount. Only a success announces its changes. */
  void end(Mount mount, Outcome outcome, long stateIndex) {
    OpenCall call =
        open.stream().filter(each -> each.mount().equals(mount)).findFirst().orElseThrow();
    open.remove(call);
    call.mount().oracle().end(outcome);
    if (outcome == Outcome.DONE) {
      call.changes().forEach(change -> journaled(call.mount().site(), change, stateIndex));
    }
  }

  private void journaled(Site site, StoreChange change, long stateIndex) {
    announce(site, change);
    logged.add(new Logged(site, change, stateIndex));
  }

  private void announce(Site site, StoreChange change) {
    world.history.note("   change " + change.number() + " is announced in " + site.name());
    mounts.stream()
        .filter(mount -> mount.site().equals(site))
        .forEach(mount -> mount.oracle().announce(change));
  }

  /** Notes that the first so many events of the store report a change. */
  void reported(StoreChange change, int events) {
    reported.add(new Reported(change, events));
  }

  /** Announces the changes whose events are journaled, and returns whether all are. */
  boolean collectEvents() {
    while (!reported.isEmpty() && reported.peek().events() <= memory.events().taken()) {
      journaled(mounts.get(0).site(), reported.remove().change(), 0);
    }
    return reported.isEmpty();
  }

  /** Waits until a cluster has received the changes that its peer has journaled so far. */
  void awaitPeer(Site site) {
    collectEvents();
    List<Logged> awaited = logged.stream().filter(entry -> !entry.site().equals(site)).toList();
    if (awaited.isEmpty()) {
      return;
    }
    Site peer = awaited.get(0).site();
    long index =
        awaited.stream().anyMatch(entry -> entry.stateIndex() == 0)
            ? peer.client().exists("/").served().stateIndex()
            : awaited.stream().mapToLong(Logged::stateIndex).max().orElseThrow();
    site.client().admin().awaitCluster(peer.name(), index);
    awaited.stream().filter(logged::remove).forEach(entry -> announce(site, entry.change()));
  }

  @Override
  public String toString() {
    return name
        + (bucket ? ", a bucket" : ", a file system")
        + (hasEvents ? " with events: " : " without events: ")
        + values.entrySet().stream().filter(entry -> !entry.getValue().isAbsent()).toList();
  }

  @Override
  public void close() {
    MemoryStore.forget(name);
  }
}
