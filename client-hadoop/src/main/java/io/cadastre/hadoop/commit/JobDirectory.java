package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.config.Settings;
import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.namespace.Cluster;
import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.namespace.ListedEntry;
import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsAction;

/**
 * The state of one job, as a directory outside all mounts. Its files are empty, and have their data
 * in extended attributes:
 *
 * <ul>
 *   <li>{@code upload.ATTEMPT.N}: an upload that has started
 *   <li>{@code task.TASK}: the manifest of the first attempt that has committed
 *   <li>{@code task.TASK.TURN}: that of each later one, from 1. The last is the task's output.
 *   <li>{@code more.ATTEMPT.N}: the rest of a long manifest
 * </ul>
 *
 * <p>The end of the job first renames the directory. So it is either committed or aborted, and a
 * late attempt can add nothing. Thread-safe.
 */
public final class JobDirectory {
  private static final String UPLOAD = "upload.";
  private static final String TASK = "task.";
  private static final String MORE = "more.";

  private static final String ID = "user.id";
  private static final String OUTPUT = "user.output";
  private static final String STORE = "user.store";
  private static final String ENDPOINT = "user.endpoint";
  private static final String DATA = "user.data";
  private static final String ATTEMPT = "user.attempt";
  private static final String CHUNKS = "user.chunks";

  /** The extended attributes of an entry can have 64 KiB. */
  private static final int CHUNK_CHARS = 60_000;

  /** How far a job has come. It is the suffix of the directory's name. */
  public enum State {
    RUNNING(""),
    COMMITTING(".commit"),
    ABORTING(".abort");

    private final String suffix;

    State(String suffix) {
      this.suffix = suffix;
    }
  }

  private final Cluster cluster;
  private final String root;
  private final String name;
  private final State state;

  /**
   * @param name without a dot
   */
  JobDirectory(Cluster cluster, String root, String name, State state) {
    this.cluster = cluster;
    this.root = root;
    this.name = name;
    this.state = state;
  }

  /** The jobs that have not ended, of all users. */
  static List<JobDirectory> all(Cluster cluster, String root) throws IOException {
    List<JobDirectory> jobs = new ArrayList<>();
    for (String entry :
        find(cluster, root).isPresent() ? names(cluster, root) : Collections.<String>emptyList()) {
      String name = entry.split("[.]", -1)[0];
      for (State state : State.values()) {
        if (entry.equals(name + state.suffix)) {
          jobs.add(new JobDirectory(cluster, root, name, state));
        }
      }
    }
    return jobs;
  }

  /**
   * The running job with this id of its engine.
   *
   * @param suffix the end of the job's name, which stands for its output
   */
  static Optional<JobDirectory> withId(Cluster cluster, String root, String suffix, String id)
      throws IOException {
    List<JobDirectory> found = new ArrayList<>();
    for (JobDirectory job : all(cluster, root)) {
      if (job.state == State.RUNNING && job.name.endsWith(suffix) && has(job.status(), ID, id)) {
        found.add(job);
      }
    }
    if (found.size() > 1) {
      throw new IOException("Several running jobs have the id " + id + " and the same output");
    }
    return found.stream().findFirst();
  }

  private static boolean has(Optional<Entry> entry, String xattr, String value) throws IOException {
    return entry.isPresent()
        && entry.get().xattrs().containsKey(xattr)
        && text(entry.get(), xattr).equals(value);
  }

  private static List<String> names(Cluster cluster, String directory) throws IOException {
    List<String> names = new ArrayList<>();
    for (ListedEntry entry : cluster.listAll(directory)) {
      names.add(entry.status(new Path("/")).getPath().getName());
    }
    return names;
  }

