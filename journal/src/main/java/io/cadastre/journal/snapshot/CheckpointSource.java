package io.cadastre.journal.snapshot;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreException;
import io.cadastre.journal.store.StoreSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates checkpoints of this member's inode store with hard links, and serves them to members that
 * are too far behind to catch up from the log. A dedicated thread creates one checkpoint at a time,
 * because RocksDB may wait long for a flush.
 *
 * <p>A member holds a checkpoint as a loan, which ends when the member returns it or stops reading.
 * A checkpoint retains files that the store has deleted, so the number of loans is limited.
 * Thread-safe.
 */
public final class CheckpointSource implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointSource.class);
  private static final StoreSettings SMALL = new StoreSettings(1 << 20, 1 << 20, 1 << 20);
  private static final int ATTEMPTS = 3;
  private static final long SWEEP_SECONDS = 5;

  /** A member that is still waiting repeats its request about once a second. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long STOP_SECONDS = 60;

  /** The longest part of a file that is read at a time. */
  public static final int MAX_PART_BYTES = 1 << 20;

  /** The parts of the Raft log that a checkpoint needs. */
  public interface Log {
    /** The index of the first entry that the log still has. */
    long startIndex();

    /**
     * Writes a log file that begins with this entry and contains no other.
     *
     * @return false if the log no longer has the entry
     */
    boolean copyEntry(long index, Path file) throws IOException;
  }

  /**
   * The limits of loans.
   *
   * @param life a loan expires after this time without a read
   * @param borrowers the maximum number of members that are served concurrently
   */
  public record Settings(Duration life, int borrowers) {}

  private static final class Lent {
    final Path directory;
    final CheckpointManifest manifest;
    final Set<String> borrowers = new HashSet<>();
    boolean wasLent;
    long usedNanos = System.nanoTime();

    Lent(Path directory, CheckpointManifest manifest) {
      this.directory = directory;
      this.manifest = manifest;
    }
  }

  private final Path directory;
  private final String node;
  private final RocksInodeStore store;
  private final Log log;
  private final Settings settings;
  private final ScheduledExecutorService maker;
  private final Map<String, Lent> lent = new HashMap<>();
  // The time of the last request of each member that waits for a checkpoint.
  private final Map<String, Long> waiting = new HashMap<>();
  private final FileHashes hashes = new FileHashes();
  private boolean making;
  private MetadataException failure;

  /**
   * Deletes the checkpoints that an earlier run has left.
   *
   * @param directory used only for checkpoints, and in the same file system as the store
   * @param node the name of this member
   */
  public CheckpointSource(
      Path directory, String node, RocksInodeStore store, Log log, Settings settings) {
    this.directory = directory;
    this.node = node;
    this.store = store;
    this.log = log;
    this.settings = settings;
    try {
      DirectoryTree.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot delete old checkpoints in " + directory, e);
    }
    ScheduledThreadPoolExecutor executor =
        Threads.scheduler(1, Threads.named(node + "-checkpoints"));
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    maker = executor;
    maker.scheduleWithFixedDelay(this::sweep, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Starts a loan of a checkpoint that includes the entry `leastIndex`. Reuses an existing
   * checkpoint if possible.
   *
   * @return empty while a checkpoint is being created; the caller must repeat the request
   * @throws MetadataException BUSY if the maximum number of members is being served; UNAVAILABLE if
   *     this member has not applied that entry, or could not create a checkpoint
   */
  public synchronized Optional<CheckpointManifest> borrow(String borrower, long leastIndex) {
    long now = System.nanoTime();
    waiting.values().removeIf(asked -> now - asked > PATIENCE_NANOS);
    Set<String> served = borrowers();
    if (!served.contains(borrower) && served.size() >= settings.borrowers()) {
      throw new MetadataException(
              ErrorCode.BUSY,
              "This master is already serving the maximum number of snapshot transfers")
          .with("node", node)
          .with("borrowers", settings.borrowers());
    }
    for (Lent candidate : lent.values()) {
      // The borrower continues from the log, which must still have the entries after the
      // checkpoint.
      if (candidate.manifest.index() >= Math.max(leastIndex, log.startIndex())) {
        waiting.remove(borrower);
        candidate.borrowers.add(borrower);
        candidate.wasLent = true;
        candidate.usedNanos = now;
        return Optional.of(candidate.manifest);
      }
    }
    if (failure != null) {
      MetadataException told = failure;
      failure = null;
      waiting.remove(borrower);
      throw told;
    }
    waiting.put(borrower, now);
    if (!making) {
      making = true;
      maker.execute(() -> make(leastIndex));
    }
    return Optional.empty();
  }

  /** The percentage of the new checkpoint that has been hashed; 0 if none is being created. */
  public int preparedPercent() {
    return hashes.percent();
  }

  private Set<String> borrowers() {
    Set<String> all = new HashSet<>(waiting.keySet());
    lent.values().forEach(one -> all.addAll(one.borrowers));
    return all;
  }

  private void make(long leastIndex) {
    Lent made = null;
    MetadataException failed = null;
    try {
      made = madeNow(leastIndex);
    } catch (MetadataException e) {
      failed = e;
    } catch (InterruptedException | CancellationException e) {
      failed = new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping", e);
    } catch (IOException | RuntimeException e) {
      LOG.warn("Cannot create a checkpoint", e);
      failed =
          new MetadataException(
                  ErrorCode.UNAVAILABLE, "Cannot create a checkpoint: " + e.getMessage(), e)
              .with("node", node);
    }
    synchronized (this) {
      making = false;
      failure = failed;
      if (made != null) {
        lent.put(made.manifest.id(), made);
      }
    }
  }

  private Lent madeNow(long leastIndex) throws IOException, InterruptedException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      long start = System.nanoTime();
      String id = UUID.randomUUID().toString();
      Path target = directory.resolve(id);
      Files.createDirectories(directory);
      boolean whole = false;
      try {
        store.checkpoint(target);
        StorePosition position;
        try (RocksInodeStore copy = RocksInodeStore.openReadOnly(target, SMALL)) {
          position = StorePosition.of(copy);
        }
        requireUsable(position, leastIndex);
        // Meanwhile, the log may have been purged up to the store's newer position.
        if (log.copyEntry(position.index(), target.resolve(CheckpointManifest.LAST_ENTRY))) {
          CheckpointManifest manifest = manifest(id, position, target);
          LOG.info(
              "Created checkpoint {} at index {}: {} files, {} bytes, {} ms",
              id,
              position.index(),
              manifest.files().size(),
              manifest.bytes(),
              (System.nanoTime() - start) / 1_000_000);
          whole = true;
          return new Lent(target, manifest);
        }
      } finally {
        if (!whole) {
          DirectoryTree.delete(target);
        }
      }
    }
    throw new MetadataException(
            ErrorCode.UNAVAILABLE, "The log was purged faster than a checkpoint could be created")
        .with("node", node);
  }

  private void requireUsable(StorePosition position, long leastIndex) {
    if (position.index() < leastIndex) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE, "This master has not applied the requested index yet")
          .with("node", node)
          .with("applied", position.index())
          .with("wanted", leastIndex);
    }
    if (position.configuration() == null) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "This master's inode store does not record the cluster membership yet; it will after"
                  + " the next leader election")
          .with("node", node);
    }
  }

  private CheckpointManifest manifest(String id, StorePosition position, Path target)
      throws IOException, InterruptedException {
    return new CheckpointManifest(
        position.groupId(),
        id,
        node,
        position.term(),
        position.index(),
        position.formatLevel(),
        position.epoch(),
        hashes.of(target));
  }

  /**
   * Reads a part of a file.
   *
   * @return fewer bytes than requested at the end of the file
   * @throws MetadataException NOT_FOUND if the checkpoint is no longer served; INVALID_ARGUMENT
   */
  public byte[] read(String checkpoint, String name, long offset, int length) {
    Lent one = lent(checkpoint);
    CheckpointManifest.File file =
        one.manifest.files().stream()
            .filter(known -> known.name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                MetadataException.invalid("file", "the checkpoint has no file '" + name + "'"));
    if (offset < 0 || offset > file.bytes() || length < 1 || length > MAX_PART_BYTES) {
      throw MetadataException.invalid(
          "offset", "expected 0 to " + file.bytes() + ", and a length up to " + MAX_PART_BYTES);
    }
    byte[] part = new byte[(int) Math.min(length, file.bytes() - offset)];
    try (RandomAccessFile in = new RandomAccessFile(one.directory.resolve(name).toFile(), "r")) {
      in.seek(offset);
      in.readFully(part);
      return part;
    } catch (IOException e) {
      throw new MetadataException(
              ErrorCode.UNAVAILABLE,
              "A file of the checkpoint cannot be read: " + e.getMessage(),
              e)
          .with("node", node)
          .with("file", name);
    }
  }

  private synchronized Lent lent(String checkpoint) {
    Lent one = lent.get(checkpoint);
    if (one == null) {
      throw new MetadataException(ErrorCode.NOT_FOUND, "This checkpoint is no longer available")
          .with("node", node)
          .with("checkpoint", checkpoint);
    }
    one.usedNanos = System.nanoTime();
    return one;
  }

  /** Ends a loan. */
  public synchronized void giveBack(String checkpoint, String borrower) {
    Lent one = lent.get(checkpoint);
    if (one != null && one.borrowers.remove(borrower) && one.borrowers.isEmpty()) {
      maker.execute(this::sweep);
    }
  }

  /** The number of members that are being served. */
  public synchronized int lentTo() {
    return borrowers().size();
  }

  private void sweep() {
    List<Lent> ended = new ArrayList<>();
    synchronized (this) {
      long now = System.nanoTime();
      for (Lent one : List.copyOf(lent.values())) {
        long idle = now - one.usedNanos;
        // A new checkpoint is kept until the member that requested it has had time to return.
        boolean returned = one.borrowers.isEmpty() && idle > (one.wasLent ? 0 : PATIENCE_NANOS);
        if (returned || idle > settings.life().toNanos()) {
          lent.remove(one.manifest.id());
          ended.add(one);
        }
      }
    }
    for (Lent one : ended) {
      try {
        DirectoryTree.delete(one.directory);
      } catch (IOException e) {
        LOG.warn(
            "Cannot delete checkpoint {}; it will be deleted at the next start", one.directory, e);
      }
    }
  }

  /**
   * Stops serving. Waits for a checkpoint that is being created, because the store must stay open
   * until then.
   */
  @Override
  public void close() {
    hashes.cancel();
    maker.shutdown();
    try {
      if (!maker.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
        throw new StoreException(
            "A checkpoint is still being created, so the inode store cannot be closed");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
