package io.cadastre.server.sync.event;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.server.access.Resolution;
import io.cadastre.server.sync.compare.EntryCounter;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.run.DifferenceListener;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.StorePlace;
import io.cadastre.ufs.spi.UfsPath;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects, in bounded memory, the differences of one audit that no event has reported and that a
 * read would show. Thread-safe: the threads of the comparison add, and the reader takes the result.
 */
final class MissedChanges implements DifferenceListener {
  /** If more changes are missed, the mounts are invalidated as a whole. */
  static final int MAX_CHANGES = 10_000;

  private static final int CANDIDATE_BYTES = 600;

  private static final Set<String> TIMES = Set.of("modified", "fingerprint");

  /**
   * What an audit has found.
   *
   * @param changes those that were missed; only some of them if there are too many
   * @param everything whether the mounts must be invalidated as a whole instead
   * @param isFailure whether every kind of source would have reported one of them
   */
  record Result(List<StoreChanged> changes, boolean everything, boolean isFailure) {}

  /**
   * @param lost whether the store no longer has what the namespace has at the path
   */
  private record Candidate(
      NamespacePath path, StoreChanged change, boolean lost, boolean needsEvent) {}

  private final Leadership leadership;
  private final Freshness freshness;
  private final long guardCount;
  private final long beginIndex;
  private final MemoryPool.Account memory;
  // By key(). Guarded by this.
  private final NavigableMap<String, Candidate> candidates = new TreeMap<>();
  private volatile boolean overflowed;

  MissedChanges(Leadership leadership, SyncService sync) {
    this.leadership = leadership;
    this.freshness = sync.freshness(leadership);
    this.guardCount = sync.settings().guard().count();
    this.memory = sync.settings().runMemory().openFair();
    try (AppliedView view = leadership.view()) {
      this.beginIndex = view.stateIndex();
    }
  }

  @Override
  public void found(Difference difference) {
    if (overflowed || isDirectoryTime(difference)) {
      return;
    }
    NamespacePath path = NamespacePath.of(difference.getPath());
    try (AppliedView view = leadership.view()) {
      if (freshness.isAnswered(view, path)) {
        add(view, candidate(view, path, difference));
      }
    }
  }

  /** A directory's times change with its entries, and no event reports that. */
  private static boolean isDirectoryTime(Difference difference) {
    return difference.getKind() == Difference.Kind.CHANGED
        && difference.getInStore() == InodeKind.DIRECTORY
        && difference.getFieldsList().stream().allMatch(field -> TIMES.contains(field.getName()));
  }

  private static Candidate candidate(AppliedView view, NamespacePath path, Difference difference) {
    MountResolution on = view.mounts().resolve(path).orElseThrow();
    PutMount row = view.storedMount(on.mount().mountId());
    StorePlace place =
        new StorePlace(row.getPlaceRealm(), row.getPlacePath()).resolve(on.relativePath());
    Difference.Kind kind = difference.getKind();
    // The audit does not enter a new directory, but another mount or cluster may know its entries.
    boolean below =
        kind != Difference.Kind.CHANGED && difference.getInStore() == InodeKind.DIRECTORY;
    boolean lost = kind == Difference.Kind.ONLY_IN_NAMESPACE || kind == Difference.Kind.OTHER_KIND;
    return new Candidate(
        path,
        InvalidationWriter.changed(place, below),
        lost,
        kind != Difference.Kind.CHANGED
            || difference.getFieldsList().stream()
                .anyMatch(field -> field.getName().equals("modified")));
  }

  private synchronized void add(AppliedView view, Candidate candidate) {
    if (overflowed) {
      return;
    }
    candidates.put(key(candidate.change().getRealm(), candidate.change().getPath()), candidate);
    // In a busy store most candidates are changes whose events are still on their way.
    if (candidates.size() >= 2 * MAX_CHANGES || !memory.tryReserve(CANDIDATE_BYTES)) {
      int held = candidates.size();
      removeReported(view);
      overflowed = candidates.size() > held / 2;
      memory.release((long) (held - candidates.size()) * CANDIDATE_BYTES);
    }
  }

  /** The audit has ended. */
  synchronized void discard() {
    overflowed = true;
    candidates.clear();
    memory.close();
  }

  /** Whether so much was missed that the rest of the comparison does not matter. */
  boolean overflowed() {
    return overflowed;
  }

  /**
   * What is still missed now. Deletes that were announced pass the mass-delete guard, so a loss
   * that the guard could hold back is not announced entry by entry.
   */
  synchronized Result result() {
    try (AppliedView view = leadership.view()) {
      removeReported(view);
      List<NamespacePath> lost =
          candidates.values().stream().filter(Candidate::lost).map(Candidate::path).toList();
      return new Result(
          candidates.values().stream().map(Candidate::change).toList(),
          overflowed || candidates.size() > MAX_CHANGES || exceedGuardCount(view, lost),
          // If the log was trimmed meanwhile, a candidate's event may have been in it.
          view.changesFrom() <= beginIndex + 1
              && candidates.values().stream().anyMatch(Candidate::needsEvent));
    }
  }

  private boolean exceedGuardCount(AppliedView view, List<NamespacePath> paths) {
    long entries = 0;
    for (int i = 0; i < paths.size() && entries <= guardCount; i++) {
      entries +=
          freshness
              .rules()
              .resolve(view, paths.get(i))
              .filter(Resolution::exists)
              .map(found -> 1 + EntryCounter.below(view, found.id(), guardCount))
              .orElse(0L);
    }
    return entries > guardCount;
  }

  private void removeReported(AppliedView view) {
    candidates.values().removeIf(candidate -> !freshness.isAnswered(view, candidate.path()));
    // A path that was reported meanwhile may have been compared since, and is valid again.
    try (RowCursor rows = view.scan(Family.CHANGES, KeyLayout.change(beginIndex, 0), null)) {
      for (; rows.valid() && !candidates.isEmpty(); rows.next()) {
        remove(StoreChanged.parseFrom(rows.value()));
      }
    } catch (InvalidProtocolBufferException e) {
      throw InvalidationWriter.corrupt(e);
    }
  }

  private void remove(StoreChanged reported) {
    for (String path = reported.getPath(); !path.isEmpty(); path = UfsPath.parent(path)) {
      candidates.remove(key(reported.getRealm(), path));
    }
    if (reported.getBelow()) {
      String top = key(reported.getRealm(), reported.getPath());
      candidates.subMap(top + '/', top + (char) ('/' + 1)).clear();
    }
  }

  /** The keys of all places below a place begin with its key and a slash. */
  private static String key(String realm, String path) {
    return realm + '\0' + (path.isEmpty() ? "" : "/" + path);
  }
}
