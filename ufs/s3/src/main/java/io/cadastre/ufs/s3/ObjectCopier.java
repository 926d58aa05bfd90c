package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.MetadataDirective;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * Copies an object within its bucket, with all its attributes and a {@link RequestStamp}. The copy
 * appears atomically. CopyObject is the fallback wherever a multipart copy is impossible or would
 * lose an attribute. Thread-safe.
 */
final class ObjectCopier {
  /** The limit of CopyObject on AWS. */
  private static final long MAX_SINGLE_COPY_BYTES = 5L << 30;

  private final S3Bucket bucket;
  private final MultipartCopier multipart;
  private final DestinationCondition condition;
  private final EndpointFeature partCopies = new EndpointFeature(true);
  private final EndpointFeature tagging = new EndpointFeature(true);

  ObjectCopier(S3Bucket bucket, MultipartCopier multipart) {
    this.bucket = bucket;
    this.multipart = multipart;
    this.condition = new DestinationCondition(bucket.options());
  }

  /**
   * Reads the attributes of the source.
   *
   * @throws UfsException PRECONDITION if the source has changed; REFUSED if its copy would be
   *     unreadable
   */
  ObjectHeaders headers(Copy copy, StoreDeadline deadline) {
    String uri = bucket.uri(copy.source().key());
    HeadObjectResponse head =
        StampedObject.read(bucket, copy.source().key(), deadline)
            .filter(now -> now.status().fingerprint().equals(copy.source().fingerprint()))
            .map(StampedObject::head)
            .orElseThrow(
                () -> new UfsException(Kind.PRECONDITION, uri + " has changed in the store"));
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
   * Copies a file within one deadline. More endpoints enforce conditions on uploads than on
   * CopyObject, so a copy to a free key is an upload, unless conditions are known to hold. A locked
   * object is the exception, because some endpoints ignore the lock of a multipart upload. So is an
   * archived object: the upload of an empty one would not read it, and the store could not refuse.
   *
   * @return the copy's ETag
   * @throws UfsException as {@link #copyWhole}
   */
  String copyFile(Copy copy, ObjectHeaders headers, StoreDeadline deadline) {
    S3Options options = bucket.options();
    long size = copy.source().size();
    boolean asUpload =
        size > options.singleCopyMaxBytes()
            || (copy.replaced() == null
                && !headers.hasLock()
                && !headers.isArchived()
                && !options.conditionsHold()
                && options.conditions() != S3Options.Conditions.OFF);
    Optional<String> uploaded = Optional.empty();
    if (asUpload && size == 0) {
      uploaded =
          withTags(copy, headers, deadline)
              .map(all -> bucket.create(copy.key(), new byte[0], all, deadline));
    } else if (asUpload) {
      uploaded =
          begin(copy, headers, () -> true, deadline)
              .map(upload -> complete(copy, upload, deadline));
    }
    return uploaded.orElseGet(() -> copyWhole(copy, headers, deadline));
  }

  private String complete(Copy copy, Upload upload, StoreDeadline deadline) {
    try {
      return Objects.toString(multipart.complete(copy, upload, deadline), "");
    } catch (UfsException e) {
      // Also after a timeout, so that the copy does not appear after the rename has failed.
      multipart.abort(upload);
      throw e;
    }
  }

  /**
   * Copies an object with one CopyObject, which keeps its tags.
   *
   * @return the copy's ETag
   * @throws UfsException PRECONDITION if the source or the destination is not as expected;
   *     otherwise as {@link S3Bucket#change}
   */
  String copyWhole(Copy copy, ObjectHeaders headers, StoreDeadline deadline) {
    return condition.send(
        copy,
        (ifNoneMatch, ifMatch) ->
            bucket.write(
                "copy",
                copy.source().key(),
                headers.all(),
                deadline,
                limits ->
                    bucket
                        .client()
                        .copyObject(
                            request ->
                                request
                                    .sourceBucket(bucket.name())
                                    .sourceKey(copy.source().key())
                                    .copySourceIfMatch(copy.source().condition())
                                    .destinationBucket(bucket.name())
                                    .destinationKey(copy.key())
                                    .metadataDirective(
                                        headers.hasStamp() ? MetadataDirective.REPLACE : null)
                                    .ifNoneMatch(ifNoneMatch)
                                    .ifMatch(ifMatch)
                                    .overrideConfiguration(limits))
                        .copyObjectResult()
                        .eTag()));
  }

  /** Starts a multipart copy. Returns empty if the caller must use {@link #copyWhole} instead. */
  Optional<Upload> begin(
      Copy copy, ObjectHeaders headers, BooleanSupplier proceed, StoreDeadline deadline) {
    // For a large object, the few requests of another try do not matter.
    EndpointFeature feature =
        copy.source().size() > MultipartCopier.PART_BYTES ? new EndpointFeature(true) : partCopies;
    return feature.use(
        () ->
            withTags(copy, headers, deadline)
                .map(all -> multipart.begin(copy, all, proceed, deadline)),
        Optional::empty);
  }

  /** The headers of an upload; empty if only CopyObject can keep the source's attributes. */
  private Optional<Map<String, String>> withTags(
      Copy copy, ObjectHeaders headers, StoreDeadline deadline) {
    if (!headers.hasStamp()) {
      return needsCopyObject(copy, "its metadata, which is too large or not ASCII");
    }
    Map<String, String> all = headers.all();
    try {
      String tags = tagging.use(() -> tags(copy.source().key(), deadline), () -> "");
      if (!tags.isEmpty()) {
        all.put("x-amz-tagging", tags);
      }
      return Optional.of(all);
    } catch (UfsException e) {
      if (e.retryable() || S3Errors.isDisputed(e)) {
        throw e.beforeChange();
      }
      return needsCopyObject(copy, "its tags; grant s3:GetObjectTagging. " + e.getMessage());
    }
  }

  private Optional<Map<String, String>> needsCopyObject(Copy copy, String loss) {
    if (copy.source().size() > MAX_SINGLE_COPY_BYTES) {
      throw new UfsException(
          Kind.REFUSED,
          "Cannot rename "
              + bucket.uri(copy.source().key())
              + ": a multipart copy would lose "
              + loss);
    }
    return Optional.empty();
  }

  private String tags(String key, StoreDeadline deadline) {
    return bucket
        .send(
            "read the tags of",
            key,
            false,
            deadline,
            limits ->
                bucket
                    .client()
                    .getObjectTagging(
                        request ->
                            request.bucket(bucket.name()).key(key).overrideConfiguration(limits)))
        .tagSet()
        .stream()
        .map(
            tag ->
                SdkHttpUtils.urlEncode(tag.key())
                    + "="
                    + SdkHttpUtils.urlEncode(Objects.toString(tag.value(), "")))
        .collect(Collectors.joining("&"));
  }
}
