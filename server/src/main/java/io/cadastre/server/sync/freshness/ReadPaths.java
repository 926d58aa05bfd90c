package io.cadastre.server.sync.freshness;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.server.state.cache.DirectoryEntry;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/**
 * A bounded sample of the paths that callers read on each mount with events. A path keeps its slot
 * until the sample is taken, so frequent paths are the most likely ones, and a read rarely writes.
 * It also reports which directories were read recently. Thread-safe.
 */
public final class ReadPaths {
  private static final int SLOTS = 256;

  /** The paths of recursive reads and watchers, and those of all other reads. */
  public record Sample(List<NamespacePath> subtrees, List<NamespacePath> others) {}

  /** By mount id. The first half of the slots is for subtrees. */
  private final Map<Long, AtomicReferenceArray<NamespacePath>> mounts = new ConcurrentHashMap<>();

  private final RecentReads recent = new RecentReads();
  private final Set<NamespacePath> totals = ConcurrentHashMap.newKeySet();
  private final AtomicLong newTotals = new AtomicLong();

  /** Entries of one directory share a slot, because one listing verifies them all. */
  void add(AppliedView view, Read read) {
    long mountId = read.mount().mount().mountId();
    if (view.image(EventRows.TABLE).all().contains(mountId) && read.target() != null) {
      List<DirectoryEntry> way = read.target().directories();
      boolean listed = read.isDirectory() && read.depth() != SyncDepth.SELF;
      long id = listed || way.isEmpty() ? read.target().id() : way.get(way.size() - 1).id();
      add(mountId, read.path(), listed && read.depth() == SyncDepth.ALL, Long.hashCode(id));
    }
  }

  /** Adds a path that another master has read. */
  public void add(AppliedView view, NamespacePath path, boolean subtree) {
    view.mounts()
        .resolve(path)
        .map(found -> found.mount().mountId())
        .filter(view.image(EventRows.TABLE).all()::contains)
        .ifPresent(mountId -> add(mountId, path, subtree, path.hashCode()));
  }

  private void add(long mountId, NamespacePath path, boolean subtree, int hash) {
    recent.add(path, subtree);
    if (!path.isRoot()) {
      recent.add(path.parent(), false);
    }
    AtomicReferenceArray<NamespacePath> slots = mounts.get(mountId);
    if (slots == null) {
      slots = mounts.computeIfAbsent(mountId, id -> new AtomicReferenceArray<>(2 * SLOTS));
    }
    int slot = (subtree ? 0 : SLOTS) + ((hash * 0x9E3779B9) >>> Short.SIZE) % SLOTS;
    if (slots.get(slot) == null) {
      slots.set(slot, path);
    }
  }

  /** Notes a read of totals that syncs nothing itself, and so relies on the background sync. */
  public void addTotals(AppliedView view, NamespacePath path) {
    boolean isNew = !recent.containsSubtree(path);
    recent.add(path, true);
    // An invalidation above the path is compared as a whole.
    IntStream.range(0, path.depth()).forEach(depth -> recent.add(path.ancestor(depth), false));
    newTotals.addAndGet(isNew ? 1 : 0);
    if (totals.size() < SLOTS && !view.image(EventRows.TABLE).all().isEmpty()) {
      totals.add(path);
    }
  }

  /** Returns the paths of {@link #addTotals} since the last call. */
  public List<NamespacePath> takeTotals() {
    List<NamespacePath> taken = List.copyOf(totals);
    taken.forEach(totals::remove);
    return taken;
  }

  /** Changes when the background sync may have left out what some totals now need. */
  public long newTotals() {
    return newTotals.get();
  }

  /** See {@link RecentReads#contains}. */
  boolean wasRead(NamespacePath directory) {
    return recent.contains(directory);
  }

  public boolean isEmpty() {
    return mounts.isEmpty() && totals.isEmpty();
  }

  /** Returns the samples by mount id, and starts new ones. */
  public Map<Long, Sample> take() {
    Map<Long, Sample> samples = new TreeMap<>();
    for (long mountId : mounts.keySet()) {
      AtomicReferenceArray<NamespacePath> slots = mounts.remove(mountId);
      if (slots != null) {
        samples.put(mountId, new Sample(paths(slots, 0), paths(slots, SLOTS)));
      }
    }
    return samples;
  }

  private static List<NamespacePath> paths(AtomicReferenceArray<NamespacePath> slots, int from) {
    return IntStream.range(from, from + SLOTS)
        .mapToObj(slots::get)
        .filter(Objects::nonNull)
        .distinct()
        .toList();
  }
}
