package io.cadastre.server.namespace;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.BalanceEffect;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.FeedInfo;
import io.cadastre.core.api.proto.FeedList;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.api.proto.ReadFeed;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.record.proto.FeedOffset;
import io.cadastre.journal.record.proto.FeedRow;
import io.cadastre.server.namespace.NamespaceReads.Call;
import io.cadastre.server.namespace.feed.FeedCursor;
import io.cadastre.server.namespace.feed.FeedPager;
import io.cadastre.server.namespace.feed.FeedWaiters;
import io.cadastre.server.state.mount.ContentVersions;
import io.cadastre.server.state.mount.MountFreshness;
import io.cadastre.server.state.mount.SyncSources;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.MetadataExceptions;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Serves the reads of change feeds, on any master. A call that waits for a change holds no thread
 * and no view. Thread-safe.
 */
public final class FeedReads {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(60);

  /**
   * A waiting call reads again this often, to notice that a sync is due or that this master is cut
   * off.
   */
  private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A waiting call pauses this many times as long as its last read took, if that is longer. */
  private static final int PAUSE_FACTOR = 10;

  /** A bucket charges for each request, however fast it responds. */
  private static final long PAUSE_NANOS_PER_REQUEST = TimeUnit.SECONDS.toNanos(1);

  private final NamespaceReads reads;
  private final SyncSources sources;
  private final MountFreshness choices;
  private final ContentVersions versions;
  private final FeedWaiters waiters;
  private final Executor planner;
  private final Failpoints failpoints;

  public FeedReads(
      NamespaceReads reads,
      SyncSources sources,
      MountFreshness choices,
      ContentVersions versions,
      FeedWaiters waiters,
      Executor planner,
      Failpoints failpoints) {
    this.reads = reads;
    this.sources = sources;
    this.choices = choices;
    this.versions = versions;
    this.waiters = waiters;
    this.planner = planner;
    this.failpoints = failpoints;
  }

  CompletableFuture<CallResponse.Builder> list(Call call) {
    return reads.read(
        NamespaceReads.ofState(call),
        (view, pass) -> {
          HiddenNames names = new HiddenNames(view, call.caller(), List.of(NamespacePath.ROOT));
          FeedList.Builder list = FeedList.newBuilder();
          FeedRows.all(view).stream()
              .filter(feed -> !names.hides(feed.getSettings().getPath()))
              .sorted(Comparator.comparing(FeedRows::path))
              .forEach(feed -> list.addFeeds(describe(view, feed, names)));
          return CallResponse.newBuilder().setFeeds(list);
        });
  }

  private FeedInfo describe(AppliedView view, FeedRow feed, HiddenNames names) {
    FeedOffset last = feed.getLast();
    return FeedInfo.newBuilder()
        .setPath(feed.getSettings().getPath())
        .setMaxAgeMillis(feed.getSettings().getMaxAgeMillis())
        .setMaxBytes(feed.getSettings().getMaxBytes())
        .setChanges(last.getSequence() - feed.getTrimmed().getSequence())
        .setBytes(last.getBytes() - feed.getTrimmed().getBytes())
        .setRetainedSinceMillis(feed.getTrimmed().getMillis())
        .setLastChangeMillis(last.getSequence() == 0 ? 0 : last.getMillis())
        .addAllMounts(
            sources.of(view, FeedRows.path(feed)).stream()
                .filter(mount -> !names.hides(mount.getPath()))
                .toList())
        .build();
  }

  CompletableFuture<CallResponse.Builder> read(Call call) {
    return new Poll(call).attempt(call.arrivalNanos());
  }

  /**
   * One call, which reads until it has a change or its wait is over. Its steps run one after the
   * other.
   */
  private final class Poll {
    private final Call call;
    private final NamespacePath path;
    private final long waitEndNanos;
    private ReadFeed request;
    private boolean catchingUp;

    /** Uploads are looked up once for each call. A commit is a change, and ends the wait. */
    private boolean waited;

    /** The requests that the last comparison has sent to buckets, if the path is exact. */
    private long listRequests;

    private long invalidation;
    private FeedCursor end;

