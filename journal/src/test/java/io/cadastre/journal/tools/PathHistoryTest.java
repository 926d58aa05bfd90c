package io.cadastre.journal.tools;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.OpenIntent;
import io.cadastre.journal.record.proto.OperationAnswer;
import io.cadastre.journal.record.proto.PlannedOperation;
import io.cadastre.journal.record.proto.StoreChanged;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.journal.tools.RecordedHistory.Found;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Periods, gaps and intents. Each log starts with /a and /a/b at the indexes 2 and 3. */
class PathHistoryTest {
  private static final long START = 1_760_000_000_000L;
  private static final long ROOT = InodeRow.ROOT_ID;
  private static final long A = 2;
  private static final long B = 3;

  private final List<LogEntry> log = new ArrayList<>(List.of(new LogEntry(1, 0, null)));
  private RecordedHistory history;

  @BeforeEach
  void begin(@TempDir Path directory) {
    history = new RecordedHistory(directory, log);
    add(RandomJournal.initOperation(RecordedHistory.CLUSTER));
    call("alice", mkdir(ROOT, "a", A));
    call("alice", mkdir(A, "b", B));
  }

  private static long time(int index) {
    return START + index * 1_000L;
  }

  private void add(PlannedOperation operation) {
    JournalEntry entry =
        JournalEntry.newBuilder()
            .setFormat(FormatVersion.ENTRY)
            .setPlannedTerm(1)
            .setClusterMillis(time(log.size()))
            .addOperations(operation)
            .build();
    log.add(new LogEntry(1, log.size(), entry));
  }

  private PlannedOperation.Builder answered(String user) {
    return PlannedOperation.newBuilder()
        .setAnswer(OperationAnswer.newBuilder().setClient(1).setSequence(log.size()).setUser(user));
  }

  private void call(String user, JournalRecord... records) {
    add(answered(user).addAllRecords(List.of(records)).build());
  }

  private void byLeader(JournalRecord... records) {
    add(PlannedOperation.newBuilder().addAllRecords(List.of(records)).build());
  }

  private static JournalRecord mkdir(long parentId, String name, long id) {
    return Records.create(parentId, name, RandomJournal.row(id, true, START, "x"), START);
  }

  private static JournalRecord move(long id, long fromId, String from, long toId, String to) {
    return Records.of(
        Records.rename(fromId, from, toId, to, id, RandomJournal.row(id, true, START, "x")));
  }

  private void beginDelete(String user, String path) {
    byLeader(
        Records.of(
            OpenIntent.newBuilder()
                .setClient(7)
                .setKind("DELETE_RECURSIVE")
                .addPaths(path)
                .setOpenedMillis(time(log.size()))
                .setEffect(answered(user))
                .build()));
  }

  private void recordAll() throws Exception {
    history.backup(1);
    history.archive(0, log.size() - 1);
  }

  private static List<String> lines(Found found) {
    return found.events().stream()
        .map(event ->
            String.join(
                    " ",
                    event.beforeIndex() + "-" + event.index(),
                    event.change().kind().name(),
                    event.change().otherPath(),
                    event.user().isEmpty() ? event.cause().name() : event.user())
                .replace("  ", " "))
        .toList();
  }

  @Test
  void aPathIsDeletedAndCreatedAgain() throws Exception {
    call("bob", Records.detach(ROOT, "a", A, START));
    byLeader(mkdir(ROOT, "a", 4), mkdir(4, "b", 5));
    byLeader(Records.delete(4, "b", 5, 0));
    call("carol", mkdir(4, "b", 6));
    byLeader(Records.delete(4, "b", 6, START));
    recordAll();

    assertThat(lines(history.read("/a/b")))
        .containsExactly(
            "3-3 CREATED alice",
            "4-4 DELETED bob",
            "5-5 CREATED SYNC",
            "6-6 DELETED SYNC",
            "7-7 CREATED carol",
            "8-8 DELETED EXPIRY");
    Found period = history.read("/a/b", false, time(4), time(5));
    assertThat(lines(period)).containsExactly("4-4 DELETED bob", "5-5 CREATED SYNC");
    assertThat(period.gaps()).isEmpty();
    assertThat(period.summary().existingDepth()).isEqualTo(2);
    assertThat(period.summary().archiveEnd()).isEqualTo(new PathHistory.Position(8, time(8)));
    assertThatThrownBy(() -> history.read("/a", false, 0, START))
        .hasMessageContaining("the history starts with the oldest backup");
  }

  @Test
  void aDirectoryTakesThePlaceOfItsParentOfTheSameName() throws Exception {
    call("u", mkdir(B, "b", 4), mkdir(4, "b", 5));
    call("u", move(4, B, "b", ROOT, "t"));
    call("u", Records.detach(A, "b", B, START));
    call("u", move(4, ROOT, "t", A, "b"));
    recordAll();

    assertThat(lines(history.read("/a/b/b")))
        .containsExactly("4-4 CREATED u", "5-5 RENAMED_AWAY /t u", "7-7 RENAMED_HERE /t/b u");
  }

