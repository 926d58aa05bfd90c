package io.cadastre.hadoop.commit;

import io.cadastre.hadoop.namespace.Entry;
import io.cadastre.hadoop.store.Stores;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * The work directories of the {@link Attempt}s in this JVM, as {@code cadastre-task:/ATTEMPT}. A
 * file there is an open upload, so it can be neither read nor renamed. Stateless.
 */
public final class AttemptFileSystem extends FileSystem {
  public static final String SCHEME = "cadastre-task";

  private static final URI ROOT = URI.create(SCHEME + ":///");

  private static String[] split(Path path) {
    return (path.toUri().getPath() + "/").split("/", 3);
  }

  private static Attempt attemptOf(Path path) throws IOException {
    return Attempt.running(split(path)[1])
        .orElseThrow(() ->
            new FileNotFoundException(
                path
                    + " is not in the work directory of a task that runs in this process."
                    + " With Cadastre's committer, use a relative path or a whole URL"));
  }

  /** The path relative to the work directory. */
  private static String nameOf(Path path) {
    return split(path)[2].replaceAll("/+$", "");
  }

  private static IOException unsupported(String action, Path path) {
    return new IOException(
        "With Cadastre's committer, a task cannot "
            + action
            + " its file "
            + nameOf(path)
            + ". Use the default committer for this job");
  }

  @Override
  public String getScheme() {
    return SCHEME;
  }

  @Override
  public URI getUri() {
    return ROOT;
  }

  @Override
  public String getCanonicalServiceName() {
    return null;
  }

  @Override
  public long getDefaultBlockSize() {
    return Entry.BLOCK_SIZE;
  }

  @Override
  public FSDataOutputStream create(
      Path path,
      FsPermission permission,
      boolean overwrite,
      int bufferSize,
      short replication,
      long blockSize,
      Progressable progress)
      throws IOException {
    checkMode(path, permission, FsPermission.getFileDefault());
    return new FSDataOutputStream(attemptOf(path).create(nameOf(path), overwrite), statistics);
  }

  @Override
  public boolean mkdirs(Path path, FsPermission permission) throws IOException {
    checkMode(path, permission, FsPermission.getDirDefault());
    attemptOf(path).mkdirs(nameOf(path));
    return true;
  }

  /**
   * All output gets the mode of the job's umask, which must not open a private file. Hadoop applies
   * the umask of this object, which is that of the JVM's first job.
   */
  private static void checkMode(Path path, FsPermission wanted, FsPermission usual)
      throws IOException {
    if (wanted == null) {
      return;
    }
    FsPermission unmasked = wanted.getUnmasked() == null ? wanted : wanted.getUnmasked();
    if ((usual.applyUMask(attemptOf(path).umask()).toShort() & ~unmasked.toShort() & 0666) != 0) {
      throw unsupported("choose the mode of", path);
    }
  }

  @Override
  public void setPermission(Path path, FsPermission permission) throws IOException {
    throw unsupported("change the mode of", path);
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    Attempt attempt = attemptOf(path);
    Optional<UploadStream> file = attempt.file(nameOf(path));
    if (!file.isPresent() && !attempt.isDirectory(nameOf(path))) {
      throw new FileNotFoundException("No such file or directory: " + path);
    }
    return new FileStatus(
        file.map(UploadStream::length).orElse(0L),
        !file.isPresent(),
        1,
        Entry.BLOCK_SIZE,
        0,
        makeQualified(path));
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    FileStatus own = getFileStatus(path);
    if (own.isFile()) {
      return new FileStatus[] {own};
    }
    Attempt attempt = attemptOf(path);
    int start = nameOf(path).length() + 1;
    List<FileStatus> children = new ArrayList<>();
    for (String name : attempt.below(nameOf(path))) {
      if (name.indexOf('/', start) < 0) {
        children.add(getFileStatus(Stores.below(attempt.workPath(), name)));
      }
    }
    return children.toArray(new FileStatus[0]);
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    if (!exists(path)) {
      return false;
    }
    Attempt attempt = attemptOf(path);
    if (!recursive && !attempt.below(nameOf(path)).isEmpty()) {
      throw new PathIsNotEmptyDirectoryException(path.toString());
    }
    attempt.delete(nameOf(path));
    return true;
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    throw unsupported("read", path);
  }

  @Override
  public FSDataOutputStream append(Path path, int bufferSize, Progressable progress)
      throws IOException {
    throw unsupported("append to", path);
  }

  @Override
  public boolean rename(Path source, Path destination) throws IOException {
    throw unsupported("rename", source);
  }

  @Override
  public Path getWorkingDirectory() {
    return new Path(ROOT);
  }

  /** Does nothing, because all tasks of the JVM share this object. */
  @Override
  public void setWorkingDirectory(Path directory) {}
}
