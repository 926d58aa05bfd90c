package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.state.mount.StoreTimes;
import io.cadastre.server.transaction.Steps;
import io.cadastre.server.transaction.effects.Discovery;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStep;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the destination of a directory rename page by page, and plans updates for the copied files:
 * their new fingerprints and times, and the content versions that they keep. Their rows are still
 * below the locked source. A new leader can start again from the first page. Used by one thread at
 * a time.
 *
 * <p>The updates hide which files another program had rewritten, such as a job's marker. So every
 * other difference between the copies and the rows makes a part of the destination due.
 *
 * <p>An invalidation would not be enough, because a checked delete does not sync at the interval
 * -1.
 */
final class CopyFingerprints {
  /** Leaves room in the journal operation for one more row and the step's position. */
  private static final int MAX_BYTES = JournalWriter.MAX_OPERATION_BYTES / 2;

  private final ContentVersions versions;
  private final List<Discovery> discoveries = new ArrayList<>();
  private String lastKey;
  private boolean finished;
  private boolean foundOthers;
  private long knownFiles;
  private long lastOutdatedId;

  CopyFingerprints(ContentVersions versions) {
    this.versions = versions;
  }

  boolean isFinished() {
    return finished;
  }

  /** Whether a known file has no copy, or one with other contents. */
  boolean hasFoundOthers() {
    return foundOthers;
  }

  /** Returns the updates for the next page, or for as much of it as fits into the journal. */
  Steps.Continue next(FencedStore store, OpenIntent rename, UfsStep.Responses ofCopy) {
    UfsFlatListing.Page page =
        ofCopy
            .copies()
            .filter(first -> lastKey == null)
            .orElseGet(() -> nextPage(store, rename.getStorePaths(1)));
    Map<String, String> originals =
        hasNewFingerprint(store, rename, page) ? originals(store, rename, page) : Map.of();
    SubtreeRows rows = new SubtreeRows(RenameLook.id(rename));
    List<JournalRecord> updates = new ArrayList<>();
    discoveries.clear();
    long bytes = 0;
    try (AppliedView view = store.call().view()) {
      for (UfsFlatListing.Entry copy : page.entries()) {
        if (bytes > MAX_BYTES) {
          return new Steps.Continue(updates, List.copyOf(discoveries));
        }
        for (JournalRecord record :
            compare(view, rows, copy, originals.get(copy.key()), rename, store.raw())) {
          updates.add(record);
          bytes += record.getSerializedSize();
        }
        lastKey = copy.key();
      }
      finished = page.last();
      foundOthers |= finished && knownFiles < view.totals(RenameLook.id(rename)).files();
    }
    return new Steps.Continue(updates, List.copyOf(discoveries));
  }

  /** The copy of a multipart or encrypted object has a new fingerprint, as a rewritten file has. */
  private static boolean hasNewFingerprint(
      FencedStore store, OpenIntent rename, UfsFlatListing.Page page) {
    SubtreeRows rows = new SubtreeRows(RenameLook.id(rename));
    try (AppliedView view = store.call().view()) {
      return page.entries().stream()
          .filter(copy -> copy.status().isFile())
          .anyMatch(copy ->
              rows.find(view, copy.path())
                  .filter(known ->
                      !InodeRow.body(known.row())
                          .getFingerprint()
                          .equals(copy.status().fingerprint()))
                  .isPresent());
    }
  }

  /** The fingerprints that the originals of a page have in the store, by key. */
  private Map<String, String> originals(
      FencedStore store, OpenIntent rename, UfsFlatListing.Page copies) {
    String end = copies.entries().get(copies.entries().size() - 1).key();
    Map<String, String> fingerprints = new HashMap<>();
    try (UfsFlatListing listing =
        store.raw().listFlat(rename.getStorePaths(0), lastKey, end, store.deadline())) {
      UfsFlatListing.Page page;
      do {
        page = listing.next(store.deadline());
        page.entries()
            .forEach(entry -> fingerprints.put(entry.key(), entry.status().fingerprint()));
      } while (!page.last());
    }
    return fingerprints;
  }

  /**
   * @param original the fingerprint of the copy's original; null if it was not listed
   */
  private List<JournalRecord> compare(
      AppliedView view,
      SubtreeRows rows,
      UfsFlatListing.Entry copy,
      String original,
      OpenIntent rename,
      UnderFileSystem store) {
    SubtreeRows.Entry known =
        rows.find(view, copy.path())
            .filter(entry -> InodeRow.isDirectory(entry.row()) == copy.status().isDirectory())
            .orElse(null);
    if (known == null) {
      long directoryId = rows.nearestDirectory(view, copy.path());
      if (directoryId != lastOutdatedId) {
        discoveries.add(Discovery.unknownEntries(directoryId));
      }
      lastOutdatedId = directoryId;
      return List.of();
    }
    knownFiles += copy.status().isDirectory() ? 0 : 1;
    InodeBody body = InodeRow.body(known.row());
    if (!copy.status().isFile() || body.getKind() != InodeKind.FILE || body.getIncomplete()) {
      return List.of();
    }
    boolean sameFingerprint = body.getFingerprint().equals(copy.status().fingerprint());
    if (body.getSize() != copy.status().size()
        || !(sameFingerprint || body.getFingerprint().equals(original))) {
      foundOthers = true;
      return List.of();
    }
    InodeBody kept =
        versions.kept(
            view.mounts().byId(rename.getMountId()).orElseThrow(),
            UfsPath.child(rename.getStorePaths(0), copy.path()),
            known.row());
    byte[] row =
        InodeRow.withBody(
            known.row(),
            InodeRow.mtimeMillis(known.row()),
            InodeRow.ctimeMillis(known.row()),
            kept);
    if (!sameFingerprint
        || StoreTimes.differ(copy.status(), known.row(), body, store.supportsModificationTimes())) {
      return List.of(update(known, StoreRows.moved(row, copy.status(), StoreRows.Holds.of(store))));
    }
    // A time that a user has set stays.
    return kept.equals(body) ? List.of() : List.of(update(known, row));
  }

  private static JournalRecord update(SubtreeRows.Entry known, byte[] row) {
    JournalRecord.Builder update =
        Records.update(known.parentId(), known.name(), InodeRow.id(row), row).toBuilder();
    update.getUpdateInodeBuilder().setCopied(true);
    return update.build();
  }

  private UfsFlatListing.Page nextPage(FencedStore store, String directory) {
    try (UfsFlatListing listing =
        store.raw().listFlat(directory, lastKey, null, store.deadline())) {
      UfsFlatListing.Page page;
      do {
        page = listing.next(store.deadline());
      } while (page.entries().isEmpty() && !page.last());
      return page;
    }
  }
}
