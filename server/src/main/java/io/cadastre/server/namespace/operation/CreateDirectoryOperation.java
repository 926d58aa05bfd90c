package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.inode.proto.Xattr;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.KeptDirectories;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.ufs.spi.PermissionRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * `mkdir`, with or without missing parents. In a bucket, the directory's marker is
 * <em>lasting</em>: it keeps the directory when another program deletes the last file. The marker
 * of a job's directory gives way to the first file instead, because s3fs would list it among the
 * job's files.
 */
public final class CreateDirectoryOperation implements Operation {
  private final NamespacePath path;
  private final boolean parents;
  private final boolean lasting;
  private final RequestedMode mode;
  private final List<Xattr> xattrs;
  private final PathResolver resolver;
  private final StoreAccess stores;
  private NamespacePath locked;

  public CreateDirectoryOperation(
      CreateDirectory request, PathResolver resolver, StoreAccess stores) {
    this.path = NamespacePath.of(request.getPath());
    this.parents = request.getParents();
    this.lasting = !request.getForFiles() && !(parents && isPartition(path));
    this.mode =
        RequestedMode.DIRECTORY.orRequested(
            request.hasMode(),
            request.getMode(),
            request.hasUnmaskedMode(),
            request.getUnmaskedMode());
    this.xattrs = NewInode.checkXattrs(request.getXattrsList());
    this.resolver = resolver;
    this.stores = stores;
  }

  /** Engines create each partition, such as {@code day=1}, with the call that users have too. */
  private static boolean isPartition(NamespacePath path) {
    return !path.isRoot() && path.name().indexOf('=') > 0;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of(path);
  }

  @Override
  public boolean storeChecksNewPath(NamespacePath same) {
    return true;
  }

  @Override
  public LockRequest locks(AppliedView view) {
    locked = ParentDirectories.lockedPath(resolver, view, path, parents);
    return LockRequest.forWrite(locked);
  }

  @Override
  public Plan plan(PlanContext context) {
    Resolution resolution = context.resolve(path);
    if (resolution.exists()) {
      return existing(context, resolution);
    }
    if (!ParentDirectories.covered(locked, resolution, parents)) {
      return new Plan.LockAgain();
    }
    Optional<MountResolution> mount = MountRules.creatable(context.view().mounts(), path);
    PermissionRules rules = mount.map(stores::permissionRules).orElse(PermissionRules.COMMON);
    ParentDirectories.Made made =
        ParentDirectories.make(
            context, resolution, parents, mode.ofParents(rules, resolution, false));
    WriteLeases.checkNoUpload(context.view(), path, context.nowMillis(), ErrorCode.ALREADY_EXISTS);
    InodeBody directory =
        mode.below(
            made.acl(),
            NewInode.body(context, InodeKind.DIRECTORY, mode.mode(), made.group(), xattrs));
    if (mount.isPresent()) {
      return new Plan.ThroughStore(
          stores.create(
              context,
              mount.get(),
              resolution,
              made.records(),
              made.parentId(),
              KeptDirectories.created(mount, directory),
              mode,
              parents,
              lasting));
    }
    List<JournalRecord> records = new ArrayList<>(made.records());
    records.add(NewInode.create(context, made.parentId(), path.name(), directory));
    return new Plan.Commit(
        records, Done.newBuilder().setInodeId(directory.getId()).setChanged(true).build());
  }

  private Plan existing(PlanContext context, Resolution resolution) {
    if (!parents || !resolution.isDirectory()) {
      throw new MetadataException(ErrorCode.ALREADY_EXISTS, "File exists: " + path);
    }
    return context
        .view()
        .mounts()
        .resolve(path)
        .filter(on -> on.mount().writable() && mayWrite(context.caller(), resolution))
        .flatMap(on -> stores.keepDirectory(context, on, resolution, lasting))
        .<Plan>map(Plan.ThroughStore::new)
        .orElseGet(() -> new Plan.Nothing(Done.newBuilder().setInodeId(resolution.id()).build()));
  }

  /** Only a caller that could create the directory, or an entry in it, may write its marker. */
  private static boolean mayWrite(Caller caller, Resolution directory) {
    int rights = Permissions.WRITE | Permissions.EXECUTE;
    return Permissions.allows(caller, InodeAccess.of(directory.body()), rights)
        || (!directory.path().isRoot()
            && Permissions.allows(caller, directory.parent().access(), rights));
  }
}
