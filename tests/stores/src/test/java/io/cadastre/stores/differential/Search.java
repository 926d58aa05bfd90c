package io.cadastre.stores.differential;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Runs seeds on one store, and shrinks the first failure of each symptom. */
final class Search {
  private final Setup setup;
  private final Testbed testbed;
  private final Set<String> symptoms = new HashSet<>();
  private final List<String> failures = new ArrayList<>();
  private final Map<String, Integer> differences = new TreeMap<>();

  Search(Setup setup, Testbed testbed) {
    this.setup = setup;
    this.testbed = testbed;
  }

  void run(long seed) {
    String repeat = "scripts/check differential -- --store " + setup + " --seed " + seed;
    try {
      Optional<Failure> failure = explore(seed);
      if (failure.isPresent()) {
        String symptom = failure.get().step().symptom();
        report(setup + ", seed " + seed + ": " + symptom);
        if (symptoms.add(symptom)) {
          // Shrinking takes minutes on a real server, and cannot repeat a race.
          report(failure.get().step().toString());
          report("Repeat with: " + repeat + "\n" + failure.get().shrink(this::replay));
        }
      }
    } catch (IOException | RuntimeException e) {
      throw new AssertionError("Seed " + seed + " could not finish. Repeat with: " + repeat, e);
    }
  }

  /** Also prints immediately, with the prefix of the lines that {@code scripts/check} shows. */
  private void report(String text) {
    failures.add(text);
    text.lines().forEach(line -> System.out.println("FIGURE " + line));
  }

  private Optional<Failure> explore(long seed) throws IOException {
    Generator generator = new Generator(seed);
    try (Run run = new Run(testbed, generator.initialTree())) {
      Optional<Failure> failure = run.explore(generator);
      run.differences().forEach(title -> differences.merge(title, 1, Integer::sum));
      return failure;
    }
  }

  private Optional<Failure> replay(Tree tree, List<Call> calls) throws IOException {
    try (Run run = new Run(testbed, tree)) {
      return run.replay(calls);
    }
  }

  /** How often each documented difference occurred, by its title. */
  Map<String, Integer> differences() {
    return differences;
  }

  /** Empty if all seeds have passed. */
  String failures() {
    return String.join("\n", failures);
  }
}
