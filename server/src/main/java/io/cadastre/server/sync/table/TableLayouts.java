package io.cadastre.server.sync.table;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.cache.DirectoryFacts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The names by which table formats keep their logs. Stateless. */
final class TableLayouts {
  /**
   * Of Delta, Hudi and Spark's file sink. Everything below counts as log, which includes Hudi's
   * timeline and its metadata table.
   */
  private static final Set<String> LOG_DIRECTORIES =
      Set.of("_delta_log", ".hoodie", "_spark_metadata");

  /** Of Iceberg, Paimon and Lance. These names are common, so only the files in them show a log. */
  private static final List<String> POSSIBLE_LOGS =
      List.of("metadata", "schema", "snapshot", "_versions");

  private static final String ICEBERG_VERSION = "version-hint\\.text|\\.metadata\\.json";
  private static final String LANCE_VERSION = "^\\d+\\.manifest$";

  /** Lance's tags and branches, which can be rewritten. */
  private static final Set<String> LANCE_REFERENCES = Set.of("tags", "branches");

  /**
   * The files that say which versions exist or are in use, by the name of their directory. They can
   * be rewritten, unlike Iceberg's manifests, which have unique names. The last four are Paimon's.
   */
  private static final Map<String, Pattern> VERSION_FILES =
      Map.of(
          "metadata", Pattern.compile(ICEBERG_VERSION),
          "_versions", Pattern.compile(LANCE_VERSION + "|^latest_version_hint\\."),
          "schema", Pattern.compile("^schema-\\d+$"),
          "snapshot", Pattern.compile("^(snapshot-\\d+|LATEST|EARLIEST)$"),
          "tag", Pattern.compile("^tag-"),
          "consumer", Pattern.compile("^consumer-"));

  /**
   * Iceberg's versions, manifests and manifest lists, Paimon's schemas and snapshots, Lance's
   * versions, and the checksum files that Hadoop puts beside them.
   */
  private static final Pattern LOG_FILE =
      Pattern.compile(
          ICEBERG_VERSION
              + "|"
              + LANCE_VERSION
              + "|-m\\d+\\.avro|snap-\\d+-.*\\.avro"
              + "|^\\.?(schema|snapshot)-\\d+(\\.crc)?$");

  /** Statistics and temporary files may sort before the first file that is recognized. */
  private static final int MAX_FILES_CHECKED = 32;

  /** In place of a directory's id: the name alone shows a log. */
  private static final long NAMED_LOG = -1;

  /** Shared, because most cached directories have no log. */
  private static final long[] NO_LOGS = {};

  private TableLayouts() {}

  /** Whether the names in a path show that it is a log or a part of one. It need not exist. */
  static boolean isInLog(NamespacePath path) {
    for (int i = 0; i < path.depth(); i++) {
      if (LOG_DIRECTORIES.contains(path.component(i)) || isLanceReferences(path, i)) {
        return true;
      }
    }
    Pattern versions =
        path.depth() > 1 ? VERSION_FILES.get(path.component(path.depth() - 2)) : null;
    return versions != null && versions.matcher(path.name()).find();
  }

  private static boolean isLanceReferences(NamespacePath path, int index) {
    return index > 0
        && path.component(index - 1).equals("_refs")
        && LANCE_REFERENCES.contains(path.component(index));
  }

  static boolean mayBeLog(NamespacePath path) {
    return !path.isRoot() && POSSIBLE_LOGS.contains(path.name());
  }

  /** Whether a file in a table is written once. Hudi appends to its hidden log files. */
  static boolean isDataFile(String name) {
    return !name.startsWith(".") && !name.startsWith("_");
  }

  /** Whether the namespace knows a log in this directory. */
  static boolean isTable(AppliedView view, DirectoryFacts facts, long directoryId) {
    for (long log : facts.logDirectories(view, directoryId, TableLayouts::findLogs)) {
      if (log == NAMED_LOG || facts.holdsLogFiles(view, log, TableLayouts::holdsLogFile)) {
        return true;
      }
    }
    return false;
  }

  /** NAMED_LOG, or the ids of the subdirectories that may be logs. */
  private static long[] findLogs(AppliedView view, long directoryId) {
    for (String name : LOG_DIRECTORIES) {
      if (isDirectory(child(view, directoryId, name))) {
        return new long[] {NAMED_LOG};
      }
    }
    long[] ids =
        POSSIBLE_LOGS.stream()
            .map(name -> child(view, directoryId, name))
            .filter(TableLayouts::isDirectory)
            .mapToLong(InodeRow::id)
            .toArray();
    return ids.length == 0 ? NO_LOGS : ids;
  }

  private static boolean holdsLogFile(AppliedView view, long directoryId) {
    try (RowCursor files = view.children(directoryId)) {
      for (int i = 0; i < MAX_FILES_CHECKED && files.valid(); i++) {
        if (LOG_FILE.matcher(KeyLayout.nameOf(files.key())).find()) {
          return true;
        }
        files.next();
      }
      return false;
    }
  }

  private static byte[] child(AppliedView view, long directoryId, String name) {
    return view.get(Family.CHILDREN, KeyLayout.child(directoryId, name));
  }

  private static boolean isDirectory(byte[] row) {
    return row != null && InodeRow.isDirectory(row);
  }
}
