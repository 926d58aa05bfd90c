package io.cadastre.hadoop.write;

import org.apache.hadoop.fs.permission.FsPermission;

/**
 * The default permission of a directory, for a {@code mkdirs} that only precedes the caller's own
 * files. In a bucket, such a directory keeps no marker beside them.
 */
public final class ForFiles extends FsPermission {
  private static final long serialVersionUID = 1;

  public ForFiles() {
    super(FsPermission.getDirDefault());
  }
}
