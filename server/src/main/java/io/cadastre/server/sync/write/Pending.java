package io.cadastre.server.sync.write;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.NameState;
import io.cadastre.server.state.mount.StoreRows;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.ufs.spi.UfsStatus;

/**
 * A decision about one entry that is not written yet.
 *
 * @param listingIndex the state index before the request that the decision comes from
 */
public record Pending(
    SyncTarget directory,
    long directoryId,
    SyncDecision decision,
    long listingIndex,
    Source source) {

  /** How the difference was found. */
  public enum Source {
    LISTING,
    /** A listing that also compares everything below the entry's directory. */
    SUBTREE_LISTING,
    /** A lookup of an entry that is invalid or being uploaded. */
    EXPECTED_LOOKUP,
    /** Any other lookup. The difference proves that the directory's listing is outdated. */
    LOOKUP
  }

  /** A decision that comes from a listing. */
  public Pending(SyncTarget directory, long directoryId, SyncDecision decision, long listingIndex) {
    this(directory, directoryId, decision, listingIndex, Source.LISTING);
  }

  NamespacePath path() {
    return directory.path().child(decision.name());
  }

  /** Whether a row has changed since the request. */
  boolean isOlderThan(byte[] row) {
    return InodeRow.changeIndex(row) > listingIndex;
  }

  boolean lookedUp() {
    return source == Source.LOOKUP || source == Source.EXPECTED_LOOKUP;
  }

  boolean unannounced() {
    return source == Source.LOOKUP;
  }

  /**
   * Whether the namespace now has what the response showed, so that nothing is left to write.
   *
   * @param row null if the namespace lacks the entry
   */
  boolean agreesWith(byte[] row) {
    if (decision instanceof SyncDecision.Verify verify) {
      return row == null
          ? verify.inodeId() == 0
          : InodeRow.id(row) == verify.inodeId() && InodeRow.changeIndex(row) <= verify.index();
    }
    if (decision instanceof SyncDecision.Create create) {
      return isSame(create.status(), row);
    }
    if (decision instanceof SyncDecision.Update update) {
      return isSame(update.status(), row);
    }
    return decision instanceof SyncDecision.Delete && row == null;
  }

  /**
   * Whether the directory that this removes must stay for its ownership or for a writer below it.
   * In a file system, nothing can be written below a file. In a bucket it can, and the directory
   * then hides the file.
   */
  boolean stays(SyncContext context, AppliedView view, byte[] row) {
    boolean isBlocked = decision instanceof SyncDecision.Replace && !directory.hasOnlyPrefixes();
    return (!isBlocked && EntryCounter.staysForIncomplete(view, decision, row))
        || (decision instanceof SyncDecision.Delete
            && context
                    .namesIn(view, directory, directoryId)
                    .entry(decision.name(), null, row)
                    .state()
                == NameState.KEPT);
  }

  private boolean isSame(UfsStatus status, byte[] row) {
    return row != null
        && StoreRows.isSame(status, row, InodeRow.body(row), DecisionRecords.holds(this));
  }

  /** The decision of a new lookup, in place of this one. */
  Pending revised(SyncDecision newDecision, long lookupIndex) {
    return new Pending(directory, directoryId, newDecision, lookupIndex, source);
  }
}
