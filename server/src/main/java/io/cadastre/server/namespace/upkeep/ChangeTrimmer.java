package io.cadastre.server.namespace.upkeep;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.namespace.feed.FeedRetention;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.util.List;

/**
 * Removes the changes that exceed their retention from the log of store changes and from the feeds.
 * It journals each removal, so that all replicas keep the same rows.
 */
public final class ChangeTrimmer implements LeaderTask {
  private static final long PERIOD_MILLIS = 1_000;
  private static final long MAX_AT_ONCE = 100_000;

  private final long most;
  private final long lifeMillis;

  /**
   * @param most changes to keep
   */
  public ChangeTrimmer(long most, long lifeMillis) {
    this.most = most;
    this.lifeMillis = lifeMillis;
  }

  @Override
  public String name() {
    return "trim-changes";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    long below = 0;
    long count = 0;
    List<JournalRecord> feedTrims;
    try (AppliedView view = leadership.view();
        RowCursor rows = view.scan(Family.CHANGES, new byte[0], null)) {
      long now = leadership.clock().millis();
      feedTrims = FeedRetention.trims(view, now);
      long tooMany = view.changeCount() - most;
      long oldest = now - lifeMillis;
      long passed = 0;
      boolean kept = false;
      for (; rows.valid() && !kept && passed < MAX_AT_ONCE; rows.next()) {
        long index = KeyLayout.changeIndexOf(rows.key());
        // What took effect together goes together: a position is a state index.
        if (index > below) {
          below = index;
          count = passed;
          kept = passed >= tooMany && view.pastMillis(millis(rows.value())) >= oldest;
        }
        passed++;
      }
      if (!kept && !rows.valid() && passed > 0) {
        below++;
        count = passed;
      }
    }
    if (!feedTrims.isEmpty()) {
      Journaling.append(leadership, feedTrims);
    }
    if (count == 0) {
      return PERIOD_MILLIS;
    }
    Journaling.append(leadership, Records.trimChanges(below, count));
    return count < MAX_AT_ONCE / 2 ? PERIOD_MILLIS : 0;
  }

  private static long millis(byte[] row) {
    try {
      return StoreChanged.parseFrom(row).getClusterMillis();
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(
          ErrorCode.CORRUPT, "A stored change log entry cannot be parsed", e);
    }
  }
}
