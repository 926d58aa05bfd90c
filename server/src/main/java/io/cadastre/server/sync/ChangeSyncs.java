package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncService.isSuperuser;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.admission.User;
import io.cadastre.server.sync.SyncService.Access;
import io.cadastre.server.sync.freshness.DueAncestors.Ancestor;
import io.cadastre.server.sync.freshness.StoreNeeds;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Syncs what a change or a command needs, before it is planned. Thread-safe; used on the leader.
 */
public final class ChangeSyncs {
  private static final CompletableFuture<String> NOTHING_DUE =
      CompletableFuture.completedFuture("");

  private final SyncService sync;
  private final SyncRuns runs;
  private final StoreNeeds needs;
  private final AncestorSyncs ancestors;

  ChangeSyncs(SyncService sync, SyncRuns runs, StoreNeeds needs, AncestorSyncs ancestors) {
    this.sync = sync;
    this.runs = runs;
    this.needs = needs;
    this.ancestors = ancestors;
  }

  /**
   * Syncs or loads a path and its parent, before a mutation of the path is planned. A cached
   * absence is not trusted: if the store has the path by now, it would refuse the change and every
   * retry. A stale result is never accepted, whatever the options say.
   */
  public CompletableFuture<String> beforeChange(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncOptions options,
      long deadlineNanos) {
    Function<NamespacePath, CompletableFuture<Checked>> entry =
        at -> beforeEntry(leadership, user, at, options, deadlineNanos);
    CompletableFuture<Checked> synced =
        path.isRoot()
            ? entry.apply(path)
            : entry
                .apply(path.parent())
                .thenCompose(
                    parent ->
                        isFoundAbsent(leadership, path.parent(), parent)
                            ? CompletableFuture.completedFuture(parent)
                            : entry.apply(path));
    return synced.thenApply(Checked::staleReason);
  }

  private CompletableFuture<Checked> beforeEntry(
      Leadership leadership,
      User user,
      NamespacePath path,
      SyncOptions options,
      long deadlineNanos) {
    return sync.before(
        leadership, user, path, SyncDepth.SELF, strict(options), Access.CHANGE, deadlineNanos);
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
        isSuperuser(user) ? List.of() : ancestors.ofChange(leadership, path, options);
    return beforeAccess(leadership, user, due, options, deadlineNanos);
  }

  private CompletableFuture<String> beforeAccess(
      Leadership leadership,
      User user,
      List<Ancestor> due,
      SyncOptions options,
      long deadlineNanos) {
    return due.isEmpty()
        ? NOTHING_DUE
        : sync.compare(leadership, user, due, strict(options), deadlineNanos)
            .thenApply(Checked::staleReason);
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
    return isSuperuser(user)
        ? beforeAccess(
            leadership,
            user,
            ancestors.ofMissingParent(leadership, path, options),
            options,
            deadlineNanos)
        : beforeAccess(leadership, user, path, options, deadlineNanos);
  }

  /**
   * Loads the directories above the path of a load, because an unknown directory would let every
   * caller pass. A superuser needs none of them.
   */
  public CompletableFuture<String> beforeLoad(
      Leadership leadership, User user, NamespacePath path, long deadlineNanos) {
    if (isSuperuser(user) || path.isRoot()) {
      return NOTHING_DUE;
    }
    SyncOptions loading = SyncOptions.newBuilder().setLoadType(LoadType.ONCE).build();
    return beforeAccess(leadership, user, path.parent(), loading, deadlineNanos)
        .thenCompose(unused -> beforeEntry(leadership, user, path.parent(), loading, deadlineNanos))
        .thenApply(Checked::staleReason);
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
      Optional<StoreNeeds.Read> due =
          needs
              .read(view, path, depth, options)
              .filter(read -> read.mount().mount().writable() && read.interval() >= 0)
              .filter(read -> read.target() != null && read.target().isDirectory());
      if (due.isEmpty()) {
        return NOTHING_DUE;
      }
    }
    return sync.before(leadership, user, path, depth, strict(options), Access.CHANGE, deadlineNanos)
        .thenApply(Checked::staleReason);
  }

  /**
   * Whether a sync has just found that the store lacks a path. A check without a sync has a state.
   */
  private boolean isFoundAbsent(Leadership leadership, NamespacePath path, Checked checked) {
    if (checked.state() != null || checked.covered().isEmpty()) {
      return false;
    }
    try (AppliedView view = leadership.view()) {
      return runs.resolved(view, path).filter(found -> !found.exists()).isPresent();
    }
  }

  private static SyncOptions strict(SyncOptions options) {
    return options.getAllowStale() ? options.toBuilder().setAllowStale(false).build() : options;
  }
}
