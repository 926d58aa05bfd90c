package io.cadastre.server.access;

import io.cadastre.core.inode.InodeAccess;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RetainedRows;
import java.util.Optional;

/**
 * Applies the permissions that were retained for deleted names. Another program may have written
 * such a name again, and its object must be protected before a sync has loaded it. Each check
 * throws PERMISSION_DENIED.
 */
public final class RetainedAttributes {
  private RetainedAttributes() {}

  /** Empty if the path is outside all mounts. */
  public static Optional<RetainedRows.Name> nameOf(
      AppliedView view, NamespacePath path, boolean directory) {
    return view.mounts()
        .resolve(path)
        .map(on -> RetainedRows.Name.of(on.mount().mountId(), on.relativePath(), directory));
  }

  /** The retained row of a name, if it has permissions. */
  public static Optional<InodeBody> permissionsOf(
      AppliedView view, NamespacePath path, boolean directory) {
    return view.hasRetained()
        ? nameOf(view, path, directory)
            .flatMap(name -> RetainedRows.find(view, name))
            .filter(RetainedAttributes::hasPermissions)
        : Optional.empty();
  }

  /** A row has none if its store holds them, or if the name can inherit them again. */
  public static boolean hasPermissions(InodeBody retained) {
    return !retained.getOwner().isEmpty();
  }

  /**
   * Checks a read of a file, or a listing of a directory, that the namespace lacks.
   *
   * @param known the resolution of the path, or of the file above it
   */
  public static void checkRead(
      AppliedView view, Resolution known, NamespacePath path, boolean directory, Caller caller) {
    if (known.isDirectory() && directory) {
      return;
    }
    for (int depth = known.directories().size(); depth <= path.depth(); depth++) {
      NamespacePath entry = path.ancestor(depth);
      boolean isDirectory = directory || depth < path.depth();
      // An entry that is not loaded inherits the read bits of its directory.
      int wanted = isDirectory ? Permissions.READ | Permissions.EXECUTE : Permissions.READ;
      permissionsOf(view, entry, isDirectory)
          .ifPresent(body -> Permissions.check(caller, entry, InodeAccess.of(body), wanted));
    }
  }

  /** An upload gets the retained owner, so a sticky directory reserves the name for that user. */
  public static void checkUpload(AppliedView view, Resolution file, Caller caller) {
    if (!file.exists() && file.parentExists()) {
      permissionsOf(view, file.path(), false)
          .ifPresent(
              body ->
                  Permissions.checkSticky(
                      caller, file.path(), file.parent().access(), InodeAccess.of(body)));
    }
  }
}
