package io.cadastre.server.namespace.crosscluster;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.ChangeBatch;
import io.cadastre.core.api.proto.ChangePosition;
import io.cadastre.core.api.proto.PlaceChange;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.ufs.spi.StorePlace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the kept changes of stores behind a position, in a view. A batch has whole state indexes
 * only, so that its end is a position too; changes of one place become one. Used by one thread.
 */
final class ChangeLogReader {
  /** So many changes, or bytes of their paths, end a batch. */
  static final int MAX_CHANGES = 4_000;

  private static final int MAX_BYTES = 256 << 10;

  /** So many rows are looked through for one batch, also if they are of no interest. */
  private static final int MAX_ROWS = 100_000;

  private final AppliedView view;
  private final Map<StorePlace, PlaceChange.Builder> changes = new LinkedHashMap<>();
  private long bytes;

  ChangeLogReader(AppliedView view) {
    this.view = view;
  }

  /** Where a cluster is that has taken nothing, or everything. */
  static ChangePosition end(AppliedView view) {
    return ChangePosition.newBuilder()
        .setEpoch(view.recoveryEpoch())
        .setGroupId(view.groupId())
        .setStateIndex(view.stateIndex())
        .build();
  }

  /**
   * Why the changes behind a position are not known any more; empty if they are.
   *
   * @param position not behind the newest state of the cluster, unless that never was
   */
  String gone(ChangePosition position) {
    boolean sameGroup =
        position.getGroupId().isEmpty() || position.getGroupId().equals(view.groupId());
    if (position.getEpoch() != view.recoveryEpoch() || !sameGroup) {
      return "the cluster was recovered (its epoch is " + view.recoveryEpoch() + ")";
    }
    if (position.getStateIndex() > view.stateIndex()) {
      return "the cluster was rolled back to an older state";
    }
    if (position.getStateIndex() + 1 < view.changesFrom()) {
      return "its changes up to state index "
          + (view.changesFrom() - 1)
          + " are no longer retained";
    }
    long last = position.getChangeIndex();
    if (last < view.changesFrom() || last == 0) {
      return "";
    }
    byte[] row = view.get(Family.CHANGES, KeyLayout.change(last, 0));
    return row == null || parsed(row).getClusterMillis() != position.getChangeMillis()
        ? "the cluster was rolled back to an older state and has changed since"
        : "";
  }

  /** The next changes of these places. */
  ChangeBatch.Builder read(ChangePosition position, List<StorePlace> places) {
    ChangePosition.Builder through = position.toBuilder().setStateIndex(view.stateIndex());
    boolean more = false;
    try (RowCursor rows =
        view.scan(Family.CHANGES, KeyLayout.change(position.getStateIndex() + 1, 0), null)) {
      long last = 0;
      for (int passed = 0; rows.valid(); rows.next(), passed++) {
        long index = KeyLayout.changeIndexOf(rows.key());
        if (index != last && isFull(passed)) {
          through.setStateIndex(index - 1);
          more = true;
          break;
        }
        StoreChanged row = parsed(rows.value());
        last = index;
        through.setChangeIndex(index).setChangeMillis(row.getClusterMillis());
        add(row, places);
      }
    }
    ChangeBatch.Builder batch = ChangeBatch.newBuilder().setThrough(through).setMore(more);
    changes.values().forEach(batch::addChanges);
    return batch;
  }

  private boolean isFull(int passed) {
    return changes.size() >= MAX_CHANGES || bytes >= MAX_BYTES || passed >= MAX_ROWS;
  }

  private void add(StoreChanged row, List<StorePlace> places) {
    StorePlace place = new StorePlace(row.getRealm(), row.getPath());
    if (Places.isShared(place, places)) {
      PlaceChange.Builder change =
          changes.computeIfAbsent(
              place, unused -> PlaceChange.newBuilder().setPlace(Places.toProto(place)));
      change
          .setBelow(change.getBelow() || row.getBelow())
          .setEntries(change.getEntries() || row.getEntries());
      bytes += place.path().length();
    }
  }

  private static StoreChanged parsed(byte[] row) {
    try {
      return StoreChanged.parseFrom(row);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(
          ErrorCode.CORRUPT, "A stored change log entry cannot be parsed", e);
    }
  }
}
