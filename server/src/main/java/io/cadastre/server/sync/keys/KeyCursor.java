package io.cadastre.server.sync.keys;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.plan.KnownChildren;
import io.cadastre.server.sync.plan.KnownChildren.Known;

/**
 * Reads the entries of one directory that can hold keys of a range, in key order. Used by one
 * thread.
 */
final class KeyCursor {
  /**
   * @param directory the directory's key
   * @param namePrefix what the entries' names begin with
   * @param after only greater keys are wanted; relative to the mount, like the directory's key
   */
  record Range(String directory, String namePrefix, String after) {
    Range below(String subdirectory) {
      return new Range(subdirectory, "", after);
    }
  }

  private final String namePrefix;
  private final KnownChildren children;
  private final boolean passed;

  /** The entry at the start of the range, which {@link #children} leaves out; or null. */
  private Known first;

  KeyCursor(KeyAccess access, long directoryId, Range range, long wanted) {
    AppliedView view = access.view();
    namePrefix = range.namePrefix();
    boolean inside = range.after().startsWith(range.directory());
    passed =
        namePrefix.contains("/")
            || (!inside && NamespacePath.compareNames(range.after(), range.directory()) > 0);
    String start = inside ? range.after().substring(range.directory().length()) : "";
    int slash = start.indexOf('/');
    if (NamespacePath.compareNames(start, namePrefix) < 0) {
      start = namePrefix;
      first = Known.find(view, directoryId, namePrefix, false);
    } else if (slash >= 0) {
      first = Known.find(view, directoryId, start.substring(0, slash), true);
      start = start.substring(0, slash + 1);
    }
    children = new KnownChildren(view, access.resolver().blocks(), directoryId, start, wanted);
  }

  /** Returns null at the end of the range. */
  Known next() {
    Known next = first != null || passed ? first : children.next();
    first = null;
    return passed || next == null || !next.name().startsWith(namePrefix) ? null : next;
  }
}
