package io.cadastre.server.namespace.through;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.IntentProgress.Phase;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UfsStep.Action;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A rename that copies, in steps. Each phase is journaled before its first request:
 *
 * <pre>
 * CHECKING -> COPYING -> DELETING -> done
 *                     -> UNDOING  -> failed
 * </pre>
 *
 * <p>So a new leader knows which side is complete. A rename that stops while it copies is undone.
 * Once it has replaced a file or begun to delete, it is never undone.
 */
final class RenameSteps extends SubtreeSteps {
  static final String DESTINATION_IS_COMPLETE =
      ". The destination is complete; delete what is left of the source";

  private static final Logger LOG = LoggerFactory.getLogger(RenameSteps.class);

  private final CopyFingerprints fingerprints;
  private final MissingMarkers markers;

  /** Whether the last step has only prepared copies, or waited for them. */
  private boolean waited;

  RenameSteps(MountedFileSystems mounted, IntentProgress from, MissingMarkers markers) {
    super(mounted, from);
    this.markers = markers;
    this.fingerprints = new CopyFingerprints(new ContentVersions(mounted));
  }

  @Override
  Outcome advance(FencedStore store) {
    waited = false;
    return switch (progress.getPhase()) {
      case CHECKING -> check(store);
      case COPYING -> copy(store);
      case DELETING -> deleteOriginals(store);
      case UNDOING -> finishes(store, Action.DELETE_COPIES) ? undone(store) : new Continue();
      case UNRECOGNIZED -> giveUp("its phase is unknown to this release");
    };
  }

  /** Runs a step that may wait for a long copy request, and returns whether it was the last. */
  private boolean finishes(FencedStore store, Action action) {
    UfsStep.Result result = step(store, action, null);
    waited = !result.finished() && result.entries() + result.bytes() + result.kept() == 0;
    if (waited) {
      // The request has its own timeout. Until then, clients see this count as progress.
      progress.setComparedAgain(progress.getComparedAgain() + 1);
    }
    return result.finished();
  }

  /** A request that always fails after a long wait must stop the rename in the end. */
  @Override
  boolean isProgress() {
    return !waited;
  }

  private Outcome check(FencedStore store) {
    if (isFile()
        && lookUp(store, 0)
            .filter(file -> !StoreState.matches(intent().getBefore(0), file, store.raw()))
            .isPresent()) {
      throw FencedStore.changedInStore(intent().getPaths(0));
    }
    markers.write(store);
    step(store, Action.PREPARE, null);
    touched = true;
    enter(Phase.COPYING);
    return new Continue();
  }

  /**
   * @param side 0 for the source, 1 for the destination
   */
  private Optional<UfsStatus> lookUp(FencedStore store, int side) {
    return store.status(intent().getStorePaths(side)).orThrow();
  }

  private Outcome copy(FencedStore store) {
    if (finishes(store, Action.COPY)) {
      if (progress.getEntries() == 0) {
        return giveUp("another program has deleted the source");
      }
      progress.setCopiedEntries(progress.getEntries());
      enter(Phase.DELETING);
    }
    return new Continue();
  }

  private Outcome deleteOriginals(FencedStore store) {
    boolean noneDeleted = progress.getEntries() == 0;
    if (noneDeleted
        && !fingerprints.isFinished()
        && !isFile()
        && store.raw().supportsFlatListing()) {
      Continue page = fingerprints.next(store, intent(), responses());
      if (!page.records().isEmpty()
          || !page.discoveries().isEmpty()
          || !fingerprints.isFinished()) {
        // Waiting clients see this count as progress.
        progress.setComparedAgain(progress.getComparedAgain() + 1);
        return page;
      }
    }
    return step(store, Action.DELETE_ORIGINALS, null).finished() ? moved(store) : new Continue();
  }

  private Outcome moved(FencedStore store) {
    Map<Long, UfsStatus> statuses = Map.of();
    if (isFile()) {
      Optional<UfsStatus> copy = lookUp(store, 1);
      if (copy.isEmpty()) {
        return giveUp("another program has deleted the destination");
      }
      statuses = Map.of(RenameLook.id(intent()), copy.get());
    }
    Conclusion conclusion =
        Conclusion.of(
                progress.getKept() == 0 ? ending() : Ending.LEFT_AT_SOURCE, store.raw(), statuses)
            .and(
                fingerprints.hasFoundOthers()
                    ? List.of(Discovery.otherContents(RenameLook.id(intent())))
                    : List.of());
    if (progress.getKept() == 0) {
      return new Done(conclusion, "");
    }
    String notice =
        "Objects that changed during the rename remain at "
            + intent().getPaths(0)
            + ": "
            + progress.getKept();
    LOG.warn(
        "A rename has kept {} objects at its source: {}",
        progress.getKept(),
        intent().getPathsList());
    return new Done(conclusion, notice);
  }

  private Outcome undone(FencedStore store) {

    if (replaces() && isFile() && store.isHalfRenamed(intent())) {
      // A copy whose response was lost has replaced the destination.
      progress.setKept(0).setCopiedEntries(1);
      enter(Phase.DELETING);
      return new Continue();
    }
    if (progress.getKept() > 0 || (replaces() && !keepsDestination(store))) {
      return leaveCopies(
          progress.getFailure() + ". No original was deleted, but the destination has changed");
    }
    return undone(
        new MetadataException(
            ErrorCode.byName(progress.getFailureCode()),
            "The rename was undone: " + progress.getFailure()));
  }

  /** If not, the copy may have replaced it before another program replaced or deleted the copy. */
  private boolean keepsDestination(FencedStore store) {
    return lookUp(store, 1)
        .filter(there -> StoreState.matches(intent().getBefore(1), there, store.raw()))
        .isPresent();
  }

  private Outcome leaveCopies(String reason) {
    return giveUp(replaces() ? Ending.ABANDONED : Ending.LEFT_AT_DESTINATION, reason);
  }

  @Override
  Outcome stop(MetadataException error) {
    String reason = error.getMessage();
    return switch (progress.getPhase()) {
      case CHECKING -> undone(error);
      case COPYING -> {
        enter(Phase.UNDOING);
        progress.setFailureCode(error.code().name()).setFailure(reason);
        yield new Continue();
      }
      case DELETING -> giveUp(Ending.LEFT_AT_SOURCE, reason + DESTINATION_IS_COMPLETE);
      case UNDOING, UNRECOGNIZED ->
          leaveCopies(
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
        ? Optional.of(leaveCopies("the source no longer exists"))
        : Optional.empty();
  }

  @Override
  MetadataException error(UfsException e, MountPoint mount) {
    return progress.getPhase() == Phase.CHECKING
        ? RenameChange.error(e, intent(), mount)
        : FencedStore.error(e);
  }

  private boolean replaces() {
    return RenameChange.replaces(intent());
  }

  private boolean isFile() {
    return !intent().getBefore(0).startsWith(StoreState.DIRECTORY);
  }

  @Override
  public void release() {}
}
