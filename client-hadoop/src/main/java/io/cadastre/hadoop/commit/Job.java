package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.commit.JobDirectory.State;
import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.store.Mounts;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsAction;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.io.MD5Hash;
import org.apache.hadoop.mapreduce.TaskAttemptID;
import org.apache.hadoop.util.functional.CallableRaisingIOE;

/** One job's output to a directory of a bucket, for its driver or for a task. Thread-safe. */
public final class Job {
  private static final Logger LOG = Logger.getLogger(Job.class.getName());

  /** The characters of the output's hash in a job's name. One job can have several outputs. */
  private static final int HASH_CHARS = 8;

  /** Spark's own job ids are not unique. */
  private static final String SPARK_JOB = "spark.sql.sources.writeJobUUID";

  private final Cluster cluster;
  private final Configuration configuration;
  private final JobDirectory directory;
  private final String output;
  private final Path place;
  private final Stores stores;

  /** See {@link #prepareTask}. */
  private final Map<TaskAttemptID, Integer> turns = new ConcurrentHashMap<>();

  private Job(
      Cluster cluster,
      Stores stores,
      Configuration configuration,
      JobDirectory directory,
      String output,
      Path place) {
    this.cluster = cluster;
    this.stores = stores;
    this.configuration = configuration;
    this.directory = directory;
    this.output = output;
    this.place = place;
  }

  /**
   * Returns empty if the output needs the default committer, because its store has no multipart
   * uploads. A job that has begun with this committer keeps it, and keeps its store.
   *
   * @param id the engine's id of the job, which Spark's UUID replaces
   * @param output a qualified path
   */
  public static Optional<Job> of(
      Cluster cluster, Stores stores, Configuration configuration, String id, Path output)
      throws IOException {
    String path = output.toUri().getPath();
    String uuid = configuration.getTrimmed(SPARK_JOB);
    String suffix = "-" + MD5Hash.digest(path).toString().substring(0, HASH_CHARS);
    String name = (uuid == null ? id : uuid).replaceAll("[^A-Za-z0-9_-]", "_") + suffix;
    String root = Settings.committerDirectory(configuration);
    JobDirectory directory = new JobDirectory(cluster, root, name, State.RUNNING);
    Optional<Entry> begun = directory.status();
    if (!begun.isPresent() && uuid == null) {
      // In Spark's saveAsNewAPIHadoopDataset, only the driver has the UUID.
      directory = JobDirectory.withId(cluster, root, suffix, id).orElse(directory);
      begun = directory.status();
    }
    if (begun.isPresent()) {
      return Optional.of(begun(cluster, stores, configuration, directory, begun.get()));
    }
    Mounts mounts = cluster.mounts();
    Path place = mounts.placeOf(output).url();
    return mounts.containing(output).isPresent()
            && Stores.isS3(place.toString())
            && Uploader.isSupported(stores.of(place), place)
        ? Optional.of(new Job(cluster, stores, configuration, directory, path, place))
        : Optional.empty();
  }

  private static Job begun(
      Cluster cluster,
      Stores stores,
      Configuration configuration,
      JobDirectory directory,
      Entry status)
      throws IOException {
    if (!JobDirectory.isJob(status)) {
      throw new IOException(status.path() + " was not written by the committer");
    }
    return new Job(
        cluster,
        stores,
        configuration,
        directory,
        JobDirectory.outputOf(status),
        Stores.path(JobDirectory.storeOf(status)));
  }

  /** The caller's jobs that are running, or have died without an abort; all for a superuser. */
  public static List<Job> unfinished(Cluster cluster, Stores stores, Configuration configuration)
      throws IOException {
    List<Job> jobs = new ArrayList<>();
    for (JobDirectory directory :
        JobDirectory.all(cluster, Settings.committerDirectory(configuration))) {
      Optional<Entry> status = directory.status();
      if (status.isPresent() && JobDirectory.isJob(status.get()) && directory.isReadable()) {
        try {
          jobs.add(begun(cluster, stores, configuration, directory, status.get()));
        } catch (IllegalArgumentException e) {
          LOG.warning(status.get().path() + " was not written by the committer: " + e.getMessage());
        }
      }
    }
    return jobs;
  }

  public JobDirectory directory() {
    return directory;
  }

  /** The path of the output in the namespace. */
  public String output() {
    return output;
  }

  /** The status of the job's directory; empty if the job has left its state. */
  public Optional<Entry> status() throws IOException {
    return directory.status();
  }

  private Uploader uploader() throws IOException {
    return new Uploader(stores.of(place), place);
  }

  private Publication publication(Uploader uploader) {
    return new Publication(cluster, uploader, output, FsPermission.getUMask(configuration));
  }

  /**
   * Begins the job. Its output directory must exist.
   *
   * @param id the engine's id of the job, as its tasks have it
   */
  public void begin(String id) throws IOException {
    // A wrong setting or a missing right must not fail the job only after its work.
    Settings.committerPartBytes(configuration);
    cluster.access(output, FsAction.WRITE_EXECUTE);
    String root = Settings.committerDirectory(configuration);
    if (cluster.mounts().containing(new Path(null, null, root)).isPresent()) {
      throw new IOException(
          Settings.COMMITTER_DIRECTORY
              + ": "
              + root
              + " is in a mount; choose a path outside all mounts");
    }
    directory.create(id, output, place.toString(), uploader().endpoint());
  }

