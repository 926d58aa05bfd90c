package io.cadastre.journal.tools;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.proto.CreateInodes;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.RenameInode;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import io.cadastre.journal.tools.PathEvent.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The histories of the paths in a random log equal those of a model with the whole namespace. */
class RandomPathHistoryTest {
  private static final int ENTRIES = 120;
  private static final int BACKUP = 50;

  @TempDir Path directory;

  private final Map<Long, String> paths = new HashMap<>(Map.of(InodeRow.ROOT_ID, ""));
  private final Map<String, List<String>> expected = new TreeMap<>();
  private long index;

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void pathsHaveTheEventsOfTheModel(long seed) throws Exception {
    List<LogEntry> log = RandomJournal.log(seed, ENTRIES);
    for (LogEntry at : log) {
      index = at.index();
      if (at.entry() != null && at.entry().getPlannedTerm() == at.term()) {
        at.entry().getOperationsList().forEach(op -> op.getRecordsList().forEach(this::apply));
      }
    }
    RecordedHistory history = new RecordedHistory(directory, log);
    history.backup(BACKUP);
    // Two leaders have archived the entries 70 to 80.
    history.archive(0, 80);
    history.archive(70, ENTRIES - 1);
    // A sample keeps the test fast.
    expected.keySet().removeIf(path -> path.hashCode() % 5 != 0);
    expected.put("/fenced", List.of());

    assertThat(expected.values().stream().flatMap(List::stream))
        .anyMatch(line -> line.contains("RENAMED_HERE") && !line.endsWith("with "));
    expected.forEach((path, events) ->
        assertThat(history.read(path).events())
            .as("%s, seed %d", path, seed)
            // Policies and mounts are not in the model.
            .filteredOn(event -> !event.change().details().toString().matches(".(policy|mount).*"))
            .map(event ->
                line(
                    event.index(),
                    event.change().kind(),
                    event.change().otherPath(),
                    event.change().ancestor()))
            .containsExactlyElementsOf(events));
  }

  private static String line(long index, Kind kind, String otherPath, String ancestor) {
    return index + " " + kind + " " + otherPath + " with " + ancestor;
  }

  private void expect(String path, Kind kind, String otherPath, String top) {
    List<String> events = expected.computeIfAbsent(path, unused -> new ArrayList<>());
    if (index > BACKUP) {
      events.add(line(index, kind, otherPath, top.equals(path) ? "" : top));
    }
  }

  private void apply(JournalRecord record) {
    switch (record.getKindCase()) {
      case CREATE_INODE ->
          create(
              record.getCreateInode().getParentId(),
              record.getCreateInode().getName(),
              record.getCreateInode().getRow());
      case CREATE_INODES -> {
        CreateInodes all = record.getCreateInodes();
        for (int i = 0; i < all.getNamesCount(); i++) {
          create(all.getParentId(), all.getNames(i), all.getRows(i));
        }
      }
      case UPDATE_INODE -> {
        String path = paths.get(record.getUpdateInode().getId());
        expect(path.isEmpty() ? "/" : path, Kind.CHANGED, "", "");
      }
      case DELETE_INODE -> delete(record.getDeleteInode().getId());
      case DETACH_SUBTREE -> delete(record.getDetachSubtree().getId());
      case RENAME_INODE -> rename(record.getRenameInode());
      default -> {}
    }
  }

  private void create(long parentId, ByteString name, ByteString row) {
    String path = paths.get(parentId) + "/" + name.toStringUtf8();
    paths.put(InodeRow.id(row.toByteArray()), path);
    expect(path, Kind.CREATED, "", "");
  }

  private List<Long> subtree(String top) {
    return paths.keySet().stream()
        .filter(id -> (paths.get(id) + "/").startsWith(top + "/"))
        .toList();
  }

  private void delete(long topId) {
    String top = paths.get(topId);
    subtree(top).forEach(id -> expect(paths.remove(id), Kind.DELETED, "", top));
  }

  private void rename(RenameInode rename) {
    String from = paths.get(rename.getId());
    String to = paths.get(rename.getToParentId()) + "/" + rename.getToName().toStringUtf8();
    for (long id : subtree(from)) {
      String old = paths.get(id);
      String now = to + old.substring(from.length());
      paths.put(id, now);
      expect(old, Kind.RENAMED_AWAY, now, from);
      expect(now, Kind.RENAMED_HERE, old, to);
    }
  }
}
