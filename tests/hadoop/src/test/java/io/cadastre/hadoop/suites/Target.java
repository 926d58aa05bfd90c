package io.cadastre.hadoop.suites;

import org.apache.hadoop.fs.AbstractFileSystem;
import org.apache.hadoop.fs.FileContext;
import org.apache.hadoop.fs.FileSystem;

/**
 * The clients on which a suite runs.
 *
 * @param directory the path below which the tests write
 */
record Target(FileSystem files, AbstractFileSystem context, String directory) {
  /** The most paths that s3a deletes in one request, by default. */
  private static final int S3A_BULK_DELETE_SIZE = 250;

  /** The tests of the root delete everything, so they must never run on this host's own root. */
  boolean isHostDisk() {
    return files.getUri().getScheme().equals("file");
  }

  int bulkDeleteSize() {
    return files.getUri().getScheme().equals("s3a") ? S3A_BULK_DELETE_SIZE : 1;
  }

  /** Tests change the working directory. */
  FileSystem resetFiles() {
    files.setWorkingDirectory(files.getHomeDirectory());
    return files;
  }

  FileContext resetContext() {
    return FileContext.getFileContext(context, files.getConf());
  }
}
