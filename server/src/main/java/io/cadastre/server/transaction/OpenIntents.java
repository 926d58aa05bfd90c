package io.cadastre.server.transaction;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The intents of one leadership that are journaled and not ended: how many, and those whose outcome
 * has to be found out. As many as calls in progress, plus those that earlier leaders left.
 * Thread-safe.
 */
public final class OpenIntents {
  private final AtomicInteger open = new AtomicInteger();
  private final Set<UnsettledIntent> unsettled = ConcurrentHashMap.newKeySet();
  private final FailedChanges failed = new FailedChanges();
  private final LateRequests late = new LateRequests();

  /** An intent of this term was applied. */
  void opened() {
    open.incrementAndGet();
  }

  /** An intent of this term was ended. */
  void ended() {
    open.decrementAndGet();
  }

  /** An intent was ended at this state index without its effect. It still holds its locks. */
  void endedWithoutEffect(OpenIntent intent, long index) {
    failed.add(intent, index);
    ended();
  }

  public FailedChanges failed() {
    return failed;
  }

  public LateRequests late() {
    return late;
  }

  /**
   * Takes over an intent that an earlier leader left open.
   *
   * @param patientUntilNanos until when that leader's requests may still reach the store
   */
  void inherit(OpenIntent intent, LockedOutcome outcome, long patientUntilNanos) {
    opened();
    settleLater(
        intent.hasProgress()
            ? new UnsettledIntent(new SteppedIntent(intent, true, patientUntilNanos), outcome)
            : UnsettledIntent.inherited(intent, outcome, patientUntilNanos));
  }

  /** The locks that an intent holds until it ends. */
  public static LockRequest locks(OpenIntent intent) {
    return LockRequest.forWrites(intent.getPathsList().stream().map(NamespacePath::of).toList());
  }

  /** The changes that run in steps. */
  public List<SteppedIntent> stepped() {
    return unsettled.isEmpty()
        ? List.of()
        : unsettled.stream().flatMap(intent -> intent.stepped().stream()).toList();
  }

  /** How many of them are not paused. */
  public int advancing() {
    return (int) stepped().stream().filter(SteppedIntent::isAdvancing).count();
  }

  /** The change in steps that has this operation id. */
  public Optional<SteppedIntent> stepped(long client, long sequence) {
    return stepped().stream()
        .filter(one -> one.intent().getClient() == client && one.intent().getSequence() == sequence)
        .findAny();
  }

  /**
   * A {@linkplain SteppedIntent#isLengthy lengthy} change that holds one of these locks. To wait
   * for it would be useless, and would block everybody who queues behind the request.
   */
  public Optional<SteppedIntent> lengthyHolder(LockRequest request) {
    for (SteppedIntent one : stepped()) {
      if (one.isLengthy() && one.excludes(request)) {
        return Optional.of(one);
      }
    }
    return Optional.empty();
  }

  /** Who has asked to cancel a change in steps; empty if nobody has. */
  public static String cancelledBy(AppliedView view, OpenIntent intent) {
    byte[] row =
        view.get(Family.INTENTS, KeyLayout.operation(intent.getClient(), intent.getSequence()));
    return row == null ? "" : parse(row).getCancelledBy();
  }

  /** The changes that are open in this view. */
  public static List<OpenIntent> stored(AppliedView view) {
    return rows(view).stream().filter(row -> !LateRequests.isGuard(row)).toList();
  }

  static List<OpenIntent> rows(AppliedView view) {
    List<OpenIntent> intents = new ArrayList<>();
    try (RowCursor rows = view.scan(Family.INTENTS, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        OpenIntent intent = parse(rows.value());
        intents.add(
            intent.toBuilder().setOpenedMillis(view.pastMillis(intent.getOpenedMillis())).build());
      }
    }
    return intents;
  }

  private static OpenIntent parse(byte[] row) {
    try {
      return OpenIntent.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A stored intent cannot be parsed", e);
    }
  }

  void settleLater(UnsettledIntent intent) {
    unsettled.add(intent);
  }

  /** Those that may be tried now; the caller calls {@code again} or ends each. */
  public List<UnsettledIntent> takeDue() {
    long now = System.nanoTime();
    return unsettled.stream().filter(intent -> intent.begin(now)).toList();
  }

  /** The effect is journaled: frees the locks and responds to the waiting caller. */
  void settled(UnsettledIntent intent, Applied applied) {
    unsettled.remove(intent);
    ended();
    intent.outcome().done(applied);
  }

  /** Like {@link #settled}, but the intent has ended at this state index with an error. */
  void settledAsFailed(UnsettledIntent intent, long index, MetadataException failure) {
    unsettled.remove(intent);
    endedWithoutEffect(intent.intent(), index);
    intent.outcome().failed(failure);
  }

  /** Whether this operation has an intent that is not ended, of any term. */
  static boolean isOpen(AppliedView view, OperationId id) {
    return view.get(Family.INTENTS, KeyLayout.operation(id.getClient(), id.getSequence())) != null;
  }

  /**
   * @throws MetadataException OUTCOME_UNKNOWN if this operation has an intent that is not ended
   */
  static void checkNotOpen(AppliedView view, OperationId id) {
    if (isOpen(view, id)) {
      throw InFlightOperations.unknown(
          "The outcome of an earlier attempt of this operation is not known yet");
    }
  }

  /** Intents that are not ended. */
  public int open() {
    return open.get();
  }

  /** Those whose outcome is not known. */
  public List<UnsettledIntent> unsettled() {
    return List.copyOf(unsettled);
  }
}
