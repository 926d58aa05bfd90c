package io.cadastre.server.sync.run;

import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The progress of a run. The run writes it, and any thread may read it. If one request starts
 * several runs, each has a {@link #part} that also reports to the request's progress. A failure in
 * one part does not affect the others.
 */
public final class SyncProgress {
  private static final int MAX_FAILURES = 1_000;
  private static final int MAX_DIFFERENCES = 10_000;

  /** Failures that keep their code if nothing else has failed: permanent ones, and contention. */
  private static final List<ErrorCode> SPECIFIC =
      List.of(
          ErrorCode.STORE_REFUSED,
          ErrorCode.STORE_ROOT_CHANGED,
          ErrorCode.LOCK_TIMEOUT,
          ErrorCode.BUSY);

  private final List<LongAdder> counts =
      Stream.generate(LongAdder::new).limit(Count.values().length).toList();
  private final LongAdder responses = new LongAdder();
  private volatile OptionalLong callersNanos = OptionalLong.empty();
  private final AtomicLong lastQueued = new AtomicLong();
  private final long startNanos = System.nanoTime();
  private final List<SyncFailure> failures = new ArrayList<>();
  // Entries that are not mirrored, kept apart so that thousands of them cannot hide a failure.
  private final List<SyncFailure> odd = new ArrayList<>();
  private volatile boolean missedAny;
  private List<String> differences = new ArrayList<>();

  /** How many failures of each code have blocked a path. */
  private final Map<ErrorCode, Long> blockingCodes = new EnumMap<>(ErrorCode.class);

  private final DifferenceListener listener;
  private volatile boolean cancelled;
  private volatile long expectedDirectories;
  private volatile long expectedFiles;
  private volatile String retryReason = "";
  private volatile long taskId;
  private volatile List<Coverage> covered = List.of();
  private final LoadPositions positions;
  private final SyncProgress whole;
  private final List<StoreUse> uses = new CopyOnWriteArrayList<>();

  public SyncProgress() {
    this(null, null, new LoadPositions(List.of()));
  }

  /** The progress of a load that continues from these journaled positions. */
  public static SyncProgress resuming(List<FlatPosition> journaled) {
    return new SyncProgress(null, null, new LoadPositions(journaled));
  }

  /**
   * @param listener receives a dry run's differences, which are then not kept for {@link
   *     #takeDifferences}
   */
  public SyncProgress(DifferenceListener listener) {
    this(listener, null, new LoadPositions(List.of()));
  }

  private SyncProgress(DifferenceListener listener, SyncProgress whole, LoadPositions positions) {
    this.positions = positions;
    this.listener = listener == null ? difference -> waiting(text(difference)) : listener;
    this.whole = whole;
  }

  /** Adds to a count of this run, and of the whole. */
  public void add(Count count, long more) {
    counts.get(count.ordinal()).add(more);
    if (whole != null) {
      whole.add(count, more);
    }
  }

  public void add(Count count) {
    add(count, 1);
  }

  public long sum(Count... wanted) {
    return Stream.of(wanted).mapToLong(count -> counts.get(count.ordinal()).sum()).sum();
  }

  /** The store has returned a page or the result of a lookup. */
  public void responded() {
    responses.increment();
  }

  public long responses() {
    return responses.sum();
  }

  /** A caller waits for the run until this time, by {@link System#nanoTime}. */
  public synchronized void waitUntil(long nanos) {
    callersNanos = OptionalLong.of(callersDeadline(nanos));
  }

  /** The later of this deadline and that of the callers who have joined since. */
  public long callersDeadline(long nanos) {
    long joined = callersNanos.orElse(nanos);
    return joined - nanos > 0 ? joined : nanos;
  }

  /** Returns the progress of one of several runs that serve the same request. */
  public SyncProgress part() {
    return new SyncProgress(listener, this, positions);
  }

  /** Shared by the whole and its parts. */
  public LoadPositions positions() {
    return positions;
  }

  /**
   * @param reason the error of a request that will be repeated; empty once it has ended
   */
  void retrying(String reason) {
    (whole == null ? this : whole).retryReason = reason;
  }

  /** The run begins again. It keeps only the counts of its changes and its requests. */
  public synchronized void restart(long mountId) {
    for (Count count :
        List.of(Count.DIRECTORIES, Count.FILES, Count.UNCHANGED, Count.SKIPPED, Count.FAILED)) {
      add(count, -sum(count));
    }
    List<SyncFailure> named = Stream.concat(failures.stream(), odd.stream()).toList();
    Map<ErrorCode, Long> codes = Map.copyOf(blockingCodes);
    for (SyncProgress each = this; each != null; each = each.whole) {
      each.forget(named, codes);
    }
    missedAny = false;
    covered = List.of();
    positions.forget(mountId);
  }

  private synchronized void forget(List<SyncFailure> named, Map<ErrorCode, Long> codes) {
    failures.removeAll(named);
    odd.removeAll(named);
    codes.forEach((code, count) ->
        blockingCodes.computeIfPresent(code, (unused, all) -> all > count ? all - count : null));
  }

  public void cover(Coverage coverage) {
    covered = List.of(coverage);
  }

  /** What the run has covered; empty if it has failed in part, which its caller reports. */
  public List<Coverage> covered() {
    return covered;
  }

  /** The load was journaled as a task after it had begun. */
  public void becameTask(long id) {
    taskId = id;
  }

  /** 0 unless {@link #becameTask} was called. */
  public long taskId() {
    return taskId;
  }

  /** Stops the run before its next directory; it writes no deletes and marks no subtree. */
  public synchronized void cancel() {
    cancelled = true;
    notifyAll();
  }

  /** Counts the requests to this store until the returned use is ended. */
  public StoreUse asks(UnderFileSystem store) {
    StoreUse use = new StoreUse(store);
    uses.add(use);
    if (whole != null) {
      whole.uses.add(use);
    }
    return use;
  }

  /**
   * The requests that the stores received during the run, from any caller, by kind. Omits zeros.
   */
  Map<String, Long> requests() {
    Map<String, Long> requests = new HashMap<>();
    for (StoreUse use : uses) {
      StoreRequests sent = use.sent();
      for (StoreRequests.Kind kind : StoreRequests.Kind.values()) {
        if (sent.of(kind) > 0) {
          requests.merge(kind.name(), sent.of(kind), Long::sum);
        }
      }
    }
    return requests;
  }

  /** Sets the number of directories, or key ranges, that are waiting to be compared. */
  public void queue(long waiting) {
    add(Count.QUEUED, waiting - lastQueued.getAndSet(waiting));
  }

  public boolean isCancelled() {
    return cancelled || (whole != null && whole.isCancelled());
  }

  /** Sets the numbers of directories and files from the last comparison; 0 means unknown. */
  public void expect(long directoryCount, long fileCount) {
    expectedFiles = fileCount;
    expectedDirectories = directoryCount;
  }

  /** Records a path that could not be read, or whose change could not be applied. */
  public void fail(NamespacePath path, ErrorCode code, String message) {
    add(Count.FAILED);
    for (SyncProgress each = this; each != null; each = each.whole) {
      each.block(code);
      each.name(each.failures, path.toString(), code.name(), message);
    }
  }

  private synchronized void block(ErrorCode code) {

    blockingCodes.merge(code, 1L, Long::sum);
  }

  /**
   * Records one unreadable entry in a directory whose other entries were read.
   *
   * @param lasting whether the entry stays unreadable until it is changed
   */
  public void unreadable(String path, String code, String message, boolean lasting) {
    add(Count.FAILED);
    if (!lasting) {
      missedAny = true;
    }
    for (SyncProgress each = this; each != null; each = each.whole) {
      each.name(each.odd, path, code, message);
    }
  }

  private synchronized void name(
      List<SyncFailure> among, String path, String code, String message) {
    if (among.size() < MAX_FAILURES) {
      among.add(SyncFailure.newBuilder().setPath(path).setCode(code).setMessage(message).build());
    }
  }

  /** Whether the requested path could not be compared, as opposed to single unreadable entries. */
  public synchronized boolean isBlocked() {
    return !blockingCodes.isEmpty();
  }

  /** The error for a caller whose path could not be compared. */
  public synchronized ErrorCode blockedCode() {
    for (ErrorCode code : SPECIFIC) {
      if (blockingCodes.keySet().equals(Set.of(code))) {
        return code;
      }
    }
    return ErrorCode.STORE_UNAVAILABLE;
  }

  /** Whether nothing at all could be compared. */
  public boolean isFruitless() {
    return isBlocked() && sum(Count.DIRECTORIES) == 0;
  }

  /** Reports a difference that a dry run has found. May block until the consumer has room. */
  public void difference(Difference difference) throws InterruptedException {
    listener.found(difference);
  }

  /** Formats a difference, for example as {@code create /a}. */
  private static String text(Difference difference) {
    String what =
        switch (difference.getKind()) {
          case ONLY_IN_STORE -> "create";
          case ONLY_IN_NAMESPACE -> "delete";
          case OTHER_KIND -> "replace";
          default -> "update";
        };
    return what + " " + difference.getPath();
  }

  /**
   * Waits for room, so that a dry run over a large tree uses bounded memory. The consumer must end
   * the wait, by taking the differences or by calling {@link #cancel}.
   *
   * @throws InterruptedException if the run was cancelled
   */
  private synchronized void waiting(String text) throws InterruptedException {
    while (differences.size() >= MAX_DIFFERENCES && !cancelled) {
      wait();
    }
    if (cancelled) {
      throw new InterruptedException("the client stopped reading the differences");
    }
    differences.add(text);
  }

  /** Removes and returns the differences that were found since the last call. */
  public synchronized List<String> takeDifferences() {
    List<String> taken = differences;
    differences = new ArrayList<>();
    notifyAll();
    return taken;
  }

  public boolean isClean() {
    return sum(Count.FAILED) == 0;
  }

  /** Whether every entry that can be mirrored was read, so that the run may write its mark. */
  public boolean isWhole() {
    return !isBlocked() && !missedAny;
  }

  /** The first failures, at most 1,000. Single unreadable entries come last. */
  public synchronized List<SyncFailure> failures() {
    return Stream.concat(failures.stream(), odd.stream()).limit(MAX_FAILURES).toList();
  }

  /** The first failure's text; empty if nothing failed. */
  public synchronized String firstFailure() {
    return failures().stream()
        .findFirst()
        .map(first -> first.getPath() + ": " + first.getMessage())
        .orElse("");
  }

  /** The number of directories and files that the run has compared so far. */
  public long entries() {
    return sum(Count.DIRECTORIES, Count.FILES);
  }

  /** Whether neither side had anything to compare. The run may still have created ancestors. */
  public boolean foundNothing() {
    return entries()
            + sum(Count.UPDATED, Count.REPLACED, Count.DELETED, Count.UNCHANGED, Count.SKIPPED)
        == 0;
  }

  /** Returns the progress message for the caller. */
  public LoadMetadataProgress.Builder toProto() {
    LoadMetadataProgress.Builder proto =
        LoadMetadataProgress.newBuilder()
            .setDirectories(sum(Count.DIRECTORIES))
            .setFiles(sum(Count.FILES))
            .setCreated(sum(Count.CREATED))
            .setUpdated(sum(Count.UPDATED))
            .setReplaced(sum(Count.REPLACED))
            .setDeleted(sum(Count.DELETED))
            .setUnchanged(sum(Count.UNCHANGED))
            .setSkipped(sum(Count.SKIPPED))
            .setFailed(sum(Count.FAILED))
            .setStoreListings(sum(Count.LISTINGS))
            .setStoreLookups(sum(Count.LOOKUPS))
            .setQueuedDirectories(sum(Count.QUEUED))
            .setExpectedDirectories(expectedDirectories)
            .setExpectedFiles(expectedFiles)
            .setRetryReason(retryReason)
            .setTaskId(taskId)
            .setElapsedMillis((System.nanoTime() - startNanos) / 1_000_000)
            .putAllRequests(requests())
            .setPriceDollars(uses.stream().mapToDouble(StoreUse::dollars).sum());
    return proto.addAllFailures(failures());
  }
}
