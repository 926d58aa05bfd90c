package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.UploadPartCopyRequest;
import software.amazon.awssdk.services.s3.model.UploadPartCopyResponse;

/**
 * The requests of a multipart copy. An upload is invisible until it is completed, so an earlier
 * failure has changed nothing. Thread-safe.
 */
public final class MultipartCopier {
  private static final Logger LOG = LoggerFactory.getLogger(MultipartCopier.class);

  private static final int ABORT_MILLIS = 10_000;

  private final S3Bucket bucket;
  private final CopyMethod method;
  private final DestinationCondition condition;

  public MultipartCopier(S3Bucket bucket, CopyMethod method) {
    this.bucket = bucket;
    this.method = method;
    this.condition = new DestinationCondition(bucket.options());
  }

  /** Starts an upload, which the caller completes or aborts. */
  Upload begin(Copy copy, Map<String, String> headers, StoreDeadline deadline) {
    try {
      String id =
          bucket.write(
              "copy to",
              copy.key(),
              headers,
              deadline,
              limits ->
                  S3Errors.required(
                      bucket
                          .client()
                          .createMultipartUpload(request ->
                              request
                                  .bucket(bucket.name())
                                  .key(copy.key())
                                  .overrideConfiguration(limits))
                          .uploadId(),
                      "UploadId"));
      ObjectStatus source = copy.source();
      return new Upload(copy.key(), id, source.etag(), method.partBytes(source.size()), List.of());
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  /** Returns the part's ETag. */
  public String copyPart(ObjectStatus source, Upload upload, int number, StoreDeadline deadline) {
    long from = (number - 1) * upload.partBytes();
    long bytes = Math.min(upload.partBytes(), source.size() - from);
    // AWS allows a range only if the source has more than 5 MB.
    String range =
        bytes == source.size() && bucket.options().aws()
            ? null
            : "bytes=" + from + "-" + (from + bytes - 1);
    try {
      return SourceCondition.send(
          bucket,
          source,
          deadline,
          (ifMatch, ifUnmodifiedSince) -> {
            UploadPartCopyRequest.Builder request =
                UploadPartCopyRequest.builder()
                    .sourceBucket(bucket.name())
                    .sourceKey(source.key())
                    .copySourceIfMatch(ifMatch)
                    .copySourceIfUnmodifiedSince(ifUnmodifiedSince)
                    .copySourceRange(range)
                    .destinationBucket(bucket.name())
                    .destinationKey(upload.key())
                    .uploadId(upload.id())
                    .partNumber(number);
            return bucket.change(
                "copy",
                source.key(),
                deadline,
                limits ->
                    etagOf(
                        bucket
                            .client()
                            .uploadPartCopy(
                                request
                                    .overrideConfiguration(method.forCopyOf(bytes, limits))
                                    .build())));
          });
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  private static String etagOf(UploadPartCopyResponse response) {
    return S3Errors.required(response.copyPartResult().eTag(), "ETag");
  }

  /**
   * Returns the copy's ETag.
   *
   * @throws UfsException PRECONDITION if the destination is not as expected; ABSENT if the upload
   *     has ended; otherwise as {@link S3Bucket#send}
   */
  String complete(Copy copy, Upload upload, StoreDeadline deadline) {
    List<CompletedPart> parts = new ArrayList<>();
    for (String etag : upload.parts()) {
      parts.add(CompletedPart.builder().partNumber(parts.size() + 1).eTag(etag).build());
    }
    // A conflict is not retried here: S3 requires a new upload.
    return condition.send(
        copy,
        (ifNoneMatch, ifMatch) ->
            bucket.send(
                "copy to",
                upload.key(),
                true,
                deadline,
                limits ->
                    bucket
                        .client()
                        .completeMultipartUpload(request ->
                            request
                                .bucket(bucket.name())
                                .key(upload.key())
                                .uploadId(upload.id())
                                .multipartUpload(made -> made.parts(parts))
                                .ifNoneMatch(ifNoneMatch)
                                .ifMatch(ifMatch)
                                .overrideConfiguration(limits))
                        .eTag()));
  }

  /** Uses its own deadline, because the copy's deadline has usually passed. */
  void abort(Upload upload) {
    String destination = upload.key();
    StoreDeadline deadline = StoreDeadline.afterMillis(ABORT_MILLIS);
    boolean interrupted = Thread.interrupted();
    try {
      bucket.change(
          "abort the copy to",
          destination,
          deadline,
          limits ->
              bucket
                  .client()
                  .abortMultipartUpload(request ->
                      request
                          .bucket(bucket.name())
                          .key(destination)
                          .uploadId(upload.id())
                          .overrideConfiguration(limits)));
    } catch (UfsException e) {
      if (e.kind() == Kind.ABSENT) {
        return;
      }
      LOG.warn(
          "An incomplete multipart upload to {} remains in the store: {}",
          destination,
          e.getMessage());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
