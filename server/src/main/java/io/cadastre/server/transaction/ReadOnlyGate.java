package io.cadastre.server.transaction;

import io.cadastre.core.api.proto.ReadOnlyStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ReadOnlyRow;
import io.cadastre.journal.record.proto.ReadOnlySwitch;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Enforces the cluster's read-only switch in one term, and counts the changes that have passed it.
 * Thread-safe.
 *
 * <p>A change is counted before it reads the switch, and {@link #status} reads the switch before
 * the count. So if the status is on with nothing finishing, no change commits until the switch is
 * turned off.
 *
 * <p>Apply ignores the switch, because syncs write the same kinds of record as clients do.
 */
public final class ReadOnlyGate {
  /** Context key that tells this refusal from that of a read-only mount. */
  private static final String SINCE = "read-only since";

  private final Supplier<ReadOnlySwitch> published;
  private final OpenIntents intents;
  private final AtomicInteger running = new AtomicInteger();

  /**
   * @param published the switch in the newest published view
   */
  ReadOnlyGate(Supplier<ReadOnlySwitch> published, OpenIntents intents) {
    this.published = published;
    this.intents = intents;
  }

  public boolean isOn() {
    return published.get().getOn();
  }

  /**
   * @throws MetadataException READ_ONLY while the switch is on
   */
  void check() {
    check(published.get());
  }

  /** Refuses a change if the switch is on in a view, on any master. */
  public static void check(AppliedView view) {
    check(view.image(ReadOnlyRow.TABLE));
  }

  private static void check(ReadOnlySwitch position) {
    if (position.getOn()) {
      throw refusal(position);
    }
  }

  /**
   * Counts an attempt until it is certain whether it took effect.
   *
   * @throws MetadataException READ_ONLY while the switch is on
   */
  void enter(InFlightOperations.Attempt attempt) {
    // Checked twice, so that a stream of refused changes does not keep the count above zero.
    check();
    running.incrementAndGet();
    attempt.outcome.whenComplete((applied, failure) -> {
      if (attempt.isOver()) {
        running.decrementAndGet();
      }
    });
    check();
  }

  /**
   * Runs work that writes to a store without the journal, and counts it as a change meanwhile.
   *
   * @throws MetadataException READ_ONLY while the switch is on
   */
  public <T> T asChange(Supplier<T> work) {
    running.incrementAndGet();
    try {
      check();
      return work.get();
    } finally {
      running.decrementAndGet();
    }
  }

  /** Counts a change that an earlier leader left open, until it is settled. */
  void inherit(LockedOutcome outcome) {
    running.incrementAndGet();
    outcome.answer().whenComplete((applied, failure) -> running.decrementAndGet());
  }

  /** The operation itself, or its refusal if the switch forbids it now. */
  public Operation screen(Operation operation, CallContext call) {
    ReadOnlySwitch position = published.get();
    return position.getOn() && !operation.runsWhileReadOnly()
        ? new RefusedOperation(call, refusal(position))
        : operation;
  }

  public ReadOnlyStatus status() {
    ReadOnlySwitch position = published.get();
    ReadOnlyStatus.Builder status =
        ReadOnlyStatus.newBuilder()
            .setOn(position.getOn())
            .setUser(position.getUser())
            .setChangedMillis(position.getMillis())
            .setReason(position.getReason());
    if (position.getOn()) {
      // In this order: a paused change that ends in between is then not subtracted.
      int all = running.get();
      int paused = (int) intents.stepped().stream().filter(SteppedIntent::isFrozen).count();
      status.setFinishingChanges(Math.max(0, all - paused)).setPausedChanges(paused);
    }
    return status.build();
  }

  /** Whether the switch caused this error. */
  public static boolean isRefusal(MetadataException error) {
    return error.code() == ErrorCode.READ_ONLY && error.context().containsKey(SINCE);
  }

  /** When the switch was changed, in UTC. */
  public static Instant since(ReadOnlySwitch position) {
    return Instant.ofEpochMilli(position.getMillis()).truncatedTo(ChronoUnit.SECONDS);
  }

  /** Who changed the switch, and why. */
  public static String origin(ReadOnlySwitch position) {
    return "set by "
        + position.getUser()
        + (position.getReason().isEmpty() ? "" : ": " + position.getReason());
  }

  /** Every released client knows READ_ONLY as a final error. */
  private static MetadataException refusal(ReadOnlySwitch position) {
    return new MetadataException(
            ErrorCode.READ_ONLY,
            "The cluster is read-only ("
                + origin(position)
                + "). A superuser can end that with `cadastre read-only off`")
        .with(SINCE, since(position));
  }
}
