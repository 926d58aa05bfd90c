package io.cadastre.hadoop;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DFSOutputStream;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;

/**
 * The inode of a file in HDFS or on a disk, which distinguishes it from a later file of the same
 * name. HDFS's classes are loaded only for a path in HDFS, because an engine may lack them.
 */
final class FileIdentity {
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
