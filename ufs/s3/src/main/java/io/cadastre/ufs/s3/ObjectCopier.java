package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.BackgroundCopies.Progress;
import io.cadastre.ufs.s3.BackgroundCopies.Work;
import io.cadastre.ufs.s3.CopyProof.Rename;
import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.MetadataDirective;

/**
 * Copies an object within its bucket, with all its attributes and a {@link RequestStamp}, in the
 * way that {@link CopyMethod} chooses. The copy appears atomically. Thread-safe.
 */
final class ObjectCopier implements AutoCloseable {
  private final S3Bucket bucket;
  private final ObjectAttachments attachments;
  private final CopyMethod method;
  private final MultipartCopier multipart;
  private final BackgroundCopies background;
  private final DestinationCondition condition;

  ObjectCopier(S3Bucket bucket) {
    this.bucket = bucket;
    this.attachments = new ObjectAttachments(bucket);
    this.method = new CopyMethod(bucket, attachments);
    this.multipart = new MultipartCopier(bucket, method);
    this.background = new BackgroundCopies(bucket.name());
    this.condition = new DestinationCondition(bucket.options());
  }

  CopyMethod method() {
    return method;
  }

  BackgroundCopies background() {
    return background;
  }

  /**
   * Reads the attributes of the source.
   *
   * @throws UfsException PRECONDITION if the source has changed; REFUSED if its copy would be
   *     unreadable
   */
  ObjectHeaders headers(Copy copy, StoreDeadline deadline) {
    return headers(copy, original(copy, deadline));
  }

  /**
   * @throws UfsException PRECONDITION if the source has changed
   */
  StampedObject original(Copy copy, StoreDeadline deadline) {
    String key = copy.source().key();
    return StampedObject.read(bucket, key, deadline)
        .filter(now -> now.status().fingerprint().equals(copy.source().fingerprint()))
        .orElseThrow(() ->
            new UfsException(Kind.PRECONDITION, bucket.uri(key) + " has changed in the store"));
  }

  /** As {@link #headers(Copy, StoreDeadline)}, for a source that has just been read. */
  ObjectHeaders headers(Copy copy, StampedObject original) {
    String uri = bucket.uri(copy.source().key());
    HeadObjectResponse head = original.head();
    if (ObjectHeaders.isRestored(head)) {
      throw new UfsException(
          Kind.REFUSED,
          "Cannot rename "
              + uri
              + ": it is restored from "
              + head.storageClassAsString()
              + ", and its copy would be archived again; change its storage class first");
    }
    return ObjectHeaders.of(head, copy.stamp());
  }

  /**
   * Copies a file within one deadline.
   *
   * @return the copy's ETag
   * @throws UfsException as {@link #copyWhole}
   */
  String copyFile(Copy copy, ObjectHeaders headers, StoreDeadline deadline) {
    Optional<Map<String, String>> ofUpload =
        method.uploadHeaders(copy, () -> headers, true, deadline);
    Optional<String> uploaded =
        copy.source().size() == 0
            ? ofUpload.map(all -> bucket.create(copy.key(), new byte[0], all, deadline))
            : ofUpload
                .flatMap(all -> beginParts(copy, all, deadline))
                .flatMap(upload -> finish(copy, upload, deadline));
    return uploaded.orElseGet(() -> copyWhole(copy, headers, deadline));
  }

  /** Returns empty if CopyObject must make the copy instead. */
  private Optional<Upload> beginParts(
      Copy copy, Map<String, String> headers, StoreDeadline deadline) {
    try {
      return Optional.of(multipart.begin(copy, headers, deadline));
    } catch (UfsException e) {
      if (method.fallsBack(copy.source(), e)) {
        return Optional.empty();
      }
      throw withPermissions(e);
    }
  }

