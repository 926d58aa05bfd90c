package io.cadastre.ufs.spi;

import java.util.List;

/**
 * Lists the children of one directory in pages. Used by one thread at a time. The caller must close
 * it, also after a failure.
 *
 * <p><b>Order.</b> Names strictly ascend in unsigned UTF-8 bytes, within a page and across pages.
 * So do the exact names of unreadable entries, and every name of a page is greater than every name
 * in either list of an earlier page.
 *
 * <p><b>Contents.</b> The listing includes every entry that exists from before {@link
 * UnderFileSystem#list} until the last page. An entry that is created or deleted meanwhile may or
 * may not appear. Each entry is shown as it was at some time after the listing was opened. If the
 * last page was read, a name that is neither listed nor unreadable was absent at some time since
 * then.
 *
 * <p><b>Completeness.</b> A listing ends only with a page whose {@link Page#last()} is true.
 * Anything else that stops it throws an exception, and nothing may then be concluded about the
 * names that were not seen.
 */
public interface UfsListing extends AutoCloseable {

  /**
   * Returns the next page, which may be empty even if more follow.
   *
   * @throws UfsException as {@link UnderFileSystem#list}; the listing cannot be used afterwards
   * @throws IllegalStateException after the last page, a failure or {@link #close}
   */
  Page next(StoreDeadline deadline);

  @Override
  void close();

  /**
   * One page.
   *
   * @param entries the store's entries, in order
   * @param unreadable the entries that exist but could not be read or cannot be mirrored; they are
   *     unknown, not absent
   * @param last whether the listing ends with this page
   * @param notes empty unless the store is a bucket
   */
  record Page(
      List<UfsStatus> entries,
      List<UnreadableEntry> unreadable,
      boolean last,
      List<KeyNote> notes) {
    public Page {
      entries = List.copyOf(entries);
      unreadable = List.copyOf(unreadable);
      notes = List.copyOf(notes);
    }

    /** A page without notes. */
    public Page(List<UfsStatus> entries, List<UnreadableEntry> unreadable, boolean last) {
      this(entries, unreadable, last, List.of());
    }
  }

  /**
   * An entry that exists and is not mirrored.
   *
   * @param name the name, with bytes that are not valid UTF-8 written as {@code \xNN}
   * @param exact whether the name is the real one; false if it was escaped, and so matches no path
   *     of the namespace
   * @param reason for the user, for example {@code special file} or {@code permission denied}
   */
  record UnreadableEntry(String name, boolean exact, String reason) {
    /** The reason for a socket, a pipe or a device. */
    public static final String SPECIAL_FILE = "special file";

    /** Whether a reader of the directory may miss data. A special file holds none. */
    public boolean mayHoldData() {
      return !reason.equals(SPECIAL_FILE);
    }
  }

  /** Whether no entry is left, readable or not. Consumes pages; fails as {@link #next} does. */
  default boolean isEmpty(StoreDeadline deadline) {
    Page page;
    do {
      page = next(deadline);
      if (!page.entries().isEmpty() || !page.unreadable().isEmpty()) {
        return false;
      }
    } while (!page.last());
    return true;
  }
}
