package io.cadastre.ufs.spi;

import io.cadastre.core.config.AlluxioKeys;
import io.cadastre.core.config.NearestName;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The settings with which a store is opened: the mount's options, and the limits of the process.
 *
 * @param options the mount's options by key, with secret references already resolved; never shown
 * @param listingSortMemoryBytes the heap that all listings of the store together may use for
 *     sorting, before they spill to disk: {@code cadastre.ufs.listing.sort.memory}
 * @param listingPageEntries the maximum number of entries in a page
 * @param spillDirectory the existing directory to which sorted runs are spilled
 * @param sent a store that counts its {@link UnderFileSystem#requests} calls this for each of them,
 *     with the {@link StoreDeadline#cause}
 * @param sharedSortBytes if present, the sort memory that several stores have in use. The store
 *     adds its own, and {@code listingSortMemoryBytes} limits the sum.
 */
public record UfsSettings(
    Map<String, String> options,
    long listingSortMemoryBytes,
    int listingPageEntries,
    Path spillDirectory,
    Consumer<RequestCause> sent,
    Optional<AtomicLong> sharedSortBytes) {

  /** An option of every mount: the maximum number of concurrent requests to its store. */
  public static final String REQUESTS_CONCURRENCY = "requests.concurrency";

  /** An option of every mount: the maximum number of requests to its store in a second. */
  public static final String REQUESTS_PER_SECOND = "requests.per.second";

  /** An option of every mount: names its store, if other clusters know it by another URI. */
  public static final String STORE_NAME = "store.name";

  /** The options that every mount accepts. The server removes them, so no store receives them. */
  public static final Set<String> COMMON_OPTIONS =
      Set.of(
          REQUESTS_CONCURRENCY,
          REQUESTS_PER_SECOND,
          STORE_NAME,
          MountOption.INHERIT,
          MountOption.EXCLUDE);

  /** Default of {@code cadastre.ufs.listing.sort.memory}, in bytes. */
  public static final long DEFAULT_LISTING_SORT_MEMORY_BYTES = 64L << 20;

  /** The default number of entries in a page. With typical names, a page takes about 200 KB. */
  public static final int DEFAULT_LISTING_PAGE_ENTRIES = 1_000;

  private static final Consumer<RequestCause> UNREPORTED = cause -> {};

  public UfsSettings {
    options = Map.copyOf(options);
    Objects.requireNonNull(spillDirectory, "spillDirectory");
    if (listingSortMemoryBytes < 1) {
      throw MetadataException.invalid(
          "cadastre.ufs.listing.sort.memory", "expected at least 1 byte, for example 64MB");
    }
    if (listingPageEntries < 1) {
      throw MetadataException.invalid("listing page", "expected at least 1 entry");
    }
  }

  /** Settings whose requests are reported to nobody. */
  public UfsSettings(
      Map<String, String> options,
      long listingSortMemoryBytes,
      int listingPageEntries,
      Path spillDirectory) {
    this(
        options,
        listingSortMemoryBytes,
        listingPageEntries,
        spillDirectory,
        UNREPORTED,
        Optional.empty());
  }

  /** Returns settings with the given options and default limits. */
  public static UfsSettings of(Map<String, String> options) {
    return new UfsSettings(
        options,
        DEFAULT_LISTING_SORT_MEMORY_BYTES,
        DEFAULT_LISTING_PAGE_ENTRIES,
        Path.of(System.getProperty("java.io.tmpdir")));
  }

  public UfsSettings withListingSortMemoryBytes(long bytes) {
    return new UfsSettings(
        options, bytes, listingPageEntries, spillDirectory, sent, sharedSortBytes);
  }

  public UfsSettings withListingPageEntries(int entries) {
    return new UfsSettings(
        options, listingSortMemoryBytes, entries, spillDirectory, sent, sharedSortBytes);
  }

  public UfsSettings withSpillDirectory(Path directory) {
    return new UfsSettings(
        options, listingSortMemoryBytes, listingPageEntries, directory, sent, sharedSortBytes);
  }

  public UfsSettings withSent(Consumer<RequestCause> listener) {
    return new UfsSettings(
        options,
        listingSortMemoryBytes,
        listingPageEntries,
        spillDirectory,
        listener,
        sharedSortBytes);
  }

  public UfsSettings withSharedSortBytes(AtomicLong used) {
    return new UfsSettings(
        options,
        listingSortMemoryBytes,
        listingPageEntries,
        spillDirectory,
        sent,
        Optional.of(used));
  }

  public Optional<String> option(String key) {
    return Optional.ofNullable(options.get(key));
  }

  /**
   * Whether an option is {@code true}; false if it is not given.
   *
   * @throws MetadataException INVALID_ARGUMENT if it is neither {@code true} nor {@code false}
   */
  public boolean flag(String key) {
    String text = option(key).map(String::strip).orElse("false");
    if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
      throw MetadataException.invalid("option " + key, "'" + text + "': expected true or false");
    }
    return text.equalsIgnoreCase("true");
  }

  /**
   * Rejects unknown options. A factory must call this first.
   *
   * @throws MetadataException INVALID_ARGUMENT for an unknown option, suggesting the nearest known
   *     one
   */
  public void checkOptions(String scheme, Set<String> known) {
    for (String key : options.keySet()) {
      if (!known.contains(key)) {
        throw MetadataException.invalid(
            "option " + key,
            "is not an option for a store of type '" + scheme + "'; " + suggestion(key, known));
      }
    }
  }

  /** The names are sorted, so that a tie always gives the same suggestion. */
  private static String suggestion(String key, Set<String> known) {
    if (key.startsWith(AlluxioKeys.PREFIX)) {
      return AlluxioKeys.GUIDE;
    }
    Optional<String> common = NearestName.of(key, new TreeSet<>(COMMON_OPTIONS));
    if (common.isPresent()) {
      return "did you mean '" + common.get() + "', which applies to every mount?";
    }
    if (known.isEmpty()) {
      return "it has no options";
    }
    Set<String> sorted = new TreeSet<>(known);
    return NearestName.of(key, sorted)
        .map(nearest -> "did you mean '" + nearest + "'?")
        .orElseGet(() -> "known: " + String.join(", ", sorted));
  }

  /** Shows only the keys of the options, because a value may be a secret. */
  @Override
  public String toString() {
    return "UfsSettings[options="
        + options.keySet()
        + ", listingSortMemoryBytes="
        + listingSortMemoryBytes
        + ", listingPageEntries="
        + listingPageEntries
        + ", spillDirectory="
        + spillDirectory
        + "]";
  }
}
