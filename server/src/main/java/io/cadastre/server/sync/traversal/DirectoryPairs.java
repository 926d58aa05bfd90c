package io.cadastre.server.sync.traversal;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.compare.Decider;
import io.cadastre.server.sync.compare.MergeJoin;
import io.cadastre.server.sync.compare.SyncDecision;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.DeleteSpill;
import io.cadastre.server.sync.write.Pending;
import io.cadastre.server.sync.write.SyncWriter;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.Optional;

/**
 * Decides about the entries of one directory, pair by pair. Creates, updates and replacements go to
 * the writer immediately, and removals wait in {@code staged}. An entry that the store cannot read
 * is reported and left unchanged. Used by one thread at a time.
 */
public final class DirectoryPairs implements MergeJoin.Pairs {
  /** The id of a directory that the namespace lacks. A dry run still descends into it. */
  public static final long NOT_THERE = -2;

  /** Limit on the lookups in one directory that check whether an entry can ever be mirrored. */
  private static final int MAX_ASKED = 100;

  /** Receives the subdirectories of the directory. */
  public interface Subdirectories {
    /** Both sides have the subdirectory. */
    void known(String name);

    /** Only the namespace has the subdirectory, and keeps it for a mount below it. */
    void kept(String name);

    /** The store has the subdirectory, and the namespace will once the writer has finished. */
    void made(String name);
  }

  private final SyncContext context;
  private final SyncTarget directory;
  private final long directoryId;
  private final SyncWriter writer;
  private final DeleteSpill staged;
  private final Subdirectories subdirectories;
  private final Decider.Holds holds;
  private final ListedKeys keys = new ListedKeys();
  private MountTable mounts;
  private long index;
  private Seen seen = Seen.ALL;
  private int asked;
  private boolean holdsDeletes;
  private InterruptedException interrupted;

  public DirectoryPairs(
      SyncContext context,
      SyncTarget directory,
      long directoryId,
      SyncWriter writer,
      DeleteSpill staged,
      Subdirectories subdirectories) {
    this.context = context;
    this.directory = directory;
    this.directoryId = directoryId;
    this.writer = writer;
    this.staged = staged;
    this.subdirectories = subdirectories;
    this.holds = Decider.Holds.of(directory.store());
  }

  /**
   * Sets the origin of the next pairs.
   *
   * @param newest the current mount table
   * @param listingIndex the state index before the request to the store
   */
  public void from(MountTable newest, long listingIndex) {
    mounts = newest;
    index = listingIndex;
  }

  /** Records that some names in the directory are unknown, so no entry may be deleted. */
  public void setUnknown() {
    seen = Seen.PART;
  }

  public Seen seen() {
    return seen;
  }

  public ListedKeys keys() {
    return keys;
  }

  /** Whether anything was staged. */
  public boolean holdsDeletes() {
    return holdsDeletes;
  }

  /**
   * Reports an entry that the store cannot read, or that the namespace cannot hold. The other
   * entries are not affected, because their names are known.
   */
  public void unreadable(UnreadableEntry entry) {
    boolean lasting = !entry.exact() || context.how().dryRun() || isNeverMirrored(entry.name());
    if (!lasting) {
      seen = seen.and(Seen.NAMES);
    }
    unreadable(entry.name(), "STORE_REFUSED", entry.reason(), lasting);
  }

  private void unreadable(String name, String code, String reason, boolean lasting) {
    keys.setInexact();
    String path = (directory.path().isRoot() ? "/" : directory.path() + "/") + name;
    context.progress().unreadable(path, code, reason, lasting);
  }

  /** A socket is never mirrored, but an entry that was denied or failed may be readable later. */
  private boolean isNeverMirrored(String name) {
    return NamespacePath.isValidComponent(name)
        && SyncTarget.fits(directory.path(), name)
        && ++asked <= MAX_ASKED
        && context.lookup(directory.at(directory.path().child(name)))
            instanceof StoreLookup.Unknown unknown
        && unknown.cause().kind() == UfsException.Kind.UNSUPPORTED;
  }

