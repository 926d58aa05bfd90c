package io.cadastre.stores.differential;

import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.DelegateToFileSystem;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.fs.permission.FsPermission;

/**
 * Hadoop's raw local file system. Under {@code scripts/lib/with-nfs}, where a new process is very
 * slow, it makes system calls instead of running {@code chmod}, {@code ls} and {@code readlink}.
 */
public class ForklessFileSystem extends RawLocalFileSystem {
  /** The same for {@code FileContext}, like Hadoop's {@code RawLocalFs}. */
  public static final class Context extends DelegateToFileSystem {
    public Context(URI uri, Configuration configuration) throws IOException, URISyntaxException {
      super(uri, new ForklessFileSystem(), configuration, "file", false);
    }

    @Override
    public int getUriDefaultPort() {
      return -1;
    }

    @Override
    public boolean isValidName(String name) {
      return true;
    }
  }

  @Override
  public void setPermission(Path path, FsPermission permission) throws IOException {
    if (StoreDirectory.isOnNfs()) {
      Files.setAttribute(pathToFile(path).toPath(), "unix:mode", (int) permission.toShort());
    } else {
      super.setPermission(path, permission);
    }
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    FileStatus status = super.getFileStatus(path);
    if (!StoreDirectory.isOnNfs()) {
      return status;
    }
    PosixFileAttributes found =
        Files.readAttributes(pathToFile(path).toPath(), PosixFileAttributes.class);
    return new FileStatus(
        status.getLen(),
        status.isDirectory(),
        status.getReplication(),
        status.getBlockSize(),
        status.getModificationTime(),
        status.getAccessTime(),
        FsPermission.valueOf("-" + PosixFilePermissions.toString(found.permissions())),
        found.owner().getName(),
        found.group().getName(),
        status.getPath());
  }

  @Override
  public FileStatus getFileLinkStatus(Path path) throws IOException {
    return StoreDirectory.isOnNfs() && !Files.isSymbolicLink(pathToFile(path).toPath())
        ? getFileStatus(path)
        : super.getFileLinkStatus(path);
  }
}
