package io.cadastre.journal.apply;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.StoreBatch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Invalidates a changed place of a store on each mount that shows it. Only apply can resolve the
 * place, because a directory may be loaded, renamed or removed after the record was planned. Used
 * by the apply thread.
 */
final class PlaceMarks {
  private static final String SLASH = "/";

  private final StoreBatch batch;
  private final ClusterState state;
  private final SyncMarks marks;
  private final KeyRows keys;
  private final Map<String, List<Root>> roots = new HashMap<>();
  private MountTable known;

  /** A mount, and where the root of its store is. */
  private record Root(MountPoint mount, String place) {}

  PlaceMarks(StoreBatch batch, ClusterState state, SyncMarks marks) {
    this.batch = batch;
    this.state = state;
    this.marks = marks;
    this.keys = new KeyRows(batch, state);
  }

  void changed(StoreChanged change, MountTable mounts) {
    for (Root root : roots(mounts).getOrDefault(change.getRealm(), List.of())) {
      if (root.mount().mountId() != change.getMountId()) {
        changed(change, root, mounts);
      } else if (isBelow(change.getPath(), root.place())) {
        keys.changed(root.mount(), change.getPath().substring(root.place().length()));
      }
    }
  }

  /** Anything in the store of this mount may have changed. */
  void allChanged(MountPoint mount) {
    subtree(directory(mount.path()));
  }

  private Map<String, List<Root>> roots(MountTable mounts) {
    if (mounts != known) {
      roots.clear();
      for (MountPoint mount : mounts.all()) {
        PutMount row = Tables.parseMount(batch.get(Family.MOUNTS, KeyLayout.id(mount.mountId())));
        if (!row.getPlaceRealm().isEmpty()) {
          roots
              .computeIfAbsent(row.getPlaceRealm(), realm -> new ArrayList<>())
              .add(new Root(mount, row.getPlacePath()));
        }
      }
      known = mounts;
    }
    return roots;
  }

  private void changed(StoreChanged change, Root root, MountTable mounts) {
    String path = change.getPath();
    NamespacePath at = root.mount().path();
    if (path.equals(root.place()) && change.getEntries() && !change.getBelow()) {
      marks.invalidEntries(directory(at));
    } else if (path.equals(root.place()) || (change.getBelow() && isBelow(root.place(), path))) {
      subtree(directory(at));
    } else if (isBelow(path, root.place())) {
      String within = root.place().isEmpty() ? path : path.substring(root.place().length() + 1);
      if (!isHidden(mounts, at, within)) {
        entry(directory(at), within.split(SLASH), change);
      }
    }
  }

  /** Whether a path lies strictly below another: `a/bc` does not lie below `a/b`. */
  private static boolean isBelow(String path, String above) {
    return path.length() > above.length()
        && (above.isEmpty() || (path.startsWith(SLASH, above.length()) && path.startsWith(above)));
  }

  /** Whether another mount hangs at or above it. */
  private static boolean isHidden(MountTable mounts, NamespacePath at, String within) {
    String path = (at.isRoot() ? "" : at.toString()) + SLASH + within;
    return mounts.mountsBelow(at).stream()
        .map(mount -> mount.path().toString())
        .anyMatch(nested -> path.equals(nested) || isBelow(path, nested));
  }

  /** The first name on the way that is not known stands for all below it. */
  private void entry(long rootId, String[] names, StoreChanged change) {
    long directory = rootId;
    for (int i = 0; i < names.length; i++) {
      byte[] name = names[i].getBytes(StandardCharsets.UTF_8);
      // The sync that follows updates the last row.
      byte[] row = batch.getOften(Family.CHILDREN, KeyLayout.child(directory, name));
      boolean isDirectory = row != null && InodeRow.isDirectory(row);
      boolean last = i == names.length - 1;
      if (last || !isDirectory) {
        marks.invalidEntry(
            Records.invalidEntry(directory, name, state.stateIndex()).getPutSyncMark(),
            last ? change.getFile() : StoreChanged.File.NONE);
        if (last && change.getBelow() && isDirectory) {
          subtree(InodeRow.id(row));
        } else if (last && change.getEntries() && isDirectory) {
          marks.invalidEntries(InodeRow.id(row));
        }
        return;
      }
      directory = InodeRow.id(row);
    }
  }

  private void subtree(long directoryId) {
    marks.apply(
        Records.mark(PutSyncMark.Depth.SUBTREE, directoryId, 0, state.stateIndex())
            .getPutSyncMark());
  }

  /** Its id; that of no directory if it is not there. */
  private long directory(NamespacePath path) {
    long id = InodeRow.ROOT_ID;
    for (int i = 0; i < path.depth(); i++) {
      byte[] row = batch.getOften(Family.CHILDREN, KeyLayout.child(id, path.component(i)));
      if (row == null) {
        return InodeRow.ROOT_PARENT_ID;
      }
      id = InodeRow.id(row);
    }
    return id;
  }
}
