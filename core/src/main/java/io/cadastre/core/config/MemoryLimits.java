package io.cadastre.core.config;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The memory bounds of a master: the shares of its budget, unless a key sets them. Stateless. */
public final class MemoryLimits {
  private static final Map<MemoryBound, ConfigKey<? extends Number>> KEYS =
      Map.of(
          MemoryBound.LIST_CACHE, ConfigKeys.LIST_CACHE_SIZE,
          MemoryBound.DIRECTORY_CACHE, ConfigKeys.DIRECTORY_CACHE_ENTRIES,
          MemoryBound.ABSENT_PATHS, ConfigKeys.SYNC_ABSENT_CACHE_MAX_ENTRIES,
          MemoryBound.PREFETCHED_ENTRIES, ConfigKeys.SYNC_STATUS_CACHE_MAX_ENTRIES,
          MemoryBound.LISTING_SORT, ConfigKeys.UFS_LISTING_SORT_MEMORY,
          MemoryBound.JOURNAL_QUEUE, ConfigKeys.JOURNAL_QUEUE_BYTES);

  /** They limit one run. If they are set, the bound of all runs makes room for such a run. */
  private static final List<ConfigKey<Integer>> RUN_KEYS =
      List.of(ConfigKeys.SYNC_DIRECTORIES_IN_MEMORY, ConfigKeys.SYNC_DELETES_IN_MEMORY);

  private MemoryLimits() {}

  public static long bytes(Configuration configuration, MemoryBound bound) {
    if (KEYS.containsKey(bound)) {
      return bound.bytesOf(configuration.get(KEYS.get(bound)).longValue());
    }
    long share = budget(configuration).bytes(bound);
    if (bound != MemoryBound.SYNC_QUEUES) {
      return share;
    }
    long directories = ifSet(configuration, ConfigKeys.SYNC_DIRECTORIES_IN_MEMORY);
    long deletes = ifSet(configuration, ConfigKeys.SYNC_DELETES_IN_MEMORY);
    return Math.max(
        share,
        directories * MemoryBound.QUEUED_DIRECTORY_BYTES + deletes * MemoryBound.HELD_DELETE_BYTES);
  }

  /** A warning if keys raise the sum of the heap's bounds above the budget. */
  public static Optional<String> excess(Configuration configuration) {
    MemoryBudget budget = budget(configuration);
    long total =
        Arrays.stream(MemoryBound.values())
            .filter(bound -> bound.area() == MemoryBound.Area.HEAP)
            .mapToLong(bound -> bytes(configuration, bound))
            .sum();
    String keys =
        Stream.<ConfigKey<?>>concat(KEYS.values().stream(), RUN_KEYS.stream())
            .filter(configuration::isSet)
            .map(key -> key.name() + "=" + configuration.shown(key))
            .sorted()
            .collect(Collectors.joining(", "));
    if (total <= budget.heapBudgetBytes() || keys.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ("The caches and queues of this master may need %s, but its heap of %s has a budget of %s"
                + " for them. Raise -Xmx, or lower %s")
            .formatted(
                MachineReport.size(total),
                MachineReport.size(budget.heapBytes()),
                MachineReport.size(budget.heapBudgetBytes()),
                keys));
  }

  private static long ifSet(Configuration configuration, ConfigKey<Integer> key) {
    return configuration.isSet(key) ? configuration.get(key) : 0;
  }

  private static MemoryBudget budget(Configuration configuration) {
    return new MemoryBudget(
        configuration.machine().heapBytes(), MemoryBudget.ofProcess().directBytes());
  }
}
