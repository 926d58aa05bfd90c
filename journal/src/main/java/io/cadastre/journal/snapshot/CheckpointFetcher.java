package io.cadastre.journal.snapshot;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a checkpoint from any member that can serve one, and prepares it to replace the inode
 * store. It retries until it succeeds. After an interrupted transfer, it retries the same source
 * for a while and then tries another. A source that has sent damaged or foreign files is excluded
 * for some time. Downloaded data is kept, even across a restart.
 *
 * <p>One thread calls {@link #fetch}, which downloads several files at a time. Any thread may read
 * the progress.
 *
 * <p>Files are stored under their SHA-256, so it fetches only those that this member lacks. Two
 * members never write identical files, so that helps most when the same member serves again.
 */
public final class CheckpointFetcher {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointFetcher.class);

  /** Files that are downloaded concurrently, each with one part in flight. */
  public static final int PARALLEL_FILES = 4;

  /**
   * How long a fetch waits.
   *
   * @param retry the pause before the next request to any lender
   * @param resume how long to wait for a lender whose transfer was interrupted, because the files
   *     of another lender are never the same
   * @param exclusion how long a lender is excluded after it has sent damaged files
   * @param noProgress how long a lender may prepare its checkpoint without any progress
   */
  public record Timeouts(Duration retry, Duration resume, Duration exclusion, Duration noProgress) {
    public static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(1), Duration.ofSeconds(20), Duration.ofMinutes(10));

    public Timeouts(Duration retry, Duration resume, Duration exclusion) {
      this(retry, resume, exclusion, Duration.ofMinutes(5));
    }
  }

  /**
   * The progress of a fetch.
   *
   * @param node the source; empty until there is one
   * @param index the last log entry that the checkpoint includes
   * @param come the bytes that were downloaded
   * @param linked the bytes that were already present
   * @param problem why the fetch is stalled; empty if it is not
   */
  public record Progress(
      String node, long index, long bytes, long come, long linked, String problem) {
    static final Progress NONE = new Progress("", -1, 0, 0, 0, "");

    public int percent() {
      return bytes == 0 ? 0 : (int) (100 * (come + linked) / bytes);
    }
  }

  /** Thrown when the checkpoint that is being fetched ends before the leader's log. */
  private static final class Outrun extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final CheckpointFiles files;
  private final IncomingCheckpoint incoming;
  private final Supplier<List<CheckpointLender>> lenders;
  private final LongSupplier leastIndex;
  private final Timeouts timeouts;
  private final Map<String, Long> leftOutUntil = new HashMap<>();
  private final Map<String, String> refusals = new ConcurrentSkipListMap<>();
  private volatile long cameNanos;
  private volatile String activity = "";
  private volatile Progress progress = Progress.NONE;

  /**
   * @param files assembles the downloaded files
   * @param lenders the other members, the most suitable first
   * @param leastIndex the entry that a useful checkpoint must include: the first of the leader's
   *     log, or the last of this member's. It may grow during a fetch
   */
  public CheckpointFetcher(
      CheckpointFiles files,
      Supplier<List<CheckpointLender>> lenders,
      LongSupplier leastIndex,
      Timeouts timeouts) {
    this.files = files;
    this.incoming = files.incoming();
    this.lenders = lenders;
    this.leastIndex = leastIndex;
    this.timeouts = timeouts;
  }

  public Progress progress() {
    return progress;
  }

  /** What the fetch is waiting for, with a percentage; empty while it downloads. */
  public String activity() {
    return activity;
  }

  /** Why each member has failed to serve a checkpoint, by name; empty while one is serving. */
  public Map<String, String> refusals() {
    return progress.node().isEmpty() ? new TreeMap<>(refusals) : Map.of();
  }

  /** Returns when a complete checkpoint is in the directory, ready to replace the inode store. */
  public CheckpointManifest fetch() throws InterruptedException {
    String first = lastLender();
    while (true) {
      for (CheckpointLender lender : inOrder(first)) {
        Optional<CheckpointManifest> done = tryFrom(lender);
        if (done.isPresent()) {
          return done.get();
        }
      }
      first = "";
      TimeUnit.MILLISECONDS.sleep(timeouts.retry().toMillis());
    }
  }

  /** The source of a partial download. The files of other members are never the same. */
  private String lastLender() {
    try {
      return IncomingCheckpoint.read(incoming.manifest()).map(CheckpointManifest::node).orElse("");
    } catch (IOException | MetadataException e) {
      LOG.warn("Cannot read the saved state of an earlier snapshot transfer", e);
      return "";
    }
  }

  private List<CheckpointLender> inOrder(String first) {
    long now = System.nanoTime();
    leftOutUntil.values().removeIf(until -> now - until >= 0);
    return lenders.get().stream()
        .filter(lender -> !leftOutUntil.containsKey(lender.node()))
        .sorted((a, b) -> Boolean.compare(b.node().equals(first), a.node().equals(first)))
        .toList();
  }

  private Optional<CheckpointManifest> tryFrom(CheckpointLender lender)
      throws InterruptedException {
    cameNanos = System.nanoTime() - timeouts.resume().toNanos();
    while (true) {
      try {
        return Optional.of(from(lender));
      } catch (Outrun e) {
        LOG.info(
            "The log has been purged past the checkpoint from {}; fetching a newer one",
            lender.node());
      } catch (MetadataException e) {
        boolean repeated = e.getMessage().equals(refusals.put(lender.node(), e.getMessage()));
        if (isBad(e)) {
          LOG.error(
              "Not requesting a checkpoint from {} again for {}",
              lender.node(),
              timeouts.exclusion(),
              e);
          leftOutUntil.put(lender.node(), System.nanoTime() + timeouts.exclusion().toNanos());
          return stopped("");
        }
        if (!repeated) {
          LOG.info("No checkpoint from {}: {}", lender.node(), e.getMessage());
        }
        if (System.nanoTime() - cameNanos >= timeouts.resume().toNanos()) {
          return stopped("");
        }
      } catch (IOException e) {
        LOG.error("Cannot write the checkpoint to {}", incoming.path(), e);
        stopped(e.getMessage());
        TimeUnit.MILLISECONDS.sleep(timeouts.resume().toMillis());
      }
      TimeUnit.MILLISECONDS.sleep(timeouts.retry().toMillis());
    }
  }

  private Optional<CheckpointManifest> stopped(String why) {
    progress = new Progress("", -1, 0, 0, 0, why);
    return Optional.empty();
  }

  private static boolean isBad(MetadataException failure) {
    return failure.code() == ErrorCode.CORRUPT || failure.code() == ErrorCode.INVALID_ARGUMENT;
  }

  private CheckpointManifest from(CheckpointLender lender)
      throws InterruptedException, IOException {
    CheckpointManifest manifest = borrow(lender);
    files.begin(manifest);
    long linked = files.held();
    progress = new Progress(lender.node(), manifest.index(), manifest.bytes(), 0, linked, "");
    LOG.info(
        "Fetching checkpoint {} at index {} from {}: {} bytes, of which {} are already present",
        manifest.id(),
        manifest.index(),
        lender.node(),
        manifest.bytes(),
        linked);
    // Files with the same content are one download.
    Map<String, CheckpointManifest.File> distinct = new LinkedHashMap<>();
    manifest.files().forEach(file -> distinct.putIfAbsent(file.sha256(), file));
    Workers.forEach(
        "checkpoint-fetch",
        PARALLEL_FILES,
        distinct.values(),
        file -> download(lender, manifest, file));
    AtomicLong checked = new AtomicLong();
    try {
      files.finish(bytes ->
          activity =
              "checking the files: "
                  + 100 * checked.addAndGet(bytes) / Math.max(1, manifest.bytes())
                  + " %");
    } finally {
      activity = "";
    }
    lender.giveBack(manifest.id());
    LOG.info(
        "Fetched checkpoint {} at index {}: {} bytes received from {}, {} already present",
        manifest.id(),
        manifest.index(),
        progress.come(),
        lender.node(),
        linked);
    return manifest;
  }

  private void download(
      CheckpointLender lender, CheckpointManifest manifest, CheckpointManifest.File file)
      throws IOException, InterruptedException {
    while (!files.isWhole(file)) {
      if (Thread.interrupted()) {
        throw new InterruptedException("the download has failed or was cancelled");
      }
      if (leastIndex.getAsLong() > manifest.index()) {
        throw new Outrun();
      }
      received(files.fetchPart(lender, file));
    }
  }

  private synchronized void received(long bytes) {
    cameNanos = System.nanoTime();
    Progress before = progress;
    progress =
        new Progress(
            before.node(),
            before.index(),
            before.bytes(),
            before.come() + bytes,
            before.linked(),
            "");
  }

  /** Waits as long as the lender makes progress. */
  private CheckpointManifest borrow(CheckpointLender lender) throws InterruptedException {
    long advancedNanos = System.nanoTime();
    int percent = 0;
    try {
      while (System.nanoTime() - advancedNanos < timeouts.noProgress().toNanos()) {
        Optional<CheckpointManifest> borrowed = lender.borrow(leastIndex.getAsLong());
        refusals.clear();
        if (borrowed.isPresent()) {
          return borrowed.get();
        }
        int prepared = lender.preparedPercent();
        if (prepared != percent) {
          percent = prepared;
          advancedNanos = System.nanoTime();
          activity = lender.node() + " is hashing its files: " + percent + " %";
        }
        TimeUnit.MILLISECONDS.sleep(Math.min(500, timeouts.retry().toMillis()));
      }
    } finally {
      activity = "";
    }
    throw new MetadataException(
        ErrorCode.DEADLINE_EXCEEDED,
        "The member has made no progress with its checkpoint for "
            + timeouts.noProgress().toSeconds()
            + " s");
  }
}
