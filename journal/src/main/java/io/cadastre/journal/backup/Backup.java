package io.cadastre.journal.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.repository.RepositoryFiles;

/**
 * A backup that is in a repository.
 *
 * @param folder its cluster's, with a slash at the end; empty if the repository is only that
 * @param clusterId empty if only the manifest would say it, and that cannot be read
 * @param manifest null if it cannot be read
 * @param problem why it cannot be restored; empty if nothing is known to be wrong
 */
public record Backup(
    String folder, String clusterId, String id, Manifest manifest, State state, String problem) {
  /** What can be said without reading all of it. */
  public enum State {
    /** A majority of the members had the same state. */
    CONFIRMED,
    /** Has all its files; the state of one master. */
    UNCONFIRMED,
    /** Files of it are missing or damaged. */
    BROKEN,
    /** Made by a later release than this one. */
    NEWER,
    /** The request for its manifest failed, so nothing is known about it. */
    UNREADABLE
  }

  static Backup whole(String folder, Manifest manifest) {
    State state = manifest.confirmedBy().isEmpty() ? State.UNCONFIRMED : State.CONFIRMED;
    return new Backup(folder, manifest.source().clusterId(), manifest.id(), manifest, state, "");
  }

  Backup but(State other, String why) {
    return new Backup(folder, clusterId, id, manifest, other, why);
  }

  /** Whether nothing is known that keeps it from being restored. */
  public boolean isWhole() {
    return state == State.CONFIRMED || state == State.UNCONFIRMED;
  }

  /** The same backup without its list of chunks, which is nearly all of a manifest's size. */
  Backup summary() {
    return manifest == null
        ? this
        : new Backup(folder, clusterId, id, manifest.withoutChunks(), state, problem);
  }

  /**
   * For decisions that depend on this backup.
   *
   * @throws MetadataException UNAVAILABLE if its manifest could not be read
   */
  public void requireReadable() {
    if (state == State.UNREADABLE) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "Backup "
                  + id
                  + " cannot be checked: "
                  + problem
                  + ". Try again when the file can be read")
          .with("backup", id);
    }
  }

  /** Says what is wrong with one of its chunks. */
  String damage(RepositoryFiles files, Manifest.Chunk chunk, String what) {
    return files.place(chunkFile(chunk))
        + " "
        + what
        + "; it holds "
        + chunk.rows()
        + " rows of "
        + chunk.family().storedName();
  }

  /** Identifies it within its repository. */
  String key() {
    return folder + id;
  }

  static String directory(String folder, String id) {
    return folder + Repository.BACKUPS + "/" + id;
  }

  String chunkFile(Manifest.Chunk chunk) {
    return file(chunk.id());
  }

  /** The path of one of its chunks or chunk lists. */
  String file(String hash) {
    return ChunkFiles.path(folder, manifest.format(), hash);
  }
}
