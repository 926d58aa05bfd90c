package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CreateFile;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.inode.proto.Xattr;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.LoadedOwnership;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.Synced;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.access.RetainedAttributes;
import io.cadastre.server.transaction.effects.LeaseWriters;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.ufs.spi.PermissionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates a file, which is incomplete unless the request says otherwise. The client writes its
 * contents directly to the store, and {@link CompleteFileOperation} then reads its size from there.
 * With {@code overwrite} in an object store, it only checks the write and creates the parents;
 * {@link CommitObjectOperation} creates the entry.
 */
public final class CreateFileOperation implements Operation {
  private final NamespacePath path;
  private final boolean parents;
  private final boolean complete;
  private final boolean overwrite;
  private final RequestedMode mode;
  private final List<Xattr> xattrs;
  private final PathResolver resolver;
  private final StoreAccess stores;
  private NamespacePath locked;

  public CreateFileOperation(CreateFile request, PathResolver resolver, StoreAccess stores) {
    this.path = NamespacePath.of(request.getPath());
    this.parents = request.getParents();
    this.complete = request.getComplete();
    this.mode =
        RequestedMode.FILE.orRequested(
            request.hasMode(),
            request.getMode(),
            request.hasUnmaskedMode(),
            request.getUnmaskedMode());
    this.xattrs = NewInode.checkXattrs(request.getXattrsList());
    this.resolver = resolver;
    this.stores = stores;
    this.overwrite = request.getOverwrite();
    if (overwrite && (complete || !xattrs.isEmpty())) {
      throw MetadataException.invalid("overwrite", "cannot be combined with complete or xattrs");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of(path);
  }

  @Override
  public boolean storeChecksNewPath(NamespacePath same) {
    return true;
  }

  /**
   * Whether an upload may replace an object without loading it first. Its loaded owner would decide
   * in a sticky directory, and would stay with the file on a mount that inherits permissions.
   */
  static boolean mayReplaceUnknown(MountPoint mount, Resolution file, Caller caller) {
    return file.exists()
        || !file.parentExists()
        || !(LoadedOwnership.isInherited(mount)
            || Permissions.isSticky(caller, file.parent().access()));
  }

  @Override
  public LockRequest locks(AppliedView view) {
    locked = ParentDirectories.lockedPath(resolver, view, path, parents);
    return LockRequest.forWrite(locked);
  }

  @Override
  public Plan plan(PlanContext context) {
    Resolution resolution = context.resolve(path);
    if (!ParentDirectories.covered(locked, resolution, parents)) {
      return new Plan.LockAgain();
    }
    if (overwrite && !resolution.isDirectory()) {
      Optional<MountResolution> target = MountRules.creatable(context.view().mounts(), path);
      if (target.filter(stores::isObjectStore).isPresent()) {
        return prepareUpload(context, target.get(), resolution);
      }
      // After ALREADY_EXISTS, the client replaces the file by a rename, which ignores its mode.
      if (target.isPresent()
          && resolution.exists()
          && resolution.body().getKind() == InodeKind.FILE) {
        Permissions.check(
            context.caller(), path, InodeAccess.of(resolution.body()), Permissions.WRITE);
      }
    }
    if (resolution.exists()) {
      throw new MetadataException(
          ErrorCode.ALREADY_EXISTS,
          resolution.body().getIncomplete()
              ? "File exists: "
                  + path
                  + ". It is incomplete: if its writer has died, delete or overwrite it"
              : "File exists: " + path);
    }
    Optional<MountResolution> mount = MountRules.creatable(context.view().mounts(), path);
    if (complete && mount.isPresent()) {
      throw MetadataException.invalid(
          "complete", "a file on a mount is completed once its bytes are in the store");
    }
    LeaseWriters.checkMayJoin(context.view(), resolution, context.caller());
    RetainedAttributes.checkUpload(context.view(), resolution, context.caller());
    PermissionRules rules = mount.map(stores::permissionRules).orElse(PermissionRules.COMMON);
    ParentDirectories.Made made =
        ParentDirectories.make(
            context, resolution, parents, mode.ofParents(rules, resolution, true));
    InodeBody file =
        mode.below(
            made.acl(),
            NewInode.body(context, InodeKind.FILE, mode.mode(), made.group(), xattrs)
                .setIncomplete(!complete));
    file = RetainedAttributes.narrowed(context.view(), path, file);
    if (mount.isPresent()) {
      return new Plan.ThroughStore(
          stores.create(
              context,
              mount.get(),
              resolution,
              made.records(),
              made.parentId(),
              file,
              mode,
              parents,
              false));
    }
    List<JournalRecord> records = new ArrayList<>(made.records());
    records.add(NewInode.create(context, made.parentId(), path.name(), file));
    return new Plan.Commit(
        records, Done.newBuilder().setInodeId(file.getId()).setChanged(true).build());
  }

  private void checkMayTakeOver(Caller caller, InodeAccess old) {
    if (!Permissions.owns(caller, old) && !Permissions.allows(caller, old, Permissions.READ)) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: the file would stay with its owner "
                  + old.owner()
                  + ", who could read this private upload. Delete it first, or use another name")
          .with("path", path);
    }
  }

  private Plan prepareUpload(PlanContext context, MountResolution mount, Resolution file) {
    if (file.exists()) {
      DeleteOperation.checkMayRemove(context, path, file.parent(), file.body());
    }
    ParentDirectories.Made made = ParentDirectories.make(context, file, parents);
    // A replaced file keeps its mode, whatever the writer's umask is.
    boolean keepsMode = file.exists() && mode.unmasked() == RequestedMode.FILE.unmasked();
    int leased = keepsMode ? NewInode.FILE_MODE : mode.mode();
    if (file.exists() && (leased & Permissions.READ) == 0) {
      checkMayTakeOver(context.caller(), InodeAccess.of(file.body()));
    }
    return new Plan.ThroughStore(
        stores.prepareUpload(
            context,
            mount,
            file,
            made.records(),
            WriteLeases.begin(context.view(), file, context.caller(), leased),
            context.synced() == Synced.ALL
                || mayReplaceUnknown(mount.mount(), file, context.caller())));
  }
}