  @Test
  void aRenameNamesADirectoryThatWasCreatedLongBefore() throws Exception {
    call("u", mkdir(ROOT, "x", 4), mkdir(4, "y", 5));
    call(
        "u",
        LongStream.rangeClosed(10, 10 + WatchedTree.MAX_RECENT_DIRECTORIES)
            .mapToObj(id -> mkdir(ROOT, "d" + id, id))
            .toArray(JournalRecord[]::new));
    call("u", move(B, A, "b", 5, "z"));
    recordAll();

    assertThat(lines(history.read("/a/b")))
        .containsExactly("3-3 CREATED alice", "6-6 RENAMED_AWAY /x/y/z u");
  }

  @Test
  void childrenAreShownOnRequest() throws Exception {
    call("bob", move(B, A, "b", A, "c"));
    call("bob", Records.delete(A, "c", B, START));
    recordAll();

    assertThat(history.read("/a").events()).hasSize(1);
    assertThat(history.read("/a", true, time(4), Long.MAX_VALUE).events())
        .map(event -> event.change().kind() + " " + event.change().path())
        .containsExactly("RENAMED_AWAY /a/b", "DELETED /a/c");
  }

  @Test
  void aDeleteInStepsBeginsWithItsIntentEvenBeforeTheNearestBackup() throws Exception {
    beginDelete("bob", "/a");
    call("alice", mkdir(ROOT, "other", 4));
    call("alice", mkdir(ROOT, "more", 5));
    call("bob", Records.detach(ROOT, "a", A, START), Records.closeIntent(7, 0));
    recordAll();
    history.backup(5);

    assertThat(lines(history.read("/a/b", false, time(7), Long.MAX_VALUE)))
        .containsExactly("4-7 DELETED bob");
    assertThat(lines(history.read("/a/b", false, time(4), time(6))))
        .containsExactly("4-4 RUNNING bob");
  }

  @Test
  void onlyAnIntentThatMayHaveChangedTheStoreIsInterrupted() throws Exception {
    beginDelete("bob", "/a");
    byLeader(Records.closeIntent(7, 0));
    beginDelete("carol", "/a");
    byLeader(
        Records.of(StoreChanged.newBuilder().setRealm("r").build()), Records.closeIntent(7, 0));
    recordAll();

    assertThat(lines(history.read("/a/b")))
        .containsExactly("3-3 CREATED alice", "6-7 INTERRUPTED carol");
  }

  private void deleteAndCreateAgain() throws Exception {
    call("u", mkdir(ROOT, "other", 4));
    call("bob", Records.detach(ROOT, "a", A, START));
    call("u", mkdir(ROOT, "more", 5));
    call("carol", mkdir(ROOT, "a", 6));
    history.backup(1);
    history.archive(0, 4);
  }

  private static List<String> gaps(Found found) {
    return found.gaps().stream().map(gap -> gap.from().index() + "-" + gap.to().index()).toList();
  }

  @Test
  void aDeleteInAGapIsNoticedAtTheNextBackup() throws Exception {
    deleteAndCreateAgain();
    history.archive(7, 7);
    assertThat(gaps(history.read("/a"))).containsExactly("4-7");
    assertThat(lines(history.read("/a"))).containsExactly("2-2 CREATED alice");

    history.backup(6);
    assertThat(gaps(history.read("/a"))).containsExactly("4-6");
    assertThat(lines(history.read("/a")))
        .containsExactly("2-2 CREATED alice", "5-6 DELETED GAP", "7-7 CREATED carol");
    assertThat(gaps(history.read("/a", false, time(7), Long.MAX_VALUE))).isEmpty();
    assertThat(gaps(history.read("/a", false, 0, time(3)))).isEmpty();
    assertThat(gaps(history.read("/a", false, 0, time(5)))).containsExactly("4-6");
  }

  @Test
  void aDamagedLogFileIsAGap() throws Exception {
    deleteAndCreateAgain();
    history.archive(5, 6);
    history.archive(7, 7);
    history.backup(6);
    Path file = TestFiles.one(history.hourOfLog(), "0000000000000005-", "");
    Files.writeString(file, "damaged");

    Found found = history.read("/a");
    assertThat(gaps(found)).containsExactly("4-6");
    assertThat(found.gaps().get(0).reason()).contains("damaged", file.toString());
    assertThat(lines(found)).endsWith("7-7 CREATED carol");
  }

  @Test
  void aRecoveryThatUndidADeleteBringsThePathBack() throws Exception {
    deleteAndCreateAgain();
    history.archive(5, 6);
    history.archive(7, 7);
    // An old master has archived entry 7 after the recovery.
    history.backup(4, new UUID(1, 1).toString(), 1_000_000, time(6) + 1);

    Found found = history.read("/a");
    assertThat(lines(found))
        .containsExactly("2-2 CREATED alice", "5-5 DELETED bob", "7-1000000 CREATED GAP");
    assertThat(found.gaps()).singleElement().asString().contains("recovered");
    assertThat(found.summary().existingDepth()).isEqualTo(1);
  }

  @Test
  void aRecordOfALaterReleaseIsNotSkipped() throws Exception {
    byLeader(JournalRecord.getDefaultInstance());
    recordAll();

    assertThatThrownBy(() -> history.read("/a"))
        .hasMessageContaining("A later release wrote the archived entry at state index 4");
  }
}
