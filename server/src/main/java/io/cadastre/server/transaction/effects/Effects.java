package io.cadastre.server.transaction.effects;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.DeleteInode;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntentOrBuilder;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.record.proto.UpdateInode;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Derives the invalidations, the evidence and the notices that go with a change. They follow from
 * the kinds of its records and from its {@link Ending}, so no change chooses them.
 *
 * <p>An intent stores the result of {@link #planned}, and {@link #concluded} never adds those
 * records again. So an intent of an earlier release ends in the same way.
 *
 * <p>If a rename leaves entries behind, the directory that holds them is at least as private as
 * they were.
 *
 * @param view taken under the change's locks
 * @param ids supplies new inode ids
 */
public record Effects(AppliedView view, LongSupplier ids, long nowMillis) {
  /** Completes the records of an intent. Take the view before the first request to the store. */
  public static List<JournalRecord> planned(
      AppliedView view, OpenIntentOrBuilder intent, List<JournalRecord> own) {
    List<JournalRecord> records = withMoves(view, own);
    records.addAll(ChangedPlaces.of(view, intent));
    return records;
  }

  /**
   * Completes the records of a change that removes or restores entries of a mount, and leaves its
   * store alone. No sync has compared the name of an incomplete file, so its removal invalidates
   * that name.
   */
  public static List<JournalRecord> withoutStore(
      AppliedView view, NamespacePath path, List<JournalRecord> own) {
    List<JournalRecord> records = withMoves(view, own);
    records.addAll(Invalidations.ofAdopted(own));
    records.addAll(Invalidations.ofDeletedUploads(view, own));
    boolean hasEvents =
        view.mounts()
            .resolve(path)
            .filter(on -> view.image(EventRows.TABLE).all().contains(on.mount().mountId()))
            .isPresent();
    for (JournalRecord record : own) {
      if (hasEvents && (record.hasDeleteInode() || record.hasDetachSubtree())) {
        // The sync that finds the entry again must not take it for a change without an event.
        records.addAll(
            EvidenceRule.outdatedListing(
                record.hasDeleteInode()
                    ? record.getDeleteInode().getParentId()
                    : record.getDetachSubtree().getParentId()));
      }
      DeleteInode delete = record.getDeleteInode();
      if (record.hasDeleteInode()
          && InodeRow.body(row(view, delete.getParentId(), delete.getName())).getIncomplete()) {
        records.add(
            Invalidations.ofEntry(view, delete.getParentId(), delete.getName().toStringUtf8()));
      }
    }
    return records;
  }

  /** Adds what a directory needs when it leaves its place, or arrives at another. */
  private static List<JournalRecord> withMoves(AppliedView view, List<JournalRecord> own) {
    List<JournalRecord> records = new ArrayList<>();
    for (JournalRecord record : own) {
      switch (record.getKindCase()) {
        case DELETE_INODE ->
            records.addAll(
                leaving(
                    view,
                    record.getDeleteInode().getParentId(),
                    record.getDeleteInode().getName()));
        case DETACH_SUBTREE ->
            records.addAll(
                leaving(
                    view,
                    record.getDetachSubtree().getParentId(),
                    record.getDetachSubtree().getName()));
        case RENAME_INODE ->
            records.addAll(
                leaving(
                    view,
                    record.getRenameInode().getFromParentId(),
                    record.getRenameInode().getFromName()));
        default -> {
          // No other record takes a directory away.
        }
      }
      records.add(record);
      RenameInode rename = record.getRenameInode();
      if (record.hasRenameInode() && InodeRow.isDirectory(rename.getRow().toByteArray())) {
        records.addAll(
            Invalidations.ofArrival(rename.getToParentId(), rename.getToName().toStringUtf8()));
        records.addAll(Invalidations.ofMoved(view, rename.getId()));
      }
    }
    return records;
  }

  private static List<JournalRecord> leaving(AppliedView view, long parentId, ByteString name) {
    if (!InodeRow.isDirectory(row(view, parentId, name))) {
      return List.of();
    }
    List<JournalRecord> records =
        new ArrayList<>(Invalidations.ofLeaving(parentId, name.toStringUtf8(), view.stateIndex()));
    if (SkippedEntries.areIn(view, parentId)) {
      // The directory may have hidden an object of its name.
      records.addAll(EvidenceRule.outdatedListing(parentId));
    }
    return records;
  }

  private static byte[] row(AppliedView view, long parentId, ByteString name) {
    return view.get(Family.CHILDREN, KeyLayout.child(parentId, name.toByteArray()));
  }

  /** The records that end a change, without the one that closes its intent. */
  public List<JournalRecord> concluded(List<JournalRecord> planned, Conclusion conclusion) {
    List<JournalRecord> effect = refreshed(planned, conclusion);
    List<List<JournalRecord>> parts =
        switch (conclusion.ending()) {
          case NOT_APPLIED -> List.of();
          case CONFIRMED -> List.of(effect);
          case OBSERVED -> List.of(effect, Invalidations.ofAdopted(planned));
          case SETTLED ->
              List.of(effect, Invalidations.ofAdopted(planned), evidence(planned, conclusion));
          case STEPPED -> List.of(effect, Invalidations.afterSteps(view, effect));
          case LEFT_AT_SOURCE ->
              List.of(
                  effect,
                  new RenameLeftovers(this, effect).atSource(),
                  Invalidations.afterSteps(view, effect));
          case ABANDONED -> List.of(abandoned(planned));
          case LEFT_AT_DESTINATION ->
              List.of(new RenameLeftovers(this, effect).atDestination(), abandoned(planned));
        };
    List<JournalRecord> records = new ArrayList<>();
    parts.forEach(records::addAll);
    records.addAll(Invalidations.ofDeletedUploads(view, records));
    records.addAll(discovered(conclusion.discoveries()));
    return records;
  }

  /** Reports the first and last objects of directories. */
  public ObjectChanges objects(List<JournalRecord> planned, Conclusion conclusion) {
    return ObjectChanges.of(
        view,
        planned,
        conclusion.discoveries().stream().flatMap(one -> one.writtenFiles().stream()).toList());
  }

  /** The records for what a change has found, also before its end. */
  public List<JournalRecord> discovered(List<Discovery> discoveries) {
    return discoveries.stream()
        .flatMap(discovery -> discovery.records(view).stream())
        .distinct()
        .toList();
  }

  private List<JournalRecord> abandoned(List<JournalRecord> planned) {
    return Stream.concat(
            Invalidations.ofGivenUp(view, planned).stream(),
            ChangedPlaces.ofGivenUp(planned).stream())
        .toList();
  }

  /** Updates the planned rows from the store's statuses. */
  private static List<JournalRecord> refreshed(List<JournalRecord> planned, Conclusion conclusion) {
    List<JournalRecord> records = new ArrayList<>();
    for (JournalRecord record : planned) {
      JournalRecord.Builder changed = record.toBuilder();
      switch (record.getKindCase()) {
        case CREATE_INODE ->
            changed
                .getCreateInodeBuilder()
                .setRow(merged(record.getCreateInode().getRow(), conclusion, false));
        case UPDATE_INODE ->
            changed
                .getUpdateInodeBuilder()
                .setRow(merged(record.getUpdateInode().getRow(), conclusion, false));
        case RENAME_INODE ->
            changed
                .getRenameInodeBuilder()
                .setRow(merged(record.getRenameInode().getRow(), conclusion, true));
        default -> {
          // No other record has a row.
        }
      }
      if (!record.hasCloseIntent()) {
        records.add(changed.build());
      }
    }
    return records;
  }

  private static ByteString merged(ByteString planned, Conclusion conclusion, boolean moved) {
    byte[] row = planned.toByteArray();
    UfsStatus status = conclusion.statuses().get(InodeRow.id(row));
    if (status == null) {
      return planned;
    }
    StoreRows.Holds holds = StoreRows.Holds.of(conclusion.store());
    return UnsafeByteOperations.unsafeWrap(
        moved
            ? StoreRows.moved(row, status, holds)
            : StoreRows.merge(row, InodeRow.body(row), status, holds).into(row));
  }

  /**
   * Another program may have changed an entry while its intent was open. The new row hides that
   * from a later sync.
   */
  private List<JournalRecord> evidence(List<JournalRecord> planned, Conclusion conclusion) {
    List<JournalRecord> records = new ArrayList<>();
    for (JournalRecord record : planned) {
      if (record.hasUpdateInode()) {
        UpdateInode update = record.getUpdateInode();
        records.addAll(
            evidence(
                update.getParentId(), update.getName(), update.getRow().toByteArray(), conclusion));
      } else if (record.hasRenameInode()) {
        RenameInode rename = record.getRenameInode();
        records.addAll(
            evidence(
                rename.getToParentId(),
                rename.getToName(),
                rename.getRow().toByteArray(),
                conclusion));
      }
    }
    return records;
  }

  private List<JournalRecord> evidence(
      long parentId, ByteString name, byte[] row, Conclusion conclusion) {
    UfsStatus status = conclusion.statuses().get(InodeRow.id(row));
    if (status == null) {
      return List.of();
    }
    // The change itself gives a file another ctime, which says nothing about other programs.
    String known = InodeRow.body(row).getFingerprint();
    boolean onlyTouched =
        !status.isDirectory()
            && !known.equals(status.fingerprint())
            && conclusion.store().isSameContent(known, status.fingerprint());
    return onlyTouched
        ? List.of()
        : EvidenceRule.ofLookup(parentId, name.toStringUtf8(), row, status);
  }
}
