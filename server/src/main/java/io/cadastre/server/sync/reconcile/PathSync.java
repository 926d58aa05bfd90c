package io.cadastre.server.sync.reconcile;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.NameState;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.compare.Decider;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.freshness.AbsentPathCache;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.ledger.Ledger;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.Decisions;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.server.sync.write.PlaceCheck;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.SkippedEntries;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.Optional;

/**
 * Compares one path with its store by lookups: the missing directories above it, top down, then the
 * path itself. A read of a bucket looks up the path first, which may spare the other lookups. A
 * failed lookup is reported in the progress, and causes no change.
 */
public record PathSync(SyncContext context, Ledger ledger, Decisions writer) {
  /** What the store has at the path. */
  public enum Outcome {
    DIRECTORY,
    /** The store has the path, and it is not a directory. */
    PRESENT,
    /** The store lacks the path, or the path is below a file or now on another mount. */
    ABSENT,
    /** The lookup has failed. */
    UNKNOWN;

    public boolean isPresent() {
      return this == DIRECTORY || this == PRESENT;
    }
  }

  /**
   * What the namespace has at a path before the lookup.
   *
   * @param file what events say, if only the file must be looked up
   */
  record Known(
      Resolution resolution,
      long millis,
      long index,
      StoreChanged.File file,
      boolean invalid,
      boolean leased) {
    private Known asOf(Early response) {
      return new Known(resolution, response.millis(), response.index(), file, invalid, leased);
    }
  }

  /**
   * The lookup of a path that was sent before those of its missing ancestors, with the time and
   * state index before it.
   */
  private record Early(StoreLookup lookup, long millis, long index) {
    /** What it says about one component; empty if that needs a lookup of its own. */
    Optional<StoreLookup> about(String name, boolean last, Known known) {
      if (lookup instanceof StoreLookup.Unknown) {
        return Optional.of(lookup);
      }
      if (known.resolution().exists()) {
        return Optional.empty();
      }
      if (last) {
        return Optional.of(lookup);
      }
      return lookup instanceof StoreLookup.Present
          ? Optional.of(StoreLookup.present(UfsStatus.impliedDirectory(name)))
          : Optional.empty();
    }
  }

  public Outcome run(SyncTarget target) throws InterruptedException {
    return run(target, Pending.Source.LOOKUP, true);
  }

  /** Decides what a listing could not, so a difference outdates nothing. */
  public Outcome resolve(SyncTarget target) throws InterruptedException {
    return run(target, Pending.Source.LISTING, true);
  }

  /**
   * @param comparesDirectory false to leave the entry alone if the store has a directory there
   */
  Outcome lookUp(SyncTarget target, boolean comparesDirectory) throws InterruptedException {
    return run(target, Pending.Source.LOOKUP, comparesDirectory);
  }

  private Outcome run(SyncTarget target, Pending.Source source, boolean comparesDirectory)
      throws InterruptedException {
    NamespacePath path = target.path();
    Outcome outcome = Outcome.DIRECTORY;
    Early early = null;
    for (int depth = target.mount().path().depth() + 1;
        depth <= path.depth() && outcome != Outcome.UNKNOWN;
        depth++) {
      SyncTarget part = target.at(path.ancestor(depth));
      Known known = known(part).orElse(null);
      if (known == null) {
        return Outcome.ABSENT;
      }
      boolean last = depth == path.depth();
      if (last || !known.resolution().isDirectory()) {
        if (early == null && !last && mayProveAncestors(target, known)) {
          early = new Early(context.lookupWithRetries(target), known.millis(), known.index());
        }
        Optional<StoreLookup> proven =
            early == null ? Optional.empty() : early.about(part.path().name(), last, known);
        known = proven.isPresent() ? known.asOf(early) : known;
        StoreLookup lookup =
            proven.isPresent()
                ? proven.get()
                : request(
                    part,
                    last && source == Pending.Source.LOOKUP ? expected(part, known) : known.file());
        outcome = outcome(part, lookup);
        if (outcome != Outcome.UNKNOWN && (comparesDirectory || outcome != Outcome.DIRECTORY)) {
          Runnable mark = compare(part, known, lookup, source);
          // The mark needs the decision applied, and so does the next component.
          writer.finish();
          mark.run();
        }
      }
    }
    return target.isRoot() ? root(target) : outcome;
  }

  /**
   * In a bucket, a key proves the directories above it. An absent key proves nothing, so its lookup
   * is wasted if it is probably absent: for a change, or below a directory that was absent before.
   */
  private boolean mayProveAncestors(SyncTarget target, Known firstMissing) {
    return target.hasOnlyPrefixes()
        && !firstMissing.resolution().exists()
        && context.how().origin() == SyncContext.How.Origin.ACCESS
        && !context.freshness().absent().wasAbsent(firstMissing.resolution());
  }

  /**
   * A known file that nothing has overridden is probably still a file, so a read of it tries the
   * cheap lookup first.
   */
  private StoreChanged.File expected(SyncTarget target, Known known) {
    Resolution entry = known.resolution();
    if (context.how().origin() != SyncContext.How.Origin.ACCESS
        || !target.store().hasCheapFileStatus()
        || !entry.exists()
        || entry.isDirectory()
        || known.leased()) {
      return StoreChanged.File.NONE;
    }
    try (AppliedView view = context.leadership().view()) {
      return context.freshness().isAnswered(view, target.path())
          ? StoreChanged.File.WRITTEN
          : StoreChanged.File.NONE;
    }
  }

