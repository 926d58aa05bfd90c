package io.cadastre.server.sync.traversal;

import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.sync.run.SyncTarget;
import io.cadastre.server.sync.write.PlaceCheck;
import io.cadastre.server.transaction.Invalidations;
import io.cadastre.server.transaction.KeyLeases;
import io.cadastre.server.transaction.Resolution;
import java.util.ArrayDeque;
import java.util.Deque;

/** Writes the marks of one run, for what it has compared and is still in place. Thread-safe. */
final class RunMarks {
  /** Directories whose marks wait for the run's deletes: about 15 MB of heap. */
  private static final int MAX_DEFERRED_MARKS = 50_000;

  private final SyncContext context;
  private final SyncTarget target;

  // Guarded by itself.
  private final Deque<DirectorySync.Listed> withDeletes = new ArrayDeque<>();

  /** Whether apply has recorded the changes of this mount's keys since the run began. */
  private volatile boolean marksKeys;

  RunMarks(SyncContext context, SyncTarget target) {
    this.context = context;
    this.target = target;
  }

  /** Call this with the view from before the run's first request. */
  void begin(AppliedView view) {
    marksKeys = KeyLeases.areChangesRecorded(view, target.mount());
  }

  /** Marks the path itself, if the run has compared or created it. */
  void markSelf(long index, long millis) {
    boolean made = context.progress().created.sum() > 0;
    if (context.how().dryRun()
        || !context.progress().isClean()
        || !(context.how().refresh() || made)) {
      return;
    }
    try (AppliedView view = context.leadership().view()) {
      Resolution known =
          context
              .resolver()
              .resolveUnlessBelowFile(view, target.path(), context.caller())
              .orElse(null);
      if (known != null
          && known.exists()
          && !target.path().isRoot()
          && target.isOn(view.mounts())
          && !context.unsettled().contains(known.parentId())
          && (target.isRoot() || mayMark(target.path().parent(), known.parentId(), index))) {
        context.marks().self(known.parentId(), target.path().name(), known.id(), millis, index);
      }
    }
  }

  /**
   * A directory that gets its mark when the run's deletes are written. Beyond a bound it gets no
   * mark of its own: the run's ALL mark covers it, or else it is compared again.
   */
  void markLater(DirectorySync.Listed directory) {
    synchronized (withDeletes) {
      if (withDeletes.size() < MAX_DEFERRED_MARKS) {
        withDeletes.add(directory);
      }
    }
  }

  /** Call this after the run's deletes are written. */
  void markDeferred() {
    synchronized (withDeletes) {
      mark(withDeletes);
    }
  }

  /** Marks directories whose decisions are all applied, and forgets them. */
  void mark(Deque<DirectorySync.Listed> listed) {
    if (!context.how().dryRun()) {
      for (DirectorySync.Listed directory : listed) {
        if (!context.unsettled().contains(directory.id())
            && mayMark(directory.path(), directory.id(), directory.outcome().index())) {
          if (marksKeys) {
            markKeys(directory.id(), directory.outcome());
          }
          markLoaded(
              directory.id(),
              PutSyncMark.Depth.CHILDREN,
              directory.outcome().millis(),
              directory.outcome().index(),
              0);
        }
      }
    }
    listed.clear();
  }

  private void markKeys(long directoryId, DirectorySync.Outcome outcome) {
    try (AppliedView view = context.leadership().view()) {
      outcome
          .keys()
          .mark()
          .map(mark -> mark.setMillis(outcome.millis()).setStateIndex(outcome.index()))
          .map(mark -> mark.setAppliedIndex(view.stateIndex()).build())
          .ifPresent(mark -> context.marks().keys(directoryId, mark));
    }
  }

  boolean mayMark(NamespacePath directory, long directoryId, long index) {
    return PlaceCheck.mayMark(context, target.at(directory), directoryId, index);
  }

  /**
   * A load says nothing about the known entries. Its mark has a time that no interval accepts, and
   * never replaces another mark.
   */
  void markLoaded(
      long directoryId, PutSyncMark.Depth markDepth, long millis, long index, long complete) {
    long completeIndex;
    try (AppliedView view = context.leadership().view()) {
      completeIndex = Invalidations.hasEvidence(view) ? complete : 0;
      if (!context.how().refresh() && isMarked(view, directoryId, markDepth)) {
        return;
      }
    }
    long time =
        context.how().refresh()
            ? Math.max(millis, Freshness.OLDEST_MILLIS)
            : Freshness.LOADED_MILLIS;
    context.marks().directory(directoryId, markDepth, time, index, completeIndex);
  }

  private boolean isMarked(AppliedView view, long directoryId, PutSyncMark.Depth markDepth) {
    if (context.marks().find(directoryId, markDepth) != null) {
      return true;
    }
    SyncRow known = SyncRow.of(view, directoryId);
    return (markDepth == PutSyncMark.Depth.ALL ? known.allIndex() : known.childrenIndex()) > 0;
  }

  /** Checks the buffer before the view, so that a mark that is applied meanwhile is not missed. */
  boolean hasListing(long directoryId) {
    if (context.marks().find(directoryId, PutSyncMark.Depth.CHILDREN) != null) {
      return true;
    }
    try (AppliedView view = context.leadership().view()) {
      return SyncRow.of(view, directoryId).childrenIndex() > 0;
    }
  }
}
