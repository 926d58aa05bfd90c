package io.cadastre.journal.backup;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Files of the log archive that follow each other without a gap. Two leaders may have written the
 * same entries, in other files.
 *
 * @param after the entry in front of the first one that is wanted
 * @param files in order; each has an entry that those before it lack
 * @param end the last entry; `after` if there is none
 * @param millis cluster time until which no other entry came; 0 if there is no file
 * @param era of that time
 */
public record LogRun(long after, List<LogFile> files, long end, long millis, Era era) {
  /**
   * @param all files in any order
   */
  public static LogRun of(List<LogFile> all, long after) {
    List<LogFile> sorted = new ArrayList<>(all);
    sorted.sort(Comparator.comparingLong(LogFile::first).thenComparingLong(LogFile::last));
    List<LogFile> files = new ArrayList<>();
    long end = after;
    long millis = 0;
    Era era = Era.FIRST;
    for (LogFile file : sorted) {
      if (file.first() > end + 1) {
        break;
      }
      if (file.last() > end) {
        files.add(file);
        end = file.last();
      }
      if (file.last() == end) {
        millis = file.era().isAfter(era) ? file.millis() : Math.max(millis, file.millis());
        era = file.era();
      }
    }
    return new LogRun(after, List.copyOf(files), end, millis, era);
  }

  /** The cluster time that is reached from the backup at which this run begins. */
  long reachedMillis(Manifest.Source backup) {
    return era.first() > after ? millis : Math.max(millis, backup.clusterMillis());
  }
}
