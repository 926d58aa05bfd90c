package io.cadastre.server.model;

import io.cadastre.client.MountOptions;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.simulation.s3.SimulatedHttpClient;
import io.cadastre.server.simulation.scheduler.Scheduler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;

/**
 * Checks the rules that no single sync or call can keep alone. Each round mounts a new prefix of a
 * bucket with the product's S3 store, and runs {@link PartialReads} or a {@link SharedDirectory} on
 * it. Some mounts expect events and get none, so that the leader's samples find the changes. The
 * last round runs {@link NewPartitions}.
 */
final class PartsRun implements Run {
  static final String MOUNT = BucketSetup.MOUNTS.get(0);

  private static final int OPERATIONS_PER_ROUND = 40;

  private final World world;
  private final Dice dice;
  private final Faults injected;
  private final RandomFaults faults;
  private final BucketSetup setup;
  private final BucketEndpoint endpoint;
  private final PartialReads.Scale scale;
  private final Path secretFile;
  private final int rounds;

  /** Called by {@link SeedResult}, through reflection. */
  PartsRun(Scheduler scheduler, long seed, int operations, Path directory) {
    this.dice = new Dice(seed);
    this.scale = PartialReads.Scale.draw(dice);
    Map<String, String> settings =
        Map.of(
            "cadastre.master.ufs.deadline", "3s",
            "cadastre.master.ufs.events.gap.pause", "0",
            "cadastre.master.ufs.events.sample.interval", "1s",
            "cadastre.master.metadata.sync.concurrency.level", dice.oneOf("1", "3"),
            "cadastre.user.file.metadata.load.type", "ONCE");
    this.world = new World(scheduler, seed, directory, PlantedBug.NONE, settings);
    this.injected = new Faults(world);
    this.faults = new RandomFaults(world, injected, dice);
    this.setup = new BucketSetup(List.of(), true, false, scale.pageKeys(), "5GB");
    this.endpoint = new BucketEndpoint(world, setup, new ConservationChecker(world.invariants));
    this.secretFile = directory.resolve("webhook.secret");
    this.rounds = Math.max(2, operations / OPERATIONS_PER_ROUND);
    SimulatedHttpClient.install(endpoint);
  }

  @Override
  public Optional<Throwable> run() {
    try {
      Files.writeString(secretFile, "the-secret-of-the-simulation");
      boolean readsFirst = dice.chance(50);
      for (int round = 0; round < rounds; round++) {
        round("r" + round + "/", (round % 2 == 0) == readsFirst);
        world.checkHalted();
      }
      mount("partitions/", setup.options(MOUNT));
      new NewPartitions(world, dice, faults, endpoint.bucket, "partitions/").run();
      world.client.unmount(MOUNT);
      Comparison comparison = new Comparison(world);
      new AtRest(world, injected, new Reads(world, comparison), comparison).checkCluster();
      return Optional.empty();
    } catch (AssertionError | RuntimeException | IOException e) {
      Throwable failure = e instanceof CompletionException ? e.getCause() : e;
      world.history.note("FAILED: " + failure);
      return Optional.of(failure);
    }
  }

  private void round(String prefix, boolean reads) {
    boolean sampled = dice.chance(25);
    Map<String, String> options = new TreeMap<>(setup.options(MOUNT));
    options.put("permissions.inherit", dice.oneOf("true", "false"));
    world.history.note("#" + prefix + ", " + scale + ", sampled: " + sampled + ", " + options);
    if (sampled) {
      options.put("s3.events.secret", "file:" + secretFile);
    }
    mount(prefix, options);
    if (reads) {
      new PartialReads(world, dice, faults, endpoint, prefix, scale, sampled).run();
    } else {
      new SharedDirectory(world, dice, endpoint.bucket, prefix).run();
    }
    world.client.unmount(MOUNT);
  }

  private void mount(String prefix, Map<String, String> options) {
    endpoint.bucket.write(prefix + "kept", new byte[0]);
    world.client.mount(
        MOUNT,
        "s3://simulated/" + prefix,
        MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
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
