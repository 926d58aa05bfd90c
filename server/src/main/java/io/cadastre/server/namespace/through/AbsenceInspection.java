package io.cadastre.server.namespace.through;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.UfsException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds which of some paths their store lacks. A store that fails lacks none.
 *
 * @param absent gets the result, once
 */
record AbsenceInspection(
    MountedFileSystems mounted,
    MountPoint mount,
    List<NamespacePath> paths,
    Consumer<List<NamespacePath>> absent)
    implements Inspection {
  @Override
  public long mountId() {
    return mount.mountId();
  }

  @Override
  public boolean advance(Leadership leadership) {
    try {
      List<String> names = paths.stream().map(this::inStore).toList();
      Set<String> present = mounted.of(mount).store().statuses(names, mounted.deadline()).keySet();
      absent.accept(paths.stream().filter(path -> !present.contains(inStore(path))).toList());
    } catch (UfsException e) {
      absent.accept(List.of());
    }
    return true;
  }

  private String inStore(NamespacePath path) {
    return path.relativeTo(mount.path());
  }

  @Override
  public long entries() {
    return paths.size();
  }
}
