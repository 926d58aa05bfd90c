package io.cadastre.server.sync.write;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.NameState;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.buffer.EntriesInFlight;
import io.cadastre.server.sync.compare.Decider;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Settles the entries whose order is in doubt, by a new lookup under the entry's lock. That lookup
 * is newer than everything that was compared or written before the lock. Entries whose locks are
 * free share their requests, and are journaled in batches. Each of the others waits for its lock
 * while no other lock is held. Used by one thread.
 */
final class SecondPass {
  /** How long an entry stays locked while other entries are looked up for the same batch. */
  private static final long HELD_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private final SyncContext context;
  private final PlaceCheck places;
  private final DecisionRecords decisions;
  private final EvidenceRecords evidence;
  private final EntriesInFlight inFlight;
  private final Consumer<Pending> deletes;
  private final List<JournalRecord> records = new ArrayList<>();
  private final List<LockedPaths> held = new ArrayList<>();
  private final Set<Long> directories = new HashSet<>();
  private final List<Pending> kept = new ArrayList<>();
  private long heldSinceNanos;
  private int bytes;

  /** A lookup, and the state index before it. */
  private record Response(StoreLookup lookup, long index) {}

  SecondPass(
      SyncContext context,
      PlaceCheck places,
      DecisionRecords decisions,
      EvidenceRecords evidence,
      EntriesInFlight inFlight,
      Consumer<Pending> deletes) {
    this.evidence = evidence;
    this.deletes = deletes;
    this.context = context;
    this.places = places;
    this.decisions = decisions;
    this.inFlight = inFlight;
  }

  /** Settles these entries. Those that are skipped are counted in the progress. */
  void run(List<Pending> entries) throws InterruptedException {
    boolean done = false;
    try {
      List<Pending> locked = settleUnlocked(entries);
      // One lock on a directory blocks all of its entries, so the end of one wait can free the
      // others. Doubling the waits limits the attempts if each entry has a lock of its own.
      for (int waits = 1; !locked.isEmpty(); waits *= 2) {
        int awaited = Math.min(waits, locked.size());
        for (Pending pending : locked.subList(0, awaited)) {
          Optional<LockedPaths> locks = await(pending);
          if (locks.isPresent()) {
            decide(pending, locks.get(), Optional.empty());
            send();
          }
        }
        locked = settleUnlocked(locked.subList(awaited, locked.size()));
      }
      done = true;
    } finally {
      if (!done) {
        entries.forEach(pending -> context.unsettled().add(pending.directoryId()));
      }
      held.forEach(LockedPaths::close);
      held.clear();
      decisions.takeMade();
      records.clear();
      bytes = 0;
      directories.clear();
    }
  }

  /** Settles the entries whose locks are free, and returns the others. */
  private List<Pending> settleUnlocked(List<Pending> entries) throws InterruptedException {
    List<Pending> locked = new ArrayList<>();
    for (int from = 0; from < entries.size(); from += SharedLookups.MAX_ENTRIES) {
      for (Pending pending :
          settleTogether(
              entries.subList(from, Math.min(entries.size(), from + SharedLookups.MAX_ENTRIES)),
              locked)) {
        Optional<LockedPaths> locks = tryLock(pending);
        if (locks.isPresent()) {
          decide(pending, locks.get(), Optional.empty());
        } else {
          locked.add(pending);
        }
        if (isFull()) {
          send();
        }
      }
      send();
    }
    // The batches that were just sent may hold the locks of the remaining entries.
    inFlight.drain();
    return locked;
  }

  private Optional<LockedPaths> tryLock(Pending pending) {
    return context
        .leadership()
        .locks()
        .tryAcquire(LockRequest.forWrite(pending.path()), context.run());
  }

  /**
   * Settles the entries that one shared request covers.
   *
   * @param locked receives the entries whose locks are taken, which can share a later request
   * @return the entries that need a lookup of their own
   */
  private List<Pending> settleTogether(List<Pending> entries, List<Pending> locked)
      throws InterruptedException {
    if (entries.size() < SharedLookups.MIN_ENTRIES) {
      return entries;
    }
    List<Pending> others = new ArrayList<>();
    Deque<Map.Entry<Pending, LockedPaths>> taken = new ArrayDeque<>();
    try {
      for (Pending pending : entries) {
        tryLock(pending)
            .ifPresentOrElse(
                locks -> taken.add(Map.entry(pending, locks)), () -> locked.add(pending));
      }
      long index = context.stateIndex();
      Map<NamespacePath, StoreLookup> found =
          new SharedLookups(context)
              .of(
                  taken.stream()
                      .map(Map.Entry::getKey)
                      .filter(pending -> !agrees(pending))
                      .toList());
      while (!taken.isEmpty()) {
        Map.Entry<Pending, LockedPaths> next = taken.remove();
        StoreLookup lookup = found.get(next.getKey().path());
        if (lookup == null) {
          next.getValue().close();
          others.add(next.getKey());
        } else {
          decide(next.getKey(), next.getValue(), Optional.of(new Response(lookup, index)));
        }
        if (isLarge()) {
          send();
        }
      }
    } finally {
      taken.forEach(open -> open.getValue().close());
    }
    send();
    return others;
  }

  /** Returns the removals of directories that had to stay, each once. */
  List<Pending> takeKept() {
    List<Pending> taken = List.copyOf(kept);
    kept.clear();
    return taken;
  }

  private boolean isLarge() {
    return records.size() >= context.settings().batchRecords() / 2
        || bytes >= EarlyRecords.MAX_APPEND_BYTES;
  }

  private boolean isFull() {
    return isLarge() || !held.isEmpty() && System.nanoTime() - heldSinceNanos >= HELD_NANOS;
  }

