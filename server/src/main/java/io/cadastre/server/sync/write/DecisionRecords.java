package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.LoadedOwnership;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.freshness.StaleEntries;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.access.RetainedAttributes;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.effects.LeaseWriters;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.ufs.spi.UfsStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Turns decisions into journal records, and counts them once they are applied. Used by one thread.
 */
final class DecisionRecords {
  private final SyncContext context;
  private final EvidenceRecords evidence;
  private Map<Count, Long> made = new EnumMap<>(Count.class);
  // A run writes only within one mount. Looked up again for each journal entry, because its owner
  // may change.
  private InodeBody mountPoint;
  private JournalRecord mountPointMend;
  // The directory of the last new entry, and what its entries inherit. Valid while their locks are
  // held, so also looked up again for each journal entry.
  private long parentId;
  private Optional<InodeAccess> inheritance = Optional.empty();

  static Count kind(SyncDecision decision) {
    if (decision instanceof SyncDecision.Create) {
      return Count.CREATED;
    }
    if (decision instanceof SyncDecision.Replace) {
      return Count.REPLACED;
    }
    return decision.isUpdate() ? Count.UPDATED : Count.DELETED;
  }

  DecisionRecords(SyncContext context, EvidenceRecords evidence) {
    this.evidence = evidence;
    this.context = context;
  }

  /**
   * Takes the counts of the records that were planned since the last call.
   *
   * @return adds the counts to the summary. Run it, on any thread, only once the records are
   *     applied
   */
  Runnable takeMade() {
    Map<Count, Long> taken = made;
    made = new EnumMap<>(Count.class);
    mountPoint = null;
    parentId = 0;
    return () -> taken.forEach(context.progress()::add);
  }

  /**
   * @param row the namespace's current row; null for a create
   */
  List<JournalRecord> of(AppliedView view, Pending pending, byte[] row) {
    List<JournalRecord> records = new ArrayList<>();
    if (pending.decision().removes()
        && !holds(pending).ownership()
        && context.names().excludes(pending.directory().at(pending.path()).storePath())) {
      // The commit of an upload needs the rows, because it decides the permissions of its object.
      if (WriteLeases.isHeld(view, pending.path())
          || WriteLeases.isHeldBelow(view, pending.path())) {
        context.progress().add(Count.SKIPPED);
        context.unsettled().add(pending.directoryId());
        return records;
      }
      records.addAll(new SavedPermissions(context, view, pending).of(row));
    } else if (row != null && !pending.decision().isUpdate()) {
      records.addAll(Retention.of(context, view, pending, InodeRow.body(row)));
    }
    new EventEvidence(context, view).note(pending, row);
    records.addAll(planned(view, pending, row));
    records.addAll(evidence.of(view, pending, row));
    return mended(records);
  }

  private List<JournalRecord> planned(AppliedView view, Pending pending, byte[] row) {
    SyncDecision decision = pending.decision();
    long directoryId = pending.directoryId();
    made.merge(kind(decision), 1L, Long::sum);
    if (decision instanceof SyncDecision.Create create) {
      return create(view, pending, create.status());
    }
    if (decision instanceof SyncDecision.Update update) {
      InodeBody.Builder known = InodeRow.body(row).toBuilder();
      if (pending.directory().mount().isS3()
          && known.getSize() != StoreRows.size(update.status())
          && !wasInvalidBeforeTerm(view, directoryId, update.name())) {
        context.leadership().keys().resized(directoryId, update.inodeId(), known.getSize());
      }
      if (known.getSize() != update.status().size()
          || InodeRow.mtimeMillis(row) != update.status().mtimeMillis()) {
        // Another program has written the file since its writer died.
        known.clearAbandoned();
      }
      if (!NameStates.describesStore(known)) {
        known
            .setIncomplete(false)
            .clearContentId()
            .setCompletedBySync(true)
            .setMtimeFromStore(true);
      }
      StoreRows.Merged merged =
          StoreRows.merge(row, known.build(), update.status(), holds(pending));
      InodeBody body =
          new ContentVersions(context.stores())
              .updated(view, pending.path(), row, merged.body(), update.status());
      if (!holds(pending).ownership() && WriteLeases.isHeld(view, pending.path())) {
        body = replaced(view, pending, body);
      }
      byte[] changed =
          InodeRow.withBody(
              row,
              merged.mtimeMillis(),
              context.leadership().clock().millis(),
              owned(pending.directory(), body));
      return List.of(Records.update(directoryId, update.name(), update.inodeId(), changed));
    }
    List<JournalRecord> records = new ArrayList<>();
    if (InodeRow.isDirectory(row)) {
      records.addAll(Invalidations.ofLeaving(directoryId, decision.name(), pending.listingIndex()));
      records.add(Records.detach(directoryId, decision.name(), InodeRow.id(row), 0));
    } else {
      records.add(Records.delete(directoryId, decision.name(), InodeRow.id(row), 0));
    }
    if (decision instanceof SyncDecision.Replace replace) {
      records.addAll(create(view, pending, replace.status()));
    }
    return records;
  }

