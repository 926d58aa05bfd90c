package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.S3Lookup.Found;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsPath;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Renames a file by copying and deleting.
 *
 * <p>A file is copied, the copy's size compared, and then the old key deleted: a process that dies
 * in between leaves both, with equal fingerprints unless the store gave the copy another kind of
 * etag. A copy is never deleted before the original was seen. Where the endpoint keeps conditions,
 * the copy replaces nothing and the delete takes only what was copied.
 *
 * <p>{@link TreeMover} renames directories. Thread-safe.
 */
final class ObjectMover {
  private final S3Bucket bucket;
  private final S3Lookup lookup;
  private final DisputedChange disputed;
  private final ObjectCopier copier;

  ObjectMover(S3Bucket bucket, S3Lookup lookup, DisputedChange disputed, ObjectCopier copier) {
    this.bucket = bucket;
    this.lookup = lookup;
    this.disputed = disputed;
    this.copier = copier;
  }

  void checkExpected(String path, ObjectStatus actual, String expectedFingerprint) {
    if (expectedFingerprint != null && !expectedFingerprint.equals(actual.fingerprint())) {
      throw disputed.changed(path, null);
    }
  }

  /**
   * Gives the directory above a path a marker, so that it stays when its last entry goes. Nobody
   * sees the marker: if this fails, nothing has changed.
   */
  void keepParent(String path, StoreDeadline deadline) {
    String parent = UfsPath.parent(path);
    if (parent.isEmpty()) {
      return;
    }
    try {
      bucket.create(bucket.directoryKey(parent), RequestStamp.next(), deadline);
    } catch (UfsException e) {
      // Whichever attempt or program has made it.
      if (!S3Errors.isTaken(e)) {
        throw e.beforeChange();
      }
    }
  }

  /** What is at a path right after it was changed; if that is not known, nor is the outcome. */
  ObjectStatus statusAfterChange(String path, StoreDeadline deadline) {
    String key = bucket.keyOf(path);
    Optional<HeadObjectResponse> head;
    try {
      head = bucket.head(key, deadline);
    } catch (UfsException e) {
      throw new UfsException(
          Kind.UNKNOWN, "The entry was changed, but then could not be read: " + e.getMessage(), e);
    }
    return ObjectStatus.of(
        key,
        head.orElseThrow(
            () ->
                new UfsException(
                    Kind.UNKNOWN, bucket.uriOf(path) + " was created, but then was not found")));
  }

  /** Deletes a key that was seen; see {@link DisputedChange#checkDeleted}. */
  void delete(String path, String key, ObjectStatus file, String etag, StoreDeadline deadline) {
    try {
      bucket.delete(key, etag, deadline);
    } catch (UfsException e) {
      if (!S3Errors.isDisputed(e)) {
        throw e;
      }
      disputed.checkDeleted(path, file, e, deadline);
    }
  }

  /** Moves a file to where nothing is. */
  ObjectStatus moveFile(
      String source, ObjectStatus file, String destination, StoreDeadline deadline) {
    keepParent(source, deadline);
    Optional<String> made = copyToFree(source, file, destination, deadline);
    ObjectStatus copy = statusAfterChange(destination, deadline);
    if (copy.size() != file.size()) {
      UfsException wrong = wrongCopy(file, destination, copy);
      throw made.filter(copy.etag()::equals).isPresent()
          ? takeBack(source, destination, copy, wrong, deadline)
          : new UfsException(Kind.UNKNOWN, wrong.getMessage());
    }
    try {
      delete(source, file.key(), file, file.condition(), deadline);
    } catch (UfsException e) {
      throw takeBack(source, destination, copy, e, deadline);
    }
    return copy;
  }

  /** The etag that the store says the copy has; empty if it does not say. */
  private Optional<String> copyToFree(
      String source, ObjectStatus file, String destination, StoreDeadline deadline) {
    RequestStamp stamp = RequestStamp.next();
    String key = bucket.keyOf(destination);
    try {
      return Optional.ofNullable(copier.copyToFree(file, key, stamp, deadline));
    } catch (UfsException e) {
      if (!S3Errors.isDisputed(e)) {
        throw e;
      }
      try {
        disputed.checkMade(destination, key, stamp, false, file.size(), e, deadline);
        return Optional.empty();
      } catch (UfsException settled) {
        throw settled.kind() == Kind.UNAVAILABLE
            ? whyNotCopied(source, file, settled, deadline)
            : settled;
      }
    }
  }

  /** A copy has two conditions, and a store says only that one did not hold. */
  private UfsException whyNotCopied(
      String source, ObjectStatus file, UfsException failure, StoreDeadline deadline) {
    Found now = lookup.findForChange(source, deadline);
    if (now.absent()) {
      return lookup.absent(source);
    }
    return file.hasContentOf(now.file()) ? failure : disputed.changed(source, failure);
  }

  private UfsException wrongCopy(ObjectStatus file, String destination, ObjectStatus copy) {
    return new UfsException(
        Kind.REFUSED,
        "The copy at "
            + bucket.uriOf(destination)
            + " has "
            + copy.size()
            + " bytes instead of "
            + file.size()
            + "; the original was kept");
  }

  /**
   * The old key was not deleted: removes the copy, so that nothing has changed. Only if the
   * original is seen there, since the copy may else be all that is left, and only if no request to
   * delete it can be on its way.
   */
  private UfsException takeBack(
      String source,
      String destination,
      ObjectStatus copy,
      UfsException failure,
      StoreDeadline deadline) {
    UfsException left = failure;
    if (failure.kind().changedNothing() && failure.kind() != Kind.UNAVAILABLE) {
      try {
        if (lookup.find(source, deadline).file() != null) {
          delete(destination, copy.key(), copy, copy.condition(), deadline);
          return failure;
        }
      } catch (UfsException e) {
        left = e;
      }
    }
    return new UfsException(
        Kind.UNKNOWN,
        failure.getMessage() + "; it may now be at " + bucket.uriOf(destination) + " too",
        left);
  }
}
