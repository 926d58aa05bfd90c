package io.cadastre.cli.fs;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.shell.ShellWords;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Replaces a file with a copy. The copy is written under a temporary name in the same directory, so
 * the old file remains until the new one is complete.
 */
final class Replacement {
  /** Failures after which the copy may be the only file left, or may still get its name. */
  private static final Set<ExitCodes> IN_DOUBT =
      EnumSet.of(ExitCodes.UNKNOWN, ExitCodes.PARTIAL, ExitCodes.INTERNAL);

  private final FileCopy copy;
  private final String arriving = ".arriving-" + UUID.randomUUID();

  Replacement(FileCopy copy) {
    this.copy = copy;
  }

  /** Returns the number of bytes. */
  long onThisMachine(FileChannel from, Path file) {
    if (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file)) {
      throw CliFailure.usage(
          file
              + " is a device, pipe or socket, which -f would remove; redirect `fs cat` to it instead");
    }
    Path beside = file.resolveSibling(arriving);
    long bytes = copy.replacing(file.getFileName().toString()).toThisMachine(from, beside);
    try {
      Files.move(beside, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
      return bytes;
    } catch (IOException e) {
      throw CliFailure.ofFile(
          "The copy remains at " + beside + ", because it cannot replace " + file, e);
    }
  }

  /** Returns the number of bytes. */
  long inNamespace(MetadataClient client, FileChannel from, NamespacePath path, boolean parents) {
    NamespacePath beside = path.parent().child(arriving);
    FileCopy.Stored stored = copy.replacing(path.name()).toStore(client, from, beside, parents);
    try {
      client.rename(beside.toString(), path.toString(), true);
      return stored.bytes();
    } catch (MetadataException e) {
      if (!IN_DOUBT.contains(ExitCodes.of(e.code()))) {
        remove(client, beside, stored.inodeId(), e);
        throw e;
      }
      // The rename may still take effect. A delete would race with it, and the source may be a
      // pipe that cannot be read again.
      String rename =
          ShellWords.join(
              List.of(
                  "cadastre",
                  "fs",
                  "mv",
                  "--literal",
                  "--overwrite",
                  beside.toString(),
                  path.toString()));
      throw e.with("hint", "if the copy still has its temporary name, run: " + rename);
    }
  }

  /** Removes the copy after a rename that certainly failed. */
  private static void remove(
      MetadataClient client, NamespacePath beside, long inodeId, MetadataException why) {
    try {
      client.delete(beside.toString(), DeleteOptions.DEFAULT.withInodeId(inodeId));
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.NOT_FOUND) {
        why.with("copy", beside);
      }
    }
  }
}