  /** Spark gives the attempts of one task different job ids, so a name leaves that part out. */
  private static String taskOf(TaskAttemptID attempt) {
    return attempt.getTaskType() + "-" + attempt.getTaskID().getId();
  }

  private static String idOf(TaskAttemptID attempt) {
    return taskOf(attempt) + "-" + attempt.getId();
  }

  private Optional<Attempt> running(TaskAttemptID attempt) {
    return Attempt.running(Attempt.key(directory, idOf(attempt)));
  }

  /** The directory to which an attempt writes. It exists only in this JVM. */
  public Path workPath(TaskAttemptID attempt) throws IOException {
    configuration.setClass(
        "fs." + AttemptFileSystem.SCHEME + ".impl", AttemptFileSystem.class, FileSystem.class);
    Optional<Attempt> running = running(attempt);
    Path work =
        running.isPresent()
            ? running.get().workPath()
            : new Attempt(
                    idOf(attempt),
                    directory,
                    uploader(),
                    Settings.committerPartBytes(configuration),
                    FsPermission.getUMask(configuration))
                .register()
                .workPath();
    // Fills Hadoop's cache, in which a writer with another configuration finds the file system.
    return work.getFileSystem(configuration).makeQualified(work);
  }

  /**
   * Notes how many attempts of the task have committed. The attempt's own commit then replaces the
   * last of those, and fails if another has committed in between.
   *
   * <p>The engine calls this before it permits the commit, and permits the next attempt only once
   * it has given this one up. So the attempt that the engine accepts is the task's output, even if
   * a lost one commits later, and whichever of them has the higher number.
   */
  public void prepareTask(TaskAttemptID attempt) throws IOException {
    if (!turns.containsKey(attempt)) {
      turns.putIfAbsent(attempt, directory.turnOf(taskOf(attempt), idOf(attempt)));
    }
  }

  public void commitTask(TaskAttemptID attempt) throws IOException {
    prepareTask(attempt);
    String task = taskOf(attempt);
    int turn = turns.get(attempt);
    Optional<Attempt> running = running(attempt);
    if (running.isPresent()) {
      running.get().commit(task, turn);
    } else if (directory.hasUnclaimedUpload(task, turn, idOf(attempt))) {
      throw new IOException(attempt + " was aborted, or has written its files in another process");
    } else {
      directory.claim(task, turn, idOf(attempt), Manifest.EMPTY);
    }
  }

  public void abortTask(TaskAttemptID attempt) {
    running(attempt).ifPresent(Attempt::abandon);
  }

  /**
   * Publishes the output of the committed tasks, and aborts all other uploads.
   *
   * @param last runs when all files are visible
   */
  public void commit(CallableRaisingIOE<?> last) throws IOException {
    JobDirectory committing =
        directory.moveTo(State.COMMITTING).orElseThrow(() -> directory.hasEnded(null));
    Manifest committed = committing.committed();
    Uploader uploader = uploader();
    publication(uploader).publish(committed);
    last.apply();
    try {
      end(
          committing,
          uploader,
          committed.uploads.stream().map(upload -> upload.id).collect(Collectors.toSet()));
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "The output is complete, but uploads of failed tasks may remain. Run PendingJobs abort "
              + directory.name(),
          e);
    }
  }

  /**
   * Refuses another endpoint than the job's own. Its bucket of the same name would confirm each
   * abort, and the uploads would stay without a record.
   */
  public void checkEndpoint() throws IOException {
    Optional<Entry> status = status();
    String used = status.isPresent() ? JobDirectory.endpointOf(status.get()) : null;
    if (used != null && !used.equals(uploader().endpoint())) {
      throw new IOException("The job has used another endpoint; add -D fs.s3a.endpoint=" + used);
    }
  }

  /**
   * Aborts the open uploads. Files that a commit has published stay.
   *
   * @return the number of uploads that the job has started
   */
  public int abort() throws IOException {
    JobDirectory running = directory.in(State.RUNNING);
    Optional<JobDirectory> stopped = running.moveTo(State.ABORTING);
    if (stopped.isPresent() || running.in(State.ABORTING).status().isPresent()) {
      return end(running.in(State.ABORTING), uploader(), Collections.emptySet());
    }
    JobDirectory committing = running.in(State.COMMITTING);
    if (!committing.status().isPresent()) {
      return 0;
    }
    // No object can appear after the end of its lease, so the uploads go first.
    Uploader uploader = uploader();
    int aborted = abortUploads(committing, uploader, Collections.emptySet());
    publication(uploader).endLeases(committing.committed().uploads);
    committing.delete();
    return aborted;
  }

  private static int end(JobDirectory job, Uploader uploader, Set<String> published)
      throws IOException {
    int aborted = abortUploads(job, uploader, published);
    job.delete();
    return aborted;
  }

  private static int abortUploads(JobDirectory job, Uploader uploader, Set<String> published)
      throws IOException {
    List<Upload> uploads = job.uploadsExcept(published);
    Parallel.each(uploads, uploader::abort);
    return uploads.size();
  }
}
