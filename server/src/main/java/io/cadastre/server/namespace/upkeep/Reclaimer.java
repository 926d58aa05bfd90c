package io.cadastre.server.namespace.upkeep;

import com.codahale.metrics.Meter;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.util.function.BooleanSupplier;

/**
 * Removes the rows below recursively deleted directories, one {@link ReclaimStep} per commit. No
 * caller waits for this, so the rate is bounded, and drops to a tenth while callers need the CPUs.
 * The {@code detached} family records what is left, so the next leader resumes the work.
 *
 * <p>Removed rows stay as tombstones until a compaction, and a scan must step over them. Each step
 * therefore starts where the last one ended, and an idle reclaimer does not scan at all.
 */
public final class Reclaimer implements LeaderTask {
  private static final long IDLE_MILLIS = 200;
  private static final int TIMES_SLOWER = 10;
  private static final long UNKNOWN = -1;

  private final long entriesPerSecond;
  private final BooleanSupplier givesWay;
  private final Meter reclaimed;

  /** The task's thread of the previous term may still be running, so each term has its own. */
  private volatile Position position;

  /**
   * @param key the `children` key at which the next step starts
   * @param emptyAtIndex a state index at which nothing was detached, or {@link #UNKNOWN}
   */
  private record Position(Leadership leadership, byte[] key, long emptyAtIndex) {}

  /**
   * @param entriesPerSecond the maximum rate
   * @param givesWay whether calls are arriving while the CPUs are busy
   */
  public Reclaimer(long entriesPerSecond, BooleanSupplier givesWay, Metrics metrics) {
    this.entriesPerSecond = entriesPerSecond;
    this.givesWay = givesWay;
    this.reclaimed = metrics.meter(MetricNames.RECLAIMED_ENTRIES);
  }

  @Override
  public String name() {
    return "reclaim";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    Position from = position;
    if (from == null || from.leadership() != leadership) {
      from = new Position(leadership, ReclaimStep.START, UNKNOWN);
    }
    ReclaimStep step;
    try (AppliedView view = leadership.view()) {
      if (view.detachIndex() <= from.emptyAtIndex()) {
        return IDLE_MILLIS;
      }
      step = ReclaimStep.plan(view, from.key());
      if (step.records().isEmpty()) {
        position = new Position(leadership, ReclaimStep.START, view.stateIndex());
        return IDLE_MILLIS;
      }
    }
    leadership.awaitCapacity();
    Journaling.append(leadership, step.records());
    position = new Position(leadership, step.next(), UNKNOWN);
    reclaimed.mark(step.entries());
    return pauseMillis(step.entries());
  }

  /** The pause after this many entries were reclaimed. */
  long pauseMillis(long entries) {
    long pause = Math.max(1, entries * 1_000 / entriesPerSecond);
    return givesWay.getAsBoolean() ? pause * TIMES_SLOWER : pause;
  }
}
