package io.cadastre.server.sync.traversal;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.compare.Decider;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.freshness.AbsentPathCache;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.DeleteCollector;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.server.sync.write.PlaceCheck;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.server.transaction.WriteLeases;
import io.cadastre.ufs.spi.StoreLookup;
import java.util.Optional;

/**
 * Compares one path with its store by lookups: the missing directories above it, top down, then the
 * path itself.
 */
public final class PathSync {
  /** What the store has at the path. */
  public enum Outcome {
    /** The store has the path: a directory. */
    DIRECTORY,
    /** The store has the path, and it is not a directory. */
    PRESENT,
    /** The store lacks the path, or the path is below a file or now on another mount. */
    ABSENT,
    /** The lookup has failed, which the progress reports. */
    UNKNOWN;

    boolean isPresent() {
      return this == DIRECTORY || this == PRESENT;
    }
  }

  /**
   * What the namespace has at a path before the lookup.
   *
   * @param stale whether this entry is invalid
   * @param source of a difference that the lookup finds
   */
  private record Known(
      Resolution resolution, long millis, long index, boolean stale, Pending.Source source) {}

  private final SyncContext context;
  private final SyncWriter writer;
  private final DeleteCollector deletes;

  public PathSync(SyncContext context, SyncWriter writer, DeleteCollector deletes) {
    this.context = context;
    this.writer = writer;
    this.deletes = deletes;
  }

  /** Syncs a path. A failed lookup is reported in the progress, and causes no change. */
  public Outcome run(SyncTarget target) throws InterruptedException {
    NamespacePath path = target.path();
    Outcome outcome = Outcome.DIRECTORY;
    for (int depth = target.mount().path().depth() + 1; depth <= path.depth(); depth++) {
      NamespacePath part = path.ancestor(depth);
      boolean last = depth == path.depth();
      Optional<Known> resolved = resolve(target.at(part));
      if (resolved.isEmpty() || !resolved.get().resolution().parentExists()) {
        return Outcome.ABSENT;
      }
      if (!last && resolved.get().resolution().isDirectory()) {
        continue;
      }
      outcome = one(target.at(part), resolved.get());
      if (!outcome.isPresent()) {
        return outcome;
      }
      // The next component needs this directory in the namespace.
      writer.finish();
    }
    return target.isRoot() ? root(target) : outcome;
  }

  /** Empty if the path is below a file of the namespace, or is now on another mount. */
  private Optional<Known> resolve(SyncTarget target) {
    long millis = context.leadership().clock().millis();
    try (AppliedView view = context.leadership().view()) {
      if (!target.isOn(view.mounts())) {
        return Optional.empty();
      }
      Resolution resolution = context.resolver().resolve(view, target.path(), context.caller());
      boolean stale =
          resolution.parentExists()
              && !target.path().isRoot()
              && StaleEntries.of(view, context.marks(), resolution.parentId())
                      .since(target.path().name())
                  > 0;
      Pending.Source source =
          stale || WriteLeases.isHeld(view, target.path())
              ? Pending.Source.EXPECTED_LOOKUP
              : Pending.Source.LOOKUP;
      return Optional.of(new Known(resolution, millis, view.stateIndex(), stale, source));
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.NOT_A_DIRECTORY) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Compares one entry. */
  private Outcome one(SyncTarget target, Known before) throws InterruptedException {
    Resolution known = before.resolution();
    StoreLookup lookup = context.lookupWithRetries(target);
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.fail(target.path(), unknown);
      return Outcome.UNKNOWN;
    }
    SyncTarget directory = target.at(target.path().parent());
    writer.received(target, Observation.ofLookup(target.path(), lookup), before.index());
    byte[] row;
    boolean mount;
    try (AppliedView view = context.leadership().view()) {
      row = view.get(Family.CHILDREN, KeyLayout.child(known.parentId(), target.path().name()));
      mount = view.mounts().isMountPointOrAbove(target.path());
    }
    Optional<SyncDecision> decision;
    Outcome outcome = Outcome.ABSENT;
    if (lookup instanceof StoreLookup.Present found) {
      outcome = found.status().isDirectory() ? Outcome.DIRECTORY : Outcome.PRESENT;
      if (mount) {
        new PermissionSync(context, target).update(lookup);
      }
      decision =
          row != null
              ? Decider.inBoth(found.status(), row, mount, Decider.Holds.of(target.store()))
              : Optional.of(Decider.onlyInStore(found.status()));
    } else if (row != null) {
      decision = Decider.onlyInNamespace(target.path().name(), row, mount);
    } else {
      decision = Optional.empty();
      if (!known.exists()) {
        context
            .absent()
            .put(known, new AbsentPathCache.Check(before.millis(), before.index(), target.mount()));
      }
    }
    if (decision.isPresent()
        && (context.how().refresh() || decision.get() instanceof SyncDecision.Create)) {
      Pending pending =
          new Pending(directory, known.parentId(), decision.get(), before.index(), before.source());
      if (decision.get().removes()) {
        deletes.add(pending);
        if (before.stale()) {
          deletes.markAfter(pending);
        }
        return outcome;
      }
      writer.write(pending);
    } else if (row != null && outcome.isPresent()) {
      context.progress().unchanged(context.how().refresh());
    }
    if (before.stale() && (context.how().refresh() || row == null)) {
      writer.finish();
      if (writer.isSettled(known.parentId())
          && !context.how().dryRun()
          && PlaceCheck.mayMark(context, directory, known.parentId(), before.index())) {
        context.marks().entry(known.parentId(), target.path().name(), before.index());
      }
    }
    return outcome;
  }

  /**
   * Checks that the store responds for the mount's root, which always exists, and mirrors its
   * permissions.
   */
  private Outcome root(SyncTarget target) throws InterruptedException {
    StoreLookup lookup = context.lookupWithRetries(target);
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.fail(target.path(), unknown);
      return Outcome.UNKNOWN;
    }
    new PermissionSync(context, target).update(lookup);
    // Count the root like any other directory, so that the totals add up.
    context.progress().unchanged(context.how().refresh());
    return Outcome.DIRECTORY;
  }
}
