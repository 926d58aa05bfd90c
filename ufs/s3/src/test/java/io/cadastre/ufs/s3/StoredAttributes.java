package io.cadastre.ufs.s3;

import io.cadastre.ufs.s3.MemoryBucket.Request;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Everything that a copy of an object can lose, and S3's rules for what a copy inherits.
 *
 * @param headers as HeadObject returns them, with names in lower case
 */
public record StoredAttributes(
    Map<String, String> headers, Map<String, String> tags, Map<String, String> annotations) {
  public static final String ENCRYPTION = "x-amz-server-side-encryption";
  public static final String KMS_KEY = ENCRYPTION + "-aws-kms-key-id";
  public static final String STORAGE_CLASS = "x-amz-storage-class";

  /** Unlike S3, HeadObject returns the canned ACL, so that tests can read it. */
  public static final String ACL = "x-amz-acl";

  /** The key of SSE-KMS if the request names none. */
  public static final String DEFAULT_KMS_KEY = "arn:aws:kms:us-east-1:111122223333:key/default";

  static final String METADATA = "x-amz-meta-";
  static final String RESTORE = "x-amz-restore";
  static final String LOCK_MODE = "x-amz-object-lock-mode";
  private static final String LOCK_DATE = "x-amz-object-lock-retain-until-date";

  /** These headers follow the metadata directive, as user metadata does. */
  private static final Set<String> CONTENT_HEADERS =
      Set.of(
          "cache-control",
          "content-disposition",
          "content-encoding",
          "content-language",
          "content-type",
          "expires");

  /** A copy has these headers only if its request sets them. */
  static final Set<String> NEVER_INHERITED =
      Set.of(
          ENCRYPTION,
          KMS_KEY,
          ENCRYPTION + "-bucket-key-enabled",
          STORAGE_CLASS,
          ACL,
          LOCK_MODE,
          LOCK_DATE,
          "x-amz-object-lock-legal-hold",
          "x-amz-website-redirect-location");

  public StoredAttributes {
    headers = Collections.unmodifiableMap(new TreeMap<>(headers));
    tags = Collections.unmodifiableMap(new TreeMap<>(tags));
    annotations = Collections.unmodifiableMap(new TreeMap<>(annotations));
  }

  /** The attributes that the headers of a PutObject or CreateMultipartUpload request set. */
  static StoredAttributes of(Map<String, String> request, boolean kmsByDefault) {
    Map<String, String> headers = new HashMap<>(request);
    headers.keySet().removeIf(name -> !isMetadata(name) && !NEVER_INHERITED.contains(name));
    String algorithm = headers.getOrDefault(ENCRYPTION, "AES256");
    if (!Set.of("AES256", "aws:kms", "aws:kms:dsse").contains(algorithm)
        || (algorithm.equals("AES256") && headers.containsKey(KMS_KEY))
        || headers.containsKey(LOCK_MODE) != headers.containsKey(LOCK_DATE)) {
      throw new BucketError(400, "InvalidArgument");
    }
    headers.remove(STORAGE_CLASS, "STANDARD");
    headers.putIfAbsent("content-type", "binary/octet-stream");
    headers.putIfAbsent(ENCRYPTION, kmsByDefault ? "aws:kms" : "AES256");
    if (headers.get(ENCRYPTION).startsWith("aws:kms")) {
      headers.putIfAbsent(KMS_KEY, DEFAULT_KMS_KEY);
    }
    return new StoredAttributes(
        headers, BucketWire.parameters(request.get("x-amz-tagging")), Map.of());
  }

  /** Adds to a CopyObject request's own attributes those that its directives inherit. */
  StoredAttributes inherit(StoredAttributes source, Request request) {
    Map<String, String> merged = new HashMap<>(headers);
    if (!"REPLACE".equals(request.header("x-amz-metadata-directive"))) {
      merged.keySet().removeIf(StoredAttributes::isMetadata);
      source.headers.keySet().stream()
          .filter(StoredAttributes::isMetadata)
          .forEach(name -> merged.put(name, source.headers.get(name)));
    }
    return new StoredAttributes(
        merged,
        "REPLACE".equals(request.header("x-amz-tagging-directive")) ? tags : source.tags,
        source.annotations);
  }

  private static boolean isMetadata(String header) {
    return header.startsWith(METADATA) || CONTENT_HEADERS.contains(header);
  }

  /** Sets a header, or removes it if the value is null. */
  StoredAttributes with(String name, String value) {
    Map<String, String> changed = new HashMap<>(headers);
    changed.compute(name, (same, old) -> value);
    return new StoredAttributes(changed, tags, annotations);
  }

  StoredAttributes withAnnotation(String name, String text) {
    Map<String, String> changed = new HashMap<>(annotations);
    changed.put(name, text);
    return new StoredAttributes(headers, tags, changed);
  }

  String storageClass() {
    return headers.getOrDefault(STORAGE_CLASS, "STANDARD");
  }

  boolean retentionEndsBy(Instant time) {
    return headers.containsKey(LOCK_DATE) && !Instant.parse(headers.get(LOCK_DATE)).isAfter(time);
  }

  /** Whether the object needs a restore before it can be read or copied. */
  public boolean isArchived() {
    return Set.of("GLACIER", "DEEP_ARCHIVE").contains(storageClass())
        && !headers.containsKey(RESTORE);
  }
}
