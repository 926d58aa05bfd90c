package io.cadastre.server.cache;

import io.cadastre.core.inode.InodeAccess;
import java.util.Objects;

/**
 * What resolving a path needs to know of a directory: where to go on, and who may. Nothing that
 * changes with the directory's children (times, counts) is kept here, so that creating a file does
 * not invalidate its parent.
 *
 * @param id inode id of the directory
 * @param access should be {@link InodeAccess#interned}
 * @param readIndex state index of the view at which this was read from the store
 */
public record DirectoryEntry(long id, InodeAccess access, long readIndex) {
  public DirectoryEntry {
    Objects.requireNonNull(access, "access");
  }
}
