package io.cadastre.ufs.objects;

import io.cadastre.core.bucket.ListedPage;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.ufs.objects.HeldNames.Held;
import io.cadastre.ufs.spi.KeyNote;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsPath;
import io.cadastre.ufs.spi.UfsStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Lists the children of a directory one page of keys at a time, and reorders the keys by name. The
 * names that are held back for this are bounded. Past the bound, the listing looks up the directory
 * that it is waiting for. That is rare: it takes many names like {@code part-00001}, which a
 * directory {@code part} could follow. A range also looks up such directories at its end.
 */
final class ObjectListing implements UfsListing {
  /** Names that may be held back before a lookup is sent; a few hundred bytes each. */
  private static final int HELD_NAMES = 5_000;

  /** A healthy bucket never loses so many races in a row. */
  private static final int MAX_ATTEMPTS = 20;

  private final ObjectLookup lookup;
  private final String path;
  private final String prefix;
  private final String startAfter;

  /** Null if the listing has no end. */
  private final String endAt;

  private final int pageEntries;
  private final HeldNames names;
  private final Deque<Held> ready = new ArrayDeque<>();
  private final List<UnreadableEntry> unreadable = new ArrayList<>();
  private final List<KeyNote> notes = new ArrayList<>();
  private KeyStream keys;
  private boolean seen;
  private int attempts;
  private boolean ended;

  ObjectListing(
      ObjectLookup lookup, String path, String startAfter, String endAt, int pageEntries) {
    this.lookup = lookup;
    this.path = path;
    this.prefix = lookup.bucket().directoryKey(path);
    this.startAfter = startAfter;
    this.endAt = endAt;
    this.pageEntries = pageEntries;
    this.keys = KeyStream.children(lookup.bucket(), prefix, startAfter);
    this.names = new HeldNames(startAfter);
  }

  @Override
  public Page next(StoreDeadline deadline) {
    if (ended) {
      throw new IllegalStateException("the listing has ended");
    }
    ended = true;
    if (ready.isEmpty() && !names.isEnded()) {
      read(deadline);
    }
    Page page = page();
    ended = page.last();
    return page;
  }

  private void read(StoreDeadline deadline) {
    for (ListedPage.Entry<ObjectStatus> item : keys.next(deadline)) {
      seen = true;
      accept(item);
    }
    if (keys.ended()) {
      boolean checksDirectory = endAt == null || startAfter.isEmpty();
      if (!seen && checksDirectory && hasAppeared(deadline)) {
        restart(deadline);
        return;
      }
      names.end();
    } else if (endAt != null && names.hasPassed(endAt)) {
      for (String awaited; (awaited = names.awaitedBefore(endAt)) != null; ) {
        settle(awaited, deadline);
      }
      names.end();
    }
    release();
    while (names.size() > HELD_NAMES) {
      settle(names.awaited(), deadline);
      release();
    }
  }

  private void settle(String directory, StoreDeadline deadline) {
    names.settle(directory, lookup.isDirectory(UfsPath.child(path, directory), deadline));
  }

  private void accept(ListedPage.Entry<ObjectStatus> item) {
    if (item.object() != null) {
      item.object().note(prefix, lookup.bucket()).ifPresent(notes::add);
    }
    String rest = item.key().substring(prefix.length());
    if (rest.isEmpty()) {
      return; // The directory's own marker.
    }
    boolean directory = rest.endsWith("/");
    String name = directory ? rest.substring(0, rest.length() - 1) : rest;
    names.pass(rest);
    if (!NamespacePath.isValidComponent(name)) {
      // Only its key assigns it to exactly one range.
      if (isInRange(rest)) {
        unreadable.add(Unmirrored.badName(name));
      }
    } else if (!isInRange(name)) {
      return;
    } else if (directory) {
      names.directory(name);
    } else if (!lookup.bucket().hides(item.object())) {
      names.file(name, item.object());
    }
  }

  private boolean isInRange(String name) {
    return NamespacePath.compareNames(name, startAfter) > 0
        && (endAt == null || NamespacePath.compareNames(name, endAt) <= 0);
  }

  private void release() {
    for (Held next = names.poll(); next != null; next = names.poll()) {
      ready.add(next);
    }
  }

  /**
   * Handles a listing without keys. The directory may be empty, missing or new, or all its keys may
   * be before the start position.
   *
   * @throws UfsException if it is missing
   */
  private boolean hasAppeared(StoreDeadline deadline) {
    if (path.isEmpty() || (!startAfter.isEmpty() && lookup.isDirectory(path, deadline))) {
      return false;
    }
    lookup.checkAppeared(path, deadline);
    // A real directory can be empty. One more listing shows whether it was missing before.
    return !lookup.bucket().hasDirectories() || attempts == 0;
  }

  private void restart(StoreDeadline deadline) {
    if (++attempts == MAX_ATTEMPTS) {
      throw new UfsException(
          UfsException.Kind.UNKNOWN,
          "Lookups find " + lookup.bucket().uriOf(path) + ", but its listings have no keys");
    }
    keys = KeyStream.children(lookup.bucket(), prefix, startAfter);
    read(deadline);
  }

  private Page page() {
    List<UfsStatus> entries = new ArrayList<>();
    List<UnreadableEntry> hidden = new ArrayList<>(unreadable);
    unreadable.clear();
    while (!ready.isEmpty() && entries.size() < pageEntries) {
      Held next = ready.poll();
      if (next.directory()) {
        entries.add(ObjectStatus.directory(next.name()));
        if (next.file() != null) {
          hidden.add(Unmirrored.hidden(next.name()));
        }
      } else {
        entries.add(next.file().toFile(next.name()));
      }
    }
    Page page = new Page(entries, hidden, ready.isEmpty() && names.isEnded(), notes);
    notes.clear();
    return page;
  }

  @Override
  public void close() {
    ended = true;
  }
}
