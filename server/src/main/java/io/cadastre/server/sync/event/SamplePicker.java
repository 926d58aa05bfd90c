package io.cadastre.server.sync.event;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.access.Resolution;
import io.cadastre.server.mount.NameStates;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.ReadPaths;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.trigger.SampleRuns.Sample;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/**
 * Chooses what a sample compares on one mount. It chooses only what is loaded, and reads few rows
 * however large the directories are. Reads one view; used by one thread.
 */
record SamplePicker(AppliedView view, Freshness freshness, MountPoint mount, Random random) {
  /** The entries that a page of a listing is assumed to hold, with room for new ones. */
  private static final int PAGE_ENTRIES = 900;

  /**
   * The samples of one round, most important first. Subtrees and other paths take turns, and of the
   * latter the least recently listed come first.
   *
   * @param positions the name after which the comparison of a large directory continues
   */
  List<Sample> of(ReadPaths.Sample read, int requests, Function<NamespacePath, String> positions) {
    List<Sample> subtrees = new ArrayList<>();
    for (NamespacePath path : shuffled(read.subtrees()).stream().limit(requests).toList()) {
      subtree(path, requests, subtrees);
    }
    List<Sample> others =
        shuffled(read.others()).stream()
            .flatMap(path -> around(path, requests).stream())
            .map(sample -> Map.entry(sample, listedMillis(sample)))
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList();
    together(others, requests).ifPresent(sample -> subtrees.add(0, sample));
    Set<Sample> all = new LinkedHashSet<>();
    for (int i = 0; i < Math.max(subtrees.size(), others.size()); i++) {
      subtrees.stream().skip(i).findFirst().ifPresent(all::add);
      others.stream().skip(i).findFirst().ifPresent(all::add);
    }
    // The end of a large directory has the newest names. What is left of the budget goes to its
    // other entries.
    others.stream()
        .filter(sample -> !sample.window().equals(Window.WHOLE))
        .distinct()
        .forEach(
            large ->
                all.add(
                    new Sample(
                        large.path(),
                        SyncDepth.CHILDREN,
                        new Window(
                            positions.apply(large.path()),
                            "",
                            (long) PAGE_ENTRIES * Math.max(1, requests / 2)))));
    return List.copyOf(all);
  }

  /** One request's worth of a mount that nobody reads. */
  Optional<Sample> any() {
    return directory(mount.path())
        .flatMap(
            top ->
                whole(top, 1)
                    .or(
                        () -> {
                          List<Sample> way = descend(top, random.nextBoolean());
                          return way.isEmpty()
                              ? Optional.empty()
                              : Optional.of(way.get(random.nextInt(way.size())));
                        }));
  }

  /** A sample that writes no mark is sorted first or last at random. */
  private long listedMillis(Sample sample) {
    return directory(sample.path())
        .filter(
            unused -> sample.depth() == SyncDepth.CHILDREN && sample.window().equals(Window.WHOLE))
        .map(found -> freshness.marks().listedMillis(view, found, mount.path(), SyncDepth.CHILDREN))
        .orElseGet(() -> random.nextBoolean() ? 0 : Long.MAX_VALUE);
  }

  /** One flat listing instead of more samples than a round can take. */
  private Optional<Sample> together(List<Sample> samples, int requests) {
    if (samples.size() <= requests) {
      return Optional.empty();
    }
    NamespacePath top = samples.get(0).path();
    for (Sample sample : samples) {
      while (!top.isPrefixOf(sample.path())) {
        top = top.parent();
      }
    }
    return directory(top).flatMap(found -> whole(found, requests));
  }

  private List<NamespacePath> shuffled(List<NamespacePath> paths) {
    List<NamespacePath> copy = new ArrayList<>(paths);
    Collections.shuffle(copy, random);
    return copy;
  }

  /** New files usually arrive below the last names, such as the newest date. */
  private void subtree(NamespacePath path, int pages, List<Sample> samples) {
    directory(path)
        .ifPresent(
            top ->
                whole(top, pages)
                    .ifPresentOrElse(
                        samples::add,
                        () -> {
                          List<Sample> last = descend(top, true);
                          Collections.reverse(last);
                          samples.addAll(last);
                          samples.addAll(descend(top, false));
                        }));
  }

  /** A small subtree of a bucket takes one flat listing. */
  private Optional<Sample> whole(Resolution top, int pages) {
    if (!mount.isBucket()
        || !view.hasTotals()
        || !freshness.marks().wasLoaded(view, top, mount.path(), SyncDepth.ALL)) {
      return Optional.empty();
    }
    TotalsRow totals = view.totals(top.id());
    return totals.files() + totals.directories() <= (long) PAGE_ENTRIES * Math.max(1, pages / 2)
        ? Optional.of(new Sample(top.path(), SyncDepth.ALL))
        : Optional.empty();
  }

  /** The listed directories on the way to the last entry below a directory, or to a random one. */
  private List<Sample> descend(Resolution top, boolean toLast) {
    List<Sample> way = new ArrayList<>();
    for (Optional<Resolution> next = Optional.of(top); next.isPresent(); ) {
      Resolution directory = next.get();
      listing(directory, 1).ifPresent(way::add);
      next =
          entry(directory.id(), toLast)
              .filter(name -> NameStates.fits(directory.path(), name))
              .flatMap(name -> directory(directory.path().child(name)));
    }
    return way;
  }

  /** The listing that a read of this path relies on, or else a lookup of the path. */
  private Optional<Sample> around(NamespacePath path, int pages) {
    Optional<Sample> listing = directory(path).flatMap(found -> listing(found, pages));
    NamespacePath above = path;
    while (listing.isEmpty() && !above.equals(mount.path()) && !above.isRoot()) {
      above = above.parent();
      Optional<Resolution> nearest = directory(above);
      if (nearest.isPresent()) {
        listing = listing(nearest.get(), pages);
        break;
      }
    }
    return listing.or(
        () ->
            Optional.of(new Sample(path, SyncDepth.SELF))
                .filter(unused -> isOnMount(path) && freshness.isAnswered(view, path)));
  }

  private Optional<Sample> listing(Resolution directory, int pages) {
    if (!freshness.marks().wasLoaded(view, directory, mount.path(), SyncDepth.CHILDREN)) {
      return Optional.empty();
    }
    boolean isLarge = InodeRow.childCount(directory.row()) > (long) PAGE_ENTRIES * pages;
    return Optional.of(
        new Sample(
            directory.path(),
            SyncDepth.CHILDREN,
            isLarge ? new Window(entry(directory.id(), true).orElse(""), "", 1) : Window.WHOLE));
  }

  private Optional<Resolution> directory(NamespacePath path) {
    return freshness.rules().directory(view, path).filter(unused -> isOnMount(path));
  }

  private boolean isOnMount(NamespacePath path) {
    return view.mounts()
        .resolve(path)
        .filter(on -> on.mount().mountId() == mount.mountId())
        .isPresent();
  }

  /**
   * Finds the last or a random entry of a directory byte by byte, with one seek for each
   * alternative.
   */
  private Optional<String> entry(long directoryId, boolean last) {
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
