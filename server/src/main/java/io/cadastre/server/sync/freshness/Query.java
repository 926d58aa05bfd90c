package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;

/**
 * What a read shows, and how fresh the caller wants it.
 *
 * @param uploads whether the keys that clients are uploading below the path are looked up
 * @param window of the path's own entries; only for the depth CHILDREN
 * @param maxEntries the sync stops after about this many entries, and the rest stays due. Only for
 *     a caller that checks the marks again
 * @param pattern selects what is shown below the path, whose depth is then ALL; null for
 *     everything. Its {@link PatternStep}s are checked and synced in place of this query
 */
public record Query(
    NamespacePath path,
    SyncDepth depth,
    SyncOptions options,
    boolean uploads,
    Window window,
    long maxEntries,
    PathPattern pattern) {
  public Query(
      NamespacePath path,
      SyncDepth depth,
      SyncOptions options,
      boolean uploads,
      Window window,
      long maxEntries) {
    this(path, depth, options, uploads, window, maxEntries, null);
  }

  public Query(NamespacePath path, SyncDepth depth, SyncOptions options) {
    this(path, depth, options, true);
  }

  public Query(NamespacePath path, SyncDepth depth, SyncOptions options, boolean uploads) {
    this(path, depth, options, uploads, Window.WHOLE, Long.MAX_VALUE);
  }

  public Query within(Window part) {
    return new Query(path, depth, options, uploads, part, maxEntries, pattern);
  }

  public Query limitedTo(long entries) {
    return new Query(path, depth, options, uploads, window, entries, pattern);
  }

  public Query withOptions(SyncOptions other) {
    return new Query(path, depth, other, uploads, window, maxEntries, pattern);
  }

  public Query matching(PathPattern selected) {
    return new Query(path, depth, options, uploads, window, maxEntries, selected);
  }
}
