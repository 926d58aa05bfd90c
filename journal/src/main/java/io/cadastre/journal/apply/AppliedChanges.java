package io.cadastre.journal.apply;

import io.cadastre.journal.record.proto.StateVerdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The changes of one batch that caches and services need to know. Listeners receive them on the
 * apply thread, after the batch is written and before its index is published. Names are UTF-8.
 */
public final class AppliedChanges {
  /** The entry `name` of directory `parentId`. */
  public record Edge(long parentId, byte[] name) {}

  private final List<Edge> directoryEdges = new ArrayList<>();
  private final List<Edge> invalidBelow = new ArrayList<>();
  private final List<Edge> arrivedBelow = new ArrayList<>();
  private final List<Edge> removed = new ArrayList<>();
  private final Set<Long> directories = new HashSet<>();
  private final Set<Long> markedParents = new HashSet<>();
  private boolean mountsChanged;
  private boolean policiesChanged;
  private boolean tasksChanged;
  private boolean storeChanged;

  private long beginIndex;
  private long checkStateIndex = -1;
  private StateVerdict verdict;

  void beginsAfter(long stateIndex) {
    beginIndex = stateIndex;
  }

  void directoryEdge(long parentId, byte[] name) {
    directoryEdges.add(new Edge(parentId, name));
  }

  void invalidBelow(long parentId, byte[] name) {
    invalidBelow.add(new Edge(parentId, name));
  }

  void arrivedBelow(long parentId, byte[] name) {
    arrivedBelow.add(new Edge(parentId, name));
  }

  void removed(long parentId, byte[] name) {
    removed.add(new Edge(parentId, name));
  }

  void directory(long id) {
    directories.add(id);
  }

  void markedEntry(long parentId) {
    directory(parentId);
    markedParents.add(parentId);
  }

  void mountsChanged() {
    mountsChanged = true;
  }

  void policiesChanged() {
    policiesChanged = true;
  }

  void tasksChanged() {
    tasksChanged = true;
  }

  void storeChanged() {
    storeChanged = true;
  }

  void checkState(long stateIndex) {
    checkStateIndex = stateIndex;
  }

  void verdict(StateVerdict found) {
    verdict = found;
  }

  /** The state index before the batch. */
  public long beginIndex() {
    return beginIndex;
  }

  /** Edges of directories that were removed or renamed, or whose attributes changed. */
  public List<Edge> directoryEdges() {
    return directoryEdges;
  }

  /** Edges of the entries that were deleted, detached or renamed. */
  public List<Edge> removed() {
    return removed;
  }

  /** Edges of the directories in or below which something has become invalid or outdated. */
  public List<Edge> invalidBelow() {
    return invalidBelow;
  }

  /**
   * Edges of the directories that have arrived, or in or below which a subtree has arrived or
   * become outdated.
   */
  public List<Edge> arrivedBelow() {
    return arrivedBelow;
  }

  /**
   * Ids of directories that were renamed or removed, that gained or lost an entry, in which a
   * file's row changed, or whose sync marks or invalidations changed. A change of only
   * `SyncRow.belowIndex` is not reported.
   */
  public Set<Long> directories() {
    return directories;
  }

  /** Ids of directories in which an entry's row got a sync mark, which raises no change index. */
  public Set<Long> markedParents() {
    return markedParents;
  }

  public boolean areMountsChanged() {
    return mountsChanged;
  }

  public boolean arePoliciesChanged() {
    return policiesChanged;
  }

  public boolean areTasksChanged() {
    return tasksChanged;
  }

  /** Whether the batch added to the log of store changes. */
  public boolean isStoreChanged() {
    return storeChanged;
  }

  /** State index of a CheckState record that ends this batch, or -1. */
  public long checkStateIndex() {
    return checkStateIndex;
  }

  /** The state check's verdict in this batch, or null. */
  public StateVerdict verdict() {
    return verdict;
  }
}
