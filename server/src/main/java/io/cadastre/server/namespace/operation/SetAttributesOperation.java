package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.SetAttributes;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.user.ServiceAccounts;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.state.mount.KeptDirectories;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.Caller;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.ufs.spi.PermissionRules;
import io.cadastre.ufs.spi.UfsAttributes;
import java.util.List;
import java.util.Optional;

/**
 * Implements `chown`, `chgrp`, `chmod` and `touch`, and sets extended attributes. Outside mounts,
 * it also sets the size of a file.
 */
public final class SetAttributesOperation implements Operation {
  private static final int MAX_NAME = 255;

  private final NamespacePath path;
  private final SetAttributes request;
  private final StoreAccess stores;

  public SetAttributesOperation(SetAttributes request, StoreAccess stores) {
    this.path = NamespacePath.of(request.getPath());
    this.request = request;
    this.stores = stores;
    if (namesNothing(request)) {
      throw MetadataException.invalid("set_attributes", "specifies no attribute to change");
    }
    NewInode.checkXattrs(request.getSetXattrsList());
    request.getRemoveXattrsList().forEach(NewInode::checkXattrName);
    if (request.hasMode()) {
      NewInode.checkMode(request.getMode());
    }
    if (request.hasOwner()) {
      checkName("owner", request.getOwner());
    }
    if (request.hasGroup()) {
      checkName("group", request.getGroup());
    }
    if (request.hasSize() && request.getSize() < 0) {
      throw MetadataException.invalid("size", "expected 0 or more bytes, got " + request.getSize());
    }
    if (request.hasMtimeMillis() && request.getMtimeMillis() < 0) {
      throw MetadataException.invalid("mtime_millis", "expected UTC milliseconds since 1970");
    }
  }

  /** An empty request would raise the ctime and the change index without any permission check. */
  private static boolean namesNothing(SetAttributes request) {
    return !request.hasOwner()
        && !request.hasGroup()
        && !request.hasMode()
        && !request.hasMtimeMillis()
        && !request.hasSize()
        && request.getSetXattrsCount() == 0
        && request.getRemoveXattrsCount() == 0;
  }

