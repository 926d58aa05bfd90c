package io.cadastre.server.namespace.feed;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedOffset;
import io.cadastre.journal.record.proto.FeedRow;
import io.cadastre.journal.record.proto.JournalRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Plans the removal of the changes that exceed a feed's age or size. Readers have no influence on
 * it. Stateless.
 */
public final class FeedRetention {
  /**
   * A trim is a range delete, which slows reads. So a feed first exceeds a limit by one part in
   * this many.
   */
  private static final int SLACK_DIVISOR = 20;

  private FeedRetention() {}

  public static List<JournalRecord> trims(AppliedView view, long nowMillis) {
    List<JournalRecord> trims = new ArrayList<>();
    for (FeedRow feed : FeedRows.all(view)) {
      long age = feed.getSettings().getMaxAgeMillis();
      long bytes = feed.getSettings().getMaxBytes();
      long first = feed.getTrimmed().getSequence() + 1;
      if (first <= feed.getLast().getSequence()
          && exceeding(
                  view, feed, nowMillis - age - age / SLACK_DIVISOR, bytes + bytes / SLACK_DIVISOR)
              .test(first)) {
        long through =
            lastMatch(
                first, feed.getLast().getSequence(), exceeding(view, feed, nowMillis - age, bytes));
        trims.add(FeedRows.trim(feed.getSettings().getId(), through));
      }
    }
    return trims;
  }

  private static LongPredicate exceeding(
      AppliedView view, FeedRow feed, long oldestMillis, long maxBytes) {
    return sequence -> {
      FeedOffset offset = FeedRows.offset(view, feed, sequence);
      return view.pastMillis(offset.getMillis()) < oldestMillis
          || feed.getLast().getBytes() - offset.getBytes() >= maxBytes;
    };
  }

  /**
   * A binary search in a range that begins with its matches. After a repair of cluster time, others
   * may lie between them; those are older than the match that follows them.
   */
  private static long lastMatch(long first, long last, LongPredicate matches) {
    long low = first;
    long high = last;
    while (low < high) {
      long middle = (low + high + 1) >>> 1;
      if (matches.test(middle)) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }
}
