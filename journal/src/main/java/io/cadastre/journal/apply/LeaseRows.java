package io.cadastre.journal.apply;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.WriteLease;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.StoreBatch;
import io.cadastre.journal.store.WriteLeaseRow;

/** Applies {@link WriteLease} records to the family `leases`. Used by the apply thread. */
final class LeaseRows {
  private LeaseRows() {}

  static void apply(StoreBatch batch, ClusterState state, WriteLease lease) {
    if (state.formatLevel < FormatVersion.WRITE_LEASES) {
      throw new ApplyException("WriteLease is too new", state.stateIndex());
    }
    byte[] key = WriteLeaseRow.key(NamespacePath.of(lease.getPath()));
    byte[] stored = batch.get(Family.LEASES, key);
    WriteLeaseRow old = stored == null ? new WriteLeaseRow(0, 0) : WriteLeaseRow.decode(stored);
    WriteLeaseRow row =
        switch (lease.getStep()) {
          case BEGIN -> new WriteLeaseRow(old.writers() + 1, state.clusterMillis);
          case END -> new WriteLeaseRow(old.writers() - 1, old.begunMillis());
          case EXPIRE ->
              old.begunMillis() > lease.getExpiredMillis() ? old : new WriteLeaseRow(0, 0);
          default -> throw new ApplyException("A write lease has an unknown step");
        };
    if (row.writers() > 0) {
      batch.put(Family.LEASES, key, row.encode());
      state.leaseCount += stored == null ? 1 : 0;
    } else if (stored != null) {
      batch.delete(Family.LEASES, key);
      state.leaseCount--;
    }
  }
}
