package io.cadastre.journal.apply;

import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.record.proto.TrimChanges;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;

/**
 * Keeps what has changed in stores, in the order in which it took effect here, so that others can
 * be told of it later. Trimmed by records only, as all replicas must keep the same. Used by the
 * apply thread.
 */
final class ChangeLog {
  private final StoreBatch batch;
  private final ClusterState state;
  private long lastIndex = -1;
  private long number;

  ChangeLog(StoreBatch batch, ClusterState state) {
    this.batch = batch;
    this.state = state;
  }

  void add(StoreChanged change) {
    check(!change.getRealm().isEmpty(), "StoreChanged without a realm");
    long index = state.stateIndex();
    number = index == lastIndex ? number + 1 : 0;
    lastIndex = index;
    if (state.changesFrom == 0) {
      state.changesFrom = index;
    }
    batch.put(
        Family.CHANGES,
        KeyLayout.change(index, number),
        change.toBuilder().setClusterMillis(state.clusterMillis).build().toByteArray());
    state.changeCount++;
  }

  void trim(TrimChanges trim) {
    long below = trim.getBelowIndex();
    check(below <= state.stateIndex(), "TrimChanges beyond the current state index");
    // Planned without a lock: another leader may have trimmed more by now.
    if (below > state.changesFrom) {
      batch.deleteRange(Family.CHANGES, KeyLayout.change(0, 0), KeyLayout.change(below, 0));
      state.changesFrom = below;
      state.changeCount = Math.max(0, state.changeCount - trim.getCount());
    }
  }

  private void check(boolean condition, String what) {
    if (!condition || state.formatLevel < OldLevels.STORE_CHANGES) {
      throw new ApplyException(condition ? "A record requires a later format level" : what);
    }
  }
}
