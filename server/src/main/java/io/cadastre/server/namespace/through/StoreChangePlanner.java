package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.namespace.balance.BareChanges;
import io.cadastre.server.namespace.operation.ObjectCommit;
import io.cadastre.server.namespace.operation.RemovalRule;
import io.cadastre.server.namespace.operation.RequestedMode;
import io.cadastre.server.namespace.operation.StoreAccess;
import io.cadastre.server.namespace.operation.StoreAccess.RenameRecords;
import io.cadastre.server.state.mount.ImpliedDirectories;
import io.cadastre.server.state.mount.MountedFileSystems;
import io.cadastre.server.state.mount.StoreKinds;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Creates the {@link StoreChange} for each kind of mutation. Thread-safe. */
public final class StoreChangePlanner implements StoreAccess {
  private final MountedFileSystems mounted;
  private final BareChanges bare;

  /**
   * Mounts whose store denies chown to this process. Their directories are created without owner.
   */
  private final Set<Long> ownersDenied = ConcurrentHashMap.newKeySet();

  public StoreChangePlanner(MountedFileSystems mounted, BareChanges bare) {
    this.bare = bare;
    this.mounted = mounted;
  }

  @Override
  public StoreChange create(
      PlanContext context,
      MountResolution mount,
      Resolution resolution,
      List<JournalRecord> parents,
      long parentId,
      InodeBody target,
      RequestedMode mode,
      boolean withParents,
      boolean lasting) {
    if (target.getKind() == InodeKind.DIRECTORY) {
      bare.createDirectory(mount.mount());
    }
    long now = context.nowMillis();
    JournalRecord created =
        Records.create(parentId, resolution.path().name(), InodeRow.encode(now, now, target), now);
    return new CreateChange(
            mounted,
            mount,
            resolution,
            parents,
            withParents,
            Optional.of(target),
            mode,
            List.of(created),
            false,
            lasting,
            ownersDenied,
            context)
        .orRead();
  }

  @Override
  public boolean isObjectStore(MountResolution mount) {
    return StoreKinds.hasOnlyPrefixes(mount.mount(), mounted.of(mount.mount()).store());
  }

  @Override
  public boolean hasOwners(MountResolution mount) {
    return mounted.of(mount.mount()).store().supportsOwnership();
  }

  @Override
  public PermissionRules permissionRules(MountResolution mount) {
    return mounted.of(mount.mount()).store().permissionRules();
  }

  @Override
  public boolean isSameContent(MountResolution mount, String known, String now) {
    return mounted.of(mount.mount()).store().isSameContent(known, now);
  }

  @Override
  public StoreChange prepareUpload(
      PlanContext context,
      MountResolution mount,
      Resolution file,
      List<JournalRecord> parents,
      List<JournalRecord> lease,
      boolean mayReplaceUnknown) {
    return new CreateChange(
            mounted,
            mount,
            file,
            parents,
            !parents.isEmpty(),
            Optional.empty(),
            RequestedMode.FILE,
            lease,
            mayReplaceUnknown || file.exists(),
            false,
            ownersDenied,
            context)
        .orRead();
  }

  @Override
  public boolean supportsBatches(MountResolution mount) {
    return mounted.of(mount.mount()).store().supportsBatches();
  }

  @Override
  public StoreChange prepareUploads(
      PlanContext context,
      MountPoint mount,
      List<Resolution> files,
      List<NamespacePath> directories,
      List<JournalRecord> records,
      boolean mayReplaceUnknown) {
    List<Resolution> inNewDirectories =
        files.stream().filter(file -> !file.parentExists()).toList();
    Optional<NewDirectories> implied =
        NewDirectories.of(context.view(), mount, mounted.of(mount).store(), inNewDirectories);
    MissingMarkers markers =
        implied.isPresent()
            ? MissingMarkers.NONE
            : MissingMarkers.of(context.view(), mount, inNewDirectories.toArray(Resolution[]::new));
    UploadsChange change =
        new UploadsChange(
            mounted, mount, files, directories, implied, markers, mayReplaceUnknown, records);
    return directories.isEmpty() || implied.isPresent() ? change.asRead() : change;
  }

  @Override
  public Optional<StoreChange> keepDirectory(
      PlanContext context, MountResolution mount, Resolution directory, boolean lasting) {
    NamespacePath path = directory.path();
    long id = directory.id();
    if (mount.relativePath().isEmpty()
        || !ImpliedDirectories.awaitsUpload(context.view(), mount.mount(), path, id)
        || !mounted.of(mount.mount()).store().impliesDirectory(mount.relativePath())) {
      return Optional.empty();
    }
    return Optional.of(
        new MarkersChange(
            mounted,
            mount.mount(),
            List.of(path),
            List.of(mount.relativePath()),
            store -> store.keepDirectory(mount.relativePath(), id, lasting),
            Done.newBuilder().setInodeId(id).build()));
  }

