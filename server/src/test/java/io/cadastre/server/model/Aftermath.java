package io.cadastre.server.model;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.server.model.Invariants.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What became of changes that were sent while the leader may have gone away. Where the store is as
 * known there is one outcome, whoever settles it. Where it is not, a later leader may have given a
 * change up, or taken it for done; then the outcomes are found that explain the answers and what is
 * listed afterwards. Used by the run's thread.
 */
final class Aftermath {
  /** A little less than the time after which a change is lengthy, because clocks drift. */
  private static final long LENGTHY_NANOS = 1_900_000_000;

  /** What happened to one change. */
  private enum Kind {
    /** It was done or refused by whoever was asked. */
    DECIDED,
    /** The leader that inspected the store took it for done. */
    TAKEN_FOR_DONE,
    /** It was sent again when its directory was due, so its paths were compared first. */
    COMPARED_FIRST,
    /** It was refused, and sent again when its directory was due. */
    COMPARED_AFTER,
    /** It was refused for a difference, and a fault has ended the syncs. */
    REPAIR_CUT_SHORT,
    /** It was sent again after some of those syncs. */
    SENT_AGAIN_IN_REPAIR
  }

  /**
   * @param syncs how many the first attempt's repair has completed
   */
  private record Outcome(Kind kind, int syncs) {
    static final Outcome DECIDED = new Outcome(Kind.DECIDED, 0);

    static List<Outcome> all() {
      List<Outcome> all = new ArrayList<>();
      for (Kind kind : Kind.values()) {
        boolean partial = kind == Kind.REPAIR_CUT_SHORT || kind == Kind.SENT_AGAIN_IN_REPAIR;
        for (int syncs = partial ? Repair.MAX_SYNCS : 0; syncs >= 0; syncs--) {
          all.add(new Outcome(kind, syncs));
        }
      }
      return all;
    }
  }

  /** A change with what the namespace makes of it at once, and its answer. */
  record Sent(Change change, Verdict expected, OwnCalls.Answer answer) {}

  private final World world;
  private final Reads reads;
  private final long termBefore;
  private final long storeFaultsBefore;
  private final long startNanos = System.nanoTime();
  private final Set<String> mayBeGivenUp = new TreeSet<>();
  private final Set<String> besideSync = new TreeSet<>();

  /** Begins before the changes are sent. */
  Aftermath(World world, Reads reads) {
    this.world = world;
    this.reads = reads;
    this.termBefore = world.cluster.term();
    this.storeFaultsBefore = world.storeFaults.injected();
  }

  /** Declares that a sync of this subtree runs beside the changes. */
  void expectSync(String synced, List<Change> changes) {
    besideSync.addAll(incompleteFiles(world.namespace, synced, changes));
  }

  /**
   * The incomplete files that the changes lock in a subtree. A sync cannot compare such a file, so
   * it invalidates the name.
   */
  static List<String> incompleteFiles(Namespace namespace, String synced, List<Change> changes) {
    return changes.stream()
        .flatMap(change ->
            change.paths().stream()
                .filter(path -> {
                  Inode known = namespace.find(path);
                  return known == null ? change instanceof Change.MakeFile : known.incomplete;
                }))
        .filter(path -> Paths.isUnder(path, synced))
        .toList();
  }

  /**
   * No sync has compared the name of an incomplete file, so its removal from the namespace
   * invalidates that name.
   */
  static boolean forgetsIncompleteFile(Namespace namespace, Change change) {
    Inode known = namespace.find(change.path());
    return change instanceof Change.Remove remove
        && remove.cadastreOnly()
        && known != null
        && known.incomplete;
  }

  /** Whether a leader may have had to find the outcome by inspecting the store. */
  private boolean wasInterrupted() {
    return world.cluster.term() != termBefore || world.storeFaults.injected() != storeFaultsBefore;
  }

  /** A recursive delete that was interrupted or lengthy invalidates its path when it ends. */
  private boolean mayInvalidateAfterSteps(Change change) {
    return change instanceof Change.Remove remove
        && remove.recursive()
        && world.namespace.storeOf(remove.path()) != null
        && (wasInterrupted() || System.nanoTime() - startNanos > LENGTHY_NANOS);
  }

  /** Does to the plain namespace what was done; the verdicts are in the order of the changes. */
  List<Verdict> settle(List<Sent> sent) {
    List<Outcome> outcomes = Collections.nCopies(sent.size(), Outcome.DECIDED);
    boolean disagreed = !besideSync.isEmpty();
    for (Sent one : sent) {
      if (one.expected().metDifference()
          || mayInvalidateAfterSteps(one.change())
          || forgetsIncompleteFile(world.namespace, one.change())) {
        disagreed = true;
        mayBeGivenUp.addAll(LaterLeader.invalidated(world.namespace, one.change()));
      }
    }
    if (disagreed) {
      Marks after = world.settledMarks();
      Set<String> invalidated = after.invalidatedSince(world.lastMarks(), moved(sent));
      world.invariants.check(
          Invariant.INVALIDATIONS,
          invalidated.stream().allMatch(this::mayBeInvalid),
          sent + ": may invalidate " + mayBeGivenUp + ", invalidated " + invalidated);
      if (!invalidated.isEmpty() || wasInterrupted()) {
        outcomes = explain(sent, outcomes);
      }
      if (!invalidated.isEmpty()) {
        world.changesGivenUp++;
        world.history.note("   given up: " + invalidated + " invalidated, " + outcomes);
      }
    }
    // Who came later may have compared paths, whether that explains anything or not.
    boolean mayBeAsked = world.cluster.term() != termBefore;
    List<Verdict> verdicts = new ArrayList<>();
    sent.forEach(one -> noteAsked(one, mayBeAsked));
    for (int i = 0; i < sent.size(); i++) {
      verdicts.add(apply(world.namespace, sent.get(i).change(), outcomes.get(i)));
    }
    sent.forEach(one -> noteAsked(one, mayBeAsked));
    if (disagreed) {
      world.useMarks(world.settledMarks());
    }
    return verdicts;
  }

