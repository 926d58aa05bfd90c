package io.cadastre.server.model;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ClusterReport;
import io.cadastre.core.api.proto.JoinClusters;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.ManageRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.model.MountReader.Request;
import io.cadastre.server.model.SharedStore.Mount;
import io.cadastre.server.model.SharedStore.Site;
import io.cadastre.server.model.SimulatedCluster.Clocks;
import io.cadastre.server.simulation.scheduler.Scheduler;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs concurrent readers of a store beside its writers, while a {@link FreshnessOracle} judges
 * each response. A run consists of rounds. Each round has a new, filled {@link SharedStore}. Most
 * are mounted twice in the cluster, and in some runs also in a peer cluster. Some rounds add path
 * policies, an {@link InnerMount} or a {@link LongRename}. Some runs end with {@link
 * BackgroundCosts}.
 *
 * <p>Four readers run beside an outside writer and a client that renames, deletes and uploads, and
 * the store's responses overtake each other. Half of the seeds have the peer cluster. Reads must
 * also show:
 *
 * <ul>
 *   <li>each entry as fresh as the policy of its directory requires;
 *   <li>an inner mount's store, and after the unmount the directory that it covered;
 *   <li>the whole source until a long rename ends, or else an error or a stale reason;
 *   <li>a change through another mount or the peer at the destination of a later rename, once the
 *       change is announced;
 *   <li>each object that was uploaded during its lease, even if the writer died or the lease
 *       expired.
 * </ul>
 *
 * <p>Only a long rename or an unmount below its path may fail a read of a healthy store.
 */
final class FreshnessRun implements Run {
  private static final int OPERATIONS_PER_ROUND = 100;
  private static final int READERS = 4;
  private static final int READS_PER_READER = 15;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long SHORT_LEASE_MILLIS = 1_000;
  private static final long POLL_NANOS = MILLISECONDS.toNanos(20);

  private static final long DISCOVERY_NANOS = MILLISECONDS.toNanos(1_500);

  private final World world;
  private final Dice dice;
  private final Faults injected;
  private final RandomFaults faults;
  private final Clocks clocks;
  private final long leaseMillis;
  private final Site home;
  private final Optional<PeerCluster> peer;
  private final List<SharedStore> stores = new ArrayList<>();
  private final List<SharedStore> innerStores = new ArrayList<>();
  private Optional<Throwable> failure = Optional.empty();

  FreshnessRun(Scheduler scheduler, long seed, int operations, Path directory, PlantedBug bug) {
    this.dice = new Dice(seed);
    // Skewed clocks widen every positive interval by seconds, so most runs have exact ones.
    this.clocks = dice.chance(25) ? Clocks.SKEWED : Clocks.EXACT;
    // With skewed clocks, a new leader could end a short lease immediately.
    this.leaseMillis = clocks == Clocks.EXACT && dice.chance(40) ? SHORT_LEASE_MILLIS : HOUR_MILLIS;
    Map<String, String> settings = drawSettings();
    this.world = new World(scheduler, seed, directory, bug, settings, clocks);
    this.home =
        new Site("home", world.client, world.own, new PathPolicies(world.client, world.history));
    this.injected = new Faults(world);
    this.faults = new RandomFaults(world, injected, dice);
    this.peer =
        dice.chance(50)
            ? Optional.of(new PeerCluster(world, directory, bug, settings))
            : Optional.empty();
    world.history.note(clocks + " clocks, " + new TreeMap<>(settings));
    for (int round = 0; round < Math.max(1, operations / OPERATIONS_PER_ROUND); round++) {
      stores.add(new SharedStore(world, dice, "shared-" + round));
    }
  }

  private Map<String, String> drawSettings() {
    return Map.ofEntries(
        // Longer than a pause and a held response together, so a healthy store never times out.
        Map.entry("cadastre.master.ufs.deadline", "3s"),
        Map.entry("cadastre.master.ufs.events.gap.pause", "0"),
        // In a seed that lasts a minute, a sample would count against the limits of
        // BackgroundCosts. EventsRun limits the requests of samples.
        Map.entry("cadastre.master.ufs.events.sample.interval", "0"),
        Map.entry("cadastre.master.metadata.sync.invalidated.rate", dice.oneOf("0", "200")),
        Map.entry("cadastre.master.metadata.sync.concurrency.level", dice.oneOf("1", "3")),
        Map.entry("cadastre.master.metadata.sync.mark.delay", dice.oneOf("10ms", "1s")),
        Map.entry("cadastre.master.metadata.sync.read.ahead", dice.oneOf("1", "16")),
        Map.entry("cadastre.master.file.incomplete.scan.interval", "1s"),
        Map.entry("cadastre.master.file.incomplete.ttl", leaseMillis + "ms"),
        Map.entry("cadastre.user.file.metadata.load.type", "ONCE"));
  }

