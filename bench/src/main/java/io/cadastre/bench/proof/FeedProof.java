package io.cadastre.bench.proof;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.bucket.GrowingBucket;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.Workspace;
import io.cadastre.client.FeedIterator;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.inode.proto.InodeKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * What a change feed costs, how soon a watcher has a change, and how that compares with listing a
 * bucket.
 */
@Command(name = "feed")
public final class FeedProof extends Proof {
  private static final int NEW_FILES = 1_000;
  private static final int WATCHERS = 1_000;
  private static final int WARM_UP_SAMPLES = 30;
  private static final long PAUSE_MILLIS = 10;
  private static final String MOUNT = "/lake";

  @Option(names = "--plugins", required = true, description = "The lib/ufs of an installation.")
  private Path plugins;

  @Option(names = "--files", description = "The size of the bucket.")
  private Long files;

  private FeedProof() {
    super("feed");
  }

  /** Exit code 0 unless a result is wrong. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FeedProof()).execute(arguments));
  }

  @Override
  protected Map<String, String> configuration() {
    return Map.of("cadastre.master.ufs.plugins.dir", plugins.toAbsolutePath().toString());
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    rates(session, verdict);
    ownChanges(session, verdict);
    long size = files != null ? files : small ? 100_000 : 10_000_000;
    try (GrowingBucket bucket = new GrowingBucket(size, WARM_UP_SAMPLES + samples() + NEW_FILES)) {
      MetadataClient client = session.client();
      client.mount(MOUNT, "s3://lake/", MountOptions.DEFAULT.withProperties(bucket.mountOptions()));
      // The first read of the queue invalidates the mount, so it must precede the load.
      long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
      while (client.listMounts().value().getMounts(0).getEvents().getGapMillis() == 0) {
        if (System.nanoTime() - deadline > 0) {
          throw new IOException("The leader has not read the event queue within a minute");
        }
        Thread.sleep(PAUSE_MILLIS);
      }
      client.loadMetadata(
          MOUNT, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
      client.feeds().create(MOUNT, FeedOptions.DEFAULT);
      verdict.note("the bucket has %,d files", size);
      FeedIterator watch = client.feeds().watch(MOUNT, FeedStart.NOW);
      delays("from a store event", watch, number -> MOUNT + "/" + bucket.add(1).get(0), verdict);
      newFiles(client, bucket, watch, verdict);
    }
  }

  private int samples() {
    return small ? 200 : 2_000;
  }

  /** The three cases take turns, in rotating order. */
  private void rates(BenchSession session, Verdict verdict) throws InterruptedException {
    Workspace written = session.workspace(100);
    List<String> feeds = List.of("", session.workspace(1).top(), written.top());
    OperationSource creates = written.createFiles(Long.MAX_VALUE);
    int rounds = small ? 9 : 31;
    double[][] rates = new double[feeds.size()][rounds];
    for (int round = -rounds; round < rounds; round++) {
      for (int turn = 0; turn < feeds.size(); turn++) {
        int which = Math.floorMod(round + turn, feeds.size());
        // Negative rounds warm up.
        rates[which][Math.max(0, round)] = rate(session.client(), creates, feeds.get(which));
      }
    }
    verdict.note(
        "creates without any feed: %,.0f/s",
        Arrays.stream(rates[0]).sorted().toArray()[rounds / 2]);
    share("beside another directory's feed", rates[1], rates[0], verdict);
    share("in a feed", rates[2], rates[0], verdict);
  }

  /**
   * @param feed the directory that has a feed meanwhile; empty for none
   */
  private double rate(MetadataClient client, OperationSource creates, String feed)
      throws InterruptedException {
    if (!feed.isEmpty()) {
      client.feeds().create(feed, FeedOptions.DEFAULT);
    }
    double rate =
        AsyncLoad.run(client, creates, 128, 1, Duration.ofMillis(small ? 800 : 2_000))
            .orThrow()
            .perSecond();
    if (!feed.isEmpty()) {
      client.feeds().remove(feed);
    }
    return rate;
  }

  private static void share(String name, double[] rates, double[] baseline, Verdict verdict) {
    int count = rates.length;
    double[] shares =
        IntStream.range(0, count).mapToDouble(i -> 100 * rates[i] / baseline[i]).sorted().toArray();
    verdict.note(
        "creates %s: median %.0f %%, quartiles %.0f to %.0f %%",
        name, shares[count / 2], shares[count / 4], shares[count - 1 - count / 4]);
  }

