package io.cadastre.server.namespace.through;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.IntentProgress;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.LateRequests;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.OpenIntents;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.server.transaction.Steps;
import io.cadastre.server.transaction.StoreCall;
import io.cadastre.server.transaction.StoreChange.OutcomeUnknownException;
import io.cadastre.server.transaction.effects.Conclusion;
import io.cadastre.server.transaction.effects.Ending;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsStep;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a delete and a rename in steps have in common: how they react to a failed step, a failover
 * and a cancellation.
 *
 * <p>A new leader continues the change immediately, under a guard ({@link LateRequests}), because
 * its predecessor's late requests go in the same direction. It neither stops nor undoes the change
 * until they can no longer arrive. After a failure, nothing is sent until no earlier request can
 * reach the store. Then
 *
 * <ul>
 *   <li>a store that does not respond is waited for, until somebody cancels the change;
 *   <li>a refusal stops the change;
 *   <li>any other failure is retried, and stops the change if it lasts for ten store deadlines.
 * </ul>
 *
 * <p>While the cluster is read-only, a change pauses in the phases in which it can be cancelled.
 *
 * <p>Used by one thread at a time.
 */
abstract class SubtreeSteps implements Steps {
  private static final Logger LOG = LoggerFactory.getLogger(SubtreeSteps.class);

  /** A step may work as long on the responses to its own first requests. */
  private static final long MAX_RESPONSE_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final MountedFileSystems mounted;

  /** What is journaled after the step. */
  final IntentProgress.Builder progress;

  /** Whether the store may differ from what it was before the change. */
  boolean touched;

  private SteppedIntent stepped;
  private String position;
  private boolean repeated;
  private boolean interrupted;
  private boolean mayRunAhead;
  private UfsStep.Responses responses = UfsStep.Responses.NONE;
  private long respondedNanos;

  /** Of the last step, if it failed. */
  private MetadataException failure;

  private boolean refused;

  /** Since when steps have failed although the store responds. */
  private long failingSinceNanos;

  SubtreeSteps(MountedFileSystems mounted, IntentProgress from) {
    this.mounted = mounted;
    this.progress = from.toBuilder();
    this.position = from.getPosition();
  }

  /** Runs the next step of the current phase. */
  abstract Outcome advance(FencedStore store);

  /** Ends the change because of this error, or starts to undo it. No I/O. */
  abstract Outcome stop(MetadataException error);

  /** Whether a cancellation stops the change in its current phase. */
  abstract boolean isCancellable();

  /** The outcome if the source no longer exists after an interruption; empty to continue. */
  abstract Optional<Outcome> sourceIsGone(FencedStore store);

  /** Called before the first step after an interruption; an outcome replaces that step. */
  abstract Optional<Outcome> resume(FencedStore store, StoreLookup source);

  /** Called when other programs may have changed the store since it was compared. */
  void forgetComparison() {}

  final OpenIntent intent() {
    return stepped.intent();
  }

  final boolean isLengthy() {
    return stepped.isLengthy();
  }

  @Override
  public final IntentProgress progress() {
    if (position.length() <= UfsStep.MAX_SAVED_POSITION_CHARS) {
      progress.setPosition(position);
    }
    return progress.build();
  }

  @Override
  public final Outcome next(Leadership leadership, SteppedIntent running) {
    if (stepped == null) {
      stepped = running;
      interrupted = running.isInherited();
      touched = running.isInherited();
      mayRunAhead =
          running.isInherited()
              && intent().getRepeatable()
              && progress.getPhase() != IntentProgress.Phase.UNDOING;
    }
    StoreCall call = new StoreCall(leadership, mounted.deadline().atNanos(), intent().getUser());
    Optional<MountPoint> mount;
    String cancelledBy;
    try (AppliedView view = call.view()) {
      mount = view.mounts().byId(intent().getMountId());
      cancelledBy = OpenIntents.cancelledBy(view, intent());
    }
    if (stepped.freezes(leadership.readOnly(), isCancellable() && cancelledBy.isEmpty())) {
      interrupted = true;
      failingSinceNanos = System.nanoTime();
      forgetComparison();
      return new Pause("paused while the cluster is read-only");
    }
    if (mount.isEmpty()) {
      return giveUp("its mount no longer exists");
    }
    try {
      return attempt(mount.get(), call, cancelledBy);
    } catch (OutcomeUnknownException e) {
      touched = true;
      stepped.mayArriveUntil(e.mayArriveUntilNanos());
      return failed(
          e.getCause() instanceof UfsException cause ? error(cause, mount.get()) : asError(e),
          cancelledBy);
    } catch (UfsException e) {
      return failed(error(e, mount.get()), cancelledBy);
    } catch (MetadataException e) {
      return failed(e, cancelledBy);
    } catch (RuntimeException | Error e) {
      LOG.error("A step of a store change failed with an internal error: {}", intent(), e);
      touched = true;
      stepped.mayArriveUntil(mounted.deadline().atNanos());
      return failed(asError(e), cancelledBy);
    }
  }

