package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.FitnessCheck;
import io.cadastre.journal.raft.FitnessLink;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.raft.proto.FitnessReport;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Voters with the product's probes, reports and watchdogs, on virtual time. Only the attempts and
 * Raft are modelled. A seed determines each voter's phases and the delay of its messages.
 */
final class SimulatedVoters {
  static final long SECOND = 1_000_000_000L;
  static final Rules RULES = new Rules(Duration.ofSeconds(3));
  private static final long TICK = SECOND / 8;
  private static final long EXCHANGE = SECOND / 2;
  private static final long ELECTION = SECOND / 2;
  private static final long DEFERRAL = 4 * SECOND;

  /** How an attempt ends, given how long it has run; empty while it continues. */
  interface Behavior extends LongFunction<Optional<Outcome>> {
    Behavior WORKS = nanos -> Optional.of(Outcome.PASSED);
    Behavior HANGS = nanos -> Optional.empty();
    Behavior FAILS = nanos -> Optional.of(Outcome.failed("broken"));

    static Behavior takes(double seconds) {
      return nanos -> Optional.of(Outcome.PASSED).filter(unused -> nanos >= seconds * SECOND);
    }
  }

  /**
   * @param schedule null unless the probe is of a mount
   */
  private record Attempt(
      Probe probe, long startNanos, Supplier<Behavior> behavior, StoreSchedule schedule) {}

  private final Random random;
  private final long stepNanos;
  private final List<Membership.Member> members;
  final List<Voter> voters;

  /** When a leader was elected, apart from the first. */
  final List<Long> changes = new ArrayList<>();

  /** Near the end of the range, so that every comparison meets an overflow. */
  long now = Long.MAX_VALUE - 30 * SECOND;

  /** Null during an election. */
  Voter leader;

  /** Receives the leader and its successor when an order ends a term. */
  BiConsumer<Voter, Voter> onHandover = (from, to) -> {};

  boolean transfersWork = true;
  int transfers;
  private long term = 1;
  private long vacantNanos;
  private long steps;

  final class Voter {
    final String name;
    final Map<FitnessCheck, Behavior> behavior = new EnumMap<>(FitnessCheck.class);
    final List<Long> storeProbes = new ArrayList<>();
    final Watchdog watchdog;

    /** The voters to which this one cannot open a connection. */
    final Set<Voter> cut = new HashSet<>();

    IntFunction<Behavior> store = mount -> behavior.get(FitnessCheck.STORE);

    /** How this voter's client port reacts. */
    Behavior port = Behavior.WORKS;

    double slowdown = 1;
    boolean up = true;
    boolean paused;
    boolean sendsReports = true;
    boolean storeBehind;
    boolean callsUseStore;
    boolean renounced;
    private final Map<FitnessCheck, Probe> probes = new EnumMap<>(FitnessCheck.class);
    private final List<StoreSchedule> mounts = new ArrayList<>();
    private final List<Attempt> running = new ArrayList<>();
    private final Pauses pauses = new Pauses(now);
    private final VolumeSpeed speed = new VolumeSpeed(RULES, pauses);
    private final CpuMeter cpu = new CpuMeter();
    private final LeaderProbe leaderProbe = new LeaderProbe(RULES, pauses, null);
    private final Reports reports;
    private final PortProbes ports;
    private final List<Membership.Member> peers;
    private final int phase = random.nextInt((int) (SECOND / stepNanos));
    private boolean hasWholeLog = true;
    private long failedRequests;
    private Handovers.Order done;
    private FitnessReport report;
    private long reportNanos;

    private Voter(String name, int mountCount) {
      this.name = name;
      for (FitnessCheck check : FitnessCheck.values()) {
        behavior.put(check, Behavior.WORKS);
        probes.put(check, new Probe(check, "", RULES, pauses, null));
      }
      List.of(
              FitnessCheck.STORE,
              FitnessCheck.SLOW_STORE,
              FitnessCheck.SLOW_VOLUME,
              FitnessCheck.PORTS)
          .forEach(probes::remove);
      IntStream.range(0, mountCount).forEach(this::mount);
      peers = members.stream().filter(member -> !member.name().equals(name)).toList();
      reports = new Reports(name, RULES);
      ports = new PortProbes(RULES, pauses, reports);
      watchdog =
          new Watchdog(
              name,
              () -> leader == this ? term : 0,
              unused -> renounced = true,
              RULES,
              reports,
              this::findings,
              true,
              now);
    }

