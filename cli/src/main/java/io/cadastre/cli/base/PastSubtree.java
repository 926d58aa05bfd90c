package io.cadastre.cli.base;

import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.RestoreSource;
import io.cadastre.core.api.proto.RestoredEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A subtree as it was at a restore point, read from a backup repository. For one thread. */
public interface PastSubtree extends AutoCloseable {
  /**
   * @param path relative to the top: empty for the top, else with a leading slash
   * @param status as a listing would have shown it
   */
  record Entry(String path, RestoredEntry restored, Supplier<FileStatus> status) {}

  /** The entries depth first, with the names of each directory ascending. */
  interface Walk extends AutoCloseable {
    /** Empty at the end. */
    Optional<Entry> next();

    /** Whether the top is a mount point or inside a mount. */
    boolean isInMount();

    @Override
    void close();
  }

  /** The cluster, state index and path; known before {@link #load}. */
  RestoreSource source();

  /** The cluster time of the restore point. */
  long millis();

  /** The backup and the part of the archived log that lead to the restore point. */
  BackupTools.Report origin();

  /**
   * Rebuilds the state below a scratch directory, or reuses the one that an earlier command left.
   *
   * @return the directory that holds it
   */
  Path load(Path scratch);

  /**
   * Starts a walk of the loaded state.
   *
   * @param after the names that lead from the top to the entry after which it starts; empty to
   *     start with the top
   * @throws io.cadastre.core.error.MetadataException NOT_FOUND if the path did not exist
   */
  Walk walk(Optional<List<String>> after);

  /** Deletes the loaded state. */
  void discard();

  @Override
  void close();
}
