package io.cadastre.server.namespace.replica;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CompareRequest;
import io.cadastre.core.api.proto.CompareResponse;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.ReadGate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides when this master may answer a read. The leader syncs what is due, and answers while its
 * lease is valid. A follower answers once it has applied everything that any master had returned
 * before the read arrived ({@link ReadBarriers}); if the path is due, the leader syncs it first.
 * Thread-safe; blocks only on reads of the inode store.
 */
public final class ReplicaReads {
  private static final String NOT_COMPARED =
      "due for a sync with its store, which a LOCAL read does not wait for";
  private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

  private final Supplier<Leadership> leading;
  private final ApplyEngine engine;
  private final Predicate<AppliedView> needsMigration;
  private final ReadGate gate;
  private final SyncService sync;
  private final ReadBarriers barriers;
  private final ReadIndexClient leader;
  private final Executor planner;
  private final long mostWaitNanos;

  /**
   * @param leading supplies this master's leadership, or null on a follower
   * @param planner resumes the reads that had to wait
   * @param mostWaitMillis how long a follower waits to catch up
   */
  public ReplicaReads(
      Supplier<Leadership> leading,
      ApplyEngine engine,
      Predicate<AppliedView> needsMigration,
      ReadGate gate,
      SyncService sync,
      ReadBarriers barriers,
      ReadIndexClient leader,
      Executor planner,
      long mostWaitMillis) {
    this.leading = leading;
    this.engine = engine;
    this.needsMigration = needsMigration;
    this.gate = gate;
    this.sync = sync;
    this.barriers = barriers;
    this.leader = leader;
    this.planner = planner;
    this.mostWaitNanos = TimeUnit.MILLISECONDS.toNanos(mostWaitMillis);
  }

