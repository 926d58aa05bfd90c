package io.cadastre.journal.tools;

import com.google.protobuf.ByteString;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.backup.BackupWriter;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Era;
import io.cadastre.journal.backup.LogArchive;
import io.cadastre.journal.backup.Manifest;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import io.cadastre.journal.testing.SyntheticRows;
import io.cadastre.journal.testing.TestFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A repository with chosen backups and parts of a log, whose Raft indexes are list positions. */
final class RecordedHistory {
  static final String CLUSTER = "00000000-0000-4000-8000-00000000f001";

  /** Events and gaps in the order of their reports. */
  record Found(List<PathEvent> events, List<PathHistory.Gap> gaps, PathHistory.Summary summary) {}

  private final Path root;
  private final Path directory;
  private final DirectoryFiles files;
  private final List<LogEntry> log;

  RecordedHistory(Path directory, List<LogEntry> log) {
    this.directory = directory;
    this.root = directory.resolve("repository");
    this.files = new DirectoryFiles(root);
    this.log = log;
  }

  /** The cluster time after an entry. */
  long millis(int index) {
    return log.subList(0, index + 1).stream()
        .filter(at -> at.entry() != null && at.entry().getPlannedTerm() == at.term())
        .mapToLong(at -> at.entry().getClusterMillis())
        .max()
        .orElse(0);
  }

  void backup(int index) throws Exception {
    backup(index, CLUSTER, index, millis(index));
  }

  /** The state after an entry, as a backup of any epoch. */
  void backup(int index, String groupId, long stateIndex, long millis) throws Exception {
    Path storage = directory.resolve("store-" + stateIndex);
    try (RocksInodeStore store = RocksInodeStore.open(storage, SyntheticRows.SETTINGS)) {
      OfflineApply.run(
          store,
          "The test's log is invalid",
          engine ->
              log.subList(0, index + 1).stream()
                  .filter(at -> at.entry() != null)
                  .forEach(at -> engine.apply(at.term(), at.index(), at.entry(), null)));
      long term = log.get(index).term();
      Manifest.Source source =
          new Manifest.Source(
              "test",
              "m1",
              CLUSTER,
              groupId,
              1,
              FormatVersion.LEVEL,
              term,
              index,
              stateIndex,
              millis);
      new BackupWriter(files, source, Progress.NONE, hash -> List.of()).write(store, 0, millis);
    }
  }

  /** Writes one log file. */
  void archive(int first, int last) throws IOException {
    List<ArchivedEntry> entries = new ArrayList<>();
    for (LogEntry at : log.subList(first, last + 1)) {
      ArchivedEntry.Builder entry =
          ArchivedEntry.newBuilder().setTerm(at.term()).setIndex(at.index());
      if (at.entry() != null) {
        byte[] records = EntryCodec.encode(at.entry());
        entry.setRecords(ByteString.copyFrom(records));
      }
      entries.add(entry.build());
    }
    new LogArchive(files, CLUSTER + "/").write(entries, first, millis(last), Era.FIRST);
  }

  /** The directory of the log files, if they are all of one hour. */
  Path hourOfLog() throws IOException {
    return TestFiles.one(root.resolve(CLUSTER).resolve("log"), "", "");
  }

  Found read(String path) {
    return read(path, false, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  Found read(String path, boolean withChildren, long sinceMillis, long untilMillis) {
    List<PathEvent> events = new ArrayList<>();
    List<PathHistory.Gap> gaps = new ArrayList<>();
    PathHistory.Listener listener =
        new PathHistory.Listener() {
          @Override
          public void event(PathEvent event) {
            events.add(event);
          }

          @Override
          public void gap(PathHistory.Gap gap) {
            gaps.add(gap);
          }
        };
    PathHistory.Query query =
        new PathHistory.Query(NamespacePath.of(path), withChildren, "", sinceMillis, untilMillis);
    return new Found(
        events,
        gaps,
        new PathHistory(new Repository(files), query, listener, Progress.NONE).read());
  }
}
