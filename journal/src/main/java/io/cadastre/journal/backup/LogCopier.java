package io.cadastre.journal.backup;

import io.cadastre.core.error.IoErrors;
import io.cadastre.core.repository.RepositoryFiles;
import io.cadastre.journal.record.proto.ArchivedEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Copies the archived log of one folder. Two leaders can archive the same entries in different
 * files, and a restore may read either. So a file is accepted only if it agrees with the entries
 * that earlier runs have copied. For one thread.
 */
final class LogCopier {
  private final CopyTransfer transfer;
  private final String folder;

  /** The copy's readable files, by their first entry. */
  private final List<LogFile> held = new ArrayList<>();

  /** For each position in {@link #held}, the last entry of all files up to that position. */
  private final long[] reach;

  LogCopier(CopyTransfer transfer, String folder) throws IOException {
    this.transfer = transfer;
    this.folder = folder;
    new LogArchive(transfer.copy, folder)
        .forEach(
            0,
            (file, entry) -> {
              if (!entry.isArchived()) {
                held.add(file);
              }
            });
    held.sort(Comparator.comparingLong(LogFile::first));
    reach = held.stream().mapToLong(LogFile::last).toArray();
    for (int i = 1; i < reach.length; i++) {
      reach[i] = Math.max(reach[i - 1], reach[i]);
    }
  }

  /** Copies the files that end at this Raft index or later. */
  void copyFrom(long raftIndex, CopyProblems problems, Progress progress) throws IOException {
    Set<LogFile> known = new HashSet<>(held);
    LogArchive source = new LogArchive(transfer.source, folder);
    for (String hour : source.hours()) {
      ChunkFiles.inParallel(
          source.hour(hour).stream()
              .filter(file -> file.last() >= raftIndex && !known.contains(file))
              .toList(),
          file -> {
            try {
              copy(file);
            } catch (CopyTransfer.RefusedException e) {
              problems.add("A log file was not copied: " + e.getMessage());
            }
            progress.at("copying the log", transfer.logFiles.get(), 0, "files");
          });
    }
  }

  private void copy(LogFile file) throws IOException {
    String path = folder + file.path();
    byte[] content = transfer.fetch(path).orElse(null);
    if (content == null) {
      return;
    }
    List<LogFile> overlapping = overlapping(file);
    Map<Long, ArchivedEntry> entries = new HashMap<>();
    parse(
        transfer.source,
        file,
        content,
        overlapping.isEmpty() ? entry -> {} : entry -> entries.put(entry.getIndex(), entry));
    for (LogFile other : overlapping) {
      parse(
          transfer.copy,
          other,
          transfer.copy.read(folder + other.path()),
          old -> {
            ArchivedEntry entry = entries.getOrDefault(old.getIndex(), old);
            if (entry.getTerm() != old.getTerm() || !entry.getRecords().equals(old.getRecords())) {
              throw transfer.refused(path, "contradicts entry " + old.getIndex() + " of the copy");
            }
          });
    }
    transfer.store(path, content);
    transfer.logFiles.incrementAndGet();
  }

  private void parse(RepositoryFiles files, LogFile file, byte[] content, LogArchive.Sink sink)
      throws CopyTransfer.RefusedException {
    try {
      LogArchive.parse(file, content, sink);
    } catch (CopyTransfer.RefusedException e) {
      throw e;
    } catch (IOException e) {
      throw new CopyTransfer.RefusedException(
          files.place(folder + file.path()) + " is damaged: " + IoErrors.text(e));
    }
  }

  private List<LogFile> overlapping(LogFile file) {
    List<LogFile> found = new ArrayList<>();
    for (int i = held.size() - 1; i >= 0 && reach[i] >= file.first(); i--) {
      LogFile other = held.get(i);
      if (Math.max(other.first(), file.first()) <= Math.min(other.last(), file.last())) {
        found.add(other);
      }
    }
    return found;
  }
}
