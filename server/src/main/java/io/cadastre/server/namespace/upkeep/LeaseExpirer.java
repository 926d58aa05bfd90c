package io.cadastre.server.namespace.upkeep;

import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.WriteLeaseRow;
import io.cadastre.server.effects.WriteLeases;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** Ends the write leases of uploads that were never committed. */
public final class LeaseExpirer implements LeaderTask {
  private static final int MAX_RECORDS = 300;
  private static final long BATCH_PAUSE_MILLIS = 100;

  private final long ttlMillis;
  private final long intervalMillis;

  /**
   * @param ttlMillis how long an upload may take
   */
  public LeaseExpirer(long ttlMillis, long intervalMillis) {
    this.ttlMillis = ttlMillis;
    this.intervalMillis = intervalMillis;
  }

  @Override
  public String name() {
    return "expire-write-leases";
  }

  @Override
  public long runOnce(Leadership leadership) throws InterruptedException {
    List<JournalRecord> records = expired(leadership);
    if (!records.isEmpty()) {
      try {
        leadership.append(records).get();
      } catch (ExecutionException e) {
        throw MetadataExceptions.unwrap(e);
      }
    }
    return records.size() >= MAX_RECORDS ? BATCH_PAUSE_MILLIS : intervalMillis;
  }

  private List<JournalRecord> expired(Leadership leadership) {
    List<JournalRecord> records = new ArrayList<>();
    long oldest = leadership.clock().millis() - ttlMillis;
    try (AppliedView view = leadership.view()) {
      // Writers cannot commit while the cluster is read-only.
      if (view.leaseCount() == 0 || leadership.readOnly().isOn()) {
        return records;
      }
      try (RowCursor rows = view.scan(Family.LEASES, new byte[0], null)) {
        for (; rows.valid() && records.size() < MAX_RECORDS; rows.next()) {
          WriteLeaseRow lease = WriteLeaseRow.decode(rows.value());
          if (lease.writers() > 0 && view.pastMillis(lease.begunMillis()) <= oldest) {
            records.addAll(WriteLeases.expire(view, WriteLeaseRow.path(rows.key()), oldest));
          }
        }
      }
    }
    return records;
  }
}
