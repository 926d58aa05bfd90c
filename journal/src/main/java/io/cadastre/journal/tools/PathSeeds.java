package io.cadastre.journal.tools;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.backup.BackupRows;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rows of a backup from which a pass over the log starts: those along a path, and those that
 * earlier passes have requested. Used by one thread.
 */
final class PathSeeds {
  private final BackupRows backup;
  private final NamespacePath path;

  /** The name at each depth of the path; that of the root is empty. */
  private final List<ByteString> names = new ArrayList<>(List.of(ByteString.EMPTY));

  private final Map<Edge, Optional<byte[]>> rows = new HashMap<>();
  private final Map<Long, Optional<Edge>> places = new HashMap<>();
  private final List<OpenIntent> intents = new ArrayList<>();
  private final Set<Edge> requestedRows = new HashSet<>();
  private final Set<Long> requestedPlaces = new HashSet<>();

  PathSeeds(BackupRows backup, NamespacePath path) {
    this.backup = backup;
    this.path = path;
    for (int i = 0; i < path.depth(); i++) {
      names.add(ByteString.copyFromUtf8(path.component(i)));
    }
    backup.scan(Family.INTENTS, (key, value) -> intents.add(intent(value)));
    requestRow(Edge.ROOT);
    load();
  }

  private static OpenIntent intent(byte[] value) {
    try {
      return OpenIntent.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new MetadataException(ErrorCode.CORRUPT, "A backup holds a malformed intent", e);
    }
  }

  NamespacePath path() {
    return path;
  }

  ByteString name(int depth) {
    return names.get(depth);
  }

  /** The inode row at each edge that was looked up; empty if there was none. */
  Map<Edge, Optional<byte[]>> rows() {
    return rows;
  }

  /** The edge of each directory id that was looked up; empty if there was no such directory. */
  Map<Long, Optional<Edge>> places() {
    return places;
  }

  /** The intents that were open. */
  List<OpenIntent> intents() {
    return intents;
  }

  /** The edges below this inode through which the path can continue. A name may occur twice. */
  List<Edge> edgesBelow(Edge edge, byte[] row) {
    List<Edge> below = new ArrayList<>();
    for (int depth = 0; InodeRow.isDirectory(row) && depth < path.depth(); depth++) {
      if (names.get(depth).equals(edge.name())) {
        below.add(new Edge(InodeRow.id(row), names.get(depth + 1)));
      }
    }
    return below;
  }

  void requestRow(Edge edge) {
    if (!rows.containsKey(edge)) {
      requestedRows.add(edge);
    }
  }

  void requestPlace(long directoryId) {
    if (!places.containsKey(directoryId)) {
      requestedPlaces.add(directoryId);
    }
  }

  boolean hasRequests() {
    return !requestedRows.isEmpty() || !requestedPlaces.isEmpty();
  }

  /** Reads what was requested, with the rows below it and the directories above it. */
  void load() {
    while (!requestedRows.isEmpty()) {
      List<byte[]> keys = requestedRows.stream().map(Edge::key).toList();
      requestedRows.forEach(edge -> rows.put(edge, Optional.empty()));
      requestedRows.clear();
      backup.find(
          Family.CHILDREN,
          keys,
          (key, row) -> {
            Edge edge = Edge.ofKey(key);
            rows.put(edge, Optional.of(row));
            edgesBelow(edge, row).forEach(this::requestRow);
          });
    }
    while (!requestedPlaces.isEmpty()) {
      List<byte[]> keys = requestedPlaces.stream().map(KeyLayout::id).toList();
      requestedPlaces.forEach(id -> places.put(id, Optional.empty()));
      requestedPlaces.clear();
      backup.find(
          Family.DIRECTORIES,
          keys,
          (key, value) -> {
            DirectoryRow row = DirectoryRow.decode(value);
            Edge edge = new Edge(row.parentId(), ByteString.copyFrom(row.name()));
            places.put(KeyLayout.idOf(key), Optional.of(edge));
            if (row.parentId() > InodeRow.ROOT_ID) {
              requestPlace(row.parentId());
            }
          });
    }
  }
}
