package io.cadastre.server.namespace.through;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.mount.MountedFileSystems;
import io.cadastre.server.namespace.operation.RemovalRule;
import io.cadastre.server.namespace.operation.RequestedMode;
import io.cadastre.server.namespace.operation.StoreAccess;
import io.cadastre.server.namespace.operation.StoreAccess.RenameRecords;
import io.cadastre.server.transaction.Inspection;
import io.cadastre.server.transaction.Invalidations;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.Resolution;
import io.cadastre.server.transaction.StoreChange;
import io.cadastre.server.transaction.WriteLeases;
import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.UfsAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Creates the {@link StoreChange} for each kind of mutation. Thread-safe. */
public final class StoreChangePlanner implements StoreAccess {
  private final MountedFileSystems mounted;

  /**
   * Mounts whose store denies chown to this process. Their directories are created without owner.
   */
  private final Set<Long> ownersDenied = ConcurrentHashMap.newKeySet();

  public StoreChangePlanner(MountedFileSystems mounted) {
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
      boolean withParents) {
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
        ownersDenied,
        context);
  }

  @Override
  public boolean isObjectStore(MountResolution mount) {
    return !mounted.of(mount.mount()).store().supportsDirectories();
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
      PlanContext context, MountResolution mount, Resolution file, List<JournalRecord> parents) {
    // The invalidation follows a rename of the parent, and is all that older format levels have.
    List<JournalRecord> records = new ArrayList<>(Invalidations.ofFile(context.view(), file));
    records.addAll(WriteLeases.begin(context.view(), file.path()));
    return new CreateChange(
        mounted,
        mount,
        file,
        parents,
        !parents.isEmpty(),
        Optional.empty(),
        RequestedMode.FILE,
        records,
        ownersDenied,
        context);
  }

  @Override
  public StoreChange commitObject(
      MountResolution mount, Resolution file, long inodeId, List<JournalRecord> records) {
    return new CompleteChange(
        mounted,
        mount,
        file.path(),
        (status, owners) ->
            new StoreChange.Effect(
                StoreRows.refreshed(records, Map.of(inodeId, status), owners),
                Done.newBuilder().setInodeId(inodeId).setChanged(true).build()));
  }

  @Override
  public StoreChange complete(PlanContext context, MountResolution mount, Resolution file) {
    long now = context.nowMillis();
    return new CompleteChange(
        mounted,
        mount,
        file.path(),
        (status, owners) ->
            CompleteChange.completed(
                file.path(), file.parentId(), file.existing(), status, owners, false, now));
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
  public StoreChange delete(
      PlanContext context,
      MountResolution mount,
      Resolution target,
      boolean recursive,
      boolean unchecked,
      List<JournalRecord> records) {
    return new DeleteChange(
        mounted, mount, target, recursive, unchecked, mayStep(context), records);
  }

  @Override
  public StoreChange rename(
      PlanContext context,
      MountResolution from,
      MountResolution to,
      Resolution source,
      Resolution destination,
      RenameRecords records) {
    return new RenameChange(
        mounted, from, to, source, destination, records, context, mayStep(context));
  }

  private static boolean mayStep(PlanContext context) {
    return context.view().formatLevel() >= FormatVersion.INTENT_STEPS;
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
        context.nowMillis());
  }
}
