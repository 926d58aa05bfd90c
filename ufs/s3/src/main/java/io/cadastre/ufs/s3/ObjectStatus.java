package io.cadastre.ufs.s3;

import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsStatus;
import java.time.Instant;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * An object as a file.
 *
 * @param etag as the store wrote it, mostly in quotes; empty if it has none
 * @param modified to the second: lookups do not say more, listings of some stores do
 * @param storageClass empty for the usual one
 */
record ObjectStatus(String key, long size, String etag, Instant modified, String storageClass) {
  /** What is shown as permissions; the store has none of this kind. */
  private static final int FILE_MODE = 0644;

  private static final int LONGEST_ETAG = 200;

  /** Bounds the journal record of a marker. An ETag of AWS has at most 40 characters. */
  private static final int MAX_SERVED_ETAG = 80;

  /** Every response of OpenStack Swift has this header. */
  private static final String SWIFT_HEADER = "x-trans-id";

  /**
   * Whether HEAD describes the object as a listing would. A store or proxy that decompresses or
   * compresses an object omits its length or ETag, or makes the ETag weak. Swift rounds the time up
   * only in HEAD.
   */
  static boolean isExact(HeadObjectResponse object) {
    return object.contentLength() != null
        && hasStrongEtag(object)
        && object.lastModified() != null
        && object.sdkHttpResponse().firstMatchingHeader(SWIFT_HEADER).isEmpty();
  }

  private static boolean hasStrongEtag(HeadObjectResponse object) {
    return !text(object.eTag()).isEmpty() && !object.eTag().startsWith("W/");
  }

  /** Whether HEAD has seen another version than this listed one, as far as it says. */
  boolean contradicts(HeadObjectResponse object) {
    if (hasStrongEtag(object) && !etag.isEmpty()) {
      return !etag.replace("\"", "").equals(object.eTag().replace("\"", ""));
    }
    return modified != null
        && object.lastModified() != null
        && Math.abs(modified.getEpochSecond() - object.lastModified().getEpochSecond()) > 1;
  }

  /** The response must have a length; see {@link S3Lookup#describe}. */
  static ObjectStatus of(String key, HeadObjectResponse object) {
    return new ObjectStatus(
        key,
        object.contentLength(),
        text(object.eTag()),
        object.lastModified(),
        text(object.storageClassAsString()));
  }

  ObjectStatus withKey(String other) {
    return new ObjectStatus(other, size, etag, modified, storageClass);
  }

  private static String text(String value) {
    return value == null ? "" : value;
  }

  /** The etag that a request may insist on; null if there is none. */
  String condition() {
    return etag.isEmpty() ? null : etag;
  }

  boolean isMarker() {
    return key.endsWith("/");
  }

  /** Whether both hold the same bytes, as far as size and etag tell. */
  boolean hasContentOf(ObjectStatus other) {
    return other != null && size == other.size && etag.equals(other.etag);
  }

  /** `size-etag`. Empty without an etag: size alone does not tell contents apart. */
  String fingerprint() {
    String bare = etag.replace("\"", "");
    if (bare.length() > LONGEST_ETAG) {
      bare = bare.substring(0, LONGEST_ETAG);
    }
    return bare.isEmpty() ? "" : Long.toHexString(size) + "-" + bare;
  }

  UfsStatus toFile(String name) {
    long mtimeMillis = modified == null ? 0 : modified.getEpochSecond() * 1_000;
    return new UfsStatus(
        name, UfsStatus.Kind.FILE, size, mtimeMillis, "", "", FILE_MODE, fingerprint(), "");
  }

  /**
   * What a listing reports about this object besides its status; usually nothing.
   *
   * @param prefix the key of the listed directory
   */
  Optional<KeyNote> note(String prefix, S3Options options) {
    boolean exact = !options.hides(this) && isShownByStatus();
    if (exact && !isMarker()) {
      return Optional.empty();
    }
    String directory = key.substring(prefix.length(), key.lastIndexOf('/') + 1);
    return Optional.of(
        exact ? new KeyNote.Marker(directory, toFile("")) : new KeyNote.Inexact(directory));
  }

  private boolean isShownByStatus() {
    return (storageClass.isEmpty() || storageClass.equals("STANDARD"))
        && modified != null
        && etag.length() > "\"\"".length()
        && etag.length() <= MAX_SERVED_ETAG;
  }

  /** A directory is a name and nothing more: no time, no fingerprint. */
  static UfsStatus directory(String name) {
    return UfsStatus.impliedDirectory(name);
  }
}
