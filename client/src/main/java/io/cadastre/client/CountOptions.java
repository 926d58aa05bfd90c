package io.cadastre.client;

/**
 * Options for counting a subtree.
 *
 * @param read the sync settings and the read level
 * @param largest also return this many of the directory's entries, those with the most bytes; at
 *     most 1,000. The master then reads all entries of the directory
 * @param skipUnreadable leave out the contents of directories below the path that the caller may
 *     not list, instead of failing with PERMISSION_DENIED
 * @param skipSync count what is loaded without any request to a store, even if the subtree is due
 *     or invalidated
 */
public record CountOptions(
    ReadOptions read, int largest, boolean skipUnreadable, boolean skipSync) {
  /** Returns only the totals, and syncs like any other read. */
  public static final CountOptions DEFAULT = new CountOptions(ReadOptions.DEFAULT, 0, false, false);

  public CountOptions {
    Checks.require(largest >= 0, "largest", "0 (none) or more expected");
  }

  public CountOptions withRead(ReadOptions newRead) {
    return new CountOptions(newRead, largest, skipUnreadable, skipSync);
  }

  public CountOptions withLargest(int newLargest) {
    return new CountOptions(read, newLargest, skipUnreadable, skipSync);
  }

  public CountOptions withSkipUnreadable(boolean newSkipUnreadable) {
    return new CountOptions(read, largest, newSkipUnreadable, skipSync);
  }

  public CountOptions withSkipSync(boolean newSkipSync) {
    return new CountOptions(read, largest, skipUnreadable, newSkipSync);
  }
}