  private static MetadataException asError(Throwable e) {
    return new MetadataException(ErrorCode.STORE_UNAVAILABLE, String.valueOf(e.getMessage()), e);
  }

  /** A failure of the store, as the caller sees it. */
  MetadataException error(UfsException e, MountPoint mount) {
    return FencedStore.error(e);
  }

  private Outcome attempt(MountPoint mount, StoreCall call, String cancelledBy) {
    FencedStore store = new FencedStore(mounted, mount, call);
    if (interrupted) {
      boolean stuck = mounted.of(mount).stuck().getAsInt() > 0;
      Optional<Outcome> instead = recover(store, stuck, cancelledBy);
      if (instead.isPresent()) {
        return instead.get();
      }
    }
    if (!cancelledBy.isEmpty() && isCancellable()) {
      return isQuiet() ? stopNow(cancelled(cancelledBy)) : awaitQuiet();
    }
    Outcome outcome = advance(store);
    if (outcome instanceof Failed && !isQuiet()) {
      return awaitQuiet();
    }
    if (isProgress()) {
      failure = null;
    }
    return outcome;
  }

  /** Whether the last step has come closer to the end, and has not just repeated earlier work. */
  boolean isProgress() {
    return true;
  }

  /** Whether no request that was sent before the last interruption can reach the store. */
  final boolean isQuiet() {
    return System.nanoTime() - stepped.quietNanos() >= 0;
  }

  private Outcome awaitQuiet() {
    interrupted = true;
    return new Pause(
        failure == null
            ? "an earlier leader's requests may still reach the store"
            : failure.getMessage());
  }

  /** Empty if the steps can continue. */
  private Optional<Outcome> recover(FencedStore store, boolean stuck, String cancelledBy) {
    boolean quiet = isQuiet() && !stuck;
    StoreLookup source = store.status(intent().getStorePaths(0));
    Optional<Outcome> done =
        source instanceof StoreLookup.Absent ? sourceIsGone(store) : Optional.empty();
    if (done.isPresent()) {
      if (mayRunAhead && !isQuiet()) {
        // A store's client resends a request whose response was lost, without a lease.
        guard(store);
      }
      return done;
    }
    if (!quiet) {
      if (!mayRunAhead || stuck || !cancelledBy.isEmpty() || !isUnchanged(source, store)) {
        return Optional.of(awaitQuiet());
      }
      guard(store);
    }
    if (refused) {
      return Optional.of(stopNow(failure));
    }
    if (source instanceof StoreLookup.Unknown unknown) {
      failingSinceNanos = System.nanoTime();
      if (isRefusal(unknown.cause())) {
        return Optional.of(stopNow(FencedStore.error(unknown.cause())));
      }
      return Optional.of(
          cancelledBy.isEmpty() ? new Pause(unknown.reason()) : stopNow(cancelled(cancelledBy)));
    }
    long patienceNanos = IntentResolver.PATIENCE_REQUESTS * mounted.deadline().remainingNanos();
    if (failure != null && System.nanoTime() - failingSinceNanos > patienceNanos) {
      return Optional.of(stopNow(failure));
    }
    interrupted = false;
    repeated = true;
    return resume(store, source);
  }

  private void guard(FencedStore store) {
    Leadership leadership = store.call().leadership();
    leadership.intents().late().guard(leadership, intent(), stepped::quietNanos);
    mayRunAhead = false;
  }

