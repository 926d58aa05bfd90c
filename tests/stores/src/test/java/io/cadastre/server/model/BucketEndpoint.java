package io.cadastre.server.model;

import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.model.ConservationChecker.Version;
import io.cadastre.server.model.StoreFaults.Mode;
import io.cadastre.server.simulation.s3.SimulatedHttpClient;
import io.cadastre.server.simulation.scheduler.Machine;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.StoredObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves a {@link MemoryBucket} on a simulated machine, with latency and the faults of {@link
 * StoreFaults}, and reports each change to the checker.
 *
 * <p>A request still arrives if its sender is killed or paused, but not after its timeout: the
 * product assumes that. Only a slow multipart completion takes effect later.
 */
final class BucketEndpoint implements SimulatedHttpClient.Endpoint {
  static final Duration STORE_DEADLINE = Duration.ofSeconds(1);

  /** The duration of a late response and of a slow completion. */
  static final Duration LATE = STORE_DEADLINE.plusMillis(300);

  private static final int STILL_COMPLETING = 504;
  private static final long MAX_LATENCY_NANOS = 5_000_000;

  /** One message in so many takes up to so many times longer, and others overtake it. */
  private static final int SLOW_FACTOR = 20;

  final MemoryBucket bucket;
  private final World world;
  private final ConservationChecker checker;
  private final Machine machine;
  private final int pageKeys;
  private final Map<Long, Runnable> actions = new HashMap<>();
  private long changes;
  private long lastRequestNanos;
  private Invariants.Broken broken;

  BucketEndpoint(World world, BucketSetup setup, ConservationChecker checker) {
    this.world = world;
    this.checker = checker;
    this.machine = world.scheduler.addMachine("bucket", 1, 0);
    this.pageKeys = setup.pageKeys();
    this.bucket =
        new MemoryBucket(
            setup.conditions(),
            404,
            () -> Instant.ofEpochMilli(machine.call(System::currentTimeMillis)));
    setup.modes().forEach(bucket.faults()::enable);
    bucket.faults().completionTime(LATE);
    bucket.faults().limitTo(request -> request.isFromMaster() && !completesOnePart(request));
    bucket.observe((key, before, after, cause) -> changed(key, after, cause));
  }

  /** The store may copy a small file as one part. Only large objects are slow to complete. */
  private static boolean completesOnePart(Request request) {
    return request.operation() == BucketOperation.COMPLETE_UPLOAD
        && !new String(request.body(), StandardCharsets.UTF_8).contains("<PartNumber>2<");
  }

  /** Runs an action after so many more changing requests, and so in the middle of a call. */
  void afterChanges(int count, Runnable action) {
    actions.put(changes + count, action);
  }

  /** Returns once no request has arrived for this long. */
  void awaitQuiet(long nanos) {
    while (world.scheduler.now() - lastRequestNanos < nanos) {
      world.scheduler.sleep(nanos / 10);
    }
  }

  void dropActions() {
    actions.clear();
  }

  /** Throws the first violation that a request has caused. */
  void checkRequests() {
    if (broken != null) {
      throw broken;
    }
  }

  @Override
  public void send(Request request, CompletableFuture<Answer> response) {
    lastRequestNanos = world.scheduler.now();
    Optional<InProcessMaster> sender = world.cluster.masterOn(Machine.current());
    if (sender.isEmpty()) {
      // The threads of a killed master run until they have stopped.
      reset(response);
      return;
    }
    if (request.operation() == BucketOperation.DELETE_OBJECT
        || request.operation() == BucketOperation.DELETE_OBJECTS) {
      // On the bucket's machine, so that a pause of the sender cannot delay the request here.
      machine.run(() -> reportNamespace(sender.get(), mountOf(request)));
    }
    after(latency(), () -> serve(request, response));
  }

  private void reportNamespace(InProcessMaster sender, String mount) {
    Map<String, String> fingerprints = new HashMap<>();
    sender
        .look(view -> Bucket.walk(view, mount))
        .ifPresent(known -> {
          known.forEach((path, entry) -> fingerprints.put(path, entry.content()));
          checker.namespaceHas(mount, fingerprints);
        });
  }

  private void serve(Request request, CompletableFuture<Answer> response) {
    if (response.isDone()) {
      return;
    }
    String key = request.query().getOrDefault("prefix", request.key());
    Answer answer =
        world.storeFaults.strikes(Mode.ERRORS, key)
            ? Answer.error(500, "InternalError")
            : bucket.answer(withSmallPages(request));
    world.history.note(
        "      "
            + mountOf(request)
            + " "
            + request.operation()
            + " "
            + key
            + ": "
            + answer.status());
    if (request.changes()) {
      changes++;
      Optional.ofNullable(actions.remove(changes)).ifPresent(Runnable::run);
    }
    if (world.storeFaults.strikes(Mode.LOST_ANSWERS, key)) {
      after(latency(), () -> reset(response));
    } else {
      boolean late =
          answer.status() == STILL_COMPLETING || world.storeFaults.strikes(Mode.LATE_ANSWERS, key);
      after(late ? LATE.toNanos() : latency(), () -> response.complete(answer));
    }
  }

  /** S3 may return fewer keys than a listing asks for. */
  private Request withSmallPages(Request request) {
    Map<String, String> query = new HashMap<>(request.query());
    query.computeIfPresent(
        "max-keys", (name, keys) -> String.valueOf(Math.min(pageKeys, Integer.parseInt(keys))));
    return new Request(request.method(), request.key(), query, request.headers(), request.body());
  }

  private void changed(String key, StoredObject object, Request cause) {
    Version now = object == null ? null : versionOf(object);
    boolean outside = cause == null || !cause.isFromMaster();
    world.history.note(
        "   "
            + (outside ? "outside" : mountOf(cause))
            + (now == null ? " deletes " + key : " writes " + key + " " + now));
    if (outside) {
      checker.changedOutside(key, now);
    } else if (broken == null) {
      try {
        checker.changedBy(mountOf(cause), key, now);
      } catch (Invariants.Broken e) {
        world.history.note("BROKEN: " + e.invariant());
        broken = e;
      }
    }
  }

  private static Version versionOf(StoredObject object) {
    return new Version(
        object.text() + object.size(),
        Long.toHexString(object.size()) + "-" + object.etag().replace("\"", ""));
  }

  private static String mountOf(Request request) {
    return BucketSetup.mountOf(request.headers().get("host"));
  }

  private static void reset(CompletableFuture<Answer> response) {
    response.completeExceptionally(new IOException("Connection reset"));
  }

  private void after(long nanos, Runnable action) {
    machine.post(machine.after(nanos), action);
  }

  private long latency() {
    boolean slow = world.scheduler.random().nextInt(SLOW_FACTOR) == 0;
    return world.scheduler.random().nextLong(MAX_LATENCY_NANOS * (slow ? SLOW_FACTOR : 1));
  }
}
