package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.Invalidate;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeAccess;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.access.Permissions;
import io.cadastre.server.access.Resolution;
import io.cadastre.server.effects.ChangedPlaces;
import io.cadastre.server.effects.Invalidations;
import io.cadastre.server.lock.LockRequest;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Journals a caller's report of changes in stores, with the records of store events. The caller
 * needs write access, as for the change itself. Sends no request to a store.
 */
public final class InvalidateOperation implements Operation {
  private final List<NamespacePath> paths;
  private final boolean recursive;

  public InvalidateOperation(Invalidate request) {
    int count = request.getPathsCount();
    if (count == 0 || count > FrameLimits.MAX_INVALIDATED_PATHS) {
      throw MetadataException.invalid(
          "paths", "expected 1 to " + FrameLimits.MAX_INVALIDATED_PATHS + " paths, got " + count);
    }
    this.paths = request.getPathsList().stream().map(NamespacePath::of).toList();
    this.recursive = request.getRecursive();
  }

  @Override
  public List<NamespacePath> comparedFirst() {
    return List.of();
  }

  /** A path in a directory that is being created or renamed resolves only after that change. */
  @Override
  public LockRequest locks(AppliedView view) {
    return LockRequest.forRead(NamespacePath.ROOT).withAllShared(paths);
  }

  @Override
  public Plan plan(PlanContext context) {
    Set<JournalRecord> records = new LinkedHashSet<>();
    for (NamespacePath path : paths) {
      for (MountResolution target : targets(context.view().mounts(), path)) {
        NamespacePath at = target.isMountPoint() ? target.mount().path() : path;
        records.addAll(records(context.view(), target, checkAccess(context, at)));
      }
    }
    return new Plan.Commit(List.copyOf(records), Done.newBuilder().setChanged(true).build());
  }

  private List<MountResolution> targets(MountTable mounts, NamespacePath path) {
    List<MountResolution> targets = new ArrayList<>();
    mounts.resolve(path).ifPresent(targets::add);
    if (recursive) {
      mounts
          .mountsBelow(path)
          .forEach(below -> targets.add(mounts.resolve(below.path()).orElseThrow()));
    }
    if (targets.isEmpty()) {
      throw new MetadataException(
          ErrorCode.NOT_A_MOUNT,
          path
              + " is not on a mount"
              + (mounts.holdsMountBelow(path)
                  ? "; a recursive call invalidates the mounts below it"
                  : ""));
    }
    return targets;
  }

  /** Returns the path's resolution; that of the file above it, if there is one. */
  private static Resolution checkAccess(PlanContext context, NamespacePath path) {
    Resolution found =
        context
            .resolver()
            .resolveUnlessBelowFile(context.view(), path, context.caller())
            .orElse(null);
    if (found == null) {
      return checkAccess(context, path.parent());
    }
    int depth = found.isDirectory() ? path.depth() : found.directories().size() - 1;
    InodeAccess directory =
        found.isDirectory()
            ? InodeAccess.of(found.body())
            : found.directories().get(depth).access();
    Permissions.check(
        context.caller(), path.ancestor(depth), directory, Permissions.WRITE | Permissions.EXECUTE);
    return found;
  }

  private List<JournalRecord> records(AppliedView view, MountResolution target, Resolution found) {
    long mountId = target.mount().mountId();
    // Another mount or cluster may know a directory that this one has not loaded.
    boolean hasEntries =
        !recursive
            && (found.isDirectory()
                || (!found.exists() && view.formatLevel() >= FormatVersion.DIRECTORY_CHANGES));
    List<JournalRecord> records =
        new ArrayList<>(
            hasEntries
                ? ChangedPlaces.ofEntries(view, mountId, target.relativePath())
                : ChangedPlaces.ofClient(view, mountId, List.of(target.relativePath()), recursive));
    if (records.isEmpty()) {
      // The mount's place in its store is not known yet.
      return List.of(Invalidations.ofPath(view, found.path()));
    }
    if (target.mount().isBucket()) {
      records.addAll(
          ChangedPlaces.ofClient(view, mountId, ancestors(target.relativePath()), false));
    }
    return records;
  }

  /** A directory of a bucket disappears with its last key. */
  private static List<String> ancestors(String path) {
    List<String> ancestors = new ArrayList<>();
    for (int end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
      ancestors.add(path.substring(0, end));
    }
    return ancestors;
  }

  @Override
  public boolean runsWhileReadOnly() {
    return true;
  }
}
