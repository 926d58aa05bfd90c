package io.cadastre.server.sync.freshness;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;

/**
 * The part of a directory that a listing shows. A sync of a large directory compares only that
 * part.
 *
 * @param after the names are greater; empty from the first name
 * @param prefix the names begin with it
 * @param entries how many of those names are needed
 */
public record Window(String after, String prefix, long entries) {
  public static final Window WHOLE = new Window("", "", Long.MAX_VALUE);

  /**
   * The window of a listing. It needs one entry beyond its limit, to tell whether more follow.
   *
   * @param limit 0 for none
   */
  public static Window of(String after, String prefix, long limit) {
    boolean limited = limit > 0 && limit < Integer.MAX_VALUE;
    return new Window(start(after, prefix), prefix, limited ? limit + 1 : Long.MAX_VALUE);
  }

  /** The later of a name and a text that shortly precedes all names with a prefix. */
  public static String start(String after, String prefix) {
    if (prefix.isEmpty()) {
      return after;
    }
    int last = prefix.codePointBefore(prefix.length());
    String stem = prefix.substring(0, prefix.length() - Character.charCount(last));
    int previous = last == '/' + 1 ? '/' - 1 : last - 1;
    String before =
        previous > ' '
                && Character.isDefined(previous)
                && Character.getType(previous) != Character.SURROGATE
                && !Character.isISOControl(previous)
            ? stem + Character.toString(previous) + '~'
            : stem;
    return NamespacePath.compareNames(after, before) >= 0 ? after : before;
  }

  /** Whether this name counts towards {@link #entries}. */
  public boolean includes(String name) {
    return name.startsWith(prefix) && NamespacePath.compareNames(name, after) > 0;
  }

  /** Whether this name follows all names with the prefix. */
  public boolean endsBefore(String name) {
    return !name.startsWith(prefix) && NamespacePath.compareNames(name, prefix) > 0;
  }

  /** Whether a directory has all needed entries at or before a name. */
  public boolean isWithin(AppliedView view, long directoryId, String upTo) {
    if (endsBefore(upTo)) {
      return true;
    }
    if (entries == Long.MAX_VALUE || !includes(upTo)) {
      return false;
    }
    byte[] first =
        includes(prefix)
            ? KeyLayout.child(directoryId, prefix)
            : KeyLayout.after(KeyLayout.child(directoryId, after));
    long found = 0;
    try (RowCursor rows =
        view.scan(Family.CHILDREN, first, KeyLayout.after(KeyLayout.child(directoryId, upTo)))) {
      for (; rows.valid() && found < entries; rows.next()) {
        found++;
      }
    }
    return found == entries;
  }
}
