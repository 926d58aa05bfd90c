package io.cadastre.server.state.mount;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.journal.store.WriteLeaseRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The directories of an S3 bucket that exist only through their keys. The new parents of an upload
 * get no markers, so the bucket lacks them until the upload ends. Meanwhile they <em>await</em> the
 * upload, and are {@link NameState#KEPT}. That state is derived from totals and leases; no row
 * records it.
 */
public final class ImpliedDirectories {
  /** A directory below its mount point. */
  public record Directory(NamespacePath path, long parentId, long id) {}

  private ImpliedDirectories() {}

  /** Whether an upload is open below a directory that has no complete file. */
  public static boolean awaitsUpload(
      AppliedView view, MountPoint mount, NamespacePath path, long id) {
    return mount.isS3()
        && !holdsFile(view, id)
        && (view.totals(id).incompleteFiles() > 0
            || (view.leaseCount() > 0
                && (hasWriter(WriteLeaseRow.scanEntries(view, path))
                    || hasWriter(WriteLeaseRow.scanDeeper(view, path)))));
  }

  /** The gateway's key leases create no directories. */
  private static boolean hasWriter(RowCursor leases) {
    try (leases) {
      while (leases.valid() && WriteLeaseRow.decode(leases.value()).writers() == 0) {
        leases.next();
      }
      return leases.valid();
    }
  }

  /** Whether a complete file is below a directory. The view must have totals. */
  public static boolean holdsFile(AppliedView view, long directoryId) {
    return files(view, directoryId) > 0;
  }

  /** The number of complete files below a directory. The view must have totals. */
  public static long files(AppliedView view, long directoryId) {
    TotalsRow totals = view.totals(directoryId);
    return totals.files() - totals.incompleteFiles();
  }

  /** Whether a row is a complete file, or has one below it. The view must have totals. */
  public static boolean hasObject(AppliedView view, byte[] row) {
    return InodeRow.isDirectory(row)
        ? holdsFile(view, InodeRow.id(row))
        : NameStates.describesStore(InodeRow.body(row));
  }

  /**
   * The known directories between a path and its mount point, the topmost first. Empty unless
   * {@link #areAllowed}.
   */
  public static List<Directory> above(AppliedView view, NamespacePath path) {
    Optional<MountPoint> mount =
        view.mounts().resolve(path).map(on -> on.mount()).filter(MountPoint::isS3);
    List<Directory> directories = new ArrayList<>();
    long parentId = InodeRow.ROOT_ID;
    for (int depth = 1; mount.isPresent() && depth < path.depth(); depth++) {
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parentId, path.component(depth - 1)));
      if (row == null || !InodeRow.isDirectory(row)) {
        break;
      }
      if (depth > mount.get().path().depth()) {
        directories.add(new Directory(path.ancestor(depth), parentId, InodeRow.id(row)));
      }
      parentId = InodeRow.id(row);
    }
    return directories;
  }

  /** Those of {@link #above} that have no complete file. */
  public static List<Directory> withoutFilesAbove(AppliedView view, NamespacePath path) {
    List<Directory> all = above(view, path);
    int first = all.size();
    while (first > 0 && !holdsFile(view, all.get(first - 1).id())) {
      first--;
    }
    return all.subList(first, all.size());
  }
}
