package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.MetadataClient;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Era;
import io.cadastre.journal.backup.LogArchive;
import io.cadastre.journal.backup.LogFile;
import io.cadastre.journal.backup.LogRun;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rounds of the archiver, run by hand on a real master's log. */
class LogArchiverTest {
  @TempDir Path directory;

  @Test
  void steadyWritesMakeOneFileARound() throws Exception {
    Path root = Files.createDirectory(directory.resolve("backups"));
    UUID group = UUID.randomUUID();
    ObservedRepository store = new ObservedRepository();
    Repositories.Place place = new Repositories.Place(root.toString(), Map.of());
    try (TestMaster master = TestMaster.in(directory.resolve("master")).start();
        Repositories repositories =
            new Repositories(store.stores(), Duration.ofMinutes(2), place, 1 << 30);
        LogArchiver archiver = archiver(repositories, group, master)) {
      MetadataClient client = master.client();
      client.createDirectory("/first");
      AtomicInteger changes = new AtomicInteger();
      store.beforeEachRequest((request, path) -> {
        if (request.equals("create") && changes.get() < 10) {
          client.createDirectory("/during-put-" + changes.incrementAndGet());
        }
      });
      LogArchive archive = new LogArchive(new DirectoryFiles(root), group + "/");

      for (int round = 1; round <= 3; round++) {
        long applied = master.raft().appliedRaftIndex();
        archiver.runOnce(master.leadership());
        List<LogFile> files = archive.files(0);
        assertThat(files).filteredOn(file -> file.last() >= file.first()).hasSize(round);
        assertThat(LogRun.of(files, -1).end()).isGreaterThanOrEqualTo(applied);
      }
    }
  }

  @Test
  void aLongIntervalIsNotALateArchive() {
    UUID group = UUID.randomUUID();
    Repositories.Place place = new Repositories.Place(directory.toString(), Map.of());
    try (TestMaster master =
            TestMaster.in(directory.resolve("master")).withInMemoryJournal().start();
        Repositories repositories =
            new Repositories(new UnderFileSystems(), Duration.ofMinutes(2), place, 1 << 30);
        LogArchiver archiver =
            new LogArchiver(
                repositories,
                new RepositoryClaim(repositories, group, group.toString(), master::view),
                group.toString(),
                master.raft(),
                Duration.ofMinutes(10))) {
      assertThat(archiver.isLate(660)).isFalse();
      assertThat(archiver.isLate(661)).isTrue();
    }
  }

  /** Adds about so many megabytes to the log. */
  private static void grow(TestMaster master, int megabytes) {
    MetadataClient client = master.client();
    Random random = new Random(1);
    byte[] value = new byte[30_000];
    for (int i = 0; i < megabytes * 35; i++) {
      random.nextBytes(value);
      client.setAttributes("/", AttributeChanges.NONE.xattr("a", ByteString.copyFrom(value)));
    }
  }

  @Test
  void aNewLeaderFillsTheHoleThatAFailedConcurrentWriteHasLeft() throws Exception {
    Path root = Files.createDirectory(directory.resolve("backups"));
    UUID group = UUID.randomUUID();
    ObservedRepository store = new ObservedRepository();
    Repositories.Place place = new Repositories.Place(root.toString(), Map.of());
    LogArchive archive = new LogArchive(new DirectoryFiles(root), group + "/");
    try (TestMaster master = TestMaster.in(directory.resolve("master")).start();
        Repositories repositories =
            new Repositories(store.stores(), Duration.ofMinutes(2), place, 1 << 30);
        LogArchiver first = archiver(repositories, group, master);
        LogArchiver second = archiver(repositories, group, master)) {
      master.client().createDirectory("/first");
      first.runOnce(master.leadership());
      long hole = archive.newest().orElseThrow().last() + 1;
      grow(master, 5);
      store.beforeEachRequest((request, path) -> {
        if (request.equals("create") && path.contains(String.format("/%016d-", hole))) {
          await().until(() -> archive.newest().orElseThrow().first() > hole);
          throw new UfsException(UfsException.Kind.UNAVAILABLE, "503");
        }
      });

      first.runOnce(master.leadership());
      assertThat(archive.newest().orElseThrow().first()).isGreaterThan(hole);
      assertThat(archive.resumePoint(0).orElseThrow().end()).isEqualTo(hole - 1);
      assertThat(archive.resumePoint(Long.MAX_VALUE).orElseThrow().end())
          .as("for a master that has purged the hole")
          .isEqualTo(archive.newest().orElseThrow().last());

      store.beforeEachRequest((request, path) -> {});
      long applied = master.raft().appliedRaftIndex();
      second.runOnce(master.leadership());
      assertThat(LogRun.of(archive.files(0), -1).end()).isGreaterThanOrEqualTo(applied);
    }
  }

