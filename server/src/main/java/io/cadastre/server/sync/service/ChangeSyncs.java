package io.cadastre.server.sync.service;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.DueAncestors.Ancestor;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.Leadership;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Syncs what one change or command needs, before it is planned on the leader. Each method returns a
 * stale reason, such as that of failing events. A failed sync fails the change, whatever its
 * options say.
 */
public record ChangeSyncs(
    AccessSync.Parts parts,
    WaitingReads waiting,
    Leadership leadership,
    User user,
    long deadlineNanos) {
  private static final CompletableFuture<String> NOTHING_DUE =
      CompletableFuture.completedFuture("");

  private static Query query(NamespacePath path, SyncDepth depth, SyncOptions options) {
    SyncOptions strict =
        options.getAllowStale() ? options.toBuilder().clearAllowStale().build() : options;
    return new Query(path, depth, strict, false);
  }

  private AccessSync access(NamespacePath path, SyncDepth depth, SyncOptions options) {
    return new AccessSync(
        parts, leadership, user, query(path, depth, options), deadlineNanos, true);
  }

  private CompletableFuture<String> sync(NamespacePath path, SyncDepth depth, SyncOptions options) {
    return access(path, depth, options).next().thenApply(Verdict::staleReason);
  }

  private CompletableFuture<String> compare(List<Ancestor> due, SyncOptions options) {
    return due.isEmpty()
        ? NOTHING_DUE
        : access(due.get(0).path(), SyncDepth.SELF, options).compare(due);
  }

  /** Syncs or loads a path and its parent, before a mutation of the path. */
  public CompletableFuture<String> beforeChange(NamespacePath path, SyncOptions options) {
    if (path.isRoot()) {
      return sync(path, SyncDepth.SELF, options);
    }
    return access(path.parent(), SyncDepth.SELF, options)
        .next()
        .thenCompose(parent ->
            isFoundAbsent(path.parent(), parent)
                ? CompletableFuture.completedFuture(parent.staleReason())
                : sync(path, SyncDepth.SELF, options));
  }

  /**
   * Like {@link #beforeChange}, but looks a known object up first. If its bucket still has it, that
   * proves every directory above it, so the parent needs no request.
   *
   * @param proven runs in that case
   */
  public CompletableFuture<String> beforeChange(
      NamespacePath path, SyncOptions options, Runnable proven) {
    if (!isObject(path)) {
      return beforeChange(path, options);
    }
    return access(path, SyncDepth.SELF, options)
        .next()
        .thenCompose(own -> {
          if (own.state() != null || own.covered().isEmpty() || !isObject(path)) {
            return sync(path.parent(), SyncDepth.SELF, options);
          }
          proven.run();
          return CompletableFuture.completedFuture(own.staleReason());
        });
  }

  private boolean isObject(NamespacePath path) {
    try (AppliedView view = leadership.view()) {
      return view.mounts().resolve(path).filter(on -> on.mount().isBucket()).isPresent()
          && parts
              .memory()
              .rules()
              .resolve(view, path)
              .filter(found -> found.exists() && !found.isDirectory())
              .filter(found -> NameStates.describesStore(found.body()))
              .isPresent();
    }
  }

  /** Syncs the directory that gets a new entry, for a change that looks the entry up itself. */
  public CompletableFuture<String> beforeNewEntry(NamespacePath directory, SyncOptions options) {
    return sync(directory, SyncDepth.SELF, options);
  }

  /**
   * Whether a sync has just found that the store lacks a path. A check without a sync has a state.
   */
  private boolean isFoundAbsent(NamespacePath path, Verdict verdict) {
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
  public CompletableFuture<String> beforeAccess(NamespacePath path, SyncOptions options) {
    return user.operator()
        ? NOTHING_DUE
        : compare(parts.ancestors().ofChange(leadership, path, options), options);
  }

  /**
   * As {@link #beforeAccess}, for a new file with missing parents. These can inherit their mode
   * from the nearest ancestor, so a superuser needs that one.
   */
  public CompletableFuture<String> beforeParents(NamespacePath path, SyncOptions options) {
    return user.operator()
        ? compare(parts.ancestors().ofMissingParent(leadership, path, options), options)
        : beforeAccess(path, options);
  }

  /**
   * Loads the directories above the path of a load, because an unknown directory would let every
   * caller pass. A superuser needs none of them.
   */
  public CompletableFuture<String> beforeLoad(NamespacePath path) {
    SyncOptions loading = SyncOptions.newBuilder().setLoadType(LoadType.ONCE).build();
    return user.operator() || path.isRoot()
        ? NOTHING_DUE
        : beforeAccess(path.parent(), loading)
            .thenCompose(unused -> sync(path.parent(), SyncDepth.SELF, loading));
  }

  /**
   * Syncs the entries that a delete would remove from a directory, if a sync interval makes them
   * due. Without an interval nothing is loaded, so the delete refuses entries that were never seen.
   * The sync can outlast the call, as that of a listing can.
   */
  public CompletableFuture<String> beforeDelete(
      CallContext call, NamespacePath path, SyncDepth depth, SyncOptions options) {
    try (AppliedView view = leadership.view()) {
      Read read = parts.memory().rules().read(view, new Query(path, depth, options)).orElse(null);
      // A directory with a mount below it cannot be deleted.
      if (read == null
          || !read.isDirectory()
          || read.interval() < 0
          || !read.mount().mount().writable()
          || view.mounts().holdsMountBelow(path)) {
        return NOTHING_DUE;
      }
    }
    // One entry is enough to refuse a delete that is not recursive.
    Window needed = depth == SyncDepth.ALL ? Window.WHOLE : Window.of("", "", 1);
    return waiting
        .await(leadership, call, query(path, depth, options).within(needed))
        .thenApply(Verdict::staleReason);
  }

  /** Whether an earlier attempt of this call has stopped waiting in {@link #beforeDelete}. */
  public boolean resumesDelete(CallContext call, NamespacePath path) {
    return waiting.isPaused(leadership, call, path);
  }
}
