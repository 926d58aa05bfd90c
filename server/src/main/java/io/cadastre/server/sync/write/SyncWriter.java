package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.AbsentRange;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.sync.buffer.EntriesInFlight;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Journals decisions in batches, with several entries in flight. It checks each decision again
 * under the entry's lock, and writes it only if nothing newer is known about the entry. A newer
 * change is in the entry's row, and {@link Overlaps} knows the undone changes and the newer
 * responses that found no difference. All other decisions go to the {@link SecondPass}. Used by one
 * thread at a time.
 *
 * <p>It cannot simply skip an entry that has changed meanwhile. That change may come from an older
 * response of the store, and this run would then mark the outdated entry as compared.
 */
public final class SyncWriter extends Decisions {
  /** Limit on the marks, and on the new directories, that may wait for the journal. */
  public static final int MAX_UNSETTLED = 1_000;

  /** Limit on the bytes of one append, well below the limit of an operation. */
  private static final int MAX_APPEND_BYTES = JournalWriter.MAX_OPERATION_BYTES / 2;

  /** Decisions in a journal entry of a throttled run. 1,000 keep three replicas busy for 10 ms. */
  private static final int FEW_DECISIONS = 700;

  /** Estimated size of a row in a record, without its name and link target. */
  private static final int ROW_BYTES = 300;

  /**
   * Decisions that are locked together.
   *
   * @param run one decision, or creates in one directory with ascending names
   */
  private record Locked(List<Pending> run, LockedPaths locks) {}

  private final SyncPace.Worker pace;
  // These hold no locks, because the next page can take long.
  private final List<Pending> batch = new ArrayList<>();
  private final List<Pending> blocked = new ArrayList<>();
  private final List<Pending> doubtful = new ArrayList<>();
  private final PlaceCheck places;
  private final DecisionRecords records;
  private final EntriesInFlight inFlight;
  private final SecondPass secondPass;
  private final Overlaps overlaps;
  private final EvidenceRecords evidence;

  SyncWriter(SyncContext context, SyncPace.Worker pace, Consumer<Pending> deletes) {
    super(context, deletes);
    this.overlaps = new Overlaps(context);
    this.evidence = new EvidenceRecords(context);

    this.pace = pace;

    this.places = new PlaceCheck(context);
    this.records = new DecisionRecords(context, evidence);
    this.inFlight =
        new EntriesInFlight(
            context.leadership()::appendBlocking,
            context.settings().batchesInFlight(),
            context.unsettled());
    this.secondPass = new SecondPass(context, places, records, evidence, inFlight, deletes);
  }

  @Override
  public void received(SyncTarget any, Observation observation, long index)
      throws InterruptedException {
    Overlaps.Conflicts conflicts = overlaps.received(any, observation, index);
    doubtful.addAll(conflicts.lookups());
    send(conflicts.invalidations());
  }

  @Override
  public void returned(NamespacePath path, long directoryId) throws InterruptedException {
    send(evidence.ofReturned(path, directoryId));
  }

  @Override
  public void mayHaveSkipped(long directoryId) throws InterruptedException {
    send(EvidenceRule.outdatedListing(directoryId));
  }

  /** Waits for the journal, because a mark that follows must never be valid without these. */
  private void send(List<JournalRecord> unlocked) throws InterruptedException {
    if (!unlocked.isEmpty()) {
      inFlight.send(unlocked, List.of(), Set.of(), () -> {});
      inFlight.drain();
    }
  }

  /** Adds a decision to the batch, and journals the batch when it is full. */
  @Override
  void write(Pending pending) throws InterruptedException {
    if (pending.decision() instanceof SyncDecision.Return) {
      doubtful.add(pending);
      return;
    }
    batch.add(pending);
    if (batch.size() >= mostDecisions()) {
      flushBatch();
      rest();
    }
  }

  private int mostDecisions() {
    int most = context.settings().batchRecords() / 2;
    return pace != null && pace.givesWay() ? Math.min(most, FEW_DECISIONS) : most;
  }

  /** Pauses if the pace requires it, after waiting for the entries in flight. */
  @Override
  public void rest() throws InterruptedException {
    if (pace != null) {
      pace.worked(inFlight::drain);
    }
  }

  @Override
  public boolean takeWritten() {
    return inFlight.takeWritten();
  }

