package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.Tag;
import software.amazon.awssdk.utils.http.SdkHttpUtils;

/**
 * The attributes that HEAD does not show: tags and annotations. An endpoint that lacks the request
 * has none. Thread-safe.
 */
public final class ObjectAttachments {
  /** Enough for the start of a list's first entry, after the bucket's name and the escaped key. */
  private static final int LIST_START_BYTES = 16 << 10;

  private final S3Bucket bucket;
  private final EndpointFeature tagging = new EndpointFeature(true);
  private volatile boolean lacksAnnotations;

  public ObjectAttachments(S3Bucket bucket) {
    this.bucket = bucket;
  }

  /** The value of the header x-amz-tagging; empty if the object has no tags. */
  public Optional<String> tags(ObjectStatus object, StoreDeadline deadline) {
    String header =
        readTags(object.key(), deadline).stream()
            .map(tag ->
                SdkHttpUtils.urlEncode(tag.key())
                    + "="
                    + SdkHttpUtils.urlEncode(Objects.toString(tag.value(), "")))
            .collect(Collectors.joining("&"));
    return header.isEmpty() ? Optional.empty() : Optional.of(header);
  }

  private List<Tag> readTags(String key, StoreDeadline deadline) {
    return tagging.use(
        () ->
            bucket
                .send(
                    "read the tags of",
                    key,
                    false,
                    deadline,
                    limits ->
                        bucket
                            .client()
                            .getObjectTagging(request ->
                                request
                                    .bucket(bucket.name())
                                    .key(key)
                                    .overrideConfiguration(limits)))
                .tagSet(),
        List::of);
  }

  void copyTags(ObjectStatus source, ObjectStatus copy, StoreDeadline deadline) {
    List<Tag> tags = readTags(source.key(), deadline);
    if (!tags.isEmpty()) {
      bucket.change(
          "set the tags of",
          copy.key(),
          deadline,
          limits ->
              bucket
                  .client()
                  .putObjectTagging(request ->
                      request
                          .bucket(bucket.name())
                          .key(copy.key())
                          .tagging(set -> set.tagSet(tags))
                          .overrideConfiguration(limits)));
    }
  }

  public boolean hasAnnotations(ObjectStatus object, StoreDeadline deadline) {
    try {
      return !lacksAnnotations
          && bucket.send(
              "list the annotations of",
              object.key(),
              false,
              deadline,
              limits -> listAnnotations(object, limits));
    } catch (UfsException e) {
      if (e.kind() == Kind.UNSUPPORTED) {
        lacksAnnotations = true;
        return false;
      }
      // Other endpoints refuse an unknown request in many ways.
      if (bucket.options().aws() || e.retryable() || S3Errors.isAccessDenied(e)) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Sends ListObjectAnnotations. MinIO and others ignore its parameters, and return the object. The
   * SDK's own method would download all of that, whereas GetObject can stop after the first bytes.
   */
  private boolean listAnnotations(ObjectStatus object, AwsRequestOverrideConfiguration limits) {
    AwsRequestOverrideConfiguration asList =
        limits.toBuilder()
            .putRawQueryParameter("annotation", (String) null)
            .putRawQueryParameter("max-annotation-results", "1")
            .build();
    return bucket
        .client()
        .getObject(
            request ->
                request.bucket(bucket.name()).key(object.key()).overrideConfiguration(asList),
            (response, body) -> listsAny(object, response, body));
  }

  private boolean listsAny(
      ObjectStatus object, GetObjectResponse response, AbortableInputStream body) {
    String start = new String(S3Bucket.firstBytes(body, LIST_START_BYTES), StandardCharsets.UTF_8);
    if (object.etag().equals(response.eTag())
        && Long.valueOf(object.size()).equals(response.contentLength())) {
      lacksAnnotations = true;
      return false;
    }
    return start.contains("<AnnotationEntry");
  }
}
