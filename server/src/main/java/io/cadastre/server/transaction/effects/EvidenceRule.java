package io.cadastre.server.transaction.effects;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;

/**
 * The evidence rule: what another program's change of one entry proves about the entries that
 * nobody has compared. A row that takes over the store's status no longer shows that change to a
 * later sync. So every writer of such a row journals these records together with it.
 *
 * <p>A directory's first listing outdates nothing, unless {@code _SUCCESS} was written during the
 * run or the directory has entries from an earlier run.
 */
public final class EvidenceRule {
  /** Hadoop's committers write this file after all other output of a job. */
  private static final String MARKER = "_SUCCESS";

  /** What the store's status of an entry reveals. */
  public enum Change {
    /** At most other attributes. */
    NONE,
    /** A new entry or a rewritten file. It outdates the listing of its parent. */
    ENTRY,
    /** A new or rewritten marker. It outdates the subtree of its parent. */
    MARKER,
    /** Another directory under the same name. It outdates its own subtree. */
    DIRECTORY;

    /**
     * @param row what the namespace has under this name; null if it has no entry of this kind
     */
    public static Change of(String name, byte[] row, UfsStatus status) {
      if (row != null) {
        String known = InodeRow.body(row).getFingerprint();
        boolean same = known.equals(status.fingerprint());
        if (status.isDirectory()) {
          return same || known.isEmpty() ? NONE : DIRECTORY;
        }
        if (same && InodeRow.mtimeMillis(row) == status.mtimeMillis()) {
          return NONE;
        }
      }
      return ofNew(name);
    }

    public static Change ofNew(String name) {
      return name.equals(EvidenceRule.MARKER) ? MARKER : ENTRY;
    }
  }

  private EvidenceRule() {}

  /** The records for an entry that was looked up alone, and whose row takes over this status. */
  static List<JournalRecord> ofLookup(long parentId, String name, byte[] row, UfsStatus status) {
    return of(Change.of(name, row, status), parentId, InodeRow.id(row));
  }

  /** The records for an entry that was looked up alone, and that no listing has shown. */
  static List<JournalRecord> ofNew(long parentId, String name) {
    return of(Change.ofNew(name), parentId, 0);
  }

  private static List<JournalRecord> of(Change change, long parentId, long id) {
    return switch (change) {
      case NONE -> List.of();
      case ENTRY -> outdatedListing(parentId);
      case MARKER -> outdatedSubtree(parentId, 0);
      case DIRECTORY -> outdatedSubtree(id, 0);
    };
  }

  /**
   * Whether another program has finished a job above an incomplete file, after the last write to
   * that file. Readers of the job must see the file. Its writer has probably died, and the job has
   * written the same name; no store shows whose bytes they are.
   *
   * @param file resolved in this view; incomplete
   * @param status of the file in its store
   */
  public static boolean isEndedByMarker(
      AppliedView view, Resolution file, NamespacePath mountPoint, UfsStatus status) {
    long begun = InodeRow.changeIndex(file.row());
    return file.directories().stream()
        .skip(mountPoint.depth())
        .filter(above -> SyncRow.of(view, above.id()).evidence().subtreeIndex() > begun)
        .map(above -> view.get(Family.CHILDREN, KeyLayout.child(above.id(), MARKER)))
        .anyMatch(marker ->
            marker != null
                && !InodeRow.body(marker).getIncomplete()
                && InodeRow.mtimeMillis(marker) >= status.mtimeMillis());
  }

  /** Whether a new marker in this directory may end files that a sync has already passed. */
  public static boolean mayEndFiles(AppliedView view, long directoryId) {
    return view.totals(directoryId).incompleteFiles() > 0;
  }

  public static List<JournalRecord> outdatedListing(long directoryId) {
    return outdatedListing(directoryId, 0);
  }

  /** Overrides only the listings before this state index, as in {@link #outdatedSubtree}. */
  public static List<JournalRecord> outdatedListing(long directoryId, long index) {
    return List.of(Records.mark(PutSyncMark.Depth.OUTDATED_LISTING, directoryId, 0, index));
  }

  /**
   * @param index overrides the comparisons before this state index; 0 for all that begin before the
   *     record is applied
   */
  public static List<JournalRecord> outdatedSubtree(long directoryId, long index) {
    return List.of(Records.mark(PutSyncMark.Depth.OUTDATED_SUBTREE, directoryId, 0, index));
  }
}
