package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.transaction.OpenIntents;
import io.cadastre.server.transaction.effects.IntentKind;
import io.cadastre.server.transaction.effects.SharedPlaces;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a directory of a bucket whose last entries are removed by concurrent changes. The store
 * writes no marker if it sees another key, but that key may be leaving too. Each change journals
 * its intent before it checks, so the later of two changes sees the earlier one. The changes of
 * other clusters and mounts are not visible in that way, so a shared directory is checked
 * afterwards.
 */
record LastEntries(FencedStore store, MountPoint mount) {
  private static final Logger LOG = LoggerFactory.getLogger(LastEntries.class);

  /** A directory with more empty or incomplete entries before its first file is listed instead. */
  private static final int MAX_SEARCHED_ENTRIES = 100;

  /** Call it before the first request that removes these store paths. */
  void keepParents(Collection<String> paths) {
    if (!mount.isS3() || paths.isEmpty() || store.call().leadership().intents().open() <= 1) {
      return;
    }
    Set<String> leaving = new HashSet<>(paths);
    Set<String> contended = new TreeSet<>();
    try (AppliedView view = store.call().view()) {
      for (OpenIntent other : OpenIntents.stored(view)) {
        if (other.getMountId() == mount.mountId()
            && IntentKind.valueOf(other.getKind()).removesEntries()
            && Collections.disjoint(paths, other.getStorePathsList())) {
          leaving.addAll(other.getStorePathsList());
          other.getStorePathsList().forEach(path -> contended.add(UfsPath.parent(path)));
        }
      }
      contended.retainAll(new HashSet<>(paths.stream().map(UfsPath::parent).toList()));
      contended.removeIf(parent ->
          parent.isEmpty()
              || !store.raw().impliesDirectory(parent)
              || keepsKnownFile(view, parent, leaving));
    }
    contended.stream().filter(parent -> wouldVanish(parent, leaving)).forEach(store::keepDirectory);
  }

  /**
   * Call it when these store paths have been removed. A failure leaves the directory to the next
   * sync, because the change itself has succeeded.
   */
  void restoreSharedParents(Collection<String> paths) {
    if (!mount.isS3()) {
      return;
    }
    List<String> parents;
    try (AppliedView view = store.call().view()) {
      parents =
          paths.stream()
              .map(UfsPath::parent)
              .distinct()
              .filter(parent -> !parent.isEmpty() && store.raw().impliesDirectory(parent))
              .filter(parent -> isShared(view, parent))
              .toList();
    }
    try {
      if (!parents.isEmpty()) {
        Set<String> present = store.raw().statuses(parents, store.deadline()).keySet();
        parents.stream().filter(parent -> !present.contains(parent)).forEach(store::keepDirectory);
      }
    } catch (UfsException e) {
      LOG.debug("Cannot check that {} still exists: {}", parents.get(0), e.getMessage());
    }
  }

  private boolean isShared(AppliedView view, String directory) {
    return view.mounts()
        .resolve(NamespacePath.of(mount.path() + "/" + directory))
        .filter(on -> SharedPlaces.isShared(view, on))
        .isPresent();
  }

  private boolean keepsKnownFile(AppliedView view, String directory, Set<String> leaving) {
    long id = InodeRow.ROOT_ID;
    NamespacePath path = NamespacePath.of(mount.path() + "/" + directory);
    for (int depth = 0; depth < path.depth(); depth++) {
      byte[] row = view.get(Family.CHILDREN, KeyLayout.child(id, path.component(depth)));
      if (row == null) {
        return false;
      }
      id = InodeRow.id(row);
    }
    try (RowCursor rows = view.children(id)) {
      for (int left = leaving.size() + MAX_SEARCHED_ENTRIES; left > 0 && rows.valid(); left--) {
        if (!leaving.contains(UfsPath.child(directory, KeyLayout.nameOf(rows.key())))
            && ImpliedDirectories.hasObject(view, rows.value())) {
          return true;
        }
        rows.next();
      }
      return false;
    }
  }

  /** False also if another program has already deleted the directory. */
  private boolean wouldVanish(String directory, Set<String> leaving) {
    try (UfsListing listing = store.list(directory, null)) {
      UfsListing.Page page;
      do {
        page = listing.next(store.deadline());
        if (page.notes().stream().anyMatch(KeyNote.Marker.class::isInstance)
            || page.entries().stream()
                .anyMatch(entry -> !leaving.contains(UfsPath.child(directory, entry.name())))) {
          return false;
        }
      } while (!page.last());
      return true;
    } catch (UfsException e) {
      if (e.kind() != UfsException.Kind.ABSENT && e.kind() != UfsException.Kind.NOT_A_DIRECTORY) {
        throw e.beforeChange();
      }
      return false;
    }
  }
}
