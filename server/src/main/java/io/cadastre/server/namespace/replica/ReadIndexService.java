package io.cadastre.server.namespace.replica;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.BarrierRequest;
import io.cadastre.core.api.proto.BarrierResponse;
import io.cadastre.core.api.proto.CompareRequest;
import io.cadastre.core.api.proto.CompareResponse;
import io.cadastre.core.api.proto.Silence;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.path.PathPattern;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.ReadPaths;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.Verdict;
import io.cadastre.server.sync.freshness.Window;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.Leadership;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.server.transaction.ReadGate;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The leader's side of follower reads: tells a follower which index it must apply before it serves
 * a read (Raft's ReadIndex). Thread-safe.
 */
public final class ReadIndexService {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final long REPORT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long SAMPLE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Bounds the size of a request. */
  private static final int MAX_SAMPLED_PATHS = 128;

  private final Supplier<Leadership> leaderships;
  private final JournalMember journal;
  private final ReadGate gate;
  private final SyncService sync;
  private final String groupId;
  private volatile long nextReportNanos = System.nanoTime();
  private volatile long nextSampleNanos = System.nanoTime();

  /**
   * @param leaderships throws NOT_LEADER if this master is not the leader
   */
  public ReadIndexService(
      Supplier<Leadership> leaderships,
      JournalMember journal,
      ReadGate gate,
      SyncService sync,
      String groupId) {
    this.leaderships = leaderships;
    this.journal = journal;
    this.gate = gate;
    this.sync = sync;
    this.groupId = groupId;
  }

  /**
   * Returns a state index that includes every write acknowledged so far. Never blocks.
   *
   * <p>The lease is checked before the index is read. In the opposite order, this master could be
   * deposed and elected again between the two steps, and return an index of the earlier term.
   */
  public CompletableFuture<BarrierResponse> barrier(BarrierRequest request) {
    BarrierResponse.Builder answer = BarrierResponse.newBuilder().setNumber(request.getNumber());
    return answered(
            request.getGroupId(),
            leadership ->
                gate.pass(leadership, System.nanoTime() + MAX_WAIT_NANOS)
                    .thenApply(unused -> point(leadership, request, answer)))
        .exceptionally(failure ->
            answer.setError(ErrorInfos.toProto(MetadataExceptions.unwrap(failure))).build());
  }

  /**
   * On a follower: passes the paths that it has read to the leader, which verifies their events.
   */
  public void addReadPaths(BarrierRequest.Builder request) {
    if (System.nanoTime() - nextSampleNanos < 0) {
      return;
    }
    nextSampleNanos = System.nanoTime() + SAMPLE_PAUSE_NANOS;
    Collection<ReadPaths.Sample> samples = sync.readPaths().take().values();
    samples.stream()
        .flatMap(sample -> sample.subtrees().stream())
        .limit(MAX_SAMPLED_PATHS)
        .forEach(path -> request.addReadSubtrees(path.toString()));
    samples.stream()
        .flatMap(sample -> sample.others().stream())
        .limit(MAX_SAMPLED_PATHS)
        .forEach(path -> request.addReadPaths(path.toString()));
    sync.readPaths().takeTotals().stream()
        .limit(MAX_SAMPLED_PATHS)
        .forEach(path -> request.addReadTotals(path.toString()));
  }

  /**
   * On a follower: whether paths have waited so long for a barrier that they need one of their own.
   */
  public boolean takeTurnToReport() {
    long now = System.nanoTime();
    boolean due =
        now - nextSampleNanos >= REPORT_PAUSE_NANOS
            && now - nextReportNanos >= 0
            && !sync.readPaths().isEmpty();
    if (due) {
      nextReportNanos = now + REPORT_PAUSE_NANOS;
    }
    return due;
  }

  private void noteReadPaths(Leadership leadership, BarrierRequest request) {
    if (request.getReadSubtreesCount() + request.getReadPathsCount() + request.getReadTotalsCount()
        > 0) {
      try (AppliedView view = leadership.view()) {
        request
            .getReadSubtreesList()
            .forEach(path -> sync.readPaths().add(view, NamespacePath.of(path), true));
        request
            .getReadPathsList()
            .forEach(path -> sync.readPaths().add(view, NamespacePath.of(path), false));
        request
            .getReadTotalsList()
            .forEach(path -> sync.readPaths().addTotals(view, NamespacePath.of(path)));
      }
    }
  }

  /**
   * The newest state. A member that is to wait for it would otherwise learn of its commit only with
   * the next heartbeat.
   */
  private ApplyEngine.Published publishTo(String raftId) {
    ApplyEngine.Published published = journal.engine().published();
    if (!raftId.isEmpty() && !raftId.equals(journal.raftId())) {
      journal.tellCommit(raftId, published.raftIndex());
    }
    return published;
  }

  private BarrierResponse point(
      Leadership leadership, BarrierRequest request, BarrierResponse.Builder answer) {
    ApplyEngine.Published published = publishTo(request.getRaftId());
    noteReadPaths(leadership, request);
    sync.staleMounts()
        .all()
        .forEach((mountId, reason) ->
            answer.addSilences(Silence.newBuilder().setMountId(mountId).setReason(reason)));
    return answer
        .setStateIndex(published.stateIndex())
        .setTerm(leadership.term())
        .setClusterMillis(leadership.clock().millis())
        .build();
  }

  /** Syncs a path if it is due. Reads the inode store, so it must not run on an event loop. */
  public CompletableFuture<CompareResponse> compare(CompareRequest request) {
    long deadline =
        System.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getTimeoutMillis()));
    return answered(
            request.getGroupId(),
            leadership ->
                sync.beforeRead(
                        leadership,
                        new User(request.getUser(), request.getSuperuser()),
                        query(request),
                        deadline)
                    .thenCompose(checked ->
                        gate.pass(leadership, deadline)
                            .thenApply(unused -> compared(leadership, request, checked))))
        .exceptionally(failure ->
            CompareResponse.newBuilder()
                .setError(ErrorInfos.toProto(MetadataExceptions.unwrap(failure)))
                .build());
  }

  private static Query query(CompareRequest request) {
    long entries = request.getWindowEntries() == 0 ? Long.MAX_VALUE : request.getWindowEntries();
    String pattern = request.getPattern();
    return new Query(
            NamespacePath.of(request.getPath()),
            SyncDepth.valueOf(request.getDepth().name()),
            request.getSync(),
            !request.getSkipUploads())
        .within(new Window(request.getWindowAfter(), request.getWindowPrefix(), entries))
        .matching(pattern.isEmpty() ? null : new PathPattern(pattern, request.getBelowMatches()));
  }

  private CompareResponse compared(Leadership leadership, CompareRequest request, Verdict checked) {
    CompareResponse.Builder response = CompareResponse.newBuilder();
    if (!request.getSuperuser()) {
      try (AppliedView view = leadership.view()) {
        response.addAllAncestors(
            sync.ancestors().report(view, NamespacePath.of(request.getPath())));
      }
    }
    for (Coverage coverage : checked.covered()) {
      response
          .addCoveredBuilder()
          .setPath(coverage.path().toString())
          .setStateIndex(coverage.index())
          .setDirectoryId(coverage.directoryId())
          .setUpTo(coverage.upTo())
          .setEvidenceIndex(coverage.evidence());
    }
    return response
        .setStateIndex(publishTo(request.getRaftId()).stateIndex())
        .setClusterMillis(leadership.clock().millis())
        .setStaleReason(checked.staleReason())
        .build();
  }

  private interface Question<T> {
    CompletableFuture<T> ask(Leadership leadership);
  }

  private <T> CompletableFuture<T> answered(String wantedGroup, Question<T> question) {
    try {
      if (!wantedGroup.equals(groupId)) {
        throw new MetadataException(
            ErrorCode.EPOCH_CHANGED, "The request is for a different cluster");
      }
      return question.ask(leaderships.get());
    } catch (MetadataException | IllegalArgumentException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
