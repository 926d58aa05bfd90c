package io.cadastre.hadoop.write;

import io.cadastre.hadoop.store.Stores;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.util.Progressable;

/**
 * The local file system under the rules of {@link Copies}. It is the other end of {@code
 * copyFromLocalFile} and {@code copyToLocalFile}, and supports only what {@code FileUtil.copy}
 * calls. It is not a {@code FilterFileSystem}, whose {@code openFile} would bypass it.
 */
public final class LocalFiles extends FileSystem {
  private final FileSystem local;
  private final DiskSide side;

  public LocalFiles(FileSystem local) {
    this.local = local;
    side = new DiskSide(local);
    setConf(local.getConf());
  }

  public Side side() {
    return side;
  }

  @Override
  public URI getUri() {
    return local.getUri();
  }

  @Override
  public Path getWorkingDirectory() {
    return local.getWorkingDirectory();
  }

  @Override
  public FileStatus getFileStatus(Path path) throws IOException {
    return local.getFileStatus(path);
  }

  @Override
  public FileStatus[] listStatus(Path path) throws IOException {
    Copies.beforeListing(side, Stores.qualified(local, path));
    return local.listStatus(path);
  }

  @Override
  public FSDataInputStream open(Path path, int bufferSize) throws IOException {
    return Copies.open(side, Stores.qualified(local, path), () -> local.open(path, bufferSize));
  }

  @Override
  public boolean mkdirs(Path path, FsPermission permission) throws IOException {
    Copies.beforeMkdirs(side, Stores.qualified(local, path));
    if (!local.mkdirs(path)) {
      // FileUtil.copy would skip the directory and report success.
      throw new IOException("Cannot create the directory " + path);
    }
    return true;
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
    Path target = Stores.qualified(local, path);
    NewFile.Wish wish = new NewFile.Wish(permission);
    Copies.beforeCreate(side, target, wish);
    java.nio.file.Path file = DiskSide.onDisk(target);
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      // A device or a pipe has no contents to keep. Hadoop's create would change its mode.
      return new FSDataOutputStream(Files.newOutputStream(file), null);
    }
    return new NewFile(target.toString(), new DiskWrite(local, target, wish.originals), wish)
        .asHadoopStream();
  }

  @Override
  public boolean delete(Path path, boolean recursive) throws IOException {
    return Copies.delete(side, Stores.qualified(local, path));
  }

  @Override
  public FSDataOutputStream append(Path path, int bufferSize, Progressable progress) {
    throw new UnsupportedOperationException("append");
  }

  @Override
  public boolean rename(Path source, Path destination) {
    throw new UnsupportedOperationException("rename");
  }

  @Override
  public void setWorkingDirectory(Path directory) {
    throw new UnsupportedOperationException("setWorkingDirectory");
  }
}