  static void checkName(String field, String name) {
    boolean serviceAccount = ServiceAccounts.isUser(name) || ServiceAccounts.isGroup(name);
    if (name.isEmpty()
        || name.length() > MAX_NAME
        || name.chars().anyMatch(c -> c <= ' ' || (c == ':' && !serviceAccount) || c == '/')) {
      throw MetadataException.invalid(
          field,
          "expected 1 to "
              + MAX_NAME
              + " characters without whitespace, ':' or '/'. Only"
              + " system:serviceaccount:NAMESPACE:NAME and system:serviceaccounts[:NAMESPACE] may contain colons");
    }
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of(path);
  }

  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forWrite(path);
  }

  @Override
  public Plan plan(PlanContext context) {
    Resolution target = context.resolve(path);
    InodeBody body = target.body();
    if (request.hasIfChangeIndex()
        && request.getIfChangeIndex() != InodeRow.changeIndex(target.row())) {
      throw new MetadataException(
              ErrorCode.INODE_CHANGED, "The inode has changed since it was read: " + path)
          .with("wanted", request.getIfChangeIndex())
          .with("found", InodeRow.changeIndex(target.row()));
    }
    checkAllowed(context.caller(), body);
    Optional<MountResolution> mount = context.view().mounts().resolve(path);
    if (request.hasSize() && (mount.isPresent() || body.getKind() != InodeKind.FILE)) {
      throw MetadataException.invalid("size", "can be set only on files outside mounts");
    }
    InodeBody changed = changed(body, mount.isPresent());
    if (request.hasOwner() || request.hasGroup() || request.hasMode()) {
      changed = KeptDirectories.chosen(mount, changed);
    }
    UfsAttributes attributes = storeAttributes();
    Optional<MountResolution> writable = changedMount(context.view().mounts(), attributes);
    if (writable.isPresent()) {
      if (stores.permissionRules(writable.get()) == PermissionRules.HDFS) {
        checkHdfsRules(context.caller(), body);
      }
      return new Plan.ThroughStore(
          stores.setAttributes(context, writable.get(), target, attributes, changed));
    }
    long mtime =
        request.hasMtimeMillis() ? request.getMtimeMillis() : InodeRow.mtimeMillis(target.row());
    byte[] row = InodeRow.withBody(target.row(), mtime, context.nowMillis(), changed);
    return new Plan.Commit(
        List.of(Records.update(target.parentId(), path.name(), body.getId(), row)),
        Done.newBuilder().setInodeId(body.getId()).setChanged(true).build());
  }

  /** The mount that this change goes to; empty if only the namespace changes. */
  private Optional<MountResolution> changedMount(MountTable mounts, UfsAttributes attributes) {
    if (request.hasMtimeMillis()) {
      return MountRules.writable(mounts, path);
    }
    return attributes.isEmpty() ? Optional.empty() : MountRules.forOwnership(mounts, path, stores);
  }

  private InodeBody changed(InodeBody body, boolean mounted) {
    InodeBody.Builder changed = body.toBuilder();
    if (request.hasOwner()) {
      changed.setOwner(request.getOwner());
    }
    if (request.hasGroup()) {
      changed.setGroup(request.getGroup());
    }
    if (request.hasMode()) {
      changed.setMode(request.getMode());
    }
    if (request.hasMtimeMillis()) {
      changed.setMtimeZero(request.getMtimeMillis() == 0);
      if (mounted && body.getKind() != InodeKind.DIRECTORY) {
        changed.setMtimeFromStore(false);
      }
    }
    if (request.hasSize()) {
      changed.setSize(request.getSize());
    }
    if (request.getSetXattrsCount() + request.getRemoveXattrsCount() > 0) {
      changed
          .clearXattrs()
          .addAllXattrs(
              NewInode.checkXattrs(
                  Xattrs.merged(
                      body.getXattrsList(),
                      request.getSetXattrsList(),
                      request.getRemoveXattrsList())));
    }
    return changed.build();
  }

  private UfsAttributes storeAttributes() {
    UfsAttributes attributes = UfsAttributes.NONE;
    if (request.hasOwner()) {
      attributes = attributes.withOwner(request.getOwner());
    }
    if (request.hasGroup()) {
      attributes = attributes.withGroup(request.getGroup());
    }
    if (request.hasMode()) {
      attributes = attributes.withMode(request.getMode());
    }
    if (request.hasMtimeMillis()) {
      attributes = attributes.withMtimeMillis(request.getMtimeMillis());
    }
    return attributes;
  }

  /** The saved permissions of an excluded or deleted entry after this change. */
  InodeBody ofSaved(AppliedView view, Caller caller, InodeBody saved) {
    checkAllowed(caller, saved);
    return KeptDirectories.chosen(view.mounts().resolve(path), changed(saved, true));
  }

  /**
   * Setting the owner or group needs permission even if the value is unchanged, because the change
   * is still written, here and in the store. As in POSIX, an owner may set both to their current
   * values.
   */
  private void checkAllowed(Caller caller, InodeBody body) {
    InodeAccess access = InodeAccess.of(body);
    if (request.hasOwner()) {
      if (request.getOwner().equals(body.getOwner())) {
        Permissions.checkOwner(caller, path, access);
      } else {
        Permissions.checkSuperuser(caller, "change the owner of " + path);
      }
    }
    if (request.hasGroup()) {
      Permissions.checkOwner(caller, path, access);
      if (!request.getGroup().equals(body.getGroup())) {
        checkMember(caller);
      }
    }
    if (request.hasMode()) {
      Permissions.checkOwner(caller, path, access);
    }
    boolean contents =
        request.hasMtimeMillis()
            || request.hasSize()
            || request.getSetXattrsCount() > 0
            || request.getRemoveXattrsCount() > 0;
    if (contents && !caller.user().equals(body.getOwner())) {
      Permissions.check(caller, path, access, Permissions.WRITE);
    }
  }

  /** HDFS has neither of the owner's exemptions in {@link #checkAllowed}. */
  private void checkHdfsRules(Caller caller, InodeBody body) {
    if (request.hasGroup()) {
      checkMember(caller);
    }
    if (request.hasMtimeMillis()) {
      Permissions.check(caller, path, InodeAccess.of(body), Permissions.WRITE);
    }
  }

  private void checkMember(Caller caller) {
    if (!caller.superuser() && !caller.groups().contains(request.getGroup())) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "Permission denied: the owner may choose only a group that they belong to for "
                  + path)
          .with("group", request.getGroup());
    }
  }
}
