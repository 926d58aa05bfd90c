package io.cadastre.server.transaction.effects;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.state.mount.ImpliedDirectories.Directory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The directories of a bucket that get their first object from a change, or may lose their last
 * one. Only those can have a marker that must give way to a file.
 *
 * @param arrivals one written or renamed entry of each parent, with the directories above it
 * @param filled the ids of the directories that had no other object
 * @param shrunk the ids of the directories that lose an entry. Concurrent changes may remove the
 *     other entries
 */
public record ObjectChanges(
    Map<NamespacePath, List<Directory>> arrivals, Set<Long> filled, Set<Long> shrunk) {

  /**
   * @param view taken before the records are applied
   * @param written the files that clients have uploaded
   */
  static ObjectChanges of(
      AppliedView view, List<JournalRecord> planned, List<NamespacePath> written) {
    List<NamespacePath> arriving = new ArrayList<>(written);
    Set<Long> shrunk = new HashSet<>();
    Set<Long> deleted = new HashSet<>();
    for (JournalRecord record : planned) {
      if (record.hasRenameInode()) {
        RenameInode rename = record.getRenameInode();
        shrunk.add(rename.getFromParentId());
        arriving.add(path(view, rename.getToParentId(), rename.getToName()));
      } else if (record.hasDetachSubtree()) {
        shrunk.add(record.getDetachSubtree().getParentId());
      } else if (record.hasDeleteInode()) {
        deleted.add(record.getDeleteInode().getId());
        // A commit deletes only the entry that it replaces.
        if (written.isEmpty()) {
          shrunk.add(record.getDeleteInode().getParentId());
        }
      }
    }
    Map<NamespacePath, List<NamespacePath>> byParent = new HashMap<>();
    arriving.forEach(
        path -> byParent.computeIfAbsent(path.parent(), none -> new ArrayList<>()).add(path));
    Map<NamespacePath, List<Directory>> arrivals = new TreeMap<>();
    Map<Long, Long> loaded = new HashMap<>();
    for (List<NamespacePath> siblings : byParent.values()) {
      List<Directory> above = ImpliedDirectories.above(view, siblings.get(0));
      if (!above.isEmpty()) {
        arrivals.put(siblings.get(0), above);
        Directory parent = above.get(above.size() - 1);
        long count =
            siblings.stream().filter(path -> isLoaded(view, parent, path, deleted)).count();
        above.forEach(directory -> loaded.merge(directory.id(), count, Long::sum));
      }
    }
    loaded
        .entrySet()
        .removeIf(own -> ImpliedDirectories.files(view, own.getKey()) > own.getValue());
    return new ObjectChanges(arrivals, loaded.keySet(), shrunk);
  }

  private static NamespacePath path(AppliedView view, long parentId, ByteString name) {
    return Invalidations.pathOf(view, parentId).child(name.toStringUtf8());
  }

  /** Whether a sync has found the object before its commit, which therefore keeps the entry. */
  private static boolean isLoaded(
      AppliedView view, Directory parent, NamespacePath file, Set<Long> deleted) {
    byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parent.id(), file.name()));
    return parent.path().equals(file.parent())
        && row != null
        && !deleted.contains(InodeRow.id(row))
        && ImpliedDirectories.hasObject(view, row);
  }
}
