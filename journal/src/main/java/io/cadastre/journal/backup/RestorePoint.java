package io.cadastre.journal.backup;

import io.cadastre.core.json.Json;
import java.util.List;

/**
 * Which moment of a cluster is wanted.
 *
 * @param value state index or cluster time, if the kind has one
 */
public record RestorePoint(Kind kind, long value) {
  /** That of a backup; without a name, of the newest one. */
  public static final RestorePoint BACKUP = new RestorePoint(Kind.BACKUP, 0);

  /** As far as the archived log goes. */
  public static final RestorePoint END = new RestorePoint(Kind.END, 0);

  /** What it is said by. */
  public enum Kind {
    BACKUP,
    /** All up to this state index. */
    INDEX,
    /** All that has this cluster time or an earlier one. */
    TIME,
    END
  }

  /** The era of a log in which this point lies, if it is a time. */
  Era era(List<Era> eras) {
    return kind == Kind.TIME ? Era.ofTime(eras, value) : Era.FIRST;
  }

  /**
   * @param eras of the backup's log
   */
  boolean isBefore(Manifest.Source backup, List<Era> eras) {
    return switch (kind) {
      case INDEX -> value < backup.stateIndex();
      case TIME -> value < backup.clusterMillis() && backup.raftIndex() >= era(eras).first();
      default -> false;
    };
  }

  @Override
  public String toString() {
    return switch (kind) {
      case BACKUP -> "a backup";
      case INDEX -> "index " + value;
      case TIME -> Json.utc(value);
      case END -> "the end of the log";
    };
  }
}
