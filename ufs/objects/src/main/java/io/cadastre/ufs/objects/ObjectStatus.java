package io.cadastre.ufs.objects;

import io.cadastre.core.inode.Acl;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * An object as a file.
 *
 * @param etag as the store wrote it, mostly in quotes; empty if it has none
 * @param modified to the second: lookups do not say more, listings of some stores do
 * @param storageClass empty for the usual one
 * @param contentId see {@link UfsStatus#contentId}
 */
public record ObjectStatus(
    String key, long size, String etag, Instant modified, String storageClass, String contentId) {
  /** What is shown as permissions; the store has none of this kind. */
  private static final int FILE_MODE = 0644;

  private static final int LONGEST_ETAG = 200;

  /** Bounds the journal record of a marker. An ETag of AWS has at most 40 characters. */
  private static final int MAX_SERVED_ETAG = 80;

  public ObjectStatus {
    contentId = contentId.length() > LONGEST_ETAG ? "" : contentId;
  }

  public ObjectStatus(String key, long size, String etag, Instant modified, String storageClass) {
    this(key, size, etag, modified, storageClass, "");
  }

  public ObjectStatus withKey(String other) {
    return new ObjectStatus(other, size, etag, modified, storageClass, contentId);
  }

  /** For a store whose times also change with tags. */
  public ObjectStatus identifiedByEtag() {
    return new ObjectStatus(key, size, etag, modified, storageClass, contentIdOf(size, etag));
  }

  /**
   * An empty object gets no id, because a marker such as _SUCCESS is new each time it is written.
   */
  public static String contentIdOf(long size, String etag) {
    return size == 0 ? "" : etag.replace("\"", "");
  }

  /** The etag that a request may insist on; null if there is none. */
  public String condition() {
    return etag.isEmpty() ? null : etag;
  }

  public boolean isMarker() {
    return key.endsWith("/");
  }

  /**
   * Whether it is a directory of a file system that is served as a bucket. It is listed like a
   * marker, but has no ETag and keeps no metadata, and exists as long as any key is below it.
   */
  public boolean isRealDirectory() {
    return isMarker() && size == 0 && etag.isEmpty();
  }

  /** Whether both hold the same bytes, as far as size and etag tell. */
  public boolean hasContentOf(ObjectStatus other) {
    return other != null && size == other.size && etag.equals(other.etag);
  }

  /** `size-etag`. Empty without an etag: size alone does not tell contents apart. */
  public String fingerprint() {
    String bare = etag.replace("\"", "");
    if (bare.length() > LONGEST_ETAG) {
      bare = bare.substring(0, LONGEST_ETAG);
    }
    return bare.isEmpty() ? "" : Long.toHexString(size) + "-" + bare;
  }

  public UfsStatus toFile(String name) {
    long mtimeMillis = modified == null ? 0 : modified.getEpochSecond() * 1_000;
    return new UfsStatus(
        name,
        UfsStatus.Kind.FILE,
        size,
        mtimeMillis,
        "",
        "",
        FILE_MODE,
        fingerprint(),
        "",
        Acl.NONE,
        contentId);
  }

  /**
   * What a listing reports about this object besides its status; usually nothing.
   *
   * @param prefix the key of the listed directory
   */
  Optional<KeyNote> note(String prefix, ObjectStore store) {
    boolean exact = !store.hides(this) && isShownByStatus();
    if (exact && !isMarker()) {
      return Optional.empty();
    }
    String directory = key.substring(prefix.length(), key.lastIndexOf('/') + 1);
    if (isArchive(storageClass)) {
      return Optional.of(new KeyNote.Archived(directory, key.substring(key.lastIndexOf('/') + 1)));
    }
    return Optional.of(
        exact ? new KeyNote.Marker(directory, toFile("")) : new KeyNote.Inexact(directory));
  }

  /** Whether the objects of a storage class must be retrieved before they can be read. */
  public static boolean isArchive(String storageClass) {
    return "GLACIER".equals(storageClass) || "DEEP_ARCHIVE".equals(storageClass);
  }

  private boolean isShownByStatus() {
    return (storageClass.isEmpty() || storageClass.equals("STANDARD"))
        && modified != null
        && etag.length() > "\"\"".length()
        && etag.length() <= MAX_SERVED_ETAG;
  }

  /** A directory is a name and nothing more: no time, no fingerprint. */
  public static UfsStatus directory(String name) {
    return UfsStatus.impliedDirectory(name);
  }
}
