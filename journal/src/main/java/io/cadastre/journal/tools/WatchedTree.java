package io.cadastre.journal.tools;

import io.cadastre.core.inode.InodeRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The small part of the namespace that one pass over the log keeps current: the edges through which
 * a path can lead, and the places of some directories. If it is asked for anything else, it
 * requests that from {@link PathSeeds}, and its answers are invalid for the rest of the pass. Used
 * by one thread.
 */
final class WatchedTree {
  /** About 10 MB. An older directory costs another pass if a rename refers to it. */
  static final int MAX_RECENT_DIRECTORIES = 50_000;

  private final PathSeeds seeds;
  private final Map<Edge, Optional<byte[]>> rows;
  private final Map<Long, Optional<Edge>> places;
  private final Map<Long, Edge> recentPlaces = new LinkedHashMap<>(16, 0.75f, true);
  private List<byte[]> chain;

  WatchedTree(PathSeeds seeds) {
    this.seeds = seeds;
    this.rows = new HashMap<>(seeds.rows());
    this.places = new HashMap<>(seeds.places());
    resolve();
  }

  /** The rows of the root and of each component of the path that exists. Never modified. */
  List<byte[]> chain() {
    return chain;
  }

  /** A new inode. Returns whether the edge is watched, as do the other changes. */
  boolean create(Edge edge, byte[] row) {
    if (rows.containsKey(edge)) {
      seeds.edgesBelow(edge, row).forEach(below -> rows.put(below, Optional.empty()));
    }
    return put(edge, row);
  }

  /** An inode that may have entries, or a new row of the inode that is there. */
  boolean put(Edge edge, byte[] row) {
    if (InodeRow.isDirectory(row) && places.replace(InodeRow.id(row), Optional.of(edge)) == null) {
      recentPlaces.put(InodeRow.id(row), edge);
      if (recentPlaces.size() > MAX_RECENT_DIRECTORIES) {
        recentPlaces.remove(recentPlaces.keySet().iterator().next());
      }
    }
    return set(edge, Optional.of(row));
  }

  /** The inode is renamed. The edges below it stay watched, because it may return. */
  boolean unlink(Edge edge) {
    return set(edge, Optional.empty());
  }

  boolean delete(Edge edge) {
    forgetBelow(edge, rows.getOrDefault(edge, Optional.empty()));
    return unlink(edge);
  }

  private void forgetBelow(Edge edge, Optional<byte[]> row) {
    for (Edge below : row.map(found -> seeds.edgesBelow(edge, found)).orElse(List.of())) {
      forgetBelow(below, rows.getOrDefault(below, Optional.empty()));
      rows.remove(below);
    }
  }

  private boolean set(Edge edge, Optional<byte[]> row) {
    boolean isWatched = rows.replace(edge, row) != null;
    if (isWatched) {
      resolve();
    }
    return isWatched;
  }

  private void resolve() {
    chain = new ArrayList<>();
    long parentId = InodeRow.ROOT_PARENT_ID;
    for (int depth = 0; depth <= seeds.path().depth(); depth++) {
      Edge edge = new Edge(parentId, seeds.name(depth));
      if (!rows.containsKey(edge)) {
        seeds.requestRow(edge);
        return;
      }
      Optional<byte[]> row = rows.get(edge);
      row.ifPresent(chain::add);
      if (row.filter(InodeRow::isDirectory).isEmpty()) {
        return;
      }
      parentId = InodeRow.id(row.get());
    }
  }

  /** The current path of an edge; it starts with "?" if a directory above it is unknown. */
  String pathOf(Edge edge) {
    StringBuilder below = new StringBuilder();
    for (Edge at = edge; at != null; at = place(at.parentId())) {
      below.insert(0, "/" + at.name().toStringUtf8());
      for (int depth = 0; depth < chain.size(); depth++) {
        if (InodeRow.id(chain.get(depth)) == at.parentId()) {
          return (depth == 0 ? "" : seeds.path().ancestor(depth).toString()) + below;
        }
      }
    }
    return "?" + below;
  }

  /** Null if unknown. */
  private Edge place(long directoryId) {
    Edge edge =
        places.getOrDefault(directoryId, Optional.empty()).orElse(recentPlaces.get(directoryId));
    if (edge == null) {
      seeds.requestPlace(directoryId);
    }
    return edge;
  }
}
