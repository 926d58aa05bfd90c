package io.cadastre.journal.raft.storage;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.IoErrors;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.snapshot.DirectoryTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Checks that the inode store and the Raft log match, before Raft starts. Ratis would drop a log
 * that ends before the store's applied index, and never make progress with one that starts after
 * it. It would accept a log that has a different entry at that index, and would treat the torn
 * write of a power cut as corruption ({@link TornTail}).
 */
public final class LogCheck {
  static final String REBUILD =
      ". Nothing was changed. Put the missing files back, or see \"Lost disk\" in"
          + " docs/operating/recovery.md";

  private LogCheck() {}

  /**
   * Syncs the end of the log to disk, and repairs it ({@link LogEnd#mend}). Changes nothing else.
   *
   * @param lastApplied the last entry that the store has applied
   * @throws MetadataException CORRUPT if entries are missing or damaged, or differ from those that
   *     the store has applied
   */
  public static void check(Path raftDirectory, UUID group, ApplyEngine.Applied lastApplied) {
    long applied = lastApplied.index();
    try {
      LogSegments.requireNoForeign(raftDirectory, group);
      LogSegments log = LogSegments.of(raftDirectory, group);
      if (log.segments().isEmpty()) {
        if (applied >= 0) {
          throw corrupt("The Raft log is missing, but the inode store has applied entries from it")
              .with("log", log.current())
              .with("applied", applied);
        }
        return;
      }
      if (log.start() > applied + 1) {
        throw corrupt(
                "The inode store is older than its Raft log: entries between them are missing")
            .with("applied", applied)
            .with("logStart", log.start());
      }
      force(log);
      LogEnd end = LogEnd.of(log, applied);
      if (end.index() < applied) {
        throw corrupt("The Raft log ends before the last entry that the inode store has applied")
            .with("applied", applied)
            .with("logEnd", end.index());
      }
      requireSameEntry(end, lastApplied);
      mend(end, raftDirectory);
    } catch (AccessDeniedException e) {
      throw new UncheckedIOException("The Raft log in " + raftDirectory + " cannot be read", e);
    } catch (IOException e) {
      throw new MetadataException(
              ErrorCode.CORRUPT,
              "A segment of the Raft log is damaged (" + IoErrors.text(e) + ")" + REBUILD,
              e)
          .with("directory", raftDirectory);
    }
  }

  /** A failure here is not corruption, and leaves the log unchanged. Usually the disk is full. */
  private static void mend(LogEnd end, Path raftDirectory) {
    try {
      end.mend();
    } catch (IOException e) {
      throw new UncheckedIOException(
          "Cannot truncate the incomplete write at the end of the Raft log in "
              + raftDirectory
              + ". The log is unchanged; free disk space or fix the following error, then restart"
              + " this master",
          e);
    }
  }

  /**
   * Ratis assumes that what it reads is on disk. A member that was killed between a write and its
   * fsync would acknowledge entries that a power cut can still lose.
   */
  private static void force(LogSegments log) throws IOException {
    int count = log.segments().size();
    for (LogSegments.Segment segment : log.segments().subList(Math.max(0, count - 2), count)) {
      DirectoryTree.sync(segment.file());
    }
    DirectoryTree.sync(log.current());
  }

  /** Two entries at one index have the same term only if they are identical. */
  private static void requireSameEntry(LogEnd end, ApplyEngine.Applied applied) throws IOException {
    OptionalLong term = end.termAt(applied.index());
    if (term.isPresent() && term.getAsLong() != applied.term()) {
      throw corrupt(
              "The last entry that the inode store applied differs from that entry in the Raft log:"
                  + " the two come from different masters or from different points in time")
          .with("appliedIndex", applied.index())
          .with("appliedTerm", applied.term())
          .with("logTerm", term.getAsLong());
    }
  }

  static MetadataException corrupt(String what) {
    return new MetadataException(ErrorCode.CORRUPT, what + REBUILD);
  }
}
