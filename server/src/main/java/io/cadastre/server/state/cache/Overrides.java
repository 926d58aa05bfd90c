package io.cadastre.server.state.cache;

import io.cadastre.journal.apply.AppliedView;
import java.util.List;

/**
 * What overrides the marks of a path, as state indexes; 0 stands for nothing. A mark is valid only
 * if it is at least as new. Every reader of invalidations and evidence gets them here, so a new
 * kind needs to be added only here.
 *
 * @param invalidated the newest invalidation
 * @param outdated the newest evidence
 * @param moved the newest rename of a directory, which overrides only the marks above that one
 */
public record Overrides(long invalidated, long outdated, long moved) {
  public static final Overrides NONE = new Overrides(0, 0, 0);

  /** What a directory imposes on everything below it. */
  public static Overrides ofSubtree(DirectoryState directory) {
    return new Overrides(
        directory.invalidatedIndex(), directory.outdatedSubtreeIndex(), directory.reparentIndex());
  }

  /** What a directory imposes on its own listing. */
  public static Overrides ofListing(DirectoryState directory) {
    return new Overrides(
        Math.max(directory.invalidatedIndex(), ofEntries(directory)),
        directory.outdatedListingIndex(),
        directory.reparentIndex());
  }

  /** What a directory imposes on its own status. Evidence is only about its contents. */
  public static Overrides ofStatus(DirectoryState directory) {
    return new Overrides(directory.invalidatedIndex(), 0, directory.reparentIndex());
  }

  /** The newest invalidation of all entries of a directory, but of nothing below those. */
  public static long ofEntries(DirectoryState directory) {
    return directory.entriesIndex();
  }

  /**
   * What the directories on the way to a path impose on it.
   *
   * @param way the root first
   * @param mountDepth the depth of the path's mount point; nothing above it applies
   */
  public static Overrides above(
      AppliedView view, DirectoryFacts facts, List<DirectoryEntry> way, int mountDepth) {
    Overrides all = NONE;
    for (int depth = mountDepth; depth < way.size(); depth++) {
      all = all.and(ofSubtree(facts.state(view, way.get(depth).id())));
    }
    return all;
  }

  public Overrides and(Overrides other) {
    return new Overrides(
        Math.max(invalidated, other.invalidated),
        Math.max(outdated, other.outdated),
        Math.max(moved, other.moved));
  }

  public long newest() {
    return Math.max(invalidated, Math.max(outdated, moved));
  }
}
