package io.cadastre.server.transaction;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ReadOnlyRow;
import io.cadastre.journal.raft.ClusterClock;
import io.cadastre.journal.raft.Journal;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.server.state.admission.BackPressure;
import io.cadastre.server.transaction.effects.Effects;
import io.cadastre.server.transaction.lock.LockTable;
import io.cadastre.server.transaction.lock.LockedPaths;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Holds all state of one term of leadership. It is created when this master has won the election
 * and caught up, and closed when it stops being the leader. An operation gets this object before
 * any lock and keeps it, which gives the term fence its term. Thread-safe.
 */
public final class Leadership implements AutoCloseable {
  /** Bounds the wait for room in the journal's queue, because the caller may hold locks. */
  private static final Duration FULL_QUEUE_TIMEOUT = Duration.ofSeconds(10);

  private final Journal journal;
  private final long term;
  private final long inheritedIndex;
  private final LockTable locks;
  private final JournalWriter writer;
  private final ClusterClock clock;
  private final InodeIdAllocator ids;
  private final OperationTable operations;
  private final BackPressure backPressure;
  private final OpenIntents intents = new OpenIntents();
  private final InFlightOperations inFlight = new InFlightOperations(intents);
  private final KeyHistory keys;
  private final KnownMarkers markers = new KnownMarkers();
  private final CreatedDirectories created = new CreatedDirectories();
  private final ReadOnlyGate readOnly;
  private volatile boolean closed;

  public Leadership(
      Journal journal,
      long term,
      LockTable locks,
      JournalWriter writer,
      ClusterClock clock,
      InodeIdAllocator ids,
      OperationTable operations,
      BackPressure backPressure,
      KeyHistory keys) {
    this.keys = keys;
    this.backPressure = backPressure;
    this.journal = journal;
    this.term = term;
    this.locks = locks;
    this.writer = writer;
    this.clock = clock;
    this.ids = ids;
    this.operations = operations;
    this.readOnly = new ReadOnlyGate(() -> journal.engine().image(ReadOnlyRow.TABLE), intents);
    try (AppliedView view = view()) {
      this.inheritedIndex = view.stateIndex();
    }
  }

  /** The state index at which earlier terms have ended. */
  public long inheritedIndex() {
    return inheritedIndex;
  }

  public long term() {
    return term;
  }

  public KeyHistory keys() {
    return keys;
  }

  public KnownMarkers markers() {
    return markers;
  }

  public CreatedDirectories created() {
    return created;
  }

  public LockTable locks() {
    return locks;
  }

  public JournalWriter writer() {
    return writer;
  }

  public ClusterClock clock() {
    return clock;
  }

  public InodeIdAllocator ids() {
    return ids;
  }

  public OperationTable operations() {
    return operations;
  }

  /** The store changes whose start is journaled, but not their end. */
  public OpenIntents intents() {
    return intents;
  }

  /**
   * Takes over an intent that an earlier leader left open. If it runs in steps, retries of its call
   * join it as they would have joined the first attempt.
   *
   * @param patientUntilNanos the time until which that leader's requests may still reach the store
   */
  public void inherit(OpenIntent intent, LockedPaths held, long patientUntilNanos) {
    CompletableFuture<Applied> answer =
        intent.hasProgress()
            ? inFlight.inherit(intent.getEffect().getAnswer())
            : new CompletableFuture<>();
    LockedOutcome outcome = new LockedOutcome(held, answer);
    readOnly.inherit(outcome);
    intents.inherit(intent, outcome, patientUntilNanos);
  }

  public ReadOnlyGate readOnly() {
    return readOnly;
  }

  InFlightOperations inFlight() {
    return inFlight;
  }

  /** Returns a view of the newest published state. The caller must close it. */
  public AppliedView view() {
    return journal.view();
  }

  /** The cluster's recovery epoch. */
  public long epoch() {
    return journal.engine().epoch();
  }

  /**
   * Journals records that the master creates by itself, without a caller, locks or a stored
   * response.
   *
   * @return the state index at which they were applied; fails with a {@link MetadataException}
   */
  public CompletableFuture<Long> append(List<JournalRecord> records) {
    return append(records, Duration.ZERO);
  }

  private CompletableFuture<Long> append(List<JournalRecord> records, Duration timeout) {
    CompletableFuture<Long> applied = new CompletableFuture<>();
    PlannedOperation operation = PlannedOperation.newBuilder().addAllRecords(records).build();
    try {
      writer.submit(
          new JournalWriter.Submission() {
            @Override
            public PlannedOperation operation() {
              return operation;
            }

            @Override
            public void applied(long stateIndex, long appliedTerm) {
              applied.complete(stateIndex);
            }

            @Override
            public void refused(MetadataException reason) {
              applied.completeExceptionally(reason);
            }

            @Override
            public void unknown() {
              applied.completeExceptionally(
                  new MetadataException(
                      ErrorCode.OUTCOME_UNKNOWN,
                      "Leadership was lost, and the change may still take effect; check before you"
                          + " retry"));
            }
          },
          timeout);
    } catch (MetadataException e) {
      applied.completeExceptionally(e);
    }
    return applied;
  }

  /**
   * Like {@link #append}, but blocks while the journal's queue is full. Many concurrent syncs can
   * fill it, which must slow the leader's own work down, and not fail it.
   */
  public CompletableFuture<Long> appendBlocking(List<JournalRecord> records) {
    return append(records, FULL_QUEUE_TIMEOUT);
  }

  /**
   * Waits while {@link BackPressure} holds background writes back, but not beyond this term. Call
   * it before each batch of such writes, without any path lock.
   */
  public void awaitCapacity() throws InterruptedException {
    backPressure.await(this::isClosed);
  }

  /**
   * Whether this master is still the leader of this term, and no other master can be leader now.
   */
  public boolean mayServe() {
    return journal.leadingTerm() == term && journal.mayServe();
  }

  /** Fails the calls whose deadline has passed. Called about ten times a second. */
  public void sweepDeadlines() {
    inFlight.sweep(System.nanoTime());
  }

  /** Whether this term of leadership has ended. */
  public boolean isClosed() {
    return closed;
  }

  /** The number of mutations that a caller is waiting for. */
  public int inProgress() {
    return inFlight.size();
  }

  @Override
  public void close() {
    closed = true;
    writer.close();
    locks.close();
    inFlight.close();
  }

  /** Derives the records of a change from a view of this leadership. */
  public Effects effects(AppliedView view) {
    return new Effects(view, ids()::next, clock().millis());
  }
}
