package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.util.Optional;

/**
 * Checks a follower's own connection to the leader's client port, which its linearizable reads and
 * forwarded calls need. A failure makes the follower unready. It does not make it unfit to lead,
 * because the leader's port may be at fault. One thread follows the leader; any thread reads.
 */
final class LeaderProbe {
  private final Rules rules;
  private final Pauses pauses;
  private final Probe.Attempt attempt;
  private volatile Optional<Probe> probe = Optional.empty();

  LeaderProbe(Rules rules, Pauses pauses, Probe.Attempt attempt) {
    this.rules = rules;
    this.pauses = pauses;
    this.attempt = attempt;
  }

  /**
   * Returns the probe, which starts afresh for each leader.
   *
   * @param leader the name of the other master that leads; empty if there is none
   */
  Optional<Probe> follow(String leader) {
    if (leader.isEmpty()) {
      probe = Optional.empty();
    } else if (probe.filter(known -> known.subject().equals(leader)).isEmpty()) {
      probe = Optional.of(new Probe(FitnessCheck.PORTS, leader, rules, pauses, attempt));
    }
    return probe;
  }

  /** The name of the leader, if this master has been unable to reach it for long. */
  Optional<String> unreachable(long now) {
    return probe
        .flatMap(known -> known.finding(now))
        .filter(finding -> finding.failing() && finding.spanNanos() >= rules.cutOffNanos())
        .map(Finding::subject);
  }
}
