package io.cadastre.ufs.spi;

import java.util.List;
import java.util.Objects;

/**
 * Lists a directory's whole subtree in pages, without descending. It shows the entries that have a
 * key of their own: files, links and explicit directories. It omits a directory that is only
 * implied by the keys below it. Only stores without real directories have those, and their status
 * is {@link UfsStatus#impliedDirectory}. Used by one thread at a time. The caller must close it,
 * also after a failure.
 *
 * <p><b>Keys.</b> An entry's key is its path relative to the listed directory. A directory's key
 * ends with a slash: {@code a/b.txt}, {@code a/c/}. The listed directory itself has no entry.
 *
 * <p><b>Order.</b> Keys strictly ascend in unsigned UTF-8 bytes, within a page and across pages. So
 * do the keys of unreadable entries, and every key of a page is greater than every key in either
 * list of an earlier page. This is not the order of a tree walk: {@code a-b} comes before {@code
 * a/c}.
 *
 * <p><b>Contents and completeness.</b> The rules of {@link UfsListing} apply to the keys of the
 * requested range.
 */
public interface UfsFlatListing extends AutoCloseable {

  /**
   * Returns the next page, which may be empty even if more follow.
   *
   * @throws UfsException as {@link UnderFileSystem#listFlat}; the listing cannot be used afterwards
   * @throws IllegalStateException after the last page, a failure or {@link #close}
   */
  Page next(StoreDeadline deadline);

  @Override
  void close();

  /**
   * One page.
   *
   * @param entries the store's entries, in order
   * @param unreadable the entries that exist but could not be read or cannot be mirrored, by key;
   *     they are unknown, not absent
   * @param last whether the listing ends with this page
   * @param notes empty unless the store is a bucket
   */
  record Page(
      List<Entry> entries,
      List<UfsListing.UnreadableEntry> unreadable,
      boolean last,
      List<KeyNote> notes) {
    public Page {
      entries = List.copyOf(entries);
      unreadable = List.copyOf(unreadable);
      notes = List.copyOf(notes);
    }

    /** A page without notes. */
    public Page(List<Entry> entries, List<UfsListing.UnreadableEntry> unreadable, boolean last) {
      this(entries, unreadable, last, List.of());
    }
  }

  /**
   * One entry.
   *
   * @param key relative to the listed directory, with a trailing slash for a directory
   * @param status what {@link UnderFileSystem#status} would return for it
   */
  record Entry(String key, UfsStatus status) {
    public Entry {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(status, "status");
    }

    /** Returns the path relative to the listed directory. */
    public String path() {
      return key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
    }
  }
}
