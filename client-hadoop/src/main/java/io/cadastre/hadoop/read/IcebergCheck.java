package io.cadastre.hadoop.read;

import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.stack.CallStack;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Scanner;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.hadoop.fs.Path;

/**
 * Keeps Iceberg's Hadoop catalog from writing or loading a table that its orphan removal would
 * destroy.
 *
 * <p>That catalog names metadata files by the URL of its own warehouse, but lists the table at the
 * location that the metadata records. Orphan removal deletes each listed file whose path, without
 * scheme and authority, the metadata does not name. So if a table has one path in the namespace and
 * another in its store, and is used by both, live files look like orphans. A catalog at the store's
 * URL loads the table without this client, so the commit is the last step that it can refuse.
 */
public final class IcebergCheck {
  /** What a commit writes, and then renames to the next version. */
  private static final Pattern NEW_METADATA_FILE =
      Pattern.compile(".*/metadata/[0-9a-f-]{36}(\\.gz)?\\.metadata\\.json");

  private static final Pattern METADATA_FILE =
      Pattern.compile(".*/metadata/v\\d+(\\.gz)?\\.metadata\\.json(\\.gz)?");
  private static final Pattern RECORDED_URL =
      Pattern.compile("\"(?:location|manifest-list|metadata-file)\"\\s*:\\s*\"([^\"]+)\"");

  /** Other readers of the same file, such as distcp or a metastore's catalog, are not at risk. */
  private static final String HADOOP_CATALOG_CLASS = "HadoopTableOperations";

  private IcebergCheck() {}

  /** Whether the Hadoop catalog is loading a table that has another path in its store. */
  static boolean appliesTo(Entry file) {
    return file.path().contains(".metadata.json")
        && METADATA_FILE.matcher(file.path()).matches()
        && !pathOf(Stores.path(file.storeUri())).equals(file.path())
        && mayBeHadoopCatalog(CallStack.frames());
  }

  /** Throws if the Hadoop catalog is committing to a table that has another path in its store. */
  public static void checkCreate(String path, Path store) throws IOException {
    if (path.endsWith(".metadata.json")
        && NEW_METADATA_FILE.matcher(path).matches()
        && !pathOf(store).equals(path)
        && mayBeHadoopCatalog(CallStack.frames())) {
      throw refusal(
          path + " would be stored at " + store, "if no catalog will ever use the store's URL");
    }
  }

  private static boolean mayBeHadoopCatalog(List<StackTraceElement> frames) {
    return frames.isEmpty()
        || frames.stream().anyMatch(frame -> frame.getClassName().endsWith(HADOOP_CATALOG_CLASS));
  }

  /** Reads a metadata file, and throws if it names the table by the store's path. */
  static void check(Entry file, InputStream content) throws IOException {
    Path store = Stores.path(file.storeUri());
    String table = pathOf(store.getParent().getParent());
    String metadata = pathOf(store.getParent()) + "/";
    boolean compressed = store.getName().contains(".gz");
    try (Scanner json = new Scanner(compressed ? new GZIPInputStream(content) : content, "UTF-8")) {
      while (json.findWithinHorizon(RECORDED_URL, 0) != null) {
        String url = json.match().group(1);
        String path = pathOf(new Path(url));
        if (path.equals(table) || path.startsWith(metadata)) {
          throw refusal(file.path() + " refers to " + url, "for jobs that only read");
        }
      }
      if (json.ioException() != null) {
        throw json.ioException();
      }
    }
  }

  private static String pathOf(Path url) {
    return url.toUri().getPath();
  }

  private static IOException refusal(String evidence, String whenSafe) {
    return new IOException(
        evidence
            + ", so this Iceberg table has two different paths, and remove_orphan_files would"
            + " delete live files. Mount the store at the path that it has in its own URL, or set "
            + Settings.ICEBERG_CHECK
            + "=false "
            + whenSafe
            + ". See \"Iceberg\" in docs/clients/hadoop-spark.md");
  }
}