  @Override
  public Optional<Throwable> run() {
    attempt(() -> {
      mount();
      for (int round = 0; round < stores.size() && failure.isEmpty(); round++) {
        round(stores.get(round));
      }
      if (failure.isEmpty() && dice.chance(25)) {
        try (BackgroundCosts costs = new BackgroundCosts(world, dice, home.policies())) {
          costs.check(stores);
        }
      }
      if (failure.isEmpty()) {
        Comparison comparison = new Comparison(world);
        new AtRest(world, injected, new Reads(world, comparison), comparison).checkCluster();
      }
    });
    return failure;
  }

  /** Keeps the first failure of any thread. */
  private void attempt(Runnable work) {
    try {
      work.run();
    } catch (AssertionError | RuntimeException e) {
      world.history.note("FAILED: " + e);
      failure = failure.or(() -> Optional.of(e));
    }
  }

  private void mount() {

    for (int round = 0; round < stores.size(); round++) {
      stores.get(round).mount(home, "/m" + round);
      // A rename in a shared store invalidates its destination, which hides a lost arrival.
      if (round > 0 && dice.chance(40)) {
        continue;
      }
      stores.get(round).mount(home, "/n" + round);
      if (peer.isPresent()) {
        stores.get(round).mount(peer.get().site, "/peer" + round);
      }
    }
    if (peer.isPresent()) {
      join(home, List.of());
      join(peer.get().site, List.of(world.cluster.address(world.cluster.leader())));
      // A mount is stale from the moment when a cluster learns that it is shared, until the first
      // poll.
      world.scheduler.sleep(DISCOVERY_NANOS);
      await(
          "the clusters do not connect",
          () -> isConnected(home, "/m0") && isConnected(peer.get().site, "/peer0"));
    }
  }

  private static void join(Site site, List<String> addresses) {
    JoinClusters.Builder join =
        JoinClusters.newBuilder().setName(site.name()).addAllAddresses(addresses);
    site.client().admin().clusters(ManageRequest.newBuilder().setJoin(join).build());
  }

  private static boolean isConnected(Site site, String mountPoint) {
    ClusterReport report = site.client().admin().clusters(ManageRequest.getDefaultInstance());
    return report.getClustersCount() > 0
        && report.getClusters(0).getState().equals("CONNECTED")
        && site.client()
            .exists(mountPoint, ReadOptions.DEFAULT.withSyncIntervalMillis(-1))
            .served()
            .staleReason()
            .isEmpty();
  }

  private void await(String problem, BooleanSupplier condition) {
    long giveUp = world.scheduler.now() + World.PATIENCE_NANOS;
    while (!condition.getAsBoolean()) {
      world.invariants.check(Invariant.NOTHING_LEFT, world.scheduler.now() < giveUp, problem);
      world.scheduler.sleep(POLL_NANOS);
    }
  }

  private void round(SharedStore store) {
    world.history.note("#" + store);
    MountReader reader = new MountReader(world, store, dice, clocks);
    if (!injected.done().isEmpty()) {
      // A restarted master or a cut connection may still be recovering.
      reader.expectFaults();
    }
    Mount readMost = dice.from(store.mounts);
    boolean hasPolicies = dice.chance(35);
    if (store.mounts.size() == 1 && dice.chance(50)) {
      publish(store, reader, readMost);
    }
    if (store.hasSteps && dice.chance(40)) {
      preload(store, reader, readMost, dice.below(2));
      LongRename.draw(world, store, readMost, dice)
          .ifPresent(rename -> readDuring(rename, store, reader));
    }
    Optional<InnerMount> inner =
        dice.chance(25) ? mountBelow(store, reader, readMost) : Optional.empty();
    preload(store, reader, readMost, dice.below(5));
    if (hasPolicies) {
      setPolicies(store, readMost);
    }
    race(store, reader, readMost, drawIntervals(hasPolicies));
    faults.heal();
    if (failure.isEmpty()) {
      await("the events are not read", store::collectEvents);
      if (hasPolicies) {
        reader.read(readMost, Request.LIST_RECURSIVE, "", MountReader.BY_POLICY);
      }
      inner.filter(InnerMount::isMounted).ifPresent(mounted -> unmountAtRest(mounted, reader));
      store.mounts.forEach(mount -> readAtRest(reader, mount));
      world.checkHalted();
    }
  }

