package io.cadastre.ufs.spi;

import io.cadastre.core.error.MetadataException;
import java.util.Map;

/**
 * A location in a store, under a name that does not depend on the mount, host or cluster. Two
 * mounts that reach the same data have the same place.
 *
 * <p>Outside AWS, a bucket's realm is {@code s3:HOST:PORT:BUCKET}. A container's is {@code
 * azure:BLOB_HOST:CONTAINER}, that of NFS over loopback is {@code nfs:127.0.0.1(MOUNT_POINT)}, and
 * that of any other directory is {@code host:ID}.
 *
 * @param realm identifies the store, such as {@code s3:aws:bucket}, {@code nfs:filer}, {@code
 *     disk:UUID} or {@code hdfs:service}
 * @param path the path in the store, without a slash at either end; empty for its top
 */
public record StorePlace(String realm, String path) {
  private static final int LONGEST_NAME = 100;

  public StorePlace {
    if (realm.isEmpty() || path.startsWith("/") || path.endsWith("/")) {
      throw new IllegalArgumentException("not a valid location in a store: " + realm + " " + path);
    }
  }

  /**
   * Returns the place of a location whose scheme and authority identify the store on every host.
   */
  public static StorePlace of(UfsLocation location) {
    return new StorePlace(location.scheme() + ":" + location.authority(), trimmed(location.path()));
  }

  /** Removes the leading and trailing slashes of a path. */
  public static String trimmed(String path) {
    return path.replaceAll("^/+|/+$", "");
  }

  /** Returns the place of a path relative to this one. */
  public StorePlace resolve(String relativePath) {
    return relativePath.isEmpty()
        ? this
        : new StorePlace(realm, path.isEmpty() ? relativePath : path + "/" + relativePath);
  }

  /**
   * Returns whether the places are equal, or one contains the other. {@code a/b} does not contain
   * {@code a/bc}.
   */
  public boolean intersects(StorePlace other) {
    return realm.equals(other.realm)
        && (UfsPath.isPrefix(path, other.path) || UfsPath.isPrefix(other.path, path));
  }

  /**
   * Returns whether the realm names an NFS server only by a loopback address. Such an address leads
   * to a tunnel, as with Amazon EFS, and any server can be behind it.
   */
  public boolean isNfsTunnel() {
    return realm.matches("nfs:(localhost|127(\\.\\d+){3}|\\[::1])");
  }

  /**
   * Returns this place under the name in the mount's {@link UfsSettings#STORE_NAME} option, if it
   * is set. The option is for a store that is known by two names.
   *
   * @throws MetadataException INVALID_ARGUMENT if the name is not valid
   */
  public StorePlace named(Map<String, String> options) {
    String name = name(options);
    return name.isEmpty() ? this : new StorePlace("name:" + name, path);
  }

  /**
   * Returns the store's name from a mount's options, or empty if it has none.
   *
   * @throws MetadataException INVALID_ARGUMENT if the name is not valid
   */
  public static String name(Map<String, String> options) {
    String name = options.getOrDefault(UfsSettings.STORE_NAME, "").strip();
    boolean given = options.containsKey(UfsSettings.STORE_NAME);
    if (given && (name.length() > LONGEST_NAME || !name.matches("[A-Za-z0-9][A-Za-z0-9._-]*"))) {
      throw MetadataException.invalid(
          "option " + UfsSettings.STORE_NAME,
          "'"
              + name
              + "'; expected up to "
              + LONGEST_NAME
              + " letters, digits, dots, dashes and underscores, such as data-lake");
    }
    return name;
  }

  @Override
  public String toString() {
    return realm + "/" + path;
  }
}
