package io.cadastre.server.transaction.effects;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.DeleteInode;
import io.cadastre.journal.record.proto.DetachSubtree;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.store.DirectoryRow;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.transaction.access.Resolution;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the records that say where a store may differ from the namespace. The next read there
 * syncs, whatever its interval.
 *
 * <p>An invalidation has the index after the newest view. It overrides every comparison that has
 * begun, and none that begins once it is applied.
 *
 * <p>A directory that a sync creates at an invalid name inherits the invalidation. Invalidations
 * take no locks, so only the applier can decide that.
 */
public final class Invalidations {
  /** A name in a directory. */
  private record Entry(long parentId, ByteString name) {}

  private Invalidations() {}

  /**
   * Invalidates each entry that an abandoned, half-finished change was to create, change or remove,
   * with its subtree.
   *
   * @param effect what the change would have done to the namespace
   */
  static List<JournalRecord> ofGivenUp(AppliedView view, List<JournalRecord> effect) {
    Set<Entry> entries = new LinkedHashSet<>();
    for (JournalRecord record : effect) {
      switch (record.getKindCase()) {
        case CREATE_INODE ->
            entries.add(
                new Entry(
                    record.getCreateInode().getParentId(), record.getCreateInode().getName()));
        case UPDATE_INODE ->
            entries.add(
                new Entry(
                    record.getUpdateInode().getParentId(), record.getUpdateInode().getName()));
        case DELETE_INODE ->
            entries.add(
                new Entry(
                    record.getDeleteInode().getParentId(), record.getDeleteInode().getName()));
        case RENAME_INODE -> {
          entries.add(
              new Entry(
                  record.getRenameInode().getFromParentId(),
                  record.getRenameInode().getFromName()));
          entries.add(
              new Entry(
                  record.getRenameInode().getToParentId(), record.getRenameInode().getToName()));
        }
        case DETACH_SUBTREE ->
            entries.add(
                new Entry(
                    record.getDetachSubtree().getParentId(), record.getDetachSubtree().getName()));
        default -> {
          // Policies and marks have no entry that could differ.
        }
      }
    }
    return withSubtrees(view, entries);
  }

  /**
   * Invalidates the paths of a rename or recursive delete that has run in steps, because other
   * programs may have written to them meanwhile. Apply these records after its effect.
   */
  static List<JournalRecord> afterSteps(AppliedView view, List<JournalRecord> effect) {
    List<JournalRecord> records = new ArrayList<>();
    for (JournalRecord record : effect) {
      if (record.hasRenameInode()) {
        RenameInode moved = record.getRenameInode();
        records.add(entry(view, moved.getFromParentId(), moved.getFromName()));
        records.add(
            InodeRow.isDirectory(moved.getRow().toByteArray())
                ? subtree(view, moved.getId())
                : entry(view, moved.getToParentId(), moved.getToName()));
      } else if (record.hasDetachSubtree()) {
        DetachSubtree deleted = record.getDetachSubtree();
        records.add(entry(view, deleted.getParentId(), deleted.getName()));
      } else if (record.hasDeleteInode()) {
        DeleteInode deleted = record.getDeleteInode();
        records.add(entry(view, deleted.getParentId(), deleted.getName()));
      }
    }
    return records;
  }

  /** Invalidates one name of a directory, whether it is known or not. */
  static JournalRecord ofEntry(AppliedView view, long parentId, String name) {
    return entry(view, parentId, ByteString.copyFromUtf8(name));
  }

  private static JournalRecord entry(AppliedView view, long parentId, ByteString name) {
    return Records.invalidEntry(parentId, name.toByteArray(), next(view));
  }