  /** Moves a directory that nobody has listed into a loaded subtree, as a job's commit does. */
  private void publish(SharedStore store, MountReader reader, Mount mount) {
    for (String source : TablePaths.subtree("")) {
      if (!source.isEmpty() && store.value(source).isDirectory()) {
        for (String destination : store.freePlacesFor(source)) {
          String table = UfsPath.parent(destination);
          if (!UfsPath.isPrefix(table, source)) {
            reader.read(mount, Request.LIST_RECURSIVE, table, -1);
            writer(store, () -> {}).rename(mount, source, destination);
            reader.read(mount, Request.LIST_RECURSIVE, table, -1);
            return;
          }
        }
      }
    }
  }

  private void preload(SharedStore store, MountReader reader, Mount readMost, int reads) {
    for (int i = 0; i < reads; i++) {
      reader.act(mostly(readMost, store), -1);
    }
  }

  private void readDuring(LongRename rename, SharedStore store, MountReader reader) {
    reader.expectLongRename(true);
    CompletableFuture<Void> renaming =
        CompletableFuture.runAsync(() -> attempt(() -> rename.run(writer(store, () -> {}))));
    // A read in the first 2 s waits for the rename, so each reader starts at another time.
    List<CompletableFuture<Void>> readers = new ArrayList<>();
    for (int i = 0; i < READERS; i++) {
      faults.sleepUpTo(2_000);
      readers.add(
          repeat(
              () -> !renaming.isDone(),
              () -> faults.sleepUpTo(1_000),
              () -> rename.read(reader, dice.oneOf(-1L, 0L, HOUR_MILLIS))));
    }
    renaming.join();
    readers.forEach(CompletableFuture::join);
    reader.expectLongRename(false);
  }

