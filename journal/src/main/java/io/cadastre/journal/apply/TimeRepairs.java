package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.SetTimeBack;
import io.cadastre.journal.record.proto.TimeRepairRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import java.util.List;

/**
 * The points at which cluster time was set back. Immutable.
 *
 * <p>A repair takes effect when a term begins, so no leader ever sees its clock go back. It does
 * not rewrite the namespace. Readers recognize the times from before it by their state index
 * ({@link #index}), or because they lie in the future ({@link AppliedView#pastMillis}).
 *
 * <p>Every reader of a stored time must use one of these two rules. An operation id from before the
 * repair's time is refused, because the jump may have removed its response and its watermark. The
 * response of an id from the future becomes a watermark, which stays until that time.
 */
public final class TimeRepairs {
  private final TimeRepairRow row;
  private final SetTimeBack last;

  private TimeRepairs(TimeRepairRow row) {
    this.row = row;
    int count = row.getDoneCount();
    this.last = count == 0 ? SetTimeBack.getDefaultInstance() : row.getDone(count - 1);
  }

  static TimeRepairs load(RowReader store) {
    byte[] stored = store.get(Family.STATE, StateKeys.TIME_REPAIRS);
    try {
      return new TimeRepairs(
          stored == null ? TimeRepairRow.getDefaultInstance() : TimeRepairRow.parseFrom(stored));
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "The stored time repairs cannot be parsed", e);
    }
  }

  /** All that have taken effect, the oldest first. */
  public List<SetTimeBack> all() {
    return row.getDoneList();
  }

  /** The state index at which the last one took effect; 0 if there is none. */
  public long index() {
    return last.getStateIndex();
  }

  /** The cluster time that the last one has set; 0 if there is none. */
  public long millis() {
    return last.getMillis();
  }

  /** See {@link AppliedView#pastMillis}. */
  long pastMillis(long storedMillis, long clusterMillis) {
    return storedMillis > clusterMillis && index() > 0 ? millis() : storedMillis;
  }

  /** Whether a repair takes effect with an entry of this term. */
  boolean isDue(long term) {
    return row.hasPending() && term > row.getPending().getTerm();
  }

  TimeRepairs request(SetTimeBack record, long term, StoreBatch batch) {
    return saved(row.toBuilder().setPending(record.toBuilder().setTerm(term)), batch);
  }

  TimeRepairs complete(long stateIndex, StoreBatch batch) {
    SetTimeBack.Builder done = row.getPending().toBuilder().setStateIndex(stateIndex);
    return saved(row.toBuilder().clearPending().addDone(done), batch);
  }

  /** Drops a repair that has not taken effect. */
  TimeRepairs cancel(StoreBatch batch) {
    return row.hasPending() ? saved(row.toBuilder().clearPending(), batch) : this;
  }

  private static TimeRepairs saved(TimeRepairRow.Builder changed, StoreBatch batch) {
    TimeRepairRow row = changed.build();
    batch.put(Family.STATE, StateKeys.TIME_REPAIRS, row.toByteArray());
    return new TimeRepairs(row);
  }
}
