package io.cadastre.server.sync.event;

import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutMount;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.run.DifferenceListener;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.StorePlace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects, in bounded memory, the paths at which an audit has found a read to be wrong, so that
 * they can be invalidated. Thread-safe: the threads of the comparison add, and the reader takes the
 * result.
 */
final class AuditFindings implements DifferenceListener {
  /** If more changes are missed, the mounts are invalidated as a whole. */
  static final int MAX_CHANGES = 10_000;

  private static final int CANDIDATE_BYTES = 600;

  private static final Set<String> TIMES = Set.of("modified", "fingerprint");

  /**
   * What an audit has found.
   *
   * @param changes those that were missed; only some of them if there are too many
   * @param everything whether the mounts must be invalidated as a whole instead
   */
  record Result(List<StoreChanged> changes, boolean everything) {}

  /**
   * @param version of the namespace's entry when the difference was found
   */
  private record Candidate(NamespacePath path, StoreChanged change, long version) {}

  private final Leadership leadership;
  private final Freshness freshness;
  private final MemoryPool.Account memory;
  // Guarded by this.
  private final Map<NamespacePath, Candidate> candidates = new LinkedHashMap<>();
  private volatile boolean overflowed;

  AuditFindings(Leadership leadership, SyncService sync) {
    this.leadership = leadership;
    this.freshness = sync.freshness(leadership);
    this.memory = sync.settings().runMemory().openFair();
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

  private Candidate candidate(AppliedView view, NamespacePath path, Difference difference) {
    MountResolution on = view.mounts().resolve(path).orElseThrow();
    PutMount row = view.storedMount(on.mount().mountId());
    StorePlace place =
        new StorePlace(row.getPlaceRealm(), row.getPlacePath()).resolve(on.relativePath());
    Difference.Kind kind = difference.getKind();
    // The audit does not enter a new directory, but another mount or cluster may know its entries.
    boolean below =
        kind != Difference.Kind.CHANGED && difference.getInStore() == InodeKind.DIRECTORY;
    return new Candidate(path, InvalidationWriter.changed(place, below), version(view, path));
  }

  /**
   * 0 for a missing entry. A directory's row also changes with its entries, so its id stands for
   * it.
   */
  private long version(AppliedView view, NamespacePath path) {
    return freshness
        .rules()
        .resolve(view, path)
        .filter(Resolution::exists)
        .map(found ->
            InodeRow.isDirectory(found.row()) ? -found.id() : InodeRow.changeIndex(found.row()))
        .orElse(0L);
  }

  private synchronized void add(AppliedView view, Candidate candidate) {
    if (overflowed) {
      return;
    }
    candidates.put(candidate.path(), candidate);
    // In a busy store most candidates are changes whose events are still on their way.
    if (candidates.size() >= 2 * MAX_CHANGES || !memory.tryReserve(CANDIDATE_BYTES)) {
      int held = candidates.size();
      removeCorrected(view);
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

  /** What is still missed now. */
  synchronized Result result() {
    try (AppliedView view = leadership.view()) {
      removeCorrected(view);
      return new Result(
          candidates.values().stream().map(Candidate::change).distinct().toList(),
          overflowed || candidates.size() > MAX_CHANGES);
    }
  }

  /** Forgets the paths that have been invalidated or synced since. */
  private void removeCorrected(AppliedView view) {
    candidates
        .values()
        .removeIf(found ->
            !freshness.isAnswered(view, found.path())
                || version(view, found.path()) != found.version());
  }
}
