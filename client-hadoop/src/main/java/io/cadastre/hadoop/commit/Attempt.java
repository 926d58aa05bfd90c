package io.cadastre.hadoop.commit;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.functional.FunctionRaisingIOE;

/**
 * The files of one task attempt. Several committers of one JVM can share an attempt, and its
 * writers reach it through {@link AttemptFileSystem}. It records each upload in the job's
 * directory, so the end of the job can abort all that no task has committed. Thread-safe.
 */
final class Attempt {
  /** In flight, beside the one that each open file is filling. */
  private static final int MAX_FULL_PARTS = 4;

  private static final ConcurrentMap<String, Attempt> RUNNING = new ConcurrentHashMap<>();

  private final String id;
  private final JobDirectory job;
  private final Uploader uploader;
  private final int partBytes;
  private final FsPermission umask;
  private final Semaphore room = new Semaphore(Parallel.MAX_REQUESTS);
  private final AtomicInteger started = new AtomicInteger();

  /** By their paths relative to the job's output. */
  private final NavigableMap<String, UploadStream> files = new TreeMap<>();

  private final NavigableSet<String> directories = new TreeSet<>();
  private volatile Throwable failure;

  Attempt(String id, JobDirectory job, Uploader uploader, int partBytes, FsPermission umask) {
    this.id = id;
    this.job = job;
    this.uploader = uploader;
    this.partBytes = partBytes;
    this.umask = umask;
  }

  /** The name of an attempt within this JVM, and of its work directory. */
  static String key(JobDirectory job, String id) {
    return job.name() + "." + id;
  }

  static Optional<Attempt> running(String key) {
    return Optional.ofNullable(RUNNING.get(key));
  }

  /** Returns the attempt that runs under this one's key. */
  Attempt register() {
    return RUNNING.computeIfAbsent(key(job, id), key -> this);
  }

  FsPermission umask() {
    return umask;
  }

  Path workPath() {
    return new Path(AttemptFileSystem.SCHEME, null, "/" + key(job, id));
  }

  synchronized UploadStream create(String name, boolean overwrite) throws IOException {
    if (isDirectory(name) || (!overwrite && files.containsKey(name))) {
      throw new FileAlreadyExistsException("File exists: " + name);
    }
    addParents(name);
    UploadStream file = new UploadStream(this, name, partBytes);
    files.put(name, file);
    return file;
  }

  synchronized void mkdirs(String name) throws IOException {
    if (!name.isEmpty()) {
      addParents(name + "/");
    }
  }

  private void addParents(String name) throws IOException {
    for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
      String parent = name.substring(0, slash);
      if (files.containsKey(parent)) {
        throw new ParentNotDirectoryException("Not a directory: " + parent);
      }
      directories.add(parent);
    }
  }

  synchronized boolean isDirectory(String name) {
    return name.isEmpty() || directories.contains(name);
  }

  synchronized Optional<UploadStream> file(String name) {
    return Optional.ofNullable(files.get(name));
  }

  /** The files and directories at any depth below a directory. */
  synchronized List<String> below(String directory) {
    String from = directory.isEmpty() ? "" : directory + "/";
    String to = from + Character.MAX_VALUE;
    List<String> names = new ArrayList<>(files.subMap(from, to).keySet());
    names.addAll(directories.subSet(from, to));
    return names;
  }

  /** Forgets a subtree. The end of the job aborts its uploads. */
  synchronized void delete(String name) {
    List<String> names = below(name);
    names.add(name);
    names.forEach(files::remove);
    names.forEach(directories::remove);
  }

  private int permits(int bytes) {
    return (int) Math.max(1, (long) bytes * (Parallel.MAX_REQUESTS / MAX_FULL_PARTS) / partBytes);
  }

  /** Reserves the room for a part, which the caller must then {@link #send}. */
  void awaitRoom(int bytes) throws IOException {
    try {
      room.acquire(permits(bytes));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("Interrupted while the task was uploading its files");
    }
    if (failure != null) {
      room.release(permits(bytes));
      throw new IOException("The task cannot upload its files: " + failure.getMessage(), failure);
    }
  }

  CompletableFuture<Upload> start(String name) {
    String uploadId = JobDirectory.uploadId(id, started.getAndIncrement());
    return Parallel.start(() -> {
      Upload upload = uploader.start(uploadId, name);
      try {
        job.add(upload);
      } catch (IOException | RuntimeException e) {
        abortUnrecorded(upload, e);
        throw e;
      }
      return upload;
    });
  }

  private void abortUnrecorded(Upload upload, Exception cause) {
    try {
      uploader.abort(upload);
    } catch (IOException | RuntimeException e) {
      cause.addSuppressed(e);
    }
  }

  CompletableFuture<byte[]> send(int bytes, FunctionRaisingIOE<Uploader, byte[]> part) {
    return Parallel.start(() -> {
      try {
        return part.apply(uploader);
      } catch (IOException | RuntimeException e) {
        failure = e;
        throw e;
      } finally {
        room.release(permits(bytes));
      }
    });
  }

  /** Waits for the uploads, and offers them as the output of the task. */
  void commit(String task, int turn) throws IOException {
    List<UploadStream> streams;
    List<String> empty = new ArrayList<>();
    synchronized (this) {
      streams = new ArrayList<>(files.values());
      directories.stream().filter(name -> below(name).isEmpty()).forEach(empty::add);
    }
    List<Upload> uploads = new ArrayList<>();
    for (UploadStream stream : streams) {
      uploads.add(stream.finished());
    }
    job.claim(task, turn, id, new Manifest(uploads, empty));
    RUNNING.remove(key(job, id));
  }

  /**
   * Ends the attempt once its uploads are recorded. It aborts none of them, because a commit whose
   * response was lost may have made them the task's output.
   */
  void abandon() {
    failure = new IOException("The task attempt was aborted");
    RUNNING.remove(key(job, id));
    room.acquireUninterruptibly(Parallel.MAX_REQUESTS);
    room.release(Parallel.MAX_REQUESTS);
  }
}
