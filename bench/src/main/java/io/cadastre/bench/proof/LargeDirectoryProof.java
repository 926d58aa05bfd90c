package io.cadastre.bench.proof;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.cluster.ProcessUsage;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.PacedLoad;
import io.cadastre.bench.load.Workspace;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** A directory of very many entries: listing it, memory meanwhile, and removing it. */
@Command(name = "large-directory")
public final class LargeDirectoryProof extends Proof {
  private static final int OTHERS_PER_SECOND = 1_000;

  /** The default of cadastre.master.reclaim.entries.per.second. */
  private static final long RECLAIMED_PER_SECOND = 100_000;

  private static final String PENDING = "cadastre_reclaim_pending";
  private static final String RECLAIMED = "cadastre_reclaim_entries_total";

  private LargeDirectoryProof() {
    super("large-directory");
  }

  /** Exit code 0 unless a result is wrong. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new LargeDirectoryProof()).execute(arguments));
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    long entries = small ? 100_000 : 1_000_000;
    MetadataClient client = session.client();
    Workspace large = session.workspace(1);
    AsyncLoad.run(client, large.createFiles(entries), 16, 100, UNLIMITED).orThrow();
    String path = large.directory(0);
    for (int i = 0; i < 3; i++) {
      list(client, path, entries);
    }
    firstPages(client, path, verdict);
    listings(session, client, path, entries, verdict);
    removal(session, client, large, entries, verdict);
  }

  private static void firstPages(MetadataClient client, String path, Verdict verdict) {
    double[] millis = new double[21];
    for (int i = 0; i < millis.length; i++) {
      long start = System.nanoTime();
      try (ListStream pages = client.list(path)) {
        pages.next();
        millis[i] = (System.nanoTime() - start) / 1e6;
      }
    }
    Arrays.sort(millis);
    double median = millis[millis.length / 2];
    verdict.note(
        "first page after %.1f ms, median of %d; slowest %.1f ms",
        median, millis.length, millis[millis.length - 1]);
  }

  private static long list(MetadataClient client, String path, long entries) {
    long seen = 0;
    try (ListStream pages = client.list(path)) {
      while (pages.hasNext()) {
        seen += pages.next().entries().size();
      }
    }
    if (seen != entries) {
      throw new IllegalStateException("listed " + seen + " of " + entries + " entries");
    }
    return seen;
  }

  private static void listings(
      BenchSession session, MetadataClient client, String path, long entries, Verdict verdict)
      throws InterruptedException {
    long leader = session.cluster().pid(session.cluster().leader(client));
    long own = ProcessHandle.current().pid();
    long leaderBefore = memoryOf(leader);
    long ownBefore = memoryOf(own);
    double best = 0;
    double sum = 0;
    int rounds = 5;
    for (int i = 0; i < rounds; i++) {
      long start = System.nanoTime();
      list(client, path, entries);
      double rate = entries * 1e9 / (System.nanoTime() - start);
      best = Math.max(best, rate);
      sum += rate;
    }
    verdict.note(
        "listing %,.0f entries/s, mean of %d; best %,.0f (load average %.1f)",
        sum / rounds, rounds, best, ProcessUsage.loadAverage());
    long leaderGrowth = memoryOf(leader) - leaderBefore;
    long ownGrowth = memoryOf(own) - ownBefore;
    verdict.note("memory of the leader over these listings: %+,d KiB", leaderGrowth >> 10);
    verdict.note("memory of the client: %+,d KiB", ownGrowth >> 10);
  }

  private static void removal(
      BenchSession session, MetadataClient client, Workspace large, long entries, Verdict verdict)
      throws IOException, InterruptedException {
    ProcessCluster cluster = session.cluster();
    String leader = cluster.leader(client);
    double reclaimed = cluster.metric(leader, RECLAIMED);
    Workspace others = session.workspace(100);
    AsyncLoad.run(client, others.createFiles(10_000), 16, 100, UNLIMITED).orThrow();
    AtomicLong made = new AtomicLong();
    OperationSource mix = mix(others, made);
    // As long as the reclaiming takes at least, so that all of the load falls into it.
    Duration time = Duration.ofMillis(Math.max(1_000, entries * 1_000 / RECLAIMED_PER_SECOND));
    PacedLoad.run(client, mix, OTHERS_PER_SECOND, time).orThrow();
    LoadResult before = PacedLoad.run(client, mix, OTHERS_PER_SECOND, time).orThrow();

    long start = System.nanoTime();
    client.delete(large.directory(0), DeleteOptions.DEFAULT.withRecursive(true));
    double millis = (System.nanoTime() - start) / 1e6;
    verdict.note("rm -R responded after %.1f ms", millis);
    verdict.claim(isGone(client, large), "nothing under it is reachable right behind the answer");

    double pending = cluster.metric(leader, PENDING);
    LoadResult during = PacedLoad.run(client, mix, OTHERS_PER_SECOND, time).orThrow();
    double meanwhile = cluster.metric(leader, RECLAIMED) - reclaimed;
    verdict.note(
        "%.0f directories waited to be reclaimed when the load began, and %,.0f entries were reclaimed during it",
        pending, meanwhile);
    verdict.claim(isGone(client, large), "nor later");
    cluster.awaitMetric(PENDING, 0, UNLIMITED);
    double all = cluster.metric(leader, RECLAIMED) - reclaimed;
    verdict.claim(all >= entries, "all is reclaimed in the end: %,.0f entries", all);
    LoadResult after = PacedLoad.run(client, mix, OTHERS_PER_SECOND, time).orThrow();
    verdict.note(
        "p99 of %d other operations/s while it is reclaimed: %.0f us; before %.0f us, after %.0f us",
        OTHERS_PER_SECOND, during.micros(99), before.micros(99), after.micros(99));
  }

  /** Half stats, half creates. */
  private static OperationSource mix(Workspace others, AtomicLong made) {
    OperationSource stats = others.stat(10_000);
    OperationSource creates = others.createDirectories(Long.MAX_VALUE);
    return () -> made.getAndIncrement() % 2 == 0 ? stats.next() : creates.next();
  }

  private static boolean isGone(MetadataClient client, Workspace large) {
    boolean gone = true;
    for (long file : new long[] {0, 1, 50_000, 99_999}) {
      gone &= !client.exists(large.file(file)).value();
    }
    try (ListStream pages = client.list(large.directory(0))) {
      return gone && !pages.hasNext();
    } catch (MetadataException e) {
      return gone && e.code() == ErrorCode.NOT_FOUND;
    }
  }

  /**
   * What lives in the heap, and what is resident: a master, and the client here, touch all of their
   * heap at the start.
   */
  private static long memoryOf(long process) throws InterruptedException {
    return ProcessUsage.liveHeapBytes(process) + ProcessUsage.residentBytes(process);
  }
}
