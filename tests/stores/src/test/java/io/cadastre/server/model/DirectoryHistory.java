package io.cadastre.server.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The states that a directory of a store has had, and the names that the cluster has changed or
 * looked up in each. A state maps each name to its version. Not thread-safe.
 */
final class DirectoryHistory {
  private record State(Map<String, Long> versions, Set<String> touched) {}

  private final List<State> states = new ArrayList<>(List.of(new State(Map.of(), new HashSet<>())));

  /** Names that every read may look up. */
  private final Set<String> leased = new HashSet<>();

  void changed(Map<String, Long> versions) {
    states.add(new State(Map.copyOf(versions), new HashSet<>()));
  }

  Map<String, Long> current() {
    return states.get(states.size() - 1).versions();
  }

  /** The cluster has changed or looked up these names in the current state. */
  void touched(Collection<String> names) {
    states.get(states.size() - 1).touched().addAll(names);
  }

  void leased(Collection<String> names) {
    leased.addAll(names);
  }

  /** Whether a listing equals one state, except for the names that were touched in it or later. */
  boolean explains(Map<String, Long> shown) {
    return IntStream.range(0, states.size()).anyMatch(base -> explains(base, shown));
  }

  private boolean explains(int base, Map<String, Long> shown) {
    Map<String, Long> versions = states.get(base).versions();
    Set<String> names = new HashSet<>(versions.keySet());
    names.addAll(shown.keySet());
    return names.stream()
        .allMatch(name ->
            Objects.equals(versions.get(name), shown.get(name))
                || wasTouchedSince(base, name, shown.get(name)));
  }

  private boolean wasTouchedSince(int base, String name, Long version) {
    return states.subList(base, states.size()).stream()
        .filter(state -> leased.contains(name) || state.touched().contains(name))
        .anyMatch(state -> Objects.equals(state.versions().get(name), version));
  }
}