    private void mount(int mount) {
      mounts.add(
          new StoreSchedule(
              new Probe(FitnessCheck.STORE, path(mount), RULES, pauses, null),
              () -> leader == this && callsUseStore && isBroken(mount) ? ++failedRequests : 0,
              RULES,
              pauses,
              false,
              now));
    }

    private boolean isBroken(int mount) {
      return store.apply(mount) == Behavior.FAILS;
    }

    private List<Finding> findings(List<Standing> others, long time) {
      List<Finding> all = new ArrayList<>();
      probes.values().forEach(probe -> probe.finding(time).ifPresent(all::add));
      speed.finding(time).ifPresent(all::add);
      all.addAll(StoreSchedules.findings(mounts, others, time));
      return all;
    }

    List<Finding> problems() {
      return RULES.problems(watchdog.verdict().own());
    }

    boolean noticesUnreachableLeader() {
      return leaderProbe.unreachable(now).isPresent();
    }

    boolean reaches(Voter other) {
      return up && other.up && !cut.contains(other);
    }

    boolean canWrite() {
      Behavior volume = behavior.get(FitnessCheck.VOLUME);
      return up
          && volume != Behavior.HANGS
          && volume != Behavior.FAILS
          && behavior.get(FitnessCheck.DESCRIPTORS) != Behavior.FAILS;
    }

    boolean canCommit() {
      return canWrite() && isMajority(one -> reaches(one) && one.canWrite());
    }

    private boolean wouldWin() {
      return canWrite()
          && isMajority(one -> reaches(one) && one.canWrite() && (hasWholeLog || !one.hasWholeLog));
    }

    private void step() {
      running.removeIf(this::ends);
      if (isDue(EXCHANGE)) {
        for (Voter other : voters) {
          if (other != this && reaches(other) && !other.paused) {
            ask(other);
          }
        }
      }
      if (isDue(TICK) && steps >= phase) {
        tick();
      }
    }

    private boolean isDue(long period) {
      return period <= stepNanos || (steps + phase) % (period / stepNanos) == 0;
    }

    private boolean ends(Attempt attempt) {
      long nanos = now - attempt.startNanos();
      Optional<Outcome> outcome = attempt.behavior().get().apply(nanos);
      if (outcome.isPresent()) {
        if (attempt.schedule() != null) {
          attempt.schedule().timed(outcome.get().equals(Outcome.PASSED), nanos, now);
        }
        if (attempt.probe().check() == FitnessCheck.VOLUME) {
          speed.end(now);
        }
        attempt.probe().end(outcome.get(), now);
      }
      return outcome.isPresent();
    }

    private void ask(Voter other) {
      if (other.report == null || other.reportNanos != now) {
        other.report =
            Reports.encode(other.watchdog.verdict().own(), other.ports.all(), now).build();
        other.reportNanos = now;
      }
      reports.heard(
          other.name,
          new FitnessLink.Reply(
              Optional.of(other.report).filter(unused -> other.sendsReports),
              true,
              now - random.nextLong(SECOND / 40)));
    }

    private void tick() {
      pauses.tick(now);
      watchdog.tick(new Watchdog.Context(members, true, storeBehind, cpu.stretch()), now);
      if (cpu.take(watchdog.verdict().mayLackCpu(), now)) {
        cpu.add(slowdown);
      }
      startProbes();
      Handovers.Order order = watchdog.verdict().order();
      if (order != null && !order.equals(done) && sendsReports) {
        done = order;
        carryOut(order);
      }
    }

    private void startProbes() {
      probes.forEach((check, probe) -> startIfIdle(probe, () -> behavior(check)));
      String led = leader == null || leader == this ? "" : leader.name;
      if (isDue(EXCHANGE)) {
        ports.follow(peers, now);
      }
      ports.all().forEach((port, probe) -> startIfIdle(probe, () -> portOf(port.raftId())));
      leaderProbe.follow(led).ifPresent(probe -> startIfIdle(probe, () -> portOf(led)));
      for (long nanos = 0; nanos < stepNanos; nanos += TICK) {
        List<Probe> due =
            StoreSchedules.due(mounts, watchdog.verdict().others(), leader == this, now);
        for (Probe probe : due) {
          int mount = Integer.parseInt(probe.subject().substring(2));
          storeProbes.add(now);
          start(new Attempt(probe, now, () -> store.apply(mount), mounts.get(mount)));
        }
        if (due.isEmpty()) {
          return;
        }
      }
    }

