package io.cadastre.server.sync.run;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies the limits of the mass-delete guard to all runs of a period together, so that pages and
 * lookups cannot delete more than one listing could.
 *
 * <p>It compares a mount with some of its earlier states, as one sync from each of them would. An
 * entry that was created later does not count against a state, so files that come and go do not add
 * up. It holds the deletes of one term. Thread-safe.
 */
public final class RecentDeletes {
  /** For each mount. Beyond that, the state that has lost the least is forgotten. */
  private static final int MAX_STATES = 32;

  /** States expire one after the other, so each period has at least this many. */
  private static final int STATES_PER_PERIOD = 8;

  /**
   * What a mount has lost of the entries that it had at a cluster time.
   *
   * @param entries their number, or the size of the mount if it has grown since
   */
  public record Loss(long millis, long entries, long lost) {
    private Loss plus(NavigableMap<Long, Long> deletes, long size) {
      long more = deletes.headMap(millis, true).values().stream().mapToLong(Long::longValue).sum();
      return new Loss(millis, Math.max(entries, size), lost + more);
    }
  }

  private final Map<Long, List<Loss>> byMount = new HashMap<>();

  /** The times of the states that are kept for a mount. */
  public synchronized NavigableSet<Long> times(long mountId) {
    return byMount.getOrDefault(mountId, List.of()).stream()
        .map(Loss::millis)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /**
   * Adds the deletes of a run, unless the guard trips.
   *
   * @param own what this run alone would delete of the state at its start
   * @param deletes their numbers, each under the first of the {@link #times} at which its entries
   *     existed, or else under the run's start
   * @return the loss that trips the guard
   */
  public synchronized Optional<Loss> add(
      long mountId, Loss own, NavigableMap<Long, Long> deletes, SyncSettings.Guard guard) {
    long oldest = own.millis() - guard.periodMillis();
    byMount.values().forEach(states -> states.removeIf(state -> state.millis() <= oldest));
    byMount.values().removeIf(List::isEmpty);
    List<Loss> states = new ArrayList<>();
    byMount
        .getOrDefault(mountId, List.of())
        .forEach(state -> states.add(state.plus(deletes, own.entries())));
    long newest = states.stream().mapToLong(Loss::millis).max().orElse(Long.MIN_VALUE);
    Optional<Loss> tripping =
        Stream.concat(Stream.of(own), states.stream())
            .filter(loss -> loss.lost() > guard.limit(loss.entries()))
            .findFirst();
    if (tripping.isPresent() || guard.periodMillis() == 0) {
      return tripping;
    }
    if (deletes.higherKey(newest) != null
        || hasGrown(mountId, own)
        || newest < own.millis() - guard.periodMillis() / STATES_PER_PERIOD) {
      if (states.size() == MAX_STATES) {
        states.remove(Collections.min(states, Comparator.comparingLong(Loss::lost)));
      }
      states.add(own);
    }
    byMount.put(mountId, states);
    return Optional.empty();
  }

  /** Whether the mount has entries that no kept state includes. */
  private boolean hasGrown(long mountId, Loss own) {
    return byMount.getOrDefault(mountId, List.of()).stream()
        .allMatch(state -> own.entries() > state.entries());
  }

  /** An operator has confirmed the mount's deletes, or its store is intact again. */
  public synchronized void forget(long mountId) {
    byMount.remove(mountId);
  }
}
