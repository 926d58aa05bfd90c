package io.cadastre.core.bucket;

import static io.cadastre.core.path.NamespacePath.compareNames;

import io.cadastre.core.bucket.ListedPage.Entry;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * Lists the keys and common prefixes after a position, completely and in UTF-8 byte order. The
 * caller sends each {@link #query} and passes the response to {@link #accept}. Used by one thread.
 *
 * <p>S3 does this with {@code start-after}. Stores that keep their keys in a directory tree
 * misplace that position: MinIO can report the end too early, and SeaweedFS lists by name and skips
 * whole directories. All of them list one directory correctly, also from a name within it. So the
 * cursor has two methods:
 *
 * <ul>
 *   <li>A <em>range</em> is one listing from the position. It is used if the store {@linkplain
 *       KeyOrder lists by key}, or if the whole result fits one page.
 *   <li>A <em>walk</em> lists the rest of each directory that contains the position, from the
 *       deepest to the top, and enters the subdirectories that it finds. It is used for all other
 *       stores. It also follows a range whose end may be false. It then usually finds nothing, at
 *       the cost of one request for each level; otherwise a new range starts at what it found.
 * </ul>
 *
 * <p>MinIO counts keys before {@code start-after} against the page and then reports the end, also
 * for a token whose cache it has lost.
 *
 * <p>SeaweedFS reads {@code start-after} as a path, and invents entries if that is outside the
 * prefix. It counts empty directories against {@code max-keys}, and then reports the end. Ozone
 * with real directories lists by name, and a prefix that names a directory selects only that
 * directory. Without a prefix, its token that ends at a directory skips the contents. Ozone's order
 * of characters has its own check, {@code MixedOrderCheck}.
 *
 * @param <T> what the caller keeps of an object
 */
public final class KeyCursor<T> {
  /** A store that has directories has no such names, and may refuse them in a prefix. */
  private static final Set<String> ODD_NAMES = Set.of("", ".", "..");

  /** After nearly all characters, in byte order and in UTF-16 order. */
  static final char LATE_CHARACTER = '\ud7ff';

  private final KeyOrder order;
  private final String prefix;
  private final String delimiter;
  private final int maxKeys;

  /** The first listing is the one that continues from the position. */
  private final Deque<Pages<T>> listings = new ArrayDeque<>();

  /** No entry is returned until these have passed. */
  private final Deque<MixedOrderCheck> checks = new ArrayDeque<>();

  /** The last entry that was returned, or the start. */
  private String position;

  /**
   * The position at which a walk last changed to a range. A range that finds nothing is not
   * repeated.
   */
  private String resumedAt;

  /** Null unless the next request is a probe of the order. */
  private ListQuery probe;

  private KeyCursor(KeyOrder order, String prefix, String delimiter, String after, int maxKeys) {
    this.order = order;
    this.prefix = prefix;
    this.delimiter = delimiter;
    this.position = after;
    // Asked for one key, MinIO reports the end after a key that equals the prefix.
    this.maxKeys = maxKeys == 1 ? 2 : maxKeys;
  }

  /**
   * Lists what S3 lists for these parameters. An empty string stands for an omitted one.
   *
   * @param maxKeys the page size to request; {@link #accept} may return more entries
   */
  public static <T> KeyCursor<T> of(
      KeyOrder order, String prefix, String delimiter, String startAfter, int maxKeys) {
    KeyCursor<T> cursor = new KeyCursor<>(order, prefix, delimiter, startAfter, maxKeys);
    if (order.isByKey() || !cursor.isInside(prefix)) {
      cursor.startRange();
    } else {
      cursor.startWalk(startAfter);
    }
    return cursor;
  }

  /**
   * Lists the children of a directory whose names are after this name, and possibly earlier ones.
   * That needs no knowledge of the store's order.
   *
   * @param name empty for all children
   */
  public static <T> KeyCursor<T> children(KeyOrder order, String directory, String name) {
    String after = name.isEmpty() ? "" : directory + name;
    KeyCursor<T> cursor = new KeyCursor<>(order, directory, "/", after, ListQuery.PAGE_KEYS);
    cursor.listings.push(Pages.directory(directory, after));
    return cursor;
  }

  /** Whether all entries have been returned. */
  public boolean ended() {
    return listings.isEmpty();
  }

  /** The request to send next. The listing must not have ended. */
  public ListQuery query() {
    if (!checks.isEmpty()) {
      return checks.element().query();
    }
    return probe != null ? probe : listings.element().query();
  }

  /**
   * Takes the response to {@link #query}, and returns the next entries. There may be none.
   *
   * @throws InvalidListingException if the page is out of order, or cannot be continued
   */
  public List<Entry<T>> accept(ListedPage<T> page) {
    if (!checks.isEmpty()) {
      MixedOrderCheck check = checks.remove();
      check.accept(page, order.product());
      if (page.truncated()) {
        order.warnOfHiddenKey(check.stem());
      }
    } else if (probe != null) {
      order.accept(probe, page);
      probe = null;
      if (order.isByKey()) {
        listings.clear();
        startRange();
      }
    } else if (isPassed(prefix) && !position.startsWith(prefix)) {
      // The start is after all keys with the prefix. SeaweedFS then invents entries.
      listings.clear();
    } else if (page.truncated() && !listings.element().isDirectory() && !order.isByKey()) {
      listings.clear();
      startWalk(page.entries().isEmpty() ? "" : last(page.entries()).key());
    } else {
      if (order.product().mayBeOzone()) {
        checks.addAll(MixedOrderCheck.of(query(), page));
      }
      listings.element().accept(page);
    }
    return take();
  }

  private static <E> E last(List<E> list) {
    return list.get(list.size() - 1);
  }

  private boolean isInside(String directory) {
    return !position.isEmpty() && position.startsWith(directory);
  }

  private void startRange() {
    String start = compareNames(position, prefix) < 0 ? "" : position;
    listings.push(Pages.range(order, new ListQuery(prefix, delimiter, start, "", maxKeys)));
  }

  /** A probe with this key may still replace the walk by a range. */
  private void startWalk(String knownKey) {
    walk(prefix);
    probe = order.probe(knownKey).orElse(null);
  }

  /** Continues with the rest of each directory from this one down to the position. */
  private void walk(String top) {
    if (!isInside(top)) {
      listings.push(Pages.directory(top, ""));
      return;
    }
    String start = commonPrefix(position) == null ? position : position + LATE_CHARACTER;
    for (String directory = top; commonPrefix(directory) == null; ) {
      int slash = start.indexOf('/', directory.length());
      int end = slash < 0 ? start.length() : slash;
      String child = start.substring(0, end) + "/";
      if (slash >= 0 && ODD_NAMES.contains(nameAt(start, end)) && order.isByKey()) {
        listings.push(Pages.directory(directory, KeyOrder.justBefore(child)));
        return;
      }
      Pages<T> rest = Pages.directory(directory, slash < 0 ? start : KeyOrder.justBefore(child));
      if (!order.isByKey()) {
        guessSkipped(rest, start, end);
      }
      listings.push(rest);
      if (slash < 0) {
        return;
      }
      directory = child;
    }
  }

  private static String nameAt(String key, int end) {
    return key.substring(key.lastIndexOf('/', end - 1) + 1, end);
  }

  /**
   * After the name {@code a-b}, a store that lists by name skips the directories {@code a} and
   * {@code a-b}, although their keys come later.
   *
   * @param end where the name ends in the start position
   */
  private static void guessSkipped(Pages<?> rest, String start, int end) {
    for (int i = rest.prefix().length(); i <= end; i++) {
      if ((i == start.length() || start.charAt(i) < '/') && !ODD_NAMES.contains(nameAt(start, i))) {
        rest.guess(start.substring(0, i) + "/");
      }
    }
  }

  /** Returns the entries that need no further request. */
  private List<Entry<T>> take() {
    List<Entry<T>> entries = new ArrayList<>();
    while (probe == null && checks.isEmpty() && !listings.isEmpty()) {
      Pages<T> listing = listings.element();
      if (isPassed(commonPrefix(listing.prefix()))) {
        listings.pop();
        continue;
      }
      Entry<T> entry = listing.poll();
      if (entry != null) {
        take(listing, entry, entries);
      } else if (listing.ended()) {
        listings.pop();
        if (listing.mayBeIncomplete()) {
          walk(listing.prefix());
        }
      } else {
        break;
      }
    }
    return entries;
  }

  private void take(Pages<T> listing, Entry<T> entry, List<Entry<T>> entries) {
    String common = commonPrefix(entry.key());
    if (isPassed(common != null ? common : entry.key())) {
      return;
    }
    if (entry.object() == null && common == null) {
      enter(listing, entry.key(), listing.isGuess(entry));
    } else if (entry.object() == null && mayLackKeys(listing, entry)) {
      // A range that starts inside the common prefix would omit it.
      listings.push(Pages.directory(entry.key(), ""));
    } else {
      entries.add(common != null ? new Entry<>(common, null) : entry);
      position = last(entries).key();
    }
  }

  /**
   * Whether a directory needs a key to yield a common prefix. SeaweedFS and MinIO can list
   * directories without keys, but only for the delimiter {@code /}.
   */
  private boolean mayLackKeys(Pages<T> listing, Entry<T> directory) {
    return listing.isGuess(directory) || (listing.isDirectory() && !delimiter.equals("/"));
  }

  private void enter(Pages<T> parent, String directory, boolean guessed) {
    if (order.isByKey() && !position.equals(resumedAt)) {
      resumedAt = position;
      listings.pop();
      String start = KeyOrder.justBefore(directory);
      listings.push(
          Pages.range(
              order, new ListQuery(parent.prefix(), delimiter, start, "", ListQuery.PAGE_KEYS)));
    } else {
      listings.push(Pages.directory(directory, ""));
      probe = guessed ? null : order.probe(directory).orElse(null);
    }
  }

  private boolean isPassed(String key) {
    return key != null && compareNames(key, position) <= 0;
  }

  /** The common prefix that stands for this key in the result; null if there is none. */
  private String commonPrefix(String key) {
    int at = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
    return at < 0 ? null : key.substring(0, at + delimiter.length());
  }
}
