package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.raft.Membership;
import io.cadastre.server.cluster.quorum.HealthWarning;
import io.cadastre.server.cluster.quorum.WarningCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Turns findings into health warnings. */
final class FitnessWarnings {
  private static final int MAX_STORES = 10;
  private static final Duration SLOW_COMMIT = Duration.ofSeconds(1);
  private static final Duration STUCK_COMMIT = Duration.ofSeconds(10);

  private FitnessWarnings() {}

  /** A nearly full disk has a warning of its own. */
  static List<HealthWarning> of(List<Finding> problems, List<Standing> others) {
    List<HealthWarning> warnings = new ArrayList<>();
    problems.stream()
        .filter(problem -> !problem.isOfMount() && problem.check() != FitnessCheck.DISK_SPACE)
        .forEach(problem -> warnings.add(WarningCode.MASTER_UNFIT.warning(text(problem, others))));
    // The mounts that fail on the fewest voters come first, so that a lost filer does not hide
    // them.
    List<Finding> mounts =
        problems.stream()
            .filter(Finding::isOfMount)
            .sorted(
                Comparator.comparingLong(
                    problem -> others.stream().filter(one -> one.shares(problem)).count()))
            .toList();
    mounts.stream()
        .limit(MAX_STORES)
        .forEach(one -> warnings.add(WarningCode.STORE_UNUSABLE.warning(text(one, others))));
    if (mounts.size() > MAX_STORES) {
      warnings.add(
          WarningCode.STORE_UNUSABLE.warning(
              "This master has a problem with "
                  + (mounts.size() - MAX_STORES)
                  + " more of its mounts. Its log names them"));
    }
    return warnings;
  }

  private static String text(Finding problem, List<Standing> others) {
    boolean shared = !others.isEmpty() && others.stream().allMatch(one -> one.shares(problem));
    return (others.isEmpty() || shared
            ? "This master has a problem: "
            : "This master is unfit to lead: ")
        + ProblemText.what(problem)
        + (shared ? ". Every reachable voter has it, so a failover would not help. " : ". ")
        + ProblemText.remedy(problem);
  }

  /** The other master's own warning may be unreachable. */
  static HealthWarning closedPort(PortProbes.Port port) {
    return WarningCode.MEMBER_UNREACHABLE.warning(
        Membership.nameOf(port.raftId())
            + " responds on its Raft port, but this master cannot reach its "
            + port.kind()
            + " port "
            + port.address()
            + ". Check the firewall");
  }

  static HealthWarning unreachableLeader(String leader) {
    return WarningCode.MEMBER_UNREACHABLE.warning(
        "This master gets no response from the client port of the leader, "
            + leader
            + ", so it cannot serve linearizable reads or forward calls. Check the firewall");
  }

  static Optional<HealthWarning> clock(Map<String, Long> offsets) {
    String differences =
        offsets.entrySet().stream()
            .filter(offset -> Math.abs(offset.getValue()) > Clocks.WARN_MILLIS)
            .map(offset ->
                Clocks.describe(offset.getValue())
                    + (offset.getValue() > 0 ? " " : " of ")
                    + offset.getKey())
            .collect(Collectors.joining(", and "));
    return differences.isEmpty()
        ? Optional.empty()
        : Optional.of(
            WarningCode.CLOCK_OFFSET.warning(
                "This master's clock is "
                    + differences
                    + ". Check the time service of these hosts"));
  }

  static Optional<HealthWarning> commits(JournalWriter writer) {
    Duration typical = writer.typicalLatency();
    Duration oldest = writer.oldestInFlight();
    if (typical.compareTo(SLOW_COMMIT) < 0 && oldest.compareTo(STUCK_COMMIT) < 0) {
      return Optional.empty();
    }
    return Optional.of(
        WarningCode.SLOW_COMMITS.warning(
            "Journal entries take "
                + Math.max(typical.toMillis(), oldest.toMillis())
                + " ms to commit and apply. Check the disks of all voters, and the network between"
                + " them"));
  }
}