  /**
   * No page of this term has shown such an entry. It may have been written through a gateway, which
   * only an earlier leader knew, so its new length must not refuse reads.
   */
  private boolean wasInvalidBeforeTerm(AppliedView view, long directoryId, String name) {
    long index =
        new StaleEntries(view, null, directoryId, context.marks().facts().state(view, directoryId))
            .sinceOrMerged(name);
    return index > 0 && index <= context.leadership().inheritedIndex();
  }

  /** Plans creates in one directory, whose names ascend. */
  List<JournalRecord> ofCreates(AppliedView view, List<Pending> creates) {
    if (creates.isEmpty()) {
      return List.of();
    }
    List<JournalRecord> records = new ArrayList<>();
    new EventEvidence(context, view).noteCreates(creates);
    List<byte[]> names = new ArrayList<>(creates.size());
    List<byte[]> rows = new ArrayList<>(creates.size());
    for (Pending pending : creates) {
      UfsStatus status = ((SyncDecision.Create) pending.decision()).status();
      made.merge(Count.CREATED, 1L, Long::sum);

      byte[] row = row(view, pending, status, records);
      names.add(status.name().getBytes(StandardCharsets.UTF_8));
      rows.add(row);
      records.addAll(arrival(pending, row));
      if (EvidenceRecords.mayProve(pending)) {
        records.addAll(evidence.of(view, pending, null));
      }
    }
    records.add(0, Records.create(creates.get(0).directoryId(), names, rows, 0));
    return mended(records);
  }

  static StoreRows.Holds holds(Pending pending) {
    return StoreRows.Holds.of(pending.directory().store());
  }

  private List<JournalRecord> create(AppliedView view, Pending pending, UfsStatus status) {
    List<JournalRecord> records = new ArrayList<>();
    byte[] row = row(view, pending, status, records);
    records.add(Records.create(pending.directoryId(), status.name(), row, 0));
    records.addAll(arrival(pending, row));
    return records;
  }

  /**
   * A new directory is not listed yet, so the ALL marks above it become incomplete. It also
   * inherits an invalidation of its name, which stands for everything below that name.
   */
  private static List<JournalRecord> arrival(Pending pending, byte[] row) {
    return InodeRow.isDirectory(row)
        ? Invalidations.ofArrival(pending.directoryId(), pending.decision().name())
        : List.of();
  }

  /**
   * @param records receives the removal of the attributes that were retained for the name
   */
  private byte[] row(
      AppliedView view, Pending pending, UfsStatus status, List<JournalRecord> records) {
    long now = context.leadership().clock().millis();
    InodeBody body =
        StoreRows.created(
            InodeBody.newBuilder().setId(context.leadership().ids().next()).setCreatedMillis(now),
            status);
    body = ContentVersions.withContentId(body, status);
    if (!holds(pending).ownership()) {
      Optional<InodeAccess> parent = inheritance(view, pending);
      body =
          parent.isPresent()
              ? LoadedOwnership.inherited(parent.get(), status.isDirectory()).applyTo(body)
              : body.toBuilder().clearOwner().clearGroup().build();
    }
    Optional<RetainedRows.Row> retained = Retention.find(view, pending, status.isDirectory());
    if (retained.isPresent()) {
      body = Retention.restored(body, retained.get().body());
      records.add(RetainedRows.drop(retained.get().name()));
    }
    if (!holds(pending).ownership()) {
      if (WriteLeases.isHeld(view, pending.path())) {
        InodeBody claimed = claimed(view, pending, body);
        // The object may be a new version of the private file, and not the upload.
        boolean staysWithOwner =
            retained
                .map(RetainedRows.Row::body)
                .filter(old -> RetainedAttributes.hasPermissions(old) && Retention.isPrivate(old))
                .isPresent();
        body = staysWithOwner ? claimed.toBuilder().setOwner(body.getOwner()).build() : claimed;
      }
      body = SavedPermissions.restored(view, pending, body);
    }
    return InodeRow.encode(status.mtimeMillis(), now, owned(pending.directory(), body));
  }

