package io.cadastre.server.cluster.fitness;

import com.codahale.metrics.Counter;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.raft.JournalMember;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the watchdog's orders, and logs the changes of its verdict. Each action gets a thread
 * of its own, because it may hang. For one thread.
 */
final class Orders {
  private static final Logger LOG = LoggerFactory.getLogger(Orders.class);

  private final JournalMember journal;
  private final Rules rules;
  private final Executor threads;
  private final Counter handovers;
  private Handovers.Order done;
  private List<Finding> logged = List.of();

  Orders(JournalMember journal, Rules rules, Executor threads, Counter handovers) {
    this.journal = journal;
    this.rules = rules;
    this.threads = threads;
    this.handovers = handovers;
  }

  void follow(Watchdog.Verdict verdict) {
    Handovers.Order order = verdict.order();
    if (order != null && !order.equals(done)) {
      done = order;
      threads.execute(() -> carryOut(order));
    }
    List<Finding> problems = rules.problems(verdict.own());
    List<Finding> begun = without(problems, logged);
    List<Finding> ended = without(logged, problems);
    logged = problems;
    if (!begun.isEmpty() || !ended.isEmpty()) {
      threads.execute(() -> log(begun, ended));
    }
  }

  private static List<Finding> without(List<Finding> all, List<Finding> known) {
    Set<String> names = known.stream().map(Orders::name).collect(Collectors.toSet());
    return all.stream().filter(one -> !names.contains(name(one))).toList();
  }

  private static void log(List<Finding> begun, List<Finding> ended) {
    for (Finding problem : begun) {
      LOG.warn(
          "The fitness check {} fails: {}. {}",
          name(problem),
          problem.cause().isEmpty() ? ProblemText.what(problem) : problem.cause(),
          ProblemText.remedy(problem));
    }
    ended.forEach(problem -> LOG.info("The fitness check {} no longer fails", name(problem)));
  }

  private static String name(Finding problem) {
    return problem.check() + (problem.subject().isEmpty() ? "" : " (" + problem.subject() + ")");
  }

  private void carryOut(Handovers.Order order) {
    if (Fitness.raftTerm(journal) != order.term()) {
      return;
    }
    String reason = ProblemText.what(order.problem());
    if (order.renounced()) {
      journal.stepDown(reason + ", and " + order.successor() + " has not taken over");
      return;
    }
    handovers.inc();
    // The transfer must not wait for the log, which may be on the volume that hangs.
    threads.execute(() ->
        LOG.warn(
            "This master is unfit to lead: {}. Transferring leadership to {}",
            reason,
            order.successor()));
    try {
      journal.transferLeadership(order.successor(), rules.timeout().toMillis());
    } catch (MetadataException e) {
      LOG.warn("Cannot transfer leadership to {}: {}", order.successor(), e.getMessage());
    }
  }
}
