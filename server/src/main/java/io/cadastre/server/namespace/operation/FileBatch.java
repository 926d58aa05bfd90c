package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.FrameLimits;
import io.cadastre.core.api.proto.FilePaths;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.transaction.access.PathResolver;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** The files of one call that changes many, all in one bucket. Immutable. */
record FileBatch(List<NamespacePath> paths) {
  /**
   * @throws MetadataException INVALID_ARGUMENT, INVALID_PATH or TOO_LARGE
   */
  static FileBatch of(FilePaths request) {
    int count = request.getPathsCount();
    if (count == 0 || count > FrameLimits.MAX_BATCH_PATHS) {
      throw MetadataException.invalid(
          "paths", "expected 1 to " + FrameLimits.MAX_BATCH_PATHS + " paths, got " + count);
    }
    if (request.getSerializedSize() > FrameLimits.MAX_BATCH_BYTES) {
      throw new MetadataException(
              ErrorCode.TOO_LARGE, "The paths are too long for one call; send fewer at a time")
          .with("limit", FrameLimits.MAX_BATCH_BYTES);
    }
    List<NamespacePath> paths =
        request.getPathsList().stream().map(NamespacePath::of).sorted().toList();
    for (int i = 0; i < count; i++) {
      NamespacePath path = paths.get(i);
      if (path.isRoot()) {
        throw MetadataException.invalid("paths", "expected the paths of files, got the root");
      }
      if (i > 0 && paths.get(i - 1).isPrefixOf(path)) {
        throw MetadataException.invalid(
            "paths", path + " is given twice, or is below another of them");
      }
    }
    return new FileBatch(paths);
  }

  List<NamespacePath> parents() {
    return paths.stream().map(NamespacePath::parent).distinct().toList();
  }

  /** The path that {@link ParentDirectories} locks for each file, in the same order. */
  List<NamespacePath> lockedPaths(PathResolver resolver, AppliedView view) {
    return paths.stream()
        .map(path -> ParentDirectories.lockedPath(resolver, view, path, true))
        .toList();
  }

  /**
   * The mount that holds all files.
   *
   * @param rule one of {@link MountRules}, which each path must pass
   * @throws MetadataException INVALID_ARGUMENT, CROSS_MOUNT, or as the rule
   */
  MountPoint mount(StoreAccess stores, Function<NamespacePath, Optional<MountResolution>> rule) {
    Set<MountPoint> mounts = new HashSet<>();
    for (NamespacePath path : paths) {
      mounts.add(
          rule.apply(path)
              .filter(stores::supportsBatches)
              .orElseThrow(() ->
                  MetadataException.invalid(
                      "paths", path + " is not in a bucket; make one call for each file"))
              .mount());
    }
    if (mounts.size() > 1) {
      throw new MetadataException(
          ErrorCode.CROSS_MOUNT, "The paths are in different mounts; make one call for each");
    }
    return mounts.iterator().next();
  }
}
