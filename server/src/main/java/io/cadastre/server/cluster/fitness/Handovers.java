package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides when this leader gives up leadership, and to which voter. It only computes, on the
 * watchdog's thread.
 *
 * <p>An overload can follow leadership from master to master. So each attempt doubles how long the
 * same check must fail before this master tries again, and one doubling is undone every ten
 * minutes. A mount that is lost on one host is more common than such an overload, so a doubling for
 * a mount is also undone if the successor has not met the problem.
 */
final class Handovers {
  private static final long DECAY_NANOS = Duration.ofMinutes(10).toNanos();
  private static final int MAX_DOUBLINGS = 8;

  /**
   * A transfer of leadership to start.
   *
   * @param renounced whether the transfer has not succeeded in time, and the leader must stop its
   *     heartbeats instead
   */
  record Order(long term, String successor, Finding problem, long startNanos, boolean renounced) {}

  private record Attempts(int count, long lastNanos) {
    int doublings(long nowNanos) {
      return (int) Math.max(0, count - (nowNanos - lastNanos) / DECAY_NANOS);
    }
  }

  private record Choice(Standing successor, Finding problem) {}

  private final Rules rules;
  private final Map<FitnessCheck, Attempts> attempts = new EnumMap<>(FitnessCheck.class);
  private Order order;

  /** The last order for a mount's problem, until it is known whether it has cured that problem. */
  private Order ended;

  Handovers(Rules rules) {
    this.rules = rules;
  }

  /**
   * Returns a new order, if one is needed now.
   *
   * @param term the term in which Raft has this master as its leader, or 0
   * @param others the other voters that respond
   * @param voters the number of all voters
   */
  Optional<Order> next(long now, long term, Standing own, List<Standing> others, int voters) {
    if (order != null && order.term() != term) {
      ended = order.problem().isOfMount() ? order : null;
      order = null;
    }
    if (ended != null) {
      reviewEnded(term != 0, own, others);
    }
    if (term == 0 || (order != null && order.renounced()) || own.failures().isEmpty()) {
      return Optional.empty();
    }
    List<Choice> choices = choices(own, others, voters);
    if (mustRenounce(now, choices)) {
      order = new Order(term, order.successor(), order.problem(), order.startNanos(), true);
      return Optional.of(order);
    }
    return choices.stream()
        .filter(choice -> isDue(now, choice.problem()))
        .min(preference())
        .map(choice -> start(now, term, choice));
  }

  private void reviewEnded(boolean leads, Standing own, List<Standing> others) {
    Finding problem = ended.problem();
    boolean followed =
        others.stream()
            .anyMatch(one -> one.name().equals(ended.successor()) && one.shares(problem));
    if (leads && !followed && !own.shares(problem)) {
      attempts.computeIfPresent(
          problem.check(), (check, known) -> new Attempts(known.count() - 1, known.lastNanos()));
    }
    if (leads || followed) {
      ended = null;
    }
  }

  /** A leader that cannot write still serves reads, so it stays if no election can succeed. */
  private List<Choice> choices(Standing own, List<Standing> others, int voters) {
    List<Finding> problems = rules.problems(own);
    List<Choice> choices = new ArrayList<>();
    for (Standing other : others) {
      if (other.canLead() && !problems.isEmpty()) {
        problems.stream()
            .filter(clearlyFitterFor(other, own))
            .filter(problem -> rules.canWin(other, own, others, problem, voters))
            .forEach(problem -> choices.add(new Choice(other, problem)));
      }
    }
    return choices;
  }

  /** A voter without reports gets its chance only if this leader cannot write anyway. */
  private Predicate<Finding> clearlyFitterFor(Standing other, Standing own) {
    return other.measured()
        ? Rules.fitterFor(other, own).and(problem -> rules.disproves(other, problem))
        : problem ->
            Rules.severity(problem.check()).compareTo(Rules.Severity.NO_WRITES) >= 0
                && problem.spanNanos() >= 2 * rules.waitNanos(problem.check());
  }

  private Comparator<Choice> preference() {
    String failed = order == null ? "" : order.successor();
    return Comparator.comparing(
            (Choice choice) -> Rules.severity(choice.problem().check()), Comparator.reverseOrder())
        .thenComparing(choice -> choice.successor().name().equals(failed))
        .thenComparing(choice -> !choice.successor().measured())
        .thenComparingInt(choice -> choice.successor().failures().size());
  }

  /** A transfer needs Raft's threads, which the problem may have stopped. */
  private boolean mustRenounce(long now, List<Choice> choices) {
    return order != null
        && Rules.severity(order.problem().check()) == Rules.Severity.OUTAGE
        && now - order.startNanos() >= rules.timeout().toNanos() / 2
        && choices.stream()
            .map(Choice::problem)
            .anyMatch(problem ->
                problem.isAbout(order.problem()) && problem.sinceNanos() - order.startNanos() < 0);
  }

  private boolean isDue(long now, Finding problem) {
    long wait = rules.waitNanos(problem.check()) << doublings(now, problem.check());
    if (order == null) {
      return problem.spanNanos() >= wait;
    }
    // A failed transfer has paused the writes, so the next one waits too.
    boolean worse =
        Rules.severity(problem.check()).compareTo(Rules.severity(order.problem().check())) > 0;
    return problem.spanNanos() >= wait && (worse || now - order.startNanos() >= wait);
  }

  private int doublings(long now, FitnessCheck check) {
    Attempts known = attempts.get(check);
    return known == null ? 0 : known.doublings(now);
  }

  private Order start(long now, long term, Choice choice) {
    FitnessCheck check = choice.problem().check();
    attempts.put(check, new Attempts(Math.min(MAX_DOUBLINGS, doublings(now, check) + 1), now));
    order = new Order(term, choice.successor().name(), choice.problem(), now, false);
    return order;
  }
}
