package io.cadastre.hadoop.write;

import io.cadastre.hadoop.http.Refusal;
import io.cadastre.hadoop.store.Stores;
import java.io.BufferedOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.hdfs.DFSOutputStream;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/**
 * Writes a new file in HDFS or on a disk. Its incomplete entry keeps readers away until it is
 * closed. If another writer replaces it meanwhile, the store unlinks it, and the cluster refuses to
 * complete it.
 *
 * <p>A failed writer deletes its file only if the store still has the same inode there. If that is
 * unknown, the file stays incomplete.
 */
final class FileWrite implements Write {
  private final Announced file;
  private final FileSystem store;
  private final FSDataOutputStream bytes;
  private final Optional<Object> identity;
  private final long modifiedMillis;
  private boolean kept;

  FileWrite(Announced file, FileSystem store, Path place, NewFile.Wish wish) throws IOException {
    this.file = file;
    this.store = store;
    modifiedMillis = wish.modifiedMillis;
    // Hadoop passes 1 for a caller who says nothing, and statuses say 1: neither asks for one copy.
    short replication =
        wish.replication > 1 ? wish.replication : store.getDefaultReplication(place);
    // Never overwrites: what is there under this name is another writer's.
    Optional<java.nio.file.Path> local = Stores.onDisk(place);
    bytes =
        local.isPresent() && file.inheritsAcl()
            ? createInheriting(local.get(), wish.mode.getUnmasked())
            : store.create(
                place,
                wish.mode,
                wish.flags,
                wish.bufferSize,
                replication,
                wish.blockSize,
                wish.progress,
                wish.checksums);
    identity = FileIdentity.ofNew(store, place, bytes);
  }

  /** Hadoop's local file system sets the mode of a new file, which overrides a default ACL. */
  private static FSDataOutputStream createInheriting(java.nio.file.Path file, FsPermission mode)
      throws IOException {
    try {
      FileChannel channel =
          FileChannel.open(
              file,
              EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
              PosixFilePermissions.asFileAttribute(DiskSide.permissions(mode)));
      return new FSDataOutputStream(
          new BufferedOutputStream(Channels.newOutputStream(channel)), null) {
        @Override
        public void hsync() throws IOException {
          flush();
          channel.force(true);
        }
      };
    } catch (java.nio.file.FileAlreadyExistsException e) {
      throw (IOException) new FileAlreadyExistsException("File exists: " + file).initCause(e);
    }
  }

  @Override
  public OutputStream bytes() {
    return bytes;
  }

  @Override
  public void keep() {
    kept = true;
  }

  @Override
  public void finish() throws IOException {
    Path place = Stores.path(file.storeUri());
    try {
      bytes.close();
    } catch (IOException | RuntimeException e) {
      cleanUp(e);
      throw e;
    }
    try {
      // Before the entry is complete, so that a feed reports one version of the file.
      if (modifiedMillis > 0 && identity.equals(FileIdentity.of(store, place))) {
        store.setTimes(place, modifiedMillis, -1);
      }
    } catch (IOException e) {
      // MovedAttributes tries again, and reports a failure.
    }
    try {
      file.complete();
    } catch (Refusal e) {
      if (e.is("INODE_CHANGED") || e.is("NOT_FOUND")) {
        throw new IOException(
            file.path() + " was replaced, renamed or deleted while it was open for writing", e);
      }
      throw e;
    }
  }

  @Override
  public void discard(Exception cause) {
    try {
      bytes.close();
    } catch (IOException | RuntimeException e) {
      cause.addSuppressed(e);
    }
    cleanUp(cause);
  }

  /**
   * Deletes the store's file only if this write created it. Another program may have replaced it,
   * which in HDFS is what makes a write fail. In doubt, the file stays and remains incomplete.
   */
  private void cleanUp(Exception cause) {
    Path place = Stores.path(file.storeUri());
    try {
      Optional<Object> current = FileIdentity.of(store, place);
      if (!identity.isPresent() || !current.isPresent()) {
        cause.addSuppressed(new IOException(place + " was kept, because its writer is unknown"));
      } else if (!identity.equals(current)) {
        file.yieldToStore(cause);
      } else if (kept) {
        cause.addSuppressed(new IOException(place + " was kept, because it has synced bytes"));
      } else {
        file.delete(cause);
      }
    } catch (FileNotFoundException | NoSuchFileException e) {
      file.forget(cause);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /**
   * The inode of a file in HDFS or on a disk, which distinguishes it from a later file of the same
   * name. HDFS's classes are loaded only for a path in HDFS, because an engine may lack them.
   */
  private static final class FileIdentity {
    private FileIdentity() {}

    /** The identity of a file that has just been created; empty if it cannot be determined. */
    static Optional<Object> ofNew(FileSystem store, Path place, FSDataOutputStream created) {
      OutputStream stream = created.getWrappedStream();
      if (Stores.isInHdfs(place) && stream instanceof DFSOutputStream) {
        // Saves a request to the NameNode.
        return Optional.of(((DFSOutputStream) stream).getFileId());
      }
      try {
        return of(store, place);
      } catch (IOException e) {
        return Optional.empty();
      }
    }

    /** The identity of the file that is at this path now; empty if the store reports none. */
    static Optional<Object> of(FileSystem store, Path place) throws IOException {
      Optional<java.nio.file.Path> local = Stores.onDisk(place);
      if (local.isPresent()) {
        return Optional.ofNullable(
            Files.readAttributes(local.get(), BasicFileAttributes.class).fileKey());
      }
      FileStatus status = store.getFileStatus(place);
      return Stores.isInHdfs(place) && status instanceof HdfsFileStatus
          ? Optional.of(((HdfsFileStatus) status).getFileId())
          : Optional.empty();
    }
  }
}
