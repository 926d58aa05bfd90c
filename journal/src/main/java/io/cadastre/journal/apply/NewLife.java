package io.cadastre.journal.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.journal.record.proto.BeginLife;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.StateKeys;
import io.cadastre.journal.store.StoreBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a new epoch on a restored or recovered state. Work of the old epoch is not resumed,
 * because it may have ended long ago: open intents are removed, and tasks are cancelled. Stored
 * responses remain, so a retried call gets the response that matches its effect.
 *
 * <p>A restored copy sends no request to a store until the mount is activated, because the first
 * sync would delete what was just restored. A recovered cluster keeps its mounts active and syncs
 * them again, because the stores have the changes that its log has lost. Used by the apply thread.
 */
final class NewLife {
  private static final byte[] FIRST = new byte[0];

  /** Sorts after every key of 16 bytes. */
  private static final byte[] END = new byte[17];

  static {
    java.util.Arrays.fill(END, (byte) 0xff);
  }

  private final StoreBatch batch;
  private final ClusterState state;
  private final PlaceMarks marks;
  private final ReplicatedTables tables;

  NewLife(StoreBatch batch, ClusterState state, PlaceMarks marks, ReplicatedTables tables) {
    this.marks = marks;
    this.batch = batch;
    this.state = state;
    this.tables = tables;
  }

  /** Changes the rows, and returns the resulting mount table. */
  MountTable begin(BeginLife life, MountTable before) {
    state.clusterId = life.getClusterId();
    state.recoveryEpoch = life.getEpoch();
    state.nextInodeId = Math.max(state.nextInodeId, life.getNextInodeId());
    // A release that does not know inactive mounts would access their stores.
    state.formatLevel = Math.max(state.formatLevel, OldLevels.INACTIVE_MOUNTS);
    batch.deleteRange(Family.INTENTS, FIRST, END);
    batch.delete(Family.STATE, StateKeys.VERDICT);
    state.timeRepairs = state.timeRepairs.cancel(batch);
    state.changesFrom = state.stateIndex();
    endTasks();
    forgetEvents();
    return life.getGroupId().isEmpty() ? copy(before) : recovery(life.getGroupId(), before);
  }

  private MountTable recovery(String groupId, MountTable mounts) {
    state.groupId = groupId;
    batch.put(Family.STATE, StateKeys.GROUP_ID, groupId.getBytes(StandardCharsets.UTF_8));
    mounts.all().forEach(marks::allChanged);
    return mounts;
  }

  private MountTable copy(MountTable before) {
    state.groupId = state.clusterId;
    batch.delete(Family.STATE, StateKeys.GROUP_ID);
    // To its peers, the copy is a different cluster, which must join them again.
    batch.deleteRange(Family.PEERS, FIRST, KeyLayout.peer("\uffff"));
    tables.resetInCopy();
    return deactivated(before);
  }

  private MountTable deactivated(MountTable before) {
    List<MountPoint> mounts = new ArrayList<>();
    for (MountPoint mount : before.all()) {
      byte[] key = KeyLayout.id(mount.mountId());
      PutMount row =
          Tables.parseMount(batch.get(Family.MOUNTS, key)).toBuilder()
              .setInactive(true)
              .setWritable(false)
              .build();
      batch.put(Family.MOUNTS, key, row.toByteArray());
      mounts.add(Tables.mount(row));
    }
    return MountTable.of(mounts);
  }

  /**
   * The old cluster may have consumed events since the backup. Resuming from a stored position
   * would miss them.
   */
  private void forgetEvents() {
    try (RowCursor rows = batch.stored(Family.EVENTS)) {
      for (; rows.valid(); rows.next()) {
        batch.delete(Family.EVENTS, rows.key());
      }
    }
    tables.reload(EventRows.TABLE);
  }

  private void endTasks() {
    try (RowCursor rows = batch.stored(Family.TASKS)) {
      for (; rows.valid(); rows.next()) {
        PutTask task = PutTask.parseFrom(rows.value());
        if (task.getState() == PutTask.State.RUNNING
            || task.getState() == PutTask.State.CHANGING
            || task.getState() == PutTask.State.RESTORING) {
          PutTask ended =
              task.toBuilder()
                  .setState(PutTask.State.CANCELLED)
                  .setCancelledBy("restore")
                  .clearPositions()
                  .setEndedMillis(state.clusterMillis)
                  .build();
          batch.put(Family.TASKS, rows.key(), ended.toByteArray());
        }
      }
    } catch (InvalidProtocolBufferException e) {
      throw new ApplyException("A stored task cannot be parsed: " + e.getMessage());
    }
  }
}
