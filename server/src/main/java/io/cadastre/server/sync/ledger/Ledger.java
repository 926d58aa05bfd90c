package io.cadastre.server.sync.ledger;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSkipped;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.freshness.Demand;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.RunState;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.Decisions;
import io.cadastre.server.sync.write.DeleteCollector;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.server.sync.write.PlaceCheck;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.effects.KeyLeases;
import io.cadastre.server.transaction.effects.SkippedEntries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * The record of one run: the deletes that it holds, the marks that it relies on, and whether its
 * store can be trusted. It is the only writer of marks, and writes them only for what the run has
 * compared and is still in place. Thread-safe.
 *
 * <p>The ALL mark has the time of the oldest mark that the run relied on.
 */
public final class Ledger implements AutoCloseable {
  /** The heap of a mark that waits for the run's deletes. A mark without room is not written. */
  private static final int DEFERRED_MARK_BYTES = 400;

  /** Bounds the directories whose deletes wait to be dropped, and the remembered replacements. */
  private static final int MAX_IDS = 10_000;

  // Both bounds shrink with the memory for deletes.
  private final int maxDeferredMarks;
  private final int maxIds;

  private final SyncContext context;
  private final SyncTarget target;
  private final DeleteCollector deletes;
  private final UnfinishedListings unfinished;
  private final MemoryPool.Account memory;

  /** Whether apply has recorded the changes of this mount's keys since the run began. */
  private final boolean marksKeys;

  private volatile boolean trusted = true;
  private final AtomicLong oldestSkipped = new AtomicLong(Long.MAX_VALUE);

  // Guarded by this. All are about the deletes that are held now.
  private final List<Runnable> deferred = new ArrayList<>();
  private final Map<Long, Predicate<String>> kept = new HashMap<>();
  private final Map<Long, Doubt> doubts = new TreeMap<>();
  private final Map<Long, Pending> vanished = new TreeMap<>();
  private final Set<Long> replaced = new HashSet<>();

  /** Replaced entries that two pages can show. Like the doubts, they are a few for each page. */
  private final Set<Long> atEdges = new HashSet<>();

  /** A known entry that a page lacks, although another page may have it as the other kind. */
  public record Doubt(NamespacePath path, long directoryId) {}

  /**
   * @param view from before the run's first request
   */
  public Ledger(SyncContext context, SyncTarget target, AppliedView view) {
    this.context = context;
    this.target = target;
    this.maxDeferredMarks = context.settings().deletesInMemory() * 5 / 2;
    this.memory = context.settings().runMemory().openFair();
    this.maxIds = Math.min(MAX_IDS, context.settings().deletesInMemory() / 2);
    this.deletes = new DeleteCollector(context, target);
    this.unfinished = new UnfinishedListings(context, target);
    this.marksKeys = KeyLeases.areChangesRecorded(view, target.mount());
  }

  /** The store seems to be failing, so the run deletes nothing. */
  public void distrust() {
    trusted = false;
    context.retries().stop();
  }

  /** Whether the run has compared everything so far, and written it. */
  public boolean isWhole() {
    return trusted && context.mode().writes() && context.progress().isWhole();
  }

  /** The run skips a directory because of a mark of this time. */
  public void relyOn(long millis) {
    context.progress().add(Count.SKIPPED);
    oldestSkipped.accumulateAndGet(millis, Math::min);
  }

  /** A listing that is not a window is about to create or change an entry of this directory. */
  public void changing(SyncTarget directory, long directoryId) {
    unfinished.changing(directory, directoryId);
  }

  /** Holds a removal until the run's listings have ended. */
  public void hold(Pending removal) {
    if (removal.decision() instanceof SyncDecision.Delete
        || replaces(removal.decision().inodeId())) {
      deletes.add(removal);
    }
  }

  /** An entry needs no lookup, because a page has its name. False if another page had it too. */
  public synchronized boolean replaces(long inodeId) {
    return replaced.size() < maxIds || atEdges.contains(inodeId)
        ? replaced.add(inodeId)
        : !replaced.contains(inodeId);
  }

