package io.cadastre.server.fitness;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.FitnessCheck;
import io.cadastre.journal.raft.FitnessLink;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.fitness.Probe.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * Voters with the product's probes, reports and watchdogs, on virtual time. Only the attempts and
 * Raft are modelled. A seed determines each voter's phases and the delay of its messages.
 */
final class SimulatedVoters {
  static final long SECOND = 1_000_000_000L;
  static final Rules RULES = new Rules(Duration.ofSeconds(3));
  private static final long STEP = 25_000_000L;
  private static final int STEPS_PER_TICK = 5;
  private static final int STEPS_PER_EXCHANGE = 20;

  /** How an attempt ends, given how long it has run; empty while it continues. */
  interface Behavior extends LongFunction<Optional<Outcome>> {
    Behavior WORKS = nanos -> Optional.of(Outcome.PASSED);
    Behavior HANGS = nanos -> Optional.empty();
    Behavior FAILS = nanos -> Optional.of(Outcome.failed("broken"));
  }

  private final Random random;
  private final List<Membership.Member> members;
  final List<Voter> voters;

  /** When leadership has changed. */
  final List<Long> changes = new ArrayList<>();

  /** Near the end of the range, so that every comparison meets an overflow. */
  long now = Long.MAX_VALUE - 70 * SECOND;

  Voter leader;
  boolean transfersWork = true;
  int transfers;
  private long term = 1;
  private long steps;

  final class Voter {
    final String name;
    final Map<FitnessCheck, Behavior> behavior = new EnumMap<>(FitnessCheck.class);
    final List<Long> storeProbes = new ArrayList<>();
    final Watchdog watchdog;
    boolean up = true;
    boolean paused;
    boolean sendsReports = true;
    boolean storeBehind;
    boolean callsUseStore;
    boolean renounced;
    private final Map<FitnessCheck, Probe> probes = new EnumMap<>(FitnessCheck.class);
    private final Map<FitnessCheck, Long> running = new EnumMap<>(FitnessCheck.class);
    private final Pauses pauses = new Pauses(now);
    private final Reports reports;
    private final StoreSchedule store;
    private final int phase = random.nextInt(2 * STEPS_PER_EXCHANGE);
    private long failedRequests;
    private Handovers.Order done;

    private Voter(String name) {
      this.name = name;
      for (FitnessCheck check : FitnessCheck.values()) {
        behavior.put(check, Behavior.WORKS);
        probes.put(check, new Probe(check, "", RULES.waitNanos(check), pauses, null));
      }
      behavior.put(
          FitnessCheck.SLOW_VOLUME,
          nanos -> Optional.of(OwnChecks.speed(probes.get(FitnessCheck.VOLUME))));
      store = new StoreSchedule(probes.get(FitnessCheck.STORE), RULES, false, now);
      reports = new Reports(name, RULES);
      watchdog =
          new Watchdog(
              name,
              () -> leader == this ? term : 0,
              unused -> renounced = true,
              RULES,
              reports,
              (others, time) -> findings(),
              false,
              now);
    }

    private List<Finding> findings() {
      return probes.values().stream()
          .map(probe -> probe == store.probe() ? store.finding(now) : probe.finding(now))
          .flatMap(Optional::stream)
          .toList();
    }

    List<Finding> problems() {
      return RULES.problems(watchdog.verdict().own());
    }

    private void step() {
      for (FitnessCheck check : List.copyOf(running.keySet())) {
        behavior
            .get(check)
            .apply(now - running.get(check))
            .ifPresent(
                outcome -> {
                  running.remove(check);
                  probes.get(check).end(outcome, now);
                });
      }
      if ((steps + phase) % STEPS_PER_EXCHANGE == 0) {
        voters.stream().filter(one -> one != this && one.up && !one.paused).forEach(this::ask);
      }
      if ((steps + phase) % STEPS_PER_TICK == 0 && steps >= phase) {
        tick();
      }
    }

    private void ask(Voter other) {
      long delay = random.nextLong(STEP);
      reports.heard(
          other.name,
          new FitnessLink.Reply(
              Optional.of(Reports.encode(other.watchdog.verdict().own(), now).build())
                  .filter(unused -> other.sendsReports),
              true,
              now - delay));
    }

    private void tick() {
      pauses.tick(now);
      watchdog.tick(new Watchdog.Context(members, true, storeBehind), now);
      if (leader == this && callsUseStore && behavior.get(FitnessCheck.STORE) != Behavior.WORKS) {
        failedRequests++;
      }
      probes.forEach(
          (check, probe) -> {
            if (check == FitnessCheck.STORE ? takesStoreProbe() : probe.isIdleFor(SECOND, now)) {
              probe.begin(now);
              running.put(check, now);
            }
          });
      Handovers.Order order = watchdog.verdict().order();
      if (order != null && !order.equals(done) && sendsReports) {
        done = order;
        transfers += order.renounced() ? 0 : 1;
        if (transfersWork || order.renounced()) {
          lead(voters.stream().filter(one -> one.name.equals(order.successor())).findAny().get());
        }
      }
    }

    private boolean takesStoreProbe() {
      boolean due = store.take(failedRequests, watchdog.verdict().others(), leader == this, now);
      if (due) {
        storeProbes.add(now);
      }
      return due;
    }
  }

  SimulatedVoters(int count, long seed) {
    random = new Random(seed);
    members =
        Membership.first(
                IntStream.rangeClosed(1, count)
                    .mapToObj(i -> new ClusterMember("m" + i, "host" + i, 1, 2, 3))
                    .toList())
            .voters();
    voters = members.stream().map(member -> new Voter(member.name())).toList();
    leader = voters.get(0);
    run(10 + random.nextDouble(10));
  }

  private void lead(Voter next) {
    leader = next;
    term++;
    changes.add(now);
  }

  double random(double bound) {
    return random.nextDouble(bound);
  }

  void run(double seconds) {
    for (long end = now + (long) (seconds * SECOND); now - end < 0; now += STEP, steps++) {
      voters.stream().filter(voter -> voter.up && !voter.paused).forEach(Voter::step);
    }
  }

  /** Runs until leadership changes, for at most 10 minutes, and returns the seconds. */
  double awaitChange() {
    long start = now;
    int before = changes.size();
    while (changes.size() == before && now - start < 600 * SECOND) {
      run(0.025);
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
