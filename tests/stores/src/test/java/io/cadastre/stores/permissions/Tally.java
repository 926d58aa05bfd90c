package io.cadastre.stores.permissions;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the runs on one store have found. Keeps the shortest report of each kind of fault. */
final class Tally {
  private final Map<Outcome.Verdict, Integer> verdicts = new EnumMap<>(Outcome.Verdict.class);
  private final Map<Difference, Integer> differences = new EnumMap<>(Difference.class);
  private final Set<Operation> allowed = EnumSet.noneOf(Operation.class);
  private final Set<Operation> denied = EnumSet.noneOf(Operation.class);
  private final Map<String, Integer> faults = new TreeMap<>();
  private final Map<String, String> reports = new TreeMap<>();
  private String origin = "";

  /** Sets the first line of the following reports, which says how to repeat them. */
  void begin(String newOrigin) {
    origin = newOrigin;
  }

  void count(Step step) {
    Outcome outcome = step.cadastre().outcome();
    verdicts.merge(outcome.verdict(), 1, Integer::sum);
    if (outcome.isAllowed()) {
      allowed.add(step.call().operation());
    } else if (outcome.isDenied()) {
      denied.add(step.call().operation());
    }
  }

  void count(Difference difference) {
    differences.merge(difference, 1, Integer::sum);
  }

  void fail(String fault, String report) {
    faults.merge(fault, 1, Integer::sum);
    reports.merge(
        fault, origin.indent(2) + report, (old, next) -> next.length() < old.length() ? next : old);
  }

  Set<Operation> allowed() {
    return allowed;
  }

  Set<Operation> denied() {
    return denied;
  }

  Set<Difference> differences() {
    return differences.keySet();
  }

  /** Empty if all calls have passed. */
  String faults() {
    return faults.entrySet().stream()
        .map(f -> f.getKey() + " (" + f.getValue() + " calls)\n" + reports.get(f.getKey()))
        .collect(Collectors.joining());
  }

  @Override
  public String toString() {
    return verdicts + "; intended differences: " + differences;
  }
}
