package io.cadastre.journal.snapshot;

import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowReader;
import io.cadastre.journal.store.StateKeys;
import java.nio.ByteBuffer;

/**
 * Which entry of the log a store stands behind, and whose it is.
 *
 * @param index -1 for a store that has applied nothing
 * @param groupId empty before the first record of a cluster
 * @param epoch which life of the cluster
 * @param configuration the members in force there, as a Raft entry; null if the store does not say
 */
public record StorePosition(
    long term, long index, String groupId, long formatLevel, long epoch, byte[] configuration) {
  /** Reads it from the rows. */
  public static StorePosition of(RowReader store) {
    byte[] applied = store.get(Family.STATE, StateKeys.APPLIED);
    ByteBuffer position =
        applied == null
            ? ByteBuffer.allocate(16).putLong(0).putLong(-1).flip()
            : ByteBuffer.wrap(applied);

    return new StorePosition(
        position.getLong(),
        position.getLong(),
        StateKeys.groupId(store),
        number(store, StateKeys.FORMAT_LEVEL),
        number(store, StateKeys.RECOVERY_EPOCH),
        store.get(Family.STATE, StateKeys.CONFIGURATION));
  }

  private static long number(RowReader store, byte[] key) {
    byte[] value = store.get(Family.STATE, key);
    return value == null ? 0 : KeyLayout.idOf(value);
  }
}
