package io.cadastre.ufs.testing;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The faults to inject into a {@link MemoryStore}. Rules are tried in the order in which they were
 * added. All rules that match a request take effect, until one fails it. Thread-safe; rules may be
 * added and removed while requests run. Paths are relative to the top of the store, without a
 * leading slash.
 *
 * <pre>
 * plan.on(LIST).under("a").fail(Kind.DENIED);
 * plan.on(STATUS).call(3).times(1).delay(Duration.ofMillis(50));
 * Gate gate = plan.on(PAGE).at("big").page(1).pause();     // before its second page
 * plan.on(RENAME).times(1).loseAnswer();                   // done, but fails with UNKNOWN
 * </pre>
 */
public final class FaultPlan {
  private final List<Rule> rules = new CopyOnWriteArrayList<>();

  /** Begins a rule for these requests; for all requests if none is named. */
  public Rule on(StoreOperation... operations) {
    return new Rule(Set.of(operations));
  }

  /** Removes all rules. Requests that wait at a gate still wait for its release. */
  public void clear() {
    rules.clear();
  }

  void before(StoreOperation operation, String path, int page, StoreDeadline deadline) {
    for (Rule rule : rules) {
      if (!rule.after && rule.strikes(operation, path, page)) {
        rule.effect.happen(path, deadline);
      }
    }
  }

  void after(StoreOperation operation, String path, StoreDeadline deadline) {
    for (Rule rule : rules) {
      if (rule.after && rule.strikes(operation, path, 0)) {
        rule.effect.happen(path, deadline);
      }
    }
  }

  @FunctionalInterface
  private interface Effect {
    void happen(String path, StoreDeadline deadline);
  }

  /** A condition and an action. The rule takes effect when its action is set. */
  public final class Rule {
    private final Set<StoreOperation> operations;
    private Predicate<String> paths = path -> true;
    private int page = -1;
    private int firstCall = 1;
    private int lastCall = Integer.MAX_VALUE;
    private boolean after;
    private Effect effect;
    private int calls;

    private Rule(Set<StoreOperation> operations) {
      this.operations = operations;
    }

    /** Only requests for this path. */
    public Rule at(String path) {
      return matching(path::equals);
    }

    /** Only requests for this path and what is below it. */
    public Rule under(String path) {
      return matching(
          other -> path.isEmpty() || other.equals(path) || other.startsWith(path + "/"));
    }

    /** Only requests whose path matches; for a rename the source. */
    public Rule matching(Predicate<String> predicate) {
      paths = predicate;
      return this;
    }

    /** Only this page of a listing, from 0. */
    public Rule page(int number) {
      page = number;
      return this;
    }

    /** Not before the n-th request that matches, from 1. */
    public Rule call(int number) {
      firstCall = number;
      return this;
    }

    /** Limits how many requests the rule affects, counted from the first that it does. */
    public Rule times(int count) {
      lastCall = count;
      return this;
    }

    /** Fails the request before it does anything. */
    public FaultPlan fail(Kind kind) {
      return fail(kind, "injected " + kind);
    }

    public FaultPlan fail(Kind kind, String message) {
      return add((path, deadline) -> {
        throw new UfsException(kind, message + " at '" + path + "'");
      });
    }

    /** Executes the request, and then fails it with UNKNOWN. */
    public FaultPlan loseAnswer() {
      after = true;
      return fail(Kind.UNKNOWN, "injected loss of the answer");
    }

    /**
     * Delays the request. If the deadline passes first, it fails with UNKNOWN and is not executed.
     */
    public FaultPlan delay(Duration duration) {
      return add((path, deadline) -> sleep(duration, deadline));
    }

    /** Waits at the gate before the request is executed, regardless of its deadline. */
    public Gate pause() {
      Gate gate = new Gate();
      add((path, deadline) -> gate.pass());
      return gate;
    }

    /** Waits at the gate after the request was done. */
    public Gate pauseAfter() {
      after = true;
      return pause();
    }

    /** Runs before the request, for example to change the store. */
    public FaultPlan run(Runnable action) {
      return add((path, deadline) -> action.run());
    }

    /** Runs with the request's path after the request has succeeded, and delays its response. */
    public FaultPlan runAfter(Consumer<String> action) {
      after = true;
      return add((path, deadline) -> action.accept(path));
    }

    private FaultPlan add(Effect what) {
      effect = what;
      rules.add(this);
      return FaultPlan.this;
    }

    private static boolean isPage(StoreOperation operation) {
      return operation == StoreOperation.PAGE || operation == StoreOperation.FLAT_PAGE;
    }

    private synchronized boolean strikes(StoreOperation operation, String path, int ofPage) {
      if (!(operations.isEmpty() || operations.contains(operation))
          || !paths.test(path)
          || (page >= 0 && (!isPage(operation) || page != ofPage))) {
        return false;
      }
      calls++;
      return calls >= firstCall && calls - firstCall < lastCall;
    }
  }

  private static void sleep(Duration duration, StoreDeadline deadline) {
    long until = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0; left = until - System.nanoTime()) {
      if (deadline.expired()) {
        throw new UfsException(
            Kind.UNKNOWN,
            "timed out; the store takes "
                + TimeUnit.NANOSECONDS.toMillis(duration.toNanos())
                + " ms");
      }
      LockSupport.parkNanos(Math.min(left, Math.max(1, deadline.remainingNanos())));
    }
  }
}
