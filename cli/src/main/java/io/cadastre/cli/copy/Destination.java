package io.cadastre.cli.copy;

import io.cadastre.cli.base.PathKind;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A destination in the namespace, looked up once. As with mv(1) and cp(1), an existing directory
 * receives the sources under their own names, and any other path is the new path itself.
 */
final class Destination {
  private static final String LOCAL_STORE = "file://";

  private final CopyEnd end;
  private final Optional<FileStatus> status;

  Destination(MetadataClient client, CopyEnd end) {
    this.end = end;
    this.status = PathKind.status(client, end.path());
  }

  private boolean is(InodeKind kind) {
    return status.filter(found -> found.getKind() == kind).isPresent();
  }

  /**
   * The path that a source gets.
   *
   * @param needsDirectory whether it cannot be the path itself: there are other sources, or the
   *     path ends with a slash and the source is not a directory
   * @throws MetadataException NOT_A_DIRECTORY if it needs a directory and there is none
   */
  NamespacePath of(String name, BooleanSupplier needsDirectory) {
    if (is(InodeKind.DIRECTORY)) {
      return end.path().child(name);
    }
    if (needsDirectory.getAsBoolean()) {
      refuseLinkToDirectory();
      throw new MetadataException(ErrorCode.NOT_A_DIRECTORY, "Not a directory: " + end.text());
    }
    return end.path();
  }

  /** Where that path is on this machine; empty if the destination is new, or in another store. */
  Optional<Path> fileOf(String name) {
    return file().map(file -> is(InodeKind.DIRECTORY) ? file.resolve(name) : file);
  }

  private Optional<Path> file() {
    return status
        .map(FileStatus::getStoreUri)
        .filter(uri -> uri.startsWith(LOCAL_STORE))
        .map(uri -> Path.of(uri.substring(LOCAL_STORE.length())));
  }

  boolean isLinkToDirectory() {
    return is(InodeKind.SYMLINK) && file().filter(Files::isDirectory).isPresent();
  }

  /** The user expects the sources to go into the directory, and not to replace the link. */
  void refuseLinkToDirectory() {
    if (isLinkToDirectory()) {
      throw new MetadataException(
          ErrorCode.NOT_A_DIRECTORY,
          end.path()
              + " is a symbolic link to a directory, and paths do not follow links; name the"
              + " directory itself");
    }
  }
}
