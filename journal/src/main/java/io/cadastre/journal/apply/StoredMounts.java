package io.cadastre.journal.apply;

import io.cadastre.core.mount.MountTable;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowReader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A mount table, and those of its rows that were read. All views with that table share them,
 * because each write of a mount's row creates a new table. Thread-safe.
 */
final class StoredMounts {
  private final MountTable table;
  private final Map<Long, PutMount> rows = new ConcurrentHashMap<>();

  StoredMounts(MountTable table) {
    this.table = table;
  }

  MountTable table() {
    return table;
  }

  /** The instance for the next view. */
  StoredMounts next(MountTable current) {
    return current == table ? this : new StoredMounts(current);
  }

  /**
   * @param view has this table
   */
  PutMount row(RowReader view, long mountId) {
    return rows.computeIfAbsent(
        mountId, id -> Tables.parseMount(view.get(Family.MOUNTS, KeyLayout.id(id))));
  }
}
