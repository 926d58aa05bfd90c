package io.cadastre.server.model;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.server.model.FreshnessOracle.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The path policies of one cluster of a {@link FreshnessRun}, by absolute path. A delete removes
 * the policies at and below its path, and a rename moves them. So while such a call is open, or if
 * its outcome is unknown, several states are possible. Used by simulated threads.
 */
final class PathPolicies {
  /** All policies of a cluster. */
  record State(Map<String, Long> intervals, Map<String, LoadType> loadTypes) {
    /** The longest interval that can apply: a mount's events may be working or not. */
    long intervalMillis(SharedStore.Mount mount, String path) {
      boolean caches = mount.hasEvents() || loadType(mount, path) == LoadType.NEVER;
      return nearest(intervals, mount, path).orElse(caches ? -1L : 0L);
    }

    LoadType loadType(SharedStore.Mount mount, String path) {
      return nearest(loadTypes, mount, path).orElse(LoadType.ONCE);
    }
  }

  private final MetadataClient client;
  private final History history;

  /** The possible states at each time, oldest first. */
  private final List<Set<State>> versions =
      new ArrayList<>(List.of(Set.of(new State(Map.of(), Map.of()))));

  PathPolicies(MetadataClient client, History history) {
    this.client = client;
    this.history = history;
  }

  /** Call it while no read or change is running. */
  void setInterval(String path, long millis) {
    set(path, "sync.interval", millis <= 0 ? String.valueOf(millis) : millis + "ms");
    versions.add(changed(old -> new State(with(old.intervals(), path, millis), old.loadTypes())));
  }

  /** Call it while no read or change is running. */
  void setLoadType(String path, LoadType type) {
    set(path, "load.type", type.name());
    versions.add(changed(old -> new State(old.intervals(), with(old.loadTypes(), path, type))));
  }

  private void set(String path, String key, String value) {
    history.note("policy on " + path + ": " + key + "=" + value);
    client.setPolicy(path, Map.of("cadastre.user.file.metadata." + key, value));
  }

  /**
   * Begins a rename, or without a destination a delete.
   *
   * @return takes the outcome of the call
   */
  Consumer<Outcome> beginMove(String source, Optional<String> destination) {
    Set<State> before = versions.get(version());
    Set<State> after =
        changed(old ->
            new State(
                moved(old.intervals(), source, destination),
                moved(old.loadTypes(), source, destination)));
    if (after.equals(before)) {
      return outcome -> {};
    }
    Set<State> either = new HashSet<>(before);
    either.addAll(after);
    versions.add(either);
    return outcome ->
        versions.add(
            switch (outcome) {
              case DONE -> after;
              case REFUSED -> before;
              case UNKNOWN -> either;
            });
  }

  int version() {
    return versions.size() - 1;
  }

  /** The states that the cluster may have had from a version until now. */
  List<State> statesSince(int version) {
    return versions.subList(version, versions.size()).stream().flatMap(Set::stream).toList();
  }

  private Set<State> changed(UnaryOperator<State> change) {
    return versions.get(version()).stream().map(change).collect(Collectors.toSet());
  }

  private static <T> Map<String, T> with(Map<String, T> values, String path, T value) {
    Map<String, T> result = new TreeMap<>(values);
    result.put(path, value);
    return result;
  }

  private static <T> Map<String, T> moved(
      Map<String, T> values, String source, Optional<String> destination) {
    Map<String, T> result = new TreeMap<>();
    values.forEach((path, value) -> {
      if (isWithin(path, source)) {
        destination.ifPresent(to -> result.put(to + path.substring(source.length()), value));
      } else if (destination.filter(to -> isWithin(path, to)).isEmpty()) {
        result.put(path, value);
      }
    });
    return result;
  }

  private static boolean isWithin(String path, String top) {
    return (path + "/").startsWith(top + "/");
  }

  /** The policies of a mount do not reach the mounts below it. */
  private static <T> Optional<T> nearest(
      Map<String, T> values, SharedStore.Mount mount, String path) {
    for (String at = path; isWithin(at, mount.point()); at = at.substring(0, at.lastIndexOf('/'))) {
      if (values.containsKey(at)) {
        return Optional.of(values.get(at));
      }
    }
    return Optional.empty();
  }
}