  /** Another page may replace this entry too, so its replacement is remembered beyond the bound. */
  public synchronized void atEdge(long inodeId) {
    atEdges.add(inodeId);
  }

  public synchronized void doubt(long inodeId, Doubt doubt) {
    doubts.put(inodeId, doubt);
  }

  /**
   * No page has a key below this directory, but another page may have a file of its name. Like
   * every removal of a directory, this one is confirmed under its lock, so it needs no lookup.
   */
  public synchronized void vanished(Pending removal) {
    vanished.put(removal.decision().inodeId(), removal);
  }

  /** Holds the removals of vanished directories, and takes the entries to look up. */
  public synchronized List<Doubt> endListings() {
    if (!vanished.isEmpty()) {
      // The removal of a directory includes those that single pages have decided below it.
      Set<Long> gone = Set.copyOf(vanished.keySet());
      deletes.forget(delete -> gone.contains(delete.directoryId()));
      doubts.values().removeIf(doubt -> gone.contains(doubt.directoryId()));
      vanished.keySet().removeAll(replaced);
      vanished.values().stream()
          .filter(removal -> !gone.contains(removal.directoryId()))
          .forEach(deletes::add);
      vanished.clear();
    }
    doubts.keySet().removeAll(replaced);
    List<Doubt> open = List.copyOf(doubts.values());
    doubts.clear();
    if (!trusted) {
      open.forEach(doubt -> context.unsettled().add(doubt.directoryId()));
    }
    return trusted ? open : List.of();
  }

  /** Drops the deletes in directories that were listed only in part. */
  void keepEntries(List<Long> directoryIds) {
    directoryIds.forEach(id -> keep(id, name -> true));
  }

  private synchronized void keep(long directoryId, Predicate<String> names) {
    kept.merge(directoryId, names, Predicate::or);
    if (kept.size() >= maxIds) {
      dropKept();
    }
  }

  private void dropKept() {
    if (!kept.isEmpty()) {
      deletes.drop(delete ->
          kept.getOrDefault(delete.directoryId(), name -> false).test(delete.decision().name()));
      kept.clear();
    }
  }

  /** Pages have covered a directory, and all their decisions are applied or held. */
  void listed(Listed directory) {
    context.progress().add(Count.DIRECTORIES);
    if (directory.holdsDeletes && !directory.odd.isEmpty()) {
      keep(directory.id, directory.odd::mayMean);
    }
    if (context.mode().writes()
        && (!directory.incomplete || directory.skipped.getCount() > 0)
        && !isKnownInFull(directory)) {
      recordSkipped(
          directory.skipped.setDirectoryId(directory.id).setStateIndex(directory.index).build());
    }
    if (!directory.incomplete) {
      whenApplied(directory.holdsDeletes, () -> finish(directory));
    } else if (!directory.partial) {
      unfinished.finished(directory.id);
    }
  }

  private void finish(Listed directory) {
    if (!directory.holdsDeletes || !dropsDeletes()) {
      unfinished.finished(directory.id);
    }
    markListing(directory);
  }

  private boolean dropsDeletes() {
    return !trusted || context.progress().isCancelled();
  }

  /** A window must not replace the count of a whole listing. */
  private boolean isKnownInFull(Listed directory) {
    if (!directory.partial) {
      return false;
    }
    try (AppliedView view = context.leadership().view()) {
      return SkippedEntries.areIn(view, directory.id);
    }
  }

  /** Unlike a mark, this is not buffered: no read may trust the listing without it. */
  private void recordSkipped(PutSkipped listing) {
    List<JournalRecord> records;
    try (AppliedView view = context.leadership().view()) {
      records = SkippedEntries.ofListing(view, listing);
    }
    try {
      if (!records.isEmpty()) {
        context.leadership().appendBlocking(records).join();
      }
    } catch (CompletionException | MetadataException e) {
      MetadataException failure = MetadataExceptions.unwrap(e);
      context.checkLeading(failure);
      context.unsettled().add(listing.getDirectoryId());
      context.progress().fail(target.path(), failure.code(), failure.getMessage());
    }
  }

