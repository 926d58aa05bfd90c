package io.cadastre.server.model;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CompleteFile;
import io.cadastre.core.api.proto.CreateFile;
import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.api.proto.Invalidate;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.PushEvents;
import io.cadastre.core.api.proto.UpdateMount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.model.Invariants.Invariant;
import io.cadastre.server.simulation.s3.SimulatedHttpClient;
import io.cadastre.server.simulation.scheduler.Scheduler;
import io.cadastre.ufs.s3.QueueServer;
import io.cadastre.ufs.spi.UfsPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Moves the names of a bucket through all their states, in combination: present, absent, not
 * loaded, excluded, kept, incomplete and skipped. It uses the product's S3 store and its webhook.
 *
 * <p>A run consists of races. Each has some of these actors: another program that announces its
 * writes by events or by {@code invalidate}, a client that completes or abandons files, an
 * administrator who changes options and policies, loads, and readers. Private entries must stay
 * private at all times. After a race, every kind of read must equal the bucket at interval -1.
 */
final class NamesRun implements Run {
  static final String OWNER = "alice";

  private static final String MOUNT = BucketSetup.MOUNTS.get(0);
  private static final String SECRET = "the-secret-of-the-simulation";
  private static final int OPERATIONS_PER_RACE = 25;
  private static final int RACES_PER_ROOT = 4;

  /** About as long as a small sync takes. */
  private static final int PAUSE_MILLIS = 40;

  /** Two of them have the name of a directory, and one is not a valid path. */
  private static final List<String> KEYS =
      List.of(
          "f",
          "key.pem",
          "a/f",
          "a/key.pem",
          "a/k",
          "a/k/f",
          "a/k/key.pem",
          "a/_tmp/f",
          "a/_tmp/p/f",
          "a//g",
          "b",
          "b/f");

  private static final List<List<String>> EXCLUSIONS =
      List.of(
          List.of(),
          List.of(),
          List.of("*.pem"),
          List.of("_tmp"),
          List.of("*.pem", "k"),
          List.of("a"));

  private final World world;
  private final Dice dice;
  private final Faults injected;
  private final RandomFaults faults;
  private final BucketSetup setup;
  private final BucketEndpoint endpoint;
  private final Path secretFile;
  private final int races;

  /**
   * Each run leaves out some features, because the fault of one can hide the faults of the others.
   */
  private final List<String> keys;

  private final int percentPrivate;
  private final int percentSettings;

  private String root;
  private NamesOracle oracle;
  private NamesReader reader;
  private List<String> patterns = List.of();
  private boolean hasFaults;
  private int writes;

  /** Called by {@link SeedResult}, through reflection. */
  NamesRun(Scheduler scheduler, long seed, int operations, Path directory) {
    this.dice = new Dice(seed);
    Map<String, String> settings =
        Map.of(
            "cadastre.master.ufs.deadline", "3s",
            "cadastre.master.ufs.events.gap.pause", "0",
            "cadastre.master.metadata.sync.invalidated.rate", dice.oneOf("0", "200"),
            "cadastre.master.metadata.sync.concurrency.level", dice.oneOf("1", "3"),
            "cadastre.user.file.metadata.load.type", "ONCE");
    this.world = new World(scheduler, seed, directory, PlantedBug.NONE, settings);
    this.injected = new Faults(world);
    this.faults = new RandomFaults(world, injected, dice);
    this.setup = new BucketSetup(List.of(), true, false, dice.oneOf(2, 3, 1_000), "5GB");
    this.endpoint = new BucketEndpoint(world, setup, new ConservationChecker(world.invariants));
    this.secretFile = directory.resolve("webhook.secret");
    this.races = Math.max(1, operations / OPERATIONS_PER_RACE);
    this.keys = dice.chance(70) ? KEYS : List.of("f", "key.pem", "a/f");
    this.percentPrivate = dice.chance(70) ? 70 : 0;
    this.percentSettings = dice.chance(70) ? 50 : 0;
    SimulatedHttpClient.install(endpoint);
  }

  static String at(String path) {
    return MOUNT + "/" + path;
  }

