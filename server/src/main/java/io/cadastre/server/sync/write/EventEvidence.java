package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.run.UnreportedChanges;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.ufs.spi.StoreTraits.SilentChange;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides whether a sync's decision is a change that an event must report: a read would have shown
 * the old state, and the store reports such a change. Permissions, directory times and the length
 * of an open file do not count. On a mount without events, it only notes that the run has found
 * such a change.
 */
record EventEvidence(SyncContext context, AppliedView view) {
  private boolean applies(Pending pending) {
    return pending.source() != Pending.Source.EXPECTED_LOOKUP
        && (!context.run().foundOutsideChange || collects(pending));
  }

  private boolean collects(Pending pending) {
    long mountId = pending.directory().mount().mountId();
    return view.image(EventRows.TABLE).all().contains(mountId)
        && context.unreported().hasRoom(mountId);
  }

  /** Notes creates in one directory. */
  void noteCreates(List<Pending> creates) {
    Pending first = creates.get(0);
    if (!applies(first) || !context.marks().isListed(view, first.directoryId())) {
      return;
    }
    SyncTarget directory = first.directory();
    context
        .directory(view, directory.path())
        .ifPresent(found -> {
          boolean own = context.run().outdatedListings.contains(found.id());
          Predicate<String> wasAbsent =
              context.freshness().listedAbsent(view, found, directory.mount().path(), own);
          long minMtimeMillis = minMtimeMillis(directory, found);
          long listedIndex =
              minMtimeMillis == 0 ? Long.MAX_VALUE : context.marks().listedIndex(view, found.id());
          for (Pending create : creates) {
            UfsStatus status = ((SyncDecision.Create) create.decision()).status();
            if (wasAbsent.test(status.name())
                && (status.isDirectory()
                    || minMtimeMillis == 0
                    || status.mtimeMillis() >= minMtimeMillis)) {
              add(create, create.path(), status.isDirectory() ? minMtimeMillis : 0, listedIndex);
            }
          }
        });
  }

  /**
   * The time from which a new file in a directory cannot be an undeleted one, which is older than
   * the listing that lacked it, or than its removal. 0 if the store reports undeletes.
   */
  private long minMtimeMillis(SyncTarget directory, Resolution found) {
    if (!isSilent(directory, SilentChange.UNDELETE)) {
      return 0;
    }
    long absentMillis =
        context.marks().listedMillis(view, found, directory.mount().path(), SyncDepth.CHILDREN);
    if (absentMillis <= Marks.OLDEST_MILLIS
        || context.marks().hasRemovalSinceListing(view, found.id())) {
      absentMillis = Math.max(absentMillis, view.totals(found.id()).changeMillis());
    }
    // The store's times have whole seconds.
    return absentMillis / 1_000 * 1_000;
  }

  private boolean isSilent(SyncTarget directory, SilentChange change) {
    return context.stores().traits(directory.mount().storeUri()).silentChanges().contains(change);
  }

  /** Notes any decision; the row is null for a create. */
  void note(Pending pending, byte[] row) {
    if (row == null) {
      noteCreates(List.of(pending));
    } else if (applies(pending)) {
      changedPath(pending, row)
          .filter(path -> context.freshness().isAnswered(view, path))
          .ifPresent(path -> add(pending, path, 0, Long.MAX_VALUE));
    }
  }

  private Optional<NamespacePath> changedPath(Pending pending, byte[] row) {
    if (pending.decision() instanceof SyncDecision.Update update) {
      return Optional.of(pending.path())
          .filter(path -> isRewritten(pending.directory(), row, update.status()));
    }
    // The prefixes of a bucket have no events of their own.
    return InodeRow.isDirectory(row) && pending.directory().mount().isBucket()
        ? firstFile(pending.path(), InodeRow.id(row))
        : Optional.of(pending.path());
  }

  private boolean isRewritten(SyncTarget directory, byte[] row, UfsStatus status) {
    InodeBody known = InodeRow.body(row);
    if (status.isDirectory()
        || !NameStates.describesStore(known)
        || known.getFingerprint().isEmpty()) {
      return false;
    }
    if (isSilent(directory, SilentChange.UPDATE)) {
      return status.size() < known.getSize() || ContentVersions.isReplaced(known, status);
    }
    return directory.mount().isBucket()
        ? known.getSize() != status.size()
            || !directory.store().isSameContent(known.getFingerprint(), status.fingerprint())
        : InodeRow.mtimeMillis(row) != status.mtimeMillis();
  }

  private Optional<NamespacePath> firstFile(NamespacePath top, long topId) {
    NamespacePath path = top;
    long id = topId;
    while (true) {
      try (RowCursor rows = view.children(id)) {
        if (!rows.valid() || !NameStates.fits(path, KeyLayout.nameOf(rows.key()))) {
          return Optional.empty();
        }
        path = path.child(KeyLayout.nameOf(rows.key()));
        if (!InodeRow.isDirectory(rows.value())) {
          return NameStates.describesStore(InodeRow.body(rows.value()))
              ? Optional.of(path)
              : Optional.empty();
        }
        id = InodeRow.id(rows.value());
      }
    }
  }

  private void add(Pending pending, NamespacePath path, long minMtimeMillis, long listedIndex) {
    // A dry run does not look a path up again, so an event since its request also explains it.
    long index = context.mode().writes() ? view.stateIndex() : pending.listingIndex();
    if (WriteLeases.isHeld(view, path)) {
      return;
    }
    context.run().foundOutsideChange = true;
    if (collects(pending)) {
      context
          .unreported()
          .add(
              pending.directory().mount().mountId(),
              new UnreportedChanges.Change(
                  path,
                  index,
                  context.leadership().clock().millis(),
                  minMtimeMillis,
                  Math.min(index, listedIndex)));
    }
  }
}
