package io.cadastre.server.sync.ledger;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.server.sync.run.Count;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncProgress;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.source.KeyRange;
import io.cadastre.server.sync.source.Page;
import io.cadastre.server.sync.write.PlaceCheck;
import io.cadastre.server.transaction.access.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The keys of a flat load that a new leader would have to list: those not compared yet, and those
 * whose comparison left something that only this leader's memory holds. Guarded by its {@link
 * Scan}.
 *
 * <p>The position keeps the first leader's starting index and time for the final mark, so later
 * invalidations still apply. It is discarded if the listed directory was renamed or replaced.
 */
public final class ScanPosition {
  /** Beyond this, finished keys in the middle of an interval stay in it, and are listed again. */
  private static final int MAX_INTERVALS = 256;

  private final SyncContext context;
  private final FlatPosition begin;
  private final NavigableMap<String, KeyRange> remaining =
      new TreeMap<>(NamespacePath::compareNames);
  private long finishedFiles;

  /** The rest of an earlier leader's scan. */
  public record Earlier(List<KeyRange> ranges, List<FlatPosition.Directory> directories) {}

  /**
   * @param ranges which do not overlap
   */
  public ScanPosition(SyncContext context, Scan scan, List<KeyRange> ranges) {
    this.context = context;
    this.begin =
        FlatPosition.newBuilder()
            .setMountId(scan.top().mount().mountId())
            .setTopId(scan.topId())
            .setBeginIndex(context.run().beginIndex())
            .setBeginMillis(context.run().beginMillis())
            .build();
    ranges.forEach(range -> put(range.startAfter(), range.endAt()));
  }

  /**
   * Continues the run of an earlier leader, whose index and time the run then has.
   *
   * @return empty if there was none, or its work is no longer valid
   */
  public static Optional<Earlier> resume(SyncContext context, SyncTarget top, long topId) {
    FlatPosition position =
        context.progress().positions().earlier(top.mount().mountId()).orElse(null);
    try (AppliedView view = context.leadership().view()) {
      if (position == null
          || position.getTopId() != topId
          || position.getBeginIndex() < view.timeRepairs().index()
          || !PlaceCheck.isInPlace(context, view, top, topId, position.getBeginIndex())) {
        return Optional.empty();
      }
      List<KeyRange> ranges = new ArrayList<>();
      for (FlatPosition.Range range : position.getRemainingList()) {
        ranges.add(new KeyRange(range.getAfter(), range.hasEnd() ? range.getEnd() : null));
      }
      List<FlatPosition.Directory> directories = new ArrayList<>();
      for (FlatPosition.Directory directory : position.getDirectoriesList()) {
        NamespacePath path = top.below(directory.getKey()).path();
        long id = context.directory(view, path).map(Resolution::id).orElse(0L);
        // It was removed, renamed or replaced, with the entries that were loaded into it. Or no key
        // of it was found, and the finished pages may have left its removal to the end of the run.
        boolean left = directory.getFoundId() != id && !directory.getKey().isEmpty();
        if (left) {
          ranges.add(KeyRange.around(List.of(path.relativeTo(top.path()))));
        }
        directories.add(left ? directory.toBuilder().clearFoundId().build() : directory);
      }
      context.run().begin(position.getBeginIndex(), position.getBeginMillis());
      return Optional.of(new Earlier(KeyRange.union(ranges), directories));
    }
  }

  long beginIndex() {
    return begin.getBeginIndex();
  }

  long beginMillis() {
    return begin.getBeginMillis();
  }

  private void put(String after, String end) {
    remaining.put(after, new KeyRange(after, end));
  }

  /** The keys of a page were compared, its changes are applied, and none is held back. */
  void finished(Page page, long files) {
    if (page.after().equals(page.upTo())) {
      return;
    }
    KeyRange around = remaining.floorEntry(page.after()).getValue();
    boolean before = !around.startAfter().equals(page.after());
    boolean after = !Objects.equals(around.endAt(), page.upTo());
    if (before && after && remaining.size() >= MAX_INTERVALS) {
      return;
    }
    remaining.remove(around.startAfter());
    if (before) {
      put(around.startAfter(), page.after());
    }
    if (after) {
      put(page.upTo(), around.endAt());
    }
    finishedFiles += files;
  }

  private Stream<String> ends() {
    return remaining.values().stream()
        .flatMap(range -> Stream.of(range.startAfter(), range.endAt()));
  }

  /** Whether a remaining interval begins or ends in this directory. */
  boolean endsIn(String directoryKey) {
    return directoryKey.isEmpty()
        || ends().anyMatch(end -> end != null && end.startsWith(directoryKey));
  }

  /**
   * @param foundIds of the cut directories, by key
   */
  FlatPosition toProto(ToLongFunction<String> foundIds) {
    SyncProgress progress = context.progress();
    FlatPosition.Builder position =
        begin.toBuilder().setFilesToRepeat(Math.max(0, progress.sum(Count.FILES) - finishedFiles));
    for (KeyRange range : remaining.values()) {
      FlatPosition.Range.Builder stored =
          position.addRemainingBuilder().setAfter(range.startAfter());
      if (range.endAt() != null) {
        stored.setEnd(range.endAt());
      }
    }
    Set<String> directories = new TreeSet<>(NamespacePath::compareNames);
    directories.add("");
    ends().forEach(end -> directories.addAll(Scan.directoriesOf(end)));
    directories.forEach(
        key -> position.addDirectoriesBuilder().setKey(key).setFoundId(foundIds.applyAsLong(key)));
    return position.build();
  }
}
