package io.cadastre.ufs.objects;

import java.time.Instant;

/**
 * What a store says about one object outside of a listing.
 *
 * @param size null if the store does not say
 * @param etag empty if the store does not say
 * @param modified null if the store does not say
 * @param roundsTime whether a listing may show another second
 * @param contentId as in {@link ObjectStatus}
 */
public record ObjectHead(
    String key,
    Long size,
    String etag,
    Instant modified,
    String storageClass,
    boolean roundsTime,
    String contentId) {
  public ObjectHead(
      String key,
      Long size,
      String etag,
      Instant modified,
      String storageClass,
      boolean roundsTime) {
    this(key, size, etag, modified, storageClass, roundsTime, "");
  }

  /**
   * Whether it describes the object as a listing would. A store or proxy that decompresses or
   * compresses an object omits its length or ETag, or makes the ETag weak.
   */
  public boolean isExact() {
    return size != null && hasStrongEtag() && modified != null && !roundsTime;
  }

  private boolean hasStrongEtag() {
    return !etag.isEmpty() && !etag.startsWith("W/");
  }

  /** Whether it is of another version than this listed one, as far as it says. */
  boolean contradicts(ObjectStatus listed) {
    // In Swift, the copy of a multipart object keeps the source's ETag, but not in listings.
    boolean twoEtags =
        roundsTime
            && etag.contains("-")
            && !listed.etag().contains("-")
            && Long.valueOf(listed.size()).equals(size);
    if (hasStrongEtag() && !listed.etag().isEmpty() && !twoEtags) {
      return !etag.replace("\"", "").equals(listed.etag().replace("\"", ""));
    }
    return modified != null
        && listed.modified() != null
        && Math.abs(modified.getEpochSecond() - listed.modified().getEpochSecond()) > 1;
  }

  /** The size must be known; see {@link ObjectLookup#describe}. */
  public ObjectStatus status() {
    return new ObjectStatus(key, size, etag, modified, storageClass, contentId);
  }
}
