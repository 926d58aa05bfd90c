package io.cadastre.server.model;

import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.simulation.scheduler.Scheduler;
import io.cadastre.server.testing.FeedMirror;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Runs consumers of two feeds beside writers and faults. One feed covers a mount with an outside
 * writer. The other covers a directory that is itself renamed and deleted, as is its parent.
 * Whenever a listing shows the state index that a consumer has reached, their entries must be
 * equal.
 */
final class FeedRun implements Run {
  private static final int OPERATIONS_PER_ROUND = 100;
  private static final String FEED = "/top/a/a";
  private static final String MOUNT = "/m";

  private record Consumer(FeedMirror mirror, MetadataClient client) {}

  private final World world;
  private final Dice dice;
  private final Faults injected;
  private final RandomFaults faults;
  private final SharedStore store;
  private final OutsideWriter outside;
  private final int rounds;
  private final List<Consumer> consumers = new ArrayList<>();
  private Optional<Throwable> failure = Optional.empty();

  FeedRun(Scheduler scheduler, long seed, int operations, Path directory, PlantedBug bug) {
    this.dice = new Dice(seed);
    this.world =
        new World(
            scheduler,
            seed,
            directory,
            bug,
            Map.of(
                "cadastre.master.ufs.events.gap.pause",
                "0",
                "cadastre.user.file.metadata.load.type",
                "ONCE"));
    this.injected = new Faults(world);
    this.faults = new RandomFaults(world, injected, dice);
    this.store = new SharedStore(world, dice, "feed");
    this.outside = new OutsideWriter(store, dice, () -> {});
    this.rounds = Math.max(1, operations / OPERATIONS_PER_ROUND);
  }

  @Override
  public Optional<Throwable> run() {
    attempt(() -> {
      store.mount(
          new SharedStore.Site(
              "home", world.client, world.own, new PathPolicies(world.client, world.history)),
          MOUNT);
      world.client.createDirectory(FEED, DirectoryOptions.DEFAULT.withParents(true));
      world.client.feeds().create(FEED, FeedOptions.DEFAULT);
      world.client.feeds().create(MOUNT, FeedOptions.DEFAULT);
      addConsumer(MOUNT, true);
      for (int round = 0; round < rounds && failure.isEmpty(); round++) {
        round();
      }
      if (failure.isEmpty()) {
        Comparison comparison = new Comparison(world);
        new AtRest(world, injected, new Reads(world, comparison), comparison).checkCluster();
      }
    });
    return failure;
  }

  private void addConsumer(String path, boolean superuser) {
    consumers.add(
        new Consumer(
            new FeedMirror(path, superuser),
            superuser
                ? world.client
                : world.client.withCaller(new CallerIdentity("eve", List.of()))));
  }

  private void round() {
    addConsumer(dice.oneOf(FEED, FEED, FEED + "/b"), consumers.size() % 2 == 1);
    int[] left = {OPERATIONS_PER_ROUND};
    BooleanSupplier writing = () -> left[0] > 0;
    List<CompletableFuture<Void>> actors = new ArrayList<>();
    for (int writer = 0; writer < 2; writer++) {
      actors.add(repeat(() -> left[0]-- > 0, 30, this::write));
    }
    for (Consumer consumer : consumers) {
      actors.add(
          repeat(
              writing,
              dice.oneOf(20, 300),
              () -> consume(consumer, dice.oneOf(1, 3, 100), dice.oneOf(0, 200))));
    }
    faults.until(() -> !writing.getAsBoolean(), 500);
    actors.forEach(CompletableFuture::join);
    faults.heal();
    outside.report();
    consumers.forEach(this::compareAtRest);
    world.checkHalted();
  }

  private void compareAtRest(Consumer consumer) {
    long giveUp = world.scheduler.now() + World.PATIENCE_NANOS;
    while (failure.isEmpty()) {
      world.invariants.check(
          Invariant.FEED, world.scheduler.now() < giveUp, "a consumer never catches up");
      try {
        if (consume(consumer, 100, 0)) {
          return;
        }
      } catch (MetadataException e) {
        tolerate(e);
        if (!World.isPassing(e.code())) {
          return;
        }
      }
      faults.sleepUpTo(20);
    }
  }

