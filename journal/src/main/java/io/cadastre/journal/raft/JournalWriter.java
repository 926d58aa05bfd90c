package io.cadastre.journal.raft;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.apply.PendingEntry;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.PlannedOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Group commit for one leadership term. Planned operations wait in a bounded queue, and each entry
 * carries the operations that have accumulated. An idle writer sends immediately, without a timer.
 * Only a few entries are in flight. Operations keep the order in which they were submitted.
 *
 * <p>An entry costs each replica far more than one operation in it. So while an entry is in flight,
 * the writer sends another one only if that is large. A small batch waits for the entry in flight,
 * and is sent together with the next operations of that entry's callers ({@link Gathering}).
 *
 * <p>An operation captures the term before it takes its first lock, and each entry carries that
 * term. An entry that the log places in another term has no effect (the term fence).
 *
 * <p>Thread-safe. A dedicated thread packs the entries, and the master halts if that thread dies.
 *
 * <p>LZ4 compresses a large entry, which shortens its transfer, its write and its read at startup.
 * The JDK's Deflater is much slower, and a native library would have to be unpacked at each start.
 * The leader steps down if the outcome of an append is unknown.
 */
public final class JournalWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(JournalWriter.class);

  /** While entries are in flight, another is sent only if it is at least 1/N of a full entry. */
  private static final int WORTH_AN_ENTRY = 4;

  /** The maximum size of one operation. A larger entry would make Ratis depose the leader. */
  public static final int MAX_OPERATION_BYTES = 1 << 20;

  /**
   * @param batchBytes an entry is full at this many bytes
   * @param batchOperations an entry is full at this many operations
   * @param entriesInFlight the maximum number of entries in flight
   * @param queueBytes the maximum number of queued bytes; further callers get BUSY
   * @param queueOperations the maximum number of queued operations
   */
  public record Settings(
      long batchBytes,
      int batchOperations,
      int entriesInFlight,
      long queueBytes,
      int queueOperations) {}

  /**
   * One submitted operation. Exactly one of the three outcome methods is called, on any thread, and
   * it must return quickly.
   */
  public interface Submission {
    PlannedOperation operation();

    /** The operation is in the logs of a majority, and visible to readers on this master. */
    void applied(long stateIndex, long term);

    /** The operation has no effect, and never will. */
    void refused(MetadataException reason);

    /** The operation may take effect at any time, or never. */
    void unknown();
  }

  private final Journal journal;
  private final long term;
  private final ClusterClock clock;
  private final Settings settings;
  private final JournalMetrics metrics;
  private final Thread thread;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Condition room = lock.newCondition();
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();
  private final Set<Batch> inFlight = new HashSet<>();
  private final Gathering gathering = new Gathering();
  private final CommitTimes times = new CommitTimes();
  private long queuedBytes;
  private boolean closed;

  private record Queued(Submission submission, int bytes) {}

  public JournalWriter(
      Journal journal,
      long term,
      ClusterClock clock,
      Settings settings,
      JournalMetrics metrics,
      FatalHandler fatal) {
    this.journal = journal;
    this.term = term;
    this.clock = clock;
    this.settings = settings;
    this.metrics = metrics;
    this.thread = Threads.vital("journal-writer-" + term, this::run, fatal::halt);
    this.thread.start();
  }

  /** The term whose operations this writer accepts. */
  public long term() {
    return term;
  }

  /**
   * Queues a planned operation of this writer's term.
   *
   * @throws MetadataException TOO_LARGE, BUSY or NOT_LEADER; the operation is then not queued, and
   *     no outcome method is called
   */
  public void submit(Submission submission) {
    enqueue(submission, 0);
  }

  /**
   * Like {@link #submit(Submission)}, but waits while the queue is full. The end of the term ends
   * the wait with NOT_LEADER. The timeout ends it with BUSY, as does an interrupt, which stays set.
   */
  public void submit(Submission submission, Duration timeout) {
    enqueue(submission, timeout.toNanos());
  }

  private void enqueue(Submission submission, long timeoutNanos) {
    int bytes = submission.operation().getSerializedSize();
    if (bytes > MAX_OPERATION_BYTES) {
      throw new MetadataException(
              ErrorCode.TOO_LARGE,
              "The operation's records exceed the maximum size of a journal entry")
          .with("bytes", bytes)
          .with("limit", MAX_OPERATION_BYTES);
    }
    lock.lock();
    try {
      awaitRoom(bytes, timeoutNanos);
      if (closed) {
        throw notLeader();
      }
      if (!hasRoom(bytes)) {
        metrics.refused();
        throw new MetadataException(
            ErrorCode.BUSY, "The journal's queue is full; the master is overloaded");
      }
      queue.add(new Queued(submission, bytes));
      queuedBytes += bytes;
      if (maySend()) {
        changed.signal();
      }
    } finally {
      lock.unlock();
    }
  }

  // The caller holds the lock.
  private boolean hasRoom(int bytes) {
    return queue.size() < settings.queueOperations()
        && queuedBytes + bytes <= settings.queueBytes();
  }

  private void awaitRoom(int bytes, long timeoutNanos) {
    try {
      long left = timeoutNanos;
      while (left > 0 && !closed && !hasRoom(bytes)) {
        left = room.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static MetadataException notLeader() {
    return new MetadataException(ErrorCode.NOT_LEADER, "This master is no longer the leader");
  }

  /** Operations waiting to be packed. */
  public int queued() {
    return locked(queue::size);
  }

  /** Bytes of the operations waiting to be packed. */
  public long queuedBytes() {
    return locked(() -> queuedBytes);
  }

  /** The number of entries in flight. */
  public int entriesInFlight() {
    return locked(inFlight::size);
  }

  /** How long the latest entries have typically taken until they were applied. */
  public Duration typicalLatency() {
    return Duration.ofNanos(locked(() -> times.medianNanos(System.nanoTime())));
  }

  /** How long the oldest entry has been in flight; zero if there is none. */
  public Duration oldestInFlight() {
    long now = System.nanoTime();
    return Duration.ofNanos(
        locked(() -> inFlight.stream().mapToLong(batch -> now - batch.startNanos).max().orElse(0)));
  }

  private <T> T locked(Supplier<T> read) {
    lock.lock();
    try {
      return read.get();
    } finally {
      lock.unlock();
    }
  }

  private void run() {
    try {
      while (true) {
        Batch batch = nextBatch();
        if (batch == null) {
          return;
        }
        send(batch);
      }
    } catch (InterruptedException e) {
      LOG.debug("The journal writer of term {} was stopped", term);
    }
  }

  // The caller holds the lock.
  private boolean maySend() {
    if (queue.isEmpty() || inFlight.size() >= settings.entriesInFlight()) {
      return false;
    }
    return queuedBytes >= settings.batchBytes() / WORTH_AN_ENTRY
        || queue.size() >= settings.batchOperations() / WORTH_AN_ENTRY
        || (inFlight.isEmpty() && gathering.nanosLeft(queue.size(), System.nanoTime()) <= 0);
  }

  private Batch nextBatch() throws InterruptedException {
    lock.lock();
    try {
      return awaitBatch();
    } finally {
      lock.unlock();
    }
  }

  private Batch awaitBatch() throws InterruptedException {
    while (!closed && !maySend()) {
      // The wait needs a timeout: submit() does not signal the end of the gathering period.
      long left = inFlight.isEmpty() ? gathering.nanosLeft(queue.size(), System.nanoTime()) : 0;
      if (left > 0) {
        changed.awaitNanos(left);
      } else if (!inFlight.isEmpty() || queue.isEmpty()) {
        changed.await();
      }
    }
    if (closed) {
      return null;
    }
    gathering.leaves(queue.size(), System.nanoTime());
    List<Submission> submissions = new ArrayList<>();
    long bytes = 0;
    boolean checksState = false;
    while (!queue.isEmpty()
        && submissions.size() < settings.batchOperations()
        && (bytes == 0 || bytes + queue.peek().bytes() <= settings.batchBytes())) {
      boolean check = isCheck(queue.peek().submission());
      if (check && !submissions.isEmpty()) {
        break;
      }
      Queued next = queue.poll();
      queuedBytes -= next.bytes();
      bytes += next.bytes();
      submissions.add(next.submission());
      if (check) {
        checksState = true;
        break;
      }
    }
    Batch batch = new Batch(submissions, checksState);
    inFlight.add(batch);
    room.signalAll();
    return batch;
  }

  private static boolean isCheck(Submission submission) {
    PlannedOperation operation = submission.operation();
    return operation.getRecordsCount() == 1 && operation.getRecords(0).hasCheckState();
  }

  private void send(Batch batch) {
    CompletableFuture<Void> outcome;
    try {
      batch.sealed();
      outcome = journal.submit(batch);
    } catch (RuntimeException e) {
      LOG.error("Cannot append an entry to the Raft log", e);
      outcome = CompletableFuture.failedFuture(e);
    }
    outcome.whenComplete((unused, failure) -> {
      if (failure != null) {
        metrics.failed();
      }
      if (failure instanceof Journal.SubmitException submit && submit.certainlyNotInLog()) {
        batch.finish(submission -> submission.refused(notLeader()));
      } else if (batch.finish(Submission::unknown) && !isClosed()) {
        // Until this term ends, it is unknown whether the entry will be applied, and its locks
        // stay held. (An applied batch has finished before this callback runs.)
        journal.stepDown(
            "the outcome of an append is unknown"
                + (failure == null ? "" : ": " + failure.getMessage()));
      }
    });
  }

  private boolean isClosed() {
    return locked(() -> closed);
  }

  private void left(Batch batch) {
    lock.lock();
    try {
      inFlight.remove(batch);
      long now = System.nanoTime();
      times.add(now - batch.startNanos, now);
      if (inFlight.isEmpty()) {
        gathering.finished(batch.submissions.size(), queue.size(), now - batch.startNanos, now);
      }
      changed.signal();
    } finally {
      lock.unlock();
    }
  }

  /** Ends the term: queued operations are refused, and those in flight get an unknown outcome. */
  @Override
  public void close() {
    List<Queued> waiting;
    List<Batch> flying;
    lock.lock();
    try {
      if (closed) {
        return;
      }
      closed = true;
      waiting = new ArrayList<>(queue);
      queue.clear();
      queuedBytes = 0;
      flying = new ArrayList<>(inFlight);
      room.signalAll();
      changed.signal();
    } finally {
      lock.unlock();
    }
    waiting.forEach(queued -> queued.submission().refused(notLeader()));
    flying.forEach(batch -> batch.finish(Submission::unknown));
  }

  /** One entry. */
  private final class Batch implements PendingEntry {
    private final List<Submission> submissions;
    private final boolean checksState;
    private final AtomicBoolean finished = new AtomicBoolean();
    private final long startNanos = System.nanoTime();
    private JournalEntry entry;

    Batch(List<Submission> submissions, boolean checksState) {
      this.submissions = submissions;
      this.checksState = checksState;
    }

    /** Builds the entry. Called without the writer's lock. */
    void sealed() {
      JournalEntry.Builder builder =
          JournalEntry.newBuilder()
              .setFormat(FormatVersion.ENTRY)
              .setPlannedTerm(term)
              .setClusterMillis(clock.millis())
              .setChecksState(checksState);
      for (Submission submission : submissions) {
        builder.addOperations(submission.operation());
      }
      entry = builder.build();
    }

    @Override
    public JournalEntry entry() {
      return entry;
    }

    @Override
    public void applied(long stateIndex, long appliedTerm) {
      metrics.entry(submissions.size(), entry.getSerializedSize(), System.nanoTime() - startNanos);
      finish(submission -> submission.applied(stateIndex, appliedTerm));
    }

    @Override
    public void fenced() {
      finish(submission -> submission.refused(notLeader()));
    }

    boolean finish(Consumer<Submission> outcome) {
      if (!finished.compareAndSet(false, true)) {
        return false;
      }
      left(this);
      for (Submission submission : submissions) {
        try {
          outcome.accept(submission);
        } catch (RuntimeException e) {
          LOG.error("Cannot notify an operation of its outcome", e);
        }
      }
      return true;
    }
  }
}
