package io.cadastre.server.sync.event;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.TotalsRow;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.event.EntrySearch.Dated;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.ReadPaths;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.trigger.SampleRuns.Sample;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses what a sample compares on one mount. It chooses only what is loaded. Reads one view; used
 * once, by one thread.
 */
final class SamplePicker {
  /** The entries that a page of a listing is assumed to hold, with room for new ones. */
  private static final int PAGE_ENTRIES = 900;

  /** The rows that the search for the newest directories may read for each request of a round. */
  private static final int ROWS_PER_REQUEST = 5_000;

  /** The newest directories of a subtree take turns over about this many rounds. */
  private static final int ROUNDS = 3;

  /** Enough to reach a leaf of a deeply partitioned table. */
  private static final int MIN_DIRECTORIES = 8;

  private final AppliedView view;
  private final Freshness freshness;
  private final MountPoint mount;
  private final int requests;
  private final Random random;
  private final EntrySearch search;

  /**
   * @param requests the budget of the round
   */
  SamplePicker(
      AppliedView view, Freshness freshness, MountPoint mount, int requests, Random random) {
    this.view = view;
    this.freshness = freshness;
    this.mount = mount;
    this.requests = requests;
    this.random = random;
    this.search =
        new EntrySearch(
            view,
            freshness.marks().facts().invalidBelow(),
            ROUNDS * requests,
            (long) ROWS_PER_REQUEST * requests,
            random);
  }

  /**
   * The samples of one round, most important first. Subtrees and other paths take turns, and of the
   * latter the least recently listed come first.
   *
   * @param positions the name after which the comparison of a large directory continues
   */
  List<Sample> of(ReadPaths.Sample read, Function<NamespacePath, String> positions) {
    List<List<Sample>> subtrees = new ArrayList<>();
    shuffled(read.subtrees()).stream().limit(requests).forEach(path -> subtrees.add(subtree(path)));
    List<Sample> others =
        leastRecentFirst(
            shuffled(read.others()).stream().flatMap(path -> around(path, requests).stream()));
    if (others.size() > requests) {
      // An engine reads a table one partition at a time. The other reads keep most of the round.
      subtrees.add(0, subtree(commonAncestor(others)).stream().limit(requests / ROUNDS).toList());
    }
    Set<Sample> all = new LinkedHashSet<>(inTurns(List.of(inTurns(subtrees), others)));
    // What is left of the budget goes to the older entries of large directories.
    List.copyOf(all).stream()
        .filter(sample -> !sample.window().equals(Window.WHOLE))
        .distinct()
        .forEach(large ->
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

  private static List<Sample> inTurns(List<List<Sample>> lists) {
    int longest = lists.stream().mapToInt(List::size).max().orElse(0);
    return IntStream.range(0, longest)
        .boxed()
        .flatMap(i -> lists.stream().filter(list -> i < list.size()).map(list -> list.get(i)))
        .toList();
  }

  /** One request's worth of a mount that nobody reads. */
  Optional<Sample> any() {
    return shuffled(subtree(mount.path())).stream().findFirst();
  }

  private List<Sample> leastRecentFirst(Stream<Sample> samples) {
    return samples
        .map(sample -> Map.entry(sample, listedMillis(sample)))
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** A sample that writes no mark is sorted first or last at random. */
  private long listedMillis(Sample sample) {
    return directory(sample.path())
        .filter(
            unused -> sample.depth() == SyncDepth.CHILDREN && sample.window().equals(Window.WHOLE))
        .map(found -> freshness.marks().listedMillis(view, found, mount.path(), SyncDepth.CHILDREN))
        .orElseGet(() -> random.nextBoolean() ? 0 : Long.MAX_VALUE);
  }

  private static NamespacePath commonAncestor(List<Sample> samples) {
    NamespacePath top = samples.get(0).path();
    for (Sample sample : samples) {
      while (!top.isPrefixOf(sample.path())) {
        top = top.parent();
      }
    }
    return top;
  }

  private <T> List<T> shuffled(List<T> items) {
    List<T> copy = new ArrayList<>(items);
    Collections.shuffle(copy, random);
    return copy;
  }

  private List<Sample> subtree(NamespacePath path) {
    return directory(path)
        .map(top -> whole(top, requests).map(List::of).orElseGet(() -> parts(top)))
        .orElse(List.of());
  }

  /**
   * New files usually arrive where the newest ones are, and new partitions beside those. So each
   * round has the two newest leaves, of which one may be a table's log, their parents, a random
   * directory, and some of the other new ones.
   */
  private List<Sample> parts(Resolution top) {
    List<Resolution> newest = newestDirectories(top);
    List<Resolution> leaves =
        newest.stream().filter(found -> !search.hasSubdirectories(found)).limit(2).toList();
    Stream<Resolution> parents =
        leaves.stream()
            .filter(leaf -> !leaf.path().equals(top.path()))
            .flatMap(leaf -> directory(leaf.path().parent()).stream());
    List<Sample> samples =
        new ArrayList<>(listings(Stream.concat(leaves.stream(), parents)).toList());
    leastRecentFirst(listings(shuffled(randomWay(top)).stream())).stream()
        .findFirst()
        .ifPresent(samples::add);
    samples.addAll(leastRecentFirst(listings(newest.stream())));
    return samples.stream().distinct().toList();
  }

  private Stream<Sample> listings(Stream<Resolution> directories) {
    return directories.flatMap(found -> listing(found, 1).stream());
  }

  /** A best-first search for the newest leaves, with the directories above them. */
  private List<Resolution> newestDirectories(Resolution top) {
    List<Resolution> found = new ArrayList<>();
    Queue<Dated> open = new PriorityQueue<>(EntrySearch.NEWEST_FIRST);
    open.add(new Dated(top.path(), 0));
    while (!open.isEmpty() && found.size() < Math.max(MIN_DIRECTORIES, ROUNDS * requests)) {
      Optional<Resolution> next = directory(open.remove().path());
      next.ifPresent(found::add);
      next.filter(search::hasSubdirectories)
          .map(above -> search.newest(above, true))
          .ifPresent(open::addAll);
    }
    return found;
  }

  /** A small subtree of a bucket takes one flat listing. */
  private Optional<Sample> whole(Resolution top, int pages) {
    if (!mount.isBucket() || !freshness.marks().wasLoaded(view, top, mount.path(), SyncDepth.ALL)) {
      return Optional.empty();
    }
    TotalsRow totals = view.totals(top.id());
    return totals.files() + totals.directories() <= (long) PAGE_ENTRIES * Math.max(1, pages / 2)
        ? Optional.of(new Sample(top.path(), SyncDepth.ALL))
        : Optional.empty();
  }

  /** The directories on the way to a random entry. */
  private List<Resolution> randomWay(Resolution top) {
    return Stream.iterate(
            Optional.of(top), Optional::isPresent, above -> randomChild(above.orElseThrow()))
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<Resolution> randomChild(Resolution directory) {
    return search
        .entry(directory.id(), false)
        .filter(name -> NameStates.fits(directory.path(), name))
        .flatMap(name -> directory(directory.path().child(name)));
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
    return listing.or(() ->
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
            isLarge ? new Window(newestName(directory), "", 1) : Window.WHOLE));
  }

  /** A new name usually follows the newest one, or else the last one. */
  private String newestName(Resolution directory) {
    return search.newest(directory, !search.hasMostlyFiles(directory)).stream()
        .findFirst()
        .filter(unused -> random.nextInt(ROUNDS) > 0)
        .map(newest -> newest.path().name())
        .or(() -> search.entry(directory.id(), true))
        .orElse("");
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
}