  @Override
  public Optional<StoreChange> deleteMarkers(
      MountPoint mount, List<NamespacePath> entries, List<NamespacePath> directories) {
    List<String> paths =
        directories.stream()
            .map(path -> path.relativeTo(mount.path()))
            .filter(mounted.of(mount).store()::impliesDirectory)
            .toList();
    return paths.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new MarkersChange(
                mounted,
                mount,
                entries,
                paths,
                store -> store.deleteMarkers(paths),
                Done.getDefaultInstance()));
  }

  @Override
  public StoreChange commitObjects(MountPoint mount, List<ObjectCommit> commits) {
    return new CompleteChange(
        mounted,
        mount,
        commits.stream().map(ObjectCommit::path).toList(),
        (statuses, byId) -> {
          List<JournalRecord> records = new ArrayList<>();
          Done.Builder done = Done.newBuilder().setChanged(true);
          for (ObjectCommit commit : commits) {
            UfsStatus object = statuses.get(commit.path());
            Optional<ObjectCommit.Loaded> same =
                commit
                    .loaded()
                    .filter(entry -> entry.fingerprint().equals(object.fingerprint()))
                    .filter(entry -> entry.mtimeMillis() == object.mtimeMillis());
            byId.put(commit.inodeId(), object);
            records.addAll(same.map(ObjectCommit.Loaded::records).orElse(commit.records()));
            done.setInodeId(same.map(ObjectCommit.Loaded::inodeId).orElse(commit.inodeId()));
          }
          return new StoreChange.Effect(records, done.build());
        });
  }

  @Override
  public StoreChange complete(PlanContext context, MountResolution mount, Resolution file) {
    long now = context.nowMillis();
    return new CompleteChange(
        mounted,
        mount.mount(),
        List.of(file.path()),
        (statuses, byId) -> {
          byId.put(file.id(), statuses.get(file.path()));
          return CompleteChange.completed(
              file.path(), file.parentId(), file.existing(), false, now);
        });
  }

  @Override
  public StoreChange noteOpened(MountResolution mount, Resolution file) {
    return new OpenedChange(mounted, mount, file);
  }

  @Override
  public StoreChange deleteFiles(
      MountPoint mount, Map<NamespacePath, String> fingerprints, List<JournalRecord> records) {
    bare.deleteFiles(mount);
    return new DeleteFilesChange(mounted, mount, fingerprints, records);
  }

  @Override
  public StoreChange expire(
      PlanContext context, MountResolution mount, Resolution file, List<JournalRecord> ifAbsent) {
    return new ExpireChange(mounted, mount, file, ifAbsent, context.nowMillis());
  }

  @Override
  public Inspection inspectRemoval(MountResolution mount, NamespacePath path, RemovalRule rule) {
    return new StoreInspection(mounted, mount, path, rule);
  }

  @Override
  public Inspection inspectAbsence(
      MountPoint mount, List<NamespacePath> paths, Consumer<List<NamespacePath>> absent) {
    return new AbsenceInspection(mounted, mount, paths, absent);
  }

  @Override
  public StoreChange delete(
      PlanContext context,
      MountResolution mount,
      Resolution target,
      boolean recursive,
      boolean unchecked,
      List<JournalRecord> records) {
    if (target.isDirectory()) {
      bare.deleteTree(context.view(), mount.mount(), target.id());
    } else {
      bare.deleteFiles(mount.mount());
    }
    return new DeleteChange(
        mounted, mount, target, recursive, unchecked, records, context.synced());
  }

  @Override
  public StoreChange rename(
      PlanContext context,
      MountResolution from,
      MountResolution to,
      Resolution source,
      Resolution destination,
      RenameRecords records) {
    StoreChange change = new RenameChange(mounted, from, to, source, destination, records, context);
    if (source.isDirectory()) {
      bare.renameTree(context.view(), from.mount(), source.id());
    } else {
      bare.renameFile(from.mount());
    }
    return change;
  }

  @Override
  public StoreChange setAttributes(
      PlanContext context,
      MountResolution mount,
      Resolution target,
      UfsAttributes attributes,
      InodeBody body) {
    return new AttributesChange(
            mounted,
            mount,
            target,
            attributes.withCaller(DirectoryMaker.forStore(context.caller())),
            body,
            context.nowMillis())
        .orRead();
  }
}
