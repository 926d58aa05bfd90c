package io.cadastre.server.cluster.backup;

import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.BackupStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.file.PrivateDirectory;
import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.backup.BackupWriter;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.record.proto.StateVerdict;
import io.cadastre.journal.snapshot.DirectoryTree;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.server.transaction.MetadataExceptions;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Backs up the state of this running master, one backup at a time. A backup uses the view
 * immediately after the next CheckState record. All other members hash that state, and the backup
 * finally waits for the majority's verdict. It reads and compresses on half of the cores.
 * Thread-safe.
 */
public final class MemberBackup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MemberBackup.class);

  /** If the record has not arrived by then, the caller that was to request it is gone. */
  private static final long RECORD_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** The wait for the verdict ends when no member has hashed anything for this long. */
  private static final long VERDICT_SECONDS = 120;

  private static final long VERDICT_LOOK_MILLIS = 500;
  private static final long STOP_SECONDS = 30;

  /**
   * The master that makes the backup.
   *
   * @param release the release of this program
   * @param groupId the Raft group, which names the backup's folder
   */
  public record Maker(String node, String release, String groupId) {}

  /** What a backup does in its repository before it writes. */
  private interface Preparation {
    void run() throws IOException;
  }

  private final Maker maker;
  private final Repositories repositories;
  private final RepositoryClaim claim;
  private final LongSupplier expectedRows;
  private final LongSupplier appliedTerm;
  private final LongUnaryOperator hashProgress;
  // Guarded by this.
  private BackupStatus status;
  private RepositoryFiles files;
  private Preparation preparation;
  private long waitingSince;
  private Thread thread;
  private CompletableFuture<StateVerdict> verdict = new CompletableFuture<>();
  private long verdictIndex;
  private volatile boolean closed;

  /**
   * @param expectedRows the estimated number of rows in the whole state
   * @param appliedTerm the term of the newest entry that this master has applied
   * @param hashProgress for a state index, a number that changes while any member hashes that state
   */
  public MemberBackup(
      Maker maker,
      Repositories repositories,
      RepositoryClaim claim,
      LongSupplier expectedRows,
      LongSupplier appliedTerm,
      LongUnaryOperator hashProgress) {
    this.maker = maker;
    this.repositories = repositories;
    this.claim = claim;
    this.expectedRows = expectedRows;
    this.appliedTerm = appliedTerm;
    this.hashProgress = hashProgress;
    this.status = BackupStatus.newBuilder().setNode(maker.node()).setState("NONE").build();
  }

  /**
   * Backs up the state after the next CheckState record. The caller must have that record
   * journaled.
   *
   * @param mayCreate whether a missing directory is created if its parent exists
   * @param initializes whether to start a new repository if the configured one is not the cluster's
   * @throws MetadataException BUSY if a backup is running; STORE_ROOT_CHANGED for another directory
   *     in place of the configured repository; INVALID_ARGUMENT or the store's error if the
   *     repository cannot be opened
   */
  public BackupStatus start(Repositories.Place repository, boolean mayCreate, boolean initializes) {
    RepositoryFiles opened = repositories.open(repository);
    boolean taken = false;
    try {
      Optional<Path> missing = mayCreate ? missingDirectory(repository.uri()) : Optional.empty();
      if (missing.isEmpty()) {
        // Not the root, where files of other programs may fail a listing.
        opened.list(maker.groupId());
      }
      boolean isConfigured = repositories.isConfigured(repository);
      if (isConfigured && !initializes) {
        claim.require(opened);
      }
      Preparation prepare =
          () -> {
            missing.ifPresent(this::create);
            if (isConfigured && initializes) {
              claim.initialize(opened);
            } else if (isConfigured) {
              // At the start, this master may not have applied the identity yet.
              claim.require(opened);
            }
          };
      taken = take(repository.uri(), opened, prepare);
    } catch (IOException e) {
      ErrorCode code =
          e.getCause() instanceof UfsException store
              ? store.kind().errorCode()
              : ErrorCode.NOT_FOUND;
      throw new MetadataException(
          code, maker.node() + " cannot open the repository: " + e.getMessage(), e);
    } finally {
      if (!taken) {
        opened.close();
      }
    }
    return status();
  }

  /** The repository, if it is a directory of this machine that can be created. */
  private static Optional<Path> missingDirectory(String uri) throws IOException {
    UfsLocation location = UfsLocation.parse(uri);
    if (!location.scheme().equals("file")) {
      return Optional.empty();
    }
    Path directory = Path.of(location.path());
    if (!Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    if (!Files.isDirectory(directory.getParent())) {
      throw new IOException(
          directory
              + " was not created, because its parent directory does not exist on that machine");
    }
    return Optional.of(directory);
  }

  private synchronized boolean take(
      String repository, RepositoryFiles opened, Preparation prepare) {
    boolean waits =
        status.getState().equals("WAITING") && System.nanoTime() - waitingSince < RECORD_NANOS;
    if (closed || waits || status.getState().equals("RUNNING")) {
      throw new MetadataException(ErrorCode.BUSY, maker.node() + " is already running a backup")
          .with("repository", status.getRepository());
    }
    if (files != null) {
      files.close();
    }
    files = opened;
    preparation = prepare;
    waitingSince = System.nanoTime();
    status =
        BackupStatus.newBuilder()
            .setNode(maker.node())
            .setState("WAITING")
            .setRepository(repository)
            .build();
    return true;
  }

  /** The status of the last backup. */
  public synchronized BackupStatus status() {
    return status;
  }

  /** Receives the view after each CheckState record. Called on the apply thread. */
  public synchronized void checked(AppliedView view) {
    if (!status.getState().equals("WAITING") || closed || !view.retain()) {
      return;
    }
    verdict = new CompletableFuture<>();
    verdictIndex = view.stateIndex();
    status =
        status.toBuilder()
            .setState("RUNNING")
            .setStateIndex(view.stateIndex())
            .setClusterMillis(view.clusterMillis())
            .build();
    Preparation prepare = preparation;
    thread = Threads.daemon(maker.node() + "-backup", () -> run(view, prepare));
    thread.start();
  }

  /** Receives the majority's verdict on a state. Called on the apply thread. */
  public synchronized void judged(StateVerdict said) {
    if (said.getIndex() == verdictIndex) {
      verdict.complete(said);
    }
  }

  private void run(AppliedView view, Preparation prepare) {
    BackupStatus ended;
    try (view) {
      requireApart(view);
      prepare.run();
      ended = done(write(view));
    } catch (IOException e) {
      ended =
          failed(
              new MetadataException(
                  ErrorCode.UNAVAILABLE, "The repository is not usable: " + IoErrors.text(e), e));
    } catch (InterruptedException e) {
      ended = failed(new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping"));
    } catch (RuntimeException | Error e) {
      LOG.warn("The backup to {} failed", status().getRepository(), e);
      ended = failed(MetadataExceptions.unwrap(e));
    }
    synchronized (this) {
      files.close();
      files = null;
      status = ended;
    }
  }

  private void create(Path directory) {
    try {
      PrivateDirectory.create(directory);
      DirectoryTree.sync(directory.getParent());
    } catch (IOException e) {
      throw new MetadataException(
          ErrorCode.STORE_REFUSED,
          maker.node() + " cannot create the repository: " + IoErrors.text(e),
          e);
    }
  }

  /** A repository inside a mount would be synced, listed and deleted with the mount's files. */
  private void requireApart(AppliedView view) {
    UfsLocation repository = repositories.canonical(status().getRepository());
    for (MountPoint mount : view.mounts().all()) {
      if (UfsLocation.parse(mount.storeUri()).intersects(repository)) {
        throw new MetadataException(
                ErrorCode.MOUNT_INTERSECTS,
                "The repository is inside a mounted store path, or contains one; choose another"
                    + " location")
            .with("repository", repository)
            .with("mount", mount.path());
      }
    }
  }

  private BackupWriter.Result write(AppliedView view) throws InterruptedException {
    Manifest.Source source =
        new Manifest.Source(
            maker.release(),
            maker.node(),
            view.clusterId(),
            view.groupId(),
            view.recoveryEpoch(),
            view.formatLevel(),
            view.term(),
            view.raftIndex(),
            view.stateIndex(),
            view.clusterMillis());
    RepositoryFiles repository;
    synchronized (this) {
      repository = repositories.rated(files);
    }
    return new BackupWriter(repository, source, this::report, hash -> confirmation(hash, source))
        .write(view, expectedRows.getAsLong(), view.clusterMillis(), Workers.halfOfTheCores());
  }

  /** Also ends the work when the master stops. */
  private synchronized void report(String activity, long rows, long expected) {
    if (closed) {
      throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
    }
    status = status.toBuilder().setRows(rows).setExpectedRows(expected).build();
  }

  /**
   * Returns the members that have the same state; empty if no majority confirms it.
   *
   * @throws MetadataException CORRUPT if a majority has a different state
   */
  private List<String> confirmation(StateHash hash, Manifest.Source source) {
    try {
      Optional<StateVerdict> said = verdict(source.term());
      long progress = -1;
      while (said.isEmpty() && appliedTerm.getAsLong() <= source.term()) {
        long before = progress;
        progress = hashProgress.applyAsLong(source.stateIndex());
        if (progress == before) {
          break;
        }
        said = verdict(source.term());
      }
      if (said.isEmpty() || said.get().getHash().isEmpty()) {
        return List.of();
      }
      if (!said.get().getHash().equals(hash.hash())) {
        throw new MetadataException(
            ErrorCode.CORRUPT,
            "The state of " + maker.node() + " differs from that of the majority");
      }
      return said.get().getEqualNodesList();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MetadataException(ErrorCode.UNAVAILABLE, "This master is stopping");
    }
  }

  /**
   * Waits for the verdict, but not beyond the term, because the next leader does not know of the
   * check.
   */
  private Optional<StateVerdict> verdict(long term) throws InterruptedException {
    CompletableFuture<StateVerdict> awaited;
    synchronized (this) {
      awaited = verdict;
    }
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(VERDICT_SECONDS);
    while (System.nanoTime() - end < 0) {
      boolean isLast = appliedTerm.getAsLong() > term;
      try {
        return Optional.of(awaited.get(isLast ? 0 : VERDICT_LOOK_MILLIS, TimeUnit.MILLISECONDS));
      } catch (TimeoutException e) {
        if (isLast) {
          return Optional.empty();
        }
      } catch (ExecutionException e) {
        throw new IllegalStateException("the state check failed unexpectedly", e);
      }
    }
    return Optional.empty();
  }

  private BackupStatus done(BackupWriter.Result result) {
    Manifest manifest = result.manifest();
    LOG.info("Backup {} was written to {}", manifest.id(), status().getRepository());
    return status().toBuilder()
        .setState("DONE")
        .setId(manifest.id())
        .setRows(manifest.hash().rows())
        .setExpectedRows(manifest.hash().rows())
        .setStateHash(manifest.hash().hash())
        .setBytes(manifest.bytes())
        .setChunks(Math.toIntExact(manifest.chunkCount()))
        .setNewChunks(result.newChunks())
        .setNewBytes(result.newBytes())
        .addAllConfirmedBy(manifest.confirmedBy())
        .build();
  }

  private BackupStatus failed(MetadataException failure) {
    return status().toBuilder().setState("FAILED").setError(ErrorInfos.toProto(failure)).build();
  }

  /** Releases the view. Call this before the store is closed. */
  @Override
  public void close() {
    Thread running;
    synchronized (this) {
      closed = true;
      running = thread;
    }
    if (running != null) {
      running.interrupt();
      try {
        running.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
