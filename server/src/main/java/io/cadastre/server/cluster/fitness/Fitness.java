package io.cadastre.server.cluster.fitness;

import io.cadastre.core.api.proto.FitnessProblem;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.thread.Threads;
import io.cadastre.core.time.TimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.FitnessLink;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.MemberCondition;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.raft.proto.FitnessReport;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.server.cluster.quorum.DiskWatch;
import io.cadastre.server.cluster.quorum.HealthWarning;
import io.cadastre.server.cluster.quorum.MasterRole;
import io.cadastre.server.cluster.quorum.QuorumStatus;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Leadership;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Runs this master's fitness checks, exchanges their results with the other voters, and reports the
 * verdict. Thread-safe; no public method blocks.
 *
 * <p>Three kinds of thread share the work. The {@link Watchdog} decides. The pacer starts the
 * probes and the watchdog's orders. Pool threads do everything that may hang. The master halts if
 * the watchdog or the pacer dies, because it would then look fit forever.
 */
public final class Fitness implements FitnessLink, AutoCloseable {
  private static final long TICK_MILLIS = 125;

  /** Bounds this master's status while a store with many mounts is down. */
  private static final int MAX_PROBLEMS = 64;

  /**
   * @param timeout see {@link Rules}
   * @param httpEnabled whether this master has an HTTP port
   */
  public record Settings(Duration timeout, Set<FitnessCheck> disabled, boolean httpEnabled) {
    /** Long election timeouts say that the operator expects pauses. */
    public static Settings of(Configuration configuration) {
      Duration timeout = configuration.get(ConfigKeys.FITNESS_TIMEOUT);
      Duration elections = configuration.get(ConfigKeys.RAFT_ELECTION_TIMEOUT_MAX).multipliedBy(3);
      boolean raised =
          !configuration.isSet(ConfigKeys.FITNESS_TIMEOUT) && elections.compareTo(timeout) > 0;
      return new Settings(
          raised ? elections : timeout,
          configuration.get(ConfigKeys.FITNESS_DISABLED),
          configuration.get(ConfigKeys.HTTP_ENABLED));
    }
  }

  /**
   * Threads that every call needs.
   *
   * @param progress changes whenever they finish a task
   */
  public record Workers(Executor threads, LongSupplier progress) {}

  /** The state of the audit log's writer. */
  public record Audit(
      Optional<Path> directory,
      BooleanSupplier isWaiting,
      LongSupplier progress,
      Supplier<Optional<String>> failure) {}

  /**
   * What is checked.
   *
   * @param isFetching whether this master is fetching a snapshot
   * @param reachesLeader sends a request with a timeout over the connection that reads use
   * @param clock this host's clocks
   */
  public record Parts(
      JournalMember journal,
      MasterRole role,
      StorageDirectory storage,
      String groupId,
      DiskWatch disk,
      List<Workers> workers,
      Audit audit,
      MountedFileSystems stores,
      BooleanSupplier isFetching,
      Predicate<Duration> reachesLeader,
      TimeSource clock,
      FatalHandler fatal) {}

  private final Settings settings;
  private final Parts parts;
  private final JournalMember journal;
  private final Rules rules;
  private final Reports reports;
  private final Clocks clocks;
  private final Pauses pauses = new Pauses(System.nanoTime());
  private final CpuMeter cpu = new CpuMeter();
  private final Prober prober;
  private final Watchdog watchdog;
  private final Orders orders;
  private final ExecutorService pool;
  private final Thread pacer;
  private final Thread watchdogThread;
  private volatile Watchdog.Context context;
  private volatile boolean started;

