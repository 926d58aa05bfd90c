package io.cadastre.stores.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs calls on two copies of one tree: the bare copy directly, and the other through a mount. */
final class Run implements AutoCloseable {
  private static final int CALLS_PER_SEED = 30;

  private final Testbed testbed;
  private final Store store;
  private final Store reference;
  private final URI mountedRoot;
  private final Client cadastre;
  private final Tree initial;

  private final List<Call> calls = new ArrayList<>();
  private final List<String> differences = new ArrayList<>();

  /** Paths at or below which a call may have chosen a mode. */
  private final Set<String> withModes = new HashSet<>();

  private URI bareRoot;
  private Tree tree;

  Run(Testbed testbed, Tree contents) throws IOException {
    this.testbed = testbed;
    store = testbed.store();
    reference = store.reference();
    bareRoot = reference.create(contents);
    mountedRoot = store.create(contents);
    cadastre = testbed.mount(mountedRoot);
    initial = store.read(mountedRoot);

    tree = initial;
  }

  /**
   * Runs random calls, and then lists and deletes everything. The deletes reveal wrong
   * fingerprints, which no listing shows. Stops at the first failure.
   */
  Optional<Failure> explore(Generator generator) throws IOException {
    while (calls.size() < CALLS_PER_SEED) {
      Optional<Failure> failure = check(generator.next(tree));
      if (failure.isPresent()) {
        return failure;
      }
    }
    List<Call> last = new ArrayList<>();
    last.add(new Call.ListFiles("", true));
    last.add(new Call.GetContentSummary(""));
    last.add(new Call.ListStatus(""));
    tree.directories().forEach(directory -> last.add(new Call.ListStatus(directory)));
    tree.paths().stream()
        .filter(path -> Tree.parent(path).isEmpty())
        .forEach(path -> last.add(new Call.Delete(path, true)));
    return replay(last);
  }

  /** Runs these calls. Stops at the first failure. */
  Optional<Failure> replay(List<Call> sequence) throws IOException {
    for (Call call : sequence) {
      Optional<Failure> failure = check(call);
      if (failure.isPresent()) {
        return failure;
      }
    }
    return Optional.empty();
  }

  /** The titles of the documented differences, one for each call that had one. */
  List<String> differences() {
    return differences;
  }

  private Optional<Failure> check(Call call) throws IOException {
    calls.add(call);
    if (call instanceof Call.Outside outside) {
      change(outside);
      return Optional.empty();
    }
    if (call instanceof Call.Mkdirs || call instanceof Call.SetPermission) {
      withModes.add(call.path());
    } else if (call instanceof Call.Move move && overlapsMode(move.path())) {
      withModes.add(move.target(tree));
    }
    store.beforeCall(call);
    Step.Outcome bare =
        new Step.Outcome(Result.of(call, testbed.bare(bareRoot)), reference.read(bareRoot));
    Step.Outcome mounted = new Step.Outcome(Result.of(call, cadastre), store.read(mountedRoot));
    Step step = new Step(store.kind(), tree, call, bare, mounted);

    if (!step.isAcceptable()) {
      return Optional.of(new Failure(initial, List.copyOf(calls), step));
    }
    if (!step.agrees()) {
      differences.add(Difference.of(step).orElseThrow().title());
    }

    tree = step.cadastre().tree();
    // S3A may have written below a file, which MinIO does not list until that file is gone.
    boolean belowFile =
        !step.agrees() && Difference.of(step).orElseThrow() == Difference.BELOW_FILE;
    if (!step.treesAgree() || belowFile) {
      reference.delete(bareRoot);
      bareRoot = reference.create(tree);
    }
    return Optional.empty();
  }

  private boolean overlapsMode(String path) {
    return withModes.stream()
        .anyMatch(other -> Tree.isWithin(other, path) || Tree.isWithin(path, other));
  }

  /**
   * Does nothing on a store on which the bare client fails. In a bucket it spares directories with
   * a chosen mode, which the namespace keeps after their last key has gone.
   */
  private void change(Call.Outside outside) throws IOException {
    String path = outside.path();
    boolean mayBeKept =
        store.kind() == Store.Kind.S3 && tree.isDirectory(path) && overlapsMode(path);
    // s3a would write below a file, which no namespace can show.
    if (store == reference && !mayBeKept && !tree.isBelowFile(path)) {
      assertThat(Result.of(outside, testbed.bare(mountedRoot)).value())
          .isEqualTo(Result.of(outside, testbed.bare(bareRoot)).value());
      tree = store.read(mountedRoot);
    }
  }

  @Override
  public void close() throws IOException {
    testbed.unmount(cadastre);
    reference.delete(bareRoot);
    store.delete(mountedRoot);
  }
}
