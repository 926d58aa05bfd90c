package io.cadastre.ufs.objects;

import io.cadastre.core.bucket.ListQuery;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Compares the mount's flat, ranged and delimited listings of one directory with the store's plain
 * listing by continuation tokens, on the first few pages. It shares no code with those listings.
 *
 * <p>Other programs may write meanwhile. So a key counts as omitted only if the mount omits it
 * several times, while the plain listings before and after each time show it unchanged.
 */
public final class ListingCheck {
  /** Some stores go wrong only after their first page. */
  private static final int SAMPLE_PAGES = 3;

  /** The mount's listing may need a page for each directory. */
  private static final int MAX_PAGES = 40;

  private static final int CONFIRMATIONS = 3;

  /** Up to this many keys, a range starts after each of them. */
  private static final int FEW_KEYS = 12;

  private final ObjectStore bucket;
  private final UnderFileSystem store;
  private final Function<ListQuery, ListPage> plain;
  private final String path;
  private final String prefix;
  private final StoreDeadline deadline;

  /** Two keys that are neither in key order nor in that of a tree walk; null if there are none. */
  private String disorder;

  /** A file that is listed without an ETag; null if there is none. */
  private String withoutEtag;

  private boolean cutOff;

  /**
   * What one of the mount's listings has shown.
   *
   * @param ended false if it was cut off, and so says nothing about keys after its last one
   */
  private record Shown(NavigableSet<String> keys, boolean ended) {
    boolean omits(String key) {
      return !keys.contains(key) && (ended || keys.higher(key) != null);
    }
  }

  /**
   * @param plain sends a query as it is, and returns the keys in the store's own order
   */
  public ListingCheck(
      ObjectStore bucket,
      UnderFileSystem store,
      Function<ListQuery, ListPage> plain,
      String path,
      StoreDeadline deadline) {
    this.plain = plain;
    this.bucket = bucket;
    this.store = store;
    this.path = path;
    this.prefix = bucket.directoryKey(path);
    this.deadline = deadline;
  }

  /**
   * @param remedy for a mount that omits keys
   */
  public Finding run(String remedy) {
    NavigableMap<String, String> keys = plain(!store.supportsFlatListing());
    if (keys.isEmpty()) {
      return Finding.skipped(
          "There are no keys below "
              + bucket.uri(prefix)
              + "; if you expected some, check the spelling");
    }
    Optional<String> fault;
    try {
      fault =
          store.supportsFlatListing() ? flatFault(keys).or(this::delimitedFault) : delimitedFault();
    } catch (UfsException e) {
      if (disorder == null) {
        throw e;
      }
      fault = Optional.of(e.getMessage());
    }
    if (fault.isPresent()) {
      return Finding.failed(fault.get(), remedy);
    }
    if (disorder == null && withoutEtag != null) {
      return Finding.warning(
          "The store lists "
              + bucket.uri(withoutEtag)
              + " without an ETag, so only its size and time can show a change, and no request can require its version",
          "Write objects through the S3 API, or enable ETags in the store");
    }
    return disorder == null
        ? Finding.ok(
            (store.supportsFlatListing() ? "Flat, ranged and delimited" : "Delimited")
                + " listings equal the store's own (keys: "
                + keys.size()
                + (cutOff ? ", not all of them compared)" : ")"))
        : Finding.warning(
            "The store lists "
                + disorder
                + ", so a listing of several pages with such keys can fail",
            "Avoid such names, or use a server that lists in UTF-8 byte order");
  }

  private Optional<String> flatFault(NavigableMap<String, String> keys) {
    String last = keys.lastKey();
    List<String> starts = starts(keys);
    Optional<String> fault = omitted("flat listing", keys, false, () -> flat(null, last));
    for (int i = 0; i < starts.size() && fault.isEmpty(); i++) {
      String start = starts.get(i);
      fault =
          omitted(
              "range after '" + start + "'",
              keys.tailMap(start, false),
              false,
              () -> flat(start, last));
    }
    return fault;
  }

  private Optional<String> delimitedFault() {
    NavigableMap<String, String> names = plain(true);
    if (names.isEmpty()) {
      return Optional.empty();
    }
    String last = names.lastKey();
    String middle = List.copyOf(names.keySet()).get((names.size() - 1) / 2);
    return omitted("listing", names, true, () -> children(null, last))
        .or(() ->
            omitted(
                "listing after '" + middle + "'",
                names.tailMap(middle, false),
                true,
                () -> children(middle, last)));
  }

