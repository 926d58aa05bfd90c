package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Set;
import java.util.TreeSet;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.LocatedFileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RemoteIterator;
import org.apache.hadoop.mapreduce.lib.output.FileOutputCommitter;
import org.apache.hadoop.util.functional.CallableRaisingIOE;

/**
 * Spark's dynamic partition overwrite. The job commits to a staging directory in its table. On the
 * same thread, Spark then deletes and renames one partition at a time, and finally deletes that
 * directory, also after a failure. The committer takes no part in those steps, so the file system
 * passes them through this class, which adds to an error what they have changed.
 */
public final class DynamicOverwrite {
  private static final String STAGING = ".spark-staging-";

  private static final ThreadLocal<DynamicOverwrite> CURRENT = new ThreadLocal<>();

  private final String table;
  private final String staging;

  /** Relative to the table. */
  private final Set<String> partitions = new TreeSet<>();

  private final Set<String> replaced = new TreeSet<>();

  private DynamicOverwrite(Path staging) {
    this.table = staging.getParent().toUri().getPath();
    this.staging = staging.toUri().getPath();
  }

  public static boolean isStaging(Path directory) {
    return directory != null && directory.getName().startsWith(STAGING);
  }

  /** Whether a rename moves an entry out of a staging directory. */
  public static boolean leavesStaging(String from, String to) {
    return from.contains("/" + STAGING) && !to.contains("/" + STAGING);
  }

  /**
   * Refuses a Spark that gives the committer the table instead of the staging directory.
   *
   * @param configured the output in the job's configuration; null for none
   * @param output the committer's; null for none
   */
  public static void checkOutput(Path configured, Path output) throws IOException {
    if (isStaging(configured)
        && output != null
        && configured.getParent().toUri().getPath().equals(output.toUri().getPath())) {
      throw new IOException(
          "This dynamic partition overwrite would keep the old rows of "
              + output
              + ", because this version of spark-hadoop-cloud has the bug SPARK-56588, as 3.5.8,"
              + " 4.0.2 and 4.1.1 do. Use a Spark with the fix, such as 3.5.10 or 4.1.2, or set"
              + " spark.sql.sources.commitProtocolClass="
              + "org.apache.spark.sql.execution.datasources.SQLHadoopMapReduceCommitProtocol");
    }
  }

  /** Checks each staged partition. Called after the job's commit, before Spark's first delete. */
  public static void begin(FileSystem files, Cluster cluster, Stores stores, Path staging)
      throws IOException {
    DynamicOverwrite overwrite = new DynamicOverwrite(staging);
    for (RemoteIterator<LocatedFileStatus> all = files.listFiles(staging, true); all.hasNext(); ) {
      overwrite.addPartitionOf(all.next().getPath().toUri().getPath());
    }
    PartitionCheck check = new PartitionCheck(cluster, stores, staging.getParent());
    Parallel.each(
        new ArrayList<>(overwrite.partitions),
        partition -> {
          try {
            check.checkReplaceable(Stores.below(staging.getParent(), partition));
          } catch (IOException e) {
            throw overwrite.error("has changed nothing, because it cannot replace " + partition, e);
          }
        });
    CURRENT.set(overwrite);
  }

  /** The files of partitions with their own location are at the top, and do not name it. */
  private void addPartitionOf(String file) {
    String name = file.substring(staging.length() + 1);
    if (name.contains("/") && !name.startsWith(FileOutputCommitter.PENDING_DIR_NAME + "/")) {
      partitions.add(name.substring(0, name.lastIndexOf('/')));
    }
  }

  private IOException error(String outcome, IOException cause) {
    return new IOException(
        "The dynamic overwrite of " + table + " " + outcome + ": " + cause.getMessage(), cause);
  }

  /** Null unless this thread is replacing the partitions of a table that contains the path. */
  private static DynamicOverwrite at(String path) {
    DynamicOverwrite overwrite = CURRENT.get();
    return overwrite != null && (path + "/").startsWith(overwrite.table + "/") ? overwrite : null;
  }

  /** Runs a call of the file system that may be a step of an overwrite. */
  public static boolean step(String path, CallableRaisingIOE<Boolean> call) throws IOException {
    DynamicOverwrite overwrite = at(path);
    if (overwrite == null) {
      return call.apply();
    } else if (path.equals(overwrite.staging)) {
      CURRENT.remove();
    }
    try {
      return call.apply();
    } catch (IOException e) {
      throw overwrite.error(overwrite.progress(path), e);
    }
  }

  private String progress(String path) {
    return "has replaced "
        + replaced.size()
        + " of "
        + partitions.size()
        + " partitions "
        + replaced
        + ", and has stopped at "
        + path
        + (path.equals(staging) ? "" : ", which may have lost its old files");
  }

  /** Like {@link #step}, for a rename. */
  public static boolean rename(String from, String to, CallableRaisingIOE<Boolean> call)
      throws IOException {
    DynamicOverwrite overwrite = at(to);
    if (overwrite == null || !from.startsWith(overwrite.staging + "/")) {
      return call.apply();
    }
    return step(
        to,
        () -> {
          if (!call.apply()) {
            throw new IOException(
                "Another program has created it again, or " + from + " does not exist");
          }
          String partition = from.substring(overwrite.staging.length() + 1);
          if (overwrite.partitions.contains(partition)) {
            overwrite.replaced.add(partition);
          }
          return true;
        });
  }
}
