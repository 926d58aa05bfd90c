package io.cadastre.server.sync.task;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.time.Backoff;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides when each scheduled path is compared next. It reads no clock and no marks: the caller
 * passes in the current time and the time of the last comparison, as cluster time in milliseconds.
 *
 * <p>A path is due before its interval ends, by the sum of two amounts. One is the duration of the
 * last run, so that the next run ends within the interval. The other is a share of the interval
 * that is derived from the path's name, so that paths which were compared together spread out.
 * After a run that did not compare the path, the retry comes before the interval ends, with
 * exponential backoff. Not thread-safe.
 */
final class ScheduleBook {
  /** The spread and the allowance for a run each take at most 1/N of the interval. */
  private static final int SPREAD = 4;

  private static final long MAX_FIRST_SPREAD_MILLIS = 60_000;
  private static final long FIRST_RETRY_MILLIS = 5_000;

  /**
   * A path whose metadata must not become older than the interval.
   *
   * @param origin where the schedule is defined, for display
   */
  record Target(NamespacePath path, long intervalMillis, String origin) {}

  private static final class Page {
    private Target target;
    private final long firstSeenMillis;
    private boolean running;
    private long begunMillis;
    private long endedMillis;
    private long tookMillis;
    private int inVain;
    private String result = "";

    Page(Target target, long nowMillis) {
      this.target = target;
      this.firstSeenMillis = nowMillis;
    }
  }

  private final Map<NamespacePath, Page> pages = new HashMap<>();

  /** Replaces the schedules. Paths that remain keep their history. */
  void targets(Collection<Target> targets, long nowMillis) {
    Map<NamespacePath, Page> old = new HashMap<>(pages);
    pages.clear();
    for (Target target : targets) {
      Page page = old.getOrDefault(target.path(), new Page(target, nowMillis));
      page.target = target;
      pages.put(target.path(), page);
    }
  }

  /**
   * Returns when a path is compared next.
   *
   * @param comparedMillis when the whole path was last compared; 0 for never
   */
  long next(NamespacePath path, long comparedMillis) {
    Page page = pages.get(path);
    long interval = page.target.intervalMillis();
    long spread = (long) (share(path) * (interval / (double) SPREAD));
    long due =
        comparedMillis > 0
            ? comparedMillis + interval - spread - Math.min(page.tookMillis, interval / SPREAD)
            : page.firstSeenMillis + Math.min(spread, MAX_FIRST_SPREAD_MILLIS);
    if (page.endedMillis == 0 || comparedMillis >= page.begunMillis) {
      return due;
    }
    // The last run failed or left no mark, or its mark has been invalidated.
    Backoff backoff = Backoff.ofMillis(FIRST_RETRY_MILLIS, Math.max(1, interval / 2));
    return Math.max(due, page.endedMillis + backoff.millis(page.inVain));
  }

  boolean isRunning(NamespacePath path) {
    return pages.get(path).running;
  }

  /** Whether a run may begin now: the path is due, and no run is in progress. */
  boolean isDue(NamespacePath path, long comparedMillis, long nowMillis) {
    return !isRunning(path) && next(path, comparedMillis) <= nowMillis;
  }

  /** The time by which a path exceeds its maximum age; 0 or less if it does not. */
  long late(NamespacePath path, long comparedMillis, long nowMillis) {
    Page page = pages.get(path);
    long since = comparedMillis > 0 ? comparedMillis : page.firstSeenMillis;
    return nowMillis - since - page.target.intervalMillis();
  }

  /**
   * Records the start of a run.
   *
   * @param comparedMillis when the whole path was last compared; 0 for never. If that was before
   *     the previous run began, that run was ineffective, whatever it reported.
   */
  void begun(NamespacePath path, long comparedMillis, long nowMillis) {
    Page page = pages.get(path);
    page.running = true;
    page.inVain = page.endedMillis > 0 && comparedMillis < page.begunMillis ? page.inVain + 1 : 0;
    page.begunMillis = nowMillis;
  }

  /**
   * Records the end of a run. The path may have lost its schedule meanwhile.
   *
   * @param result one word
   */
  void ended(NamespacePath path, String result, long nowMillis) {
    Page page = pages.get(path);
    if (page != null && page.running) {
      page.running = false;
      page.endedMillis = nowMillis;
      page.tookMillis = nowMillis - page.begunMillis;
      page.result = result;
    }
  }

  String result(NamespacePath path) {
    return pages.get(path).result;
  }

  /** A uniformly distributed number in [0, 1) that is derived from the path. */
  private static double share(NamespacePath path) {
    int mixed = path.toString().hashCode() * 0x9E3779B9;
    return ((mixed ^ (mixed >>> 15)) & 0xFFFF) / 65536.0;
  }
}
