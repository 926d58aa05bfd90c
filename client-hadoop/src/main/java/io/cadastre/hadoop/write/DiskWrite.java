package io.cadastre.hadoop.write;

import io.cadastre.hadoop.store.Place;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.ChecksumFileSystem;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.IOUtils;
import org.apache.hadoop.security.AccessControlException;

/**
 * Writes a local file that is not in the namespace. The bytes go to a private directory beside it,
 * and a rename publishes them. If a rename would change who can reach the old file's name, as with
 * an ACL or a hard link, the finished copy is written into the old file instead.
 */
final class DiskWrite implements Write {
  private static final String PREFIX = ".cadastre-";

  private final FileSystem local;
  private final DiskSide side;
  private final Path path;
  private final List<Access> originals;

  /** The file behind the path's symbolic links. */
  private final java.nio.file.Path target;

  private final java.nio.file.Path staged;
  private final OutputStream bytes;

  static Write begin(FileSystem local, Path path, List<Access> originals) throws IOException {
    java.nio.file.Path file = DiskSide.onDisk(path);
    if (!Files.exists(file) || Files.isRegularFile(file)) {
      return new DiskWrite(local, path, originals);
    }
    // A device or a pipe has no contents to keep. Hadoop's create would change its mode.
    OutputStream device = Files.newOutputStream(file);
    return new Write() {
      @Override
      public OutputStream bytes() {
        return device;
      }

      @Override
      public void finish() throws IOException {
        device.close();
      }

      @Override
      public void discard(Exception cause) {
        IOUtils.closeStream(device);
      }
    };
  }

  private DiskWrite(FileSystem local, Path path, List<Access> originals) throws IOException {
    this.local = local;
    this.path = path;
    this.originals = originals;
    side = new DiskSide(local);
    target = Place.realPath(DiskSide.onDisk(path));
    boolean replaces = Files.exists(target);
    if (replaces && !Files.isWritable(target)) {
      throw new AccessControlException("Permission denied: " + path + " is not writable");
    } else if (!replaces && !local.mkdirs(path.getParent())) {
      throw new IOException("Cannot create the directory " + path.getParent());
    }
    java.nio.file.Path directory =
        replaces && !Files.isWritable(target.getParent())
            ? Files.createTempDirectory(PREFIX)
            : Files.createTempDirectory(target.getParent(), PREFIX);
    staged = directory.resolve(target.getFileName());
    try {
      bytes = local.create(DiskSide.inHadoop(staged), false);
    } catch (IOException | RuntimeException e) {
      cleanUp();
      throw e;
    }
  }

  @Override
  public OutputStream bytes() {
    return bytes;
  }

  @Override
  public void finish() throws IOException {
    boolean renamed;
    try {
      bytes.close();
      if (local instanceof ChecksumFileSystem) {
        // A file without a checksum is readable, and one with a wrong checksum is not.
        Files.deleteIfExists(checksumOf(path));
      }
      renamed = rename();
    } catch (IOException | RuntimeException e) {
      cleanUp();
      throw e;
    }
    if (!renamed) {
      overwrite();
    }
    try {
      if (local instanceof ChecksumFileSystem) {
        java.nio.file.Path checksum = checksumOf(DiskSide.inHadoop(staged));
        if (Files.exists(checksum) && Files.isWritable(checksumOf(path).getParent())) {
          Files.move(checksum, checksumOf(path));
        }
      }
    } finally {
      cleanUp();
    }
  }

  private java.nio.file.Path checksumOf(Path file) throws IOException {
    return DiskSide.onDisk(((ChecksumFileSystem) local).getChecksumFile(file));
  }

  /** Returns false if the old file has to be overwritten in place. */
  private boolean rename() throws IOException {
    Path copy = DiskSide.inHadoop(staged);
    List<Access> limits = new ArrayList<>(originals);
    Optional<Access> old = side.access(path);
    if (old.isPresent()) {
      DiskSide.adopt(staged, old.get());
      Access adopted = side.access(copy).get();
      if (old.get().hasAcl()
          || adopted.hasAcl()
          // Without nfs4_getfacl, an ACL can be invisible there.
          || DiskSide.isOnNfs4(target)
          || !adopted.owner.equals(old.get().owner)
          || !adopted.group.equals(old.get().group)
          || !Files.getAttribute(target, "unix:nlink").equals(1)) {
        return false;
      }
      limits.add(0, old.get());
    }
    if (!limits.isEmpty()) {
      side.limit(copy, 0, limits);
    }
    try {
      Files.move(staged, target, StandardCopyOption.ATOMIC_MOVE);
      return true;
    } catch (IOException e) {
      if (Files.isRegularFile(target)) {
        return false; // The file is a bind mount, or its directory is read-only.
      }
      throw e;
    }
  }

  private void overwrite() throws IOException {
    try {
      Optional<Access> old = originals.isEmpty() ? Optional.empty() : side.access(path);
      if (old.isPresent()) {
        int mode = old.get().mode;
        for (Access original : originals) {
          mode = original.limit(mode, old.get());
        }
        if (mode != old.get().mode) {
          side.setMode(path, mode);
        }
      }
      try (OutputStream out = Files.newOutputStream(target)) {
        Files.copy(staged, out);
      }
    } catch (IOException e) {
      throw new IOException(
          "Cannot overwrite " + path + ": " + e + ". The complete copy is in " + staged, e);
    }
  }

  @Override
  public void discard(Exception cause) {
    try {
      bytes.close();
    } catch (IOException | RuntimeException e) {
      cause.addSuppressed(e);
    }
    cleanUp();
  }

  private void cleanUp() {
    FileUtil.fullyDelete(staged.getParent().toFile());
  }
}
