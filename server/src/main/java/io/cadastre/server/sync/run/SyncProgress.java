package io.cadastre.server.sync.run;

import io.cadastre.core.api.proto.Difference;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.SyncFailure;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.journal.record.proto.FlatPosition;
import io.cadastre.server.sync.freshness.Coverage;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a run has done so far. Written by the run, read by anyone. Several runs that somebody asked
 * for as one are {@link #part parts} of a whole, which shows all that they say; what one of them
 * could not read means nothing to the others.
 */
public final class SyncProgress {
  private static final int MAX_FAILURES = 1_000;
  private static final int MAX_DIFFERENCES = 10_000;

  /** Of so many mounts that hold deletes back is said why; `fs mounts` tells all. */
  private static final int MAX_CONDITION_CHARS = 2_000;

  /** Failures that keep their code if nothing else has failed: permanent ones, and contention. */
  private static final List<ErrorCode> SPECIFIC =
      List.of(
          ErrorCode.STORE_REFUSED,
          ErrorCode.STORE_ROOT_CHANGED,
          ErrorCode.LOCK_TIMEOUT,
          ErrorCode.BUSY);

  public final Count directories;
  public final Count files;
  public final Count created;
  public final Count updated;
  public final Count replaced;
  public final Count deleted;
  public final Count unchanged;
  private final Count notCompared;
  public final Count skipped;
  public final Count failed;
  public final Count listings;
  public final Count lookups;
  private final Count queued;
  private final AtomicLong lastQueued = new AtomicLong();
  private final long startNanos = System.nanoTime();
  private final List<SyncFailure> failures = new ArrayList<>();
  // Entries that are not mirrored: thousands of them must not hide why the rest failed.
  private final List<SyncFailure> odd = new ArrayList<>();
  private volatile boolean missedAny;
  private List<String> differences = new ArrayList<>();
  private volatile String condition = "";
  private long blocking;
  private final Set<String> blockingCodes = new HashSet<>();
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
   * @param listener told of what a dry run finds, instead of keeping it for {@link
   *     #takeDifferences}
   */
  public SyncProgress(DifferenceListener listener) {
    this(listener, null, new LoadPositions(List.of()));
  }

  private SyncProgress(DifferenceListener listener, SyncProgress whole, LoadPositions positions) {
    this.positions = positions;
    this.listener = listener == null ? difference -> waiting(text(difference)) : listener;
    this.whole = whole;
    directories = count(progress -> progress.directories);
    files = count(progress -> progress.files);
    created = count(progress -> progress.created);
    updated = count(progress -> progress.updated);
    replaced = count(progress -> progress.replaced);
    deleted = count(progress -> progress.deleted);
    unchanged = count(progress -> progress.unchanged);
    notCompared = count(progress -> progress.notCompared);
    skipped = count(progress -> progress.skipped);
    failed = count(progress -> progress.failed);
    listings = count(progress -> progress.listings);
    lookups = count(progress -> progress.lookups);
    queued = count(progress -> progress.queued);
  }

  private Count count(Function<SyncProgress, Count> which) {
    return new Count(whole == null ? null : which.apply(whole));
  }

  /** Of one of several runs that are one to whoever asked for them. */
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

  /** What goes to this store from here on is counted, until the use is ended. */
  public StoreUse asks(UnderFileSystem store) {
    StoreUse use = new StoreUse(store);
    uses.add(use);
    if (whole != null) {
      whole.uses.add(use);
    }
    return use;
  }

  /** Requests that went to the stores meanwhile, for whomever; only kinds that did. */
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

  /** Their estimated price; 0 if none is known. */
  double priceDollars() {
    return uses.stream().mapToDouble(StoreUse::dollars).sum();
  }

  /** Directories, or ranges of keys, that wait to be compared now. */
  public void queue(long waiting) {
    queued.add(waiting - lastQueued.getAndSet(waiting));
  }

  /** The directories and files that it has compared so far. */
  public long entries() {
    LoadMetadataProgress.Builder sums = toProto();
    return sums.getDirectories() + sums.getFiles();
  }

  public boolean isCancelled() {
    return cancelled || (whole != null && whole.isCancelled());
  }

  /** How many directories and files there were when this was last compared; 0: not known. */
  public void expect(long directoryCount, long fileCount) {
    expectedFiles = fileCount;
    expectedDirectories = directoryCount;
  }

  /**
   * Both sides have an entry, and nothing is to be done about it.
   *
   * @param compared whether it was looked at, and not only found to be known
   */
  public void unchanged(boolean compared) {
    unchanged.increment();
    if (!compared) {
      notCompared.increment();
    }
  }

  /** Of those that are unchanged. */
  long notCompared() {
    return notCompared.sum();
  }

  /** Something could not be read or applied: counted and named. */
  public void fail(String path, String code, String message) {
    failed.increment();
    for (SyncProgress told = this; told != null; told = told.whole) {
      told.block(code);
      told.name(told.failures, path, code, message);
    }
  }

  private synchronized void block(String code) {
    blocking++;
    blockingCodes.add(code);
  }

  /**
   * One entry of a directory could not be read; the rest of the directory could.
   *
   * @param lasting whether that is so until somebody changes the entry
   */
  public void unreadable(String path, String code, String message, boolean lasting) {
    failed.increment();
    if (!lasting) {
      missedAny = true;
    }
    for (SyncProgress told = this; told != null; told = told.whole) {
      told.name(told.odd, path, code, message);
    }
  }

  private synchronized void name(
      List<SyncFailure> among, String path, String code, String message) {
    if (among.size() < MAX_FAILURES) {
      among.add(SyncFailure.newBuilder().setPath(path).setCode(code).setMessage(message).build());
    }
  }

  /** Whether more than single entries failed: the path that was asked for could not be compared. */
  public synchronized boolean isBlocked() {
    return blocking > 0;
  }

  /** The error for a caller whose path could not be compared. */
  public synchronized ErrorCode blockedCode() {
    for (ErrorCode code : SPECIFIC) {
      if (blockingCodes.equals(Set.of(code.name()))) {
        return code;
      }
    }
    return ErrorCode.STORE_UNAVAILABLE;
  }

  /** Whether nothing at all could be compared. */
  public boolean isFruitless() {
    return isBlocked() && directories.sum() == 0;
  }

  /** A dry run has found something; may wait until somebody has room for it. */
  public void difference(Difference difference) throws InterruptedException {
    listener.found(difference);
  }

  /** `create /a`, `delete /b`, ... */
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
   * Waits for room, so that a dry run over a large tree stays in bounded memory. Whoever takes what
   * is found sees to it that this ends: by taking it, or by {@link #cancel}.
   *
   * @throws InterruptedException if the run was cancelled: nobody wants the rest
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

  /** Takes what was found since the last call. */
  public synchronized List<String> takeDifferences() {
    List<String> taken = differences;
    differences = new ArrayList<>();
    notifyAll();
    return taken;
  }

  public synchronized void condition(String text) {
    condition = text;
    if (whole != null) {
      whole.addCondition(text);
    }
  }

  private synchronized void addCondition(String text) {
    if (condition.isEmpty()) {
      condition = text;
    } else if (condition.length() < MAX_CONDITION_CHARS) {
      condition += "; " + text;
    }
  }

  /** Deletes are held back; empty when not. */
  public String condition() {
    return condition;
  }

  public boolean isClean() {
    return failed.sum() == 0 && condition.isEmpty();
  }

  /** Whether all that is ever mirrored was read, so that the run can say when it was compared. */
  public boolean isWhole() {
    return !isBlocked() && !missedAny && condition.isEmpty();
  }

  /** The first failures, at most 1,000, single entries behind what kept more from being read. */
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

  /** Whether there was nothing to compare, on either side; directories above may have been made. */
  public boolean foundNothing() {
    return directories.sum() + files.sum() + updated.sum() + replaced.sum() + deleted.sum() == 0
        && unchanged.sum() + skipped.sum() == 0;
  }

  long elapsedMillis() {
    return (System.nanoTime() - startNanos) / 1_000_000;
  }

  /** A message for the caller. */
  public LoadMetadataProgress.Builder toProto() {
    LoadMetadataProgress.Builder proto =
        LoadMetadataProgress.newBuilder()
            .setDirectories(directories.sum())
            .setFiles(files.sum())
            .setCreated(created.sum())
            .setUpdated(updated.sum())
            .setReplaced(replaced.sum())
            .setDeleted(deleted.sum())
            .setUnchanged(unchanged.sum())
            .setNotCompared(notCompared.sum())
            .setSkipped(skipped.sum())
            .setFailed(failed.sum())
            .setStoreListings(listings.sum())
            .setStoreLookups(lookups.sum())
            .setQueuedDirectories(queued.sum())
            .setCondition(condition)
            .setExpectedDirectories(expectedDirectories)
            .setExpectedFiles(expectedFiles)
            .setRetryReason(retryReason)
            .setTaskId(taskId)
            .setElapsedMillis(elapsedMillis())
            .putAllRequests(requests())
            .setPriceDollars(priceDollars());
    return proto.addAllFailures(failures());
  }
}