  private static Optional<Entry> find(Cluster cluster, String path) throws IOException {
    try {
      return Optional.of(cluster.status(path));
    } catch (Refusal e) {
      if (e.is("NOT_FOUND")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  static String uploadId(String attempt, int number) {
    return attempt + "." + number;
  }

  public String name() {
    return name;
  }

  public State state() {
    return state;
  }

  JobDirectory in(State other) {
    return new JobDirectory(cluster, root, name, other);
  }

  private String path() {
    return root + "/" + name + state.suffix;
  }

  /** Empty unless the job is in this state. */
  Optional<Entry> status() throws IOException {
    return find(cluster, path());
  }

  /** The output's path in the namespace, from the {@link #status}. */
  static String outputOf(Entry job) throws IOException {
    return text(job, OUTPUT);
  }

  /** The output's URI in its store when the job began. */
  static String storeOf(Entry job) throws IOException {
    return text(job, STORE);
  }

  /** The endpoint that has the job's uploads. */
  static String endpointOf(Entry job) throws IOException {
    return text(job, ENDPOINT);
  }

  /** Whether the caller may read the job's state, as its user or as a superuser. */
  boolean isReadable() throws IOException {
    try {
      cluster.access(path(), FsAction.READ_EXECUTE);
      return true;
    } catch (Refusal e) {
      if (e.is("PERMISSION_DENIED") || e.is("NOT_FOUND")) {
        return false;
      }
      throw e;
    }
  }

  /** Whether an entry of the committer's directory is a job. Every user can create others there. */
  static boolean isJob(Entry entry) throws IOException {
    return entry.xattrs().keySet().containsAll(Arrays.asList(OUTPUT, STORE, ENDPOINT))
        && Stores.isS3(storeOf(entry));
  }

  private static String text(Entry entry, String xattr) throws IOException {
    String value = entry.xattrs().get(xattr);
    if (value == null) {
      throw new IOException(entry.path() + " was not written by the committer: it lacks " + xattr);
    }
    return new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
  }

  void create(String id, String output, String storeUri, String endpoint) throws IOException {
    Map<String, String> xattrs = new HashMap<>();
    xattrs.put(ID, id);
    xattrs.put(OUTPUT, output);
    xattrs.put(STORE, storeUri);
    xattrs.put(ENDPOINT, endpoint);
    try {
      if (!find(cluster, root).isPresent()) {
        cluster.change("mkdir", "path", root, "parents", true, "mode", "1777");
      }
      cluster.change("mkdir", "path", path(), "mode", "0700", "xattrs", xattrs);
    } catch (Refusal e) {
      if (e.is("PERMISSION_DENIED")) {
        throw new IOException(
            "The committer cannot keep its state in "
                + root
                + ". Let a superuser run `cadastre fs mkdir -p -m 1777 "
                + root
                + "`, or set "
                + Settings.COMMITTER_DIRECTORY
                + ": "
                + e.getMessage(),
            e);
      }
      throw e;
    }
  }

  IOException hasEnded(Exception cause) {
    return new IOException(
        "The job "
            + name
            + " has ended or was aborted, or its driver does not use Cadastre's committer",
        cause);
  }

  /** Returns false if the entry exists. */
  private boolean add(String entry, Map<String, String> xattrs) throws IOException {
    try {
      cluster.change("create", "path", path() + "/" + entry, "complete", true, "xattrs", xattrs);
      return true;
    } catch (Refusal e) {
      if (e.is("ALREADY_EXISTS")) {
        return false;
      }
      throw e.is("NOT_FOUND") ? hasEnded(e) : e;
    }
  }

  private void addNew(String entry, String data) throws IOException {
    if (!add(entry, Collections.singletonMap(DATA, data))) {
      throw new IOException("Two task attempts have the same id, and both have written " + entry);
    }
  }

  void add(Upload upload) throws IOException {
    addNew(
        UPLOAD + upload.id,
        new Manifest(Collections.singletonList(upload), Collections.emptyList()).encode());
  }

  private static String claimOf(String task, int turn) {
    return TASK + task + (turn == 0 ? "" : "." + turn);
  }

  private Optional<Entry> entry(String entry) throws IOException {
    return find(cluster, path() + "/" + entry);
  }

  /** The turn in which an attempt has committed, or else the first free one. */
  int turnOf(String task, String attempt) throws IOException {
    for (int turn = 0; ; turn++) {
      Optional<Entry> claim = entry(claimOf(task, turn));
      if (!claim.isPresent() || has(claim, ATTEMPT, attempt)) {
        return turn;
      }
    }
  }

  /** Makes this the output of a task. Fails if another attempt has taken the turn. */
  void claim(String task, int turn, String attempt, Manifest manifest) throws IOException {
    String text = manifest.encode();
    List<String> chunks = new ArrayList<>();
    for (int start = 0; start < text.length(); start += CHUNK_CHARS) {
      chunks.add(text.substring(start, Math.min(text.length(), start + CHUNK_CHARS)));
    }
    for (int i = 1; i < chunks.size(); i++) {
      add(MORE + attempt + "." + i, Collections.singletonMap(DATA, chunks.get(i)));
    }
    Map<String, String> xattrs = new HashMap<>();
    xattrs.put(ATTEMPT, attempt);
    xattrs.put(CHUNKS, String.valueOf(chunks.size()));
    xattrs.put(DATA, chunks.get(0));
    if (!add(claimOf(task, turn), xattrs)) {
      Optional<Entry> taken = entry(claimOf(task, turn));
      // An attempt may commit again, also through another of its committers, which has no files.
      if (!has(taken, ATTEMPT, attempt)
          || !(manifest.isEmpty() || has(taken, DATA, chunks.get(0)))) {
        throw new IOException(
            "Another attempt of the task " + task + " has committed while this one was waiting");
      }
    }
  }

  /** Whether an attempt has started an upload, but has not committed. */
  boolean hasUnclaimedUpload(String task, int turn, String attempt) throws IOException {
    return entry(UPLOAD + uploadId(attempt, 0)).isPresent()
        && !has(entry(claimOf(task, turn)), ATTEMPT, attempt);
  }

  /** Empty if the job has left this state. */
  Optional<JobDirectory> moveTo(State next) throws IOException {
    try {
      cluster.change("rename", "source", path(), "destination", in(next).path());
      return Optional.of(in(next));
    } catch (Refusal e) {
      if (e.is("NOT_FOUND")) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private List<String> entries(String kind) throws IOException {
    return names(cluster, path()).stream()
        .filter(entry -> entry.startsWith(kind))
        .collect(Collectors.toList());
  }

  /** The output of all tasks. */
  Manifest committed() throws IOException {
    Manifest all = new Manifest(new ArrayList<>(), new ArrayList<>());
    Map<String, Integer> turns = new HashMap<>();
    entries(TASK).forEach(claim -> turns.merge(claim.split("[.]", -1)[1], 1, Integer::sum));
    Parallel.each(
        new ArrayList<>(turns.keySet()),
        task -> {
          Manifest manifest =
              manifestOf(cluster.status(path() + "/" + claimOf(task, turns.get(task) - 1)));
          synchronized (all) {
            all.uploads.addAll(manifest.uploads);
            all.directories.addAll(manifest.directories);
          }
        });
    return all;
  }

  private Manifest manifestOf(Entry task) throws IOException {
    StringBuilder text = new StringBuilder(text(task, DATA));
    for (int i = 1; i < Integer.parseInt(text(task, CHUNKS)); i++) {
      text.append(text(cluster.status(path() + "/" + MORE + text(task, ATTEMPT) + "." + i), DATA));
    }
    return Manifest.decode(text.toString());
  }

  /** The uploads that have started, except those with these ids. */
  List<Upload> uploadsExcept(Set<String> ids) throws IOException {
    List<String> others = entries(UPLOAD);
    others.removeIf(entry -> ids.contains(entry.substring(UPLOAD.length())));
    List<Upload> uploads = Collections.synchronizedList(new ArrayList<>());
    Parallel.each(
        others,
        entry ->
            uploads.addAll(
                Manifest.decode(text(cluster.status(path() + "/" + entry), DATA)).uploads));
    return uploads;
  }

  void delete() throws IOException {
    cluster.change("delete", "path", path(), "recursive", true);
  }
}