  /** {@link #start} starts the checks. */
  public Fitness(Settings settings, Parts parts, Metrics metrics) {
    this.settings = settings;
    this.parts = parts;
    journal = parts.journal();
    String name = Membership.nameOf(journal.raftId());
    context = new Watchdog.Context(journal.membership().voters(), false, false, cpu.stretch());
    rules = new Rules(settings.timeout());
    reports = new Reports(journal.raftId(), rules);
    clocks =
        new Clocks(parts.clock(), journal.raftId(), () -> context.voters(), this::journaledMillis);
    pool = Executors.newCachedThreadPool(Threads.numbered(name + "-fitness"));
    pacer = Threads.vital(name + "-fitness-pacer", () -> repeat(this::pace), this::halt);
    prober = new Prober(settings, parts, reports, clocks, pauses, pool, this::halt);
    watchdog =
        new Watchdog(
            name,
            () -> raftTerm(journal),
            journal::renounce,
            rules,
            reports,
            prober::findings,
            isOn(FitnessCheck.PORTS),
            System.nanoTime());
    watchdogThread = Threads.vital(name + "-watchdog", () -> repeat(this::watch), this::halt);
    orders = new Orders(journal, rules, pool, metrics.counter(MetricNames.FITNESS_HANDOVERS));
    for (FitnessCheck check : FitnessCheck.values()) {
      metrics.gauge(
          MetricNames.FITNESS_PROBLEMS,
          () -> ownProblems().stream().filter(problem -> problem.check() == check).count(),
          check.toString());
    }
  }

  private long journaledMillis() {
    try (AppliedView view = journal.view()) {
      return view.clusterMillis();
    }
  }

  private boolean isOn(FitnessCheck check) {
    return !settings.disabled().contains(check);
  }

  /** Call this before the journal starts, so that its first election can use the findings. */
  public void start() {
    if (settings.disabled().size() < FitnessCheck.values().length) {
      started = true;
      journal.link(this);
      watchdogThread.start();
      pacer.start();
    }
  }

  /** A master that is stopping may lose its files and its threads. */
  private void halt(String reason, Throwable cause) {
    if (started) {
      parts.fatal().halt(reason, cause);
    }
  }

