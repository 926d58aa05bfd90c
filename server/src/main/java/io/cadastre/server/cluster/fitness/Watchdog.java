package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import io.cadastre.journal.raft.Membership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Combines this master's findings with the other voters' reports, several times a second, and
 * publishes a verdict.
 *
 * <p>It must work while any other thread is stuck. So it takes no lock, writes no log and touches
 * no disk. It reads only what other threads have published, and its only action is to stop the
 * leader's heartbeats.
 *
 * <p>A transfer needs Ratis' server lock, which Ratis holds while it waits for the disk. That is
 * why the watchdog can also renounce the term.
 */
final class Watchdog {
  /**
   * What another thread has found out for the watchdog.
   *
   * @param voters all of them
   * @param follows whether this master follows the log well enough to lead
   * @param storeBehind whether its inode store has a compaction backlog
   * @param stretch see {@link CpuMeter#stretch}
   */
  record Context(
      List<Membership.Member> voters, boolean follows, boolean storeBehind, double stretch) {}

  /**
   * @param others the other voters that respond
   * @param mayLackCpu whether the verdict depends on the CPU that this master gets
   * @param order the latest order; null if there was none
   */
  record Verdict(
      Standing own,
      List<Standing> others,
      boolean defersElection,
      boolean needsRestart,
      boolean mayLackCpu,
      Handovers.Order order) {}

  private final String name;
  private final LongSupplier term;
  private final LongConsumer renounce;
  private final Rules rules;
  private final Reports reports;
  private final BiFunction<List<Standing>, Long, List<Finding>> findings;
  private final boolean checksPorts;
  private final Handovers handovers;
  private long ableFromNanos;
  private volatile Verdict verdict;

  /**
   * @param term the term in which Raft has this master as its leader, or 0
   * @param renounce stops the heartbeats of a term
   * @param findings this master's own findings, given the other voters and the time
   */
  Watchdog(
      String name,
      LongSupplier term,
      LongConsumer renounce,
      Rules rules,
      Reports reports,
      BiFunction<List<Standing>, Long, List<Finding>> findings,
      boolean checksPorts,
      long now) {
    this.name = name;
    this.term = term;
    this.renounce = renounce;
    this.rules = rules;
    this.reports = reports;
    this.findings = findings;
    this.checksPorts = checksPorts;
    this.handovers = new Handovers(rules);
    this.ableFromNanos = now;
    this.verdict =
        new Verdict(
            new Standing(name, true, false, List.of(), Map.of()),
            List.of(),
            false,
            false,
            false,
            null);
  }

  Verdict verdict() {
    return verdict;
  }

  void tick(Context context, long now) {
    List<Reports.Report> heard = new ArrayList<>();
    context.voters().forEach(voter -> reports.of(voter.raftId(), now).ifPresent(heard::add));
    List<Standing> others = heard.stream().map(Reports.Report::standing).toList();
    List<Finding> all = new ArrayList<>(findings.apply(others, now));
    if (checksPorts) {
      all.addAll(Reports.ports(heard));
    }
    boolean mayLackCpu = all.stream().anyMatch(rules::mayLackCpu);
    if (mayLackCpu) {
      all.replaceAll(one -> rules.mayLackCpu(one) ? one.stretched(context.stretch()) : one);
    }
    if (all.stream().anyMatch(one -> one.failing() && Rules.stopsMaster(one.check()))) {
      // If all masters recover together, the first one must not take over from the leader.
      ableFromNanos = now + rules.proofNanos(FitnessCheck.VOLUME);
    }
    Map<String, Long> electors = new HashMap<>();
    Standing own =
        new Standing(name, true, context.follows() && now - ableFromNanos >= 0, all, electors);
    addElector(electors, own, now);
    heard.forEach(report -> addElector(electors, report.standing(), report.sentNanos()));
    int voters = context.voters().size();
    Handovers.Order order = handovers.next(now, term.getAsLong(), own, others, voters).orElse(null);
    if (order != null && order.renounced()) {
      renounce.accept(order.term());
    }
    boolean alone = context.voters().stream().allMatch(voter -> voter.name().equals(name));
    verdict =
        new Verdict(
            own,
            others,
            others.stream().anyMatch(other -> other.canLead() && Rules.isFitter(other, own)),
            rules.needsRestart(own, context.storeBehind(), others, alone),
            mayLackCpu,
            order == null ? verdict.order() : order);
  }

  /** A voter that does not check its volume is assumed to write whenever it responds. */
  private static void addElector(Map<String, Long> electors, Standing voter, long heardNanos) {
    if (Rules.canVote(voter)) {
      electors.put(
          voter.name(),
          voter.finding(FitnessCheck.VOLUME, "").map(Finding::lastNanos).orElse(heardNanos));
    }
  }
}
