package io.cadastre.server.sync.source;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.spi.UfsFlatListing.Entry;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What one {@link Page} says about the entries of one directory: those that it lists, in name
 * order, and the interval of names in which it lists all.
 *
 * <p>Keys do not sort like names: the keys of a directory {@code a} come after the file {@code
 * a-b}. So at each end of a flat page, a few names are <em>edges</em>: the page covers only some of
 * the keys that such an entry can have. Used by one thread.
 */
public final class Span {
  private final Page page;
  private final String key;
  private final String after;
  private final String upTo;
  private final List<UfsStatus> entries = new ArrayList<>();
  private final List<UnreadableEntry> unreadable = new ArrayList<>(0);
  private final Map<String, Subtree> below = new HashMap<>();

  /** The keys of a subdirectory. */
  private static final class Subtree {
    List<Entry> entries = List.of();
    final List<UnreadableEntry> unreadable = new ArrayList<>(0);
    boolean ownKey;
  }

  /**
   * @param key what the directory's keys begin with: empty, or ends with a slash
   */
  Span(Page page, String key, List<Entry> keys, List<UnreadableEntry> unreadableKeys) {
    this.page = page;
    this.key = key;
    this.after = page.after().startsWith(key) ? firstName(page.after()) : "";
    this.upTo = page.upTo() != null && page.upTo().startsWith(key) ? firstName(page.upTo()) : null;
    for (int i = 0; i < keys.size(); ) {
      i = add(keys, i);
    }
    unreadableKeys.forEach(this::add);
    if (!below.isEmpty()) {
      // A directory hides a file of its name.
      entries.removeIf(entry -> !entry.isDirectory() && below.containsKey(entry.name()));
      entries.sort(Comparator.comparing(UfsStatus::name, NamespacePath::compareNames));
    }
  }

  /** The part of a key in this directory, with its slash if it has one. */
  private String firstName(String whole) {
    int slash = whole.indexOf('/', key.length());
    return whole.substring(key.length(), slash < 0 ? whole.length() : slash + 1);
  }

  /** Adds a file, or a subdirectory with all its keys. Returns the position after them. */
  private int add(List<Entry> keys, int first) {
    Entry entry = keys.get(first);
    int slash = page.flat() ? entry.key().indexOf('/', key.length()) : -1;
    if (slash < 0) {
      entries.add(entry.status());
      return first + 1;
    }
    String directory = entry.key().substring(0, slash + 1);
    int end = first + 1;
    while (end < keys.size() && keys.get(end).key().startsWith(directory)) {
      end++;
    }
    boolean ownKey = directory.length() == entry.key().length();
    Subtree subtree =
        subtree(directory.substring(key.length(), slash), ownKey ? entry.status() : null);
    subtree.entries = keys.subList(ownKey ? first + 1 : first, end);
    return end;
  }

  private void add(UnreadableEntry entry) {
    String first = page.flat() ? firstName(entry.name()) : entry.name();
    boolean deeper = page.flat() && first.endsWith("/");
    String name = deeper ? first.substring(0, first.length() - 1) : first;
    if (deeper && NamespacePath.isValidComponent(name)) {
      subtree(name, null).unreadable.add(entry);
    } else if (unreadable.isEmpty() || !unreadable.get(unreadable.size() - 1).name().equals(name)) {
      unreadable.add(new UnreadableEntry(name, entry.exact() && !deeper, entry.reason()));
    }
  }

  private Subtree subtree(String name, UfsStatus own) {
    return below.computeIfAbsent(
        name,
        unused -> {
          entries.add(own != null ? own : UfsStatus.impliedDirectory(name));
          Subtree subtree = new Subtree();
          subtree.ownKey = own != null;
          return subtree;
        });
  }

  public Page page() {
    return page;
  }

  public String key() {
    return key;
  }

  /** The interval of names begins after this one; empty for the first name. */
  public String after() {
    return after;
  }

  /** The last name of the interval; null if it has no end. */
  public String upTo() {
    return upTo;
  }

  /** In name order. Subdirectories at the {@link #edges} may precede the interval. */
  public List<UfsStatus> entries() {
    return entries;
  }

  public List<UnreadableEntry> unreadable() {
    return unreadable;
  }

  /** Whether only the keys below a subdirectory show it, so that its own status is unknown. */
  public boolean isImplied(String name) {
    Subtree subtree = below.get(name);
    return subtree != null && !subtree.ownKey;
  }

  /** The span of a subdirectory, which may have no key in this page. */
  public Span below(String name) {
    Subtree subtree = below.getOrDefault(name, new Subtree());
    // A directory's page has no keys below its entries, so it can only show that there are none.
    Page source = page.flat() ? page : Page.ofNothing(page.index(), page.millis());
    return new Span(source, key + name + "/", subtree.entries, subtree.unreadable);
  }

  /** The edges that precede the interval. Only their keys as directories can be in this page. */
  public List<String> edges() {
    List<String> names = new ArrayList<>(0);
    for (int end = 1; page.flat() && end <= after.length(); end++) {
      String name = after.substring(0, end);
      if (isEdge(name, after) && NamespacePath.isValidComponent(name)) {
        names.add(name);
      }
    }
    return names;
  }

  /** Whether other pages cover some of the keys that an entry can have. */
  public boolean isEdge(String name) {
    return page.flat() && (isEdge(name, after) || continuesLater(name));
  }

  /** Whether a later page covers keys that an entry has if it is a directory. */
  public boolean continuesLater(String name) {
    return page.flat() && upTo != null && isEdge(name, upTo);
  }

  private static boolean isEdge(String name, String end) {
    return end.startsWith(name)
        && (end.length() == name.length() || end.charAt(name.length()) <= '/');
  }
}
