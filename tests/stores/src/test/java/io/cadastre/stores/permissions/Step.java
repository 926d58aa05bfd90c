package io.cadastre.stores.permissions;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * One call on both sides, and the rules by which the test judges it.
 *
 * @param syncs whether the sync interval is 0
 */
record Step(Store store, boolean syncs, Tree before, Call call, Side bare, Side cadastre) {
  /** An outcome, and the tree that the store had afterwards. */
  record Side(Outcome outcome, Tree tree) {}

  /** What is wrong, whatever the list of differences says. */
  Optional<String> violation() {
    Outcome outcome = cadastre.outcome;
    if (outcome.verdict() == Outcome.Verdict.BROKEN) {
      return Optional.of("fails with an unexpected error");
    }
    if (!outcome.isAllowed()) {
      return cadastre.tree.equals(before)
          ? Optional.empty()
          : Optional.of("is refused, but changes the store");
    }
    if (!bare.outcome.isAllowed()) {
      return Optional.of("grants more than the store");
    }
    return call.operation().isRead() && !outcome.detail().equals(shown().result(call))
        ? Optional.of("returns a wrong result")
        : Optional.empty();
  }

  private Tree shown() {
    Tree shown = before.only(path -> true);
    shown.entries().replaceAll((path, entry) -> store.shown(entry));
    return shown;
  }

  /** What needs a {@link Difference}. Only a call that the store allows can have one. */
  Optional<String> deviation() {
    if (!bare.outcome.isAllowed()) {
      return Optional.empty();
    }
    if (!cadastre.outcome.isAllowed()) {
      return Optional.of("refuses what the store allows");
    }
    return cadastre.tree.equals(bare.tree)
        ? Optional.empty()
        : Optional.of("has another effect than in the store");
  }

  /** Makes other calls on a copy of the tree, until the store refuses one. */
  Side instead(Call... calls) throws IOException {
    return instead(before, calls);
  }

  Side instead(Tree tree, Call... calls) throws IOException {
    URI root = store.create(tree);
    try {
      for (Call other : calls) {
        Outcome outcome = store.run(root, other);
        if (!outcome.isAllowed()) {
          return new Side(outcome, tree);
        }
      }
      return new Side(Outcome.DONE, store.read(root));
    } finally {
      store.delete(root);
    }
  }

  private boolean isRelevant(String path) {
    List<String> paths = call.paths();
    return paths.stream().anyMatch(top -> Tree.isWithin(path, top) || Tree.isWithin(top, path));
  }

  private String describe(Side side) {
    Tree changed = side.tree.only(path -> !Objects.equals(side.tree.at(path), before.at(path)));
    List<String> removed = before.paths(path -> !side.tree.exists(path));
    return side.outcome + "\n" + changed + (removed.isEmpty() ? "" : "    gone: " + removed + "\n");
  }

  @Override
  public String toString() {
    return "  Tree:\n"
        + before.only(this::isRelevant)
        + ("  Call: " + call + "\n")
        + ("  Store: " + describe(bare))
        + ("  Cadastre: " + describe(cadastre));
  }
}
