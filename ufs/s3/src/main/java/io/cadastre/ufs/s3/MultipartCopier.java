package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** The requests of a multipart copy. Thread-safe; keeps a few threads for parts. */
final class MultipartCopier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MultipartCopier.class);

  static final long PART_BYTES = 512L << 20;
  private static final int ABORT_MILLIS = 10_000;
  private static final long MAX_PARTS = 10_000;

  /** Concurrent parts, for all copies of the store. */
  private static final int PART_THREADS = 16;

  private final S3Bucket bucket;
  private final RequestThreads threads;
  private final DestinationCondition condition;

  MultipartCopier(S3Bucket bucket) {
    this.bucket = bucket;
    this.threads = new RequestThreads("s3-part " + bucket.name(), PART_THREADS);
    this.condition = new DestinationCondition(bucket.options());
  }

  /**
   * Starts an upload, and copies its first parts. The caller completes or aborts it. An upload is
   * invisible, so a failure has changed nothing.
   */
  Upload begin(
      Copy copy, Map<String, String> headers, BooleanSupplier proceed, StoreDeadline deadline) {
    Upload upload = null;
    try {
      String id =
          bucket.write(
              "copy to",
              copy.key(),
              headers,
              deadline,
              limits ->
                  bucket
                      .client()
                      .createMultipartUpload(
                          request ->
                              request
                                  .bucket(bucket.name())
                                  .key(copy.key())
                                  .overrideConfiguration(limits))
                      .uploadId());
      upload = new Upload(copy.key(), id, copy.source().etag(), List.of());
      return copyParts(copy.source(), upload, proceed, deadline);
    } catch (UfsException e) {
      if (upload != null) {
        abort(upload);
      }
      throw e.beforeChange();
    }
  }

  /** Copies the next parts, for as long as `proceed` allows. */
  Upload copyParts(
      ObjectStatus source, Upload upload, BooleanSupplier proceed, StoreDeadline deadline) {
    long length = partBytes(source);
    List<Callable<String>> parts = new ArrayList<>();
    for (long from = copiedBytes(source, upload); from < source.size(); from += length) {
      int number = upload.parts().size() + parts.size() + 1;
      String range = "bytes=" + from + "-" + (Math.min(from + length, source.size()) - 1);
      parts.add(() -> copyPart(source, range, upload.key(), upload.id(), number, deadline));
    }
    List<String> etags = new ArrayList<>(upload.parts());
    etags.addAll(threads.first(parts, proceed));
    return new Upload(upload.key(), upload.id(), upload.etag(), etags);
  }

  long copiedBytes(ObjectStatus source, Upload upload) {
    return Math.min(source.size(), upload.parts().size() * partBytes(source));
  }

  private long partBytes(ObjectStatus source) {
    return Math.max(
        Math.min(PART_BYTES, bucket.options().singleCopyMaxBytes()),
        (source.size() + MAX_PARTS - 1) / MAX_PARTS);
  }

  /** Returns the part's ETag. */
  private String copyPart(
      ObjectStatus source,
      String range,
      String destination,
      String upload,
      int number,
      StoreDeadline deadline) {
    return bucket.change(
        "copy",
        source.key(),
        deadline,
        limits ->
            bucket
                .client()
                .uploadPartCopy(
                    request ->
                        request
                            .sourceBucket(bucket.name())
                            .sourceKey(source.key())
                            .copySourceIfMatch(source.condition())
                            .copySourceRange(range)
                            .destinationBucket(bucket.name())
                            .destinationKey(destination)
                            .uploadId(upload)
                            .partNumber(number)
                            .overrideConfiguration(limits))
                .copyPartResult()
                .eTag());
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
                        .completeMultipartUpload(
                            request ->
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
                  .abortMultipartUpload(
                      request ->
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

  @Override
  public void close() {
    threads.close();
  }
}
