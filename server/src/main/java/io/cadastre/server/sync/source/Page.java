package io.cadastre.server.sync.source;

import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsFlatListing.Entry;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import java.util.List;

/**
 * One response of a listing. It proves something only about the keys after {@code after}, up to and
 * including {@code upTo}. Keys are relative to the listed directory.
 *
 * @param flat false if the keys are the names of one directory's entries, in name order
 * @param upTo null if the page reaches the end of all keys
 * @param last whether the listing ends with this page
 * @param index the state index before the listing was opened
 * @param millis the cluster time before the listing was opened
 */
public record Page(
    boolean flat,
    String after,
    String upTo,
    List<Entry> entries,
    List<UnreadableEntry> unreadable,
    List<KeyNote> notes,
    boolean last,
    long index,
    long millis) {
  /** The listing of a directory that a lookup has found absent. */
  public static Page ofNothing(long index, long millis) {
    return new Page(true, "", null, List.of(), List.of(), List.of(), true, index, millis);
  }

  /** Whether the page shows nothing, not even the listed directory's own marker. */
  public boolean isEmpty() {
    return entries.isEmpty() && unreadable.isEmpty() && notes.isEmpty();
  }

  /** The part about the listed directory's own entries. */
  public Span top() {
    return new Span(this, "", entries, unreadable);
  }
}
