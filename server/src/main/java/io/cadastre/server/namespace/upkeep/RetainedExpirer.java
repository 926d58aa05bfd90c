package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.time.Duration;
import java.util.List;

/** Drops the retained attributes of names that have not returned in time, a page in each run. */
public final class RetainedExpirer implements LeaderTask {
  /** Long enough for a monthly job to write a deleted name again. */
  public static final Duration TTL = Duration.ofDays(30);

  private static final int PAGE_ROWS = 1_000;
  private static final long PAGE_PAUSE_MILLIS = 20;
  private static final long SCAN_PAUSE_MILLIS = Duration.ofHours(1).toMillis();
  private static final RetainedRows.Name START = new RetainedRows.Name(0, "");

  private final long ttlMillis;
  private volatile RetainedRows.Name position = START;

  public RetainedExpirer(Duration ttl) {
    this.ttlMillis = ttl.toMillis();
  }

  @Override
  public String name() {
    return "expire-retained-attributes";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    if (leadership.readOnly().isOn()) {
      return SCAN_PAUSE_MILLIS;
    }
    long oldest = leadership.clock().millis() - ttlMillis;
    List<RetainedRows.Row> page;
    List<JournalRecord> drops;
    try (AppliedView view = leadership.view()) {
      page = RetainedRows.after(view, position, PAGE_ROWS);
      drops =
          page.stream()
              .filter(row -> view.pastMillis(row.body().getCreatedMillis()) <= oldest)
              .map(row -> RetainedRows.drop(row.name()))
              .toList();
    }
    Journaling.appendInParts(leadership, drops);
    boolean ended = page.size() < PAGE_ROWS;
    position = ended ? START : page.get(PAGE_ROWS - 1).name();
    return ended ? SCAN_PAUSE_MILLIS : PAGE_PAUSE_MILLIS;
  }
}
