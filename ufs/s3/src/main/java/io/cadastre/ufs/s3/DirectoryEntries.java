package io.cadastre.ufs.s3;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.core.bucket.S3Product;
import io.cadastre.ufs.objects.ListPage;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Handles stores that serve a file system as a bucket, such as SeaweedFS. There, a directory is an
 * entry even without a marker: HEAD finds it, it makes a conditional PUT of its marker fail, and
 * delimited listings show it after its last key is gone.
 *
 * <p>Such an entry is recognized by behavior: HEAD finds a key that no listing shows. AWS gets no
 * request from these checks.
 *
 * <p>Ozone lists its {@linkplain ObjectStatus#isRealDirectory directories}, and ignores the last
 * slash of a key: HEAD and DELETE of {@code a/} reach the file {@code a}. Thread-safe.
 *
 * <p>SeaweedFS cannot copy a marker, and its markers keep no stamp. A rename creates new ones
 * there.
 */
final class DirectoryEntries {
  private static final String OZONE_SNAPSHOTS = ".snapshot/";

  private final S3Bucket bucket;

  /** Whether a directory was seen to vanish with its last file, in a store that lists by key. */
  private volatile boolean vanish;

  DirectoryEntries(S3Bucket bucket) {
    this.bucket = bucket;
  }

  /**
   * Creates an empty marker, and returns its ETag.
   *
   * @throws UfsException as {@link S3Bucket#create(String, byte[], Map, StoreDeadline)}
   */
  String createMarker(String key, Map<String, String> headers, StoreDeadline deadline) {
    try {
      return bucket.create(key, new byte[0], headers, deadline);
    } catch (UfsException e) {
      if (e.kind() != Kind.PRECONDITION || !S3Errors.isTaken(e) || !isUnlisted(key, deadline)) {
        throw e;
      }
      return bucket.put(key, new byte[0], headers, null, deadline);
    }
  }

  /**
   * Removes the empty directories that a deleted tree has left, deepest first. Stops at the first
   * object or marker, and at the first directory that the store keeps.
   *
   * @param top the key of the tree's marker
   * @param onlyFiles whether the tree had files and no marker, so that no delete has named a
   *     directory
   * @param proceed asked before each delete
   * @return false if `proceed` has interrupted the work
   */
  boolean removeEmpty(
      String top, boolean onlyFiles, BooleanSupplier proceed, StoreDeadline deadline) {
    Deque<String> directories = new ArrayDeque<>();
    if (!vanish && isFound(top, deadline)) {
      if (!isListed(top.substring(0, top.length() - 1), deadline)) {
        directories.push(top);
      }
    } else if (onlyFiles && bucket.order().isByKey()) {
      vanish = true;
    }
    while (!directories.isEmpty()) {
      String directory = directories.peek();
      ListPage page =
          bucket.list(new ListQuery(directory, "/", "", "", ListQuery.PAGE_KEYS), deadline);
      if (!page.objects().isEmpty()) {
        break;
      }
      page.prefixes().forEach(directories::push);
      if (page.prefixes().isEmpty()) {
        if (!proceed.getAsBoolean()) {
          return false;
        }
        bucket.delete(directories.pop(), null, deadline);
        if (isFound(directory, deadline)) {
          break;
        }
      }
    }
    return true;
  }

  /**
   * See {@link io.cadastre.ufs.spi.UnderFileSystem#impliesDirectory}. False for Ozone's real
   * directories, and for a name that {@link #checkName} may refuse.
   */
  boolean isImplied(String path) {
    boolean mayBeRefusedByOzone =
        bucket.product().mayBeOzone()
            && (path.indexOf(':') >= 0 || bucket.directoryKey(path).startsWith(OZONE_SNAPSHOTS));
    return bucket.product() != S3Product.OZONE
        && !mayBeRefusedByOzone
        && (path.indexOf('\\') < 0 || bucket.options().aws());
  }

  /**
   * Checks the path of a new entry. Call it after a lookup, whose response identifies the server.
   *
   * @throws UfsException REFUSED if the store cannot hold it; never UNKNOWN
   */
  void checkName(String path, StoreDeadline deadline) {
    checkBackslash(path, deadline);
    checkOzoneName(path, deadline);
  }

  /**
   * Ozone answers a write to an invalid name with status 500, which a rename would retry forever.
   * Only some layouts forbid a colon, and there even HEAD fails.
   */
  private void checkOzoneName(String path, StoreDeadline deadline) {
    String key = bucket.keyOf(path);
    boolean reserved = (key + "/").startsWith(OZONE_SNAPSHOTS);
    if (bucket.product() != S3Product.OZONE || (!reserved && key.indexOf(':') < 0)) {
      return;
    }
    if (reserved) {
      throw invalidName(path, "Ozone reserves " + OZONE_SNAPSHOTS + "; use another name");
    }
    try {
      bucket.headOnce(key, deadline);
    } catch (UfsException e) {
      throw S3Errors.isInternalError(e)
          ? invalidName(path, "this Ozone bucket allows no colon; use a name without one")
          : e.beforeChange();
    }
  }

  private UfsException invalidName(String path, String reason) {
    return new UfsException(Kind.REFUSED, "Cannot create " + bucket.uriOf(path) + ": " + reason);
  }

  /**
   * A store that reads a backslash as a slash would write to another path, and could replace the
   * objects there. It finds an existing key under a name with an additional backslash.
   */
  private void checkBackslash(String path, StoreDeadline deadline) {
    if (path.indexOf('\\') < 0 || bucket.options().aws()) {
      return;
    }
    String root = bucket.directoryKey("");
    boolean normalizes =
        firstPage(root, deadline).objects().stream()
            .limit(1)
            .map(object -> root + "\\" + object.key().substring(root.length()))
            .anyMatch(alias -> isUnlisted(alias, deadline));
    if (normalizes) {
      throw invalidName(path, "the store treats a backslash as a slash; use a name without one");
    }
  }

  private boolean isUnlisted(String key, StoreDeadline deadline) {
    return isFound(key, deadline) && !isListed(key, deadline);
  }

  private boolean isListed(String key, StoreDeadline deadline) {
    return firstPage(key, deadline).objects().stream().anyMatch(o -> o.key().equals(key));
  }

  /** Some stores deny HEAD for a missing key, and some refuse keys that they cannot hold. */
  private boolean isFound(String key, StoreDeadline deadline) {
    try {
      return !bucket.options().aws() && bucket.head(key, deadline).isPresent();
    } catch (UfsException e) {
      if (e.kind() == Kind.REFUSED || (e.kind() == Kind.DENIED && !e.retryable())) {
        return false;
      }
      throw e.beforeChange();
    }
  }

  private ListPage firstPage(String prefix, StoreDeadline deadline) {
    try {
      return bucket.list(bucket.firstKeys(prefix, 1), deadline);
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }
}
