package io.cadastre.server.state.cache;

import io.cadastre.journal.apply.AppliedChanges;
import io.cadastre.journal.store.KeyLayout;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Finds the subdirectories of a directory that apply has reported after a state index, in a time
 * that does not depend on the number of their siblings. Each is held once, with the index of its
 * last report. A result may have too many names, but never too few.
 *
 * <p>It is not stored. It begins when its master starts, and forgets its oldest reports when it is
 * full; a caller that asks for an earlier index must read the directory instead. Thread-safe.
 *
 * <p>A stored index would add two writes for each ancestor to every event.
 */
public final class SubdirectoryIndex {
  private record Key(long parentId, String name) {}

  private record Report(long stateIndex, Key key) {}

  private static final Comparator<Report> BY_PARENT =
      Comparator.<Report>comparingLong(report -> report.key().parentId())
          .thenComparingLong(Report::stateIndex)
          .thenComparing(report -> report.key().name());

  private final int maxEntries;
  // Guarded by this. The map has the oldest report first.
  private final Map<Key, Report> reports = new LinkedHashMap<>();
  private final NavigableSet<Report> byParent = new TreeSet<>(BY_PARENT);

  /** Every report after this state index is held. */
  private long completeAfter = Long.MAX_VALUE;

  SubdirectoryIndex(int maxEntries) {
    this.maxEntries = maxEntries;
  }

  /**
   * Takes the reports of the batch between two state indexes. Call it for every batch, before it is
   * published.
   */
  synchronized void add(List<AppliedChanges.Edge> edges, long beginIndex, long stateIndex) {
    if (completeAfter == Long.MAX_VALUE) {
      completeAfter = beginIndex;
    }
    for (AppliedChanges.Edge edge : edges) {
      Report report = new Report(stateIndex, new Key(edge.parentId(), KeyLayout.text(edge.name())));
      remove(report.key());
      reports.put(report.key(), report);
      byParent.add(report);
      if (reports.size() > maxEntries) {
        Report oldest = reports.values().iterator().next();
        completeAfter = Math.max(completeAfter, oldest.stateIndex());
        remove(oldest.key());
      }
    }
  }

  /** The names that were reported last. */
  public synchronized List<String> newest(long parentId, int limit) {
    Key any = new Key(parentId, "");
    return byParent
        .subSet(new Report(0, any), true, new Report(Long.MAX_VALUE, any), true)
        .descendingSet()
        .stream()
        .limit(limit)
        .map(report -> report.key().name())
        .toList();
  }

  public synchronized int size() {
    return reports.size();
  }

  private void remove(Key key) {
    Report known = reports.remove(key);
    if (known != null) {
      byParent.remove(known);
    }
  }

  /**
   * The names that were reported after a state index; empty if the index does not reach back that
   * far.
   */
  public synchronized Optional<List<String>> since(long parentId, long stateIndex) {
    if (stateIndex < completeAfter) {
      return Optional.empty();
    }
    Report from = new Report(stateIndex + 1, new Key(parentId, ""));
    Report to = new Report(Long.MAX_VALUE, new Key(parentId, ""));
    return Optional.of(
        byParent.subSet(from, to).stream().map(report -> report.key().name()).toList());
  }
}