  private boolean isUnchanged(StoreLookup source, FencedStore store) {
    return source instanceof StoreLookup.Present present
        && StoreState.matches(intent().getBefore(0), present.status(), store.raw());
  }

  /** The mount's root may come back, and nothing can be undone without it. */
  private static boolean isRefusal(Throwable cause) {
    return cause instanceof UfsException e
        && !e.retryable()
        && e.kind() != UfsException.Kind.ROOT_CHANGED;
  }

  private Outcome failed(MetadataException error, String cancelledBy) {
    if (!touched && !isLengthy()) {
      return new Failed(Conclusion.of(Ending.NOT_APPLIED), error);
    }
    if (interrupted && isQuiet() && !cancelledBy.isEmpty()) {
      // Not even the recovery works: the store cannot be opened, for example.
      return stopNow(cancelled(cancelledBy));
    }
    if (failure == null) {
      failingSinceNanos = System.nanoTime();
      LOG.warn(
          "A step of a store change failed; its paths stay locked: {} {}: {}",
          intent().getKind(),
          intent().getPathsList(),
          error.getMessage());
    }
    failure = error;
    mayRunAhead = false;
    refused = isRefusal(error.getCause()) || error.code().fault() == ErrorCode.Fault.CALLER;
    interrupted = true;
    return new Pause(error.getMessage());
  }

  private Outcome stopNow(MetadataException error) {
    failure = null;
    refused = false;
    // After this much work, a client must not start again by itself.
    return stop(
        error.advice().outcome() == RetryAdvice.Outcome.FAILED
            ? error
            : new MetadataException(ErrorCode.STORE_REFUSED, error.getMessage(), error));
  }

  private static MetadataException cancelled(String user) {
    return new MetadataException(ErrorCode.CANCELLED, "Cancelled by " + user);
  }

  /**
   * Runs one step in the store, and counts its work.
   *
   * @param check null except in a checked delete
   */
  final UfsStep.Result step(FencedStore store, UfsStep.Action action, DeleteCheck check) {
    String destination = stepped.isRename() ? intent().getStorePaths(1) : "";
    String replaced =
        stepped.isRename() && RenameChange.replaces(intent())
            ? Objects.toString(StoreState.fingerprint(intent().getBefore(1)), "")
            : null;
    UfsStep.Result result =
        store.step(
            new UfsStep(
                action,
                intent().getStorePaths(0),
                destination,
                position,
                repeated,
                store.stepLimit(),
                replaced,
                check,
                responses()));
    responses = result.responses();
    respondedNanos = System.nanoTime();
    position = result.position();
    progress
        .setEntries(progress.getEntries() + result.entries())
        .setCopiedBytes(progress.getCopiedBytes() + result.bytes())
        .setKept(progress.getKept() + result.kept());
    return result;
  }

  /** What the last step has read from the store, if that is recent enough to replace a request. */
  final UfsStep.Responses responses() {
    return repeated || System.nanoTime() - respondedNanos > MAX_RESPONSE_AGE_NANOS
        ? UfsStep.Responses.NONE
        : responses;
  }

  final void enter(IntentProgress.Phase phase) {
    progress.setPhase(phase).setEntries(0);
  }

  /** The ending of a change that the store has made completely. */
  final Ending ending() {
    return isLengthy() || stepped.isInherited() || progress.getKept() > 0
        ? Ending.STEPPED
        : Ending.CONFIRMED;
  }

  /** Ends a change that has left the store's entries as they were, or has undone its work. */
  final Outcome undone(MetadataException error) {
    return new Failed(Conclusion.of(touched ? Ending.ABANDONED : Ending.NOT_APPLIED), error);
  }

  /** Ends a change of which the store may keep a part. */
  final Outcome giveUp(String reason) {
    return giveUp(Ending.ABANDONED, reason);
  }

  final Outcome giveUp(Ending ending, String reason) {
    LOG.warn(
        "Abandoned a store change; its paths will be synced on the next access: {} {}: {}",
        intent().getKind(),
        intent().getPathsList(),
        reason);
    return new Failed(
        Conclusion.of(ending),
        new MetadataException(
                ErrorCode.OUTCOME_UNKNOWN,
                "The store may have applied all or part of the change; check the path before you"
                    + " retry")
            .with(ErrorInfos.GIVEN_UP, reason));
  }
}