  @Override
  public Optional<Throwable> run() {
    try {
      mount();
      for (int race = 0; race < races; race++) {
        if (race % RACES_PER_ROOT == 0) {
          fill("r" + race);
        }
        if (dice.chance(percentPrivate)) {
          makePrivate();
        }
        race();
        world.history.note("at rest: " + oracle.page(root + "/", false));
        reader.check(paths());
        world.checkHalted();
      }
      Comparison comparison = new Comparison(world);
      new AtRest(world, injected, new Reads(world, comparison), comparison).checkCluster();
      return Optional.empty();
    } catch (AssertionError | RuntimeException | IOException e) {
      Throwable failure = e instanceof CompletionException ? e.getCause() : e;
      world.history.note("FAILED: " + failure);
      return Optional.of(failure);
    }
  }

  private void mount() throws IOException {
    Files.writeString(secretFile, SECRET);
    Map<String, String> options = new TreeMap<>(setup.options(MOUNT));
    options.put("s3.events.secret", "file:" + secretFile);
    options.put("permissions.inherit", dice.oneOf("true", "false"));
    world.history.note(setup + ", inherits: " + options.get("permissions.inherit"));
    world.client.mount(
        MOUNT,
        "s3://simulated/",
        MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
  }

  /** Starts a directory that nobody has loaded. */
  private void fill(String name) {
    root = name;
    oracle = new NamesOracle(endpoint.bucket, root);
    oracle.exclude(patterns);
    reader = new NamesReader(world, dice, oracle, root);
    write(root + "/public");
    keys.stream().filter(key -> dice.chance(45)).forEach(key -> write(root + "/" + key));
    sendEvent(root + "/public", false);
  }

  private List<String> paths() {
    return keys.stream().filter(key -> !key.contains("//")).map(key -> root + "/" + key).toList();
  }

  private void makePrivate() {
    Map<String, Long> entries = oracle.entries();
    entries.keySet().removeIf(path -> path.endsWith("public") || oracle.isContested(path));
    if (!entries.isEmpty()) {
      String path = dice.from(List.copyOf(entries.keySet()));
      boolean directory = entries.get(path) == NamesOracle.DIRECTORY;
      world.history.note("make " + path + " private");
      world.client.setAttributes(
          at(path), AttributeChanges.NONE.owner(OWNER).mode(directory ? 0700 : 0600));
      oracle.madePrivate(path, directory);
    }
  }

  /**
   * A new exclusion invalidates everything, which hides other faults. So actors often stay away.
   */
  private void race() {
    world.history.note("#race in " + root);
    hasFaults = dice.chance(15);
    List<CompletableFuture<Void>> actors = new ArrayList<>();
    start(actors, 75, dice.between(1, 5), this::changeOutside);
    start(actors, 45, dice.between(1, 2), this::writeAsClient);
    start(actors, percentSettings, dice.between(1, 2), this::changeSettings);
    start(actors, 35, 1, this::load);
    for (int readers = 0; readers < 2; readers++) {
      start(actors, 60, dice.between(2, 6), () -> tolerate(() -> reader.read(dice.from(paths()))));
    }
    CompletableFuture<Void> all =
        CompletableFuture.allOf(actors.toArray(CompletableFuture<?>[]::new));
    if (hasFaults) {
      faults.until(all::isDone, 3 * PAUSE_MILLIS);
    }
    all.join();
    faults.heal();
  }

  private void start(
      List<CompletableFuture<Void>> actors, int percent, int times, Runnable action) {
    if (dice.chance(percent)) {
      actors.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < times; i++) {
              faults.sleepUpTo(PAUSE_MILLIS);
              action.run();
            }
          }));
    }
  }

  /** Only a fault may fail a read or a load, whatever changes beside it. */
  private void tolerate(Runnable read) {
    try {
      read.run();
    } catch (MetadataException e) {
      world.history.note("   " + e.code() + ": " + e.getMessage());
      world.invariants.check(Invariant.AVAILABLE, hasFaults, e.code() + ": " + e.getMessage());
    }
  }

  private void write(String key) {
    oracle.changing(key, false);
    endpoint.bucket.write(key, new byte[++writes]);
  }

  private void changeOutside() {
    String key = root + "/" + dice.from(keys);
    boolean removes = endpoint.bucket.object(key).isPresent() && dice.chance(65);
    if (removes) {
      oracle.changing(key, true);
      endpoint.bucket.remove(key);
    } else {
      write(key);
    }
    faults.sleepUpTo(PAUSE_MILLIS / 2);
    String directory =
        key.contains("//") ? key.substring(0, key.indexOf("//")) : UfsPath.parent(key);
    if (dice.chance(65)) {
      sendEvent(key, removes);
    } else if (dice.chance(15)) {
      invalidate(root, true);
    } else {
      invalidate(key.contains("//") || dice.chance(60) ? directory : key, false);
    }
  }

  private void sendEvent(String key, boolean removed) {
    String body =
        QueueServer.notification(
            removed ? "ObjectRemoved:Delete" : "ObjectCreated:Put", "simulated", key);
    PushEvents.Builder push =
        PushEvents.newBuilder()
            .setPath(MOUNT)
            .setSecret(SECRET)
            .setBody(ByteString.copyFromUtf8(body));
    require("event for " + key, CallRequest.newBuilder().setPushEvents(push));
  }

  private void invalidate(String path, boolean recursive) {
    Invalidate.Builder invalidate =
        Invalidate.newBuilder().addPaths(at(path)).setRecursive(recursive);
    require("invalidate " + path, CallRequest.newBuilder().setInvalidate(invalidate));
  }

  /** Creates a file, and ends it. Meanwhile this client or another program may write its key. */
  private void writeAsClient() {
    String key = dice.from(paths());
    oracle.changing(key, false);
    CreateFile.Builder create = CreateFile.newBuilder().setPath(at(key)).setParents(true);
    OwnCalls.Answer created = call("create " + key, CallRequest.newBuilder().setCreateFile(create));
    if (created.refusal().isPresent()) {
      return;
    }
    long id = created.done().getInodeId();
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    start(
        writers,
        80,
        dice.between(1, 2),
        () -> {
          write(key);
          sendEvent(key, false);
          if (dice.chance(60)) {
            tolerate(() -> reader.read(key));
          }
        });
    if (dice.chance(50)) {
      writers.forEach(CompletableFuture::join);
    }
    faults.sleepUpTo(3 * PAUSE_MILLIS);
    CompleteFile.Builder complete = CompleteFile.newBuilder().setPath(at(key)).setInodeId(id);
    if (dice.chance(40)
        || call("complete " + key, CallRequest.newBuilder().setCompleteFile(complete))
            .refusal()
            .isPresent()) {
      Delete.Builder delete =
          Delete.newBuilder().setPath(at(key)).setInodeId(id).setCadastreOnly(true);
      call("abandon " + key, CallRequest.newBuilder().setDelete(delete));
    }
    writers.forEach(CompletableFuture::join);
  }

  private void changeSettings() {
    UpdateMount.Builder update = UpdateMount.newBuilder().setPath(MOUNT);
    List<String> next = dice.from(EXCLUSIONS);
    if (dice.chance(15)) {
      String interval = dice.oneOf("0", "-1", "1h");
      tolerate(() ->
          world.client.setPolicy(
              at(root + "/a"), Map.of("cadastre.user.file.metadata.sync.interval", interval)));
      return;
    }
    if (next.equals(patterns)) {
      update
          .addSetOptionsBuilder()
          .setName("requests.concurrency")
          .setValue("" + dice.between(4, 64));
    } else if (next.isEmpty()) {
      update.addRemoveOptions("exclude");
    } else {
      update.addSetOptionsBuilder().setName("exclude").setValue(String.join(",", next));
    }
    require("exclude " + next, CallRequest.newBuilder().setUpdateMount(update));
    patterns = next;
    oracle.exclude(next);
  }

  private void load() {
    LoadOptions options = LoadOptions.DEFAULT.withRecursive(true).withForce(dice.chance(75));
    world.history.note("load" + (options.force() ? ", forced" : ""));
    tolerate(() -> {
      LoadMetadataProgress result = world.client.loadMetadata(at(root), options, progress -> {});
      world.history.note("load has ended");
      world.invariants.check(
          Invariant.AVAILABLE,
          hasFaults
              || result.getFailuresList().stream()
                  .allMatch(
                      failure -> failure.getMessage().matches(".*(same name|empty component).*")),
          result.getFailuresList().toString());
    });
  }

  private void require(String what, CallRequest.Builder request) {
    OwnCalls.Answer answer = call(what, request);
    world.invariants.check(
        Invariant.ANSWERS, answer.refusal().isEmpty(), what + ": " + answer.text());
  }

  private OwnCalls.Answer call(String what, CallRequest.Builder request) {
    world.history.note(what);
    OwnCalls.Answer answer = world.own.settle(world.own.identified(request));
    world.history.note(what + ": " + answer.text());
    world.invariants.check(
        Invariant.ANSWERS,
        answer.refusal().filter(code -> code.fault() == ErrorCode.Fault.BUG).isEmpty(),
        what + ": " + answer.text());
    return answer;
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
