package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.LoadedOwnership;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.HiddenEntries;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.access.RetainedAttributes;
import io.cadastre.server.transaction.effects.LeaseWriters;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Decides which owner, group and mode a committed object gets.
 *
 * <p>The cluster cannot tell whose bytes an object holds: the caller may have uploaded nothing, and
 * another program may have rewritten the key. So a commit never opens a file that was closed to its
 * caller, and takes over another user's file only under the caller's write lease.
 *
 * <p>A commit would claim an object without an entry, so only a superuser can delete a leased file
 * of another user from the namespace alone.
 */
final class CommitRights {
  private final PlanContext context;
  private final Caller caller;
  private final MountPoint mount;
  private final Resolution file;

  /**
   * The entry at the path, the saved permissions of an excluded or deleted one, or another user's
   * upload.
   */
  private final Optional<InodeBody> earlier;

  /** The state index since which the caller is uploading to the path. */
  private final OptionalLong leasedSince;

  /**
   * @throws MetadataException PERMISSION_DENIED if the caller may not replace the file; OUT_OF_SYNC
   *     if the object may be another user's, and only a sync can give it its permissions
   */
  CommitRights(PlanContext context, MountPoint mount, Resolution file) {
    this.context = context;
    this.caller = context.caller();
    this.mount = mount;
    this.file = file;
    Resolution found = HiddenEntries.follow(context.view(), file, caller);
    this.earlier = found.exists() ? Optional.of(known(found.body())) : unloaded();
    this.leasedSince = LeaseWriters.heldSince(context.view(), file, caller);
    if (found.exists()) {
      DeleteOperation.checkMayRemove(context, file.path(), found.parent(), found.body());
    } else if (leasedSince.isEmpty() && wouldGainAccess()) {
      throw new MetadataException(
              ErrorCode.OUT_OF_SYNC,
              "This user has not begun an upload to "
                  + file.path()
                  + ", so its object may be another user's. Create the file before you upload it,"
                  + " or load the object with `cadastre fs load-metadata`")
          .with("path", file.path())
          .with(ErrorInfos.STALE, file.path());
    }
  }

  /** The object may already be another user's private upload. */
  private InodeBody known(InodeBody entry) {
    return LeaseWriters.ofAnother(context.view(), file, caller).isPresent()
        ? LeaseWriters.replaced(context.view(), file, entry)
        : entry;
  }

  /** If two files can be at the path, one that is closed to the caller decides. */
  private Optional<InodeBody> unloaded() {
    return Stream.of(
            LeaseWriters.ofAnother(context.view(), file, caller),
            RetainedAttributes.permissionsOf(context.view(), file.path(), false))
        .flatMap(Optional::stream)
        .min(
            Comparator.comparing(
                body -> Permissions.allows(caller, InodeAccess.of(body), Permissions.READ)));
  }

  /** Whether owning an unloaded object gives more than the permissions that a sync would. */
  private boolean wouldGainAccess() {
    InodeAccess deepest = file.directories().get(file.existingDepth()).access();
    boolean opens =
        LoadedOwnership.isInherited(mount)
            ? !Permissions.allows(caller, deepest, Permissions.READ)
            : !file.parentExists() && !Permissions.owns(caller, mountPoint());
    return opens || Permissions.isSticky(caller, deepest);
  }

  /**
   * The entry for an object that the namespace does not describe yet.
   *
   * @param own the entry of a new file of the caller
   * @param hasMode whether the request names the mode
   */
  InodeBody ofNewObject(InodeBody own, boolean hasMode) {
    if (earlier.isEmpty()) {
      return own;
    }
    InodeBody old = earlier.get();
    InodeAccess access = InodeAccess.of(old);
    boolean mayTake =
        Permissions.owns(caller, access)
            || (leasedSince.isPresent() && Permissions.allows(caller, access, Permissions.READ));
    if (mayTake && (hasMode || old.getIncomplete())) {
      return own;
    }
    InodeBody.Builder body =
        own.toBuilder().setMode(old.getMode()).setOwnershipSet(old.getOwnershipSet());
    return mayTake && mayBeThisUpload(old)
        ? body.build()
        : body.setOwner(old.getOwner()).setGroup(old.getGroup()).build();
  }

  /** Whether the commit may change the entry, given that it already describes the object. */
  boolean mayChangeEntry() {
    return Permissions.owns(caller, InodeAccess.of(file.body()))
        || (leasedSince.isPresent()
            && InodeRow.changeIndex(file.row()) > leasedSince.getAsLong()
            && Permissions.allows(caller, InodeAccess.of(file.body()), Permissions.READ));
  }

  /** A sync may have found the upload before its commit. The upload still belongs to its writer. */
  private boolean mayBeThisUpload(InodeBody old) {
    boolean isNew = old.getCreatedMillis() >= WriteLeases.begunMillis(context.view(), file.path());
    if (isNew
        && leasedSince.isPresent()
        && old.getOwner().equals(caller.user())
        && !old.getOwnershipSet()) {
      return true;
    }
    return LoadedOwnership.isInherited(mount)
        ? isNew
            && file.parentExists()
            && LoadedOwnership.inherited(file.parent().access(), false).matches(old)
        : LoadedOwnership.ofMountPoint(mountPoint(), NewInode.FILE_MODE).matches(old);
  }

  private InodeAccess mountPoint() {
    return file.directories().get(mount.path().depth()).access();
  }
}
