package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.cluster.fitness.Probe.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts each probe when it is due, on a thread of its own, because any of them may hang. One
 * thread calls {@link #startDue}; any thread reads the findings, without a lock.
 */
final class Prober implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Prober.class);
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Set<FitnessCheck> disabled;
  private final Executor threads;
  private final OwnChecks checks;
  private final VolumeSpeed speed;
  private final List<Probe> own;
  private final PortProbes ports;
  private final StoreProbes stores;
  private final LeaderProbe leaderProbe;
  private volatile List<MountPoint> mounts = List.of();
  private List<MountPoint> followed = List.of();
  private boolean voted;

  Prober(
      Fitness.Settings settings,
      Fitness.Parts parts,
      Reports reports,
      Clocks clocks,
      Pauses pauses,
      Executor threads,
      FatalHandler fatal) {
    Rules rules = new Rules(settings.timeout());
    this.disabled = settings.disabled();
    this.threads = threads;
    this.checks = new OwnChecks(parts, fatal);
    this.speed = new VolumeSpeed(rules, pauses);
    this.own =
        checks.probes(rules, pauses, speed, clocks::check).stream()
            .filter(probe -> !disabled.contains(probe.check()))
            .toList();
    this.ports = new PortProbes(rules, pauses, reports);
    this.stores = new StoreProbes(parts.stores(), parts.journal(), rules, pauses);
    this.leaderProbe =
        new LeaderProbe(
            rules,
            pauses,
            () ->
                parts.reachesLeader().test(Duration.ofNanos(rules.cutOffNanos()))
                    ? Outcome.PASSED
                    : Outcome.failed("no response"));
  }

  void follow(List<MountPoint> current) {
    if (!disabled.contains(FitnessCheck.STORE)) {
      mounts = current;
    }
  }

  /**
   * @param voters the other voters
   * @param votes false on a reader, which never leads and so needs no store
   * @param leader the name of the other master that leads; empty if there is none
   */
  void startDue(
      List<Membership.Member> voters,
      boolean votes,
      boolean leads,
      String leader,
      List<Standing> others) {
    long now = System.nanoTime();
    List<MountPoint> current = mounts;
    if (current != followed || votes != voted) {
      followed = current;
      voted = votes;
      stores.follow(votes ? current : List.of(), leads, now);
    }
    boolean checksPorts = !disabled.contains(FitnessCheck.PORTS);
    ports.follow(votes && checksPorts ? voters : List.of(), now);
    List<Probe> periodic = new ArrayList<>(own);
    periodic.addAll(ports.all().values());
    leaderProbe.follow(checksPorts ? leader : "").ifPresent(periodic::add);
    periodic.stream()
        .filter(probe -> probe.isIdleFor(periodNanos(probe), now))
        .forEach(this::start);
    StoreSchedules.due(stores.schedules(), others, leads, now).forEach(this::start);
  }

  /** With a fixed period, the writes could keep missing the stalls of a throttled volume. */
  private static long periodNanos(Probe probe) {
    return probe.check() == FitnessCheck.VOLUME
        ? ThreadLocalRandom.current().nextLong(PERIOD_NANOS / 2, PERIOD_NANOS)
        : PERIOD_NANOS;
  }

  private void start(Probe probe) {
    probe.begin(System.nanoTime());
    threads.execute(() -> {
      Outcome outcome = Outcome.UNKNOWN;
      try {
        outcome = probe.attempt().run();
      } catch (IOException e) {
        outcome = Outcome.failed(Objects.requireNonNullElse(e.getMessage(), e.toString()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (RuntimeException e) {
        // The journal and the stores refuse calls while this master stops.
        LOG.debug("The fitness check {} has no result", probe.check(), e);
      } finally {
        probe.end(outcome, System.nanoTime());
      }
    });
  }

  /** What this master has found out about itself. */
  List<Finding> findings(List<Standing> others, long now) {
    List<Finding> all = new ArrayList<>();
    own.forEach(probe -> probe.finding(now).ifPresent(all::add));
    speed.finding(now).ifPresent(all::add);
    all.addAll(StoreSchedules.findings(stores.schedules(), others, now));
    all.removeIf(finding -> disabled.contains(finding.check()));
    return all;
  }

  /** See {@link LeaderProbe#unreachable}. */
  Optional<String> unreachableLeader() {
    return leaderProbe.unreachable(System.nanoTime());
  }

  /** The probes of the other voters' ports. */
  PortProbes ports() {
    return ports;
  }

  /** Does not wait for a volume that hangs. */
  @Override
  public void close() {
    Threads.daemon(
            "fitness-close",
            () -> {
              try {
                checks.close();
              } catch (IOException e) {
                LOG.debug("Cannot close a scratch file", e);
              }
            })
        .start();
  }
}
