package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;

/**
 * Decides how an object is copied: by one CopyObject or in parts, and within one call or in steps.
 *
 * <p>Parts are faster, and one that arrives late is invisible. But an upload inherits nothing, so
 * CopyObject is the fallback wherever parts are impossible or could lose an attribute. Thread-safe.
 *
 * <p>Garage refuses UploadPartCopy for a small object. Swift turns {@code _} into {@code -} in the
 * metadata names of a multipart upload. Both get CopyObject.
 */
public final class CopyMethod {
  private static final Logger LOG = LoggerFactory.getLogger(CopyMethod.class);

  /** The slowest copy request that is expected. Users of AWS report 6 MB/s and more. */
  private static final long MIN_BYTES_PER_MILLI = 2_000;

  private static final long PART_BYTES = 64L << 20;
  private static final long MAX_PARTS = 10_000;

  /** The limit of CopyObject on AWS. */
  private static final long MAX_COPY_OBJECT_BYTES = 5L << 30;

  private final S3Bucket bucket;
  private final S3Options options;
  private final ObjectAttachments attachments;
  private final AtomicBoolean warned = new AtomicBoolean();
  private volatile boolean lacksParts;

  public CopyMethod(S3Bucket bucket, ObjectAttachments attachments) {
    this.bucket = bucket;
    this.options = bucket.options();
    this.attachments = attachments;
  }

  /** How long the store may need to copy so many bytes in one request. */
  static Duration timeFor(long bytes) {
    return Duration.ofMillis(bytes / MIN_BYTES_PER_MILLI);
  }

  /** The deadline of a request that starts now, and that no call waits for. */
  StoreDeadline deadlineFor(long bytes) {
    return StoreDeadline.after(timeoutFor(bytes));
  }

  /** Extends the timeout of each attempt by the time that the copy may need. */
  AwsRequestOverrideConfiguration forCopyOf(long bytes, AwsRequestOverrideConfiguration limits) {
    return limits.toBuilder().apiCallAttemptTimeout(timeoutFor(bytes)).build();
  }

  private Duration timeoutFor(long bytes) {
    return options.requestTimeout().plus(timeFor(bytes));
  }

  /**
   * Whether a copy could outlast a call with this deadline. The store may finish a CopyObject after
   * its client has left, so a call leaves half of its time as a margin.
   */
  boolean needsSteps(long bytes, StoreDeadline deadline) {
    return needsParts(bytes) || 2 * timeFor(bytes).toMillis() > deadline.remainingMillis();
  }

  private boolean needsParts(long bytes) {
    return bytes > options.singleCopyMaxBytes();
  }

  long partBytes(long size) {
    return Math.max(
        Math.min(PART_BYTES, options.singleCopyMaxBytes()), (size + MAX_PARTS - 1) / MAX_PARTS);
  }

  /**
   * Returns the headers of the upload that makes this copy, or empty if CopyObject must make it.
   *
   * @param alone whether the object is renamed by itself, and not with its directory
   * @throws UfsException REFUSED if neither keeps all attributes
   */
  Optional<Map<String, String>> uploadHeaders(
      Copy copy, Supplier<ObjectHeaders> ofSource, boolean alone, StoreDeadline deadline) {
    ObjectStatus source = copy.source();
    boolean large = needsParts(source.size());
    if (!large && !(alone && needsConditionOfUpload(copy))) {
      return Optional.empty();
    }
    ObjectHeaders headers = ofSource.get();
    // Some endpoints ignore the lock of a multipart upload. The upload of an empty object would not
    // read it, so the store could not refuse an archived one.
    if (!large && (headers.hasLock() || headers.isArchived())) {
      return Optional.empty();
    }
    if (!headers.hasStamp()) {
      return lossless(
          source, "its metadata, which is too large or not ASCII, or on Swift has a name with _");
    }
    if (mayDecodeTwice(source) && hasDecodedTwin(source, deadline)) {
      return lossless(source, "its contents if the store confuses its name with the decoded one");
    }
    Map<String, String> all = headers.all();
    String attribute = "tags; grant s3:GetObjectTagging";
    try {
      attachments.tags(source, deadline).ifPresent(tags -> all.put("x-amz-tagging", tags));
      attribute = "annotations; grant s3:ListObjectAnnotations";
      if (!attachments.hasAnnotations(source, deadline)) {
        return Optional.of(all);
      }
    } catch (UfsException e) {
      if (e.retryable() || S3Errors.isDisputed(e)) {
        throw e.beforeChange();
      }
      return lossless(source, "any " + attribute + ". " + e.getMessage());
    }
    return lossless(source, "its annotations; delete them, or move it with another tool");
  }

