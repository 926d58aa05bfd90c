package io.cadastre.server.state.cache;

import java.util.Objects;

/**
 * What path resolution needs to know about a directory: its id, and who may traverse it. It holds
 * nothing that changes with the directory's children, such as times or counts, so creating a file
 * does not invalidate its parent.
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
