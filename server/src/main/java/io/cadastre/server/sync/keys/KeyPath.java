package io.cadastre.server.sync.keys;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.KeyMount;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.mount.InactiveMounts;
import io.cadastre.server.transaction.effects.KeyLeases;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The place of a key or a prefix in the namespace.
 *
 * @param directory the deepest directory of the key that is a valid path
 * @param rest what follows that directory's key; empty for its marker
 */
public record KeyPath(MountPoint mount, NamespacePath directory, String rest) {
  /**
   * Stands for a directory's marker in leases and invalidations. Nothing is written under this
   * name.
   */
  private static final String MARKER = ".cadastre-key";

  private static final Pattern EMPTY_COMPONENTS = Pattern.compile("^/+|(?<=/)/+");

  /**
   * Finds the mount of a request.
   *
   * @throws MetadataException NOT_FOUND, UNSUPPORTED or MOUNT_INACTIVE
   */
  public static MountPoint mountOf(AppliedView view, KeyMount wanted) {
    MountPoint mount =
        view.mounts()
            .byId(wanted.getMountId())
            .filter(found -> found.path().toString().equals(wanted.getPath()))
            .orElseThrow(() ->
                new MetadataException(
                    ErrorCode.NOT_FOUND,
                    "The mount no longer exists; list the mounts again: " + wanted.getPath()));
    if (!mount.isS3()) {
      throw new MetadataException(
          ErrorCode.UNSUPPORTED, "Only mounts of S3 buckets have keys: " + mount.path());
    }
    if (mount.inactive()) {
      throw InactiveMounts.refused(mount);
    }
    return mount;
  }

  /**
   * Returns the key's place. If the key has empty components, its place without them follows,
   * because some stores remove them.
   *
   * @throws MetadataException INVALID_ARGUMENT if the key is too long; PERMISSION_DENIED if another
   *     mount hides it
   */
  public static List<KeyPath> of(AppliedView view, MountPoint mount, String key) {
    checkLength("key", key);
    KeyPath literal = parse(view, mount, key);
    return key.startsWith("/") || key.contains("//")
        ? List.of(literal, parse(view, mount, EMPTY_COMPONENTS.matcher(key).replaceAll("")))
        : List.of(literal);
  }

  /** Refuses a text that is longer than any key. */
  public static void checkLength(String field, String key) {
    if (key.getBytes(StandardCharsets.UTF_8).length > KeyLimits.MAX_KEY_BYTES) {
      throw MetadataException.invalid(
          field, "is longer than " + KeyLimits.MAX_KEY_BYTES + " bytes");
    }
  }

  private static KeyPath parse(AppliedView view, MountPoint mount, String key) {
    NamespacePath directory = mount.path();
    int start = 0;
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', start)) {
      String name = key.substring(start, slash);
      if (!NamespacePath.isValidComponent(name)) {
        break;
      }
      directory = directory.child(name);
      if (view.mounts().isMountPoint(directory)) {
        throw new MetadataException(
            ErrorCode.PERMISSION_DENIED,
            "Permission denied: another mount hides the keys below " + directory);
      }
      start = slash + 1;
    }
    return new KeyPath(mount, directory, key.substring(start));
  }

  /** Whether the namespace can hold the key as a file. */
  public boolean isFile() {
    return NamespacePath.isValidComponent(rest);
  }

  /** The entry that is leased and invalidated for the key. */
  public NamespacePath entry() {
    return directory.child(isFile() ? rest : rest.isEmpty() ? MARKER : KeyLeases.INVALID_KEYS);
  }

  /** Whether a leased entry stands for the marker of its directory. */
  public static boolean isMarker(NamespacePath entry) {
    return !entry.isRoot() && entry.name().equals(MARKER);
  }

  /** The key of the directory, with its slash; empty for the mount point. */
  String directoryKey() {
    return directory.equals(mount.path()) ? "" : directory.relativeTo(mount.path()) + "/";
  }
}
