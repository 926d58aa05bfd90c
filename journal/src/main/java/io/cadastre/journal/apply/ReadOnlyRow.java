package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.JournalRecord.KindCase;
import io.cadastre.journal.record.proto.ReadOnlySwitch;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import java.util.Set;

/**
 * The cluster's read-only switch: one row in the family `state`, which holds the last {@link
 * ReadOnlySwitch} record. Without the row, the image is off and has no user.
 */
public final class ReadOnlyRow extends ReplicatedTable<ReadOnlySwitch> {
  public static final ReadOnlyRow TABLE = new ReadOnlyRow();

  private ReadOnlyRow() {
    super(
        OldLevels.READ_ONLY_SWITCH,
        Set.of(KindCase.READ_ONLY_SWITCH),
        Family.STATE,
        ReadOnlySwitch.parser());
  }

  /** The record that moves the switch. */
  public static JournalRecord set(ReadOnlySwitch position) {
    return JournalRecord.newBuilder().setReadOnlySwitch(position).build();
  }

  @Override
  void apply(JournalRecord record, StoreBatch batch, ClusterState state) {
    ReadOnlySwitch position = record.getReadOnlySwitch();
    if (position.equals(ReadOnlySwitch.getDefaultInstance())) {
      batch.delete(Family.STATE, StateKeys.READ_ONLY);
    } else {
      batch.put(Family.STATE, StateKeys.READ_ONLY, position.toByteArray());
    }
  }

  @Override
  ReadOnlySwitch load(RowReader store) {
    byte[] row = store.get(Family.STATE, StateKeys.READ_ONLY);
    try {
      return row == null ? ReadOnlySwitch.getDefaultInstance() : ReadOnlySwitch.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(
          ErrorCode.CORRUPT, "The stored read-only switch cannot be parsed", e);
    }
  }

  /** The switch froze the original. The copy must accept the calls that activate its mounts. */
  @Override
  void resetInCopy(StoreBatch batch) {
    batch.delete(Family.STATE, StateKeys.READ_ONLY);
  }
}
