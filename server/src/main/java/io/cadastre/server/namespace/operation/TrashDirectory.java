package io.cadastre.server.namespace.operation;

import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import java.util.Optional;

/**
 * A user's trash in a mount, {@code MOUNT/.Trash-USER}. Before Hadoop moves a file there, it
 * creates {@code .Trash-USER/Current/PARENT}, where PARENT is the path of the file's directory. A
 * user who may delete in PARENT may create that path without write permission on the mount's root.
 * Nobody else gains a place to write, and no other name can be taken this way.
 */
final class TrashDirectory {
  private static final String PREFIX = ".Trash-";
  private static final String CURRENT = "Current";

  /** The mode of a trash that is created as a missing parent, and of the directories in it. */
  static final RequestedMode PRIVATE = new RequestedMode(0700, 0700);

  private TrashDirectory() {}

  /** Whether the first missing parents of a path are a trash and its {@code Current}. */
  static boolean isMissingAbove(Resolution entry) {
    NamespacePath path = entry.path();
    int missing = entry.existingDepth();
    return missing + 2 < path.depth()
        && path.component(missing).startsWith(PREFIX)
        && path.component(missing + 1).equals(CURRENT);
  }

  /** Whether the caller may create this directory and its missing parents as its own trash. */
  static boolean mayCreate(PlanContext context, Resolution directory) {
    NamespacePath path = directory.path();
    int missing = directory.existingDepth();
    if (!isMissingAbove(directory)
        || !path.component(missing).equals(PREFIX + context.caller().user())) {
      return false;
    }
    NamespacePath parent = path.moved(path.ancestor(missing + 2), NamespacePath.ROOT);
    Optional<NamespacePath> mount =
        context.view().mounts().resolve(parent).map(MountResolution::mount).map(m -> m.path());
    if (!mount.equals(Optional.of(path.ancestor(missing)))) {
      return false;
    }
    Resolution emptied = context.resolve(parent);
    return emptied.isDirectory()
        && Permissions.allows(
            context.caller(),
            InodeAccess.of(emptied.body()),
            Permissions.WRITE | Permissions.EXECUTE);
  }
}