  /** Ceph's UploadPartCopy decodes its source twice, so it reads {@code xA} for {@code x%41}. */
  private boolean mayDecodeTwice(ObjectStatus source) {
    return !options.aws() && source.key().indexOf('%') >= 0;
  }

  /** Also true if the key cannot be decoded, or the store refuses the decoded key. */
  private boolean hasDecodedTwin(ObjectStatus source, StoreDeadline deadline) {
    try {
      String decoded = URLDecoder.decode(source.key().replace("+", "%2B"), StandardCharsets.UTF_8);
      return StampedObject.read(bucket, decoded, deadline).isPresent();
    } catch (IllegalArgumentException | UfsException e) {
      return true;
    }
  }

  /** More endpoints enforce If-None-Match on an upload than on CopyObject. */
  private boolean needsConditionOfUpload(Copy copy) {
    return copy.replaced() == null
        && !options.conditionsHold()
        && options.conditions() != S3Options.Conditions.OFF
        && (!lacksParts || copy.source().size() == 0);
  }

  /** Chooses CopyObject, if the object is not too large for it. */
  private Optional<Map<String, String>> lossless(ObjectStatus source, String loss) {
    String reason = "a multipart copy would lose " + loss;
    if (source.size() > MAX_COPY_OBJECT_BYTES) {
      throw new UfsException(
          Kind.REFUSED, "Cannot rename " + bucket.uri(source.key()) + ": " + reason);
    }
    warnOnce(source, reason);
    return Optional.empty();
  }

  /**
   * Call this before completing an upload, whose parts may have taken hours.
   *
   * @throws UfsException PRECONDITION if the source has got annotations in the meantime
   */
  void checkStillInParts(ObjectStatus source, StoreDeadline deadline) {
    try {
      if (attachments.hasAnnotations(source, deadline)) {
        throw new UfsException(
            Kind.PRECONDITION, bucket.uri(source.key()) + " has changed in the store");
      }
    } catch (UfsException e) {
      throw e.beforeChange();
    }
  }

  /** Whether CopyObject may succeed after the store has refused an upload or its first part. */
  boolean fallsBack(ObjectStatus source, UfsException refusal) {
    boolean unsupported =
        refusal.kind() == Kind.UNSUPPORTED
            || S3Errors.isInvalidArgument(refusal)
            || (!needsParts(source.size()) && S3Errors.isSmallPartRefused(refusal, options))
            || (refusal.kind() == Kind.ABSENT && mayDecodeTwice(source));
    boolean denied = refusal.kind() == Kind.DENIED && !refusal.retryable();
    if (refusal.kind() == Kind.UNSUPPORTED) {
      lacksParts = true;
    }
    // A store without UploadPartCopy may have no limit for CopyObject.
    boolean possible =
        source.size() <= MAX_COPY_OBJECT_BYTES
            ? unsupported || denied
            : unsupported && !options.aws();
    if (possible) {
      warnOnce(source, refusal.getMessage());
    }
    return possible;
  }

  private void warnOnce(ObjectStatus source, String reason) {
    if (needsParts(source.size()) && !warned.getAndSet(true)) {
      LOG.warn(
          "Copying a large object with one request, which is slower than parts: {}: {}",
          bucket.uri(source.key()),
          reason);
    }
  }
}
