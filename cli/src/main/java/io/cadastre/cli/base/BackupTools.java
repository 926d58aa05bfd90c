package io.cadastre.cli.base;

import io.cadastre.core.json.Json;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.repository.ObjectLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Backups in repositories, as the commands need them. Failures are MetadataExceptions or
 * CliFailures with words for the user. Long work tells how far it is.
 */
public interface BackupTools {
  /**
   * A repository.
   *
   * @param uri of a store, or a directory of this machine
   * @param options of the store, as of a mount
   * @param plugins where the kinds of store are installed
   * @param asOfMillis hides the files that were written later
   */
  record Place(String uri, Map<String, String> options, Path plugins, OptionalLong asOfMillis) {
    /** As a command names it. */
    public List<String> words() {
      List<String> words = new ArrayList<>(List.of(uri));
      options.forEach((name, value) -> words.addAll(List.of("--option", name + "=" + value)));
      asOfMillis.ifPresent(millis -> words.addAll(List.of("--as-of", Json.utc(millis))));
      return words;
    }
  }

  /**
   * What was found or done.
   *
   * @param lines for people
   * @param json the same for programs
   */
  record Report(List<String> lines, Json json) {}

  /**
   * A backup in a listing.
   *
   * @param cells in the order of {@link #COLUMNS}
   * @param problem why it cannot be restored; empty if nothing is known to be wrong
   * @param unreadable whether the problem is a failed request, which says nothing about the backup
   */
  record Listed(List<String> cells, String problem, boolean unreadable, Json json) {}

  /** Of a listing. */
  List<String> COLUMNS = List.of("ID", "TIME", "INDEX", "ROWS", "SIZE", "NEW", "STATE", "CLUSTER");

  /**
   * Where a backup goes to.
   *
   * @param groupId as the first master's restore printed it; null for the first
   * @param takeOver whether it goes on as the cluster that was backed up; else it is a copy
   * @param clusterOptions that say where the settings and the masters are; the printed command for
   *     the other masters repeats them
   */
  record Target(
      Path storageDir, String node, UUID groupId, boolean takeOver, List<String> clusterOptions) {}

  /**
   * The cluster whose next life is begun.
   *
   * @param groupId of that life, whose members may run already; empty if it has none yet
   */
  record Recovery(String clusterId, String groupId) {}

  /**
   * What is to be restored: a backup, or with one of the others the moment that the log behind it
   * leads to.
   *
   * @param backup id; empty for the newest or nearest one
   * @param index state index; null for none
   * @param millis moment; null for none
   * @param end as far as the log goes
   */
  record Moment(String backup, Long index, Long millis, boolean end) {}

  /** A restore that was looked at and not begun. */
  interface Restore {
    /** What it will do. */
    Report preview();

    /** Empty if it takes the place of no cluster. */
    default Optional<Recovery> recovery() {
      return Optional.empty();
    }

    /** Does it. */
    Report run() throws InterruptedException;
  }

  /** Backs a stopped master up. */
  Report backup(Path storageDir, Place repository, Consumer<String> progress)
      throws InterruptedException;

  /** All backups by cluster, the oldest state first. */
  List<Listed> list(Place repository);

  /** A warning if the backup with this id has a date in the future. */
  Optional<String> futureDate(String backup);

  /** Old backups that were looked for and not deleted yet. */
  interface Prune {
    /** What goes; no lines if nothing does. */
    Report preview();

    /** What stays although no backup needs it, and why. */
    Optional<String> spared();

    /** Deletes it. */
    void run(Consumer<String> progress);
  }

  /** Looks for backups that are older than this, and for what nobody needs then. */
  Prune prune(Place repository, Duration keep);

  /**
   * The options of `journal copy`.
   *
   * @param initializes whether the source and the copy may differ from those of earlier runs
   * @param stateDirectory where this host remembers its copies
   */
  record CopySettings(
      Duration keep,
      Optional<Duration> lock,
      ObjectLock.Mode lockMode,
      boolean verifies,
      boolean initializes,
      Path stateDirectory) {}

  /**
   * The result of a copy.
   *
   * @param recoveryPoints the latest time that the copy can restore, by cluster id
   */
  record Copied(Report report, Map<String, Long> recoveryPoints, ExitCodes exit) {}

  /** Brings a second repository up to date. */
  Copied copy(Place source, Place copy, CopySettings settings, Consumer<String> progress);

  /** Moments that can be restored, for people: from when to when. */
  List<String> recoveryWindows(Place repository);

  /**
   * Whose history to read, and for which period. Both times are included.
   *
   * @param backup the id of the only backup to start from; empty for all
   * @param clusterOptions that the printed commands repeat
   */
  record History(
      NamespacePath path,
      boolean withChildren,
      String backup,
      long sinceMillis,
      long untilMillis,
      List<String> clusterOptions) {}

  /**
   * Reports each event and gap in the history of a path as it is found, and then a summary.
   *
   * @return PARTIAL if there is a gap; otherwise NO if the path did not exist in the period
   */
  ExitCodes history(
      Place repository, History history, Consumer<Report> reports, Consumer<String> progress);

  /** Finds the restore point for a subtree; reads none of its entries yet. */
  PastSubtree subtree(
      Place repository, Moment moment, NamespacePath path, Consumer<String> progress);

  /** Reads and checks all that a restore would read. */
  Report verify(Place repository, Moment moment, Consumer<String> progress);

  /** Looks at a backup and at the storage that it is to become; changes nothing. */
  Restore restore(Place repository, Moment moment, Target target, Consumer<String> progress);

  /**
   * A restore to the newest state that a repository holds.
   *
   * @param rows of the backup
   * @param replayedEntries of the archived log after the backup
   * @param millis the cluster time of the state
   * @param endsAtGap whether the archive has later entries, but not the next one. It lists the
   *     archive again, because a leader's concurrent writes leave a gap for a moment.
   */
  record Rehearsal(
      String backup,
      String clusterId,
      String groupId,
      long epoch,
      long rows,
      long replayedEntries,
      long stateIndex,
      long millis,
      BooleanSupplier endsAtGap,
      Restore restore) {}

  /** The folder of a Raft group in a repository; the repository itself if it has no such folder. */
  Place folder(Place repository, String groupId);

  /**
   * Plans the restore of a clone into a new directory. Unlike a restore to the end of the log, it
   * fails if the newest backup is damaged, instead of using an older one.
   *
   * @param backup the id; empty for the newest
   */
  Rehearsal rehearse(Place repository, String backup, Path storageDir, Consumer<String> progress);
}
