package io.cadastre.journal.backup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Orders backups by their states, because the date in an id may come from a wrong clock. Pure. */
public final class BackupOrder {
  /**
   * Orders the ids of one cluster, the oldest state first. A recovery raises the state index above
   * all indexes of earlier epochs, so this also orders by epoch.
   */
  public static final Comparator<String> IDS =
      Comparator.<String>comparingLong(Manifest::stateIndex)
          .thenComparing(Comparator.naturalOrder());

  /** Working clocks differ by less. */
  private static final Duration MAX_CLOCK_OFFSET = Duration.ofMinutes(5);

  private BackupOrder() {}

  /** Whether the date in a backup's id is in the future. */
  public static boolean isDatedAhead(String id, long nowMillis) {
    return Manifest.createdMillis(id) > nowMillis + MAX_CLOCK_OFFSET.toMillis();
  }

  /**
   * Sorts by {@link #IDS}, with one exception. An epoch resumes when a recovery is undone, and its
   * later backups then follow those of the undone epoch. Only dates show that, so {@link
   * Repository#requireOneEnd} needs more evidence to call such a backup the newest.
   */
  static List<Backup> oldestFirst(List<Backup> backups) {
    List<Backup> sorted = new ArrayList<>();
    for (Backup backup : backups.stream().sorted(Comparator.comparing(Backup::id, IDS)).toList()) {
      int at = sorted.size();
      while (at > 0 && outlives(sorted.get(at - 1), backup)) {
        at--;
      }
      sorted.add(at, backup);
    }
    return sorted;
  }

  private static boolean outlives(Backup lower, Backup higher) {
    if (lower.folder().equals(higher.folder())) {
      return false;
    }
    if (lower.manifest() == null || higher.manifest() == null) {
      return Manifest.createdMillis(lower.id()) > Manifest.createdMillis(higher.id());
    }
    return lower.manifest().createdMillis() > higher.manifest().createdMillis()
        && lower.manifest().source().clusterMillis() > higher.manifest().source().clusterMillis();
  }
}