  /** Journals the batch, runs the second pass, and waits until everything is applied. */
  @Override
  public void finish() throws InterruptedException {
    List<Pending> kept = List.of();
    do {
      for (Pending directory : kept) {
        removeEntries(directory);
      }
      flushBatch();
      secondPasses();
      kept = secondPass.takeKept();
    } while (!kept.isEmpty());
    inFlight.drain();
  }

  /** Waits for the entries in flight first, because they hold locks. */
  private void secondPasses() throws InterruptedException {
    inFlight.drain();
    // One lock on a directory blocks all of its entries, but puts none in doubt. So only the first
    // waits in the second pass, and the others are tried again without a lookup. Doubling the waits
    // limits the attempts if each entry has a lock of its own.
    for (int waits = 1; !blocked.isEmpty(); waits *= 2) {
      secondPass.run(take(blocked, waits));
      for (int left = blocked.size(); left > 0; ) {
        List<Pending> again = take(blocked, Math.min(left, mostDecisions()));
        left -= again.size();
        journal(again);
      }
      inFlight.drain();
    }
    secondPass.run(take(doubtful, doubtful.size()));
  }

  /** Removes the first decisions from a list. */
  private static List<Pending> take(List<Pending> from, int most) {
    List<Pending> first = from.subList(0, Math.min(most, from.size()));
    List<Pending> taken = List.copyOf(first);
    first.clear();
    return taken;
  }

  private void flushBatch() throws InterruptedException {
    if (batch.isEmpty()) {
      return;
    }
    if (!context.how().onAccess()) {
      context.leadership().awaitCapacity();
    }
    journal(take(batch, batch.size()));
    if (blocked.size() + doubtful.size() >= context.settings().batchRecords()) {
      secondPasses();
    }
  }

  /** Journals the decisions whose locks are free and whose order is certain. */
  private void journal(List<Pending> taken) throws InterruptedException {
    Deque<Locked> locked = new ArrayDeque<>();
    boolean done = false;
    try {
      lock(taken, locked);
      try (AppliedView view = context.leadership().view()) {
        AbsentRange absent = new AbsentRange(view);
        while (!locked.isEmpty()) {
          send(view, absent, locked);
        }
      }
      done = true;
    } finally {
      locked.forEach(run -> run.locks().close());
      if (!done) {
        // Some decisions may be unwritten, so these directories must not be marked as compared.
        taken.forEach(pending -> context.unsettled().add(pending.directoryId()));
      }
    }
  }

  /** Removes as many locked runs as fit in one append, and journals them together. */
  private void send(AppliedView view, AbsentRange absent, Deque<Locked> locked)
      throws InterruptedException {
    List<JournalRecord> all = new ArrayList<>();
    List<LockedPaths> held = new ArrayList<>();
    Set<Long> directories = new HashSet<>();
    int bytes = 0;
    try {
      while (!locked.isEmpty() && bytes < MAX_APPEND_BYTES) {
        Locked next = locked.remove();
        held.add(next.locks());
        List<JournalRecord> made = recheck(view, absent, next.run());
        if (made.isEmpty()) {
          held.remove(held.size() - 1).close();
        }
        all.addAll(made);
        directories.add(next.run().get(0).directoryId());
        for (JournalRecord record : made) {
          bytes += record.getSerializedSize();
        }
      }
    } catch (RuntimeException e) {
      records.takeMade();
      held.forEach(LockedPaths::close);
      throw e;
    }
    inFlight.send(all, held, directories, records.takeMade());
  }

  private void lock(List<Pending> taken, Deque<Locked> locked) {
    try (AppliedView view = context.leadership().view()) {
      for (int from = 0; from < taken.size(); ) {
        int to = endOfRun(view, taken, from);
        lockRun(List.copyOf(taken.subList(from, to)), locked);
        from = to;
      }
    }
  }

  /** Finds the end of a run. Creates in one directory are checked and journaled together. */
  private static int endOfRun(AppliedView view, List<Pending> taken, int from) {
    Pending first = taken.get(from);
    int bytes = bytesOf(view, first);
    int to = from + 1;
    for (; to < taken.size() && bytes < MAX_APPEND_BYTES / 2; to++) {
      Pending next = taken.get(to);
      if (!(first.decision() instanceof SyncDecision.Create
          && next.decision() instanceof SyncDecision.Create
          && next.directoryId() == first.directoryId()
          && next.listingIndex() == first.listingIndex()
          && next.directory().path().equals(first.directory().path())
          && NamespacePath.compareNames(taken.get(to - 1).decision().name(), next.decision().name())
              < 0)) {
        break;
      }
      bytes += bytesOf(view, next);
    }
    return to;
  }

