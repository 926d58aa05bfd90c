package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectLookup;
import io.cadastre.ufs.objects.ObjectLookup.Found;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Looks at what is there after a store has refused a change for just that ({@link
 * S3Errors#isDisputed}). A request that arrived twice is refused for what it has done itself.
 * Stateless; thread-safe.
 */
final class DisputedChange {
  private final S3Bucket bucket;
  private final ObjectLookup lookup;

  DisputedChange(S3Bucket bucket, ObjectLookup lookup) {
    this.bucket = bucket;
    this.lookup = lookup;
  }

  /**
   * Returns if this request has created the empty object, as its stamp shows.
   *
   * @throws UfsException EXISTS if somebody else's is there, UNAVAILABLE if nothing is, UNKNOWN if
   *     it cannot be told
   */
  void checkMade(
      String path, String key, RequestStamp stamp, UfsException failure, StoreDeadline deadline) {
    Found now;
    Optional<HeadObjectResponse> there;
    try {
      now = lookup.find(path, deadline);
      there = now.absent() ? Optional.empty() : bucket.head(key, deadline);
    } catch (UfsException e) {
      throw unclear(failure);
    }
    if (now.absent()) {
      throw refusedForNow(failure);
    }
    if (there.isPresent() && stamp.isOn(there.get())) {
      return;
    }
    boolean others =
        there
            .map(made ->
                (made.contentLength() != null && made.contentLength() != 0)
                    || !RequestStamp.of(made).value().isEmpty())
            .orElse(now.file() == null);
    if (!others) {
      throw unclear(failure);
    }
    throw new UfsException(
        Kind.EXISTS, bucket.uriOf(path) + " already exists and was not overwritten", failure);
  }

  /**
   * Ends normally if nothing is at a path any more.
   *
   * @param file that was to be deleted; null for a directory
   * @throws UfsException PRECONDITION if another file is there, UNAVAILABLE if it is the same,
   *     UNKNOWN if it cannot be told
   */
  void checkDeleted(String path, ObjectStatus file, UfsException failure, StoreDeadline deadline) {
    Found now;
    try {
      now = lookup.find(path, deadline);
    } catch (UfsException e) {
      throw unclear(failure);
    }
    if (now.absent()) {
      return;
    }
    throw file == null || file.hasContentOf(now.file())
        ? refusedForNow(failure)
        : changed(path, failure);
  }

  UfsException changed(String path, UfsException cause) {
    return new UfsException(
        Kind.PRECONDITION,
        bucket.uriOf(path) + " has changed in the store; load its metadata and try again",
        cause);
  }

  private static UfsException unclear(UfsException failure) {
    return S3Errors.retryableIfDisputed(failure).afterChange(failure.getMessage());
  }

  private static UfsException refusedForNow(UfsException failure) {
    return new UfsException(Kind.UNAVAILABLE, failure.getMessage(), failure);
  }
}
