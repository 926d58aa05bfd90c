package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.access.Resolution;
import io.cadastre.server.mount.KeptDirectories;
import io.cadastre.server.mount.NameState;
import io.cadastre.server.mount.NameStates;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The {@link KeptDirectories} without files on the paths of a change. The bucket may lack them, and
 * would then refuse the change, so they get markers first.
 *
 * @param storePaths parents first
 */
record MissingMarkers(List<String> storePaths) {
  static final MissingMarkers NONE = new MissingMarkers(List.of());

  static MissingMarkers of(AppliedView view, MountPoint mount, Resolution... entries) {
    if (!mount.isBucket() || !view.hasTotals()) {
      return NONE;
    }
    NameStates names = NameStates.of(mount);
    Set<String> paths = new LinkedHashSet<>();
    for (Resolution entry : entries) {
      for (int depth = mount.path().depth() + 1; depth <= entry.existingDepth(); depth++) {
        NamespacePath path = entry.path().ancestor(depth);
        long parentId = entry.directories().get(depth - 1).id();
        byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parentId, path.name()));
        if (InodeRow.isDirectory(row)
            && view.totals(InodeRow.id(row)).files() == 0
            && names.in(view, path.parent(), parentId).entry(path.name(), null, row).state()
                == NameState.KEPT) {
          paths.add(path.relativeTo(mount.path()));
        }
      }
    }
    return new MissingMarkers(List.copyOf(paths));
  }

  void write(FencedStore store) {
    for (String path : storePaths) {
      try {
        store.createDirectory(path, UfsAttributes.NONE);
      } catch (UfsException e) {
        if (e.kind() != UfsException.Kind.EXISTS) {
          throw store.failure(FencedStore.error(e));
        }
      }
    }
  }
}
