package io.cadastre.server.namespace.through;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.IntentProgress.Phase;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStep.Action;
import java.util.Map;
import java.util.Optional;

/**
 * A rename that copies, in steps. Each phase is journaled before its first request:
 *
 * <pre>
 * CHECKING -> COPYING -> DELETING -> done
 *                     -> UNDOING  -> failed
 * </pre>
 *
 * <p>So a new leader knows that the objects at the destination are copies, and which side is
 * complete. A rename that stops while it copies is undone. Once it deletes, it is never undone.
 */
final class RenameSteps extends SubtreeSteps {

  RenameSteps(MountedFileSystems mounted, IntentProgress from) {
    super(mounted, from);
  }

  @Override
  Outcome advance(FencedStore store) {
    return switch (progress.getPhase()) {
      case CHECKING -> check(store);
      case COPYING -> copy(store);
      case DELETING -> step(store, Action.DELETE_ORIGINALS) ? moved(store) : new Continue();
      case UNDOING -> step(store, Action.DELETE_COPIES) ? undone(store.call()) : new Continue();
      case UNRECOGNIZED -> giveUp(store.call(), "its phase is unknown to this release");
    };
  }

  private Outcome check(FencedStore store) {
    if (replaces() || isFile()) {
      RenameChange.checkSource(store, intent(), false);
    }
    if (replaces()) {
      RenameChange.deleteReplaced(store, intent());
      touched = true;
    }
    step(store, Action.PREPARE);
    touched = true;
    enter(Phase.COPYING);
    return new Continue();
  }

  private Outcome copy(FencedStore store) {
    if (step(store, Action.COPY)) {
      progress.setCopiedEntries(progress.getEntries());
      enter(Phase.DELETING);
    }
    return new Continue();
  }

  private Outcome moved(FencedStore store) {
    if (!isFile() && progress.getCopiedEntries() > 0) {
      return done(store, Map.of());
    }
    StoreLookup there = store.status(intent().getStorePaths(1));
    if (there instanceof StoreLookup.Unknown unknown) {
      throw FencedStore.unreadable(unknown);
    }
    return there instanceof StoreLookup.Present present
        ? done(store, Map.of(RenameLook.id(intent()), present.status()))
        : giveUp(store.call(), "another program has deleted the source or the destination");
  }

  private Outcome undone(StoreCall call) {
    if (progress.getKept() > 0 || replaces()) {
      return giveUp(
          call,
          progress.getFailure() + ". The source is complete, but the destination has changed");
    }
    return undone(
        call,
        new MetadataException(
            ErrorCode.byName(progress.getFailureCode()),
            "The rename was undone: " + progress.getFailure()));
  }

  @Override
  Outcome stop(StoreCall call, MetadataException error) {
    String reason = error.getMessage();
    return switch (progress.getPhase()) {
      case CHECKING -> touched && replaces() ? giveUp(call, reason) : undone(call, error);
      case COPYING -> {
        enter(Phase.UNDOING);
        progress.setFailureCode(error.code().name()).setFailure(reason);
        yield new Continue();
      }
      case DELETING ->
          giveUp(call, reason + ". The destination is complete; delete what is left of the source");
      case UNDOING, UNRECOGNIZED ->
          giveUp(
              call,
              progress.getFailure()
                  + ". The source is complete; delete the copies at the destination, which were"
                  + " left because of: "
                  + reason);
    };
  }

  @Override
  boolean isCancellable() {
    return progress.getPhase() == Phase.CHECKING || progress.getPhase() == Phase.COPYING;
  }

  @Override
  Optional<Outcome> sourceIsGone(FencedStore store) {
    return progress.getPhase() == Phase.DELETING ? Optional.of(moved(store)) : Optional.empty();
  }

  @Override
  Optional<Outcome> resume(FencedStore store, StoreLookup source) {
    return source instanceof StoreLookup.Absent && progress.getPhase() == Phase.COPYING
        ? Optional.of(giveUp(store.call(), "the source no longer exists"))
        : Optional.empty();
  }

  @Override
  MetadataException error(UfsException e) {
    return progress.getPhase() == Phase.CHECKING
        ? RenameChange.error(e, intent())
        : FencedStore.error(e);
  }

  private boolean replaces() {
    return !intent().getBefore(1).equals(StoreState.ABSENT);
  }

  private boolean isFile() {
    return !intent().getBefore(0).startsWith(StoreState.DIRECTORY);
  }

  @Override
  public void release() {}
}
