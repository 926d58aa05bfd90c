package io.cadastre.server.transaction.access;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.server.state.cache.InodeAccess;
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

  /** An upload gets the retained permissions, so its writer must be able to read it. */
  public static void checkUpload(AppliedView view, Resolution file, Caller caller) {
    if (file.exists()) {
      return;
    }
    permissionsOf(view, file.path(), false)
        .map(InodeAccess::of)
        .ifPresent(retained -> {
          if (file.parentExists()) {
            Permissions.checkSticky(caller, file.path(), file.parent().access(), retained);
          }
          if (!Permissions.allows(caller, retained, Permissions.READ)) {
            throw new MetadataException(
                    ErrorCode.PERMISSION_DENIED,
                    "Permission denied: another program has deleted this private file of "
                        + retained.owner()
                        + ", and may write it again. Use another name, or have the owner open"
                        + " it with `cadastre fs chmod -R` on its directory")
                .with("path", file.path());
          }
        });
  }

  /** Closes a new file to those who could not read the deleted file of its name. */
  public static InodeBody narrowed(AppliedView view, NamespacePath path, InodeBody file) {
    return permissionsOf(view, path, false)
        .map(old ->
            file.toBuilder()
                .setMode(file.getMode() & old.getMode())
                .setGroup(old.getGroup())
                .build())
        .orElse(file);
  }

  /** Whether any name below a directory has retained attributes. */
  public static boolean areBelow(AppliedView view, NamespacePath directory) {
    return view.hasRetained()
        && nameOf(view, directory, true)
            .filter(top ->
                RetainedRows.after(view, top, 1).stream()
                    .map(RetainedRows.Row::name)
                    .anyMatch(next ->
                        next.mountId() == top.mountId() && next.key().startsWith(top.key())))
            .isPresent();
  }
}
