package io.cadastre.stores.committer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.JobContext;
import org.apache.hadoop.mapreduce.JobID;
import org.apache.hadoop.mapreduce.JobStatus;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.hadoop.mapreduce.TaskAttemptID;
import org.apache.hadoop.mapreduce.TaskID;
import org.apache.hadoop.mapreduce.TaskType;
import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;
import org.apache.hadoop.mapreduce.lib.output.PathOutputCommitter;
import org.apache.hadoop.mapreduce.lib.output.PathOutputCommitterFactory;
import org.apache.hadoop.mapreduce.task.JobContextImpl;
import org.apache.hadoop.mapreduce.task.TaskAttemptContextImpl;

/**
 * Calls a job's committers as MapReduce does, or Spark's {@code HadoopMapReduceCommitProtocol}. The
 * driver and each attempt have their own.
 */
final class Driver {
  private static final AtomicInteger JOBS = new AtomicInteger();

  private final Way way;
  private final Path table;
  private final Path staging;
  private final JobID id = new JobID("engine", JOBS.incrementAndGet());

  /** The driver's. */
  private final Configuration configuration;

  private final Configuration ofTasks;
  private JobContext job;
  private PathOutputCommitter own;

  /** One attempt of a task. */
  final class Task {
    final TaskAttemptContext context;
    final PathOutputCommitter committer;

    private Task(int task, int attempt) throws IOException {
      TaskType type = way.isRdd() || way == Way.MAP_REDUCE ? TaskType.REDUCE : TaskType.MAP;
      context =
          new TaskAttemptContextImpl(
              ofTasks, new TaskAttemptID(new TaskID(id, type, task), attempt));
      committer = committerOf(context);
    }

    Path pathOf(String name) throws IOException {
      return new Path(committer.getWorkPath() + "/" + name);
    }

    OutputStream create(String name) throws IOException {
      return pathOf(name).getFileSystem(ofTasks).create(pathOf(name), false);
    }

    Task write(Map<String, String> files) throws IOException {
      for (Map.Entry<String, String> file : files.entrySet()) {
        try (OutputStream out = create(file.getKey())) {
          out.write(file.getValue().getBytes(UTF_8));
        }
      }
      return this;
    }

    void commit() throws IOException {
      if (committer.needsTaskCommit(context)) {
        committer.commitTask(context);
      }
    }

    void abort() throws IOException {
      committer.abortTask(context);
    }
  }

  /** Sets up a job that appends to a path of the namespace. */
  Driver(Configuration settings, String table) throws IOException {
    this(settings, new Path("cadastre://" + table), Way.SQL_APPEND);
  }

  /** Sets the job up. */
  Driver(Configuration settings, Path table, Way way) throws IOException {
    this.way = way;
    this.table = table;
    staging = new Path(table, ".spark-staging-" + UUID.randomUUID());
    configuration = new Configuration(settings);
    configuration.set(FileOutputFormat.OUTDIR, (way.isDynamic() ? staging : table).toString());
    ofTasks = way == Way.RDD_DATASET ? new Configuration(configuration) : configuration;
    if (way == Way.SQL_OVERWRITE) {
      files().delete(table, true);
    }
    if (way != Way.MAP_REDUCE) {
      configuration.set("spark.sql.sources.writeJobUUID", UUID.randomUUID().toString());
    }
    setUp(1);
  }

  /** Spark creates the driver's committer with another job id than that of the tasks. */
  private void setUp(int applicationAttempt) throws IOException {
    boolean spark = way != Way.MAP_REDUCE;
    if (!spark) {
      configuration.setInt("mapreduce.job.application.attempt.id", applicationAttempt);
    }
    job = new JobContextImpl(configuration, spark && !way.isRdd() ? null : id);
    TaskID task = new TaskID(spark ? new JobID("driver", 0) : id, TaskType.MAP, 0);
    own = committerOf(new TaskAttemptContextImpl(configuration, new TaskAttemptID(task, 0)));
    own.setupJob(job);
  }

  /** Replaces the application master of a MapReduce job, which runs all tasks again. */
  void restart() throws IOException {
    setUp(2);
  }

  private PathOutputCommitter committerOf(TaskAttemptContext context) throws IOException {
    return PathOutputCommitterFactory.createCommitter(
        way == Way.DYNAMIC_OVERWRITE ? staging : table, context);
  }

  private FileSystem files() throws IOException {
    return table.getFileSystem(configuration);
  }

  Task task(int task, int attempt) throws IOException {
    Task started = new Task(task, attempt);
    started.committer.setupTask(started.context);
    return started;
  }

  void commit() throws IOException {
    commit(List.of());
  }

  /**
   * @param partitions those that the successful attempts have reported
   */
  void commit(Collection<String> partitions) throws IOException {
    own.commitJob(job);
    if (way == Way.DYNAMIC_OVERWRITE) {
      for (String partition : partitions) {
        replace(partition);
      }
    }
    deleteStaging();
  }

  private void replace(String partition) throws IOException {
    Path target = new Path(table, partition);
    if (!files().delete(target, true) && !files().exists(target.getParent())) {
      files().mkdirs(target.getParent());
    }
    if (!files().rename(new Path(staging, partition), target)) {
      throw new IOException("Failed to rename the staged partition " + partition);
    }
  }

  void abort() throws IOException {
    own.abortJob(job, JobStatus.State.FAILED);
    deleteStaging();
  }

  private void deleteStaging() throws IOException {
    if (way.isDynamic()) {
      files().delete(staging, true);
    }
  }
}
