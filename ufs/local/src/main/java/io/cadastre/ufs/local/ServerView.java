package io.cadastre.ufs.local;

import io.cadastre.core.file.Libc;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Makes the client of a network file system ask its server. An NFS client answers from its cache
 * for up to a minute (nfs(5), "Attribute caching"). It trusts the names in a directory, also the
 * absent ones, until it sees that the directory's attributes have changed. So a path is current
 * only after the attributes of each of its components were fetched, from the top down.
 */
final class ServerView {
  private ServerView() {}

  /** The next lookup of this path, and its next attributes, are those of the server. */
  static void refresh(Path path) {
    Path absolute = path.toAbsolutePath();
    Path above = absolute.getRoot();
    for (int i = 0; i < absolute.getNameCount() - 1; i++) {
      above = above.resolve(absolute.getName(i));
      if (!Libc.fetchAttributes(above, true)) {
        // The caller's own lookup reports why.
        return;
      }
    }
    Libc.fetchAttributes(absolute, false);
  }

  /**
   * The attributes of an entry whose directory is current.
   *
   * @param diskDevice see {@link HostDisks#device}
   */
  static FileAttributes attributes(Path entry, long diskDevice) throws IOException {
    FileAttributes cached = diskDevice == HostDisks.NO_DEVICE ? null : FileAttributes.of(entry);
    if (cached != null && cached.device() == diskDevice) {
      return cached;
    }
    Libc.fetchAttributes(entry, false);
    return FileAttributes.of(entry);
  }
}
