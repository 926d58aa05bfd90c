package io.cadastre.journal.tools;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import java.util.List;

/**
 * Checks that each feed has exactly its retained changes, in order, and that no other change is
 * stored.
 */
record FeedVerify(RowReader store, Findings findings) {
  void verify() {
    try {
      List<FeedRow> feeds = FeedRows.all(store);
      long retained = feeds.stream().mapToLong(this::verifyChanges).sum();
      long stored = countRows();
      if (stored != retained) {
        findings.error(
            "The feeds retain " + retained + " changes, but " + stored + " are stored",
            JournalVerify.REBUILD);
      }
      findings.figure(Family.FEEDS.storedName(), feeds.size());
      findings.figure(Family.FEED_CHANGES.storedName(), stored);
    } catch (MetadataException e) {
      findings.error(e.getMessage(), JournalVerify.REBUILD);
    }
  }

  /** Returns the number of changes. */
  private long verifyChanges(FeedRow feed) {
    long trimmed = feed.getTrimmed().getSequence();
    try (RowCursor rows = FeedRows.changesAfter(store, feed, trimmed)) {
      for (long next = trimmed + 1; next <= feed.getLast().getSequence(); next++, rows.next()) {
        if (!rows.valid() || FeedRows.change(rows.value()).getOffset().getSequence() != next) {
          throw FeedRows.missing(feed, next);
        }
      }
    }
    return feed.getLast().getSequence() - trimmed;
  }

  private long countRows() {
    long count = 0;
    try (RowCursor rows = store.scan(Family.FEED_CHANGES, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        count++;
      }
    }
    return count;
  }
}
