package io.cadastre.client;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import java.nio.file.Path;

/**
 * Finds the contents of the namespace's files on this machine. Masters hold only metadata, so
 * clients read and write contents directly in the store. For a store that is not a file system of
 * this machine, use the store's own client.
 */
public final class StoreFiles {
  private static final String SCHEME = "file://";

  private StoreFiles() {}

  /**
   * Returns the local path of a complete file's contents.
   *
   * @throws MetadataException if the entry is not a complete file, or its contents are not local
   */
  public static Path readable(String path, FileStatus status) {
    if (status.getKind() != InodeKind.FILE) {
      throw new MetadataException(ErrorCode.NOT_A_FILE, path + " is not a file");
    }
    if (status.getIncomplete()) {
      throw new MetadataException(
          ErrorCode.FILE_STATE, path + " is not complete: its writer has not finished");
    }
    return at(path, status.getStoreUri());
  }

  /**
   * Returns the local path at which a file's contents are read or written.
   *
   * @param storeUri as returned by the master; it is taken literally, like all of Cadastre's paths
   * @throws MetadataException if the URI is not in a file system of this machine
   */
  public static Path at(String path, String storeUri) {
    if (storeUri.isEmpty()) {
      throw new MetadataException(
          ErrorCode.UNSUPPORTED, path + " is not under a mount, so no store holds its data");
    }
    if (!storeUri.startsWith(SCHEME)) {
      throw new MetadataException(
          ErrorCode.UNSUPPORTED,
          "The data of "
              + path
              + " is at "
              + storeUri
              + ", which is not a local file; use that store's own client");
    }
    return Path.of(storeUri.substring(SCHEME.length()));
  }
}
