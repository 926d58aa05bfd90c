package io.cadastre.server.sync.traversal;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Divides a flat listing into the listings of its directories, for a store whose directories are
 * prefixes. Paths are relative to the listed directory, whose own entries are not collected. Used
 * by one thread.
 */
final class FlatSlices {
  private static final Comparator<UfsStatus> BY_NAME =
      Comparator.comparing(UfsStatus::name, NamespacePath::compareNames);

  private final Map<String, List<UfsStatus>> directories = new HashMap<>();
  // The children of the listed directory that hold an unreadable key.
  private final Set<String> unreadable = new HashSet<>();
  private final Map<String, List<KeyNote>> notes = new HashMap<>();
  private String lastKey = "";
  private boolean ended;
  private int keys;

  void add(UfsFlatListing.Page page) {
    for (UfsFlatListing.Entry entry : page.entries()) {
      if (entry.status().isDirectory()) {
        directory(entry.path());
      } else if (entry.key().indexOf('/') > 0) {
        directory(UfsPath.parent(entry.key())).add(entry.status());
      }
      lastKey = entry.key();
    }
    page.unreadable().forEach(entry -> unreadable.add(firstName(entry.name())));
    keys += page.entries().size() + page.unreadable().size();
    for (KeyNote note : page.notes()) {
      notes.computeIfAbsent(note.directory(), key -> new ArrayList<>()).add(note);
    }
    ended = page.last();
  }

  private List<UfsStatus> directory(String path) {
    List<UfsStatus> entries = directories.get(path);
    if (entries == null) {
      entries = new ArrayList<>();
      directories.put(path, entries);
      if (path.indexOf('/') > 0) {
        directory(UfsPath.parent(path)).add(UfsStatus.impliedDirectory(UfsPath.name(path)));
      }
    }
    return entries;
  }

  private static String firstName(String key) {
    int slash = key.indexOf('/');
    return slash < 0 ? key : key.substring(0, slash);
  }

  /** A key that is greater than all keys of a directory. */
  static String after(String directory) {
    return directory + (char) ('/' + 1);
  }

  boolean hasEnded() {
    return ended;
  }

  /** The number of keys so far. */
  int keys() {
    return keys;
  }

  /**
   * The complete listing of a directory in the listed range. Empty if the directory has no key, if
   * its keys may continue on a page that was not read, or if it is near an unreadable key.
   */
  Optional<UfsListing.Page> listing(String path) {
    List<UfsStatus> entries = directories.get(path);
    boolean passed = ended || NamespacePath.compareNames(lastKey, after(path)) >= 0;
    if (entries == null || !passed || unreadable.contains(firstName(path))) {
      return Optional.empty();
    }
    entries.sort(BY_NAME);
    return Optional.of(
        new UfsListing.Page(entries, List.of(), true, notes.getOrDefault(path + "/", List.of())));
  }
}
