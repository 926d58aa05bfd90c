package io.cadastre.cli.base;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import java.util.Optional;

/** What is at a path. */
public final class PathKind {
  private PathKind() {}

  /** Empty if nothing is there. */
  public static Optional<InodeKind> at(MetadataClient client, NamespacePath path) {
    return status(client, path).map(FileStatus::getKind);
  }

  /** Empty if nothing is there. */
  public static Optional<FileStatus> status(MetadataClient client, NamespacePath path) {
    try {
      return Optional.of(client.getStatus(path.toString()).value());
    } catch (MetadataException e) {
      if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.NOT_A_DIRECTORY) {
        return Optional.empty();
      }
      throw e;
    }
  }

  public static boolean isDirectory(MetadataClient client, NamespacePath path) {
    return at(client, path).filter(InodeKind.DIRECTORY::equals).isPresent();
  }
}
