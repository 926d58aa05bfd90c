package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectLookup;
import io.cadastre.ufs.objects.ObjectLookup.Found;
import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.CopyProof.Head;
import io.cadastre.ufs.s3.CopyProof.Maker;
import io.cadastre.ufs.s3.CopyProof.Rename;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.Optional;

/**
 * Renames a file: copies it, verifies the copy, and then deletes the original. A process that dies
 * in between leaves both, and the copy's {@link RequestStamp} shows that they belong together. If
 * the endpoint enforces conditions, the copy replaces only the expected object, and the delete
 * removes only the copied version.
 *
 * <p>{@link TreeMover} renames directories. Thread-safe.
 *
 * <p>SeaweedFS refuses some correct ETags as the condition on a source, and Swift those of
 * multipart objects. On Swift, the copy of such an object has one ETag in listings and another in
 * HEAD.
 */
final class ObjectMover {
  private final S3Bucket bucket;
  private final ObjectLookup lookup;
  private final DisputedChange disputed;
  private final ObjectCopier copier;

  ObjectMover(S3Bucket bucket, ObjectLookup lookup, DisputedChange disputed, ObjectCopier copier) {
    this.bucket = bucket;
    this.lookup = lookup;
    this.disputed = disputed;
    this.copier = copier;
  }

  /**
   * @param actual null for a directory
   */
  void checkExpected(String path, ObjectStatus actual, String expectedFingerprint) {
    if (expectedFingerprint != null
        && (actual == null || !expectedFingerprint.equals(actual.fingerprint()))) {
      throw disputed.changed(path, null);
    }
  }

  /** Reads an object that was just written. A failure leaves the outcome of the change unknown. */
  StampedObject readAfterChange(String path, StoreDeadline deadline) {
    try {
      return StampedObject.read(bucket, bucket.keyOf(path), deadline)
          .orElseThrow(
              () -> new UfsException(Kind.UNAVAILABLE, bucket.uriOf(path) + " was not found"));
    } catch (UfsException e) {
      throw e.afterChange("The entry was changed, but then could not be read: " + e.getMessage());
    }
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

  /**
   * Moves a file, and returns its copy.
   *
   * @param replaced the object at the destination; null if the destination is free
   * @param original the file, if HEAD has just described it
   */
  ObjectStatus moveFile(
      String source,
      ObjectStatus file,
      String destination,
      ObjectStatus replaced,
      Optional<StampedObject> original,
      StoreDeadline deadline) {
    Copy request = new Copy(file, bucket.keyOf(destination), replaced, RequestStamp.newRenameId());
    StampedObject described = original.orElseGet(() -> copier.original(request, deadline));
    ObjectHeaders headers = copier.headers(request, described);
    String etag = copy(source, request, headers, deadline);
    StampedObject there = readAfterChange(destination, deadline);
    ObjectStatus copy = there.status();
    Head evidence =
        there.asEvidence(bucket.options()).withReportedEtag(etag).withOriginal(described);
    CopyProof proof = CopyProof.of(Rename.withId(request.renameId()), file, evidence);
    try {
      if (copy.size() != file.size()) {
        throw wrongCopy(copy, "has " + copy.size() + " bytes instead of " + file.size());
      }
      if (!proof.isMade()) {
        throw wrongCopy(copy, "was overwritten by another program");
      }
      copier.checkAttributes(file, headers, there, deadline);
      delete(source, file.key(), file, file.condition(), deadline);
    } catch (UfsException e) {
      if (e.kind() == Kind.PRECONDITION) {
        // Another program has written a new source, as it could have done after the rename.
        return copy;
      }
      boolean refused = e.kind().changedNothing() && !e.retryable();
      throw refused && proof.isMade() && replaced == null
          ? undo(source, file, destination, copy, e, deadline)
          : leftAtBoth(destination, e, e);
    }
    return copy;
  }

  /** Returns the copy's ETag; null if the store does not report one. */
  private String copy(String source, Copy copy, ObjectHeaders headers, StoreDeadline deadline) {
    try {
      return copier.copyFile(copy, headers, deadline);
    } catch (UfsException e) {
      if (!S3Errors.isDisputed(e) && !S3Errors.isTaken(e) && !S3Errors.isGone(e)) {
        throw e;
      }
      return settle(source, copy, e, deadline);
    }
  }

  /** Finds out which condition has failed, or whether an earlier attempt has made the copy. */
  private String settle(String source, Copy copy, UfsException failure, StoreDeadline deadline) {
    StampedObject there;
    try {
      there = StampedObject.read(bucket, copy.key(), deadline).orElse(null);
    } catch (UfsException e) {
      throw failure.afterChange(failure.getMessage());
    }
    CopyProof proof =
        there == null
            ? null
            : CopyProof.of(
                Rename.withId(copy.renameId()), copy.source(), there.asEvidence(bucket.options()));
    if (there != null && proof.isMade()) {
      return there.status().etag();
    }
    if (!failure.kind().changedNothing()) {
      throw failure;
    }
    if (there != null && !there.status().hasContentOf(copy.replaced())) {
      throw proof.maker() == Maker.UNKNOWN
          ? failure.afterChange(failure.getMessage())
          : new UfsException(
              Kind.EXISTS,
              bucket.uri(copy.key()) + " already exists and was not overwritten",
              failure);
    }
    Found now = lookup.findForChange(source, deadline);
    if (now.absent()) {
      throw lookup.absent(source);
    }
    throw copy.source().hasContentOf(now.file())
        ? S3Errors.retryableIfDisputed(failure)
        : disputed.changed(source, failure);
  }

  private UfsException wrongCopy(ObjectStatus copy, String fault) {
    return new UfsException(
        Kind.REFUSED,
        "The copy at " + bucket.uri(copy.key()) + " " + fault + "; the original was kept");
  }

  /** Deletes the copy if the original is still there, so that the rename has changed nothing. */
  private UfsException undo(
      String source,
      ObjectStatus file,
      String destination,
      ObjectStatus copy,
      UfsException failure,
      StoreDeadline deadline) {
    try {
      if (file.hasContentOf(lookup.findForChange(source, deadline).file())) {
        delete(destination, copy.key(), copy, copy.condition(), deadline);
        return failure;
      }
      return leftAtBoth(destination, failure, failure);
    } catch (UfsException e) {
      return leftAtBoth(destination, failure, e);
    }
  }

  private UfsException leftAtBoth(String destination, UfsException first, UfsException last) {
    return last.afterChange(
        first.getMessage() + "; it may now be at " + bucket.uriOf(destination) + " too");
  }
}
