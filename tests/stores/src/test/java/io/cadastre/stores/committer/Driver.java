package io.cadastre.stores.committer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import java.util.UUID;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.JobStatus;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.hadoop.mapreduce.TaskAttemptID;
import org.apache.hadoop.mapreduce.TaskType;
import org.apache.hadoop.mapreduce.lib.output.PathOutputCommitter;
import org.apache.hadoop.mapreduce.lib.output.PathOutputCommitterFactory;
import org.apache.hadoop.mapreduce.task.TaskAttemptContextImpl;

/** Calls a job's committers as Spark does: the driver and each attempt have their own. */
final class Driver {
  private final Configuration configuration;
  private final Path output;
  private final Task own;

  /** One attempt of a task. */
  final class Task {
    final TaskAttemptContext context;
    final PathOutputCommitter committer;

    private Task(int task, int attempt) throws IOException {
      context =
          new TaskAttemptContextImpl(
              configuration, new TaskAttemptID("spark", 1, TaskType.MAP, task, attempt));
      committer = PathOutputCommitterFactory.createCommitter(output, context);
    }

    Path pathOf(String name) throws IOException {
      return new Path(committer.getWorkPath() + "/" + name);
    }

    OutputStream create(String name) throws IOException {
      return pathOf(name).getFileSystem(configuration).create(pathOf(name), false);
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

  /** Sets the job up. */
  Driver(Configuration settings, String output) throws IOException {
    this.configuration = new Configuration(settings);
    this.output = new Path("cadastre://" + output);
    configuration.set("spark.sql.sources.writeJobUUID", UUID.randomUUID().toString());
    own = new Task(0, 0);
    own.committer.setupJob(own.context);
  }

  Task task(int task, int attempt) throws IOException {
    Task started = new Task(task, attempt);
    started.committer.setupTask(started.context);
    return started;
  }

  void commit() throws IOException {
    own.committer.commitJob(own.context);
  }

  void abort() throws IOException {
    own.committer.abortJob(own.context, JobStatus.State.FAILED);
  }
}
