package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.store.KeyLayout;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Keeps a bounded number of a directory's entries: those with the most bytes. For one thread. */
public final class LargestEntries {
  /** The most entries that a caller may request; they must fit into one response. */
  public static final int MAX = 1_000;

  private record Entry(byte[] key, InodeKind kind, CountResult count) {}

  private static final Comparator<Entry> LARGEST_FIRST =
      Comparator.<Entry>comparingLong(entry -> entry.count().getBytes())
          .reversed()
          .thenComparing(Entry::key, Arrays::compareUnsigned);

  private final PriorityQueue<Entry> kept = new PriorityQueue<>(LARGEST_FIRST.reversed());
  private final int limit;

  LargestEntries(int limit) {
    this.limit = limit;
  }

  /**
   * Checks a requested number of entries.
   *
   * @throws MetadataException INVALID_ARGUMENT
   */
  public static int checkLimit(long limit) {
    if (limit < 0 || limit > MAX) {
      throw MetadataException.invalid("largest", "expected 0 to " + MAX + ", got " + limit);
    }
    return (int) limit;
  }

  /**
   * @param key of the `children` family
   */
  void offer(byte[] key, InodeKind kind, CountResult count) {
    kept.add(new Entry(key, kind, count));
    if (kept.size() > limit) {
      kept.remove();
    }
  }

  /** Largest first; entries of equal size in the order of a listing. */
  List<CountResult.Entry> sorted() {
    return kept.stream()
        .sorted(LARGEST_FIRST)
        .map(entry ->
            CountResult.Entry.newBuilder()
                .setName(KeyLayout.nameOf(entry.key()))
                .setKind(entry.kind())
                .setFiles(entry.count().getFiles())
                .setDirectories(entry.count().getDirectories())
                .setBytes(entry.count().getBytes())
                .setUnreadable(entry.count().getUnreadable())
                .build())
        .toList();
  }
}
