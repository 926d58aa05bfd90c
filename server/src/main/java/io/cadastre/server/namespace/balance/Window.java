package io.cadastre.server.namespace.balance;

import java.time.Duration;

/**
 * The time that a balance covers, in periods that are aligned to the wall clock, so that those of
 * different masters can be added.
 */
public record Window(Duration length) {
  private static final int PERIODS = 60;

  long periodMillis() {
    return length.toMillis() / PERIODS;
  }

  /** The start of the period that contains a time. */
  long periodOf(long millis) {
    return millis - Math.floorMod(millis, periodMillis());
  }

  /**
   * The start of the oldest period. With the running one, the periods cover at least the length.
   */
  long startAt(long nowMillis) {
    return periodOf(nowMillis) - PERIODS * periodMillis();
  }
}
