package io.cadastre.server.sync.service;

import io.cadastre.core.api.KeyLimits;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountResolution;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.ufs.spi.StorePlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets an exact read use the marks of mounts with an {@link EventBarriers event barrier}. It passes
 * their barriers, looks up the open files that the read shows, and then syncs only what is invalid.
 * A mount for which any of that fails, or would take longer than a comparison, is compared as on
 * any exact read. Used on the leader; never blocks.
 */
final class BarrierSync implements Awaited {
  /** A read waits for missing events about as long as its own requests would take. */
  private static final Duration WAIT_PER_REQUEST = Duration.ofMillis(2);

  private static final int MAX_WAITED_REQUESTS = 1_000;
  private static final int MAX_SEARCHED_FILES = 1_000;
  private static final int MAX_LOOKUPS = 32;
  private static final SyncOptions EXACT =
      SyncOptions.newBuilder().setIntervalMillis(MountFreshness.EXACT).build();

  private final AccessSync.Parts parts;
  private final SyncRules rules;
  private final Leadership leadership;
  private final User user;
  private final Query query;
  private final Set<Long> caughtUp = ConcurrentHashMap.newKeySet();
  private volatile long untilNanos;
  private volatile Awaited read;

  BarrierSync(
      AccessSync.Parts parts, Leadership leadership, User user, Query query, long untilNanos) {
    this.parts = parts;
    this.rules = parts.memory().rules();
    this.leadership = leadership;
    this.user = user;
    this.query = query;
    this.untilNanos = untilNanos;
  }

  @Override
  public Progress keepWaiting(long nanos) {
    untilNanos = nanos;
    return read == null ? new Progress(0, 0) : read.keepWaiting(nanos);
  }

  @Override
  public CompletableFuture<Verdict> next() {
    List<CompletableFuture<?>> barriers = new ArrayList<>();
    SyncOptions unscoped = query.options().toBuilder().clearScope().build();
    boolean hasOneSetting;
    try (AppliedView view = leadership.view()) {
      List<NamespacePath> tops = new ArrayList<>(List.of(query.path()));
      if (query.depth() == SyncDepth.ALL) {
        view.mounts().mountsBelow(query.path()).forEach(mount -> tops.add(mount.path()));
      }
      for (NamespacePath top : tops) {
        if (rules.choices().choice(view, top, unscoped).basis() == MountFreshness.Basis.BARRIER) {
          barriers.add(pass(view, view.mounts().resolve(top).orElseThrow(), top));
        }
      }
      hasOneSetting =
          !view.mounts().holdsMountBelow(query.path())
              && view.policies().under(query.path()).isEmpty();
    }
    return CompletableFuture.allOf(barriers.toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ -> {
          // A barrier is both fresher and cheaper than a scope.
          Query rest = hasOneSetting && !caughtUp.isEmpty() ? query.withOptions(unscoped) : query;
          read = Awaited.of(parts.caughtUpWith(caughtUp), leadership, user, rest, untilNanos);
          return read.next();
        });
  }

  private CompletableFuture<?> pass(AppliedView view, MountResolution on, NamespacePath top) {
    MountPoint mount = on.mount();
    String place =
        StorePlace.trimmed(
            view.storedMount(mount.mountId()).getPlacePath() + "/" + on.relativePath());
    long requests = requests(view, top);
    Duration timeout = WAIT_PER_REQUEST.multipliedBy(Math.min(requests, MAX_WAITED_REQUESTS));
    return parts
        .barriers()
        .pass(mount, place, MAX_SEARCHED_FILES, timeout)
        .thenCompose(open ->
            open.map(files -> shown(top, place, files))
                .filter(files -> files.size() <= Math.min(requests - 1, MAX_LOOKUPS))
                .map(files -> lookUp(files).thenRun(() -> caughtUp.add(mount.mountId())))
                .orElseGet(() -> CompletableFuture.completedFuture(null)))
        // The comparison reports a failure of the store.
        .exceptionally(_ -> null);
  }

  /** About how many requests the comparison of a path takes. */
  private long requests(AppliedView view, NamespacePath top) {
    return query.depth() == SyncDepth.SELF
        ? 1
        : rules
            .directory(view, top)
            .map(found ->
                query.depth() == SyncDepth.ALL
                    ? view.totals(found.id()).directories()
                        + view.totals(found.id()).files() / KeyLimits.MAX_KEYS
                    : InodeRow.childCount(found.row()) / KeyLimits.MAX_KEYS)
            .map(more -> 1 + more)
            .orElse(1L);
  }

  /** The paths of the files that the read shows. */
  private List<NamespacePath> shown(NamespacePath top, String place, List<String> files) {
    int maxDepth =
        switch (query.depth()) {
          case SELF -> top.depth();
          case CHILDREN -> top.depth() + 1;
          case ALL -> Integer.MAX_VALUE;
        };
    return files.stream()
        .map(file -> NamespacePath.of(top + "/" + file.substring(place.length())))
        .filter(file -> file.depth() <= maxDepth)
        .toList();
  }

  private CompletableFuture<Void> lookUp(List<NamespacePath> files) {
    return CompletableFuture.allOf(
        files.stream()
            .map(file -> new Query(file, SyncDepth.SELF, EXACT))
            .map(file -> Awaited.of(parts, leadership, user, file, untilNanos).next())
            .toArray(CompletableFuture<?>[]::new));
  }
}
