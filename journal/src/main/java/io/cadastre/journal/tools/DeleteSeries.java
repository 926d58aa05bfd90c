package io.cadastre.journal.tools;

import io.cadastre.journal.record.proto.JournalRecord;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Finds where a series of deletes began, such as that of `rm -R '/d/*'` or of a program that
 * deletes a tree file by file. Undoing it needs the state before its first delete.
 *
 * <p>A series is one user's deletes in one directory, including those that emptied a subdirectory
 * before it was deleted. A pause ends it. So does a new entry in the directory, because the state
 * before the series lacks that entry. Used by one thread.
 */
final class DeleteSeries {
  static final long MAX_PAUSE_MILLIS = 5 * 60_000;

  /** Bounds the heap at about 20 MB. The directory with the oldest delete is forgotten first. */
  private static final int MAX_DIRECTORIES = 100_000;

  /**
   * One operation, or a series of them.
   *
   * @param user empty for a sync
   */
  record Span(String user, long beginIndex, long beginMillis, long endMillis) {}

  private final Map<Long, Span> byDirectory = new LinkedHashMap<>();

  /** The operation, extended back to the start of the directory's series if it continues that. */
  Span extended(long directoryId, Span operation) {
    Span series = byDirectory.get(directoryId);
    boolean continues =
        series != null
            && series.user().equals(operation.user())
            && series.beginIndex() < operation.beginIndex()
            && operation.beginMillis() - series.endMillis() <= MAX_PAUSE_MILLIS;
    return continues
        ? new Span(series.user(), series.beginIndex(), series.beginMillis(), operation.endMillis())
        : operation;
  }

  void apply(JournalRecord record, Span operation) {
    switch (record.getKindCase()) {
      case DELETE_INODE ->
          deleted(
              record.getDeleteInode().getParentId(),
              extended(record.getDeleteInode().getId(), operation));
      case DETACH_SUBTREE -> deleted(record.getDetachSubtree().getParentId(), operation);
      case CREATE_INODE -> added(record.getCreateInode().getParentId(), operation);
      case CREATE_INODES -> added(record.getCreateInodes().getParentId(), operation);
      case RENAME_INODE -> added(record.getRenameInode().getToParentId(), operation);
      default -> {
        // No other record changes the entries of a directory.
      }
    }
  }

  private void deleted(long directoryId, Span operation) {
    Span series = extended(directoryId, operation);
    byDirectory.remove(directoryId);
    byDirectory.put(directoryId, series);
    if (byDirectory.size() > MAX_DIRECTORIES) {
      byDirectory.remove(byDirectory.keySet().iterator().next());
    }
  }

  /** A user's deletes may load entries as they proceed, which does not end their series. */
  private void added(long directoryId, Span operation) {
    Span series = byDirectory.get(directoryId);
    if (series != null && (!operation.user().isEmpty() || series.user().isEmpty())) {
      byDirectory.remove(directoryId);
    }
  }
}