  private void whenApplied(boolean afterDeletes, Runnable mark) {
    if (!afterDeletes) {
      mark.run();
      return;
    }
    synchronized (this) {
      if (deferred.size() < maxDeferredMarks && memory.tryReserve(DEFERRED_MARK_BYTES)) {
        deferred.add(mark);
      }
    }
  }

  /** Writes the held deletes, and then the marks that waited for them. */
  public void finishDeletes(Decisions writer) throws InterruptedException {
    if (!context.isOnMount(target)) {
      distrust();
      context
          .progress()
          .fail(
              target.path(),
              ErrorCode.NOT_A_MOUNT,
              "The store was unmounted or replaced during the sync; sync the path again");
    }
    // The run's other threads have ended.
    if (dropsDeletes()) {
      deletes.drop(delete -> true);
    } else {
      dropKept();
      deletes.finish(writer);
    }
    kept.clear();
    replaced.clear();
    atEdges.clear();
    writer.finish();
    deferred.forEach(Runnable::run);
    deferred.clear();
    memory.releaseAll();
  }

  private boolean mayMark(NamespacePath directory, long directoryId, long index) {
    return context.mode().writes()
        && !context.unsettled().contains(directoryId)
        && PlaceCheck.mayMark(context, target.at(directory), directoryId, index);
  }

  private void markListing(Listed directory) {
    if (!mayMark(directory.path, directory.id, directory.index)) {
      return;
    }
    if (marksKeys) {
      directory
          .keyMark()
          .ifPresent(mark ->
              context
                  .buffer()
                  .keys(directory.id, mark.setAppliedIndex(context.stateIndex()).build()));
    }
    mark(directory.id, PutSyncMark.Depth.CHILDREN, directory.millis, directory.index, 0);
  }

  /**
   * Marks the run's subtree, if all of it was compared or fresh.
   *
   * @param complete the state index up to which the run has covered arrivals
   */
  public void markSubtree(long topId, long complete) {
    RunState run = context.run();
    if (isWhole()
        && oldestSkipped.get() != Demand.Need.UNLOADED_MILLIS
        && context.unsettled().isEmpty()
        && mayMark(target.path(), topId, run.beginIndex())) {
      // Each skipped mark, even an old one, was found to be valid after the run began.
      long millis = Math.min(run.beginMillis(), oldestSkipped.get());
      mark(topId, PutSyncMark.Depth.ALL, millis, run.beginIndex(), complete);
    }
  }

  private void mark(
      long directoryId, PutSyncMark.Depth depth, long millis, long index, long complete) {
    long time = Math.max(millis, Marks.OLDEST_MILLIS);
    context.buffer().directory(directoryId, depth, time, index, complete);
  }

  /** Marks the run's own path. */
  public void markSelf() {
    NamespacePath path = target.path();
    RunState run = context.run();
    if (!context.mode().writes() || path.isRoot() || !context.progress().isClean()) {
      return;
    }
    try (AppliedView view = context.leadership().view()) {
      context
          .resolve(view, path)
          .filter(known -> known.exists() && target.isOn(view.mounts()))
          .filter(known ->
              target.isRoot() || mayMark(path.parent(), known.parentId(), run.beginIndex()))
          .ifPresent(known ->
              context
                  .buffer()
                  .self(
                      known.parentId(),
                      path.name(),
                      known.id(),
                      run.beginMillis(),
                      run.beginIndex()));
    }
  }

  /**
   * Marks an invalid entry as compared, whether it exists or not.
   *
   * @param afterDeletes whether its removal is held
   */
  public void markEntry(NamespacePath path, long directoryId, long index, boolean afterDeletes) {
    whenApplied(
        afterDeletes,
        () -> {
          if (mayMark(path.parent(), directoryId, index)) {
            context.buffer().entry(directoryId, path.name(), index);
          }
        });
  }

  @Override
  public void close() {
    unfinished.outdate(dropsDeletes());
    memory.close();
    context.unsettled().releaseMemory();
    deletes.close();
  }
}