  /**
   * Trusts the cheap lookup of a file only if it agrees with the last event. MinIO forwards the
   * HEAD of a removed key to a replica, which may still have it.
   */
  StoreLookup request(SyncTarget target, StoreChanged.File file) throws InterruptedException {
    if (file != StoreChanged.File.NONE) {
      StoreLookup lookup = context.lookupFile(target);
      if (file == StoreChanged.File.WRITTEN
          ? lookup instanceof StoreLookup.Present
          : lookup instanceof StoreLookup.Absent) {
        return lookup;
      }
    }
    return context.lookupWithRetries(target);
  }

  Outcome outcome(SyncTarget target, StoreLookup lookup) {
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.fail(target.path(), unknown);
      ledger.distrust();
      return Outcome.UNKNOWN;
    }
    return lookup
        .orThrow()
        .map(status -> status.isDirectory() ? Outcome.DIRECTORY : Outcome.PRESENT)
        .orElse(Outcome.ABSENT);
  }

  /** Empty if the path has no parent in the namespace, or is now on another mount. */
  private Optional<Known> known(SyncTarget target) {
    long millis = context.leadership().clock().millis();
    try (AppliedView view = context.leadership().view()) {
      return known(view, target, millis, false);
    }
  }

  /**
   * @param trustsEvents whether a file that events have named needs only its cheap lookup
   */
  Optional<Known> known(AppliedView view, SyncTarget target, long millis, boolean trustsEvents) {
    NamespacePath path = target.path();
    return context
        .resolve(view, path)
        .filter(found -> found.parentExists() && target.isOn(view.mounts()))
        .map(found -> {
          StaleEntries.Invalidation invalidation =
              context.marks().stale(view, found.parentId()).of(path.name());
          return new Known(
              found,
              millis,
              view.stateIndex(),
              trustsEvents && !found.isDirectory() ? invalidation.file() : StoreChanged.File.NONE,
              invalidation.since() > 0,
              WriteLeases.isHeld(view, path));
        });
  }

  /** Hands any decision to the writer, and returns what marks the entry once that has finished. */
  Runnable compare(SyncTarget target, Known before, StoreLookup lookup, Pending.Source source)
      throws InterruptedException {
    NamespacePath path = target.path();
    long parentId = before.resolution().parentId();
    writer.received(target, Observation.ofLookup(path, lookup), before.index());
    NameStates.Entry entry;
    boolean returns;
    boolean skips;
    try (AppliedView view = context.leadership().view()) {
      NameStates.Directory names = context.namesIn(view, target.at(path.parent()), parentId);
      entry =
          names.entry(
              path.name(),
              lookup.orThrow().orElse(null),
              view.get(Family.CHILDREN, KeyLayout.child(parentId, path.name())));
      returns = entry.state() == NameState.ABSENT && names.returning(path.name()).isPresent();
      skips =
          (before.invalid() || before.leased())
              && changesSkipped(view, before.resolution(), lookup);
      // A deleted directory keeps its rows for a while, and they may agree with the response.
      if (!PlaceCheck.isInPlace(
          context, view, target.at(path.parent()), parentId, before.index())) {
        context.run().displaced = true;
      }
    }
    UfsStatus status = entry.status();
    byte[] row = entry.row();
    if (skips) {
      writer.mayHaveSkipped(parentId);
    }
    if (status != null && entry.state() == NameState.KEPT) {
      new PermissionSync(context, target).update(lookup);
    }
    if (returns) {
      writer.accept(
          new Pending(
              target.at(path.parent()),
              parentId,
              new SyncDecision.Return(path.name()),
              before.index()));
    } else if (status == null
        && row == null
        && !before.resolution().exists()
        && before.file() == StoreChanged.File.NONE) {
      context
          .freshness()
          .absent()
          .put(
              before.resolution(),
              new AbsentPathCache.Check(before.millis(), before.index(), target.mount()));
    }
    Optional<SyncDecision> decision =
        Decider.decide(
            entry,
            StoreRows.Holds.of(target.store()),
            () -> context.isEnded(target.at(path.parent()), status));
    if (decision.isPresent()) {
      Pending.Source found =
          before.invalid() || before.leased() ? Pending.Source.EXPECTED_LOOKUP : source;
      writer.accept(
          new Pending(target.at(path.parent()), parentId, decision.get(), before.index(), found));
    } else if (row != null && status != null) {
      context.progress().add(Count.UNCHANGED);
    }
    boolean removes = decision.filter(SyncDecision::removes).isPresent();
    return before.invalid()
        ? () -> ledger.markEntry(path, parentId, before.index(), removes)
        : () -> {};
  }

  /**
   * Whether a directory hides a file of its name, or may have done so until this change. A
   * concurrent listing may already have removed that directory.
   */
  private static boolean changesSkipped(AppliedView view, Resolution known, StoreLookup lookup) {
    return (lookup instanceof StoreLookup.Present present && present.hidesFile())
        || (known.isDirectory()
            ? SkippedEntries.areIn(view, known.parentId())
            : SkippedEntries.isNamed(view, known.parentId(), known.path().name()));
  }

  /** Checks that the store responds for the mount's root, and mirrors its permissions. */
  private Outcome root(SyncTarget target) throws InterruptedException {
    StoreLookup lookup = context.lookupWithRetries(target);
    if (outcome(target, lookup) == Outcome.UNKNOWN) {
      return Outcome.UNKNOWN;
    }
    new PermissionSync(context, target).update(lookup);
    // Count the root like any other directory, so that the totals add up.
    context.progress().add(Count.UNCHANGED);
    return Outcome.DIRECTORY;
  }
}
