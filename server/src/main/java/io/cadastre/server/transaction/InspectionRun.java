package io.cadastre.server.transaction;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.state.admission.User;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Runs the slices of one {@link Inspection}. Each slice queues for a store thread again, so other
 * users get their turns. Thread-safe.
 */
final class InspectionRun {
  private final Leadership leadership;
  private final Inspection inspection;
  private final User user;
  private final StoreExecutor stores;
  private final BooleanSupplier abandoned;
  private final CompletableFuture<Void> passed = new CompletableFuture<>();
  private volatile long entries;

  /**
   * @param abandoned whether the operation has ended, because its caller stopped waiting
   */
  InspectionRun(
      Leadership leadership,
      Inspection inspection,
      User user,
      StoreExecutor stores,
      BooleanSupplier abandoned) {
    this.leadership = leadership;
    this.inspection = inspection;
    this.user = user;
    this.stores = stores;
    this.abandoned = abandoned;
  }

  /** Returns a future that completes on a store thread, and fails with the refusal. */
  CompletableFuture<Void> start() {
    queueSlice();
    return passed;
  }

  /** The error for a caller that follows the progress, and stops waiting while the check runs. */
  MetadataException stillRunning() {
    long read = entries;
    String text = String.format(Locale.ROOT, "checked the permissions of %,d entries", read);
    return InFlightOperations.unknown("The change is still running (" + text + ")")
        .with(ErrorInfos.PROGRESS, text)
        .with(ErrorInfos.PROGRESS_ID, "check-" + read);
  }

  private void queueSlice() {
    try {
      stores.execute(inspection.mountId(), user, this::runSlice);
    } catch (MetadataException e) {
      fail(e);
    }
  }

  private void runSlice() {
    boolean finished;
    try {
      checkWanted();
      finished = inspection.advance(leadership);
    } catch (RuntimeException | Error e) {
      fail(e);
      return;
    }
    entries = inspection.entries();
    if (finished) {
      inspection.release();
      passed.complete(null);
    } else {
      queueSlice();
    }
  }

  private void checkWanted() {
    if (leadership.isClosed()) {
      throw new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader");
    }
    if (abandoned.getAsBoolean()) {
      throw new MetadataException(ErrorCode.DEADLINE_EXCEEDED, "The caller has stopped waiting");
    }
    leadership.readOnly().check();
  }

  private void fail(Throwable failure) {
    inspection.release();
    passed.completeExceptionally(failure);
  }
}
