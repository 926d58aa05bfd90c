package io.cadastre.ufs.s3;

import io.cadastre.ufs.objects.ObjectStatus;
import io.cadastre.ufs.s3.request.Encryption;
import io.cadastre.ufs.spi.UfsException;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * The request headers that give a copy the attributes of its original. S3 uses the same names in
 * the response to HEAD and in the three requests that create an object.
 *
 * @param settings what no copy inherits: encryption, storage class, Object Lock and redirect
 * @param metadata user metadata, content headers and the stamp. Empty if a request cannot restate
 *     them exactly; only CopyObject can then copy them, and the copy has no stamp
 * @param tags how many the original has; 0 if HEAD does not say
 */
record ObjectHeaders(Map<String, String> settings, Map<String, String> metadata, int tags) {
  static final String USER_METADATA = "x-amz-meta-";

  /** S3's limit for the names and values of an object's user metadata. */
  private static final int MAX_METADATA_BYTES = 2_048;

  static final String STORAGE_CLASS = "x-amz-storage-class";
  private static final String LOCK = "x-amz-object-lock-";
  private static final Set<String> CONTENT =
      Set.of(
          "cache-control",
          "content-disposition",
          "content-encoding",
          "content-language",
          "content-type",
          "expires");
  private static final Set<String> SETTINGS =
      Set.of(
          Encryption.HEADER,
          Encryption.KEY_HEADER,
          Encryption.HEADER + "-bucket-key-enabled",
          STORAGE_CLASS,
          "x-amz-website-redirect-location");

  /** Whether the object is readable only through a temporary restore, which a copy does not get. */
  static boolean isRestored(HeadObjectResponse object) {
    return object.restore() != null && ObjectStatus.isArchive(object.storageClassAsString());
  }

  static ObjectHeaders of(HeadObjectResponse original, RequestStamp stamp) {
    Map<String, String> settings = new TreeMap<>();
    Map<String, String> metadata = new TreeMap<>();
    original
        .sdkHttpResponse()
        .forEachHeader((header, values) -> {
          String name = header.toLowerCase(Locale.ROOT);
          String value = String.join(",", values);
          if (name.startsWith(USER_METADATA) || CONTENT.contains(name)) {
            metadata.put(name, value);
          } else if (SETTINGS.contains(name) || (name.startsWith(LOCK) && !value.equals("OFF"))) {
            settings.put(name, value);
          }
        });
    settings.remove(STORAGE_CLASS, "STANDARD");
    Instant retainUntil = original.objectLockRetainUntilDate();
    if (retainUntil != null && retainUntil.isBefore(Instant.now())) {
      // S3 refuses a date in the past.
      settings.remove(LOCK + "mode");
      settings.remove(LOCK + "retain-until-date");
    }
    metadata.put(RequestStamp.HEADER, stamp.value());
    // A response without a length describes decoded contents, so it may lack Content-Encoding.
    boolean complete =
        (original.missingMeta() == null || original.missingMeta() == 0)
            && original.contentLength() != null;
    // When Swift completes an upload, it turns each underscore in these names into a hyphen.
    boolean renamed =
        S3Bucket.isSwift(original.sdkHttpResponse())
            && metadata.keySet().stream().anyMatch(name -> name.contains("_"));
    boolean exact = complete && !renamed && canBeSent(metadata);
    return new ObjectHeaders(settings, exact ? metadata : Map.of(), tagsOf(original));
  }

  private static int tagsOf(HeadObjectResponse object) {
    return object.tagCount() == null ? 0 : object.tagCount();
  }

  boolean hasMoreTagsThan(StampedObject copy) {
    return tags > tagsOf(copy.head());
  }

  private static boolean canBeSent(Map<String, String> metadata) {
    int bytes =
        metadata.entrySet().stream()
            .filter(header -> header.getKey().startsWith(USER_METADATA))
            .mapToInt(header -> header.getKey().length() + header.getValue().length())
            .sum();
    return bytes <= MAX_METADATA_BYTES
        && metadata.values().stream()
            .flatMapToInt(String::chars)
            .allMatch(c -> c >= ' ' && c <= '~');
  }

  boolean isArchived() {
    return ObjectStatus.isArchive(settings.get(STORAGE_CLASS));
  }

  boolean hasLock() {
    return settings.keySet().stream().anyMatch(name -> name.startsWith(LOCK));
  }

  /**
   * Some endpoints ignore Object Lock headers in a copy.
   *
   * @throws UfsException REFUSED if the copy lacks one
   */
  void checkLock(StampedObject copy) {
    for (String name : settings.keySet()) {
      if (name.startsWith(LOCK)
          && copy.head().sdkHttpResponse().firstMatchingHeader(name).orElse("OFF").equals("OFF")) {
        throw new UfsException(
            UfsException.Kind.REFUSED,
            "The store did not apply "
                + name
                + " to the copy "
                + copy.status().key()
                + "; the original was kept");
      }
    }
  }

  boolean hasStamp() {
    return !metadata.isEmpty();
  }

  /** Returns a modifiable map of all headers. */
  Map<String, String> all() {
    Map<String, String> all = new TreeMap<>(settings);
    all.putAll(metadata);
    return all;
  }
}
