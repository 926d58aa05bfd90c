package io.cadastre.stores.differential;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A tree, and calls of which the last has an outcome that the test rejects. */
record Failure(Tree tree, List<Call> calls, Step step) {
  /** Runs calls on a new copy of a tree. */
  interface Replay {
    Optional<Failure> run(Tree tree, List<Call> calls) throws IOException;
  }

  /** Removes calls and entries while the symptom remains, until no single one can be removed. */
  Failure shrink(Replay replay) throws IOException {
    Failure best = this;
    for (int length = calls.size() - 1; length > 0; length /= 2) {
      best = best.withFewerCalls(replay, length);
    }
    for (String path : tree.paths()) {
      if (best.tree.exists(path)) {
        best = best.attempt(replay, best.tree.without(path), best.calls);
      }
    }
    return best.equals(this) ? this : best.shrink(replay);
  }

  private Failure withFewerCalls(Replay replay, int length) throws IOException {
    Failure best = this;
    for (int end = calls.size() - 1; end > 0; end = Math.min(end - length, best.calls.size() - 1)) {
      List<Call> fewer = new ArrayList<>(best.calls);
      fewer.subList(Math.max(0, end - length), end).clear();
      best = best.attempt(replay, tree, fewer);
    }
    return best;
  }

  private Failure attempt(Replay replay, Tree smaller, List<Call> fewer) throws IOException {
    return replay
        .run(smaller, fewer)
        .filter(failure -> failure.step.symptom().equals(step.symptom()))
        .orElse(this);
  }

  @Override
  public String toString() {
    String sequence = calls.stream().map(call -> "  " + call + "\n").collect(Collectors.joining());
    return "Initial tree: " + tree + "\nCalls:\n" + sequence + step;
  }
}
