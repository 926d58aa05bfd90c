package io.cadastre.journal.backup;

import java.util.stream.LongStream;

/**
 * Estimates which dates of an {@link Era} were wrong when a repair ended it.
 *
 * <p>Nothing records when cluster time jumped ahead. But even an idle cluster dates a file of its
 * archive every minute, so the jump has left a gap between two dates. An outage leaves the same
 * gap, so every date after the first gap is suspect.
 */
final class WrongDates {
  /** Several small jumps may add up to the error that was repaired. */
  private static final long MAX_IGNORED_GAP_MILLIS = 5 * 60_000;

  private WrongDates() {}

  /**
   * The last date that precedes every possible jump. 0 if there is no gap, because the time then
   * drifted, or jumped before the first of these dates.
   *
   * @param dates cluster times from the era, in any order; not empty
   * @param repairMillis the time that the repair has set
   */
  static long lastRight(LongStream dates, long repairMillis) {
    long[] sorted = dates.sorted().toArray();
    long error = sorted[sorted.length - 1] - repairMillis;
    long ignoredGap = Math.min(error / 2, MAX_IGNORED_GAP_MILLIS);
    for (int i = 1; i < sorted.length; i++) {
      if (sorted[i] - sorted[i - 1] > ignoredGap) {
        return Math.min(sorted[i - 1], repairMillis);
      }
    }
    return 0;
  }
}