  /** Empty if the namespace has no place for a mount point there. */
  private Optional<InnerMount> mountBelow(SharedStore store, MountReader reader, Mount outer) {
    String point = store.paths.directory();
    // A mount does not load its parent. Only a listing loads the directory that it covers.
    reader.read(outer, dice.oneOf(Request.STAT, Request.LIST), UfsPath.parent(point), -1);
    SharedStore below = new SharedStore(world, dice, "inner-" + innerStores.size());
    innerStores.add(below);
    try {
      InnerMount inner = new InnerMount(world, outer, point, below);
      store.setInnerMount(inner);
      return Optional.of(inner);
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.NOT_EMPTY) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private void unmountAtRest(InnerMount inner, MountReader reader) {
    await("the events are not read", inner.store::collectEvents);
    reader.read(inner.outer, Request.LIST_RECURSIVE, "", dice.oneOf(-1L, 0L));
    inner.unmount();
  }

  private void setPolicies(SharedStore store, Mount mount) {
    PathPolicies policies = mount.site().policies();
    long brief = dice.between(20, 400);
    if (dice.chance(50)) {
      policies.setInterval(mount.point(), dice.oneOf(brief, HOUR_MILLIS));
    }
    for (int left = dice.between(1, 3); left > 0; left--) {
      String directory = store.paths.directory();
      // PathPolicies does not follow the unmount that would remove such a policy.
      if (store.innerMountOf(mount).filter(inner -> inner.hides(directory)).isPresent()) {
        continue;
      }
      String path = mount.resolve(directory);
      if (dice.chance(70)) {
        policies.setInterval(path, dice.oneOf(0L, brief, brief, -1L));
      } else {
        policies.setLoadType(path, dice.oneOf(LoadType.ALWAYS, LoadType.ALWAYS, LoadType.NEVER));
      }
    }
  }

  private MountWriter writer(SharedStore store, Runnable pause) {
    return new MountWriter(world, store, dice, pause, peer, MILLISECONDS.toNanos(leaseMillis));
  }

  /** Runs the readers to their end, beside the writers and faults that this round has. */
  private void race(SharedStore store, MountReader reader, Mount readMost, List<Long> intervals) {
    int paceMillis = dice.oneOf(10, 40, 100);
    Runnable pause = () -> faults.sleepUpTo(paceMillis);
    boolean hasFaults = dice.chance(25);
    OutsideWriter outside = new OutsideWriter(store, dice, pause);
    if (dice.chance(30)) {
      overtake(store, reader, readMost, outside);
    }
    CompletableFuture<?>[] readers = new CompletableFuture<?>[READERS];
    for (int i = 0; i < READERS; i++) {
      int[] left = {READS_PER_READER};
      readers[i] =
          repeat(
              () -> left[0]-- > 0,
              pause,
              () -> reader.act(mostly(readMost, store), dice.from(intervals)));
    }
    CompletableFuture<Void> reading = CompletableFuture.allOf(readers);
    List<CompletableFuture<Void>> actors = new ArrayList<>(List.of(reading));
    boolean hasOutsideWriter = dice.chance(65);
    if (hasOutsideWriter) {
      actors.add(write(reading, pause, outside::act));
    }
    if (!hasOutsideWriter || dice.chance(60)) {
      MountWriter writer = writer(store, pause);
      if (hasFaults) {
        writer.expectFaults();
      }
      Mount writtenMost = dice.from(store.mounts);
      actors.add(write(reading, pause, () -> writer.act(mostly(writtenMost, store))));
    }
    store.innerMountOf(readMost).ifPresent(inner -> actors.add(change(inner, reading, pause)));
    if (hasFaults) {
      reader.expectFaults();
      if (dice.chance(40)) {
        faults.sleepUpTo(10 * paceMillis);
        faults.failOver();
      }
      faults.until(reading::isDone, 10 * paceMillis);
    }
    actors.forEach(CompletableFuture::join);
    outside.report();
  }

  /**
   * Holds a response while the store changes again and a later read ends. Random delays rarely
   * produce this order. The next read must not show the older response.
   */
  private void overtake(SharedStore store, MountReader reader, Mount mount, OutsideWriter outside) {
    String file = store.paths.file();
    Consumer<Boolean> sync =
        listing ->
            reader.read(
                mount,
                listing ? Request.LIST : Request.STAT,
                listing ? UfsPath.parent(file) : file,
                0);
    sync.accept(true);
    outside.toggle(file);
    CompletableFuture<Void> released = new CompletableFuture<>();
    boolean listsFirst = dice.chance(50);
    CompletableFuture<Void> held =
        listsFirst
            ? store.holdNextRead(StoreOperation.PAGE, UfsPath.parent(file), released::isDone)
            : store.holdNextRead(StoreOperation.STATUS, file, released::isDone);
    CompletableFuture<Void> older =
        CompletableFuture.runAsync(() -> attempt(() -> sync.accept(listsFirst)));
    CompletableFuture.anyOf(held, older).join();
    try {
      outside.toggle(file);
      sync.accept(!listsFirst);
    } finally {
      released.complete(null);
      older.join();
    }
    reader.read(mount, Request.STAT, file, -1);
  }

  /** Another program writes to the inner store, until it may be unmounted. */
  private CompletableFuture<Void> change(
      InnerMount inner, CompletableFuture<Void> reading, Runnable pause) {
    OutsideWriter outside = new OutsideWriter(inner.store, dice, pause);
    Runnable action =
        () -> {
          if (inner.isMounted() && dice.chance(5)) {
            inner.unmount();
          } else if (inner.isMounted()) {
            outside.act();
          }
        };
    return write(reading, pause, action).thenRun(outside::report);
  }

  /** Reads at interval 0 repair what others would show wrongly, so some rounds have none. */
  private List<Long> drawIntervals(boolean hasPolicies) {
    if (hasPolicies) {
      return dice.oneOf(
          List.of(MountReader.BY_POLICY),
          List.of(MountReader.BY_POLICY, -1L, 0L),
          List.of(MountReader.BY_POLICY, MountReader.IN_SCOPE));
    }
    long brief = dice.between(20, 400);
    return dice.oneOf(
        List.of(-1L),
        List.of(0L),
        List.of(MountReader.BY_POLICY),
        List.of(MountReader.BY_POLICY, -1L),
        List.of(-1L, 0L),
        List.of(MountReader.IN_SCOPE),
        List.of(MountReader.IN_SCOPE, -1L, brief),
        List.of(-1L, brief, HOUR_MILLIS),
        List.of(-1L, 0L, brief, HOUR_MILLIS));
  }

  private Mount mostly(Mount favorite, SharedStore store) {
    return dice.chance(75) ? favorite : dice.from(store.mounts);
  }

  /** A writer stops after a number of actions, so a read that syncs again and again can end. */
  private CompletableFuture<Void> write(
      CompletableFuture<Void> reading, Runnable pause, Runnable action) {
    int[] left = {2 * READS_PER_READER};
    return repeat(() -> !reading.isDone() && left[0]-- > 0, pause, action);
  }

  private CompletableFuture<Void> repeat(BooleanSupplier more, Runnable pause, Runnable action) {
    return CompletableFuture.runAsync(() -> {
      while (failure.isEmpty() && more.getAsBoolean()) {
        pause.run();
        attempt(action);
      }
    });
  }

  /** Reads with ever shorter intervals, so that each shows what the marks hide from it. */
  private void readAtRest(MountReader reader, Mount mount) {
    reader.awaitPeer(mount);
    reader.read(mount, Request.LIST_RECURSIVE, dice.from(TablePaths.directories("")), -1);
    reader.read(mount, Request.LIST_RECURSIVE, "", dice.oneOf(-1L, HOUR_MILLIS));
    reader.read(mount, Request.LIST_RECURSIVE, "", 0);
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
    peer.ifPresent(PeerCluster::close);
    world.close();
    stores.forEach(SharedStore::close);
    innerStores.forEach(SharedStore::close);
  }
}
