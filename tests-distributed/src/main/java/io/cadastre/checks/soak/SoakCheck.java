package io.cadastre.checks.soak;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.cluster.ProcessUsage;
import io.cadastre.bench.proof.Growth;
import io.cadastre.bench.proof.Proof;
import io.cadastre.bench.proof.Verdict;
import io.cadastre.client.AdminClient;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.QuorumInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Runs the {@link Activities} in rounds, and samples the {@link Resources} after each round.
 *
 * <p>A killed master loses what it has leaked, and a leader drops much of its state with its term.
 * So one master, the survivor, is never killed, and is measured in two phases: while it gains and
 * loses the leadership, and then during one long term. Every sample is taken in the same situation:
 * the survivor leads, the load is paused, and no client is stalled.
 */
@Command(name = "soak")
public final class SoakCheck extends Proof {
  private static final String SURVIVOR = "m1";
  private static final String WARM_UP = "warm-up";

  /** The first rounds of a phase each kill a leader. */
  private record Phase(String name, int rounds, int kills) {}

  private static final List<Phase> FULL =
      List.of(new Phase(WARM_UP, 6, 2), new Phase("kills", 9, 9), new Phase("one term", 15, 0));
  private static final List<Phase> SMALL =
      List.of(new Phase(WARM_UP, 2, 2), new Phase("one term", Growth.MIN_SAMPLES, 0));

  @Option(names = "--installation", required = true, description = "Has the gateway and S3 store.")
  private Path installation;

  @Option(names = "--option", required = true, description = "A mount option of the bucket.")
  private Map<String, String> store;

  @Option(names = "--minutes", description = "The duration of the load. Default: 60")
  private Integer minutes;

  @Option(names = "--rate", description = "Steps a second of each activity. Default: 0.5")
  private double rate = 0.5;

  @Option(names = "--mounts", description = "Small mounts. Default: 1000")
  private Integer mounts;

  @Option(names = "--stalled", description = "Stalled clients of each kind. Default: 10")
  private Integer stalled;

  private final Calls calls = new Calls();
  private final Set<Double> backupTimes = new HashSet<>();
  private final Set<Long> termsWithoutKills = new HashSet<>();
  private ProcessCluster cluster;
  private AdminClient admin;
  private int kills;
  private double handovers;

  private SoakCheck() {
    super("soak");
  }

  /** Exit code 0 if the check passes. */
  public static void main(String[] arguments) {
    System.exit(new CommandLine(new SoakCheck()).execute(arguments));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    minutes = Objects.requireNonNullElse(minutes, small() ? 1 : 60);
    mounts = Objects.requireNonNullElse(mounts, small() ? 20 : 1_000);
    stalled = Objects.requireNonNullElse(stalled, small() ? 2 : 10);
    if (minutes > 0 && rate > 0 && mounts > 0 && stalled >= 0) {
      return super.call();
    }
    System.err.println(
        "--minutes, --rate and --mounts must be positive, and --stalled at least 0.");
    return CommandLine.ExitCode.USAGE;
  }

  private List<Phase> phases() {
    return small() ? SMALL : FULL;
  }

  private Duration roundTime() {
    return Duration.ofMinutes(minutes).dividedBy(phases().stream().mapToInt(Phase::rounds).sum());
  }

  @Override
  protected List<String> masterOptions() {
    return Stream.concat(
            super.masterOptions().stream(), Stream.of(ProcessUsage.TRACK_NATIVE_MEMORY))
        .toList();
  }

