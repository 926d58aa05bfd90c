package io.cadastre.server.sync;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.admission.User;
import io.cadastre.server.sync.freshness.DueAncestors.Ancestor;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Syncs what a change or a command needs, before it is planned. Each method returns a stale reason,
 * such as the guard's. A failed sync fails the change, whatever its options say. Thread-safe; used
 * on the leader.
 */
public final class ChangeSyncs {
  private static final CompletableFuture<String> NOTHING_DUE =
      CompletableFuture.completedFuture("");

  private final AccessSync.Parts parts;

  ChangeSyncs(AccessSync.Parts parts) {
    this.parts = parts;
  }

  private AccessSync access(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncDepth depth,
      SyncOptions options,
      long deadlineNanos) {
    SyncOptions strict =
        options.getAllowStale() ? options.toBuilder().setAllowStale(false).build() : options;
    return new AccessSync(
        parts, leadership, user, new Query(path, depth, strict, false), deadlineNanos, true);
  }

  /** Syncs or loads a path and its parent, before a mutation of the path. */
  public CompletableFuture<String> beforeChange(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncOptions options,
      long deadlineNanos) {
    Function<NamespacePath, CompletableFuture<Verdict>> entry =
        at -> access(leadership, user, at, SyncDepth.SELF, options, deadlineNanos).next();
    CompletableFuture<Verdict> synced =
        path.isRoot()
            ? entry.apply(path)
            : entry
                .apply(path.parent())
                .thenCompose(
                    parent ->
                        isFoundAbsent(leadership, path.parent(), parent)
                            ? CompletableFuture.completedFuture(parent)
                            : entry.apply(path));
    return synced.thenApply(Verdict::staleReason);
  }

  /**
   * Whether a sync has just found that the store lacks a path. A check without a sync has a state.
   */
  private boolean isFoundAbsent(Leadership leadership, NamespacePath path, Verdict verdict) {
    if (verdict.state() != null || verdict.covered().isEmpty()) {
      return false;
    }
    try (AppliedView view = leadership.view()) {
      return parts
          .memory()
          .rules()
          .resolve(view, path)
          .filter(found -> !found.exists())
          .isPresent();
    }
  }

  /**
   * Compares the permissions of the due directories on the way to a path, including the path
   * itself, before they authorize a change or a command. A superuser needs none of them.
   */
  public CompletableFuture<String> beforeAccess(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncOptions options,
      long deadlineNanos) {
    List<Ancestor> due =
        user.operator() ? List.of() : parts.ancestors().ofChange(leadership, path, options);
    return due.isEmpty()
        ? NOTHING_DUE
        : access(leadership, user, path, SyncDepth.SELF, options, deadlineNanos).compare(due);
  }

  /**
   * As {@link #beforeAccess}, for a new file with missing parents. These can inherit their mode
   * from the nearest ancestor, so a superuser needs that one.
   */
  public CompletableFuture<String> beforeParents(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncOptions options,
      long deadlineNanos) {
    if (!user.operator()) {
      return beforeAccess(leadership, user, path, options, deadlineNanos);
    }
    List<Ancestor> due = parts.ancestors().ofMissingParent(leadership, path, options);
    return due.isEmpty()
        ? NOTHING_DUE
        : access(leadership, user, path, SyncDepth.SELF, options, deadlineNanos).compare(due);
  }

  /**
   * Loads the directories above the path of a load, because an unknown directory would let every
   * caller pass. A superuser needs none of them.
   */
  public CompletableFuture<String> beforeLoad(
      Leadership leadership, User user, NamespacePath path, long deadlineNanos) {
    if (user.operator() || path.isRoot()) {
      return NOTHING_DUE;
    }
    SyncOptions loading = SyncOptions.newBuilder().setLoadType(LoadType.ONCE).build();
    return beforeAccess(leadership, user, path.parent(), loading, deadlineNanos)
        .thenCompose(
            unused ->
                access(leadership, user, path.parent(), SyncDepth.SELF, loading, deadlineNanos)
                    .next())
        .thenApply(Verdict::staleReason);
  }

  /**
   * Syncs the entries that a delete would remove from a directory, if a sync interval makes them
   * due. Without an interval nothing is loaded, so the delete refuses entries that were never seen.
   */
  public CompletableFuture<String> beforeDelete(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncDepth depth,
      SyncOptions options,
      long deadlineNanos) {
    try (AppliedView view = leadership.view()) {
      // A directory with a mount below it cannot be deleted.
      if (view.mounts().holdsMountBelow(path)
          || parts
              .memory()
              .rules()
              .read(view, new Query(path, depth, options))
              .filter(
                  read ->
                      read.mount().mount().writable() && read.interval() >= 0 && read.isDirectory())
              .isEmpty()) {
        return NOTHING_DUE;
      }
    }
    return access(leadership, user, path, depth, options, deadlineNanos)
        .next()
        .thenApply(Verdict::staleReason);
  }
}
