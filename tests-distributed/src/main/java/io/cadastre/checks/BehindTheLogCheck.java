package io.cadastre.checks;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.cluster.ProcessUsage;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.PacedLoad;
import io.cadastre.bench.load.Workspace;
import io.cadastre.bench.proof.Proof;
import io.cadastre.bench.proof.Verdict;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * A follower is down while the others write more than their log keeps for it. It comes back by a
 * checkpoint while the cluster is written to; also if it or who lends the checkpoint is killed, and
 * bytes of what has come are flipped.
 */
@Command(name = "behind-the-log")
public final class BehindTheLogCheck extends Proof {
  /** A wait fails after this long without progress. */
  private static final Duration STALL = Duration.ofMinutes(10);

  private static final long PAUSE_MILLIS = 100;
  private static final int CALLERS = 16;
  private static final int BATCH = 100;
  private static final String DAMAGED = "is damaged; fetching it again";
  private static final String FETCHING = "Fetching checkpoint ";

  /** A fetched file in which the check has flipped a bit, and its content after that. */
  private record Flip(Path file, byte[] content) {
    boolean isOnDisk() throws IOException {
      try {
        return Arrays.equals(Files.readAllBytes(file), content);
      } catch (NoSuchFileException e) {
        return false;
      }
    }
  }

  /** What the restarted follower did with a damaged file. */
  private enum Outcome {
    REPORTED,
    /** It deleted the file unread, because it now fetches a newer checkpoint. */
    OBSOLETE,
    MISSED
  }

  @Option(names = "--seed", description = "Of the moments of the kills. Default: a new one.")
  private long seed = System.nanoTime() % 1_000_000;

  @Option(
      names = "--files",
      description = "Twice as many changes are missed. Default: 1000000, or 50000 with --small.")
  private long files;

  private BenchSession session;
  private ProcessCluster cluster;
  private Verdict verdict;
  private OperationSource source;

  /** The follower that is left behind. */
  private String away;

  private BehindTheLogCheck() {
    super("behind-the-log");
  }

  /** Exit code 0 if the check passes. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new BehindTheLogCheck()).execute(arguments));
  }

  @Override
  protected Map<String, String> configuration() {
    return Map.of(
        "cadastre.master.raft.log.hold", small() ? "1MB" : "32MB",
        "cadastre.master.raft.segment.size", small() ? "1MB" : "16MB");
  }

  @Override
  protected void run(BenchSession opened, Verdict found) throws IOException, InterruptedException {
    session = opened;
    cluster = opened.cluster();
    verdict = found;
    if (files == 0) {
      files = small() ? 50_000 : 1_000_000;
    }
    Workspace workspace = session.workspace((int) Math.max(1, files / 1_000));
    AsyncLoad.run(session.client(), workspace.createFiles(files), CALLERS, BATCH, UNLIMITED)
        .orThrow();
    source = workspace.setAttributes(files);
    String leader = cluster.leader(session.client());
    away = cluster.names().stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();

    leaveBehind(2 * files);
    backUnderLoad();
    assertEqual();

    leaveBehind(files / 2);
    breakTransfers(small() ? 4 : 20, files / 2);
    assertEqual();
  }

  /** Kills the follower, and writes until nobody has the log that it lacks. */
  private void leaveBehind(long operations) throws IOException, InterruptedException {
    long had = number(cluster.address(away), "applied index");
    cluster.kill(away);
    long written = change(operations);
    while (firstInLog() <= had + 1) {
      written += change(operations / 10);
    }
    verdict.note(
        "%s was down for %,d changes; it has entry %,d, and the others' logs begin at %,d",
        away, written, had, firstInLog());
  }

  private long change(long operations) throws InterruptedException {
    AtomicLong left = new AtomicLong(operations);
    return AsyncLoad.run(
            session.client(),
            () -> left.getAndDecrement() > 0 ? source.next() : null,
            CALLERS,
            BATCH,
            UNLIMITED)
        .orThrow()
        .operations();
  }

