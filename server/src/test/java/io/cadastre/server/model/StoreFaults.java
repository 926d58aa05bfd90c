package io.cadastre.server.model;

import io.cadastre.server.simulation.scheduler.Machine;
import io.cadastre.server.simulation.scheduler.Scheduler;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.time.Duration;

/** Random latency and random failures of the stores. Used by simulated threads. */
final class StoreFaults {
  private static final long MAX_LATENCY_NANOS = 2_000_000;

  /** Longer than a master waits for a store. */
  private static final long LATE_NANOS = 700_000_000;

  private static final int PERCENT_OF_REQUESTS = 15;

  static final StoreOperation[] CHANGES = {
    StoreOperation.CREATE_DIRECTORY,
    StoreOperation.CREATE_FILE,
    StoreOperation.DELETE,
    StoreOperation.DELETE_RECURSIVE,
    StoreOperation.RENAME,
    StoreOperation.SET_ATTRIBUTES
  };

  /** What happens to some of the requests. */
  enum Mode {
    NONE,
    /** The request fails and changes nothing. */
    ERRORS,
    /** The change is made, but its response is lost. */
    LOST_ANSWERS,
    /** The change is made after the master has stopped waiting for it. */
    LATE_ANSWERS
  }

  private final Scheduler scheduler;
  private final History history;
  private final Machine neverPaused = Machine.current();
  private Mode mode = Mode.NONE;
  private long injected;

  StoreFaults(Scheduler scheduler, History history) {
    this.scheduler = scheduler;
    this.history = history;
  }

  void set(Mode newMode) {
    mode = newMode;
  }

  /** How many requests were made to fail so far. */
  long injected() {
    return injected;
  }

  /** Removes the rules that a step has added to a store, and leaves only these faults. */
  void reset(MemoryStore store) {
    store.faults().clear();
    addTo(store);
  }

  /** Adds these faults after the rules that a store has. */
  void addTo(MemoryStore store) {
    store.faults().on().run(() -> delay(scheduler.random().nextLong(MAX_LATENCY_NANOS)));
    store
        .faults()
        .on()
        .matching(path -> strikes(Mode.ERRORS, path))
        .fail(UfsException.Kind.UNAVAILABLE);
    store.faults().on(CHANGES).matching(path -> strikes(Mode.LOST_ANSWERS, path)).loseAnswer();
    store
        .faults()
        .on(CHANGES)
        .matching(path -> strikes(Mode.LATE_ANSWERS, path))
        .run(() -> delay(LATE_NANOS));
  }

  /** Adds latency to one kind of request, until the next {@link #reset}. */
  void slowDown(MemoryStore store, StoreOperation operation, Duration latency) {
    store.faults().on(operation).run(() -> delay(latency.toNanos()));
  }

  /**
   * A request that was sent takes effect even if its sender is paused meanwhile. Delaying it for
   * the whole pause would break the product's documented assumption that requests do not arrive
   * long after their deadline.
   */
  void delay(long nanos) {
    neverPaused.run(() -> scheduler.sleep(nanos));
  }

  /** Draws whether this fault hits a request now. */
  boolean strikes(Mode kind, String path) {
    boolean strikes = mode == kind && scheduler.random().nextInt(100) < PERCENT_OF_REQUESTS;
    if (strikes) {
      injected++;
      history.note("   store: " + kind + " at '" + path + "'");
    }
    return strikes;
  }
}