  /** An entry that is being written belongs to its writer. */
  private InodeBody claimed(AppliedView view, Pending pending, InodeBody body) {
    return context
        .resolve(view, pending.path())
        .map(entry -> LeaseWriters.claimed(view, entry, body))
        .orElse(body);
  }

  private InodeBody replaced(AppliedView view, Pending pending, InodeBody body) {
    return context
        .resolve(view, pending.path())
        .map(entry -> LeaseWriters.replaced(view, entry, body))
        .orElse(body);
  }

  /** The attributes of a new entry's directory; empty if the mount does not inherit. */
  private Optional<InodeAccess> inheritance(AppliedView view, Pending pending) {
    if (parentId != pending.directoryId()) {
      SyncTarget directory = pending.directory();
      inheritance =
          LoadedOwnership.isInherited(directory.mount())
              ? Optional.of(
                  InodeAccess.of(
                      context.freshness().rules().require(view, directory.path()).body()))
              : Optional.empty();
      parentId = pending.directoryId();
    }
    return inheritance;
  }

  /** An entry that has no owner in its store gets the mount point's. */
  private InodeBody owned(SyncTarget target, InodeBody body) {
    if (!body.getOwner().isEmpty() && !body.getGroup().isEmpty()) {
      return body;
    }
    if (mountPoint == null) {
      lookUpMountPoint(target.mount().path());
    }
    InodeBody.Builder owned = body.toBuilder();
    if (body.getOwner().isEmpty()) {
      owned.setOwner(mountPoint.getOwner());
    }
    if (body.getGroup().isEmpty()) {
      owned.setGroup(mountPoint.getGroup());
    }
    return owned.build();
  }

  private void lookUpMountPoint(NamespacePath path) {
    try (AppliedView view = context.leadership().view()) {
      Resolution found = context.freshness().rules().require(view, path);
      mountPoint = found.body();
      if (mountPoint.getOwner().isEmpty()) {
        mountPoint = ownedAsAbove(found);
        byte[] row = found.row();
        mountPointMend =
            Records.update(
                found.parentId(),
                path.name(),
                found.id(),
                InodeRow.withBody(
                    row, InodeRow.mtimeMillis(row), InodeRow.ctimeMillis(row), mountPoint));
      }
    }
  }

  /** Gives a mount point without an owner, which old data may have, its parent's. */
  private InodeBody ownedAsAbove(Resolution found) {
    InodeAccess above = found.parent().access();
    return found.body().toBuilder()
        .setOwner(above.owner().isEmpty() ? context.freshness().rules().superuser() : above.owner())
        .setGroup(above.group())
        .build();
  }

  /**
   * Returns the records, and an update of the mount point if it lacked an owner. Their locks hold
   * the mount point shared, so no other operation changes its owner meanwhile.
   */
  private List<JournalRecord> mended(List<JournalRecord> records) {
    if (mountPointMend == null) {
      return records;
    }
    List<JournalRecord> all = new ArrayList<>(records);
    all.add(mountPointMend);
    mountPointMend = null;
    return all;
  }

  /**
   * Ends the saved permissions of an excluded name that its store no longer has.
   *
   * @param kept whether it is a directory that returns without any key
   */
  List<JournalRecord> ofUnlisted(AppliedView view, Pending pending, InodeBody saved, boolean kept) {
    String name = pending.decision().name();
    if (kept) {
      return mended(create(view, pending, UfsStatus.impliedDirectory(name)));
    }
    List<JournalRecord> records = new ArrayList<>(Retention.of(context, view, pending, saved));
    records.add(Records.dropHidden(pending.directoryId(), name));
    return records;
  }
}
