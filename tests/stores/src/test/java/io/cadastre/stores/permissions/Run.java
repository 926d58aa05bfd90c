package io.cadastre.stores.permissions;

import io.cadastre.client.MetadataClient;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;

/** Twin trees, one of them mounted, and the same calls on both. Faults go to a {@link Tally}. */
final class Run implements AutoCloseable {
  private static final int REPORTED_EVENTS = 6;

  private final Store store;
  private final boolean syncs;
  private final Tally tally;
  private final URI mountedRoot;
  private final Mount mount;
  private final List<String> history = new ArrayList<>();
  private URI bareRoot;
  private Tree tree;

  /**
   * @param syncs whether the sync interval is 0 instead of -1
   */
  Run(MetadataClient admin, Store store, Tree tree, boolean syncs, Tally tally) throws IOException {
    this.store = store;
    this.tree = tree;
    this.syncs = syncs;
    this.tally = tally;
    bareRoot = store.create(tree);
    mountedRoot = store.create(tree);
    mount = new Mount(admin, store, mountedRoot, syncs ? 0 : -1);
  }

  Tree tree() {
    return tree;
  }

  void changeOutside(String path, Entry entry) throws IOException {
    history.add("outside: " + path + " was " + tree.at(path));
    store.set(bareRoot, path, entry);
    store.set(mountedRoot, path, entry);
    tree = store.read(mountedRoot);
  }

  void compare(Call call) throws IOException {
    Step.Side cadastre = side(call, mount.run(call), mountedRoot);
    // Before the bare call, because it needs the unchanged tree.
    Optional<String> leak = leak(call, cadastre.outcome());
    Step.Side bare = side(call, store.run(bareRoot, call), bareRoot);
    Step step = new Step(store, syncs, tree, call, bare, cadastre);

    tally.count(step);
    Optional<String> fault = step.violation().or(() -> leak);
    if (fault.isEmpty() && step.deviation().isPresent()) {
      Optional<Difference> difference = Difference.of(step);
      difference.ifPresent(tally::count);
      fault = difference.isPresent() ? Optional.empty() : step.deviation();
    }
    fault.ifPresent(text -> tally.fail(call.operation() + " " + text, report(step)));

    continueAfter(step);
  }

  /**
   * Makes a change while the name of a path is excluded. Cadastre may then refuse more than the
   * store, but never grant more.
   */
  void compareWhileExcluded(String path, Call change) throws IOException {
    String name = path.substring(path.lastIndexOf('/') + 1);
    history.add("excluded during the next call: " + name);
    mount.exclude(name);
    Step.Side cadastre = side(change, mount.run(change), mountedRoot);
    mount.excludeNothing();
    Step step =
        new Step(
            store,
            syncs,
            tree,
            change,
            side(change, store.run(bareRoot, change), bareRoot),
            cadastre);
    step.violation().ifPresent(text -> tally.fail(change.operation() + " " + text, report(step)));
    continueAfter(step);
  }

  /** Continues with the tree that Cadastre has left. */
  private void continueAfter(Step step) throws IOException {
    history.add(step.call() + " -> " + step.cadastre().outcome().verdict());
    tree = step.cadastre().tree();
    if (!step.bare().tree().equals(tree)) {
      store.delete(bareRoot);
      bareRoot = store.create(tree);
    }
  }

  private Step.Side side(Call call, Outcome outcome, URI root) throws IOException {
    return new Step.Side(outcome, call.operation().isRead() ? tree : store.read(root));
  }

  /** Whether an error reveals something that the store hides from the caller. */
  private Optional<String> leak(Call call, Outcome outcome) throws IOException {
    if (outcome.isAllowed()) {
      return Optional.empty();
    }
    List<String> named = names(outcome.detail());
    named.removeAll(names(String.join(" ", call.paths())));
    for (String name : named) {
      for (String path : tree.paths(path -> path.endsWith("/" + name))) {
        if (isDenied(call.with(Operation.LIST, Tree.parent(path), ""))) {
          return Optional.of("names an entry that the caller may not list");
        }
      }
    }
    if (outcome.verdict() == Outcome.Verdict.FAILED) {
      for (String path : call.paths()) {
        if (isHidden(call, path)) {
          return Optional.of("reveals what is at a path that the caller may not reach");
        }
        if (!tree.exists(path)) {
          break;
        }
      }
    }
    return Optional.empty();
  }

  /** Looks only as far as the first file, because HDFS also denies a path below a file. */
  private boolean isHidden(Call call, String path) throws IOException {
    String parent = Tree.parent(path);
    return (parent.isEmpty() || tree.isDirectory(parent))
        ? isDenied(call.with(Operation.STAT, path, ""))
        : isHidden(call, parent);
  }

  private boolean isDenied(Call read) throws IOException {
    return store.run(bareRoot, read).isDenied();
  }

  private static List<String> names(String text) {
    return new ArrayList<>(Generator.NAME.matcher(text).results().map(MatchResult::group).toList());
  }

  private String report(Step step) {
    List<String> recent =
        history.subList(Math.max(0, history.size() - REPORTED_EVENTS), history.size());
    return "  Before it:\n" + String.join("\n", recent).indent(4) + step;
  }

  @Override
  public void close() throws IOException {
    mount.close();
    store.delete(mountedRoot);
    store.delete(bareRoot);
  }
}