  /** Returns the copy's ETag, or empty if CopyObject must make the copy instead. */
  private Optional<String> finish(Copy copy, Upload begun, StoreDeadline deadline) {
    Upload upload = begun;
    try {
      upload = allParts(copy.source(), begun, deadline);
      return Optional.of(Objects.toString(multipart.complete(copy, upload, deadline), ""));
    } catch (UfsException e) {
      // Also after a timeout, so that the copy does not appear after the rename has failed.
      abort(upload);
      if (upload.parts().isEmpty() && method.fallsBack(copy.source(), e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Upload allParts(ObjectStatus source, Upload begun, StoreDeadline deadline) {
    if (begun.partCount(source) == 1) {
      return begun.withParts(List.of(multipart.copyPart(source, begun, 1, deadline)));
    }
    Upload upload = begun;
    while (!upload.hasAllParts(source)) {
      bucket.begin(deadline);
      Progress progress =
          background.advance(List.of(partsOf(source, upload)), () -> true, deadline).get(0);
      if (progress.failure().isPresent()) {
        throw progress.failure().get();
      }
      upload = progress.upload();
    }
    background.forget(upload);
    return upload;
  }

  /**
   * Starts a copy in steps, but changes nothing that is visible.
   *
   * @param alone whether the object is renamed by itself, and not with its directory
   */
  Upload begin(Copy copy, boolean alone, StoreDeadline deadline) {
    return method
        .uploadHeaders(copy, () -> headers(copy, deadline), alone, deadline)
        .flatMap(all -> beginParts(copy, all, deadline))
        .orElseGet(() -> announceWhole(copy));
  }

  /** Returns the entry that a position must have before a later step sends the CopyObject. */
  Upload announceWhole(Copy copy) {
    Upload upload = Upload.whole(copy);
    background.mayArriveFor(upload, Duration.ZERO);
    return upload;
  }

  Work partsOf(ObjectStatus source, Upload upload) {
    return new Work(
        upload,
        upload.partCount(source),
        number ->
            Optional.of(
                multipart.copyPart(
                    source, upload, number, method.deadlineFor(upload.partBytes()))));
  }

  /**
   * Completes a multipart copy in steps.
   *
   * @throws UfsException as {@link MultipartCopier#complete}
   */
  void complete(Copy copy, Upload upload, StoreDeadline deadline) {
    method.checkStillInParts(copy.source(), deadline);
    multipart.complete(copy, upload, deadline);
  }

  void abort(Upload upload) {
    background.forget(upload);
    if (!upload.isWhole()) {
      multipart.abort(upload);
    }
  }

  /**
   * Gives up copies in steps. A CopyObject cannot be stopped, so this waits for one step's time if
   * any may still arrive.
   *
   * @return whether all have ended; otherwise the next step must call this again
   */
  boolean abandon(List<Upload> uploads, String renameId, StoreDeadline deadline) {
    if (uploads.stream().anyMatch(upload -> mayArrive(upload, renameId, deadline))) {
      BackgroundCopies.pause(deadline);
      return false;
    }
    uploads.forEach(this::abort);
    return true;
  }

  private boolean mayArrive(Upload upload, String renameId, StoreDeadline deadline) {
    if (!upload.isWhole() || !upload.parts().isEmpty()) {
      return false;
    }
    return background.isRunning(upload)
        || (background.mayArriveLate(upload)
            && StampedObject.read(bucket, upload.key(), deadline)
                .map(there -> there.asEvidence(bucket.options()))
                .filter(there -> CopyProof.of(Rename.withId(renameId), null, there).isOurs())
                .isEmpty());
  }

  /**
   * Copies an object with one CopyObject, which keeps its tags and annotations.
   *
   * @return the copy's ETag
   * @throws UfsException PRECONDITION if the source or the destination is not as expected;
   *     otherwise as {@link S3Bucket#change}
   */
  String copyWhole(Copy copy, ObjectHeaders headers, StoreDeadline deadline) {
    try {
      return copyObject(copy, headers, deadline);
    } catch (UfsException e) {
      if (S3Errors.isInvalidArgument(e) && copy.source().isMarker() && copy.source().size() == 0) {
        // A store that has directories may refuse to copy one.
        return bucket.directories().createMarker(copy.key(), headers.all(), deadline);
      }
      throw withPermissions(e);
    }
  }

  private static UfsException withPermissions(UfsException failure) {
    return S3Errors.isAccessDenied(failure)
        ? new UfsException(
            Kind.DENIED,
            failure.getMessage()
                + "; an object with tags also needs s3:GetObjectTagging and s3:PutObjectTagging,"
                + " and one with annotations s3:GetObjectAnnotation and s3:PutObjectAnnotation",
            failure.getCause())
        : failure;
  }

  private String copyObject(Copy copy, ObjectHeaders headers, StoreDeadline deadline) {
    CopyObjectRequest.Builder request =
        CopyObjectRequest.builder()
            .sourceBucket(bucket.name())
            .sourceKey(copy.source().key())
            .destinationBucket(bucket.name())
            .destinationKey(copy.key())
            .metadataDirective(headers.hasStamp() ? MetadataDirective.REPLACE : null);
    return SourceCondition.send(
        bucket,
        copy.source(),
        deadline,
        (sourceIfMatch, ifUnmodifiedSince) -> {
          request.copySourceIfMatch(sourceIfMatch).copySourceIfUnmodifiedSince(ifUnmodifiedSince);
          return condition.send(
              copy,
              (ifNoneMatch, ifMatch) ->
                  send(
                      request.ifNoneMatch(ifNoneMatch).ifMatch(ifMatch),
                      copy.source(),
                      headers,
                      deadline));
        });
  }

  private String send(
      CopyObjectRequest.Builder request,
      ObjectStatus source,
      ObjectHeaders headers,
      StoreDeadline deadline) {
    return bucket.write(
        "copy",
        source.key(),
        headers.all(),
        deadline,
        limits -> {
          request.overrideConfiguration(method.forCopyOf(source.size(), limits));
          return bucket.client().copyObject(request.build()).copyObjectResult().eTag();
        });
  }

  /** Whether {@link #checkAttributes} has anything to check. */
  boolean mayLoseAttributes(ObjectHeaders headers) {
    return headers.hasLock() || (headers.tags() > 0 && !bucket.options().aws());
  }

  /**
   * Checks a copy before its original is deleted, and repairs its tags. Ceph drops them from a copy
   * with new metadata, and from a multipart upload.
   *
   * @throws UfsException REFUSED if the copy lacks a lock; or if the store refuses the tags
   */
  void checkAttributes(
      ObjectStatus source, ObjectHeaders headers, StampedObject copy, StoreDeadline deadline) {
    headers.checkLock(copy);
    if (!bucket.options().aws() && headers.hasMoreTagsThan(copy)) {
      attachments.copyTags(source, copy.status(), deadline);
    }
  }

  @Override
  public void close() {
    background.close();
  }
}