  private void noteAsked(Sent sent, boolean mayBe) {
    if (mayBe) {
      for (String path : sent.change().comparedPaths()) {
        world.namespace.absent.maybeAsked(world.namespace, path);
      }
    }
  }

  /** Directories with which an invalidation may have gone, if they were moved. */
  private Set<Long> moved(List<Sent> sent) {
    Set<Long> moved = new TreeSet<>();
    for (Sent one : sent) {
      Inode node = world.namespace.find(one.change().path());
      if (one.change() instanceof Change.Move && node != null && node.directory) {
        moved.add(one.answer().done().getInodeId());
      }
    }
    return moved;
  }

  /** The first outcomes that fit; as if nothing had happened if none do. */
  private List<Outcome> explain(List<Sent> sent, List<Outcome> plain) {
    Map<String, FileStatus> after = reads.known("/", true);
    List<Outcome> found = new ArrayList<>();
    return search(world.namespace, sent, after, found) ? found : plain;
  }

  private boolean search(
      Namespace state, List<Sent> sent, Map<String, FileStatus> after, List<Outcome> found) {
    if (found.size() == sent.size()) {
      return Comparison.isLike(state, after);
    }
    Sent next = sent.get(found.size());
    for (Outcome outcome : Outcome.all()) {
      if (!isPossible(outcome, next)) {
        continue;
      }
      Namespace then = state.copy();
      Verdict verdict = apply(then, next.change(), outcome);
      if (verdict == null || !verdict.matches(next.answer().refusal())) {
        continue;
      }
      found.add(outcome);
      if (search(then, sent, after, found)) {
        return true;
      }
      found.remove(found.size() - 1);
    }
    return false;
  }

  private boolean isPossible(Outcome outcome, Sent sent) {
    return switch (outcome.kind()) {
      case DECIDED -> true;
      case TAKEN_FOR_DONE -> sent.expected().metDifference() && sent.answer().refusal().isEmpty();
      case COMPARED_FIRST -> isUnderGivenUp(sent.change());
      case COMPARED_AFTER -> !sent.expected().ok() && isUnderGivenUp(sent.change());
      case REPAIR_CUT_SHORT, SENT_AGAIN_IN_REPAIR ->
          sent.expected().metDifference() && wasInterrupted();
    };
  }

  private boolean isUnderGivenUp(Change change) {
    return change.comparedPaths().stream().anyMatch(this::isUnderGivenUp);
  }

  private boolean isUnderGivenUp(String path) {
    return mayBeGivenUp.stream().anyMatch(entry -> Paths.isUnder(path, entry));
  }

  /**
   * Whether a directory is or has an entry of a change that may have been given up, or is above a
   * file beside a sync.
   */
  private boolean mayBeInvalid(String directory) {
    return besideSync.stream().anyMatch(file -> Paths.isUnder(file, directory))
        || mayBeGivenUp.stream()
            .anyMatch(entry -> entry.equals(directory) || Paths.parent(entry).equals(directory));
  }

  /** Null if it cannot be. */
  private Verdict apply(Namespace namespace, Change change, Outcome outcome) {
    return switch (outcome.kind()) {
      case DECIDED -> namespace.apply(change);
      case TAKEN_FOR_DONE -> LaterLeader.done(namespace, change);
      case COMPARED_FIRST -> {
        compare(namespace, change);
        yield namespace.apply(change);
      }
      case COMPARED_AFTER -> {
        Verdict refused = namespace.apply(change);
        compare(namespace, change);
        yield refused;
      }
      case REPAIR_CUT_SHORT, SENT_AGAIN_IN_REPAIR -> {
        Verdict refused = namespace.applyOnce(change);
        if (!refused.metDifference()) {
          yield null;
        }
        Repair.run(namespace, change, outcome.syncs());
        yield outcome.kind() == Kind.REPAIR_CUT_SHORT ? refused : namespace.apply(change);
      }
    };
  }

  private void compare(Namespace namespace, Change change) {
    for (String path : change.comparedPaths()) {
      if (namespace.storeOf(path) != null && isUnderGivenUp(path)) {
        SyncModel.compare(namespace, path, SyncModel.Depth.SELF, SyncModel.Scope.ALL);
      }
    }
  }
}
