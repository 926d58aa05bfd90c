package io.cadastre.server.namespace.operation;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.HiddenEntries;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Handles the ancestors of a new inode: the lock that covers creating the missing ones, and the
 * records that create them. An operation with `parents` locks the first missing component
 * exclusively, which covers everything below it.
 */
final class ParentDirectories {
  private ParentDirectories() {}

  /**
   * The path to lock exclusively in order to create `path`, and with `parents` the ancestors that
   * are missing in this view.
   */
  static NamespacePath lockedPath(
      PathResolver resolver, AppliedView view, NamespacePath path, boolean parents) {
    if (!parents || path.isRoot()) {
      return path;
    }
    // Only the plan may report a file on the way, because it checks the caller's rights first.
    return resolver
        .resolveUnlessBelowFile(view, path, Caller.system("internal"))
        .map(ParentDirectories::firstMissing)
        .orElse(path);
  }

  /** The path itself if it exists. */
  private static NamespacePath firstMissing(Resolution found) {
    return found.path().ancestor(Math.min(found.existingDepth() + 1, found.path().depth()));
  }

  /**
   * Whether the held lock covers exactly what must be created. Without `parents`, that is only the
   * path itself, even if ancestors are missing. A lock on a directory that has appeared during the
   * wait would make all writers below it take turns.
   */
  static boolean covered(NamespacePath locked, Resolution resolution, boolean parents) {
    return !parents || firstMissing(resolution).equals(locked);
  }

  /**
   * The records that create the missing ancestors, the parent's id, the group that its new entries
   * inherit, and its ACL.
   */
  record Made(List<JournalRecord> records, long parentId, String group, Acl acl) {}

  /** Plans the missing directories above the target, with the default mode. */
  static Made make(PlanContext context, Resolution resolution, boolean parents) {
    return make(context, resolution, parents, RequestedMode.DIRECTORY);
  }

  /**
   * Plans the missing directories above one of several targets.
   *
   * @param planned the ids of the directories that were planned for the others; added to
   */
  static Made make(PlanContext context, Resolution resolution, Map<NamespacePath, Long> planned) {
    return make(context, resolution, true, RequestedMode.DIRECTORY, planned);
  }

  /**
   * Plans the missing directories above the target.
   *
   * @throws MetadataException NOT_FOUND if an ancestor is missing and `parents` is false;
   *     NOT_A_DIRECTORY; PERMISSION_DENIED
   */
  static Made make(
      PlanContext context, Resolution resolution, boolean parents, RequestedMode mode) {
    return make(context, resolution, parents, mode, new HashMap<>());
  }

  private static Made make(
      PlanContext context,
      Resolution resolution,
      boolean parents,
      RequestedMode mode,
      Map<NamespacePath, Long> planned) {
    NamespacePath path = resolution.path();
    List<DirectoryEntry> there = resolution.directories();
    DirectoryEntry deepest = there.get(there.size() - 1);
    if (!resolution.parentExists() && !parents) {
      throw MetadataException.notFound(path.ancestor(there.size()));
    }
    boolean ownTrash =
        mode.equals(TrashDirectory.PRIVATE) && TrashDirectory.mayCreate(context, resolution);
    Permissions.check(
        context.caller(),
        path.ancestor(there.size() - 1),
        deepest.access(),
        ownTrash ? Permissions.EXECUTE : Permissions.WRITE | Permissions.EXECUTE);
    HiddenEntries.checkNoDirectory(context.view(), resolution);
    List<JournalRecord> records = new ArrayList<>();
    long parentId = deepest.id();
    Acl acl = deepest.access().acl();
    for (int depth = there.size(); depth < path.depth(); depth++) {
      NamespacePath above = path.ancestor(depth);
      if (!planned.containsKey(above)) {
        WriteLeases.checkNoUpload(
            context.view(), above, context.nowMillis(), ErrorCode.NOT_A_DIRECTORY);
        InodeBody directory =
            mode.below(
                acl,
                NewInode.body(
                    context,
                    InodeKind.DIRECTORY,
                    mode.mode(),
                    deepest.access().group(),
                    List.of()));
        checkUsable(context.caller(), above, directory);
        records.add(NewInode.create(context, parentId, above.name(), directory));
        planned.put(above, directory.getId());
      }
      parentId = planned.get(above);
      acl = acl.inherited(true);
    }
    return new Made(records, parentId, deepest.access().group(), acl);
  }

  /** A default ACL can deny a new directory to its owner. */
  private static void checkUsable(Caller caller, NamespacePath path, InodeBody directory) {
    if (!Permissions.allows(
        caller, InodeAccess.of(directory), Permissions.WRITE | Permissions.EXECUTE)) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: with the default ACL above it, the new directory "
                  + path
                  + " would not be writable. Create it first, and change its mode")
          .with("user", caller.user())
          .with("mode", Integer.toOctalString(directory.getMode()));
    }
  }
}