  private void send() throws InterruptedException {
    List<LockedPaths> locks = List.copyOf(held);
    held.clear();
    inFlight.send(List.copyOf(records), locks, Set.copyOf(directories), decisions.takeMade());
    records.clear();
    bytes = 0;
    directories.clear();
  }

  /** Waits for the entry's lock; empty if it is not granted. */
  private Optional<LockedPaths> await(Pending pending) throws InterruptedException {
    NamespacePath path = pending.path();
    if (context.skipsForLengthyChange(path)) {
      leave(pending);
      return Optional.empty();
    }
    long wait = TimeUnit.MILLISECONDS.toNanos(context.settings().busyWaitMillis());
    try {
      return Optional.of(
          context
              .leadership()
              .locks()
              .await(LockRequest.forWrite(path), System.nanoTime() + wait, context.run()));
    } catch (ExecutionException e) {
      MetadataException cause = MetadataExceptions.unwrap(e);
      context.checkLeading(cause);
      leave(pending);
      context.progress().fail(path, cause.code(), "skipped: another operation holds its lock");
      return Optional.empty();
    }
  }

  /**
   * @param shared a response to a request that was sent under the lock
   */
  private void decide(Pending pending, LockedPaths locks, Optional<Response> shared) {
    if (held.isEmpty()) {
      heldSinceNanos = System.nanoTime();
    }
    List<JournalRecord> made = List.of();
    try {
      if (agrees(pending)) {
        context.progress().add(Count.SKIPPED);
      } else {
        made = freshly(pending, shared.orElseGet(() -> lookUp(pending)));
      }
    } finally {
      if (made.isEmpty()) {
        locks.close();
      }
    }
    if (!made.isEmpty()) {
      held.add(locks);
      records.addAll(made);
      bytes += made.stream().mapToInt(JournalRecord::getSerializedSize).sum();
      directories.add(pending.directoryId());
    }
  }

  /** Overlapping syncs usually receive the same response, and only one of them has to write it. */
  private boolean agrees(Pending pending) {
    try (AppliedView view = context.leadership().view()) {
      byte[] key = KeyLayout.child(pending.directoryId(), pending.decision().name());
      return places.isInPlace(view, pending) && pending.agreesWith(view.get(Family.CHILDREN, key));
    }
  }

  private Response lookUp(Pending pending) {
    long index = context.stateIndex();
    return new Response(context.lookup(pending.directory().at(pending.path())), index);
  }

  /** Decides again from a lookup made under the entry's lock. */
  private List<JournalRecord> freshly(Pending pending, Response response) {
    NamespacePath path = pending.path();
    long index = response.index();
    StoreLookup lookup = response.lookup();
    if (lookup instanceof StoreLookup.Unknown unknown) {
      context.unsettled().add(pending.directoryId());
      context.fail(path, unknown);
      return List.of();
    }
    context.publish(Observation.ofLookup(path, lookup));
    try (AppliedView view = context.leadership().view()) {
      if (!places.isInPlace(view, pending)) {
        leave(pending);
        return List.of();
      }
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(pending.directoryId(), path.name()));
      NameStates.Directory names =
          context.namesIn(view, pending.directory(), pending.directoryId());
      NameStates.Entry entry = names.entry(path.name(), lookup.orThrow().orElse(null), row);
      UfsStatus status = entry.status();
      if (entry.state() == NameState.KEPT
          && !names.holdsMount(path.name())
          && pending.decision().inodeId() == InodeRow.id(row)
          && pending.decision().removes()) {
        // It was given its permissions after the response, so its entries are still to be removed.
        leave(pending);
        kept.add(pending.revised(pending.decision(), index));
        return List.of();
      }
      Optional<SyncDecision> decision =
          Decider.decide(
              entry,
              DecisionRecords.holds(pending),
              () -> context.isEnded(pending.directory(), status));
      List<JournalRecord> made = new ArrayList<>();
      if (decision.isPresent()) {
        made.addAll(plan(view, pending, decision.get(), index, row));
      } else {
        context.progress().add(Count.SKIPPED);
        boolean excluded = names.excludes(path.name());
        HiddenRows.find(view, pending.directoryId(), path.name())
            .filter(saved -> !excluded || pending.decision() instanceof SyncDecision.Return)
            .ifPresent(saved ->
                made.addAll(
                    decisions.ofUnlisted(
                        view, pending, saved, !excluded && row == null && names.keeps(saved))));
      }
      if (hasReturned(pending, row, lookup)) {
        made.addAll(evidence.ofReturned(path, InodeRow.id(row)));
      }
      return made;
    }
  }

  private List<JournalRecord> plan(
      AppliedView view, Pending pending, SyncDecision decision, long index, byte[] row) {
    Pending revised = pending.revised(decision, index);

    if (decision.removes() && !pending.decision().removes()) {
      // Like every removal, it waits for the end of the listing, so the directory gets no mark.
      context.unsettled().add(pending.directoryId());
      deletes.accept(revised);
      return List.of();
    }
    if (revised.stays(context, view, row)) {
      leave(pending);
      kept.add(revised);
      return List.of();
    }
    return decisions.of(view, revised, row);
  }

  /** Whether a directory that was to be removed stays, because the store has one there again. */
  private static boolean hasReturned(Pending pending, byte[] row, StoreLookup lookup) {
    return pending.decision().removes()
        && row != null
        && InodeRow.isDirectory(row)
        && lookup instanceof StoreLookup.Present present
        && present.status().isDirectory();
  }

  /** Skips an entry. Its directory must then not be marked as compared. */
  private void leave(Pending pending) {
    context.progress().add(Count.SKIPPED);
    context.unsettled().add(pending.directoryId());
  }
}
