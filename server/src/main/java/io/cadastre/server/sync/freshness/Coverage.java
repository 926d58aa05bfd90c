package io.cadastre.server.sync.freshness;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.DirectoryState;
import io.cadastre.server.state.cache.Overrides;
import io.cadastre.server.transaction.access.Resolution;

/**
 * What a sync, or a check that found no need for one, has established about a path. It enforces the
 * answer rule: a read is answered only from a view in which its coverage still holds.
 *
 * @param index the state index up to which renames, arrivals and evidence were taken into account
 * @param directoryId the directory that was listed at the path; 0 if there was none
 * @param upTo the last name that was compared, if the sync has stopped there for a {@link Window};
 *     otherwise empty
 * @param evidence the newest evidence against the listings that a check has found fresh. With newer
 *     evidence, a run may have written only a part of its changes
 */
public record Coverage(
    NamespacePath path, long index, long directoryId, String upTo, long evidence) {
  /** The read has compared the directory itself, or ignores evidence. */
  public static final long ANY_EVIDENCE = Long.MAX_VALUE;

  public Coverage(NamespacePath path, long index, long directoryId, String upTo) {
    this(path, index, directoryId, upTo, ANY_EVIDENCE);
  }

  public Coverage(NamespacePath path, long index, long directoryId) {
    this(path, index, directoryId, "");
  }

  /** A sync that has covered nothing, because its directory was replaced meanwhile. */
  public static Coverage none(NamespacePath path) {
    return new Coverage(path, 0, 0);
  }

  /** Holds until something arrives in a subtree, or evidence outdates a part of it. */
  public static Coverage ofSubtree(AppliedView view, Freshness freshness, NamespacePath path) {
    long id = freshness.rules().directoryId(view, path).orElse(0L);
    long evidence = id == 0 ? ANY_EVIDENCE : evidence(view, freshness.marks(), id, SyncDepth.ALL);
    return new Coverage(path, view.stateIndex(), id, "", evidence);
  }

  /**
   * Whether a read of this depth may be answered from a view.
   *
   * @param target the path in that view; null if it lies below a file
   */
  boolean holds(AppliedView view, Marks marks, Resolution target, SyncDepth depth) {
    if (index == 0 || target == null) {
      return index != 0;
    }
    for (DirectoryEntry above : target.directories()) {
      if (isReplaced(marks.facts().state(view, above.id()), depth)) {
        return false;
      }
    }
    if (depth == SyncDepth.SELF || !target.isDirectory()) {
      return true;
    }
    if (target.id() != directoryId || isReplaced(marks.facts().state(view, directoryId), depth)) {
      return false;
    }
    if (evidence != ANY_EVIDENCE && evidence(view, marks, directoryId, depth) > evidence) {
      return false;
    }
    if (depth == SyncDepth.CHILDREN
        || SyncRow.of(view, directoryId).evidence().arrivalIndex() <= index) {
      return true;
    }
    // Arrivals in the mounts below are recorded here too, but those have their own coverage.
    return view.mounts().holdsMountBelow(path)
        && new Gaps(view, marks, index, gap -> {}).below(path, directoryId) == 0;
  }

  /** The newest evidence against the listings that a read of this depth shows. */
  static long evidence(AppliedView view, Marks marks, long directoryId, SyncDepth depth) {
    return switch (depth) {
      case SELF -> 0;
      case CHILDREN -> Overrides.ofListing(marks.facts().state(view, directoryId)).outdated();
      case ALL -> SyncRow.of(view, directoryId).evidence().belowIndex();
    };
  }

  private boolean isReplaced(DirectoryState directory, SyncDepth depth) {
    Overrides overrides = Overrides.ofSubtree(directory);
    return overrides.moved() > index || (depth != SyncDepth.SELF && overrides.outdated() > index);
  }
}
