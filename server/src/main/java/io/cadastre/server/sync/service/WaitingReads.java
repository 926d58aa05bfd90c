package io.cadastre.server.sync.service;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.run.SyncContext;
import io.cadastre.server.transaction.CallContext;
import io.cadastre.server.transaction.Leadership;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets a read wait for a sync that takes longer than one call. The call ends at its deadline, or
 * earlier with a progress id if its client asks for that. The sync continues, and a call with that
 * id resumes the wait. So the response still shows the store as it was after the first call began.
 * A delete reads its subtree in the same way, but its operation id identifies the wait.
 * Thread-safe; used on the leader.
 */
final class WaitingReads {
  /**
   * A retry that finds no entry syncs again, which the marks make cheap unless the interval is
   * short.
   */
  private static final int MAX_PAUSED = 1_000;

  private static final char END_OF_READ_ID = '-';

  private final AccessSync.Parts parts;
  private final AtomicLong numbers = new AtomicLong();
  private final Cache<String, Access> paused =
      Caffeine.newBuilder()
          .maximumSize(MAX_PAUSED)
          .expireAfterWrite(SyncContext.GRACE)
          .executor(Runnable::run)
          .build();

  /**
   * @param reported the store's responses at the last report
   */
  private record Access(
      String id,
      int reports,
      long reported,
      Leadership leadership,
      User user,
      Query query,
      Awaited access,
      CompletableFuture<Verdict> result) {
    Access reportedAt(long responses) {
      return new Access(id, reports + 1, responses, leadership, user, query, access, result);
    }
  }

  WaitingReads(AccessSync.Parts parts) {
    this.parts = parts;
  }

  CompletableFuture<Verdict> await(
      Leadership leadership, User user, Query asked, long deadlineNanos) {
    SyncOptions options = asked.options();
    Query query =
        options.getProgressMillis() == 0 && options.getProgressId().isEmpty()
            ? asked
            : asked.withOptions(
                options.toBuilder().clearProgressMillis().clearProgressId().build());
    long periodNanos =
        TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(options.getProgressMillis()));
    if (options.getAllowStale()) {
      long now = System.nanoTime();
      return Awaited.ofRead(parts, leadership, user, query, now + (deadlineNanos - now) / 2).next();
    }
    String progressId = options.getProgressId();
    int end = progressId.indexOf(END_OF_READ_ID);
    Access earlier =
        end < 0 ? null : find(progressId.substring(0, end), leadership, user).orElse(null);
    if (earlier != null && earlier.query().equals(query)) {
      return resume(earlier, periodNanos, deadlineNanos);
    }
    Awaited access = Awaited.ofRead(parts, leadership, user, query, deadlineNanos);
    CompletableFuture<Verdict> result = access.next();
    if (result.isDone()) {
      return result;
    }
    String id = leadership.term() + "." + numbers.incrementAndGet();
    // A call can have several syncs, but only one id. If each reported in turn, the call could
    // never end.
    return await(
        new Access(id, 0, 0, leadership, user, query, access, result),
        earlier == null ? periodNanos : 0,
        deadlineNanos);
  }

  /** Syncs what a change depends on, or resumes the wait of its earlier attempt. */
  CompletableFuture<Verdict> await(Leadership leadership, CallContext change, Query query) {
    String id = id(leadership, change.operationId());
    User user = change.caller().share();
    Access earlier = find(id, leadership, user).orElse(null);
    if (earlier != null && earlier.query().equals(query)) {
      return resume(earlier, change.progressNanos(), change.deadlineNanos());
    }
    AccessSync access =
        new AccessSync(parts, leadership, user, query, change.deadlineNanos(), true);
    return await(
        new Access(id, 0, 0, leadership, user, query, access, access.next()),
        change.progressNanos(),
        change.deadlineNanos());
  }

  /** Whether an earlier attempt of this change has left a wait for this path to resume. */
  boolean isPaused(Leadership leadership, CallContext change, NamespacePath path) {
    return find(id(leadership, change.operationId()), leadership, change.caller().share())
        .filter(earlier -> earlier.query().path().equals(path))
        .isPresent();
  }

  private static String id(Leadership leadership, OperationId change) {
    return leadership.term()
        + "."
        + Long.toHexString(change.getClient())
        + "."
        + Long.toHexString(change.getSequence());
  }

  private Optional<Access> find(String id, Leadership leadership, User user) {
    return Optional.ofNullable(paused.getIfPresent(id))
        .filter(read -> read.leadership() == leadership && read.user().equals(user));
  }

  private CompletableFuture<Verdict> resume(Access read, long periodNanos, long deadlineNanos) {
    paused.invalidate(read.id());
    read.access().keepWaiting(deadlineNanos);
    return await(read, periodNanos, deadlineNanos);
  }

  private CompletableFuture<Verdict> await(Access read, long periodNanos, long deadlineNanos) {
    long left = deadlineNanos - System.nanoTime();
    boolean last = periodNanos == 0 || periodNanos >= left;
    return read.result()
        .handle((verdict, failure) -> true)
        .completeOnTimeout(false, last ? left : periodNanos, TimeUnit.NANOSECONDS)
        .thenCompose(ended -> {
          if (ended) {
            return read.result();
          }
          Awaited.Progress progress = read.access().keepWaiting(deadlineNanos);
          // The count starts again when the run that the read has waited behind ends.
          boolean advanced = progress.responses() > 0 && progress.responses() != read.reported();
          if (!advanced && !last) {
            return await(read, periodNanos, deadlineNanos);
          }
          if (periodNanos > 0 && progress.responses() > 0) {
            paused.put(read.id(), read.reportedAt(progress.responses()));
          }
          throw advanced ? running(read, progress, periodNanos > 0) : stalled(read);
        });
  }

  private static MetadataException running(
      Access read, Awaited.Progress progress, boolean resumable) {
    // The caller may turn out to have no right to the directory, or to its size.
    String text =
        read.user().operator()
            ? progress.entries() + " entries compared"
            : "the store is responding";
    MetadataException error =
        new MetadataException(
            ErrorCode.DEADLINE_EXCEEDED,
            "The sync of "
                + read.query().path()
                + " is still running ("
                + text
                + "); retry, or use a longer timeout");
    return resumable
        ? error
            .with(ErrorInfos.PROGRESS, text)
            .with(ErrorInfos.PROGRESS_ID, read.id() + END_OF_READ_ID + (read.reports() + 1))
        : error;
  }

  private static MetadataException stalled(Access read) {
    return new MetadataException(
        ErrorCode.DEADLINE_EXCEEDED,
        "The call's time ran out while "
            + read.query().path()
            + " was synced, without a response from its store; retry with a longer timeout");
  }
}
