package io.cadastre.hadoop;

import io.cadastre.hadoop.commit.DynamicOverwrite;
import io.cadastre.hadoop.commit.Job;
import io.cadastre.hadoop.write.ForFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.JobContext;
import org.apache.hadoop.mapreduce.JobStatus;
import org.apache.hadoop.mapreduce.TaskAttemptContext;
import org.apache.hadoop.mapreduce.TaskAttemptID;
import org.apache.hadoop.mapreduce.lib.output.FileOutputCommitter;
import org.apache.hadoop.mapreduce.lib.output.FileOutputFormat;

/**
 * Commits the output of a Spark or MapReduce job to a mounted S3 bucket without a rename. Tasks
 * upload to the final keys, and the job's commit completes those uploads. For any other output, it
 * is Hadoop's default committer.
 *
 * <p>It extends that committer because Spark allows dynamic partition overwrite, and passes a work
 * directory to its tasks, only for a {@link FileOutputCommitter}.
 *
 * <p>If an attempt that the engine has given up commits after its successor, that commit fails.
 */
public final class CadastreCommitter extends FileOutputCommitter {
  private static final String APPLICATION_ATTEMPT = "mapreduce.job.application.attempt.id";

  private final TaskAttemptID attempt;

  /** Null if the default committer does the work. */
  private final Job job;

  /**
   * @param output null for a job without one
   */
  public CadastreCommitter(Path output, TaskAttemptContext context) throws IOException {
    super(output, context);
    attempt = context.getTaskAttemptID();
    job = jobOf(context, context.getConfiguration().getInt(APPLICATION_ATTEMPT, 0)).orElse(null);
  }

  private Optional<Job> jobOf(JobContext context, int applicationAttempt) throws IOException {
    Optional<CadastreFileSystem> files = filesOf(context);
    String id = idOf(context, applicationAttempt);
    return files.isPresent()
        ? files.get().job(context.getConfiguration(), id, getOutputPath())
        : Optional.empty();
  }

  private static String idOf(JobContext context, int applicationAttempt) {
    return context.getJobID() + "_" + applicationAttempt;
  }

  /** Empty if the output is not in a cluster. */
  private Optional<CadastreFileSystem> filesOf(JobContext context) throws IOException {
    FileSystem files =
        getOutputPath() == null ? null : getOutputPath().getFileSystem(context.getConfiguration());
    return files instanceof CadastreFileSystem
        ? Optional.of((CadastreFileSystem) files)
        : Optional.empty();
  }

  @Override
  public void setupJob(JobContext context) throws IOException {
    DynamicOverwrite.checkOutput(FileOutputFormat.getOutputPath(context), getOutputPath());
    if (job == null) {
      super.setupJob(context);
      return;
    }
    Configuration configuration = context.getConfiguration();
    int applicationAttempt = configuration.getInt(APPLICATION_ATTEMPT, 0);
    // A restarted MapReduce application runs all tasks again.
    for (int earlier = 1; earlier < applicationAttempt; earlier++) {
      Optional<Job> dead = jobOf(context, earlier);
      if (dead.isPresent()) {
        dead.get().abort();
      }
    }
    getOutputPath().getFileSystem(configuration).mkdirs(getOutputPath(), new ForFiles());
    job.begin(idOf(context, applicationAttempt));
  }

  @Override
  public Path getWorkPath() throws IOException {
    return job == null ? super.getWorkPath() : job.workPath(attempt);
  }

  @Override
  public Path getTaskAttemptPath(TaskAttemptContext context) {
    try {
      return job == null
          ? super.getTaskAttemptPath(context)
          : job.workPath(context.getTaskAttemptID());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean needsTaskCommit(TaskAttemptContext context, Path attemptPath) throws IOException {
    if (job == null) {
      return super.needsTaskCommit(context, attemptPath);
    }
    // An attempt without files also replaces an earlier one.
    job.prepareTask(context.getTaskAttemptID());
    return true;
  }

  @Override
  public void commitTask(TaskAttemptContext context, Path attemptPath) throws IOException {
    if (job == null) {
      super.commitTask(context, attemptPath);
    } else {
      job.commitTask(context.getTaskAttemptID());
    }
  }

  @Override
  public void abortTask(TaskAttemptContext context, Path attemptPath) throws IOException {
    if (job == null) {
      super.abortTask(context, attemptPath);
    } else {
      job.abortTask(context.getTaskAttemptID());
    }
  }

  @Override
  public void commitJob(JobContext context) throws IOException {
    if (job == null) {
      super.commitJob(context);
    } else {
      job.commit(() -> markSuccess(context.getConfiguration()));
    }
    if (DynamicOverwrite.isStaging(getOutputPath())) {
      Optional<CadastreFileSystem> files = filesOf(context);
      if (files.isPresent()) {
        files.get().beginOverwrite(getOutputPath());
      }
    }
  }

  private Void markSuccess(Configuration configuration) throws IOException {
    if (configuration.getBoolean(SUCCESSFUL_JOB_OUTPUT_DIR_MARKER, true)) {
      Path marker = new Path(getOutputPath(), SUCCEEDED_FILE_NAME);
      marker.getFileSystem(configuration).create(marker, true).close();
    }
    return null;
  }

  @Override
  public void abortJob(JobContext context, JobStatus.State state) throws IOException {
    if (job == null) {
      super.abortJob(context, state);
    } else {
      job.abort();
    }
  }

  /** Another job may be using {@code _temporary}, which the default committer would delete. */
  @Override
  @Deprecated
  public void cleanupJob(JobContext context) throws IOException {
    if (job == null) {
      super.cleanupJob(context);
    }
  }

  @Override
  @Deprecated
  public boolean isRecoverySupported() {
    return job == null && super.isRecoverySupported();
  }

  @Override
  public boolean isCommitJobRepeatable(JobContext context) throws IOException {
    return job == null && super.isCommitJobRepeatable(context);
  }
}
