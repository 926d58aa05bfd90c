package io.cadastre.server.sync.ledger;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.effects.EvidenceRule;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listed directories that a run has begun to change, and has not compared to their end. Their
 * rows mix two states of the store, because a run writes its deletes last. So the run outdates the
 * marks from before its start with its first change, and a read then lists the directory itself. If
 * the run fails or stops there, it also outdates the marks of concurrent runs.
 *
 * <p>A leader that dies can record nothing, and a file that has moved between two directories would
 * stay in both. So the first change of a run that compares a whole subtree outdates that subtree
 * too. Thread-safe.
 */
final class UnfinishedListings {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedListings.class);

  /** Beyond this many, a run that fails outdates its whole subtree. */
  private static final int MAX_DIRECTORIES = 1_000;

  private final SyncContext context;
  private final SyncTarget top;
  private final AtomicBoolean hasChanged = new AtomicBoolean();
  private final Set<Long> ids = ConcurrentHashMap.newKeySet();
  private volatile boolean overflowed;

  UnfinishedListings(SyncContext context, SyncTarget top) {
    this.context = context;
    this.top = top;
  }

  void changing(SyncTarget directory, long directoryId) {
    if (!context.mode().writes() || ids.contains(directoryId)) {
      return;
    }
    boolean hasRoom = ids.size() < MAX_DIRECTORIES;
    List<JournalRecord> evidence;
    try (AppliedView view = context.leadership().view()) {
      if (!context.marks().isListed(view, directoryId)) {
        return;
      }
      if (hasRoom && !isOutdated(view, directory)) {
        context.run().outdatedListings.add(directoryId);
      }
      evidence =
          new ArrayList<>(EvidenceRule.outdatedListing(directoryId, context.run().beginIndex()));
      if (!hasChanged.getAndSet(true)) {
        evidence.addAll(outdatedSubtree(view));
      }
    }
    // The journal keeps the order, so no change is applied without this.
    var unused = context.leadership().appendBlocking(evidence);
    if (hasRoom) {
      ids.add(directoryId);
    } else {
      overflowed = true;
    }
  }

  /**
   * Empty where nothing would stay stale: on an exact mount, and on one with events. Readers must
   * not wait for a scheduled run, so {@code SyncSchedules} outdates its subtree after a failover.
   */
  private List<JournalRecord> outdatedSubtree(AppliedView view) {
    OptionalLong since = context.run().comparesAllSince;
    if (since.isEmpty()
        || context.how().origin() == SyncContext.How.Origin.SCHEDULE
        || hasEvents(view, top)
        || context.freshness().rules().isAllExact(view, top.path())) {
      return List.of();
    }
    return context
        .directory(view, top.path())
        .map(found -> EvidenceRule.outdatedSubtree(found.id(), since.getAsLong()))
        .orElse(List.of());
  }

  private static boolean hasEvents(AppliedView view, SyncTarget directory) {
    return view.image(EventRows.TABLE).all().contains(directory.mount().mountId());
  }

  private boolean isOutdated(AppliedView view, SyncTarget directory) {
    return context
        .directory(view, directory.path())
        .map(found -> context.marks().isListingOutdated(view, found, directory.mount().path()))
        .orElse(true);
  }

  void finished(long directoryId) {
    ids.remove(directoryId);
    context.run().outdatedListings.remove(directoryId);
  }

  /**
   * Journals the evidence against the remaining directories.
   *
   * @param failed whether the run has dropped its deletes
   */
  void outdate(boolean failed) {
    boolean all = overflowed && failed;
    if ((ids.isEmpty() && !all) || context.leadership().isClosed()) {
      return;
    }
    try {
      List<JournalRecord> records = new ArrayList<>();
      try (AppliedView view = context.leadership().view()) {
        ids.forEach(id -> records.addAll(EvidenceRule.outdatedListing(id)));
        context
            .directory(view, top.path())
            .filter(found -> all)
            .ifPresent(found ->
                records.addAll(
                    EvidenceRule.outdatedSubtree(found.id(), context.run().beginIndex())));
      }
      if (!records.isEmpty()) {
        context.leadership().appendBlocking(records).join();
      }
    } catch (CompletionException | MetadataException e) {
      LOG.warn(
          "Cannot record that a sync of {} has stopped halfway: {}", top.path(), e.getMessage());
    }
  }
}
