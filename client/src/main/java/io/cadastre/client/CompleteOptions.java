package io.cadastre.client;

import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Options for completing a file.
 *
 * @param size the size in bytes, outside mounts. On a mount, the size comes from the store
 * @param inodeId the id of the inode that must be at the path; 0 accepts any inode
 * @param overwrite create or replace the entry, and missing parents, from the object that is in the
 *     store now. Only in an object store. Cannot be combined with {@code size} or {@code inodeId}.
 * @param mode with {@code overwrite}: the POSIX permission bits of the new entry. If empty, a
 *     replaced file keeps its owner, group and mode
 */
public record CompleteOptions(
    OptionalLong size, long inodeId, boolean overwrite, OptionalInt mode) {
  public static final CompleteOptions DEFAULT =
      new CompleteOptions(OptionalLong.empty(), 0, false, OptionalInt.empty());

  public CompleteOptions withSize(long newSize) {
    return new CompleteOptions(OptionalLong.of(newSize), inodeId, overwrite, mode);
  }

  public CompleteOptions withInodeId(long newInodeId) {
    return new CompleteOptions(size, newInodeId, overwrite, mode);
  }

  /** Returns options that finish an upload which began with {@link FileOptions#overwrite}. */
  public CompleteOptions withOverwrite(boolean newOverwrite) {
    return new CompleteOptions(size, inodeId, newOverwrite, mode);
  }

  /** Returns options that set the mode of an overwritten file. */
  public CompleteOptions withMode(int newMode) {
    return new CompleteOptions(size, inodeId, overwrite, OptionalInt.of(newMode));
  }
}