  /** Measures one watcher while many others wait for another directory of the same feed. */
  private void ownChanges(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    MetadataClient client = session.client();
    Workspace workspace = session.workspace(2);
    String quiet = workspace.directory(0);
    String busy = workspace.directory(1);
    client.feeds().create(workspace.top(), FeedOptions.DEFAULT);
    String position = client.feeds().watch(quiet, FeedStart.NOW).position();
    // Pools start their fixed number of threads on demand.
    AsyncLoad.run(
            () -> client.feeds().readAsync(quiet, position, 0, Duration.ofMillis(1)),
            16,
            1,
            Duration.ofSeconds(2))
        .orThrow();
    long before = threads(session);
    var idle =
        Stream.generate(() -> client.feeds().readAsync(quiet, position, 0, Duration.ofMinutes(1)))
            .limit(WATCHERS)
            .toList();
    delays(
        "from the start of a create",
        client.feeds().watch(busy, FeedStart.NOW),
        number -> {
          client.createFile(busy + "/" + number);
          return busy + "/" + number;
        },
        verdict);
    long after = threads(session);
    verdict.note(
        "threads of all masters: %d, and %d with %d idle watchers",
        before, after, idle.stream().filter(page -> !page.isDone()).count());
    client.createFile(quiet + "/end");
    idle.forEach(CompletableFuture::join);
  }

  private static long threads(BenchSession session) throws IOException {
    long threads = 0;
    for (String master : session.cluster().names()) {
      try (Stream<Path> tasks =
          Files.list(Path.of("/proc/" + session.cluster().pid(master) + "/task"))) {
        threads += tasks.count();
      }
    }
    return threads;
  }

  /**
   * @param writer creates one file, and returns its path
   */
  private void delays(String name, FeedIterator watch, IntFunction<String> writer, Verdict verdict)
      throws InterruptedException {
    Histogram delays = LoadResult.histogram();
    boolean right = true;
    for (int i = -WARM_UP_SAMPLES; i < samples(); i++) {
      CompletableFuture<String> seen = CompletableFuture.supplyAsync(() -> nextFile(watch));
      // Measures a watcher that is already waiting.
      Thread.sleep(PAUSE_MILLIS);
      long start = System.nanoTime();
      right &= writer.apply(i).equals(seen.join());
      if (i >= 0) {
        delays.recordValue(System.nanoTime() - start);
      }
    }
    verdict.claim(right, "the watcher has received each of %d files once", samples());
    double p99 = delays.getValueAtPercentile(99) / 1e6;
    verdict.note(
        "%s to the watcher: p50 %.0f ms, p99 %.0f ms",
        name, delays.getValueAtPercentile(50) / 1e6, p99);
  }

  private static String nextFile(FeedIterator watch) {
    FeedChange change = watch.next();
    while (change.getInode().getKind() != InodeKind.FILE) {
      change = watch.next();
    }
    return change.getPath();
  }

  private static Set<String> nextFiles(FeedIterator watch) {
    return Stream.generate(() -> nextFile(watch)).limit(NEW_FILES).collect(Collectors.toSet());
  }

  private static void newFiles(
      MetadataClient client, GrowingBucket bucket, FeedIterator watch, Verdict verdict)
      throws IOException, InterruptedException {
    String position = watch.position();
    long requests = bucket.bucketRequests();
    long queueRequests = bucket.queueRequests();
    long start = System.nanoTime();
    Set<String> added =
        bucket.add(NEW_FILES).stream().map(key -> MOUNT + "/" + key).collect(Collectors.toSet());
    verdict.claim(
        nextFiles(watch).equals(added), "the watcher has found the %d new files", NEW_FILES);
    long watched = System.nanoTime();
    verdict.claim(
        nextFiles(client.feeds().changes(MOUNT, position)).equals(added), "so has a later job");
    long read = System.nanoTime();
    long feedRequests = bucket.bucketRequests() - requests;
    bucket.listAll();
    long listNanos = System.nanoTime() - read;
    long listRequests = bucket.bucketRequests() - requests - feedRequests;
    verdict.note(
        "that job took %.0f ms, and listing the bucket %.0f ms",
        (read - watched) / 1e6, listNanos / 1e6);
    verdict.note("requests to the bucket: %d, and %d for listing it", feedRequests, listRequests);
    verdict.note(
        "from their events to the watcher: %.0f ms, and %d requests to the queue",
        (watched - start) / 1e6, bucket.queueRequests() - queueRequests);
  }
}
