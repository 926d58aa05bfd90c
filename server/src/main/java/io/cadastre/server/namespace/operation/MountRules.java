package io.cadastre.server.namespace.operation;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.mount.Exclusions;
import io.cadastre.server.state.mount.InactiveMounts;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.ufs.spi.UfsLocation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What mounts forbid. Stateless. */
final class MountRules {
  private MountRules() {}

  /**
   * The mount that a change of this path goes to, if any.
   *
   * @throws MetadataException READ_ONLY if that mount is not writable, MOUNT_INACTIVE
   */
  static Optional<MountResolution> writable(MountTable mounts, NamespacePath path) {
    Optional<MountResolution> resolution = mounts.resolve(path);
    if (resolution.isPresent() && !resolution.get().mount().writable()) {
      MountPoint mount = resolution.get().mount();
      if (mount.inactive()) {
        throw InactiveMounts.refused(mount).with("path", path);
      }
      throw new MetadataException(
              ErrorCode.READ_ONLY, "The path is in a read-only mount; " + remedy(mount))
          .with("path", path)
          .with("mount", mount.path());
    }
    return resolution;
  }

  private static String remedy(MountPoint mount) {
    return mount.isAzure()
        ? "Cadastre does not change Azure containers, so write with Azure's own tools or drivers"
        : "make it writable with `cadastre fs update-mount --writable`";
  }

  /**
   * Like {@link #writable}, for the path of a new entry.
   *
   * @throws MetadataException also PERMISSION_DENIED if the mount excludes the path
   */
  static Optional<MountResolution> creatable(MountTable mounts, NamespacePath path) {
    Optional<MountResolution> found = writable(mounts, path);
    if (found.isPresent()
        && NameStates.of(found.get().mount()).excludes(found.get().relativePath())) {
      throw new MetadataException(
              ErrorCode.PERMISSION_DENIED,
              "The path "
                  + path
                  + " "
                  + Exclusions.REASON
                  + "; use another name, or write it directly to the store")
          .with("path", path)
          .with("mount", found.get().mount().path())
          .with(ErrorInfos.EXCLUDED, found.get().mount().option(MountOption.EXCLUDE).orElseThrow());
    }
    return found;
  }

  /** Tells the client of a refused delete that excluded entries may be what keeps the directory. */
  static MetadataException withExclusions(
      MountTable mounts, NamespacePath path, MetadataException refusal) {
    return mounts
        .resolve(path)
        .flatMap(found -> found.mount().option(MountOption.EXCLUDE))
        .map(names -> refusal.with(ErrorInfos.EXCLUDED, names))
        .orElse(refusal);
  }

  /**
   * Returns the value to store for a mount option that is being set.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  static MountOption stored(String name, String typed) {
    return new MountOption(
        name, name.equals(MountOption.EXCLUDE) ? Exclusions.stored(typed) : typed);
  }

  /** Adds the doubts about options that are being set to a store's notice, which may be empty. */
  static String notice(List<MountOption> set, String ofStore) {
    return Stream.concat(
            exclusions(set).flatMap(names -> Exclusions.doubts(names).stream()), Stream.of(ofStore))
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining(". "));
  }

  private static Stream<String> exclusions(List<MountOption> options) {
    return options.stream()
        .filter(option -> option.name().equals(MountOption.EXCLUDE))
        .map(MountOption::value);
  }

  /**
   * The mount that a change of owner, group or mode goes to, if any. A store without owners is not
   * changed, so its mount may be read-only.
   *
   * @throws MetadataException as {@link #writable}
   */
  static Optional<MountResolution> forOwnership(
      MountTable mounts, NamespacePath path, StoreAccess stores) {
    return mounts
        .resolve(path)
        .filter(found -> found.mount().inactive() || stores.hasOwners(found))
        .flatMap(found -> writable(mounts, path));
  }

  /**
   * Refuses a store path that overlaps that of one of these mounts, unless that mount is shared.
   *
   * @throws MetadataException MOUNT_INTERSECTS
   */
  static void checkOverlap(List<MountPoint> others, UfsLocation location, String remedy) {
    for (MountPoint mount : others) {
      if (!mount.shared() && UfsLocation.parse(mount.storeUri()).intersects(location)) {
        throw new MetadataException(
                ErrorCode.MOUNT_INTERSECTS,
                "The store path overlaps that of another mount; " + remedy)
            .with("store", location.uri())
            .with("mount", mount.path())
            .with("mounted", mount.storeUri());
      }
    }
  }

  /**
   * Refuses to move or remove a mount point, or a directory with one inside.
   *
   * @throws MetadataException MOUNT_INSIDE
   */
  static void holdsNoMount(MountTable mounts, NamespacePath path) {
    if (mounts.isMountPointOrAbove(path)) {
      throw new MetadataException(
              ErrorCode.MOUNT_INSIDE,
              "The path is a mount point or has one below it; unmount first")
          .with("path", path);
    }
  }
}