  /** Returns a view for a read that has its {@link ReadPass}. The caller must close it. */
  public AppliedView view(Recency recency) {
    AppliedView view = newestView();
    try {
      if (view.clusterId().isEmpty()) {
        throw new MetadataException(
            ErrorCode.UNAVAILABLE,
            "This master has no namespace yet: it is new, or has not joined its cluster");
      }
      recency.check(view);
      return view;
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
  }

  /** As {@link #view}, but empty if the read's sync does not cover the newest state. */
  public Optional<AppliedView> coveredView(ReadNeed need, ReadPass pass) {
    AppliedView view = view(need.recency());
    boolean covered = false;
    try {
      covered = sync.covers(pass.leadership(), view, pass.covered(), need.query());
      return covered ? Optional.of(view) : Optional.empty();
    } finally {
      if (!covered) {
        view.close();
      }
    }
  }

  /**
   * Returns a view of this master's newest state, however old that is. The caller must close it.
   *
   * @throws MetadataException UNAVAILABLE if the state is from an older release
   */
  public AppliedView newestView() {
    AppliedView view = engine.view();
    if (needsMigration.test(view)) {
      view.close();
      throw new MetadataException(
          ErrorCode.UNAVAILABLE,
          "This master serves no reads until the cluster has migrated the data of an older release;"
              + " `cadastre report --master NAME` shows the state of each master");
    }
    return view;
  }

  /**
   * Waits for one barrier for all reads of a frame, so that none has to wait when it is handled.
   *
   * @return a future that completes even if the barrier fails, on a thread that must not be kept
   *     busy
   */
  public CompletableFuture<Void> prepare(List<CallRequest> calls, long arrivalNanos) {
    if (leading.get() != null) {
      return AT_ONCE;
    }
    long since = Long.MIN_VALUE;
    long state = engine.published().stateIndex();
    for (CallRequest call : calls) {
      Recency recency = Recency.of(call);
      if (recency.anyMaster() && !recency.isMetBy(state)) {
        long wanted = recency.sinceNanos(arrivalNanos);
        since = since == Long.MIN_VALUE || wanted - since > 0 ? wanted : since;
      }
    }
    return since == Long.MIN_VALUE
        ? AT_ONCE
        : barriers.since(since, arrivalNanos + mostWaitNanos).exceptionally(failure -> null);
  }

  /**
   * Completes when this master has applied everything that any master has returned so far. Fails
   * with UNAVAILABLE if that takes too long.
   */
  public CompletableFuture<Void> catchUp() {
    long now = System.nanoTime();
    return leading.get() != null ? AT_ONCE : barriers.since(now, now + mostWaitNanos);
  }

  /**
   * Completes when the read may be answered.
   *
   * @throws MetadataException NOT_LEADER if only the leader may answer it
   */
  public CompletableFuture<ReadPass> ready(ReadNeed need, Supplier<Leadership> onlyLeader) {
    Leadership leadership = leading.get();
    if (leadership == null && !need.recency().anyMaster()) {
      leadership = onlyLeader.get();
    }
    return leadership != null ? onLeader(leadership, need) : onFollower(need);
  }

  private CompletableFuture<ReadPass> onLeader(Leadership leadership, ReadNeed need) {
    if (need.path() == null) {
      return behindTheLease(leadership, need, Verdict.FRESH);
    }
    CompletableFuture<Verdict> compared =
        sync.beforeRead(leadership, need.user(), need.query(), need.deadlineNanos());
    return compared.isDone() && !compared.isCompletedExceptionally()
        ? behindTheLease(leadership, need, compared.join())
        : compared
            .whenCompleteAsync((checked, failure) -> {}, planner)
            .thenCompose(checked -> behindTheLease(leadership, need, checked));
  }

  private CompletableFuture<ReadPass> behindTheLease(
      Leadership leadership, ReadNeed need, Verdict checked) {
    String stale = checked.staleReason();
    boolean serves = leadership.mayServe();
    if (serves || isRecent(need)) {
      int age = serves ? 0 : barriers.ageMillis();
      return CompletableFuture.completedFuture(
          new ReadPass(leadership, stale, age, 0, checked.state(), checked.covered()));
    }
    return gate.pass(leadership, need.deadlineNanos())
        .thenApply(unused -> new ReadPass(leadership, stale, 0, 0, null, checked.covered()));
  }

  /** Whether this master's state is recent enough for the read, whichever master leads now. */
  private boolean isRecent(ReadNeed need) {
    Recency recency = need.recency();
    return recency.isMetBy(engine.published().stateIndex())
        || barriers.isCovered(recency.sinceNanos(need.arrivalNanos()));
  }

  private CompletableFuture<ReadPass> onFollower(ReadNeed need) {
    Recency recency = need.recency();
    CompletableFuture<Void> recent =
        recency.isMetBy(engine.published().stateIndex())
            ? AT_ONCE
            : barriers.since(recency.sinceNanos(need.arrivalNanos()), latest(need));
    return recent.isDone() && !recent.isCompletedExceptionally()
        ? compared(need)
        : recent.thenComposeAsync(unused -> compared(need), planner);
  }

  private long latest(ReadNeed need) {
    long latest = need.arrivalNanos() + mostWaitNanos;
    return latest - need.deadlineNanos() > 0 ? need.deadlineNanos() : latest;
  }

  private CompletableFuture<ReadPass> compared(ReadNeed need) {
    if (need.path() == null) {
      return CompletableFuture.completedFuture(pass(need, Verdict.FRESH));
    }
    Verdict verdict = verdict(need);
    if (verdict.isFresh()) {
      return CompletableFuture.completedFuture(pass(need, verdict));
    }
    if (need.recency().isLocal() && verdict.loaded()) {
      return CompletableFuture.completedFuture(
          pass(need, new Verdict(List.of(), true, NOT_COMPARED, verdict.state(), List.of())));
    }
    return leader
        .compare(question(need))
        .thenCompose(answer -> shown(answer, need))
        .handleAsync((answer, failure) -> passAfterSync(need, answer, failure), planner);
  }

  /** Whether a read of a path may have to wait for a store, judged by this master's marks. */
  public boolean mayNeedSync(ReadNeed need) {
    Leadership leadership = leading.get();
    if (leadership == null) {
      return !verdict(need).isFresh();
    }
    try (AppliedView view = newestView()) {
      long now = leadership.clock().millis();
      return !sync.freshness(leadership).check(view, need.query(), now).isFresh();
    }
  }

  private Verdict verdict(ReadNeed need) {
    try (AppliedView view = newestView()) {
      long now = barriers.clusterMillis(view.clusterMillis());
      return need.query().pattern() == null
          ? sync.check(view, need.user(), need.query(), now)
          : sync.checkPattern(view, need.user(), need.query(), now, need.recency().isLocal());
    }
  }

  private static CompareRequest question(ReadNeed need) {
    long left = TimeUnit.NANOSECONDS.toMillis(need.deadlineNanos() - System.nanoTime());
    Window window = need.query().window();
    PathPattern pattern = need.query().pattern();
    return CompareRequest.newBuilder()
        .setPattern(pattern == null ? "" : pattern.text())
        .setBelowMatches(pattern != null && pattern.belowMatches())
        .setPath(need.path().toString())
        .setDepth(CompareRequest.Depth.valueOf(need.depth().name()))
        .setSync(need.sync())
        .setWindowAfter(window.after())
        .setWindowPrefix(window.prefix())
        .setWindowEntries(window.entries() == Long.MAX_VALUE ? 0 : window.entries())
        .setSkipUploads(!need.query().uploads())
        .setUser(need.user().name())
        .setSuperuser(need.user().operator())
        .setTimeoutMillis((int) Math.max(1, Math.min(Integer.MAX_VALUE, left)))
        .build();
  }

  /** Waits until this master has applied the result of the leader's sync. */
  private CompletableFuture<CompareResponse> shown(CompareResponse answer, ReadNeed need) {
    if (answer.hasError()) {
      throw ErrorInfos.toException(answer.getError());
    }
    long left = Math.min(mostWaitNanos, need.deadlineNanos() - System.nanoTime());
    return barriers.shows(answer.getStateIndex(), left).thenApply(unused -> answer);
  }

  private Verdict checked(ReadNeed need, CompareResponse answer) {
    if (answer.getAncestorsCount() > 0) {
      try (AppliedView view = newestView()) {
        sync.ancestors().learn(view, need.path(), answer.getAncestorsList());
      }
    }
    List<Coverage> covered =
        answer.getCoveredList().stream()
            .map(one ->
                new Coverage(
                    NamespacePath.of(one.getPath()),
                    one.getStateIndex(),
                    one.getDirectoryId(),
                    one.getUpTo(),
                    one.hasEvidenceIndex() ? one.getEvidenceIndex() : Coverage.ANY_EVIDENCE))
            .toList();
    return Verdict.answer(answer.getStaleReason(), covered);
  }

  private ReadPass passAfterSync(ReadNeed need, CompareResponse answer, Throwable failure) {
    if (failure == null) {
      return pass(need, checked(need, answer));
    }
    MetadataException cause = MetadataExceptions.unwrap(failure);
    boolean contented =
        (need.recency().isLocal() || need.sync().getAllowStale())
            && !cause.context().containsKey(ErrorInfos.PROGRESS_ID);
    ErrorCode.Fault fault = cause.code().fault();
    if (contented && (fault == ErrorCode.Fault.CLUSTER || fault == ErrorCode.Fault.STORE)) {
      return pass(need, Verdict.answer(cause.getMessage(), List.of()));
    }
    throw cause;
  }

  private ReadPass pass(ReadNeed need, Verdict checked) {
    int age = need.recency().isLinearizable() ? 0 : barriers.ageMillis();
    return new ReadPass(
        null,
        checked.staleReason(),
        age,
        barriers.clusterMillis(0),
        checked.state(),
        checked.covered());
  }
}
