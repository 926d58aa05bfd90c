package io.cadastre.server.sync.flat;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.traversal.DirectorySync;
import io.cadastre.server.sync.traversal.ListedKeys;
import io.cadastre.server.sync.traversal.Seen;

/**
 * A directory whose keys lie in more than one range, as those that a split point lies in, and the
 * listed directory itself. Each range joins its own stretch of it; whether it is there, and whether
 * all of it is known, shows only at the end. Its parent is one too. Thread-safe.
 */
final class CutDirectory {
  private final CutDirectory parent;
  private final String key;
  private final NamespacePath path;
  private final long knownId;
  private final Object deciding = new Object();
  // Guarded by this.
  private final ListedKeys keys = new ListedKeys();
  private boolean seen;
  private boolean foundEarlier;
  private boolean replaced;
  private boolean ignored;
  private long id;
  private Seen known = Seen.ALL;
  private boolean holdsDeletes;
  private long index = Long.MAX_VALUE;
  private long millis = Long.MAX_VALUE;

  /**
   * @param parent null for the listed directory
   * @param key with a slash at its end; empty for the listed directory
   * @param knownId what the namespace had there when the run began; {@link
   *     DirectoryPairs#NOT_THERE} if nothing, or nothing that is to be compared
   */
  CutDirectory(CutDirectory parent, String key, NamespacePath path, long knownId) {
    this.parent = parent;
    this.key = key;
    this.path = path;
    this.knownId = knownId;
    this.id = knownId;
  }

  CutDirectory parent() {
    return parent;
  }

  String key() {
    return key;
  }

  NamespacePath path() {
    return path;
  }

  long knownId() {
    return knownId;
  }

  /** Held by the range that compares the directory itself, which may wait for the store. */
  Object deciding() {
    return deciding;
  }

  /** Whether a range of this run has compared the directory itself. */
  synchronized boolean isDecided() {
    return seen;
  }

  /** Whether some range has found it in the store, under this leader or an earlier one. */
  synchronized boolean isSeen() {
    return seen || foundEarlier;
  }

  /** An earlier leader has listed keys in it, so it exists even if no remaining key is in it. */
  synchronized void foundEarlier() {
    foundEarlier = true;
  }

  /** Its inode id if the store has it and it is compared; else 0. */
  synchronized long foundId() {
    return isSeen() && !ignored ? id : 0;
  }

  /**
   * It is in the store.
   *
   * @param inNamespace its id; NOT_THERE in a dry run that would make it
   * @param left whether it is not compared: a mount point, or something else that is in its place
   */
  synchronized void see(long inNamespace, boolean left) {
    seen = true;
    id = inNamespace;
    ignored = left;
  }

  synchronized long id() {
    return id;
  }

  synchronized boolean isIgnored() {
    return ignored;
  }

  /** The store has a file in its place. */
  synchronized void replace() {
    replaced = true;
  }

  synchronized boolean isReplaced() {
    return replaced;
  }

  /** A range was asked for that has a part of it. */
  synchronized void asked(long listingIndex, long listingMillis) {
    index = Math.min(index, listingIndex);
    millis = Math.min(millis, listingMillis);
  }

  /** A range is through with its part of it. */
  synchronized void left(Seen part, boolean partHoldsDeletes) {
    known = known.and(part);
    holdsDeletes |= partHoldsDeletes;
  }

  synchronized void addKeys(ListedKeys part) {
    keys.add(part);
  }

  /** An earlier leader has listed a part of it, and its position does not say what that showed. */
  synchronized void resumed() {
    keys.setUnverified();
  }

  synchronized Seen known() {
    return known;
  }

  synchronized DirectorySync.Outcome outcome() {
    return new DirectorySync.Outcome(known == Seen.ALL, holdsDeletes, index, millis, keys);
  }
}
