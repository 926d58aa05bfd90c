package io.cadastre.server.sync.ledger;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.effects.EvidenceRule;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncMode;
import io.cadastre.server.sync.run.SyncTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listed directories that a run has begun to change, and has not compared to their end. Their
 * rows mix two states of the store, because a run writes its deletes last. So the run outdates the
 * marks from before its start with its first change, and a read then lists the directory itself. If
 * the run fails or stops there, it also outdates the marks of concurrent runs. Thread-safe.
 */
final class UnfinishedListings {
  private static final Logger LOG = LoggerFactory.getLogger(UnfinishedListings.class);

  /** Beyond this many, a run that fails outdates its whole subtree. */
  private static final int MAX_DIRECTORIES = 1_000;

  private final SyncContext context;
  private final Set<Long> ids = ConcurrentHashMap.newKeySet();
  private volatile boolean overflowed;

  UnfinishedListings(SyncContext context) {
    this.context = context;
  }

  void changing(SyncTarget directory, long directoryId) {
    if (context.mode() != SyncMode.COMPARE || ids.contains(directoryId)) {
      return;
    }
    boolean hasRoom = ids.size() < MAX_DIRECTORIES;
    List<JournalRecord> evidence;
    try (AppliedView view = context.leadership().view()) {
      if (!context.marks().isListed(view, directoryId)) {
        return;
      }
      if (hasRoom && hasEvents(view, directory) && !isOutdated(view, directory)) {
        context.run().outdatedListings.add(directoryId);
      }
      evidence = EvidenceRule.outdatedListing(view, directoryId, context.run().beginIndex());
    }
    if (!evidence.isEmpty()) {
      // The journal keeps the order, so no change is applied without this.
      var unused = context.leadership().appendBlocking(evidence);
    }
    if (hasRoom) {
      ids.add(directoryId);
    } else {
      overflowed = true;
    }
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
  void outdate(NamespacePath top, boolean failed) {
    boolean all = overflowed && failed;
    if ((ids.isEmpty() && !all) || context.leadership().isClosed()) {
      return;
    }
    try {
      List<JournalRecord> records = new ArrayList<>();
      try (AppliedView view = context.leadership().view()) {
        ids.forEach(id -> records.addAll(EvidenceRule.outdatedListing(view, id)));
        context
            .directory(view, top)
            .filter(found -> all)
            .ifPresent(
                found ->
                    records.addAll(
                        EvidenceRule.outdatedSubtree(
                            view, found.id(), context.run().beginIndex())));
      }
      if (!records.isEmpty()) {
        context.leadership().appendBlocking(records).join();
      }
    } catch (CompletionException | MetadataException e) {
      LOG.warn("Cannot record that a sync of {} has stopped halfway: {}", top, e.getMessage());
    }
  }
}