  /** Throws if a wait for the journal was interrupted while a pair was being handled. */
  public void checkInterrupted() throws InterruptedException {
    if (interrupted != null) {
      throw interrupted;
    }
  }

  private boolean holdsMount(String name) {
    if (!mounts.holdsMountBelow(directory.path())) {
      return false;
    }
    NamespacePath path = directory.path().child(name);
    return mounts.isMountPointOrAbove(path);
  }

  @Override
  public void onlyInStore(UfsStatus status) {
    if (!NamespacePath.isValidComponent(status.name())
        || !SyncTarget.fits(directory.path(), status.name())) {
      unreadable(status.name(), "INVALID_PATH", "the name is not valid in the namespace", true);
      return;
    }
    countSeen(status);
    write(Decider.onlyInStore(status));
    if (status.isDirectory()) {
      subdirectories.made(status.name());
    }
  }

  @Override
  public void onlyInNamespace(String name, byte[] row) {
    if (context.how().refresh()) {
      boolean mount = holdsMount(name);
      Decider.onlyInNamespace(name, row, mount).ifPresent(this::collect);
      if (mount && isToCompare(name, row)) {
        subdirectories.kept(name);
      }
    }
  }

  @Override
  public void inBoth(UfsStatus status, byte[] row) {
    countSeen(status);
    boolean mount = holdsMount(status.name());
    if (status.isDirectory() && isToCompare(status.name(), row)) {
      subdirectories.known(status.name());
    }
    if (!context.how().refresh()) {
      if (directory.mount().isBucket()
          && (hasOtherTime(status, row) || Decider.inBoth(status, row, mount, holds).isPresent())) {
        keys.setUnverified();
      }
      context.progress().unchanged(false);
      return;
    }
    if (mount && !status.isDirectory() && isToCompare(status.name(), row)) {
      subdirectories.kept(status.name());
    }
    // If the row has changed since the listing, the writer decides again.
    Optional<SyncDecision> decision = Decider.inBoth(status, row, mount, holds);
    if (decision.isEmpty()) {
      if (hasOtherTime(status, row) && !InodeRow.body(row).getIncomplete()) {
        keys.setInexact();
      }
      context.progress().unchanged(true);
    } else if (decision.get().removes()) {
      collect(decision.get());
    } else {
      write(decision.get());
      if (status.isDirectory() && !InodeRow.isDirectory(row)) {
        subdirectories.made(status.name());
      }
    }
  }

  /** Returns a decision that the caller writes with the deletes. The directory's mark waits. */
  public Optional<Pending> defer(UfsStatus status, byte[] row) {
    holdsDeletes = true;
    return Decider.inBoth(status, row, holdsMount(status.name()), holds)
        .map(decision -> new Pending(directory, directoryId, decision, index));
  }

  /** A sync keeps a modification time that a user has set. */
  private static boolean hasOtherTime(UfsStatus status, byte[] row) {
    return !status.isDirectory() && status.mtimeMillis() != InodeRow.mtimeMillis(row);
  }

  /** Whether the row is a directory of this mount. */
  private boolean isToCompare(String name, byte[] row) {
    return InodeRow.isDirectory(row)
        && !(holdsMount(name) && mounts.isMountPoint(directory.path().child(name)));
  }

  private void countSeen(UfsStatus status) {
    keys.countEntry();
    if (!status.isDirectory()) {
      context.progress().files.increment();
    }
  }

  private void write(SyncDecision decision) {
    try {
      if (interrupted == null) {
        writer.write(new Pending(directory, directoryId, decision, index));
      }
    } catch (InterruptedException e) {
      interrupted = e;
    }
  }

  private void collect(SyncDecision decision) {
    holdsDeletes = true;
    staged.add(new Pending(directory, directoryId, decision, index));
  }
}
