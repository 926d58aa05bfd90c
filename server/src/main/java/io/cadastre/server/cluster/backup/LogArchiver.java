package io.cadastre.server.cluster.backup;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.Json;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.core.thread.Threads;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.backup.Era;
import io.cadastre.journal.backup.LogArchive;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.LogRun;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.snapshot.Workers;
import io.cadastre.server.transaction.LeaderTask;
import io.cadastre.server.transaction.Leadership;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the entries that the leader has applied to the log archive, so that any point in time can
 * be restored. The archiver reads its position from the repository, so a new leader resumes the
 * work. The other masters read that position periodically, because they too keep their log entries
 * until those are archived.
 *
 * <p>Applied entries never change, so it does no harm if two leaders write the same ones.
 */
public final class LogArchiver implements LeaderTask, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogArchiver.class);
  private static final long FILE_BYTES = 4 << 20;
  private static final long WATCH_SECONDS = 30;
  private static final long OFF_MILLIS = 60_000;

  /**
   * After this pause, which is every second round, an idle cluster records that the archive is
   * complete.
   */
  private static final long QUIET_MILLIS = 7_500;

  /** Within this time, an entry is applied or its leader steps down. */
  private static final long SETTLED_MILLIS = 15_000;

  private static final long LATE_SECONDS = 60;

  private static final long BACKLOG_SAMPLE_MILLIS = 500;

  /** With a longer interval, a high backlog starts a round within this time. */
  private static final long MAX_PAUSE_MILLIS = 5_000;

  /** The entries of one file, and the cluster time of the last one. */
  private record Batch(List<ArchivedEntry> entries, long first, long millis, Era era) {}

  private final Repositories repositories;
  private final RepositoryClaim claim;
  private final String groupId;
  private final JournalMember journal;
  private final long intervalMillis;
  private final ScheduledExecutorService watch;
  // Used by the leader task's thread; only one runs at a time.
  private Leadership term;
  private String repositoryId = "";
  private long next;
  private long lastMillis;
  private long dueNanos;

  /**
   * Whether the file before {@link #next} was written in this term, with no failure since. Only
   * then are files written concurrently, so that few files ever follow a hole.
   */
  private boolean steady;

  private final ArchivePressure pressure = new ArchivePressure();
  private volatile long archivedIndex = -1;
  private volatile long gaps;
  private volatile long completeMillis;
  private volatile String failure = "";
  private volatile boolean otherHistory;

  /**
   * @param interval 0 for no archive
   */
  public LogArchiver(
      Repositories repositories,
      RepositoryClaim claim,
      String groupId,
      JournalMember journal,
      Duration interval) {
    this.repositories = repositories;
    this.claim = claim;
    this.groupId = groupId;
    this.journal = journal;
    this.intervalMillis = repositories.configured().uri().isEmpty() ? 0 : interval.toMillis();
    this.watch =
        // A slow repository must not delay the samples of the backlog.
        Threads.scheduler(2, Threads.named("archive-watch"));
    if (isOn()) {
      watch.scheduleWithFixedDelay(this::look, 1, WATCH_SECONDS, TimeUnit.SECONDS);
      watch.scheduleWithFixedDelay(
          this::sampleBacklog, BACKLOG_SAMPLE_MILLIS, BACKLOG_SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  /** Whether archiving is enabled. */
  public boolean isOn() {
    return intervalMillis > 0;
  }

  /** The time between two rounds; 0 without an archive. */
  public double intervalSeconds() {
    return intervalMillis / 1_000.0;
  }

  @Override
  public String name() {
    return "archive";
  }

  private void sampleBacklog() {
    boolean leads = journal.leadingTerm() > 0;
    pressure.backlog(leads && journal.isArchiveBacklogHigh());
    if (!leads) {
      pressure.ended();
    }
  }

  /** Whether loads should slow down, so that the archive gets no gap. Does not block. */
  public boolean isFarBehind() {
    return pressure.shouldLoadsWait(System.nanoTime());
  }

  private void look() {
    if (journal.leadingTerm() > 0) {
      return;
    }
    completeMillis = 0;
    archivedIndex = -1;
    try {
      if (!isSuspended()) {
        repositories
            .use(files -> {
              claim.require(files);
              return archive(files).resumePoint(journal.logStartIndex());
            })
            .ifPresent(run -> journal.archived(run.end()));
      }
    } catch (RuntimeException e) {
      LOG.debug("Cannot inspect the log archive", e);
    }
  }

  /** While this cluster may not write to the repository, its log does not wait for the archive. */
  private boolean isSuspended() {
    long applied = journal.appliedRaftIndex();
    if (claim.mayWrite()) {
      return false;
    }
    journal.archived(applied);
    return true;
  }

  private LogArchive archive(RepositoryFiles files) {
    return new LogArchive(files, groupId + "/");
  }

  @Override
  public synchronized long runOnce(Leadership leadership) throws InterruptedException {
    if (!isOn()) {
      return OFF_MILLIS;
    }
    long now = System.nanoTime();
    boolean isDue = dueNanos - now <= TimeUnit.MILLISECONDS.toNanos(MAX_PAUSE_MILLIS);
    if (leadership == term && !isDue && !pressure.isBacklogHigh()) {
      return MAX_PAUSE_MILLIS;
    }
    dueNanos = now + TimeUnit.MILLISECONDS.toNanos(intervalMillis);
    return Math.min(MAX_PAUSE_MILLIS, round(leadership));
  }

  /** Returns the milliseconds until the next round. */
  private long round(Leadership leadership) throws InterruptedException {
    long beganNanos = System.nanoTime();
    pressure.began(beganNanos);
    try {
      if (isSuspended()) {
        pressure.ended();
        return intervalMillis;
      }
      if (completeMillis == 0) {
        completeMillis = System.currentTimeMillis();
      }
      String id = claim.identify(leadership);
      if (leadership != term || !id.equals(repositoryId)) {
        begin(leadership);
        term = leadership;
        repositoryId = id;
      }
      long settled = leadership.clock().millis() - SETTLED_MILLIS;
      // Entries that are applied during this round wait for the next one. Otherwise steady writes
      // would produce a file for each round trip to the store.
      long roundMillis = System.currentTimeMillis();
      long end = journal.appliedRaftIndex();
      while (next <= end && repositories.use(files -> write(archive(files)))) {
        pressure.advanced(System.nanoTime());
        if (Thread.interrupted() || leadership.isClosed()) {
          throw new InterruptedException("the leader's term has ended");
        }
      }
      if (settled - lastMillis >= QUIET_MILLIS
          && journal.appliedRaftIndex() == next - 1
          && leadership.mayServe()) {
        repositories.use(
            files -> archive(files).write(List.of(), next, settled, Era.ofIndex(eras(), next - 1)));
        lastMillis = settled;
      }
      completeMillis = roundMillis;
      pressure.ended();
      otherHistory = false;
      failure = "";
      return Math.max(
          0, intervalMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
    } catch (MetadataException e) {
      if (!e.getMessage().equals(failure)) {
        LOG.warn("Cannot archive the log: {}", e.getMessage());
      }
      failure = e.getMessage();
      otherHistory = e.code() == ErrorCode.CORRUPT;
      return intervalMillis;
    }
  }

  /** Resumes at the end of the archive. */
  private void begin(Leadership leadership) {
    archivedIndex = -1;
    repositories.use(files -> {
      Optional<LogFile> newest = archive(files).newest();
      if (newest.isPresent()) {
        requireSameHistory(files, newest.get().last(), leadership);
      }
      Optional<LogRun> resumed = archive(files).resumePoint(journal.logStartIndex());
      next = resumed.map(LogRun::end).orElse(-1L) + 1;
      lastMillis = resumed.map(LogRun::millis).orElse(0L);
      steady = false;
      archivedIndex = next - 1;
      if (newest.isPresent()) {
        journal.archived(next - 1);
      }
      return next;
    });
  }

  /**
   * Refuses to continue an archive that has entries which this leader does not have. Within a term
   * the leader's log only grows, so one check for each term is enough.
   *
   * @param end the last index in the archive
   */
  private void requireSameHistory(RepositoryFiles files, long end, Leadership leadership)
      throws IOException {
    if (end <= journal.appliedRaftIndex() && !endsWithAnotherEntry(archive(files))) {
      return;
    }
    if (!leadership.mayServe()) {
      throw new MetadataException(ErrorCode.NOT_LEADER, "A later leader may have archived entries");
    }
    throw new MetadataException(
        ErrorCode.CORRUPT,
        "The archive in "
            + files.place(groupId + "/log")
            + " belongs to another history: this cluster does not have its entry "
            + end
            + ". Move that folder out of the repository and keep it; see \"Conflicting histories\""
            + " in docs/operating/recovery.md");
  }

  /** False if the two cannot be compared: no restore crosses a damaged file or a gap. */
  private boolean endsWithAnotherEntry(LogArchive archive) throws IOException {
    Optional<ArchivedEntry> last;
    try {
      last = archive.lastEntry();
    } catch (MetadataException e) {
      if (e.code() != ErrorCode.CORRUPT) {
        throw e;
      }
      LOG.warn("Continuing the archive after a damaged file: {}", e.getMessage());
      return false;
    }
    return last.isPresent()
        && journal.applied(last.get().getIndex(), 1).stream()
            .anyMatch(own -> own.getTerm() != last.get().getTerm());
  }

  private long raftIndex(long stateIndex) {
    ApplyEngine.Published now = journal.engine().published();
    return stateIndex - now.stateIndex() + now.raftIndex();
  }

  /** Writes one or several files; returns false if no entries remain. */
  private boolean write(LogArchive archive) throws IOException {
    List<Batch> batches = read(steady ? LogArchive.PARALLEL_FILES : 1);
    if (batches.isEmpty()) {
      long start = journal.logStartIndex();
      if (start <= next) {
        return false;
      }
      steady = false;
      skipTo(start);
      return true;
    }
    steady = false;
    try {
      Workers.forEach(
          "archive",
          batches.size(),
          batches,
          batch -> archive.write(batch.entries(), batch.first(), batch.millis(), batch.era()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while archiving the log");
    }
    steady = true;
    Batch last = batches.get(batches.size() - 1);
    next = last.first() + last.entries().size();
    lastMillis = last.millis();
    archivedIndex = next - 1;
    journal.archived(next - 1);
    return true;
  }

  /** The next files. Entries that are applied meanwhile do not get a small file of their own. */
  private List<Batch> read(int maxFiles) throws IOException {
    List<Batch> batches = new ArrayList<>();
    long end = journal.appliedRaftIndex();
    long first = next;
    long millis = lastMillis;
    List<Era> eras = eras();
    while (batches.size() < maxFiles && first <= end) {
      List<ArchivedEntry> entries = journal.applied(first, FILE_BYTES);
      if (entries.isEmpty()) {
        break;
      }
      Era era = Era.ofIndex(eras, first);
      entries =
          entries.stream().takeWhile(e -> Era.ofIndex(eras, e.getIndex()).equals(era)).toList();
      // Within an era, cluster time never decreases.
      millis = Math.max(era.first() == first ? era.millis() : millis, newestMillis(entries));
      batches.add(new Batch(entries, first, millis, era));
      first += entries.size();
    }
    return batches;
  }

  /** The eras after the first. Repairs in an earlier epoch are not part of this log. */
  private List<Era> eras() {
    return journal.engine().timeRepairs().all().stream()
        .map(repair -> new Era(raftIndex(repair.getStateIndex()), repair.getMillis()))
        .filter(era -> era.isAfter(Era.FIRST))
        .toList();
  }

  /** 0 if none of the entries has a cluster time. */
  private static long newestMillis(List<ArchivedEntry> entries) throws IOException {
    long millis = 0;
    for (int i = entries.size() - 1; i >= 0 && millis == 0; i--) {
      millis = LogArchive.millis(entries.get(i));
    }
    return millis;
  }

  /** Skips entries that the log no longer has. */
  private void skipTo(long start) {
    archivedIndex = start - 1;
    if (next > 0) {
      gaps++;
      LOG.warn(
          "The archived log has a gap after {}: entries {} to {} were purged before they were archived",
          Json.utc(lastMillis),
          next,
          start - 1);
    }
    Era era = Era.ofIndex(eras(), start);
    if (era.first() >= next) {
      lastMillis = era.millis();
    }
    next = start;
  }

  /**
   * The Raft index up to which this leader has archived or skipped the log; -1 if it is unknown.
   */
  long archivedIndex() {
    return archivedIndex;
  }

  /** The number of gaps that this master has left in the archive. */
  public long gaps() {
    return gaps;
  }

  /** Seconds since the archive last had all applied entries; 0 if this master does not lead. */
  public long lagSeconds() {
    long complete = completeMillis;
    return complete == 0 || journal.leadingTerm() == 0
        ? 0
        : Math.max(0, System.currentTimeMillis() - complete) / 1_000;
  }

  /** Between two rounds, the lag of a healthy archive reaches the interval. */
  boolean isLate(long lagSeconds) {
    return lagSeconds > intervalMillis / 1_000 + LATE_SECONDS;
  }

  /** Warnings for operators. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (isLate(lagSeconds())) {
      warnings.add("The log of the last " + lagSeconds() + " s is not archived: " + failure);
    } else if (otherHistory && journal.leadingTerm() > 0) {
      warnings.add(failure);
    }
    return warnings;
  }

  @Override
  public void close() {
    watch.shutdownNow();
  }
}