  /** The first key, the middle one, and the first in a directory that a tree walk visits later. */
  private static List<String> starts(NavigableMap<String, String> sample) {
    List<String> keys = List.copyOf(sample.keySet());
    if (keys.size() <= FEW_KEYS) {
      return keys.subList(0, keys.size() - 1);
    }
    Set<String> starts = new LinkedHashSet<>(List.of(keys.get(0), keys.get(keys.size() / 2)));
    for (int i = 1; i < keys.size(); i++) {
      if (isLaterInTree(keys.get(i - 1), keys.get(i))) {
        starts.add(keys.get(i - 1));
        break;
      }
    }
    return List.copyOf(starts);
  }

  private static boolean isLaterInTree(String key, String other) {
    return NamespacePath.compareNames(key.replace('/', '\0'), other.replace('/', '\0')) > 0;
  }

  private Optional<String> omitted(
      String what,
      NavigableMap<String, String> expected,
      boolean delimited,
      Supplier<Shown> listing) {
    List<String> missing = new ArrayList<>(expected.keySet());
    for (int round = 0; round < CONFIRMATIONS && !missing.isEmpty(); round++) {
      Shown shown = listing.get();
      missing.removeIf(key -> !shown.omits(key));
      if (!missing.isEmpty()) {
        NavigableMap<String, String> now = plain(delimited);
        missing.removeIf(key -> !expected.get(key).equals(now.get(key)));
      }
    }
    return missing.stream()
        .findFirst()
        .map(key ->
            "The mount's "
                + what
                + " omits "
                + missing.size()
                + " of "
                + expected.size()
                + " entries, such as "
                + bucket.uri(prefix + key));
  }

  /** The versions of the first keys, or of the first names, that the mount must show or report. */
  private NavigableMap<String, String> plain(boolean delimited) {
    NavigableMap<String, String> found = new TreeMap<>(NamespacePath::compareNames);
    String token = null;
    String previous = "";
    for (int pages = 0; pages == 0 || (token != null && pages < SAMPLE_PAGES); pages++) {
      ListPage page =
          plain.apply(
              new ListQuery(
                  prefix,
                  delimited ? "/" : "",
                  "",
                  Objects.toString(token, ""),
                  ListQuery.PAGE_KEYS));
      for (ObjectStatus object : page.objects()) {
        String key = object.key();
        if (disorder == null
            && NamespacePath.compareNames(previous, key) > 0
            && isLaterInTree(previous, key)) {
          disorder = "'" + previous + "' before '" + key + "'";
        }
        previous = key;
        if (!key.endsWith("/") && object.etag().isEmpty()) {
          withoutEtag = key;
        }
        if (!bucket.hides(object)) {
          found.put(key.substring(prefix.length()), object.etag() + " " + object.modified());
        }
      }
      page.prefixes()
          .forEach(common -> found.put(withoutSlash(common.substring(prefix.length())), ""));
      token = page.truncated() ? page.nextToken() : null;
    }
    found.keySet().removeIf(key -> !Unmirrored.isPath(withoutSlash(key)));
    return found;
  }

  private static String withoutSlash(String key) {
    return key.endsWith("/") ? key.substring(0, key.length() - 1) : key;
  }

  private Shown flat(String startAfter, String endAt) {
    NavigableSet<String> keys = new TreeSet<>(NamespacePath::compareNames);
    boolean ended = false;
    try (UfsFlatListing listing = store.listFlat(path, startAfter, endAt, deadline)) {
      for (int pages = 0; pages < MAX_PAGES && !ended; pages++) {
        UfsFlatListing.Page page = listing.next(deadline);
        page.entries().forEach(entry -> keys.add(entry.key()));
        page.unreadable().forEach(entry -> keys.add(entry.name()));
        ended = page.last();
      }
    }
    cutOff |= !ended;
    return new Shown(keys, ended);
  }

  private Shown children(String startAfter, String last) {
    NavigableSet<String> names = new TreeSet<>(NamespacePath::compareNames);
    boolean ended = false;
    try (UfsListing listing = store.list(path, startAfter, deadline)) {
      for (int pages = 0; pages < MAX_PAGES && !ended && names.ceiling(last) == null; pages++) {
        UfsListing.Page page = listing.next(deadline);
        page.entries().forEach(entry -> names.add(entry.name()));
        ended = page.last();
      }
    }
    return new Shown(names, ended);
  }
}
