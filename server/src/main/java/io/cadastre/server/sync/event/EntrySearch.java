package io.cadastre.server.sync.event;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.state.cache.SubdirectoryIndex;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Finds the newest entries of directories by their modification times, or a random one. It reads a
 * bounded number of rows, however large the directories are. Reads one view; used by one thread.
 */
final class EntrySearch {
  /** Of equally old entries, the last by name comes first. */
  static final Comparator<Dated> NEWEST_FIRST =
      Comparator.comparingLong(Dated::millis)
          .thenComparing(dated -> dated.path().toString(), NamespacePath::compareNames)
          .reversed();

  /**
   * @param millis the newest modification time at or below the path
   */
  record Dated(NamespacePath path, long millis) {}

  private final AppliedView view;
  private final SubdirectoryIndex reported;
  private final int limit;
  private final Random random;
  private final Map<Map.Entry<Long, Boolean>, List<Dated>> newest = new HashMap<>();
  private long rowsLeft;

  /**
   * @param reported the subdirectories that have had events
   * @param limit of each result
   * @param maxRows for all scans together
   */
  EntrySearch(
      AppliedView view, SubdirectoryIndex reported, int limit, long maxRows, Random random) {
    this.view = view;
    this.reported = reported;
    this.limit = limit;
    this.rowsLeft = maxRows;
    this.random = random;
  }

  boolean hasMostlyFiles(Resolution directory) {
    return 2 * view.totals(directory.id()).directories() < InodeRow.childCount(directory.row());
  }

  boolean hasSubdirectories(Resolution directory) {
    return view.totals(directory.id()).directories() > 0;
  }

  /**
   * The newest subdirectories or files. In a directory that is too large to scan, the candidates
   * are those with the latest events, and the last one by name.
   */
  List<Dated> newest(Resolution directory, boolean directories) {
    return newest.computeIfAbsent(
        Map.entry(directory.id(), directories),
        key -> {
          NavigableSet<Dated> found = new TreeSet<>(NEWEST_FIRST);
          forCandidates(
              directory,
              (name, row) -> {
                if (row != null
                    && InodeRow.isDirectory(row) == directories
                    && NameStates.fits(directory.path(), name)) {
                  found.add(new Dated(directory.path().child(name), millis(row)));
                  if (found.size() > limit) {
                    found.pollLast();
                  }
                }
              });
          return List.copyOf(found);
        });
  }

  private void forCandidates(Resolution directory, BiConsumer<String, byte[]> action) {
    long id = directory.id();
    if (InodeRow.childCount(directory.row()) > rowsLeft) {
      Stream.concat(reported.newest(id, limit).stream(), entry(id, true).stream())
          .forEach(
              name -> action.accept(name, view.get(Family.CHILDREN, KeyLayout.child(id, name))));
      return;
    }
    try (RowCursor rows = view.children(id)) {
      for (; rows.valid(); rows.next(), rowsLeft--) {
        action.accept(KeyLayout.nameOf(rows.key()), rows.value());
      }
    }
  }

  private long millis(byte[] row) {
    return InodeRow.isDirectory(row)
        ? Math.max(InodeRow.mtimeMillis(row), view.totals(InodeRow.id(row)).maxMtimeMillis())
        : InodeRow.mtimeMillis(row);
  }

  /**
   * Finds the last or a random entry of a directory byte by byte, with one seek for each
   * alternative.
   */
  Optional<String> entry(long directoryId, boolean last) {
    try (RowCursor rows = view.children(directoryId)) {
      byte[] chosen = null;
      byte[] prefix = KeyLayout.firstChild(directoryId);
      while (true) {
        List<byte[]> branches = branches(rows, prefix);
        if (branches.isEmpty()) {
          return Optional.ofNullable(chosen).map(KeyLayout::nameOf);
        }
        chosen = branches.get(last ? branches.size() - 1 : random.nextInt(branches.size()));
        if (chosen.length == prefix.length) {
          return Optional.of(KeyLayout.nameOf(chosen));
        }
        prefix = Arrays.copyOf(chosen, prefix.length + 1);
      }
    }
  }

  /** The prefix if it is a key, and the first key for each byte that follows it. */
  private static List<byte[]> branches(RowCursor rows, byte[] prefix) {
    List<byte[]> branches = new ArrayList<>();
    for (rows.seek(prefix); rows.valid(); ) {
      byte[] key = rows.key();
      if (key.length < prefix.length
          || !Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length)) {
        break;
      }
      branches.add(key);
      // UTF-8 has no byte 0xff, so this cannot overflow.
      byte[] next = Arrays.copyOf(key, prefix.length + 1);
      next[prefix.length]++;
      rows.seek(next);
    }
    return branches;
  }
}
