package io.cadastre.server.transaction.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The records of each kind of change with each of its endings. The store has {@code d/f} and {@code
 * file}.
 */
class EffectsTest {
  private static final long NEW_ID = 1_000_000;
  private static final MemoryStore STORE = MemoryStore.named("effects");

  private static TestMaster master;
  private static AppliedView view;
  private static UnderFileSystem store;
  private static long rootId;

  @BeforeAll
  static void start(@TempDir Path directory) {
    Stream.of("d/f", "file").forEach(path -> STORE.write(path, 1));
    master = TestMaster.in(directory).caching().withInMemoryJournal().start();
    MetadataClient client = master.client();
    client.mount("/m", STORE.uri(), MountOptions.DEFAULT.withWritable(true));
    client.count("/m");
    client.createFile("/m/open", FileOptions.DEFAULT);
    rootId = client.getStatus("/m").value().getId();
    view = master.view();
    store = new UnderFileSystems().open(STORE.uri(), Map.of());
    // Another program rewrites the file, which only a settled change cannot rule out.
    STORE.write("file", 2);
  }

  @AfterAll
  static void stop() {
    store.close();
    view.close();
    master.close();
    MemoryStore.forget("effects");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mkdir            | NOT_APPLIED         | ''
          mkdir            | CONFIRMED           | create new, notice new
          mkdir            | OBSERVED            | create new, notice new, ARRIVED new
          mkdir            | SETTLED             | create new, notice new, ARRIVED new
          mkdir            | ABANDONED           | ENTRY new, notice below new
          delete file      | NOT_APPLIED         | ''
          delete file      | CONFIRMED           | delete file, notice file
          delete file      | SETTLED             | delete file, notice file
          delete file      | ABANDONED           | ENTRY file, notice below file
          delete directory | NOT_APPLIED         | ''
          delete directory | CONFIRMED           | LEAVING d, detach d, notice below d
          delete directory | SETTLED             | LEAVING d, detach d, notice below d
          delete directory | STEPPED             | LEAVING d, detach d, notice below d, ENTRY d
          delete directory | ABANDONED           | ENTRY d, SUBTREE, notice below d
          rename file      | NOT_APPLIED         | ''
          rename file      | CONFIRMED           | rename of size 2, notice below file, notice below new
          rename file      | SETTLED             | rename of size 2, notice below file, notice below new, OUTDATED_LISTING
          rename file      | STEPPED             | rename of size 2, notice below file, notice below new, ENTRY file, ENTRY new
          rename file      | LEFT_AT_SOURCE      | rename of size 2, notice below file, notice below new, create file, ENTRY file, ENTRY new
          rename file      | ABANDONED           | ENTRY file, ENTRY new, notice below file, notice below new
          rename file      | LEFT_AT_DESTINATION | create new, ENTRY file, ENTRY new, notice below file, notice below new
          rename directory | NOT_APPLIED         | ''
          rename directory | CONFIRMED           | LEAVING d, rename of size 0, ARRIVED new, notice below d, notice below new
          rename directory | SETTLED             | LEAVING d, rename of size 0, ARRIVED new, notice below d, notice below new
          rename directory | STEPPED             | LEAVING d, rename of size 0, ARRIVED new, notice below d, notice below new, ENTRY d, SUBTREE
          rename directory | LEFT_AT_SOURCE      | LEAVING d, rename of size 0, ARRIVED new, notice below d, notice below new, create d, SUBTREE, ARRIVED d, ENTRY d, SUBTREE
          rename directory | ABANDONED           | ENTRY d, SUBTREE, ENTRY new, notice below d, notice below new
          rename directory | LEFT_AT_DESTINATION | create new, SUBTREE, ARRIVED new, ENTRY d, SUBTREE, ENTRY new, notice below d, notice below new
          attributes       | NOT_APPLIED         | ''
          attributes       | CONFIRMED           | update of size 2, notice file
          attributes       | OBSERVED            | update of size 2, notice file
          attributes       | SETTLED             | update of size 2, notice file, OUTDATED_LISTING
          attributes       | ABANDONED           | ENTRY file, notice below file
          """)
  void theEndingDecidesTheRecords(String change, Ending ending, String expected) {
    List<JournalRecord> planned = new ArrayList<>(planned(change));
    planned.add(Records.closeIntent(1, 1));
    Map<Long, UfsStatus> statuses =
        Map.of(id("file"), STORE.peek("file"), id("d"), STORE.peek("d"));

    List<JournalRecord> records =
        new Effects(view, () -> NEW_ID, 1)
            .concluded(planned, Conclusion.of(ending, store, statuses));

    assertThat(describe(records)).isEqualTo(expected);
  }

  @Test
  void aDeleteWithoutTheStoreInvalidatesOnlyAnIncompleteFile() {
    assertThat(describe(Effects.withoutStore(view, NamespacePath.ROOT, List.of(delete("open")))))
        .isEqualTo("delete open, ENTRY open");
    assertThat(describe(Effects.withoutStore(view, NamespacePath.ROOT, List.of(delete("file")))))
        .isEqualTo("delete file");
  }

  private static List<JournalRecord> planned(String change) {
    byte[] directory =
        InodeRow.encode(
            1, 1, InodeBody.newBuilder().setId(NEW_ID).setKind(InodeKind.DIRECTORY).build());
    return switch (change) {
      case "mkdir" -> planned(IntentKind.MKDIR, Records.create(rootId, "new", directory, 1), "new");
      case "delete file" -> planned(IntentKind.DELETE, delete("file"), "file");
      case "delete directory" ->
          planned(IntentKind.DELETE_RECURSIVE, Records.detach(rootId, "d", id("d"), 1), "d");
      case "rename file" -> planned(IntentKind.RENAME, rename("file"), "file", "new");
      case "rename directory" -> planned(IntentKind.RENAME, rename("d"), "d", "new");
      default ->
          planned(
              IntentKind.SET_ATTRIBUTES,
              Records.update(rootId, "file", id("file"), row("file")),
              "file");
    };
  }

  private static List<JournalRecord> planned(
      IntentKind kind, JournalRecord own, String... storePaths) {
    OpenIntent.Builder intent =
        OpenIntent.newBuilder()
            .setMountId(view.mounts().at(NamespacePath.of("/m")).orElseThrow().mountId())
            .setKind(kind.name())
            .addAllStorePaths(List.of(storePaths));
    return Effects.planned(view, intent, List.of(own));
  }

  private static JournalRecord delete(String name) {
    return Records.delete(rootId, name, id(name), 1);
  }

  private static JournalRecord rename(String name) {
    return Records.of(Records.rename(rootId, name, rootId, "new", id(name), row(name)));
  }

  private static byte[] row(String name) {
    return view.get(Family.CHILDREN, KeyLayout.child(rootId, name));
  }

  private static long id(String name) {
    return InodeRow.id(row(name));
  }

  private static String describe(List<JournalRecord> records) {
    return records.stream().map(EffectsTest::describe).collect(Collectors.joining(", "));
  }

  private static String describe(JournalRecord record) {
    return switch (record.getKindCase()) {
      case CREATE_INODE -> "create " + record.getCreateInode().getName().toStringUtf8();
      case DELETE_INODE -> "delete " + record.getDeleteInode().getName().toStringUtf8();
      case DETACH_SUBTREE -> "detach " + record.getDetachSubtree().getName().toStringUtf8();
      case UPDATE_INODE ->
          "update of size "
              + InodeRow.body(record.getUpdateInode().getRow().toByteArray()).getSize();
      case RENAME_INODE ->
          "rename of size "
              + InodeRow.body(record.getRenameInode().getRow().toByteArray()).getSize();
      case STORE_CHANGED ->
          (record.getStoreChanged().getBelow() ? "notice below " : "notice ")
              + record.getStoreChanged().getPath();
      case PUT_SYNC_MARK ->
          (record.getPutSyncMark().getDepth()
                  + " "
                  + record.getPutSyncMark().getName().toStringUtf8())
              .strip();
      default -> record.getKindCase().name();
    };
  }
}
