package io.cadastre.server.cluster.backup;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Pruning;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestoreCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This cluster's backups where it keeps them: how old the newest one is, and which ones have to go.
 * The leader looks, on one thread; any may ask what it has seen.
 */
public final class BackupShelf {
  private static final Logger LOG = LoggerFactory.getLogger(BackupShelf.class);

  /** A leader looks more often than this. */
  private static final long LEADS_NANOS = TimeUnit.MINUTES.toNanos(5);

  /** A bucket charges for each listing, so a pass lists an eighth of the directories of chunks. */
  private static final int BUCKET_DIRECTORIES = 32;

  private final Repositories repositories;
  private final String groupId;
  private final long intervalMillis;
  private final Duration keep;
  private final BooleanSupplier leads;
  private final RestoreCheck check;
  private final Map<String, Long> confirmed = new HashMap<>();
  private volatile LongSupplier clock = System::currentTimeMillis;

  /** The cluster time of the newest confirmed backup; 0 if there is none, or its age is unknown. */
  private volatile long confirmedMillis;

  private volatile boolean datedAhead;
  private volatile long firstNanos;
  private volatile long lookedNanos;
  private volatile String failure = "";
  private volatile boolean failing;
  private volatile Optional<RestoreCheck.Problem> problem = Optional.empty();
  private volatile String checkFailure = "";

  /**
   * @param interval the newest backup is not to be older
   * @param keep older ones go
   * @param leads whether this master is the leader; what a former leader has seen is outdated
   */
  public BackupShelf(
      Repositories repositories,
      String groupId,
      Duration interval,
      Duration keep,
      BooleanSupplier leads) {
    this.repositories = repositories;
    this.groupId = groupId;
    this.intervalMillis = interval.toMillis();
    this.keep = keep;
    this.leads = leads;
    boolean isBucket = repositories.configured().uri().toLowerCase(Locale.ROOT).startsWith("s3");
    this.check = new RestoreCheck(groupId, isBucket ? BUCKET_DIRECTORIES : Integer.MAX_VALUE);
  }

  /**
   * Checks that the present state can be restored. A failed request only causes a warning.
   *
   * @param archivedIndex see {@link RestoreCheck#run}
   */
  void check(long archivedIndex) {
    String before = check.backupId();
    try {
      repositories.use(files -> {
        check.run(files, archivedIndex);
        return true;
      });
      checkFailure = "";
    } catch (MetadataException e) {
      checkFailure = e.getMessage();
    }
    if (!check.backupId().equals(before)) {
      // The cached backups may be gone.
      confirmed.clear();
    }
    if (!check.problem().equals(problem)) {
      check.problem().ifPresent(found -> LOG.warn("A new backup is due: {}", found.text()));
    }
    problem = check.problem();
  }

  /** Whether the last {@link #check} has found damage that only a new backup repairs. */
  boolean isDamaged() {
    return problem.isPresent();
  }

  /** On the leader: a warning about damage in the log, or else in the newest backup. */
  public List<String> damageWarnings(boolean isInLog) {
    return problem.stream()
        .filter(found -> found.isInLog() == isInLog && leads.getAsBoolean())
        .map(found -> found.text() + ". The present state cannot be restored until the next backup")
        .toList();
  }

  /** Keeps reporting the age of the backups, even if the repository cannot be read. */
  void watch(LongSupplier clusterMillis) {
    clock = clusterMillis;
    lookedNanos = System.nanoTime();
    if (firstNanos == 0) {
      firstNanos = lookedNanos;
    }
  }

  /**
   * Looks at what is there.
   *
   * @param clusterMillis the clock that measures ages until the next call
   * @throws MetadataException if it cannot be looked at
   */
  public Repository.Newest look(LongSupplier clusterMillis) {
    watch(clusterMillis);
    Repository.Newest newest =
        repositories.use(files -> new Repository(files, groupId).newest(confirmed));
    datedAhead = newest.confirmedMillis() > clock.getAsLong();
    long millis = datedAhead ? 0 : newest.confirmedMillis();
    if (millis > confirmedMillis) {
      failure = "";
    }
    confirmedMillis = millis;
    return newest;
  }

