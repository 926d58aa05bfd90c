package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.CompleteFile;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.RetainedRows;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.access.RetainedAttributes;
import io.cadastre.server.transaction.effects.WriteLeases;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Completes one or many uploads to an object store: creates or replaces each entry from the object
 * that is there now. The object is looked up under the path's lock, so commits of several writers
 * may arrive in any order, and the last one leaves the entry of the object that won in the store.
 *
 * <p>The entry gets a new inode id, so that an overtaken writer cannot remove it by the id of its
 * incomplete file. Only an entry that a sync has loaded from this object stays, because a feed must
 * not report that as deleted. Parents that were deleted during the upload are created again,
 * because the object implies them in the store.
 *
 * <p>Unless the request names a mode, the entry keeps the owner, group and mode of the file that it
 * replaces, as it does when another program overwrites the object. {@link CommitRights} has the
 * exceptions.
 */
public final class CommitObjectOperation implements Operation {
  private final FileBatch files;
  private final int mode;
  private final boolean hasMode;
  private final PathResolver resolver;
  private final StoreAccess stores;
  private List<NamespacePath> locked;

  public CommitObjectOperation(CompleteFile request, PathResolver resolver, StoreAccess stores) {
    this.files = new FileBatch(List.of(NamespacePath.of(request.getPath())));
    this.mode = request.hasMode() ? NewInode.checkMode(request.getMode()) : NewInode.FILE_MODE;
    this.hasMode = request.hasMode();
    this.resolver = resolver;
    this.stores = stores;
    if (request.hasSize() || request.getInodeId() != 0 || request.getOpened()) {
      throw MetadataException.invalid("overwrite", "cannot be combined with size, id or opened");
    }
  }

  public CommitObjectOperation(FilePaths request, PathResolver resolver, StoreAccess stores) {
    this.files = FileBatch.of(request);
    this.mode = NewInode.FILE_MODE;
    this.hasMode = false;
    this.resolver = resolver;
    this.stores = stores;
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  @Override
  public LockRequest locks(AppliedView view) {
    locked = files.lockedPaths(resolver, view);
    return LockRequest.forWrites(locked);
  }

  @Override
  public Plan plan(PlanContext context) {
    Map<NamespacePath, Long> directories = new HashMap<>();
    List<ObjectCommit> commits = new ArrayList<>();
    for (NamespacePath path : files.paths()) {
      Resolution file = context.resolve(path);
      if (!ParentDirectories.covered(locked.get(commits.size()), file, true)) {
        return new Plan.LockAgain();
      }
      if (file.isDirectory()) {
        throw new MetadataException(ErrorCode.NOT_A_FILE, "Not a file: " + path);
      }
      commits.add(plan(context, mountOf(context, path), file, directories));
    }
    MountPoint mount =
        commits.size() == 1
            ? mountOf(context, files.paths().get(0))
            : files.mount(stores, context.view().mounts()::resolve);
    return new Plan.ThroughStore(stores.commitObjects(mount, commits));
  }

  private MountPoint mountOf(PlanContext context, NamespacePath path) {
    // An upload that began before its name was excluded has published its object, and must give it
    // its permissions.
    MountTable mounts = context.view().mounts();
    return (WriteLeases.isHeld(context.view(), path)
            ? MountRules.writable(mounts, path)
            : MountRules.creatable(mounts, path))
        .filter(stores::isObjectStore)
        .orElseThrow(() ->
            MetadataException.invalid(
                "overwrite",
                "is supported only in object stores; in other stores, write to another name"
                    + " and rename the file"))
        .mount();
  }

  private ObjectCommit plan(
      PlanContext context,
      MountPoint mount,
      Resolution file,
      Map<NamespacePath, Long> directories) {
    NamespacePath path = file.path();
    ParentDirectories.Made made = ParentDirectories.make(context, file, directories);
    List<JournalRecord> records = new ArrayList<>(made.records());

    CommitRights rights = new CommitRights(context, mount, file);
    if (file.exists()) {
      records.add(Records.delete(file.parentId(), path.name(), file.id(), context.nowMillis()));
    }
    RetainedAttributes.nameOf(context.view(), path, false)
        .filter(name -> RetainedRows.find(context.view(), name).isPresent())
        .ifPresent(name -> records.add(RetainedRows.drop(name)));
    InodeBody body =
        rights.ofNewObject(
            NewInode.body(context, InodeKind.FILE, mode, made.group(), List.of()).build(), hasMode);
    records.add(NewInode.create(context, made.parentId(), path.name(), body));
    List<JournalRecord> end = WriteLeases.end(context.view(), file, context.caller());
    records.addAll(end);
    return new ObjectCommit(path, body.getId(), records, loaded(context, file, rights, body, end));
  }

  /** The plan that gives the existing entry the attributes of the new one, if the caller may. */
  private static Optional<ObjectCommit.Loaded> loaded(
      PlanContext context,
      Resolution file,
      CommitRights rights,
      InodeBody wanted,
      List<JournalRecord> end) {
    if (!file.exists() || file.body().getIncomplete() || file.body().getCompletedBySync()) {
      return Optional.empty();
    }
    InodeBody old = file.body();
    InodeBody body =
        old.toBuilder()
            .setOwner(wanted.getOwner())
            .setGroup(wanted.getGroup())
            .setMode(wanted.getMode())
            .setOwnershipSet(wanted.getOwnershipSet())
            .clearXattrs()
            .build();
    long mtime = InodeRow.mtimeMillis(file.row());
    List<JournalRecord> records = new ArrayList<>();
    if (!body.equals(old) && rights.mayChangeEntry()) {
      byte[] row = InodeRow.withBody(file.row(), mtime, context.nowMillis(), body);
      records.add(Records.update(file.parentId(), file.path().name(), file.id(), row));
    }
    records.addAll(end);
    return Optional.of(new ObjectCommit.Loaded(file.id(), old.getFingerprint(), mtime, records));
  }
}
