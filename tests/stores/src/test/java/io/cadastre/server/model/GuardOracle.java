package io.cadastre.server.model;

import io.cadastre.server.model.Invariants.Invariant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks that syncs never delete more of a mount than one sync could, by the entries that the
 * namespace has after each request. Not thread-safe.
 */
final class GuardOracle {
  private static final double SHARE = 0.5;

  /**
   * The entries before a request that deleted some.
   *
   * @param size includes what that request has added, because a background sync may have been first
   */
  private record Start(Set<String> entries, int size) {}

  private final Invariants invariants;
  private final int guardCount;
  private final List<Start> starts = new ArrayList<>();
  private final Set<String> exempt = new HashSet<>();
  private Set<String> known = Set.of();

  GuardOracle(Invariants invariants, int guardCount) {
    this.invariants = invariants;
    this.guardCount = guardCount;
  }

  /** The cluster itself changes these paths, so the guard does not count them. */
  void exempt(Collection<String> paths) {
    exempt.addAll(paths);
  }

  /** An operator has confirmed the deletes so far, or a new leader counts from here. */
  void restart(Set<String> entries) {
    starts.clear();
    known = entries;
  }

  void check(Set<String> entries) {
    int deleted = lost(known, entries);
    if (deleted > 0) {
      int size = entries.size() + deleted + exempt.size();
      // One sync may delete more of a mount that has grown.
      starts.replaceAll(start -> new Start(start.entries(), Math.max(start.size(), size)));
      starts.add(new Start(known, size));
    }
    known = entries;
    for (Start start : starts) {
      int lost = lost(start.entries(), entries);
      invariants.check(
          Invariant.GUARD,
          lost <= guardCount || lost <= SHARE * start.size(),
          "syncs have deleted " + lost + " of " + start.entries().size() + " entries");
    }
  }

  private int lost(Set<String> before, Set<String> after) {
    return (int)
        before.stream().filter(path -> !after.contains(path) && !exempt.contains(path)).count();
  }
}
