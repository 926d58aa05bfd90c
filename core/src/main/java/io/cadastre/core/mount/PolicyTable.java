package io.cadastre.core.mount;

import io.cadastre.core.path.NamespacePath;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Properties set on paths. They hold for the path and everything below it, until a deeper one says
 * otherwise. Immutable.
 */
public final class PolicyTable {
  public static final PolicyTable EMPTY = new PolicyTable(new TreeMap<>());

  /** A value in force, and the path on which it was set. */
  public record Effective(String value, NamespacePath origin) {}

  /** One component of the paths that have policies, with the values set on exactly that path. */
  private static final class Node {
    private final Map<String, Node> children = new HashMap<>();
    private final Map<String, Effective> values = new HashMap<>();
  }

  private final SortedMap<NamespacePath, Map<String, String>> policies;
  // Written by the constructor only.
  private final Node root = new Node();

  private PolicyTable(SortedMap<NamespacePath, Map<String, String>> policies) {
    this.policies = policies;
    policies.forEach(this::index);
  }

  private void index(NamespacePath path, Map<String, String> properties) {
    Node node = root;
    for (int i = 0; i < path.depth(); i++) {
      node = node.children.computeIfAbsent(path.component(i), name -> new Node());
    }
    for (Map.Entry<String, String> property : properties.entrySet()) {
      node.values.put(property.getKey(), new Effective(property.getValue(), path));
    }
  }

  public static PolicyTable of(Map<NamespacePath, Map<String, String>> policies) {
    return policies.isEmpty() ? EMPTY : new PolicyTable(new TreeMap<>(policies));
  }

  /** All policies, by path. */
  public SortedMap<NamespacePath, Map<String, String>> all() {
    return Collections.unmodifiableSortedMap(policies);
  }

  /** What is set on exactly this path; empty if nothing is. */
  public Map<String, String> on(NamespacePath path) {
    return policies.getOrDefault(path, Map.of());
  }

  /**
   * The value of a key in force at a path: the path's own, else that of the nearest ancestor that
   * has it.
   */
  public Optional<Effective> effective(NamespacePath path, String key) {
    Effective nearest = root.values.get(key);
    Node node = root;
    for (int i = 0; i < path.depth() && !node.children.isEmpty(); i++) {
      node = node.children.get(path.component(i));
      if (node == null) {
        break;
      }
      nearest = node.values.getOrDefault(key, nearest);
    }
    return Optional.ofNullable(nearest);
  }

  /** Whether a path below this one has a policy. */
  public boolean hasAnyBelow(NamespacePath path) {
    Node node = root;
    for (int i = 0; i < path.depth() && node != null; i++) {
      node = node.children.isEmpty() ? null : node.children.get(path.component(i));
    }
    return node != null && !node.children.isEmpty();
  }

  /** Policies at or below a path. */
  public SortedMap<NamespacePath, Map<String, String>> under(NamespacePath path) {
    TreeMap<NamespacePath, Map<String, String>> found = new TreeMap<>();
    policies.tailMap(path).entrySet().stream()
        .takeWhile(entry -> path.isPrefixOf(entry.getKey()))
        .forEach(entry -> found.put(entry.getKey(), entry.getValue()));
    return found;
  }
}
