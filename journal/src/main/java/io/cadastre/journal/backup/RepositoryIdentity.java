package io.cadastre.journal.backup;

import io.cadastre.core.repository.RepositoryFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.UUID;

/**
 * Tells a repository from an empty mount point, and from another directory in its place. Each
 * writer has its own file {@code .cadastre-WRITER} in the root, because the clusters that share a
 * repository may run as different users. The writer remembers the id outside the repository.
 *
 * @param predecessor the id of the repository that an operator has replaced by this one; may be
 *     empty
 */
public record RepositoryIdentity(String id, String predecessor) {
  /** Empty if the repository has no identity for this writer. */
  public static Optional<RepositoryIdentity> read(RepositoryFiles files, String writer)
      throws IOException {
    try {
      String[] lines = new String(files.read(file(writer)), StandardCharsets.UTF_8).split("\n", -1);
      return Repository.isFolder(lines[0]) && lines.length > 1
          ? Optional.of(new RepositoryIdentity(lines[0], lines[1]))
          : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Returns the repository's identity, and first creates one if it has none. */
  public static RepositoryIdentity ensure(RepositoryFiles files, String writer) throws IOException {
    if (read(files, writer).isEmpty()
        && !files.create(file(writer), random(""))
        && read(files, writer).isEmpty()) {
      renew(files, writer, "");
    }
    return read(files, writer)
        .orElseThrow(() -> new IOException(files.place(file(writer)) + " cannot be read back"));
  }

  /** Gives the repository a new identity. */
  public static void renew(RepositoryFiles files, String writer, String predecessor)
      throws IOException {
    files.repair(file(writer), random(predecessor));
  }

  /** Says how the place differs from the repository that the writer remembers. */
  public static String mismatch(
      RepositoryFiles files, String writer, Optional<RepositoryIdentity> found) {
    return files.place(file(writer))
        + (found.isEmpty() ? " is missing or damaged" : " identifies another repository");
  }

  private static String file(String writer) {
    return ".cadastre-" + writer;
  }

  private static byte[] random(String predecessor) {
    return (UUID.randomUUID() + "\n" + predecessor + "\n").getBytes(StandardCharsets.UTF_8);
  }
}
