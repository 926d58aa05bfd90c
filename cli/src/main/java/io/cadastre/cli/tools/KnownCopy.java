package io.cadastre.cli.tools;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.PendingFile;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.backup.RepositoryIdentity;
import io.cadastre.journal.snapshot.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Remembers on this host the identity of a copy in a directory, because the empty mount point of
 * that directory looks like a new copy. A store has no mount point, and needs no such memory.
 */
final class KnownCopy {
  private static final String WRITER = "copy";

  private final RepositoryFiles copy;
  private final Path file;

  KnownCopy(RepositoryFiles copy, Path stateDirectory) {
    this.copy = copy;
    String name = Sha256.of(copy.place("").getBytes(StandardCharsets.UTF_8));
    this.file = stateDirectory.resolve("copies").resolve(name);
  }

  /** Fails if earlier runs have written to another directory at this path. */
  void require() {
    if (copy.directory().isEmpty() || !Files.exists(file)) {
      return;
    }
    try {
      Optional<RepositoryIdentity> found = RepositoryIdentity.read(copy, WRITER);
      if (!isRemembered(found.map(RepositoryIdentity::id).orElse(""))) {
        throw MetadataException.invalid(
            "--to",
            copy.place("")
                + " is not the copy of the earlier runs: "
                + RepositoryIdentity.mismatch(copy, WRITER, found)
                + ". Check that its file system is mounted. To start a new copy there, run this"
                + " command once with --init");
      }
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.UNAVAILABLE, "The copy cannot be identified: " + IoErrors.text(e), e);
    }
  }

  private boolean isRemembered(String id) throws IOException {
    return Files.exists(file) && Files.readString(file).equals(id);
  }

  /** Returns a warning if the identity cannot be saved. */
  Optional<String> remember() {
    if (copy.directory().isEmpty()) {
      return Optional.empty();
    }
    try {
      String id = RepositoryIdentity.ensure(copy, WRITER).id();
      if (!isRemembered(id)) {
        Files.createDirectories(file.getParent());
        try (PendingFile pending = PendingFile.beside(file, PendingFile.LOGGED)) {
          pending.write(id.getBytes(StandardCharsets.UTF_8)).publish();
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          "A later run cannot notice that the copy is unmounted, because its identity was not saved: "
              + IoErrors.text(e)
              + ". Set XDG_STATE_HOME to a writable directory that persists");
    }
  }
}