  private static int bytesOf(AppliedView view, Pending pending) {
    if (pending.decision() instanceof SyncDecision.Create create) {
      int retained =
          Retention.find(view, pending, create.status().isDirectory())
              .map(row -> row.body().getSerializedSize() + 3 * row.name().key().length())
              .orElse(0);
      return bytesOf(create.status()) + 3 * create.name().length() + retained;
    }
    if (pending.decision() instanceof SyncDecision.Replace replace) {
      return bytesOf(replace.status());
    }
    return pending.decision() instanceof SyncDecision.Update update
        ? bytesOf(update.status())
        : ROW_BYTES;
  }

  private static int bytesOf(UfsStatus status) {
    return ROW_BYTES
        + 3 * status.linkTarget().length()
        + InodeAcls.stored(status.acl()).getSerializedSize();
  }

  /** Locks a run. If one of its entries is locked already, locks the others one by one. */
  private void lockRun(List<Pending> run, Deque<Locked> locked) {
    Optional<LockedPaths> locks =
        context.leadership().locks().tryAcquire(lockRequest(run), context.run());
    if (locks.isPresent()) {
      locked.add(new Locked(run, locks.get()));
    } else if (run.size() == 1) {
      blocked.addAll(run);
    } else {
      run.forEach(pending -> lockRun(List.of(pending), locked));
    }
  }

  private static LockRequest lockRequest(List<Pending> run) {
    if (run.size() == 1) {
      return LockRequest.forWrite(run.get(0).path());
    }
    return LockRequest.forWrites(
        run.get(0).directory().path(), run.stream().map(one -> one.decision().name()).toList());
  }

  /** Checks decisions under their locks, and plans those that still hold. */
  private List<JournalRecord> recheck(AppliedView view, AbsentRange absent, List<Pending> run) {
    Pending first = run.get(0);
    if (!places.isInPlace(view, first)) {
      context.progress().add(Count.SKIPPED, run.size());
      context.unsettled().add(first.directoryId());
      return List.of();
    }
    return first.decision() instanceof SyncDecision.Create
        ? recheckCreates(view, absent, run)
        : recheck(view, first);
  }

  private List<JournalRecord> recheckCreates(
      AppliedView view, AbsentRange absent, List<Pending> run) {
    List<Pending> creates = new ArrayList<>(run.size());
    BiPredicate<Pending, byte[]> disputed = overlaps.disputes(run.get(0));
    for (Pending pending : run) {
      byte[] key = KeyLayout.child(pending.directoryId(), pending.decision().name());
      if (!absent.isAbsent(key)) {
        recheckMade(pending, view.get(Family.CHILDREN, key));
      } else if (places.mayHaveLeft(view, pending) || disputed.test(pending, null)) {
        doubtful.add(pending);
      } else {
        creates.add(pending);
      }
    }
    return records.ofCreates(view, creates);
  }

  private List<JournalRecord> recheck(AppliedView view, Pending pending) {
    SyncDecision decision = pending.decision();
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(pending.directoryId(), decision.name()));
    if (row == null && decision instanceof SyncDecision.Delete) {
      context.progress().add(Count.SKIPPED);
      return List.of();
    }
    if (row == null || InodeRow.id(row) != decision.inodeId()) {
      doubtful.add(pending);
      return List.of();
    }
    // A directory's row changes with its entries too, and perhaps by this very run.
    if (pending.isOlderThan(row)
        || InodeRow.isDirectory(row) && !decision.isUpdate()
        || overlaps.disputes(pending).test(pending, row)) {
      doubtful.add(pending);
      return List.of();
    }
    return records.of(view, pending, row);
  }

  /** The entry was created meanwhile. */
  private void recheckMade(Pending pending, byte[] row) {
    if (pending.agreesWith(row)) {
      context.progress().add(Count.SKIPPED);
    } else {
      doubtful.add(pending);
    }
  }
}
