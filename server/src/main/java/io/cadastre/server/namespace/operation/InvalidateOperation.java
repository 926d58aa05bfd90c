package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.Invalidate;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.Operation;
import io.cadastre.server.transaction.Plan;
import io.cadastre.server.transaction.PlanContext;
import io.cadastre.server.transaction.access.PathLists;
import io.cadastre.server.transaction.access.Permissions;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.ChangedPlaces;
import io.cadastre.server.transaction.effects.Invalidations;
import io.cadastre.server.transaction.lock.LockRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Journals a caller's report of changes in stores, with the records of store events. The caller
 * needs write access, as for the change itself. Sends no request to a store.
 */
public final class InvalidateOperation implements Operation {
  private final List<NamespacePath> paths;
  private final boolean recursive;

  /** A place that the caller may invalidate. */
  private record Place(MountResolution target, Resolution found) {}

  public InvalidateOperation(Invalidate request) {
    int count = request.getPathsCount();
    if (count == 0 || count > FrameLimits.MAX_INVALIDATED_PATHS) {
      throw MetadataException.invalid(
          "paths", "expected 1 to " + FrameLimits.MAX_INVALIDATED_PATHS + " paths, got " + count);
    }
    PathLists.checkDepth(request.getPathsList());
    this.paths = request.getPathsList().stream().map(NamespacePath::of).distinct().toList();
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
    Map<NamespacePath, Place> places = new LinkedHashMap<>();
    for (NamespacePath path : paths) {
      for (MountResolution target : targets(context.view().mounts(), path)) {
        places.computeIfAbsent(
            target.isMountPoint() ? target.mount().path() : path,
            at -> new Place(target, checkAccess(context, at)));
      }
    }
    Set<JournalRecord> records = new LinkedHashSet<>();
    long bytes = 0;
    for (Place place : places.values()) {
      for (JournalRecord record : records(context.view(), place.target(), place.found())) {
        bytes += records.add(record) ? record.getSerializedSize() : 0;
      }
      // In a bucket, each ancestor has a record, so the size is quadratic in a path's depth.
      if (bytes > JournalWriter.MAX_OPERATION_BYTES) {
        throw new MetadataException(
                ErrorCode.TOO_LARGE,
                "The paths are too long for one call; send fewer, or invalidate a directory above them")
            .with("limit", JournalWriter.MAX_OPERATION_BYTES);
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
  private static Resolution resolve(PlanContext context, NamespacePath path) {
    Resolution found = null;
    // A binary search for the deepest ancestor that is not below a file.
    for (int low = 0, high = path.depth(), depth = high; low <= high; depth = (low + high) / 2) {
      Optional<Resolution> next =
          context
              .resolver()
              .resolveUnlessBelowFile(context.view(), path.ancestor(depth), context.caller());
      if (next.isPresent()) {
        found = next.get();
        low = depth + 1;
      } else {
        high = depth - 1;
      }
    }
    return found;
  }

  private static Resolution checkAccess(PlanContext context, NamespacePath wanted) {
    Resolution found = resolve(context, wanted);
    NamespacePath path = found.path();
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
    boolean hasEntries = !recursive && (found.isDirectory() || !found.exists());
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
