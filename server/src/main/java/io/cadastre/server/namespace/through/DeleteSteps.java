package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.IntentProgress.Phase;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStep;
import java.util.Optional;

/**
 * A recursive delete in steps. Unless it is unchecked, it first compares the subtree with the
 * store, which must hold nothing that the namespace does not know. After an interruption it
 * compares what is left again, because other programs may have written there in the meantime.
 * {@link DeleteCheck} covers what they write later.
 *
 * <p>A small delete compares and deletes in one step, and journals no progress.
 */
final class DeleteSteps extends SubtreeSteps {
  /** Null before the first step and after an interruption. */
  private SubtreeComparison comparison;

  /**
   * Takes the place of {@link #comparison} in a bucket, until the delete may have changed the
   * store.
   */
  private FlatComparison flat = new FlatComparison();

  private boolean compared;

  /** Whether the last step only compared again what was compared before. */
  private boolean comparingAgain;

  DeleteSteps(MountedFileSystems mounted, IntentProgress from) {
    super(mounted, from);
  }

  @Override
  Outcome advance(FencedStore store) {
    if (!compared && !intent().getUnchecked()) {
      Optional<Outcome> instead = compare(store);
      if (instead.isPresent()) {
        return instead.get();
      }
    }
    comparingAgain = false;
    if (progress.getPhase() == Phase.CHECKING && isLengthy()) {
      enter(Phase.DELETING);
      return new Continue();
    }
    return delete(store);
  }

  /** Empty once the delete may proceed. */
  private Optional<Outcome> compare(FencedStore store) {
    if (comparison == null) {
      comparison =
          new SubtreeComparison(intent().getStorePaths(0), DeleteLook.directoryId(intent()));
    }
    boolean nothingSaved = progress.getPhase() == Phase.CHECKING && progress.getEntries() == 0;
    long before = entriesCompared();
    Optional<SubtreeComparison.Result> result =
        !touched && store.raw().supportsBatches()
            ? flat.advance(store, intent(), store.endOfStep())
            : comparison.advance(store, store.endOfStep());
    comparingAgain = touched;
    if (progress.getPhase() == Phase.CHECKING) {
      progress.setEntries(progress.getEntries() + entriesCompared() - before);
    } else {
      progress.setComparedAgain(progress.getComparedAgain() + entriesCompared() - before);
    }
    if (result.isEmpty()) {
      return Optional.of(new Continue());
    }
    compared = true;
    String difference = result.get().difference();
    if (difference != null) {
      return Optional.of(stopAt(difference));
    }
    if (touched && nothingSaved && !result.get().missing() && isQuiet()) {
      // The first step has done nothing. The caller decides whether to try a failing store again.
      return Optional.of(
          new Failed(
              Conclusion.of(Ending.NOT_APPLIED),
              new MetadataException(
                  ErrorCode.STORE_UNAVAILABLE, "The store did not apply the change")));
    }
    return Optional.empty();
  }

  private long entriesCompared() {
    return comparison.entries() + flat.entries();
  }

  private Outcome deleted() {
    return new Done(Conclusion.of(ending()), "");
  }

  private Outcome stopAt(String difference) {
    return touched
        ? giveUp("the store has changed: " + difference)
        : undone(DeleteChange.outOfSync(difference, intent().getPaths(0)));
  }

  private Outcome delete(FencedStore store) {
    if (progress.getPhase() == Phase.CHECKING) {
      progress.setEntries(0);
    }
    DeleteCheck check = new DeleteCheck(store, intent());
    try {
      if (step(store, UfsStep.Action.DELETE, intent().getUnchecked() ? null : check).finished()) {
        return deleted();
      }
    } catch (UfsException e) {
      if (e.kind() != UfsException.Kind.ABSENT) {
        throw e;
      }
      return deleted();
    }
    if (check.difference().isPresent()) {
      touched |= progress.getEntries() > 0;
      return stopAt(check.difference().get());
    }
    touched = true;
    progress.setPhase(Phase.DELETING);
    return new Continue();
  }

  @Override
  boolean isProgress() {
    return !comparingAgain;
  }

  @Override
  Optional<Outcome> sourceIsGone(FencedStore store) {
    return Optional.of(deleted());
  }

  @Override
  Optional<Outcome> resume(FencedStore store, StoreLookup source) {
    if (!touched) {
      return Optional.empty();
    }
    forgetComparison();
    boolean same =
        source instanceof StoreLookup.Present present
            && StoreState.matches(intent().getBefore(0), present.status(), store.raw());
    return same
        ? Optional.empty()
        : Optional.of(giveUp("another entry has replaced the directory"));
  }

  @Override
  void forgetComparison() {
    release();
    comparison = null;
    flat = new FlatComparison();
    compared = false;
  }

  @Override
  boolean isCancellable() {
    return true;
  }

  @Override
  Outcome stop(MetadataException error) {
    return touched ? giveUp(error.getMessage()) : undone(error);
  }

  @Override
  public void release() {
    if (comparison != null) {
      comparison.release();
    }
  }
}