  @Test
  void loadsWaitWhileTheArchiveIsFarBehind() throws Exception {
    Path root = Files.createDirectory(directory.resolve("backups"));
    UUID group = UUID.randomUUID();
    Repositories.Place place = new Repositories.Place(root.toString(), Map.of());
    try (TestMaster master =
            TestMaster.in(directory.resolve("master"))
                .withRatis()
                .with("cadastre.master.raft.segment.size", "1MB")
                .start();
        Repositories repositories =
            new Repositories(new UnderFileSystems(), Duration.ofMinutes(2), place, 1 << 30);
        LogArchiver archiver = archiver(repositories, group, master, Duration.ofHours(1))) {
      master.raft().waitForArchive(4 << 20, () -> false);
      master.client().createDirectory("/first");
      archiver.runOnce(master.leadership());
      assertThat(archiver.isFarBehind()).isFalse();

      grow(master, 3);
      await().until(archiver::isFarBehind);

      // The backlog starts a round long before the interval has passed.
      archiver.runOnce(master.leadership());
      await().until(() -> !archiver.isFarBehind());
      assertThat(archiver.gaps()).isZero();
    }
  }

  private static LogArchiver archiver(Repositories repositories, UUID group, TestMaster master) {
    return archiver(repositories, group, master, Duration.ofSeconds(5));
  }

  private static LogArchiver archiver(
      Repositories repositories, UUID group, TestMaster master, Duration interval) {
    RepositoryClaim claim =
        new RepositoryClaim(repositories, group, group.toString(), master::view);
    return new LogArchiver(repositories, claim, group.toString(), master.raft(), interval);
  }

  /** The archive is longer than the leader's log, or has another term at the same index. */
  @ParameterizedTest
  @ValueSource(longs = {1, 500})
  void theArchiveOfAnotherHistoryIsNotContinuedUntilItIsMovedAway(long last) throws Exception {
    Path root = Files.createDirectory(directory.resolve("backups"));
    UUID group = UUID.randomUUID();
    LogArchive archive = new LogArchive(new DirectoryFiles(root), group + "/");
    ArchivedEntry lost = ArchivedEntry.newBuilder().setTerm(77).setIndex(last).build();
    archive.write(List.of(lost), last, 1_000, Era.FIRST);
    archive.write(List.of(), last + 1, 2_000, Era.FIRST);
    Repositories.Place place = new Repositories.Place(root.toString(), Map.of());
    try (TestMaster master = TestMaster.in(directory.resolve("master")).start();
        Repositories repositories =
            new Repositories(new UnderFileSystems(), Duration.ofMinutes(2), place, 1 << 30);
        LogArchiver archiver = archiver(repositories, group, master)) {
      master.client().createDirectory("/of-this-history");
      archiver.runOnce(master.leadership());
      assertThat(archive.files(0)).hasSize(2);
      assertThat(archiver.warnings())
          .singleElement()
          .asString()
          .contains("another history", "entry " + last);

      Files.move(root.resolve(group + "/log"), directory.resolve("kept"));
      archiver.runOnce(master.leadership());
      assertThat(LogRun.of(archive.files(0), -1).end()).isGreaterThan(1);
      assertThat(archiver.warnings()).isEmpty();

      master.restart();
      master.client().createDirectory("/next-term");
      assertThat(master.raft().applied(0, 1 << 20))
          .filteredOn(entry -> entry.getPreviousTerm() != 0)
          .singleElement()
          .satisfies(start -> assertThat(start.getPreviousTerm()).isLessThan(start.getTerm()));
    }
  }
}
