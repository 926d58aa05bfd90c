package io.cadastre.journal.tools;

import io.cadastre.core.api.proto.MountOption;
import io.cadastre.core.api.proto.PathPolicy;
import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.api.proto.RestoredMount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.HiddenRows;
import io.cadastre.journal.apply.Tables;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreOption;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.RowReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a subtree of an inode store depth first, with the names of each directory ascending. Uses
 * one cursor, and memory in proportion to the depth. For one thread.
 */
public final class SubtreeWalk implements AutoCloseable {
  /** About 5,000 entries. They are restored in one operation with their directory. */
  private static final int MAX_HIDDEN_BYTES = 256 << 10;

  /**
   * @param path relative to the top: empty for the top, else with a leading slash. It is text
   *     because renames can make a path longer than a {@link NamespacePath} may be.
   */
  public record Entry(String path, byte[] row, RestoredEntry restored) {}

  /** A directory that is being read. */
  private static final class Level {
    final long id;
    final String path;
    byte[] from;

    Level(long id, String path) {
      this.id = id;
      this.path = path;
      this.from = KeyLayout.firstChild(id);
    }
  }

  private final RowReader store;
  private final NamespacePath top;
  private final Map<String, RestoredMount> mounts = new HashMap<>();
  private final Map<String, List<PathPolicy>> policies = new HashMap<>();
  private final Deque<Level> levels = new ArrayDeque<>();
  private final RowCursor cursor;
  private final boolean hasHidden;
  private boolean inMount;
  private byte[] topRow;

  /** The level that moved the cursor last; any other level must seek. */
  private Level positioned;

  /**
   * @throws MetadataException NOT_FOUND if the store has no such path
   */
  public SubtreeWalk(RowReader store, NamespacePath top) {
    this.store = store;
    this.top = top;
    List<byte[]> rows = resolve(top);
    if (rows.size() <= top.depth()) {
      throw MetadataException.notFound(top);
    }
    topRow = rows.get(top.depth());
    try (RowCursor hidden = store.scan(Family.HIDDEN, new byte[0], null)) {
      hasHidden = hidden.valid();
    }
    readMounts();
    Tables.policies(store).under(top).forEach(this::addPolicy);
    cursor = store.scan(Family.CHILDREN, new byte[0], null);
  }

  /** The rows of the root and of the path's components, as far as they exist. */
  private List<byte[]> resolve(NamespacePath path) {
    List<byte[]> rows = new ArrayList<>();
    byte[] row = store.get(Family.CHILDREN, KeyLayout.child(InodeRow.ROOT_PARENT_ID, ""));
    while (row != null) {
      rows.add(row);
      row =
          rows.size() > path.depth()
              ? null
              : store.get(
                  Family.CHILDREN,
                  KeyLayout.child(InodeRow.id(row), path.component(rows.size() - 1)));
    }
    return rows;
  }

  private void readMounts() {
    MountTable table = Tables.mounts(store);
    inMount = table.resolve(top).isPresent();
    for (MountPoint mount : table.all()) {
      if (top.isPrefixOf(mount.path())) {
        PutMount row = Tables.parseMount(store.get(Family.MOUNTS, KeyLayout.id(mount.mountId())));
        RestoredMount.Builder restored =
            RestoredMount.newBuilder()
                .setStoreUri(row.getStoreUri())
                .setShared(row.getShared())
                .setRootIdentity(row.getRootIdentity())
                .setWritable(row.getWritable())
                .setOwnQueue(!row.getInactive() || row.getOwnQueue());
        for (StoreOption option : row.getOptionsList()) {
          restored.addOptions(
              MountOption.newBuilder().setName(option.getName()).setValue(option.getValue()));
        }
        mounts.put(relative(mount.path()), restored.build());
      }
    }
  }

  /** A policy may be set on a path without an entry; it then goes with the nearest ancestor. */
  private void addPolicy(NamespacePath path, Map<String, String> properties) {
    NamespacePath entry = path.ancestor(resolve(path).size() - 1);
    PathPolicy.Builder policy = PathPolicy.newBuilder().setPath("/" + path.relativeTo(entry));
    properties.forEach((key, value) -> policy.addPropertiesBuilder().setKey(key).setValue(value));
    policies.computeIfAbsent(relative(entry), key -> new ArrayList<>()).add(policy.build());
  }

  private String relative(NamespacePath path) {
    return path.equals(top) ? "" : "/" + path.relativeTo(top);
  }

  /** Whether the top is a mount point or inside a mount. */
  public boolean isInMount() {
    return inMount;
  }

  /**
   * Continues after an entry of an earlier walk of the same state. Call it before {@link #next}.
   *
   * @param names the entry's path below the top; empty for the top itself
   */
  public void resumeAfter(List<String> names) {
    next();
    for (String name : names) {
      Level level = levels.peek();
      byte[] key = KeyLayout.child(level.id, name);
      level.from = KeyLayout.after(key);
      enter(level.path + "/" + name, name, store.get(Family.CHILDREN, key));
    }
  }

  /** The next entry, starting with the top; empty at the end. */
  public Optional<Entry> next() {
    if (topRow != null) {
      Entry entry = enter("", "", topRow);
      topRow = null;
      return Optional.of(entry);
    }
    while (!levels.isEmpty()) {
      Level level = levels.peek();
      if (positioned == level) {
        cursor.next();
      } else {
        cursor.seek(level.from);
        positioned = level;
      }
      byte[] key = cursor.valid() ? cursor.key() : null;
      if (key != null && KeyLayout.parentOf(key) == level.id) {
        level.from = KeyLayout.after(key);
        String name = KeyLayout.nameOf(key);
        return Optional.of(enter(level.path + "/" + name, name, cursor.value()));
      }
      levels.pop();
    }
    return Optional.empty();
  }

  private Entry enter(String path, String name, byte[] row) {
    RestoredEntry.Builder entry =
        RestoredEntry.newBuilder()
            .setDepth(levels.size())
            .setName(name)
            .setBody(InodeRow.body(row))
            .setMtimeMillis(InodeRow.mtimeMillis(row))
            .setCtimeMillis(InodeRow.ctimeMillis(row))
            .addAllPolicies(policies.getOrDefault(path, List.of()));
    if (InodeRow.isDirectory(row)) {
      Optional.ofNullable(mounts.get(path)).ifPresent(entry::setMount);
      levels.push(new Level(InodeRow.id(row), path));
      if (hasHidden) {
        addHidden(entry, InodeRow.id(row), path);
      }
    }
    return new Entry(path, row, entry.build());
  }

  private void addHidden(RestoredEntry.Builder directory, long id, String path) {
    int[] bytes = {0};
    HiddenRows.walk(
        store,
        id,
        0,
        hidden -> {
          bytes[0] += hidden.getSerializedSize();
          if (bytes[0] > MAX_HIDDEN_BYTES) {
            throw new MetadataException(
                ErrorCode.TOO_LARGE,
                "Too many excluded entries in "
                    + top
                    + path
                    + " have permissions of their own; restore a state from before their exclusion, or the whole journal");
          }
          directory.addHidden(hidden);
        });
  }

  @Override
  public void close() {
    cursor.close();
  }
}
