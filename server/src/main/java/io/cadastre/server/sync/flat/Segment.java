package io.cadastre.server.sync.flat;

import io.cadastre.server.sync.flat.RemainingKeys.Boundary;
import io.cadastre.server.sync.run.SyncContext;
import java.util.HashMap;
import java.util.Map;

/**
 * The keys that one range has compared since its last boundary. When the segment ends, they are
 * reported as finished, unless a new leader would have to compare them again to reach the same
 * result. Used by one thread at a time.
 */
final class Segment {
  /** After this many pages a segment should end, which bounds the work that a failover loses. */
  private static final int MAX_PAGES = 8;

  private final SyncContext context;
  private final FlatProgress flat;
  private Boundary start;
  private long deletesBefore;
  private long unsettledBefore;
  private boolean repeat;
  private int pages;
  private long files;

  Segment(SyncContext context, FlatProgress flat, String startAfter) {
    this.context = context;
    this.flat = flat;
    this.start = Boundary.at(startAfter);
    this.unsettledBefore = context.unsettled().additions();
  }

  void countFile() {
    files++;
  }

  /** Counts a page, and returns whether the segment should end. */
  boolean countPage() {
    return ++pages >= MAX_PAGES;
  }

  /** The comparison has found something that no journaled position records. */
  void repeat() {
    repeat = true;
  }

  /**
   * Ends the segment and begins the next, unless an entry before the key is still undecided. All
   * changes of the range must be applied, and its completed directories marked.
   *
   * @param open the innermost directory of the key; null at the end of the range
   * @param deletes how many deletes the range holds
   */
  void endAt(String key, OpenDirectory open, long deletes) {
    pages = 0;
    Map<String, Long> directories = new HashMap<>();
    for (OpenDirectory at = open; at != null; at = at.parent()) {
      if (context.how().refresh() && at.hasDoubts()) {
        return;
      }
      directories.put(at.key(), at.isIgnored() ? 0 : at.id());
    }
    Boundary end = new Boundary(key, directories);
    // The writers do not report which range left a change unwritten.
    long unsettled = context.unsettled().additions();
    if (!repeat && deletes == deletesBefore && unsettled == unsettledBefore) {
      flat.finished(start, end, files);
    }
    start = end;
    deletesBefore = deletes;
    unsettledBefore = unsettled;
    repeat = false;
    files = 0;
  }
}
