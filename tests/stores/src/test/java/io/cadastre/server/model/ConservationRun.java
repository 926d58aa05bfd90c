package io.cadastre.server.model;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.ConservationChecker.Outcome;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.simulation.s3.SimulatedHttpClient;
import io.cadastre.server.simulation.scheduler.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs random renames and deletes through the product's S3 store, on two mounts of one bucket,
 * while the {@link ConservationChecker} judges each change of the bucket. A run consists of rounds,
 * each in a new directory that another program has filled.
 *
 * <p>The seed chooses the bucket's modes, the faults, cancellations, the read-only switch and the
 * other program's writes. Writers often use equal names, sizes and bytes. Every change must end
 * within 60 store deadlines, plus the wait for a large copy that may arrive late.
 */
final class ConservationRun implements Run {
  private static final int OPERATIONS_PER_ROUND = 200;
  private static final int CALLS_PER_ROUND = 5;
  private static final int MAX_SETUP_ATTEMPTS = 20;

  /** About how long a call takes without faults. */
  private static final int CALL_MILLIS = 150;

  private static final Map<String, String> SETTINGS =
      Map.of(
          "cadastre.master.ufs.deadline", BucketEndpoint.STORE_DEADLINE.toMillis() + "ms",
          "cadastre.master.metadata.sync.invalidated.rate", "200",
          "cadastre.master.metadata.sync.concurrency.level", "1",
          "cadastre.user.file.metadata.load.type", "ONCE");

  /** When the other mount and other programs write. */
  private enum Writers {
    NONE,
    BETWEEN_CALLS,
    /** Needs conditional requests: nothing else protects a write that follows the last lookup. */
    DURING_CALLS
  }

  private final World world;
  private final Dice dice;
  private final Faults injected;
  private final RandomFaults faults;
  private final BucketSetup setup;
  private final ConservationChecker checker;
  private final BucketEndpoint endpoint;
  private final int rounds;

  /** Called by {@link SeedResult}, through reflection. */
  ConservationRun(Scheduler scheduler, long seed, int operations, Path directory) {
    this.world = new World(scheduler, seed, directory, PlantedBug.NONE, SETTINGS);
    this.dice = new Dice(seed);
    this.injected = new Faults(world);
    this.faults = new RandomFaults(world, injected, dice);
    this.setup = BucketSetup.draw(dice);
    this.checker = new ConservationChecker(world.invariants);
    this.endpoint = new BucketEndpoint(world, setup, checker);
    this.rounds = Math.max(1, operations / OPERATIONS_PER_ROUND);
    SimulatedHttpClient.install(endpoint);
  }

  @Override
  public Optional<Throwable> run() {
    try {
      world.history.note(setup.toString());
      MountOptions shared = MountOptions.DEFAULT.withWritable(true).withShared(true);
      for (String mount : BucketSetup.MOUNTS) {
        retry(() ->
            world.client.mount(
                mount, "s3://simulated/", shared.withProperties(setup.options(mount))));
      }
      for (int round = 0; round < rounds; round++) {
        round("r" + round);
      }
      Comparison comparison = new Comparison(world);
      new AtRest(world, injected, new Reads(world, comparison), comparison).checkCluster();
      endpoint.bucket.finishCompletions();
      endpoint.checkRequests();
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      Throwable failure = e instanceof CompletionException ? e.getCause() : e;
      world.history.note("FAILED: " + failure);
      return Optional.of(failure);
    }
  }

  private void round(String root) {
    Writers writers =
        dice.chance(35)
            ? Writers.NONE
            : setup.conditions() && dice.chance(85) ? Writers.DURING_CALLS : Writers.BETWEEN_CALLS;
    world.history.note("#" + root + ", other writers: " + writers);
    BucketWorkload workload = new BucketWorkload(endpoint.bucket, dice, root);
    workload.fill();
    List<String> mounts = BucketSetup.MOUNTS.subList(0, writers == Writers.NONE ? 1 : 2);
    for (int number = 0; number < CALLS_PER_ROUND; number++) {
      for (String mount : mounts) {
        if (number == 0 || (writers != Writers.NONE && dice.chance(40))) {
          load(mount + "/" + root, writers == Writers.NONE || dice.chance(70));
        }
      }
      play(workload, workload.call(dice.from(mounts)), writers);
      endpoint.checkRequests();
      world.checkHalted();
    }
  }