    Poll(Call call) {
      ReadFeed given = call.request().getReadFeed();
      this.call = call;
      this.path = NamespacePath.of(given.getPath());
      // In a scope, a watcher would see no further change.
      this.request =
          given.toBuilder()
              .setFrom(given.getFrom().strip())
              .setSync(given.getSync().toBuilder().clearScope())
              .build();
      // The retry of a call without a position would start later, and miss the changes in between.
      long wanted =
          FeedStart.isStart(request.getFrom())
              ? 0
              : TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(given.getWaitMillis()));
      long allowed = Math.min(MAX_WAIT_NANOS, (call.deadlineNanos() - call.arrivalNanos()) / 2);
      this.waitEndNanos = call.arrivalNanos() + Math.min(wanted, allowed);
    }

    CompletableFuture<CallResponse.Builder> attempt(long startNanos) {
      call.caller().checkAgain();
      // On an older state, a valid position would look like one from before a rollback.
      Call current =
          new Call(
              call.request().toBuilder().setReadLevel(ReadLevel.LINEARIZABLE).build(),
              call.caller(),
              startNanos,
              call.deadlineNanos());
      SyncOptions sync =
          request.getSync().toBuilder().clearFreshTables().setSkipRefused(true).build();
      return reads
          .read(NamespaceReads.ofState(current), (view, pass) -> prepare(view))
          .thenCompose(unused ->
              reads.read(
                  NamespaceReads.need(
                      current,
                      new Query(path, catchingUp ? SyncDepth.SELF : SyncDepth.ALL, sync, !waited)),
                  (view, pass) -> page(view)))
          .thenCompose(response -> respondOrWait(response, System.nanoTime() - startNanos));
    }

    /** Refuses an invalid request before it starts a sync. */
    private CallResponse.Builder prepare(AppliedView view) {
      catchingUp = new FeedPager(view, request, call.caller(), versions).isCatchingUp();
      invalidation = FeedWaiters.invalidation(view, path);
      return CallResponse.newBuilder();
    }

    private CallResponse.Builder page(AppliedView view) {
      FeedPager pager = new FeedPager(view, request, call.caller(), versions);
      FeedPage.Builder page = pager.read(failpoints);
      end = pager.cursor();
      MountFreshness.Choice choice = choices.choice(view, path, request.getSync());
      if (request.getSync().getBalance() == BalanceEffect.SAVES_REQUESTS) {
        reads.counted().watch(view, path, choice.intervalMillis());
      }
      listRequests = choice.isExact() ? reads.counted().bucketRequests(view, path) : 0;
      // Only a page that follows a sync of the subtree can be the last one.
      return CallResponse.newBuilder().setFeedPage(page.setMore(page.getMore() || catchingUp));
    }

    private CompletableFuture<CallResponse.Builder> respondOrWait(
        CallResponse.Builder response, long readNanos) {
      FeedPage page = response.getFeedPage();
      long left = waitEndNanos - System.nanoTime();
      if (page.getChangesCount() > 0 || page.getMore() || left <= 0) {
        return CompletableFuture.completedFuture(response);
      }
      request = request.toBuilder().setFrom(page.getPosition()).build();
      waited = true;
      long pause =
          Math.max(
              RECHECK_NANOS,
              Math.max(PAUSE_FACTOR * readNanos, PAUSE_NANOS_PER_REQUEST * listRequests));
      return waiters
          .await(end, invalidation, Math.min(left, pause))
          .thenComposeAsync(
              // The next call begins with a comparison, so this one need not end with another.
              unused ->
                  pause > RECHECK_NANOS && System.nanoTime() - waitEndNanos >= 0
                      ? CompletableFuture.completedFuture(response)
                      : attempt(System.nanoTime()),
              call.caller().share().on(planner))
          .exceptionallyCompose(failure ->
              // The next call could not resume this sync, so it starts from the last page.
              MetadataExceptions.unwrap(failure).context().containsKey(ErrorInfos.PROGRESS_ID)
                  ? CompletableFuture.completedFuture(response)
                  : CompletableFuture.failedFuture(failure));
    }
  }
}
