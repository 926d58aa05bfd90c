package io.cadastre.bench.proof;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.cluster.ProcessUsage;
import io.cadastre.bench.load.AsyncLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.bench.load.OperationSource;
import io.cadastre.bench.load.PacedLoad;
import io.cadastre.bench.load.Workspace;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.config.MasterJvm;
import io.cadastre.core.config.ReadFrom;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * What a read costs the masters at each level, answered by the leader and by a follower, in
 * processor time; and how soon a follower shows what was just written.
 */
@Command(name = "read-price")
public final class ReadPriceProof extends Proof {
  private static final int CALLERS = 128;
  private static final long FILES = 10_000;
  private static final double MAX_OF_LOCAL = 1.3;
  private static final double LEADER_MICROS = 1;
  private static final double SHOWN_MILLIS = 3;

  /** With --small: how much more may be taken, since a single round counts. */
  private static final double SMALL_ALLOWANCE = 2;

  private static final Map<String, ReadOptions> LEVELS = new LinkedHashMap<>();

  static {
    LEVELS.put("linearizable", ReadOptions.DEFAULT);
    LEVELS.put("session", ReadOptions.DEFAULT.withReadLevel(ReadLevel.SESSION));
    LEVELS.put("bounded=1s", ReadOptions.DEFAULT.withBoundMillis(1_000));
    LEVELS.put("local", ReadOptions.DEFAULT.withReadLevel(ReadLevel.LOCAL));
  }

  @Option(names = "--rate", description = "Stats a second; by default what 128 callers get.")
  private int rate;

  /** Microseconds of processor time: of each master for a read, or all that was used so far. */
  private record Cpu(double leader, double follower) {
    private Cpu minus(Cpu other) {
      return new Cpu(leader - other.leader, follower - other.follower);
    }

    private Cpu times(double factor) {
      return new Cpu(leader * factor, follower * factor);
    }
  }

  /** The two masters that are asked, each by a client that asks no other one. */
  private record Masters(ProcessCluster cluster, String leader, String follower) {
    private static Masters of(BenchSession session) {
      ProcessCluster cluster = session.cluster();
      String leader = cluster.leader(session.client());
      String follower =
          cluster.names().stream().filter(name -> !name.equals(leader)).findFirst().orElseThrow();
      return new Masters(cluster, leader, follower);
    }

    private MetadataClient client(MetadataClient client, String master) {
      return client.withReadFrom(ReadFrom.ANY).pinnedTo(cluster.address(master));
    }

    private Cpu used() {
      return new Cpu(
          ProcessUsage.cpuMicros(cluster.pid(leader)),
          ProcessUsage.cpuMicros(cluster.pid(follower)));
    }
  }

  private static final String QUESTIONS = "cadastre_replica_barrier_micros_count";

  private final Map<String, List<Cpu>> prices = new LinkedHashMap<>();
  private double readsForAQuestion;
  private long failed;

  private ReadPriceProof() {
    super("read-price");
  }

  /** Exit code 0 unless a result is wrong. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new ReadPriceProof()).execute(arguments));
  }

  /** An election on a busy machine would mix up who pays for what. */
  @Override
  protected Map<String, String> configuration() {
    return Map.of(
        "cadastre.master.raft.election.timeout.min", "3s",
        "cadastre.master.raft.election.timeout.max", "5s");
  }

  /** What is read again and again is compiled soon, so that the warm-up can be short. */
  @Override
  protected List<String> masterOptions() {
    return Stream.concat(
            MasterJvm.DEFAULT_OPTIONS.stream(), Stream.of("-XX:CompileThresholdScaling=1"))
        .toList();
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    Workspace workspace = session.workspace(100);
    AsyncLoad.run(session.client(), workspace.createFiles(FILES), 16, 100, UNLIMITED).orThrow();
    Masters masters = Masters.of(session);
    // Before anything is measured the compilers take more processor time than the reads.
    round(session, masters, workspace, Duration.ofSeconds(10));
    prices.clear();
    failed = 0;
    for (int i = 0; i < (small ? 1 : 3); i++) {
      round(session, masters, workspace, Duration.ofSeconds(small ? 3 : 5));
    }
    verdict.claim(failed == 0, "no read failed (%d)", failed);
    prices(verdict);
    for (String level : List.of("linearizable", "session")) {
      shown(session.client(), masters, workspace, level, verdict);
    }
    if (!masters.leader().equals(masters.cluster().leader(session.client()))) {
      verdict.note("The leader changed during the run, so these figures are not valid.");
    }
  }

