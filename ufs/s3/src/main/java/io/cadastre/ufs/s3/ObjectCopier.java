package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.StepPosition.Upload;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Copies an object within its bucket, with its metadata, by one request or in parts, some at a
 * time. Nothing is at the destination before all of it is. Thread-safe; keeps a few threads for
 * parts.
 */
final class ObjectCopier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ObjectCopier.class);

  static final long PART_BYTES = 512L << 20;
  private static final int ABORT_MILLIS = 10_000;

  /** Most parts of an upload. */
  private static final long MAX_PARTS = 10_000;

  /** Parts under way at once, for all copies of the store. */
  private static final int PART_THREADS = 16;

  private final S3Bucket bucket;
  private final RequestThreads threads;

  ObjectCopier(S3Bucket bucket) {
    this.bucket = bucket;
    this.threads = new RequestThreads("s3-part " + bucket.name(), PART_THREADS);
  }

  /**
   * Copies an object so that it replaces nothing, as well as the endpoint can. Few look at
   * conditions of copies, more at those of other writes: unless copies are known to be safe, an
   * object is put together of one part, and an empty one is written.
   *
   * @param stamp for the copy, if it is made in one of these ways
   * @return the copy's etag
   * @throws UfsException as {@link #copy}
   */
  String copyToFree(
      ObjectStatus source, String destination, RequestStamp stamp, StoreDeadline deadline) {
    S3Options options = bucket.options();
    if (options.conditionsHold() || options.conditions() == S3Options.Conditions.OFF) {
      return copy(source, destination, stamp, deadline);
    }
    try {
      return source.size() == 0
          ? bucket.create(destination, source(source, deadline), stamp, deadline)
          : copyInParts(source, destination, stamp, deadline);
    } catch (UfsException e) {
      if (e.kind() != Kind.UNSUPPORTED) {
        throw e;
      }
      return copy(source, destination, stamp, deadline);
    }
  }

  /**
   * Copies an object.
   *
   * @param stamp for the copy, if it is made in parts
   * @return the copy's etag
   * @throws UfsException PRECONDITION if the source has changed, or if something is at the
   *     destination and the store looks at that; as {@link S3Bucket#change}
   */
  String copy(ObjectStatus source, String destination, RequestStamp stamp, StoreDeadline deadline) {
    return source.size() <= bucket.options().singleCopyMaxBytes()
        ? bucket.copy(
            source.key(), source.condition(), destination, source.unusualStorageClass(), deadline)
        : copyInParts(source, destination, stamp, deadline);
  }

  private String copyInParts(
      ObjectStatus source, String destination, RequestStamp stamp, StoreDeadline deadline) {
    Upload upload = begin(source, destination, stamp, deadline);
    try {
      upload = copyParts(source, upload, () -> true, deadline);
    } catch (UfsException e) {
      abort(upload);
      // Parts are nothing that anybody sees.
      throw e.beforeChange();
    }
    return complete(upload, deadline);
  }

  /** Starts a multipart copy. The caller completes or aborts it. */
  Upload begin(
      ObjectStatus source, String destination, RequestStamp stamp, StoreDeadline deadline) {
    String id = begin(source, source(source, deadline), destination, stamp, deadline);
    return new Upload(destination, id, source.etag(), List.of());
  }

  /** Nobody sees an upload that was begun: if this fails, nothing has changed. */
  private String begin(
      ObjectStatus source,
      HeadObjectResponse head,
      String destination,
      RequestStamp stamp,
      StoreDeadline deadline) {
    try {
      return bucket.change(
          "copy to",
          destination,
          deadline,
          limits ->
              bucket
                  .client()
                  .createMultipartUpload(
                      request ->
                          request
                              .bucket(bucket.name())
                              .key(destination)
                              .metadata(stamp.on(head.metadata()))
                              .contentType(head.contentType())
                              .contentEncoding(head.contentEncoding())
                              .contentDisposition(head.contentDisposition())
                              .contentLanguage(head.contentLanguage())
                              .cacheControl(head.cacheControl())
                              .storageClass(source.unusualStorageClass())
                              .overrideConfiguration(limits))
                  .uploadId());
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  /** The source with its metadata, if it is still the one. */
  private HeadObjectResponse source(ObjectStatus source, StoreDeadline deadline) {
    return bucket
        .head(source.key(), deadline)
        .filter(head -> ObjectStatus.of(source.key(), head).etag().equals(source.etag()))
        .orElseThrow(
            () -> new UfsException(Kind.PRECONDITION, "The object has changed: " + source.key()));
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

  /** Returns the copy's ETag. */
  String complete(Upload upload, StoreDeadline deadline) {
    List<CompletedPart> parts = new ArrayList<>();
    for (String etag : upload.parts()) {
      parts.add(CompletedPart.builder().partNumber(parts.size() + 1).eTag(etag).build());
    }
    try {
      return bucket.complete(upload.key(), upload.id(), parts, deadline);
    } catch (UfsException e) {
      if (e.kind().changedNothing()) {
        abort(upload);
      }
      throw e;
    }
  }

  /** With time of its own: mostly it is the deadline that has ended the copy. */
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