  /** Whether no confirmed backup is known to be younger than the interval. */
  boolean isDue() {
    return clock.getAsLong() - confirmedMillis >= intervalMillis;
  }

  /** Deletes old backups as `journal prune` does; those of this cluster only. */
  public void prune() {
    // One clock that is ahead must not expire backups.
    long nowMillis = Math.min(clock.getAsLong(), System.currentTimeMillis());
    Pruning old =
        repositories.use(files -> {
          Repository repository = new Repository(files, groupId);
          Pruning found = Pruning.of(repository, keep, nowMillis);
          found.run(repository);
          return found;
        });
    if (!old.isEmpty()) {
      LOG.info("Deleted {} old backups, {} bytes", old.backups().size(), old.bytes());
    }
  }

  /** Notes why the last backup did not come about. */
  public void failed(String why) {
    failure = why;
  }

  /** Records whether scheduled backups are failing at present. */
  void failing(boolean now) {
    failing = now;
  }

  private boolean isWatched() {
    return leads.getAsBoolean()
        && firstNanos != 0
        && System.nanoTime() - lookedNanos <= LEADS_NANOS;
  }

  /** Unix time of the newest confirmed backup; 0 if none is known, -1 unless this master leads. */
  public long confirmedSeconds() {
    return isWatched() ? confirmedMillis / 1_000 : -1;
  }

  /** On the leader: a warning while backups fail, long before the newest one is overdue. */
  public List<String> failureWarnings() {
    String reason =
        failure.isEmpty() ? "the last one was not confirmed; see the leader's log" : failure;
    String shown = failing ? reason : checkFailure;
    return shown.isEmpty() || !leads.getAsBoolean()
        ? List.of()
        : List.of(failing(repositories, shown));
  }

  static String failing(Repositories repositories, String reason) {
    return "Scheduled backups to " + repositories.configured().uri() + " are failing: " + reason;
  }

  /**
   * Seconds since the newest backup that a majority has confirmed, as of the last look; -1 if this
   * master does not lead, or knows no backup. If there is still none after a whole interval, the
   * seconds since the first look, so that an alert on the age fires.
   */
  public long ageSeconds() {
    long confirmed = confirmedMillis;
    long millis =
        confirmed == 0
            ? TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - firstNanos)
            : clock.getAsLong() - confirmed;
    if (!isWatched() || (confirmed == 0 && millis <= intervalMillis)) {
      return -1;
    }
    return Math.max(0, millis / 1_000);
  }

  /** For people, by name; empty if this master does not lead, or no backups are wanted. */
  public Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    if (repositories.configured().uri().isEmpty()) {
      facts.put("schedule", "off");
    } else if (isWatched()) {
      facts.put("repository", repositories.configured().uri());
      facts.put(
          "newest confirmed",
          confirmedMillis == 0 ? "none" : Instant.ofEpochMilli(confirmedMillis).toString());
    }
    return facts;
  }

  /** What an operator should know. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (isWatched() && datedAhead) {
      warnings.add(
          "The newest confirmed backup in "
              + repositories.configured().uri()
              + " has a date in the future, so its age is unknown, and a new backup is due");
    } else if (isWatched() && ageSeconds() * 1_000 > 2 * intervalMillis) {
      warnings.add(
          (confirmedMillis == 0
                  ? "There is no confirmed backup in " + repositories.configured().uri()
                  : "The newest confirmed backup in "
                      + repositories.configured().uri()
                      + " is "
                      + Duration.ofSeconds(ageSeconds()).toMinutes()
                      + " minutes old")
              + (failure.isEmpty() ? "" : ": " + failure));
    }
    return warnings;
  }
}