  /** Runs one call, together with its rivals and faults. */
  private void play(BucketWorkload workload, BucketCall call, Writers writers) {
    if (writers == Writers.BETWEEN_CALLS && dice.chance(50)) {
      workload.interfere(call);
    }
    boolean cancels = dice.chance(20);
    boolean mayStop = cancels || workload.hasObstacles();
    List<CompletableFuture<Void>> actors = new ArrayList<>();
    actors.add(within(CALL_MILLIS / 5, () -> call(call, writers, mayStop)));
    if (writers == Writers.DURING_CALLS) {
      if (dice.chance(60)) {
        String other = BucketSetup.MOUNTS.get(1 - BucketSetup.MOUNTS.indexOf(call.mount()));
        BucketCall rival = workload.rival(other, call);
        actors.add(
            within(
                dice.chance(75) ? CALL_MILLIS / 5 : CALL_MILLIS,
                () -> call(rival, writers, mayStop)));
      }
      for (int writes = dice.below(4); writes > 0; writes--) {
        Runnable write = () -> workload.interfere(call);
        if (dice.chance(60)) {
          endpoint.afterChanges(dice.between(1, 4), write);
        } else {
          actors.add(within(someMillis(), write));
        }
      }
    }
    if (cancels) {
      actors.add(within(someMillis(), () -> cancel(call)));
    }
    if (dice.chance(10)) {
      actors.add(within(CALL_MILLIS, this::freeze));
    }
    if (dice.chance(25)) {
      Fault.Kind kind =
          dice.oneOf(
              Fault.Kind.STORE_ERRORS,
              Fault.Kind.LOST_STORE_ANSWERS,
              Fault.Kind.LATE_STORE_ANSWERS);
      injected.begin(new Fault(kind, 0, 0, 2 * CALL_MILLIS));
    }
    if (dice.chance(30)) {
      faults.until(actors.get(0)::isDone, CALL_MILLIS);
    }
    CompletableFuture.allOf(actors.toArray(CompletableFuture<?>[]::new)).join();
    endpoint.dropActions();
    faults.heal();
  }

  /** Sometimes long enough to reach a call that waits after a fault. */
  private int someMillis() {
    return dice.chance(90) ? CALL_MILLIS : (int) BucketEndpoint.LATE.toMillis();
  }

  private CompletableFuture<Void> within(int millis, Runnable action) {
    return CompletableFuture.runAsync(() -> {
      faults.sleepUpTo(millis);
      action.run();
    });
  }

  private OwnCalls.Answer settle(BucketCall call) {
    CallRequest request = world.own.identified(call.request());
    long start = world.scheduler.now();
    long bytes = checker.largestSource(call);
    while (true) {
      OwnCalls.Answer answer = world.own.settle(request);
      bytes = Math.max(bytes, checker.largestSource(call));
      if (hasEnded(answer)
          || ConservationChecker.isOverdue(
              Duration.ofNanos(world.scheduler.now() - start), bytes)) {
        return answer;
      }
    }
  }

  private static boolean hasEnded(OwnCalls.Answer answer) {
    return answer.isGivenUp() || answer.refusal().filter(World::isPassing).isEmpty();
  }

  private void call(BucketCall call, Writers writers, boolean mayStop) {
    world.history.note(call.toString());
    checker.begin(call);
    OwnCalls.Answer answer = settle(call);
    String what = call + ": " + answer.text();
    world.history.note(what);
    endpoint.checkRequests();
    ErrorCode code = answer.refusal().orElse(null);
    world.invariants.check(Invariant.TERMINATION, hasEnded(answer), what);
    world.invariants.check(
        Invariant.OUTCOMES, code == null || code.fault() != ErrorCode.Fault.BUG, what);
    if (writers == Writers.NONE) {
      world.invariants.check(
          Invariant.NO_FALSE_CONFLICT,
          code != ErrorCode.INODE_CHANGED && code != ErrorCode.OUT_OF_SYNC,
          what);
    }
    if (writers == Writers.NONE && !mayStop) {
      world.invariants.check(
          Invariant.RETRIES, code == null || code.fault() == ErrorCode.Fault.CALLER, what);
    }
    checker.end(
        call, code == null ? Outcome.DONE : answer.isGivenUp() ? Outcome.UNKNOWN : Outcome.FAILED);
  }

  private void cancel(BucketCall call) {
    try {
      world.client.cancelChange(call.namespacePath());
      world.history.note("   canceled " + call);
    } catch (MetadataException e) {
      world.invariants.check(
          Invariant.LARGE_CHANGES,
          e.code() == ErrorCode.NOT_FOUND,
          "cannot cancel: " + e.getMessage());
    }
  }

  private void freeze() {
    world.client.readOnly().turnOn("simulated", waiting -> {});
    world.history.note("   read-only");
    faults.sleepUpTo(CALL_MILLIS);
    world.client.readOnly().turnOff();
    world.history.note("   writable");
  }

  private void load(String path, boolean recursive) {
    world.history.note("load " + path + (recursive ? " recursively" : ""));
    LoadOptions options = LoadOptions.DEFAULT.withRecursive(recursive).withForce(true);
    retry(() -> world.client.loadMetadata(path, options, progress -> {}));
  }

  /** The bucket's modes also fail requests while no fault is running. */
  private void retry(Runnable preparation) {
    for (int attempt = 1; ; attempt++) {
      try {
        preparation.run();
        return;
      } catch (MetadataException e) {
        if (attempt == MAX_SETUP_ATTEMPTS) {
          throw e;
        }
        world.history.note("   again: " + e.getMessage());
      }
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
  }
}