  private String directory() {
    StringBuilder path = new StringBuilder(dice.chance(75) ? FEED : "/top");
    for (int depth = dice.between(1, 2); depth > 0; depth--) {
      path.append(dice.oneOf("/a", "/b", "/a.b"));
    }
    return path.toString();
  }

  private void write() {
    String directory = directory();
    String file = directory + dice.oneOf("/f", "/0");
    MetadataClient client = world.client;
    switch (dice.below(16)) {
      case 0, 1, 2, 3, 4 ->
          client.createFile(
              file, FileOptions.DEFAULT.withParents(true).withComplete(dice.chance(30)));
      case 5 -> client.completeFile(file, CompleteOptions.DEFAULT.withSize(dice.below(100)));
      case 6 -> client.rename(file, directory() + "/f", true);
      case 7, 8, 9, 10 -> client.rename(directory, directory(), true);
      case 11 ->
          client.delete(dice.oneOf(file, directory), DeleteOptions.DEFAULT.withRecursive(true));
      case 12, 13 ->
          client.setAttributes(
              dice.oneOf(file, directory, directory),
              AttributeChanges.NONE.mode(dice.oneOf(0755, 0755, 0711, 0700)));
      default -> outside.act();
    }
  }

  /** An exact read journals its comparison, so two reads may never have one state index. */
  private static boolean hasNews(MetadataClient client, FeedMirror mirror) {
    FeedPage next = client.feeds().read(mirror.path(), mirror.position(), 1, Duration.ZERO).value();
    return next.getMore() || next.getChangesCount() > 0;
  }

  /** Reads one page at any master, and returns whether the consumer could then be compared. */
  private boolean consume(Consumer consumer, int limit, int waitMillis) {
    FeedMirror mirror = consumer.mirror();
    MetadataClient client =
        consumer
            .client()
            .withReadFrom(dice.oneOf(ReadFrom.values()))
            .withReadOptions(ReadOptions.DEFAULT.withSyncIntervalMillis(dice.chance(10) ? 0 : -1));
    Answer<FeedPage> answer =
        client.feeds().read(mirror.path(), mirror.position(), limit, Duration.ofMillis(waitMillis));
    FeedPage page = answer.value();
    int count = dice.chance(20) ? dice.between(0, page.getChangesCount()) : page.getChangesCount();
    page.getChangesList()
        .subList(0, count)
        .forEach(change ->
            world.history.note(
                "consumer "
                    + consumers.indexOf(consumer)
                    + " at "
                    + change.getStateIndex()
                    + ": "
                    + change.getKind()
                    + " "
                    + change.getOldPath()
                    + " "
                    + change.getPath()));
    try {
      mirror.apply(page, count);
    } catch (AssertionError e) {
      throw new Invariants.Broken(Invariant.FEED, e.getMessage());
    }
    if (page.getMore() || count < page.getChangesCount() || dice.chance(50)) {
      return false;
    }
    Set<Long> states = new HashSet<>();
    Map<String, String> listed = mirror.listed(client, states::add);
    if (!states.equals(Set.of(answer.served().stateIndex())) && hasNews(client, mirror)) {
      return false;
    }
    world.invariants.check(
        Invariant.FEED,
        listed.equals(mirror.entries()),
        "consumer "
            + consumers.indexOf(consumer)
            + " has "
            + mirror.entries()
            + ", but the listing has "
            + listed);
    return true;
  }

  private CompletableFuture<Void> repeat(
      BooleanSupplier more, int maxPauseMillis, Runnable action) {
    return CompletableFuture.runAsync(() ->
        attempt(() -> {
          while (failure.isEmpty() && more.getAsBoolean()) {
            faults.sleepUpTo(maxPauseMillis);
            try {
              action.run();
            } catch (MetadataException e) {
              tolerate(e);
            }
          }
        }));
  }

  /**
   * Random changes fail often, and a watched directory can be missing or closed. A position must
   * stay valid.
   */
  private void tolerate(MetadataException e) {
    world.invariants.check(
        Invariant.FEED,
        e.code() != ErrorCode.POSITION_EXPIRED
            && e.code().fault() != ErrorCode.Fault.BUG
            && !"from".equals(e.context().get("field")),
        e.toString());
  }

  private void attempt(Runnable work) {
    try {
      work.run();
    } catch (AssertionError | RuntimeException e) {
      world.history.note("FAILED: " + e);
      failure = failure.or(() -> Optional.of(e));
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
    store.close();
  }
}
