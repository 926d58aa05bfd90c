package io.cadastre.ufs.spi;

import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing.UnreadableEntry;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The base class for a store's {@link UfsFiles}. It lists and deletes files as a mount of the same
 * root would. A subclass adds how contents are read and written.
 *
 * <p>If a store can show a partly written file, the file is first written under a temporary name
 * ({@link #unfinishedIn}). A process that dies meanwhile leaves that file behind. Listings hide it,
 * and it is removed when a file is created in its directory two days or more later.
 */
public abstract class FilesOfStore implements UfsFiles {
  private static final String UNFINISHED = ".unfinished-";
  private static final long LEFT_BEHIND_MILLIS = TimeUnit.DAYS.toMillis(2);

  /** The same root, opened as a mount would open it. */
  protected final UnderFileSystem store;

  private final Set<String> swept = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  /**
   * Creates the files of a store.
   *
   * @param store closed together with this object
   */
  protected FilesOfStore(UnderFileSystem store) {
    this.store = store;
  }

  @Override
  public final String uriOf(String path) {
    return store.uriOf(path);
  }

  @Override
  public final List<Entry> list(String directory, StoreDeadline deadline) {
    UfsPath.check(directory);
    begin(deadline);
    List<Entry> entries = new ArrayList<>();
    try {
      forEach(
          directory, deadline, (status, isArchived) -> add(entries, directory, status, isArchived));
    } catch (UfsException e) {
      if (e.kind() == Kind.ABSENT) {
        return List.of();
      }
      throw e;
    }
    return entries;
  }

  private void add(List<Entry> entries, String directory, UfsStatus status, boolean isArchived) {
    if (status.isSymlink()) {
      throw notAFile(UfsPath.child(directory, status.name()), "it is a symbolic link");
    }
    if (entries.size() == MOST_ENTRIES) {
      throw new UfsException(
          Kind.REFUSED, "More than " + MOST_ENTRIES + " entries in " + uriOf(directory));
    }
    if (!status.name().startsWith(UNFINISHED)) {
      entries.add(
          new Entry(
              status.name(),
              status.isDirectory(),
              status.size(),
              status.mtimeMillis(),
              isArchived));
    }
  }

  /** The visitor gets each entry, and whether it is archived. */
  private void forEach(
      String directory, StoreDeadline deadline, BiConsumer<UfsStatus, Boolean> visitor) {
    Set<String> archived = new HashSet<>();
    try (UfsListing listing = store.list(directory, null, deadline)) {
      UfsListing.Page page;
      do {
        page = listing.next(deadline);
        for (UnreadableEntry unreadable : page.unreadable()) {
          throw new UfsException(
              Kind.REFUSED,
              "Cannot use '"
                  + unreadable.name()
                  + "' in "
                  + uriOf(directory)
                  + ": "
                  + unreadable.reason());
        }
        for (KeyNote note : page.notes()) {
          if (note instanceof KeyNote.Archived file) {
            archived.add(file.name());
          }
        }
        page.entries().forEach(status -> visitor.accept(status, archived.remove(status.name())));
      } while (!page.last());
    }
  }

  @Override
  public final byte[] read(String file, int mostBytes, StoreDeadline deadline) {
    checkFile(file, mostBytes);
    begin(deadline);
    return bytes(file, mostBytes, deadline);
  }

  /** Implements {@link #read}, after the arguments were checked. */
  protected abstract byte[] bytes(String file, int mostBytes, StoreDeadline deadline);

  @Override
  public final boolean create(String file, byte[] content, StoreDeadline deadline) {
    checkFile(file, content.length);
    begin(deadline);
    return make(file, content, deadline);
  }

  /** Implements {@link #create}, after the arguments were checked. */
  protected abstract boolean make(String file, byte[] content, StoreDeadline deadline);

  @Override
  public final void delete(String file, StoreDeadline deadline) {
    checkFile(file, 0);
    begin(deadline);
    try {
      remove(file, deadline);
    } catch (UfsException e) {
      if (e.kind() != Kind.ABSENT) {
        throw e;
      }
    }
  }

  /** Implements {@link #delete}, after the arguments were checked. ABSENT counts as success. */
  protected void remove(String file, StoreDeadline deadline) {
    StoreLookup found = store.status(file, deadline);
    if (found instanceof StoreLookup.Unknown unknown) {
      throw unknown.cause().beforeChange();
    }
    if (found instanceof StoreLookup.Present) {
      try {
        store.delete(file, null, deadline);
      } catch (UfsException e) {
        if (e.kind() != Kind.NOT_EMPTY) {
          throw e;
        }
      }
    }
  }

  private void begin(StoreDeadline deadline) {
    deadline.check();
    if (closed) {
      throw new UfsException(Kind.UNAVAILABLE, "The store " + uriOf("") + " is closed");
    }
  }

  private static void checkFile(String file, int bytes) {
    if (UfsPath.check(file).isEmpty()) {
      throw new IllegalArgumentException("the root is not a file");
    }
    if (bytes < 0 || bytes > MOST_BYTES) {
      throw new IllegalArgumentException(bytes + " bytes; expected at most " + MOST_BYTES);
    }
  }

  /** Returns a new temporary name for a file that is still being written. */
  protected static String unfinishedIn(String directory) {
    return UfsPath.child(directory, UNFINISHED + UUID.randomUUID());
  }

  /**
   * Removes old temporary files from an existing directory, on the first call for that directory.
   */
  protected final void sweep(String directory, StoreDeadline deadline) {
    if (!swept.add(directory)) {
      return;
    }
    long oldest = System.currentTimeMillis() - LEFT_BEHIND_MILLIS;
    List<String> left = new ArrayList<>();
    forEach(
        directory,
        deadline,
        (status, isArchived) -> {
          if (status.name().startsWith(UNFINISHED) && status.mtimeMillis() < oldest) {
            left.add(UfsPath.child(directory, status.name()));
          }
        });
    left.forEach(file -> delete(file, deadline));
  }

  /** Returns the error for {@link #bytes} when a file exceeds the limit. */
  protected final UfsException tooLong(String file, int mostBytes) {
    return new UfsException(
        Kind.REFUSED, uriOf(file) + " exceeds the limit of " + mostBytes + " bytes");
  }

  /** Returns the error for a path that is not a file. */
  protected final UfsException notAFile(String path, String reason) {
    return new UfsException(Kind.REFUSED, uriOf(path) + " is not a file: " + reason);
  }

  @Override
  public void close() {
    closed = true;
    store.close();
  }
}