  /** Where the log of those that run begins, once what it does not have to keep is gone. */
  private long firstInLog() {
    long first = Long.MAX_VALUE;
    for (String name : others()) {
      session.client().admin().checkpoint(cluster.address(name));
      first = Math.min(first, number(cluster.address(name), "log starts at"));
    }
    return first;
  }

  private List<String> others() {
    return cluster.names().stream().filter(name -> !name.equals(away)).toList();
  }

  private long number(String master, String key) {
    return session.client().admin().report(master).getLinesList().stream()
        .filter(line -> line.getKey().equals(key))
        .map(ReportLine::getValue)
        .mapToLong(Long::parseLong)
        .findFirst()
        .orElseThrow();
  }

  private void backUnderLoad() throws IOException, InterruptedException {
    AtomicBoolean back = new AtomicBoolean();
    int rate = small() ? 200 : 2_000;
    CompletableFuture<LoadResult> load =
        CompletableFuture.supplyAsync(() -> {
          try {
            return PacedLoad.run(
                session.client(), () -> back.get() ? null : source.next(), rate, UNLIMITED);
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
    long start = System.nanoTime();
    cluster.start(away);
    awaitServing();
    double seconds = (System.nanoTime() - start) / 1e9;
    back.set(true);
    LoadResult written = load.join().orThrow();
    verdict.note(
        "back %.1f s after its start, with %,d changes a second (load average %.1f)",
        seconds, rate, ProcessUsage.loadAverage());
    verdict.note(
        "a change took %.1f ms meanwhile, 1 of 100 more than %.0f ms",
        written.micros(50) / 1_000, written.micros(99) / 1_000);
    verdict.claim(fetched() == 1, "it fetched one checkpoint for that");
  }

  /** Until it answers reads that are as new as the leader's. */
  private void awaitServing() throws InterruptedException {
    MetadataClient pinned =
        session.client().withReadFrom(ReadFrom.ANY).pinnedTo(cluster.address(away));
    String progress = "";
    long end = System.nanoTime() + STALL.toNanos();
    while (true) {
      try {
        pinned.withTimeout(Duration.ofSeconds(10)).getStatus("/");
        return;
      } catch (MetadataException e) {
        String now = info().map(info -> info.getState() + info.getAppliedIndex()).orElse("");
        if (!now.equals(progress)) {
          progress = now;
          end = System.nanoTime() + STALL.toNanos();
        } else if (System.nanoTime() - end >= 0) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    }
  }

  private void assertEqual() {
    MetadataClient client = session.client().withTimeout(STALL);
    String equal = client.admin().checkState().getVerdict();
    long counted = client.count("/").value().getFiles();
    verdict.claim(
        equal.equals("EQUAL") && counted == files,
        "states of all three: %s; %,d files",
        equal,
        counted);
  }

  /**
   * Kills the receiver or the lender at a random moment, time and again.
   *
   * @param changes that leave the follower behind once more, should it have its checkpoint already
   */
  private void breakTransfers(int kills, long changes) throws IOException, InterruptedException {
    Random random = new Random(seed);
    List<Outcome> flips = new ArrayList<>();
    int lenders = 0;
    // So slowly that it is seldom done before the next kill.
    cluster.configure(away, Map.of("cadastre.master.snapshot.transfer.rate", "1MB"));
    cluster.start(away);
    long fetched = fetched();
    for (int kill = 0; kill < kills; kill++) {
      while (!isFetching(fetched)) {
        awaitServing();
        leaveBehind(changes);
        cluster.start(away);
        fetched = fetched();
      }
      TimeUnit.MILLISECONDS.sleep(random.nextInt(small() ? 300 : 1_500));
      if (kill % 4 == 1) {
        cluster.restart(lender());
        lenders++;
      } else {
        cluster.kill(away);
        Optional<Flip> flip = flipByte(random);
        if (kill == kills - 1) {
          cluster.configure(away, Map.of());
        }
        if (flip.isPresent()) {
          flips.add(restartWith(flip.get()));
        } else {
          cluster.start(away);
        }
      }
    }
    awaitServing();
    verdict.note(
        "killed the receiver %d times and the lender %d times; seed %d",
        kills - lenders, lenders, seed);
    long found = cluster.logged(away, DAMAGED);
    int obsolete = Collections.frequency(flips, Outcome.OBSOLETE);
    verdict.claim(
        found > 0 && found + obsolete == flips.size() && !flips.contains(Outcome.MISSED),
        "flipped %d bytes, found %d; %d were in files that a newer checkpoint did not need",
        flips.size(),
        found,
        obsolete);
  }

  /** Starts the follower, and waits until it has examined the files that it already has. */
  private Outcome restartWith(Flip flip) throws IOException, InterruptedException {
    List<String> before = checkpointIds();
    String report = flip.file().getFileName() + " " + DAMAGED;
    long reports = cluster.logged(away, report);
    cluster.start(away);
    long end = System.nanoTime() + STALL.toNanos();
    while (checkpointIds().size() == before.size()) {
      if (System.nanoTime() - end >= 0) {
        throw new IllegalStateException(away + " does not resume its download");
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    if (flip.isOnDisk()) {
      return Outcome.MISSED;
    }
    if (cluster.logged(away, report) > reports) {
      return Outcome.REPORTED;
    }
    boolean same = checkpointIds().get(before.size()).equals(before.get(before.size() - 1));
    return same ? Outcome.MISSED : Outcome.OBSOLETE;
  }

  /** The checkpoint of each download that the follower has begun or resumed. */
  private List<String> checkpointIds() throws IOException {
    return cluster.logLines(away, FETCHING).stream()
        .map(line -> line.substring(line.indexOf(FETCHING), line.indexOf(" at index ")))
        .toList();
  }

  /** What the follower reports of itself, if it answers. */
  private Optional<NodeInfo> info() {
    return session.client().admin().nodeInfos().stream()
        .flatMap(answer -> answer.info().stream())
        .filter(info -> info.getNode().equals(away))
        .findFirst();
  }

  /** How many checkpoints it has fetched so far. */
  private long fetched() throws IOException {
    return cluster.logged(away, "Fetched checkpoint ");
  }

  /**
   * Waits until a part of the next checkpoint has come.
   *
   * @param before how many it had fetched before that
   * @return false if all of it is there already
   */
  private boolean isFetching(long before) throws IOException, InterruptedException {
    long end = System.nanoTime() + STALL.toNanos();
    while (System.nanoTime() - end < 0) {
      if (info().map(NodeInfo::getState).orElse("").matches("fetching [1-9].*")) {
        return true;
      }
      if (fetched() > before) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
    }
    throw new IllegalStateException(away + " fetches nothing");
  }

  /** A follower lends if one can. */
  private String lender() {
    String leader = cluster.leader(session.client());
    return others().stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
  }

  /** In the largest file that has come whole; these are named by their hash. */
  private Optional<Flip> flipByte(Random random) throws IOException {
    Path parts = cluster.storage(away).resolve("incoming").resolve("parts");
    if (!Files.isDirectory(parts)) {
      return Optional.empty();
    }
    List<Path> files;
    try (Stream<Path> all = Files.list(parts)) {
      files = all.toList();
    }
    Path largest = null;
    for (Path file : files) {
      byte[] content = Files.readAllBytes(file);
      if (content.length > (largest == null ? 0 : Files.size(largest))
          && file.getFileName().toString().equals(sha256(content))
          // Not a file of its store, which has another name there.
          && Files.getAttribute(file, "unix:nlink").equals(1)) {
        largest = file;
      }
    }
    if (largest == null) {
      return Optional.empty();
    }
    byte[] content = Files.readAllBytes(largest);
    content[random.nextInt(content.length)] ^= 1;
    Files.write(largest, content);
    return Optional.of(new Flip(largest, content));
  }

  private static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
