package io.cadastre.server.namespace.through;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.state.mount.NameState;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.transaction.KnownMarkers;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The {@linkplain NameState#KEPT kept} directories without complete files on the paths of a change.
 * The bucket may lack them, and would then refuse the change, so they get markers first.
 *
 * @param storePaths by the id of the directory, parents first
 */
record MissingMarkers(Map<Long, String> storePaths) {
  static final MissingMarkers NONE = new MissingMarkers(Map.of());

  static MissingMarkers of(AppliedView view, MountPoint mount, Resolution... entries) {
    if (!mount.isBucket()) {
      return NONE;
    }
    NameStates names = NameStates.of(mount);
    Map<Long, String> paths = new LinkedHashMap<>();
    for (Resolution entry : entries) {
      for (int depth = mount.path().depth() + 1; depth <= entry.existingDepth(); depth++) {
        NamespacePath path = entry.path().ancestor(depth);
        long parentId = entry.directories().get(depth - 1).id();
        byte[] row = view.get(Family.CHILDREN, KeyLayout.child(parentId, path.name()));
        if (InodeRow.isDirectory(row)
            && !ImpliedDirectories.holdsFile(view, InodeRow.id(row))
            && names.in(view, path.parent(), parentId).entry(path.name(), null, row).state()
                == NameState.KEPT) {
          paths.put(InodeRow.id(row), path.relativeTo(mount.path()));
        }
      }
    }
    return new MissingMarkers(paths);
  }

  boolean contains(long directoryId) {
    return storePaths.containsKey(directoryId);
  }

  void write(FencedStore store) {
    storePaths.forEach((id, path) -> {
      try {
        store.createDirectory(path, UfsAttributes.NONE);
        store.markers().set(id, KnownMarkers.State.WRITTEN);
      } catch (UfsException e) {
        if (e.kind() != UfsException.Kind.EXISTS) {
          throw store.failure(FencedStore.error(e));
        }
      }
    });
  }
}
