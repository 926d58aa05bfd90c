package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Delete;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;

/**
 * What a recursive delete requires inside its subtree, as in HDFS and for `rm -r`: the caller may
 * list and change each directory that has entries, and no sticky bit protects an entry.
 *
 * @param forgets whether the entries stay in a bucket, from which a sync loads them again without
 *     their permissions. The caller must then be allowed to read each of them
 */
public record RemovalRule(Caller caller, boolean forgets) {
  static final int ALL = Permissions.READ | Permissions.WRITE | Permissions.EXECUTE;

  static RemovalRule of(PlanContext context, NamespacePath path, Delete request) {
    boolean inBucket =
        context.view().mounts().resolve(path).filter(on -> on.mount().isBucket()).isPresent();
    return new RemovalRule(context.caller(), inBucket && request.getCadastreOnly());
  }

  /**
   * Checks a directory that has entries.
   *
   * @throws MetadataException PERMISSION_DENIED
   */
  public void checkDirectory(NamespacePath path, InodeAccess directory) {
    Permissions.check(caller, path, directory, ALL);
  }

  /** Whether each entry of a directory needs {@link #checkEntry}. */
  public boolean checksEntries(InodeAccess directory) {
    return forgets || Permissions.isSticky(caller, directory);
  }

  /**
   * Checks an entry of a directory.
   *
   * @throws MetadataException PERMISSION_DENIED
   */
  public void checkEntry(
      NamespacePath parent, InodeAccess directory, String name, InodeAccess entry) {
    Permissions.checkSticky(caller, pathOf(parent, name), directory, entry);
    if (forgets) {
      Permissions.checkMayOpen(
          caller, pathOf(parent, name), entry, "a delete from the namespace only");
    }
  }

  /** The path of an entry for messages; its directory's if the entry has no valid path. */
  public static NamespacePath pathOf(NamespacePath directory, String name) {
    try {
      return directory.child(name);
    } catch (MetadataException invalid) {
      return directory;
    }
  }
}
