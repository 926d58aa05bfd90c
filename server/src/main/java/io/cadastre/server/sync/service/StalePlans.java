package io.cadastre.server.sync.service;

import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.state.mount.NameStates;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Read;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.transaction.KeyHistory;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.server.transaction.effects.EvidenceRule;
import io.cadastre.server.transaction.effects.WriteLeases;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finds the stale plans of clients that read a store directly. A plan is stale if a cached listing
 * has shown a file that is gone, or its old length. The status that syncs such a file makes its
 * table due, so that one rerun is right. That is the refresh after a client's failed check, or any
 * status of a task that reads a split. Used on the leader; never blocks.
 *
 * <p>Such a task is refused, and so are its retries, which would otherwise cut or skip the file.
 * They are refused before any sync, so the file stays due and followers keep passing them to the
 * leader. The refusal ends when another read compares the file, as the planning of a rerun does.
 */
record StalePlans(Leadership leadership, Freshness freshness, User user, Query query) {
  /** Whether a read can reveal a stale plan. */
  static boolean concern(Query query) {
    return query.depth() == SyncDepth.SELF
        && (query.options().getReadsSplit() || isRefresh(query.options()));
  }

  private static boolean isRefresh(SyncOptions options) {
    return options.hasIntervalMillis() && options.getIntervalMillis() == MountFreshness.EXACT;
  }

  /** Runs the sync of the read, and checks what it has found. */
  CompletableFuture<Verdict> around(Supplier<CompletableFuture<Verdict>> sync) {
    Read before;
    try (AppliedView view = leadership.view()) {
      before =
          freshness
              .rules()
              .read(view, query)
              .filter(read -> read.interval() != MountFreshness.EXACT || isRefresh(query.options()))
              .filter(read -> !WriteLeases.isHeld(view, query.path()))
              .orElse(null);
      if (before != null && query.options().getReadsSplit() && isRetry(view)) {
        return CompletableFuture.failedFuture(refusal());
      }
    }
    if (before == null
        || !before.exists()
        || before.isDirectory()
        || !NameStates.describesStore(before.target().body())) {
      return sync.get();
    }
    return sync.get()
        .thenCompose(verdict ->
            verdict.state() == null && differs(before)
                ? outdateTable(before).thenApply(unused -> verdict)
                : CompletableFuture.completedFuture(verdict));
  }

  /** Whether a plan has failed at this file, and nothing has compared the file since. */
  private boolean isRetry(AppliedView view) {
    long failed = leadership.keys().failedPlanIndex(query.path());
    if (failed == 0) {
      return false;
    }
    Verdict verdict = freshness.check(view, query, leadership.clock().millis());
    return !verdict.isFresh() && verdict.state().markIndex() < failed;
  }

  private boolean differs(Read before) {
    Resolution old = before.target();
    Resolution now;
    try (AppliedView view = leadership.view()) {
      now = freshness.rules().resolve(view, query.path()).orElse(null);
    }
    if (now == null || !now.exists() || now.isDirectory()) {
      return true;
    }
    // Another id means that the sync has waited for a client of the cluster to replace the file.
    long growth = now.id() == old.id() ? now.body().getSize() - old.body().getSize() : 0;
    return growth < 0 || (growth > 0 && !mayBeOpen(before.mount().mount()));
  }

  /**
   * HDFS itself lists an old length while a file is written. A task sends a refresh only if the
   * file is closed.
   */
  private boolean mayBeOpen(MountPoint mount) {
    return mount.isHdfs() && !(query.options().getReadsSplit() && isRefresh(query.options()));
  }

  private CompletableFuture<Void> outdateTable(Read before) {
    KeyHistory history = leadership.keys();
    boolean refuses = query.options().getReadsSplit();
    long table = history.jobRoot(user.name(), before.target(), before.mountPoint());
    if (table == before.target().parentId() && !refuses) {
      // The sync has outdated the parent's listing. Its subtree may be a whole mount.
      return CompletableFuture.completedFuture(null);
    }
    // Until the record is applied, no comparison ends the refusal.
    history.planFailed(query.path(), Long.MAX_VALUE);
    CompletableFuture<Long> applied = leadership.append(EvidenceRule.outdatedSubtree(table, 0));
    return applied.handle((index, failure) -> {
      // Without the record, the read itself is still right. Only the rerun may fail too.
      history.planFailed(query.path(), failure == null ? index : 0);
      if (refuses) {
        throw refusal();
      }
      return null;
    });
  }

  private MetadataException refusal() {
    NamespacePath path = query.path();
    return new MetadataException(
            ErrorCode.OUT_OF_SYNC,
            path
                + " was replaced or deleted in its store, and this job was planned from a cached"
                + " listing. Run the job again, so that it lists its files again")
        .with("path", path);
  }
}
