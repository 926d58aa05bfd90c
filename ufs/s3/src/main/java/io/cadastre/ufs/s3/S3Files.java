package io.cadastre.ufs.s3;

import io.cadastre.core.repository.ObjectLock;
import io.cadastre.ufs.objects.ObjectLookup;
import io.cadastre.ufs.spi.FilesOfStore;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Files below a prefix of a bucket: one object each, which the store shows when it is whole. Where
 * the endpoint does not keep conditions, a name is looked for right before it is used, and somebody
 * else can use it in between. Nothing guards a file and a directory of one name. Thread-safe.
 */
final class S3Files extends FilesOfStore {
  private final S3Bucket bucket;
  private final ObjectLocks locks;
  private final ObjectVersions versions;

  /**
   * @param store of this bucket
   */
  S3Files(S3UnderFileSystem store, S3Bucket bucket) {
    super(store);
    this.bucket = bucket;
    this.locks = new ObjectLocks(bucket);
    this.versions = new ObjectVersions(bucket);
  }

  @Override
  protected byte[] bytes(String file, int mostBytes, StoreDeadline deadline) {
    byte[] bytes = bucket.get(bucket.keyOf(file), mostBytes, deadline);
    if (bytes.length > mostBytes) {
      throw tooLong(file, mostBytes);
    }
    // A store that has directories can return one as an empty object.
    if (bytes.length == 0
        && new ObjectLookup(bucket).object(bucket.keyOf(file), deadline).isEmpty()) {
      throw new UfsException(Kind.ABSENT, "No such object: " + uriOf(file));
    }
    return bytes;
  }

  @Override
  public List<Entry> listAsOf(String directory, long millis, StoreDeadline deadline) {
    Supplier<List<Entry>> current = () -> super.listAsOf(directory, millis, deadline);
    return versioned(() -> versions.list(UfsPath.check(directory), millis, deadline, current))
        .orElseGet(current);
  }

  @Override
  public byte[] readAsOf(String file, long millis, int maxBytes, StoreDeadline deadline) {
    String key = bucket.keyOf(UfsPath.check(file));
    String version = versioned(() -> versions.find(key, millis, deadline)).orElse(null);
    byte[] bytes = bucket.get(key, version, maxBytes, deadline);
    if (bytes.length > maxBytes) {
      throw tooLong(file, maxBytes);
    }
    return bytes;
  }

  /** Empty if the store does not implement versions. */
  private static <T> Optional<T> versioned(Supplier<T> request) {
    try {
      return Optional.ofNullable(request.get());
    } catch (UfsException e) {
      if (e.kind() == Kind.UNSUPPORTED) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public void lock(String file, ObjectLock lock, StoreDeadline deadline) {
    locks.extend(bucket.keyOf(UfsPath.check(file)), lock, deadline);
  }

  @Override
  public boolean createLocked(
      String file, byte[] content, ObjectLock lock, StoreDeadline deadline) {
    return put(UfsPath.check(file), content, locks.headers(lock, deadline), deadline);
  }

  @Override
  protected boolean make(String file, byte[] content, StoreDeadline deadline) {
    return put(file, content, Map.of(), deadline);
  }

  private boolean put(
      String file, byte[] content, Map<String, String> headers, StoreDeadline deadline) {
    String key = bucket.keyOf(file);
    if (!bucket.options().conditionsHold() && head(key, deadline).isPresent()) {
      return false;
    }
    RequestStamp stamp = RequestStamp.next();
    Map<String, String> stamped = new HashMap<>(headers);
    stamped.put(RequestStamp.HEADER, stamp.value());
    try {
      bucket.create(key, content, stamped, deadline);
      return true;
    } catch (UfsException e) {
      if (!S3Errors.isDisputed(e) && !S3Errors.isTaken(e)) {
        throw e;
      }
      // It may have arrived twice, and this is the answer to the second request.
      return isMadeBy(stamp, key, e, deadline);
    }
  }

  private Optional<HeadObjectResponse> head(String key, StoreDeadline deadline) {
    try {
      return bucket.head(key, deadline);
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  private boolean isMadeBy(
      RequestStamp stamp, String key, UfsException refusal, StoreDeadline deadline) {
    Optional<HeadObjectResponse> there;
    try {
      there = bucket.head(key, deadline);
    } catch (UfsException e) {
      throw new UfsException(Kind.UNKNOWN, refusal.getMessage(), refusal);
    }
    if (there.isEmpty()) {
      // With an attempt that nobody answered it may still get there.
      throw refusal.kind() == Kind.UNKNOWN
          ? refusal
          : new UfsException(Kind.UNAVAILABLE, refusal.getMessage(), refusal);
    }
    return stamp.isOn(there.get());
  }

  /** By one request: a bucket needs no look before it, and keeps no directory for it. */
  @Override
  protected void remove(String file, StoreDeadline deadline) {
    bucket.delete(bucket.keyOf(file), null, deadline);
  }
}