  private static List<JournalRecord> withSubtrees(AppliedView view, Set<Entry> entries) {
    List<JournalRecord> records = new ArrayList<>();
    for (Entry entry : entries) {
      byte[] name = entry.name().toByteArray();
      records.add(Records.invalidEntry(entry.parentId(), name, next(view)));
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(entry.parentId(), name));
      if (row != null && InodeRow.isDirectory(row)) {
        records.add(subtree(view, InodeRow.id(row)));
      }
    }
    return records;
  }

  /**
   * Precedes the delete or rename of a directory. If the store gets a new directory there before
   * the change is applied, its invalidations must not leave with the old one.
   *
   * @param index the state index before the store was accessed
   */
  public static List<JournalRecord> ofLeaving(long parentId, String name, long index) {
    return List.of(Records.leaving(parentId, bytes(name), index));
  }

  /** Follows the creation or rename of a directory whose contents the marks above do not cover. */
  public static List<JournalRecord> ofArrival(long parentId, String name) {
    return List.of(Records.arrived(parentId, bytes(name)));
  }

  /**
   * Follows the rename of a directory, which stays invalid or outdated if a subtree above it was.
   * What the directory and its subtree record themselves moves with them.
   *
   * <p>Write leases stay at their paths, and a notification from another mount or a peer cluster
   * may still arrive for the old path. The rename takes such changes along, so in both cases it
   * invalidates the directory.
   */
  static List<JournalRecord> ofMoved(AppliedView view, long directoryId) {
    Overrides above = Overrides.NONE;
    for (long id = directoryId; id != InodeRow.ROOT_ID; ) {
      id = place(view, id).parentId();
      above = above.and(Overrides.ofSubtree(DirectoryState.read(view, id)));
    }
    NamespacePath path = pathOf(view, directoryId);
    Overrides own = Overrides.ofSubtree(DirectoryState.read(view, directoryId));
    List<JournalRecord> records = new ArrayList<>();
    boolean contended =
        WriteLeases.isHeldBelow(view, path)
            || SharedPlaces.isShared(view, view.mounts().resolve(path).orElseThrow());
    if (contended || above.invalidated() > own.invalidated()) {
      records.add(subtree(view, directoryId));
    }
    if (contended) {
      // Without an index, this also overrides the syncs that run during the rename.
      records.addAll(EvidenceRule.outdatedSubtree(directoryId, 0));
    } else if (above.outdated() > own.outdated()) {
      records.addAll(EvidenceRule.outdatedSubtree(directoryId, above.outdated()));
    }
    return records;
  }

  private static DirectoryRow place(AppliedView view, long directoryId) {
    return DirectoryRow.decode(view.get(Family.DIRECTORIES, KeyLayout.id(directoryId)));
  }

  static NamespacePath pathOf(AppliedView view, long directoryId) {
    Deque<String> names = new ArrayDeque<>();
    for (long id = directoryId; id != InodeRow.ROOT_ID; ) {
      DirectoryRow place = place(view, id);
      names.push(KeyLayout.text(place.name()));
      id = place.parentId();
    }
    return NamespacePath.of("/" + String.join("/", names));
  }

  /**
   * Invalidates the directories that may have existed only for an upload, which has ended without a
   * commit.
   */
  static List<JournalRecord> ofAbandoned(AppliedView view, NamespacePath upload) {
    return ImpliedDirectories.withoutFilesAbove(view, upload).stream()
        .map(directory -> ofEntry(view, directory.parentId(), directory.path().name()))
        .toList();
  }

  /** As {@link #ofAbandoned}, for the incomplete files that these records delete. */
  static List<JournalRecord> ofDeletedUploads(AppliedView view, List<JournalRecord> effect) {
    List<JournalRecord> records = new ArrayList<>();
    for (JournalRecord record : effect) {
      if (record.hasDeleteInode()) {
        DeleteInode deleted = record.getDeleteInode();
        records.addAll(ofDeleted(view, deleted.getParentId(), deleted.getName()));
      } else if (record.hasDetachSubtree()) {
        DetachSubtree deleted = record.getDetachSubtree();
        records.addAll(ofDeleted(view, deleted.getParentId(), deleted.getName()));
      }
    }
    return records;
  }

  private static List<JournalRecord> ofDeleted(AppliedView view, long parentId, ByteString name) {
    if (view.totals(parentId).incompleteFiles() == 0) {
      return List.of();
    }
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parentId, name.toByteArray()));
    boolean isUpload =
        row != null
            && (InodeRow.isDirectory(row)
                ? view.totals(InodeRow.id(row)).incompleteFiles() > 0
                : InodeRow.body(row).getIncomplete());
    return isUpload
        ? ofAbandoned(view, pathOf(view, parentId).child(name.toStringUtf8()))
        : List.of();
  }

  /**
   * Follows an unmount inside another mount. Syncs and events have ignored the name in the outer
   * store, and have kept the directories above it whether or not that store has them.
   */
  public static List<JournalRecord> ofUncovered(AppliedView view, Resolution mountPoint) {
    NamespacePath path = mountPoint.path();
    Optional<MountResolution> outer = view.mounts().resolve(path.parent());
    if (outer.isEmpty()) {
      return List.of();
    }
    List<JournalRecord> records = new ArrayList<>();
    records.add(entry(view, mountPoint.parentId(), ByteString.copyFromUtf8(path.name())));
    records.addAll(ofArrival(mountPoint.parentId(), path.name()));
    mountPoint.directories().stream()
        .skip(outer.get().mount().path().depth())
        .forEach(above -> records.addAll(EvidenceRule.outdatedListing(above.id())));
    // A status ignores that evidence. Only a directory without other entries can have been kept.
    for (int depth = path.depth() - 1; depth > outer.get().mount().path().depth(); depth--) {
      long parentId = mountPoint.directories().get(depth - 1).id();
      String name = path.component(depth - 1);
      if (InodeRow.childCount(view.get(Family.CHILDREN, KeyLayout.child(parentId, name))) > 1) {
        break;
      }
      records.add(ofEntry(view, parentId, name));
    }
    return records;
  }

  /** Follows the creation of directories that the store may have had before, with entries. */
  static List<JournalRecord> ofAdopted(List<JournalRecord> effect) {
    return effect.stream()
        .filter(JournalRecord::hasCreateInode)
        .map(JournalRecord::getCreateInode)
        .filter(create -> InodeRow.isDirectory(create.getRow().toByteArray()))
        .flatMap(
            create -> ofArrival(create.getParentId(), create.getName().toStringUtf8()).stream())
        .toList();
  }

  private static byte[] bytes(String name) {
    return name.getBytes(StandardCharsets.UTF_8);
  }

  /** Invalidates one file, whether it is known or not. Empty if its parent is missing. */
  public static List<JournalRecord> ofFile(AppliedView view, Resolution file) {
    return file.parentExists()
        ? List.of(Records.invalidEntry(file.parentId(), name(file), next(view)))
        : List.of();
  }

  /** Clears {@link #ofFile}. The caller must look the file up after it has taken this view. */
  static List<JournalRecord> endOfFile(AppliedView view, Resolution file) {
    return file.parentExists()
        ? List.of(Records.comparedEntry(file.parentId(), name(file), view.stateIndex()))
        : List.of();
  }

  private static byte[] name(Resolution file) {
    return bytes(file.path().name());
  }

  /** Invalidates a directory and its subtree. */
  public static JournalRecord ofDirectory(AppliedView view, long directoryId) {
    return subtree(view, directoryId);
  }

  /**
   * Invalidates a path and its subtree, whether it is known or not. A directory's own entry is not
   * invalidated.
   */
  public static JournalRecord ofPath(AppliedView view, NamespacePath path) {
    long directoryId = InodeRow.ROOT_ID;
    for (int i = 0; i < path.depth(); i++) {
      byte[] name = path.component(i).getBytes(StandardCharsets.UTF_8);
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(directoryId, name));
      if (row == null || !InodeRow.isDirectory(row)) {
        // The caller holds no lock, so a sync may create a directory there first.
        return Records.invalidPath(directoryId, name, next(view));
      }
      directoryId = InodeRow.id(row);
    }
    return subtree(view, directoryId);
  }

  private static JournalRecord subtree(AppliedView view, long directoryId) {
    return Records.mark(PutSyncMark.Depth.SUBTREE, directoryId, 0, next(view));
  }

  private static long next(AppliedView view) {
    return view.stateIndex() + 1;
  }
}
