package io.cadastre.ufs.s3;

import io.cadastre.core.repository.ObjectLock;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import software.amazon.awssdk.services.s3.model.GetObjectLockConfigurationResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ObjectLockEnabled;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;

/** Sets and extends the Object Lock retention of a repository's files. Thread-safe. */
final class ObjectLocks {
  /** The limit of S3's signatures. The SDK hides a larger difference by correcting their dates. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(15);

  private final S3Bucket bucket;
  private volatile boolean isChecked;

  ObjectLocks(S3Bucket bucket) {
    this.bucket = bucket;
  }

  /** The headers of a PUT that creates a locked object. */
  Map<String, String> headers(ObjectLock lock, StoreDeadline deadline) {
    checkBucket(deadline);
    return Map.of(
        "x-amz-object-lock-mode", lock.mode().name(),
        "x-amz-object-lock-retain-until-date", lock.until().toString());
  }

  /** Locks the current version of a key, unless it has a stronger lock. */
  void extend(String key, ObjectLock lock, StoreDeadline deadline) {
    checkBucket(deadline);
    try {
      put(key, lock, deadline);
    } catch (UfsException e) {
      // A store refuses a lock that is shorter or weaker than the present one.
      HeadObjectResponse head =
          bucket
              .head(key, deadline)
              .filter(it -> it.objectLockRetainUntilDate() != null)
              .orElseThrow(() -> e);
      boolean isCompliance = head.objectLockMode() == ObjectLockMode.COMPLIANCE;
      if (!isCompliance && lock.mode() == ObjectLock.Mode.COMPLIANCE) {
        throw new UfsException(
            e.kind(),
            e.getMessage()
                + "; the file has a governance lock, so keep that mode or start a new copy",
            e);
      }
      if (head.objectLockRetainUntilDate().isBefore(lock.until())) {
        put(
            key,
            isCompliance ? new ObjectLock(ObjectLock.Mode.COMPLIANCE, lock.until()) : lock,
            deadline);
      }
    }
  }

  private void put(String key, ObjectLock lock, StoreDeadline deadline) {
    bucket.change(
        "lock",
        key,
        deadline,
        limits ->
            bucket
                .client()
                .putObjectRetention(request ->
                    request
                        .bucket(bucket.name())
                        .key(key)
                        .retention(it -> it.mode(lock.mode().name()).retainUntilDate(lock.until()))
                        .overrideConfiguration(limits)));
  }

  /** A store without Object Lock may ignore the headers of a lock. */
  private void checkBucket(StoreDeadline deadline) {
    if (isChecked) {
      return;
    }
    GetObjectLockConfigurationResponse response;
    try {
      response =
          bucket.send(
              "read the Object Lock configuration of",
              "",
              false,
              deadline,
              limits ->
                  bucket
                      .client()
                      .getObjectLockConfiguration(
                          request -> request.bucket(bucket.name()).overrideConfiguration(limits)));
    } catch (UfsException e) {
      throw e.kind() == Kind.ABSENT || e.kind() == Kind.UNSUPPORTED ? unsupported() : e;
    }
    if (response.objectLockConfiguration() == null
        || response.objectLockConfiguration().objectLockEnabled() != ObjectLockEnabled.ENABLED) {
      throw unsupported();
    }
    response.sdkHttpResponse().firstMatchingHeader("Date").ifPresent(ObjectLocks::checkClock);
    isChecked = true;
  }

  /** A wrong clock could lock files for years, which nobody can undo. */
  private static void checkClock(String date) {
    Instant store = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
    Instant host = Instant.now();
    if (Duration.between(store, host).abs().compareTo(MAX_CLOCK_SKEW) > 0) {
      throw new UfsException(
          Kind.REFUSED,
          "Cannot lock files: the time is "
              + host
              + " on this host, but "
              + store
              + " in the store; correct the wrong clock");
    }
  }

  private UfsException unsupported() {
    return new UfsException(Kind.UNSUPPORTED, ObjectLock.unsupportedIn(bucket.uri("")));
  }
}
