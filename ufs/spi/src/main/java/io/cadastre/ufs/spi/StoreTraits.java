package io.cadastre.ufs.spi;

import java.util.Set;

/**
 * What a master must know about a kind of store without opening it.
 *
 * @param pageEntries the entries in a full response to a listing
 * @param secretOptions see {@link UnderFileSystemFactory#secretOptions}
 * @param silentChanges the changes for which a working source sends no event. They are no evidence
 *     that it is failing
 */
public record StoreTraits(
    StoreKind kind, int pageEntries, Set<String> secretOptions, Set<SilentChange> silentChanges) {
  /** The page size of both S3 and a NameNode. */
  public static final int USUAL_PAGE_ENTRIES = 1_000;

  /** A change that most stores report. */
  public enum SilentChange {
    /** A file grows, or gets a new fingerprint, without being replaced. */
    UPDATE,
    /** A deleted file returns with its old modification time. */
    UNDELETE
  }

  public StoreTraits {
    if (pageEntries < 1) {
      throw new IllegalArgumentException("a page of " + pageEntries + " entries");
    }
    secretOptions = Set.copyOf(secretOptions);
    silentChanges = Set.copyOf(silentChanges);
  }

  /** The traits of a store with the usual page size and events. */
  public static StoreTraits of(StoreKind kind, Set<String> secretOptions) {
    return new StoreTraits(kind, USUAL_PAGE_ENTRIES, secretOptions, Set.of());
  }

  /** Whether a store of this kind is a bucket. Its options can give it real directories. */
  public boolean isBucket(UnderFileSystem store) {
    return kind == StoreKind.OBJECT_STORE && !store.supportsDirectories();
  }
}
