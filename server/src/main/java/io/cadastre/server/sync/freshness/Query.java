package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;

/**
 * What a read shows, and how fresh the caller wants it.
 *
 * @param uploads whether the keys that clients are uploading below the path are looked up
 * @param window of the path's own entries; only for the depth CHILDREN
 * @param maxEntries the sync stops after about this many entries, and the rest stays due. Only for
 *     a caller that checks the marks again
 */
public record Query(
    NamespacePath path,
    SyncDepth depth,
    SyncOptions options,
    boolean uploads,
    Window window,
    long maxEntries) {
  public Query(NamespacePath path, SyncDepth depth, SyncOptions options) {
    this(path, depth, options, true);
  }

  public Query(NamespacePath path, SyncDepth depth, SyncOptions options, boolean uploads) {
    this(path, depth, options, uploads, Window.WHOLE, Long.MAX_VALUE);
  }

  public Query within(Window part) {
    return new Query(path, depth, options, uploads, part, maxEntries);
  }

  public Query limitedTo(long entries) {
    return new Query(path, depth, options, uploads, window, entries);
  }

  public Query withOptions(SyncOptions other) {
    return new Query(path, depth, other, uploads, window, maxEntries);
  }
}
