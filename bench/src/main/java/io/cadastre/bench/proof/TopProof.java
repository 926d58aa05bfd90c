package io.cadastre.bench.proof;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.Workspace;
import io.cadastre.bench.report.Figure;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.config.ConfigKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * How soon `top` names a greedy user, and what its counting costs. For the cost, a second cluster
 * counts nothing, and the two take turns, so that other work on the machine slows both alike.
 */
@Command(name = "top")
public final class TopProof extends Proof {
  private static final int MODEST_USERS = 49;
  private static final long MODEST_PERIOD_MILLIS = 50;
  private static final String GREEDY = "job-17";
  private static final Duration WINDOW = Duration.ofSeconds(12);
  private static final Duration NAMED_WITHIN = Duration.ofSeconds(5);
  private static final Duration HANG = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 100;
  private static final int CALLERS = 128;
  private static final int DIRECTORIES = 1_000;
  private static final double MIN_SHARE = 0.97;
  private static final TopRequest ALL_USERS = TopRequest.newBuilder().setLimit(100).build();

  @Option(names = "--warm-up", description = "Seconds for each; default 60, with --small 10.")
  private Integer warmUp;

  private TopProof() {
    super("top");
  }

  /** Exit code 0 unless a result is wrong. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new TopProof()).execute(arguments));
  }

  @Override
  protected void run(BenchSession counting, Verdict verdict)
      throws IOException, InterruptedException {
    Workspace files = filled(counting);
    ProcessCluster cluster =
        new ProcessCluster(
            top().resolve("not-counting"),
            3,
            freePort(),
            masterOptions(),
            Map.of(ConfigKeys.TOP_ENABLED.name(), "false"));
    try (BenchSession control = BenchSession.open(cluster, counting.report())) {
      compare(
          new Side("counting", counting, files.stat(fileCount())),
          new Side("not counting", control, filled(control).stat(fileCount())),
          verdict);
      verdict.claim(
          control.client().admin().top(ALL_USERS).getUsersCount() == 0,
          "control: the second cluster has counted nothing");
    }
    findGreedy(counting, files, verdict);
  }

  private long fileCount() {
    return small ? 10_000 : 100_000;
  }

  private Workspace filled(BenchSession session) throws InterruptedException {
    Workspace files = session.workspace(DIRECTORIES);
    AsyncLoad.run(session.client(), files.createFiles(fileCount()), 16, 100, UNLIMITED).orThrow();
    return files;
  }

  /** One of the two clusters, and its rounds. */
  private record Side(
      String name, BenchSession session, OperationSource stats, List<Figure> rounds) {
    Side(String name, BenchSession session, OperationSource stats) {
      this(name, session, stats, new ArrayList<>());
    }

    Figure measure(Duration time) throws InterruptedException {
      return session.measure("stat, " + name, stats, CALLERS, 1, time);
    }

    double median(ToDoubleFunction<Figure> value) {
      return rounds.stream().mapToDouble(value).sorted().toArray()[rounds.size() / 2];
    }
  }

  private void compare(Side on, Side off, Verdict verdict) throws InterruptedException {
    Duration warm = Duration.ofSeconds(warmUp != null ? warmUp : small ? 10 : 60);
    on.session().report().section("warm-up");
    on.measure(warm);
    off.measure(warm);
    int count = small ? 5 : 31;
    on.session().report().section(count + " rounds");
    for (int round = 0; round < count; round++) {
      for (Side side : round % 2 == 0 ? List.of(on, off) : List.of(off, on)) {
        side.rounds().add(side.measure(Duration.ofSeconds(small ? 2 : 4)));
      }
    }
    double[] shares =
        IntStream.range(0, count)
            .mapToDouble(i -> on.rounds().get(i).perSecond() / off.rounds().get(i).perSecond())
            .sorted()
            .toArray();
    verdict.claim(on.session().report().errors() == 0, "no stat failed");
    verdict.target(
        shares[count / 2] >= MIN_SHARE,
        "stat: %,.0f/s with counting, %,.0f/s without; median %.1f %% (at least %.0f %%),"
            + " quartiles %.1f to %.1f %%",
        on.median(Figure::perSecond),
        off.median(Figure::perSecond),
        100 * shares[count / 2],
        100 * MIN_SHARE,
        100 * shares[count / 4],
        100 * shares[count - 1 - count / 4]);
    verdict.note(
        "the leader's CPU time per stat: %.2f us with counting, %.2f us without",
        on.median(Figure::leaderMicros), off.median(Figure::leaderMicros));
  }

  /** All 50 users are modest for a whole window. Then one of them sends as fast as it can. */
  private void findGreedy(BenchSession session, Workspace files, Verdict verdict)
      throws InterruptedException {
    OperationSource stats = files.stat(fileCount());
    ScheduledExecutorService pace = Executors.newSingleThreadScheduledExecutor();
    AtomicBoolean over = new AtomicBoolean();
    try (MetadataClient greedy = BenchSession.builder(session.cluster()).user(GREEDY).build()) {
      for (int i = 0; i <= MODEST_USERS; i++) {
        String name = "job-" + i;
        MetadataClient user = session.client().withCaller(new CallerIdentity(name, List.of()));
        // The greedy user starts last in the ranking.
        long period = MODEST_PERIOD_MILLIS * (name.equals(GREEDY) ? 2 : 1);
        pace.scheduleAtFixedRate(() -> user.submit(stats.next()), i, period, TimeUnit.MILLISECONDS);
      }
      Thread.sleep(WINDOW.toMillis());
      TopReport before = session.client().admin().top(ALL_USERS);
      long users =
          before.getUsersList().stream().filter(r -> r.getUser().startsWith("job-")).count();
      verdict.claim(users == MODEST_USERS + 1, "top lists %d of the 50 users", users);
      verdict.claim(!isNamed(before), "control: %s is not first while it is modest", GREEDY);

      long start = System.nanoTime();
      IntStream.range(0, CALLERS).forEach(unused -> flood(greedy, stats, over));
      TopReport report;
      do {
        Thread.sleep(POLL_MILLIS);
        report = session.client().admin().top(ALL_USERS);
      } while (!isNamed(report) && System.nanoTime() - start < HANG.toNanos());
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      over.set(true);
      verdict.claim(isNamed(report), "top names %s as the heaviest user and client", GREEDY);
      verdict.target(
          millis <= NAMED_WITHIN.toMillis(),
          "it does so %d ms after the flood began (at most %d ms)",
          millis,
          NAMED_WITHIN.toMillis());
    } finally {
      pace.shutdownNow();
    }
  }

  private static void flood(MetadataClient client, OperationSource stats, AtomicBoolean over) {
    if (!over.get()) {
      client.submit(stats.next()).thenRun(() -> flood(client, stats, over));
    }
  }

  /** First in both tables, and with twice the rate of the second, so that nobody could miss it. */
  private static boolean isNamed(TopReport report) {
    return report.getUsers(0).getUser().equals(GREEDY)
        && report.getClients(0).getUser().equals(GREEDY)
        && report.getUsers(0).getCallsPerSecond() >= 2 * report.getUsers(1).getCallsPerSecond();
  }
}
