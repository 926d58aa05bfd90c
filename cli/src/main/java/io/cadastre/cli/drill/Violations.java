package io.cadastre.cli.drill;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The broken guarantees that a drill has seen. Thread-safe. */
final class Violations {
  /** A master that serves stale reads serves many, so only the first of each kind are described. */
  private static final int MAX_DESCRIBED = 5;

  enum Kind {
    LOST_WRITE("Lost writes", "lostWrites"),
    REPEATED_CHANGE("Repeated changes", "repeatedChanges"),
    STALE_READ("Stale reads", "staleReads");

    final String label;
    final String field;

    Kind(String label, String field) {
      this.label = label;
      this.field = field;
    }
  }

  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);
  private final List<String> descriptions = new ArrayList<>();

  synchronized void add(Kind kind, String description) {
    if (counts.merge(kind, 1L, Long::sum) <= MAX_DESCRIBED) {
      descriptions.add(description);
    }
  }

  synchronized long count(Kind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  synchronized List<String> descriptions() {
    return List.copyOf(descriptions);
  }

  synchronized boolean isEmpty() {
    return counts.isEmpty();
  }
}