  private void repeat(Runnable tick) {
    while (started) {
      try {
        tick.run();
      } catch (RuntimeException e) {
        // The pool and the journal refuse calls once this master stops.
        if (started) {
          throw e;
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
    }
  }

  private void watch() {
    long now = System.nanoTime();
    pauses.tick(now);
    watchdog.tick(context, now);
  }

  private void pace() {
    Watchdog.Verdict verdict = watchdog.verdict();
    orders.follow(verdict);
    if (cpu.take(verdict.mayLackCpu(), System.nanoTime())) {
      pool.execute(() -> cpu.add(CpuMeter.sample()));
    }
    List<Membership.Member> voters = journal.membership().voters();
    context =
        new Watchdog.Context(
            voters,
            journal.condition() == MemberCondition.HEALTHY
                && !journal.isCatchingUp()
                && !parts.isFetching().getAsBoolean(),
            journal.isStoreBehind(),
            cpu.stretch());
    List<Membership.Member> others =
        voters.stream().filter(voter -> !voter.raftId().equals(journal.raftId())).toList();
    String leader = journal.leader();
    prober.startDue(
        others,
        others.size() < voters.size(),
        parts.role().current() != null,
        leader.equals(verdict.own().name()) ? "" : leader,
        verdict.others());
  }

  /** The term in which Raft has this master as its leader, even if it cannot serve; or 0. */
  static long raftTerm(JournalMember journal) {
    long term = journal.currentTerm();
    return journal.raftRole().equals(QuorumStatus.LEADER) && journal.currentTerm() == term
        ? term
        : 0;
  }

  /** Follows the mount table. */
  public void follow(MountTable mounts) {
    prober.follow(mounts.all());
  }

  /** The wall clock on which most voters agree, and this host's monotonic clock. */
  public TimeSource agreedTime() {
    return isOn(FitnessCheck.CLOCK) ? clocks : parts.clock();
  }

  /** This host's own wall clock. */
  public long wallMillis() {
    return parts.clock().wallMillis();
  }

  @Override
  public Optional<FitnessReport> report() {
    return Optional.of(
        Reports.encode(watchdog.verdict().own(), prober.ports().all(), System.nanoTime())
            .setWallMillis(wallMillis())
            .setHttpEnabled(settings.httpEnabled())
            .build());
  }

  @Override
  public void heard(String raftId, Reply reply) {
    long roundTrip = System.nanoTime() - reply.sentNanos();
    reply.report().ifPresent(report -> clocks.heard(raftId, report.getWallMillis(), roundTrip));
    reports.heard(raftId, reply);
  }

  @Override
  public boolean defersElection() {
    return watchdog.verdict().defersElection();
  }

  private List<Finding> ownProblems() {
    return rules.problems(watchdog.verdict().own());
  }

  /** Why this master is unfit to lead. */
  public List<FitnessProblem> problems() {
    return ownProblems().stream()
        .sorted(Comparator.comparing(Finding::isOfMount))
        .limit(MAX_PROBLEMS)
        .map(problem ->
            FitnessProblem.newBuilder()
                .setCheck(problem.check().toString())
                .setMount(problem.isOfMount() ? problem.subject() : "")
                .setText(ProblemText.what(problem) + ". " + ProblemText.remedy(problem))
                .build())
        .toList();
  }

  /** Whether a problem keeps this master from serving calls as a follower. */
  public boolean isStuck() {
    return prober.unreachableLeader().isPresent()
        || ownProblems().stream().anyMatch(problem -> Rules.stopsMaster(problem.check()));
  }

  /** Whether the other voter with this name has reported that its volume or threads hang. */
  public boolean isStuck(String name) {
    return watchdog.verdict().others().stream()
        .filter(other -> other.name().equals(name))
        .flatMap(other -> rules.problems(other).stream())
        .anyMatch(problem -> Rules.stopsMaster(problem.check()));
  }

  /** See {@link Rules#needsRestart}. */
  public boolean needsRestart() {
    return watchdog.verdict().needsRestart();
  }

  /** Whether the voter with this name has a problem that would make it a worse leader. */
  public boolean isLessFit(String name) {
    return !drawbacks(name).isEmpty();
  }

  private List<Finding> drawbacks(String name) {
    Watchdog.Verdict verdict = watchdog.verdict();
    return verdict.others().stream()
        .filter(other -> other.name().equals(name))
        .flatMap(other -> rules.drawbacks(other, verdict.own()).stream())
        .toList();
  }

  /**
   * Checks the target of an operator's leadership transfer.
   *
   * @throws MetadataException INVALID_ARGUMENT if it is less fit than this master
   */
  public void checkSuccessor(String name) {
    List<Finding> drawbacks = drawbacks(name);
    if (!drawbacks.isEmpty()) {
      throw MetadataException.invalid(
          "node",
          "'"
              + name
              + "' is unfit to lead: "
              + drawbacks.stream().limit(3).map(ProblemText::what).collect(Collectors.joining("; "))
              + ". Choose another master, or repair this one; `cadastre health` has the details");
    }
  }

  /** The conditions that need an operator's attention. */
  public List<HealthWarning> warnings() {
    List<HealthWarning> all =
        new ArrayList<>(FitnessWarnings.of(ownProblems(), watchdog.verdict().others()));
    prober
        .ports()
        .closed(System.nanoTime())
        .forEach(port -> all.add(FitnessWarnings.closedPort(port)));
    prober.unreachableLeader().map(FitnessWarnings::unreachableLeader).ifPresent(all::add);
    if (isOn(FitnessCheck.CLOCK)) {
      FitnessWarnings.clock(clocks.offsets(settings.timeout().toNanos())).ifPresent(all::add);
    }
    Leadership leadership = parts.role().current();
    if (leadership != null) {
      FitnessWarnings.commits(leadership.writer()).ifPresent(all::add);
    }
    return all;
  }

  /** Does not wait for probes, which may hang. */
  @Override
  public void close() {
    if (started) {
      started = false;
      pool.shutdownNow();
      prober.close();
    }
  }
}