    private Behavior behavior(FitnessCheck check) {
      return check == FitnessCheck.COMMITS && leader == this && !canCommit()
          ? Behavior.HANGS
          : behavior.get(check);
    }

    private Behavior portOf(String other) {
      Voter target = voter(other);
      return reaches(target) ? target.port : Behavior.HANGS;
    }

    private void startIfIdle(Probe probe, Supplier<Behavior> how) {
      if (probe.isIdleFor(SECOND, now)) {
        start(new Attempt(probe, now, how, null));
      }
    }

    private void start(Attempt attempt) {
      attempt.probe().begin(now);
      if (attempt.probe().check() == FitnessCheck.VOLUME) {
        speed.begin(now);
      }
      if (!ends(attempt)) {
        running.add(attempt);
      }
    }

    /** The successor's new term deposes the leader, whether or not the successor wins. */
    private void carryOut(Handovers.Order order) {
      Voter successor = voter(order.successor());
      transfers += order.renounced() ? 0 : 1;
      if (order.renounced() || (transfersWork && reaches(successor) && successor.canWrite())) {
        // A transfer first sends the successor the entries that it lacks.
        successor.hasWholeLog |= !order.renounced();
        onHandover.accept(this, successor);
        depose();
        if (!order.renounced() && successor.wouldWin()) {
          lead(successor);
        }
      }
    }
  }

  /** One mount, fine steps, and some seconds without a fault. */
  SimulatedVoters(int count, long seed) {
    this(count, 1, SECOND / 40, new Random(seed));
    run(10 + random.nextDouble(10));
  }

  SimulatedVoters(int count, int mounts, long stepNanos, Random random) {
    this.random = random;
    this.stepNanos = stepNanos;
    members =
        Membership.first(
                IntStream.rangeClosed(1, count)
                    .mapToObj(i -> new ClusterMember("m" + i, "host" + i, 1, 2, 3))
                    .toList())
            .voters();
    voters = members.stream().map(member -> new Voter(member.name(), mounts)).toList();
    leader = voters.get(0);
  }

  /** The paths sort as their numbers do. */
  static String path(int mount) {
    return "/m" + Integer.toString(10_000 + mount).substring(1);
  }

  private Voter voter(String name) {
    return voters.get(name.charAt(1) - '1');
  }

  boolean isMajority(Predicate<Voter> counts) {
    int count = 0;
    for (Voter voter : voters) {
      count += counts.test(voter) ? 1 : 0;
    }
    return count > voters.size() / 2;
  }

  private void depose() {
    leader = null;
    vacantNanos = now;
  }

  void lead(Voter next) {
    leader = next;
    term++;
    changes.add(now);
  }

  /** Heartbeats need no volume, but a vote does. */
  private void raft() {
    if (leader != null) {
      if (isMajority(leader::reaches)) {
        voters.forEach(voter -> voter.hasWholeLog = leader.reaches(voter));
      } else {
        depose();
      }
    } else if (now - vacantNanos >= ELECTION) {
      List<Voter> winners =
          voters.stream()
              .filter(Voter::wouldWin)
              .filter(
                  one -> !one.watchdog.verdict().defersElection() || now - vacantNanos >= DEFERRAL)
              .toList();
      if (!winners.isEmpty()) {
        lead(winners.get(random.nextInt(winners.size())));
      }
    }
  }

  double random(double bound) {
    return random.nextDouble(bound);
  }

  void step() {
    raft();
    for (Voter voter : voters) {
      if (voter.up && !voter.paused) {
        voter.step();
      }
    }
    now += stepNanos;
    steps++;
  }

  void run(double seconds) {
    for (long end = now + (long) (seconds * SECOND); now - end < 0; ) {
      step();
    }
  }

  /** Runs until leadership changes, for at most 10 minutes, and returns the seconds. */
  double awaitChange() {
    long start = now;
    int before = changes.size();
    while (changes.size() == before && now - start < 600 * SECOND) {
      step();
    }
    return (double) (now - start) / SECOND;
  }

  /** Changes a check on all voters, one after the other within a second. */
  void setAll(FitnessCheck check, Behavior behavior) {
    int first = random.nextInt(voters.size());
    for (int i = 0; i < voters.size(); i++) {
      voters.get((first + i) % voters.size()).behavior.put(check, behavior);
      run(random(1.0 / voters.size()));
    }
  }
}
