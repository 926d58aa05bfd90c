package io.cadastre.server.sync.freshness;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;

/**
 * What a read shows, and how fresh the caller wants it.
 *
 * @param uploads whether the keys that clients are uploading below the path are looked up
 */
public record Query(NamespacePath path, SyncDepth depth, SyncOptions options, boolean uploads) {
  public Query(NamespacePath path, SyncDepth depth, SyncOptions options) {
    this(path, depth, options, true);
  }
}