  /** Reads at each level from each of the two, so that what the machine does besides hits all. */
  private void round(BenchSession session, Masters masters, Workspace workspace, Duration time)
      throws IOException, InterruptedException {
    Cpu before = masters.used();
    TimeUnit.NANOSECONDS.sleep(time.toNanos());
    Cpu idle = masters.used().minus(before).times(1.0 / time.toNanos());
    for (Map.Entry<String, ReadOptions> level : LEVELS.entrySet()) {
      OperationSource stats =
          () ->
              Operation.getStatus(
                  workspace.file(ThreadLocalRandom.current().nextLong(FILES)), level.getValue());
      for (String master : List.of(masters.leader(), masters.follower())) {
        double questions = masters.cluster().metric(masters.follower(), QUESTIONS);
        Cpu start = masters.used();
        LoadResult done = load(masters.client(session.client(), master), stats, time);
        failed += done.errors();
        Cpu used = masters.used().minus(start).minus(idle.times(done.nanos()));
        prices
            .computeIfAbsent(
                name(level.getKey(), master.equals(masters.leader())), key -> new ArrayList<>())
            .add(used.times(1.0 / done.operations()));
        questions = masters.cluster().metric(masters.follower(), QUESTIONS) - questions;
        if (level.getKey().equals("linearizable") && master.equals(masters.follower())) {
          readsForAQuestion = done.operations() / questions;
        }
      }
    }
  }

  private double limit(double full) {
    return small ? SMALL_ALLOWANCE * full : full;
  }

  private LoadResult load(MetadataClient client, OperationSource stats, Duration time)
      throws InterruptedException {
    return rate == 0
        ? AsyncLoad.run(client, stats, CALLERS, 1, time)
        : PacedLoad.run(client, stats, rate, time);
  }

  private static String name(String level, boolean leader) {
    return level + (leader ? " from the leader" : " from a follower");
  }

  private double median(String name, ToDoubleFunction<Cpu> master) {
    double[] sorted = prices.get(name).stream().mapToDouble(master).sorted().toArray();
    return sorted[sorted.length / 2];
  }

  private void prices(Verdict verdict) {
    verdict.note(
        "microseconds of processor time for a stat, %s, above an idle master's; median of %d"
            + " rounds; load average %.1f",
        rate == 0 ? CALLERS + " callers" : rate + " a second",
        prices.values().iterator().next().size(),
        ProcessUsage.loadAverage());
    for (String name : prices.keySet()) {
      verdict.note(
          "%-31s leader %6.2f   follower %6.2f",
          name, median(name, Cpu::leader), median(name, Cpu::follower));
    }
    double linearizable = median(name("linearizable", false), Cpu::follower);
    double local = median(name("local", false), Cpu::follower);
    verdict.target(
        linearizable <= limit(MAX_OF_LOCAL) * local,
        "a linearizable read costs a follower %.2f times a local one (at most %.1f)",
        linearizable / local,
        limit(MAX_OF_LOCAL));
    double asked = median(name("linearizable", false), Cpu::leader);
    verdict.target(
        asked <= limit(LEADER_MICROS),
        "and the leader %.2f us (at most %.0f us); %.1f such reads share a question to it",
        asked,
        limit(LEADER_MICROS),
        readsForAQuestion);
    double own = median(name("linearizable", true), Cpu::leader);
    // Each follower gives all of its time; the leader what their questions leave of its own.
    verdict.note(
        "three machines answer %.1f times the linearizable reads of one",
        1 + 2 * (own - asked) / linearizable);
  }

  /** From the answer to a write until a follower has shown it. */
  private void shown(
      MetadataClient client, Masters masters, Workspace workspace, String level, Verdict verdict) {
    MetadataClient follower = masters.client(client, masters.follower());
    double[] millis = new double[small ? 200 : 2_000];
    for (int i = 0; i < millis.length; i++) {
      String path = workspace.directory(0) + "/" + level + "-" + i;
      client.createFile(path);
      long start = System.nanoTime();
      follower.getStatus(path, LEVELS.get(level));
      millis[i] = (System.nanoTime() - start) / 1e6;
    }
    Arrays.sort(millis);
    verdict.target(
        millis[millis.length / 2] <= limit(SHOWN_MILLIS),
        "%s: a follower shows a write %.2f ms after its answer, p99 %.1f ms (p50 at most %.0f ms)",
        level,
        millis[millis.length / 2],
        millis[millis.length * 99 / 100],
        limit(SHOWN_MILLIS));
  }
}
