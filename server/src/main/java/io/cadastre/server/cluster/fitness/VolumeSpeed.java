package io.cadastre.server.cluster.fitness;

import io.cadastre.core.config.FitnessCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The check {@code slow_volume}, which times the writes of the check {@code volume}. One write runs
 * at a time; any thread reads the finding, without a lock.
 *
 * <p>A mean or a median would miss a volume that stalls in bursts, and is fast in between. So the
 * span of a failure is the time that slow writes have taken together, including the running one.
 */
final class VolumeSpeed {
  private static final int SAMPLES = 5;

  /** One caller then gets fewer than two writes a second. */
  private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Slow writes that take this long together have stalled the volume for a quarter of the time. */
  private static final long STALLED_NANOS = TimeUnit.MILLISECONDS.toNanos(1_250);

  /** A volume between the two limits is not slow, but neither is it clearly better. */
  private static final long FAST_NANOS = SLOW_NANOS / 4;

  /**
   * @param durations of the latest writes that have ended
   * @param finding null if the volume is neither slow nor fast
   * @param startNanos of the running write; null if there is none
   */
  private record State(List<Long> durations, Finding finding, Long startNanos) {}

  private final Pauses pauses;

  /** What one write adds to a failure at most, so that a single stall is never a problem. */
  private final long maxShareNanos;

  private volatile State state = new State(List.of(), null, null);

  VolumeSpeed(Rules rules, Pauses pauses) {
    this.pauses = pauses;
    this.maxShareNanos = rules.waitNanos(FitnessCheck.SLOW_VOLUME) * 2 / 3;
  }

  void begin(long now) {
    State known = state;
    state = new State(known.durations(), known.finding(), now);
  }

  void end(long now) {
    state = ended(state, now);
  }

  Optional<Finding> finding(long now) {
    State known = state;
    boolean stalls = known.startNanos() != null && duration(known, now) >= SLOW_NANOS;
    return Optional.ofNullable((stalls ? ended(known, now) : known).finding());
  }

  private long duration(State running, long now) {
    return now - pauses.awakeSince(running.startNanos(), now);
  }

  private State ended(State running, long now) {
    List<Long> durations = new ArrayList<>(running.durations());
    durations.add(duration(running, now));
    if (durations.size() > SAMPLES) {
      durations.removeFirst();
    }
    return new State(durations, judge(running.finding(), durations, now), null);
  }

  private Finding judge(Finding before, List<Long> durations, long now) {
    boolean failed = before != null && before.failing();
    long stalled = durations.stream().filter(one -> one >= SLOW_NANOS).mapToLong(one -> one).sum();
    if (stalled >= STALLED_NANOS) {
      if (failed && durations.getLast() < SLOW_NANOS) {
        return before;
      }
      long span =
          failed
              ? before.spanNanos() + share(durations.getLast())
              : durations.stream().mapToLong(this::share).sum();
      long longest = TimeUnit.NANOSECONDS.toMillis(Collections.max(durations));
      String cause = "up to " + longest + " ms for a write";
      return new Finding(FitnessCheck.SLOW_VOLUME, "", true, now - span, now, cause);
    }
    long total = durations.stream().mapToLong(one -> one).sum();
    if (stalled > 0 || durations.size() < SAMPLES || total >= SAMPLES * FAST_NANOS) {
      return null;
    }
    long since = before == null || failed ? now : before.sinceNanos();
    return new Finding(FitnessCheck.SLOW_VOLUME, "", false, since, now, "");
  }

  private long share(long writeNanos) {
    return writeNanos < SLOW_NANOS ? 0 : Math.min(writeNanos, maxShareNanos);
  }
}