  /** What grows until its retention ends must reach that point during the warm-up. */
  @Override
  protected Map<String, String> configuration() {
    Path backups = top().resolve("backups");
    try {
      Files.createDirectories(backups);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Map.ofEntries(
        Map.entry("cadastre.master.ufs.plugins.dir", installation.resolve("lib/ufs").toString()),
        Map.entry("cadastre.master.operations.ttl", "2m"),
        Map.entry("cadastre.master.ufs.changes.ttl", "5min"),
        Map.entry("cadastre.master.snapshot.interval", "30s"),
        Map.entry("cadastre.master.raft.segment.size", "1MB"),
        Map.entry("cadastre.master.store.max.wal", "1MB"),
        Map.entry("cadastre.master.backup.repository", backups.toString()),
        Map.entry("cadastre.master.backup.interval", Math.max(20, roundTime().toSeconds()) + "s"),
        Map.entry("cadastre.master.backup.keep", "1min"));
  }

  @Override
  protected void run(BenchSession session, Verdict verdict)
      throws IOException, InterruptedException {
    cluster = session.cluster();
    admin = session.client().admin();
    verdict.note("Creating %,d mounts; the logs are in %s", mounts + 1, top());
    lead(SURVIVOR);
    BucketClient bucket = new BucketClient(calls, URI.create(store.get("s3.endpoint")), Lake.USER);
    Lake lake =
        new Lake(session.client(), calls, bucket, store, cluster.httpAddress(SURVIVOR), mounts);
    lake.create(top().resolve("secret"));
    try (GatewayProcess gateway =
        new GatewayProcess(
            installation,
            top().resolve("gateway"),
            freePort(),
            cluster.addresses(),
            store,
            List.of(Lake.USER, StalledClients.USER))) {
      gateway.awaitConnected();
      soak(lake, gateway, verdict);
    }
  }

  private void soak(Lake lake, GatewayProcess gateway, Verdict verdict)
      throws IOException, InterruptedException {
    Activities activities =
        new Activities(lake, new BucketClient(calls, gateway.endpoint(), Lake.USER));
    PacedActivities load = new PacedActivities(activities.byName(), rate);
    StalledClients stalledClients =
        new StalledClients(
            calls, cluster.address(SURVIVOR), lake.httpAddress(), gateway.endpoint());
    List<Resources> processes =
        List.of(
            new Resources(SURVIVOR, cluster.pid(SURVIVOR), Optional.of(cluster.storage(SURVIVOR))),
            new Resources("gateway", gateway.pid(), Optional.empty()));
    for (Phase phase : phases()) {
      lake.syncSmallMounts();
      for (int round = 1; round <= phase.rounds(); round++) {
        long end = System.nanoTime() + roundTime().toNanos();
        load.resume();
        stalledClients.open(stalled);
        if (round <= phase.kills()) {
          killLeader();
        }
        Calls.sleep(end - System.nanoTime());
        stalledClients.disconnect();
        load.pause();
        long term = lead(SURVIVOR);
        if (phase.kills() == 0) {
          termsWithoutKills.add(term);
        }
        verdict.note(
            "%s %d/%d, term %d, %,d steps; %s",
            phase.name(),
            round,
            phase.rounds(),
            term,
            load.steps(),
            sample(phase, activities, processes));
      }
    }
    verdict.claim(
        load.failures().isEmpty(),
        "%,d steps beside %d leader kills; failed activities: %s",
        load.steps(),
        kills,
        load.failures());
    verdict.note("transient errors: %s", calls.transientErrors());
    verdict.claim(
        activities.feedChanges() > 0, "the feed delivered %,d changes", activities.feedChanges());
    judgeFinalState(lake, verdict);
    verdict.note("%s", Resources.HEADING);
    for (Phase phase : phases()) {
      if (!phase.name().equals(WARM_UP)) {
        processes.forEach(process -> process.judge(phase.name(), verdict));
      }
    }
  }

  /** Lets another master lead for a quarter of the round, kills it, and starts it again. */
  private void killLeader() throws IOException, InterruptedException {
    String victim = cluster.names().get(1 + kills++ % 2);
    lead(victim);
    Calls.sleep(roundTime().toNanos() / 4);
    countHandovers(victim);
    cluster.restart(victim);
    calls.get(() -> {
      // Fails until the new process listens.
      cluster.metric(victim, "cadastre_process_start_seconds");
      return null;
    });
    lead(SURVIVOR);
  }

  /** A master's counter ends with its process. */
  private void countHandovers(String master) {
    handovers += calls.get(() -> cluster.metric(master, "cadastre_fitness_handovers_total"));
  }

  /** Waits until all masters serve and this one leads, and returns its term. */
  private long lead(String master) {
    return calls.get(() -> {
      QuorumInfo quorum = admin.quorum();
      if (!quorum.getMembersList().stream().allMatch(one -> one.getState().equals("serving"))) {
        throw new IOException("A master does not serve: " + quorum);
      }
      if (!quorum.getLeader().equals(master)) {
        admin.transferLeadership(master);
      }
      return admin.quorum().getTerm();
    });
  }

  private String sample(Phase phase, Activities activities, List<Resources> processes)
      throws IOException, InterruptedException {
    List<Long> before = processes.stream().map(Resources::workMicros).toList();
    activities.probe(small() ? 10 : 50);
    List<Long> after = processes.stream().map(Resources::workMicros).toList();
    List<String> samples = new ArrayList<>();
    for (int i = 0; i < processes.size(); i++) {
      samples.add(processes.get(i).sample(phase.name(), after.get(i) - before.get(i)));
    }
    noteBackup();
    return String.join("; ", samples);
  }

  private void noteBackup() throws IOException, InterruptedException {
    double seconds = cluster.metric(SURVIVOR, "cadastre_backup_confirmed_seconds");
    if (seconds > 0) {
      backupTimes.add(seconds);
    }
  }

  private void judgeFinalState(Lake lake, Verdict verdict) {
    for (String prefix : List.of("main", "mounts")) {
      List<String> differences = lake.differences(prefix);
      verdict.claim(
          differences.isEmpty(),
          "/%s has %d differences from the bucket",
          prefix,
          differences.size());
      differences.stream().limit(10).forEach(difference -> verdict.note("%s", difference));
    }
    cluster.names().forEach(this::countHandovers);
    verdict.claim(handovers == 0, "a leader found itself unfit %.0f times", handovers);
    // A busy host causes elections, and each one hides what had grown within the term.
    verdict.note(
        "terms in the phase without kills: %d; an election can hide a leak",
        termsWithoutKills.size());
    CheckStateResult check = calls.get(admin::checkState);
    verdict.claim(check.getVerdict().equals("EQUAL"), "the replicas are %s", check.getVerdict());
    verdict.claim(
        backupTimes.size() > 1, "%d scheduled backups were seen confirmed", backupTimes.size());
  }
}
