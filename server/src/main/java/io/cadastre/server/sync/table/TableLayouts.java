package io.cadastre.server.sync.table;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.cache.DirectoryFacts;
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

  /** A common name, so only the files in it show that it is Iceberg's. */
  private static final String ICEBERG_DIRECTORY = "metadata";

  /** The files that say which version is current. Manifests have unique names and never change. */
  private static final Pattern ICEBERG_VERSION =
      Pattern.compile("version-hint\\.text|\\.metadata\\.json");

  /** Versions, manifests, manifest lists, and the checksum files that Hadoop puts beside them. */
  private static final Pattern ICEBERG_FILE =
      Pattern.compile(ICEBERG_VERSION.pattern() + "|-m\\d+\\.avro|snap-\\d+-.*\\.avro");

  /** Statistics files may sort before the first file that is recognized. */
  private static final int MAX_ICEBERG_FILES_CHECKED = 32;

  private static final long NO_LOG = -1;
  private static final long NAMED_LOG = -2;

  private TableLayouts() {}

  /** Whether the names in a path show that it is a log or a part of one. It need not exist. */
  static boolean isInLog(NamespacePath path) {
    for (int i = 0; i < path.depth(); i++) {
      if (LOG_DIRECTORIES.contains(path.component(i))) {
        return true;
      }
    }
    return path.depth() > 1
        && path.component(path.depth() - 2).equals(ICEBERG_DIRECTORY)
        && ICEBERG_VERSION.matcher(path.name()).find();
  }

  static boolean mayBeIcebergLog(NamespacePath path) {
    return !path.isRoot() && path.name().equals(ICEBERG_DIRECTORY);
  }

  /** Whether a file in a table is written once. Hudi appends to its hidden log files. */
  static boolean isDataFile(String name) {
    return !name.startsWith(".") && !name.startsWith("_");
  }

  /** Whether the namespace knows a log in this directory. */
  static boolean isTable(AppliedView view, DirectoryFacts facts, long directoryId) {
    long log = facts.logDirectory(view, directoryId, TableLayouts::findLog);
    return log == NAMED_LOG
        || (log != NO_LOG && facts.holdsIcebergFiles(view, log, TableLayouts::holdsIcebergFile));
  }

  /** NAMED_LOG, NO_LOG, or the id of the subdirectory that may be Iceberg's. */
  private static long findLog(AppliedView view, long directoryId) {
    for (String name : LOG_DIRECTORIES) {
      if (isDirectory(child(view, directoryId, name))) {
        return NAMED_LOG;
      }
    }
    byte[] metadata = child(view, directoryId, ICEBERG_DIRECTORY);
    return isDirectory(metadata) ? InodeRow.id(metadata) : NO_LOG;
  }

  private static boolean holdsIcebergFile(AppliedView view, long directoryId) {
    try (RowCursor files = view.children(directoryId)) {
      for (int i = 0; i < MAX_ICEBERG_FILES_CHECKED && files.valid(); i++) {
        if (ICEBERG_FILE.matcher(KeyLayout.nameOf(files.key())).find()) {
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
