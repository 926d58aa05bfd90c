package io.cadastre.server.sync.flat;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.server.sync.flat.RemainingKeys.Boundary;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.traversal.DirectoryPairs;
import io.cadastre.server.sync.traversal.DirectorySync;
import io.cadastre.server.sync.traversal.Seen;
import io.cadastre.server.sync.traversal.SyncRun;
import io.cadastre.server.sync.write.PlaceCheck;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What is left of one flat run: the remaining keys, and the cut directories. Together they are the
 * {@link FlatPosition} from which a new leader resumes.
 *
 * <p>Keys whose comparison found a delete never count as finished. A new leader lists them again,
 * so it holds all deletes of the whole load when the mass-delete guard decides. Thread-safe.
 */
final class FlatProgress {
  private final SyncContext context;
  private final SyncRun run;
  private final CutDirectories cuts;
  private final FlatPosition begin;
  // Guarded by this.
  private final RemainingKeys remaining;
  private long finishedFiles;

  private FlatProgress(
      SyncContext context, SyncRun run, CutDirectories cuts, List<KeyRange> ranges) {
    this.context = context;
    this.run = run;
    this.cuts = cuts;
    this.remaining = new RemainingKeys(ranges);
    this.begin =
        FlatPosition.newBuilder()
            .setMountId(run.target().mount().mountId())
            .setTopId(cuts.top().knownId())
            .setBeginIndex(run.beginIndex())
            .setBeginMillis(run.oldestMillis())
            .build();
  }

  /** A run from the beginning, with these split points. */
  static FlatProgress begin(SyncContext context, SyncRun run, long topId, List<String> points) {
    CutDirectories cuts = new CutDirectories(context, run.target(), topId, points);
    return new FlatProgress(context, run, cuts, KeyRange.between(points));
  }

  /** A run that continues an earlier leader's; empty if that work is no longer valid. */
  static Optional<FlatProgress> resume(
      SyncContext context, SyncRun run, long topId, FlatPosition position) {
    if (position.getTopId() != topId || !isValid(context, run.target(), position)) {
      return Optional.empty();
    }
    List<KeyRange> ranges = new ArrayList<>();
    for (FlatPosition.Range range : position.getRemainingList()) {
      ranges.add(new KeyRange(range.getAfter(), range.hasEnd() ? range.getEnd() : null));
    }
    List<String> keys =
        position.getDirectoriesList().stream().map(FlatPosition.Directory::getKey).toList();
    CutDirectories cuts = new CutDirectories(context, run.target(), topId, keys);
    for (FlatPosition.Directory directory : position.getDirectoriesList()) {
      CutDirectory cut = cuts.at(directory.getKey());
      if (directory.getFoundId() == cut.knownId()) {
        cut.foundEarlier();
      } else if (directory.getFoundId() != 0) {
        // It was removed, renamed or replaced, with the entries that were loaded into it.
        ranges.add(KeyRange.around(cut.key()));
      }
      cut.resumed();
      cut.asked(position.getBeginIndex(), position.getBeginMillis());
    }
    run.continues(position.getBeginIndex(), position.getBeginMillis());
    return Optional.of(new FlatProgress(context, run, cuts, KeyRange.union(ranges)));
  }

  private static boolean isValid(SyncContext context, SyncTarget top, FlatPosition position) {
    // Only a comparison that began after the guard tripped may clear it.
    if (context.how().refresh() && top.mount().guardMillis() >= position.getBeginMillis()) {
      return false;
    }
    try (AppliedView view = context.leadership().view()) {
      return PlaceCheck.isInPlace(
          context, view, top, position.getTopId(), position.getBeginIndex());
    }
  }

  CutDirectories cuts() {
    return cuts;
  }

  synchronized List<KeyRange> remaining() {
    return remaining.ranges();
  }

  /** These keys were compared, their changes are applied, and nothing of them is held back. */
  synchronized void finished(Boundary from, Boundary to, long files) {
    if (remaining.remove(from, to)) {
      finishedFiles += files;
    }
  }

  /** Marks and forgets the cut directories that are finished and need no delete. */
  synchronized void retireDirectories() {
    Deque<DirectorySync.Listed> complete = new ArrayDeque<>();
    Set<CutDirectory> parentsOfOpen = new HashSet<>();
    List<CutDirectory> all = cuts.all();
    // Children come before their parents; the top stays.
    for (int i = all.size() - 1; i > 0; i--) {
      CutDirectory cut = all.get(i);
      if (parentsOfOpen.contains(cut) || remaining.touches(cut.key()) || awaitsEnd(cut)) {
        parentsOfOpen.add(cut.parent());
        continue;
      }
      if (cut.isSeen() && !cut.isIgnored()) {
        context.progress().directories.increment();
        complete.add(new DirectorySync.Listed(cut.path(), cut.id(), cut.outcome()));
      }
      cuts.remove(cut);
    }
    run.mark(complete);
  }

  private boolean awaitsEnd(CutDirectory cut) {
    boolean vanished =
        !cut.isSeen() && cut.knownId() != DirectoryPairs.NOT_THERE && context.how().refresh();
    return vanished || cut.known() != Seen.ALL || cut.outcome().holdsDeletes();
  }

  /** The marks of all that this position omits are already in the mark buffer. */
  synchronized FlatPosition position() {
    FlatPosition.Builder position =
        begin.toBuilder()
            .setCreated(
                context.progress().positions().createdEarlier(begin.getMountId())
                    + context.progress().created.sum())
            .setFilesToRepeat(Math.max(0, context.progress().files.sum() - finishedFiles));
    for (KeyRange range : remaining.ranges()) {
      FlatPosition.Range.Builder stored = position.addRemainingBuilder();
      stored.setAfter(range.startAfter());
      if (range.endAt() != null) {
        stored.setEnd(range.endAt());
      }
    }
    Map<String, Long> directories = new TreeMap<>(NamespacePath::compareNames);
    cuts.all().forEach(cut -> directories.put(cut.key(), cut.foundId()));
    remaining.boundaries().forEach(boundary -> directories.putAll(boundary.directories()));
    directories.forEach((key, id) -> position.addDirectoriesBuilder().setKey(key).setFoundId(id));
    return position.build();
  }
}
