package io.cadastre.server.namespace.upkeep;

import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the count that gives totals to data from before format level 5. It journals one CountRows
 * record at a time, and the appliers do the work. The position is part of the replicated state, so
 * the next leader resumes there.
 */
public final class TotalsCounter implements LeaderTask {
  private static final Logger LOG = LoggerFactory.getLogger(TotalsCounter.class);

  /** A step delays the changes behind it, so it is sized to take a few milliseconds. */
  private static final int STEP_ROWS = 10_000;

  private static final int STEP_DIRECTORIES = 500;
  private static final long WAIT_FOR_LEVEL_MILLIS = 1_000;
  private static final long DONE_MILLIS = 3_600_000;
  private static final long MAX_PAUSE_MILLIS = 1_000;
  private static final long LOG_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** While callers make changes, the count pauses this many times as long as a step took. */
  private static final int BUSY_PAUSES = 3;

  private final TimeSource time;
  private long loggedTerm;
  private long loggedNanos;

  public TotalsCounter(TimeSource time) {
    this.time = time;
  }

  /**
   * Describes the state of the totals for an operator.
   *
   * @param entries an estimate of the number of entries in the namespace
   */
  public static String state(AppliedView view, long entries) {
    if (view.hasTotals()) {
      return "complete";
    }
    if (view.uncounted().isEmpty()) {
      return "not available before format level " + FormatVersion.TOTALS;
    }
    long counted = view.uncounted().countedRows();
    long all = Math.max(entries, counted + 1);
    return String.format(
        Locale.ROOT,
        "counting: %,d of about %,d entries (%d%%)",
        counted,
        all,
        100 * counted / all);
  }

  @Override
  public String name() {
    return "count-totals";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    long counted;
    try (AppliedView view = leadership.view()) {
      if (view.uncounted().isEmpty()) {
        return view.hasTotals() ? DONE_MILLIS : WAIT_FOR_LEVEL_MILLIS;
      }
      counted = view.uncounted().countedRows();
    }
    logProgress(leadership.term(), counted);
    leadership.awaitCapacity();
    long start = time.nanoTime();
    Journaling.append(leadership, Records.countRows(STEP_ROWS, STEP_DIRECTORIES));
    long stepMillis = TimeUnit.NANOSECONDS.toMillis(time.nanoTime() - start);
    try (AppliedView view = leadership.view()) {
      if (view.hasTotals()) {
        LOG.info("All existing entries are counted; directory totals are now available");
      }
    }
    return pauseMillis(stepMillis, leadership.inProgress() > 0);
  }

  /** The count takes at most half of the applier's time, and a quarter while callers need it. */
  private static long pauseMillis(long stepMillis, boolean busy) {
    return Math.min(MAX_PAUSE_MILLIS, Math.max(1, stepMillis) * (busy ? BUSY_PAUSES : 1));
  }

  private void logProgress(long term, long counted) {
    long now = time.nanoTime();
    if (term != loggedTerm || now - loggedNanos >= LOG_EVERY_NANOS) {
      loggedTerm = term;
      loggedNanos = now;
      LOG.info("Counting existing entries for the directory totals: {} counted so far", counted);
    }
  }
}
