package io.cadastre.server.state.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.journal.apply.AppliedChanges;
import io.cadastre.journal.apply.AppliedListener;
import io.cadastre.journal.store.KeyLayout;
import java.util.concurrent.atomic.LongAdder;

/**
 * Caches directories by parent id and name, up to a maximum number of entries. It holds only
 * directories that exist, and never caches an absence.
 *
 * <p><b>Why a view never sees a wrong entry.</b> Suppose that a view at index R read an entry, and
 * a view at index V finds it. The entry is returned only if {@code R <= V}, so it could be wrong
 * only if its edge changed at an index C with {@code R < C <= V}. The applier calls {@link
 * #invalidate} for C before it publishes C, and so before any view with {@code V >= C} exists. If
 * the entry was inserted before that call, the call removed it. A later insertion finds that the
 * key was invalidated at {@code C > R}, and is refused. There is no third case: the check and the
 * insertion are one step under the mutex of the key's stripe, and so are recording C and the
 * removal; see {@link InvalidationTable}. Lookups take no lock. A view that finds an entry just
 * before C removes it is older than C, so the entry is right for that view.
 *
 * <p>Thread-safe. Register it with the applier, which it never blocks on a store or the network. It
 * lives as long as its inode store: a master that installs a snapshot starts with a new cache.
 */
public final class DirectoryCache implements AppliedListener {
  /**
   * Each stripe takes 16 bytes. Two keys in one stripe only cause an occasional refused insertion.
   */
  private static final int STRIPES = 4096;

  private record Key(long parentId, String name) {}

  private final Cache<Key, DirectoryEntry> entries;
  private final InvalidationTable invalidations;
  private final DirectoryFacts facts;
  private final FileRows files;
  private final BlockCache blocks;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder refusals = new LongAdder();

  /** Caches no blocks. */
  public DirectoryCache(int maxEntries) {
    this(maxEntries, BlockCache.NONE);
  }

  /**
   * @param maxEntries the maximum number of directories; 0 disables the cache
   */
  public DirectoryCache(int maxEntries, BlockCache blocks) {
    this(maxEntries, new InvalidationTable(STRIPES), new DirectoryFacts(maxEntries), blocks);
  }

  DirectoryCache(
      int maxEntries, InvalidationTable invalidations, DirectoryFacts facts, BlockCache blocks) {
    this.blocks = blocks;
    this.facts = facts;
    this.files = new FileRows(facts, maxEntries);
    this.invalidations = invalidations;
    // Evicts on the thread that inserts, so that the bound does not depend on another pool's load.
    this.entries = Caffeine.newBuilder().maximumSize(maxEntries).executor(Runnable::run).build();
  }

  /**
   * Returns the directory as a view at this index must see it, or null if it has to be read from
   * the inode store.
   */
  public DirectoryEntry get(long parentId, String name, long viewIndex) {
    DirectoryEntry entry = entries.getIfPresent(new Key(parentId, name));
    if (entry == null || entry.readIndex() > viewIndex) {
      misses.increment();
      return null;
    }
    hits.increment();
    return entry;
  }

  /**
   * Caches an entry that a view has read, unless its name was invalidated after the view's index.
   *
   * @param entry read from the view at {@link DirectoryEntry#readIndex}
   * @return whether it was cached
   */
  public boolean put(long parentId, String name, DirectoryEntry entry) {
    Key key = new Key(parentId, name);
    boolean kept =
        invalidations.insert(key.hashCode(), entry.readIndex(), () -> entries.put(key, entry));
    if (!kept) {
      refusals.increment();
    }
    return kept;
  }

  /**
   * Evicts a directory whose edge, id, owner, group, mode or flags change at this state index. Call
   * it before that index is published.
   */
  public void invalidate(long parentId, String name, long stateIndex) {
    Key key = new Key(parentId, name);
    invalidations.invalidate(key.hashCode(), stateIndex, () -> entries.invalidate(key));
  }

  @Override
  public void applied(AppliedChanges changes, long stateIndex) {
    for (AppliedChanges.Edge edge : changes.directoryEdges()) {
      invalidate(edge.parentId(), KeyLayout.text(edge.name()), stateIndex);
    }
    for (long id : changes.directories()) {
      facts.invalidate(id, stateIndex);
    }
    facts.removed().add(changes.removed(), changes.beginIndex(), stateIndex);
    facts.invalidBelow().add(changes.invalidBelow(), changes.beginIndex(), stateIndex);
    facts.arrivedBelow().add(changes.arrivedBelow(), changes.beginIndex(), stateIndex);
    for (long id : changes.markedParents()) {
      blocks.marked(id, stateIndex);
    }
  }

  /** What is cached about directories by their ids. */
  public DirectoryFacts facts() {
    return facts;
  }

  public FileRows files() {
    return files;
  }

  public BlockCache blocks() {
    return blocks;
  }

  /** Number of entries, estimated. */
  public long size() {
    return entries.estimatedSize();
  }

  /** Lookups that found an entry. */
  public LongAdder hits() {
    return hits;
  }

  /** Lookups that found no entry, or one that is too new for the view. */
  public LongAdder misses() {
    return misses;
  }

  /** Insertions that were refused because of a concurrent invalidation. */
  public LongAdder refusals() {
    return refusals;
  }
}
