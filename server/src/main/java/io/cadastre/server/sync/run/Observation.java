package io.cadastre.server.sync.run;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One response of a store: a lookup, or a page of a listing. It says what exists in a range of keys
 * below a directory, and so also what does not. Immutable.
 */
public final class Observation {
  private final NamespacePath directory;
  private final NamespacePath subject;
  private final boolean flat;
  private final String from;
  private final String to;
  private final List<UfsFlatListing.Entry> entries;

  /**
   * @param from the first key of the range
   * @param to the last key of the range; null if it has no end
   * @param entries in key order; null if they were dropped to save memory
   */
  private Observation(
      NamespacePath directory,
      NamespacePath subject,
      boolean flat,
      String from,
      String to,
      List<UfsFlatListing.Entry> entries) {
    this.directory = directory;
    this.subject = subject;
    this.flat = flat;
    this.from = from;
    this.to = to;
    this.entries = entries;
  }

  /** A lookup that has found the path present or absent. */
  public static Observation ofLookup(NamespacePath path, StoreLookup lookup) {
    List<UfsFlatListing.Entry> entries =
        lookup instanceof StoreLookup.Present found
            ? List.of(new UfsFlatListing.Entry(path.name(), found.status()))
            : List.of();
    return new Observation(path.parent(), path, false, path.name(), path.name(), entries);
  }

  /**
   * A page of a listing.
   *
   * @param flat false if its keys are the names of the directory's entries
   * @param upTo its last key; null if it has no end
   */
  public static Observation ofPage(
      NamespacePath directory,
      boolean flat,
      String after,
      String upTo,
      List<UfsFlatListing.Entry> entries) {
    return new Observation(directory, directory, flat, after + '\0', upTo, entries);
  }

  /** The directory that the keys are relative to. */
  NamespacePath directory() {
    return directory;
  }

  /** The path that was looked up or listed. */
  public NamespacePath subject() {
    return subject;
  }

  /** Whether it is a page of this directory. */
  public boolean lists(NamespacePath path) {
    return directory.equals(path);
  }

  /** The number of entries that it holds in memory. */
  int size() {
    return entries == null ? 0 : entries.size();
  }

  /** The same range without its entries. It confirms everything in that range. */
  Observation withoutEntries() {
    return new Observation(directory, subject, flat, from, to, null);
  }

  /**
   * Whether this response agrees with what the namespace has at a path. In doubt it does, which
   * costs one lookup.
   *
   * @param row null if the namespace has nothing there
   * @param isSame whether a status equals the row
   */
  public boolean confirms(NamespacePath path, byte[] row, Predicate<UfsStatus> isSame) {
    if (path.depth() <= directory.depth() || !directory.isPrefixOf(path)) {
      return false;
    }
    String key = path.relativeTo(directory);
    if (!flat && path.depth() > directory.depth() + 1) {
      // Nothing exists below a name that is not a directory.
      String name = path.component(directory.depth());
      return row == null
          && covers(name)
          && (entries == null || at(name).filter(UfsStatus::isDirectory).isEmpty());
    }
    String inside = key + "/";
    if (entries != null
        && flat
        && first(inside).filter(next -> next.key().startsWith(inside)).isPresent()) {
      return row != null && InodeRow.isDirectory(row);
    }
    if (!covers(key) && !(flat && covers(inside))) {
      return false;
    }
    return entries == null
        || at(key).map(status -> row != null && isSame.test(status)).orElse(row == null);
  }

  /** False if this response certainly says nothing about a path, or about anything below it. */
  public boolean mayConcern(NamespacePath path) {
    if (!flat || path.depth() <= directory.depth() || !directory.isPrefixOf(path)) {
      return true;
    }
    String key = path.relativeTo(directory);
    // '0' follows '/', so all keys at and below the path precede this end.
    return NamespacePath.compareNames(from, key + '0') < 0
        && (to == null || NamespacePath.compareNames(key, to) <= 0);
  }

  private boolean covers(String key) {
    return NamespacePath.compareNames(from, key) <= 0
        && (to == null || NamespacePath.compareNames(key, to) <= 0);
  }

  private Optional<UfsStatus> at(String key) {
    return first(key).filter(entry -> entry.key().equals(key)).map(UfsFlatListing.Entry::status);
  }

  /** The first entry at or after a key. */
  private Optional<UfsFlatListing.Entry> first(String key) {
    int low = 0;
    int high = entries.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (NamespacePath.compareNames(entries.get(middle).key(), key) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == entries.size() ? Optional.empty() : Optional.of(entries.get(low));
  }
}
