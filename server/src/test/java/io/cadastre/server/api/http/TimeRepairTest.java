package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.FeedOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ReportLine;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.time.TimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.FeedRows;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.record.proto.ExpireOperations;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.journal.tools.PathEvent;
import io.cadastre.journal.tools.PathHistory;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Masters whose clock was wrong at an election. HTTP lets the tests choose the operation ids. */
@Timeout(300)
class TimeRepairTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final String EXPIRED = "OPERATION_ID_EXPIRED";

  /**
   * The machine's clocks, with an error of the wall clock, and with time that a test has skipped.
   */
  private static final class Clock implements TimeSource {
    volatile Duration error = Duration.ZERO;
    volatile Duration skipped = Duration.ZERO;

    @Override
    public long wallMillis() {
      return System.currentTimeMillis() + error.plus(skipped).toMillis();
    }

    @Override
    public long nanoTime() {
      return System.nanoTime() + skipped.toNanos();
    }

    void skip(Duration time) {
      skipped = skipped.plus(time);
    }

    /** Sets the wall clock to the time of the test's clients. */
    void correct() {
      error = skipped.negated();
    }
  }

  private final Clock clock = new Clock();
  @TempDir Path directory;
  private TestMaster master;
  private MetadataClient client;
  private TestingApi api;

  @BeforeEach
  void prepare() {
    master = TestMaster.in(directory.resolve("master")).caching().withHttp().withClusterTime(clock);
    client = master.client();
    api = new TestingApi(master);
  }

  @AfterEach
  void stop() {
    master.close();
  }

  /** Starts a term with this error of the clock. */
  private void elect(Duration error) {
    master.stop();
    clock.error = error.minus(clock.skipped);
    master.start();
    await().until(() -> master.leadership() != null);
  }

  private void repair() {
    clock.correct();
    assertThat(client.admin().repairTime().getWrong()).isTrue();
  }

  private String post(String route, String path, long mintedMillis, int caller) throws Exception {
    return api.post(
        route, "{\"path\":\"" + path + "\"}", "Operation-Id", mintedMillis + "-" + caller + "-1");
  }

  private List<String> warningCodes() {
    return client.admin().report(master.address()).getLinesList().stream()
        .map(ReportLine::getCode)
        .toList();
  }

  private boolean hasRow(int caller, long sequence) {
    try (AppliedView view = master.view()) {
      return view.get(Family.OPERATIONS, KeyLayout.operation(caller, sequence)) != null;
    }
  }

  private static void assertIsNow(long millis) {
    long now = System.currentTimeMillis();
    assertThat(millis).isBetween(now - 60_000, now + 1_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT2H", "P365D", "-PT2H", "-P365D"})
  void writesResumeWithRightDatesAlsoAfterARestart(Duration error) throws Exception {
    elect(error);
    assertThat(post("mkdir", "/d", clock.wallMillis(), 1)).isEqualTo("OK");
    assertThatThrownBy(() -> client.admin().repairTime())
        .hasMessageContainingAll("caller's clock is", "Correct the wrong clock");
    clock.correct();
    assertThatThrownBy(() -> client.createDirectory("/d/new"))
        .hasMessageContainingAll(
            "Cluster time is", error.isNegative() ? "behind" : "ahead of", "quorum repair-time");
    assertThat(client.admin().previewTimeRepair().getWrong()).isTrue();
    assertThat(warningCodes()).contains("CLUSTER_TIME_WRONG");

    repair();

    assertThat(warningCodes()).doesNotContain("CLUSTER_TIME_WRONG");
    client.createDirectory("/d/new");
    assertIsNow(client.getStatus("/d/new").value().getMtimeMillis());
    assertIsNow(client.getStatus("/d").value().getMtimeMillis());
    master.restart();
    client.createDirectory("/later");
    long term = master.leadership().term();
    assertThat(client.admin().repairTime().getWrong()).isFalse();
    assertThat(master.leadership().term()).isEqualTo(term);
  }

  @Test
  void aRetryFromBeforeTheJumpIsRefusedAlthoughItsClientWasForgotten() throws Exception {
    elect(Duration.ZERO);
    long minted = clock.wallMillis();
    assertThat(post("mkdir", "/once", minted, 1)).isEqualTo("OK");
    client.rename("/once", "/moved", false);
    elect(Duration.ofHours(2));
    await().until(() -> !hasRow(1, 1));
    // As a leader of release 0.4.0 does.
    master.journal(
        List.of(
            JournalRecord.newBuilder()
                .setExpireOperations(ExpireOperations.newBuilder().addForgotten(1))
                .build()));

    repair();

    assertThat(post("mkdir", "/once", minted, 1)).isEqualTo(EXPIRED);
    assertThat(client.exists("/once").value()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT2H", "P365D"})
  void idsOfEquallyWrongClientsAreRefusedWhenTheirTimeArrives(Duration error) throws Exception {
    elect(error);
    long early = clock.wallMillis();
    assertThat(post("mkdir", "/early", early, 1)).isEqualTo("OK");
    expireAnswerOf(2, 3);
    long late = clock.wallMillis();
    assertThat(post("mkdir", "/late", late, 4)).isEqualTo("OK");

    repair();

    await().until(() -> !hasRow(4, 1));
    expireAnswerOf(5, 6);
    clock.skip(Duration.ofMillis(early - clock.wallMillis()));
    assertThat(post("mkdir", "/early", early, 1)).isEqualTo(EXPIRED);
    clock.skip(Duration.ofMillis(late - clock.wallMillis()));
    assertThat(post("mkdir", "/late", late, 4)).isEqualTo(EXPIRED);
    assertThat(post("mkdir", "/new-client", late, 7)).isEqualTo("OK");
  }

  /** Lets more than a TTL pass for each caller, and waits until the leader has noticed that. */
  private void expireAnswerOf(int... callers) throws Exception {
    for (int caller : callers) {
      assertThat(post("mkdir", "/of-" + caller, clock.wallMillis(), caller)).isEqualTo("OK");
      clock.skip(Duration.ofMinutes(11));
      await().until(() -> !hasRow(caller, 1));
    }
  }

  @Test
  void theNumberOfASilentClientCanBeUsedAgain() throws Exception {
    elect(Duration.ZERO);
    expireAnswerOf(1, 2);
    assertThat(post("mkdir", "/again", clock.wallMillis(), 1)).isEqualTo("OK");
  }

  @Test
  void whatAWrongClockHasDatedStillExpires() throws Exception {
    master.with("cadastre.master.file.incomplete.scan.interval", "1s");
    elect(Duration.ZERO);
    client.createDirectory("/d");
    client.feeds().create("/d", FeedOptions.DEFAULT.withMaxAge(Duration.ofHours(1)));
    elect(YEAR);
    assertThat(post("create", "/d/open", clock.wallMillis(), 1)).isEqualTo("OK");
    repair();
    assertThat(client.exists("/d/open").value()).isTrue();

    clock.skip(Duration.ofDays(30));

    await().until(() -> !client.exists("/d/open").value());
    await()
        .until(() -> {
          try (AppliedView view = master.view()) {
            return FeedRows.all(view).get(0).getTrimmed().getSequence() > 0;
          }
        });
  }

  @Test
  void aReadOnlyClusterIsRepairedAgainAndAgain() {
    elect(Duration.ZERO);
    client.readOnly().turnOn("test", status -> {});
    for (Duration error : List.of(YEAR, Duration.ofHours(2))) {
      elect(error);
      repair();
    }
    client.readOnly().turnOff();
    client.createDirectory("/d");
    assertIsNow(client.getStatus("/d").value().getMtimeMillis());
  }

  @Test
  void aMarkFromTheFutureKeepsNothingFreshOnAnyMaster() throws Exception {
    Path store = Files.createDirectories(directory.resolve("store/d"));
    ReadOptions hourly = ReadOptions.DEFAULT.withSyncIntervalMillis(3_600_000);
    try (MasterCluster cluster = new MasterCluster(directory.resolve("cluster"));
        MetadataClient all = cluster.client()) {
      cluster.startAll();
      all.mount("/m", store.getParent().toUri().toString(), MountOptions.DEFAULT);
      setClocks(cluster, YEAR);
      await()
          .until(() -> {
            cluster.makeLeader((cluster.leader() + 1) % MasterCluster.SIZE);
            all.loadMetadata(
                "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), p -> {});
            return all.getStatus("/m").value().getChildrenSyncedMillis()
                > System.currentTimeMillis() + YEAR.toMillis() / 2;
          });
      await()
          .until(
              () -> cluster.master(cluster.leader()).look(TimeRepairTest::isMarked).orElse(false));
      for (int i = 0; i < MasterCluster.SIZE; i++) {
        Files.createFile(store.resolve("f" + i));
        assertThat(
                all.withReadFrom(ReadFrom.ANY)
                    .pinnedTo(cluster.address(i))
                    .exists("/m/d/f" + i, hourly)
                    .value())
            .isFalse();
      }

      setClocks(cluster, Duration.ZERO);
      // The leader first has to learn the corrected clocks of the others.
      await()
          .ignoreException(MetadataException.class)
          .until(() -> all.admin().repairTime() != null);

      for (int i = 0; i < MasterCluster.SIZE; i++) {
        MetadataClient one = all.withReadFrom(ReadFrom.ANY).pinnedTo(cluster.address(i));
        assertThat(one.exists("/m/d/f" + i, hourly).value()).isTrue();
      }
      all.createDirectory("/after");
      cluster.assertEqualStates();
    }
  }

  private static void setClocks(MasterCluster cluster, Duration error) {
    for (int i = 0; i < MasterCluster.SIZE; i++) {
      cluster.host(i).setClockOffset(error);
    }
  }

  private static boolean isMarked(AppliedView view) {
    long id = InodeRow.id(view.get(Family.CHILDREN, KeyLayout.child(InodeRow.ROOT_ID, "m")));
    return SyncRow.of(view, id).allMillis() > System.currentTimeMillis();
  }

  @Test
  void restoresAndHistoriesCrossARepair() throws Exception {
    Path root = Files.createDirectory(directory.resolve("backups"));
    Repository repository = new Repository(new DirectoryFiles(root));
    master.with("cadastre.master.backup.repository", root.toString());
    master.with("cadastre.master.archive.interval", "1s");
    elect(Duration.ZERO);
    await().until(() -> !repository.summaries().isEmpty());
    long before = create("/before");
    long beforeIndex = master.stateIndex();
    create("/last");
    elect(YEAR);
    assertThat(post("mkdir", "/wrong", clock.wallMillis(), 1)).isEqualTo("OK");
    long during = System.currentTimeMillis();
    repair();
    long after = create("/after");
    long afterIndex = master.stateIndex();
    master.restart();
    create("/end");
    long end = master.stateIndex();
    await().until(() -> RestorePlan.find(repository, "", RestorePoint.END).stateIndex() >= end);

    assertThat(RestorePlan.find(repository, "", at(before)).stateIndex())
        .isBetween(beforeIndex - 1, beforeIndex + 1);
    assertThat(RestorePlan.find(repository, "", at(after)).stateIndex())
        .isBetween(afterIndex - 1, afterIndex + 1);
    assertThatThrownBy(() -> RestorePlan.find(repository, "", at(during)))
        .hasMessageContainingAll("dated by a wrong clock", "--to-index");
    assertIsNow(RestorePlan.find(repository, "", RestorePoint.END).millis());
    assertIsNow(RecoveryWindow.of(repository).get(0).toMillis());
    new JournalRestore(root, Progress.NONE).verify("", at(after));
    assertThat(history(repository, "/after"))
        .singleElement()
        .satisfies(e -> assertIsNow(e.millis()));
    assertThat(warningCodes()).doesNotContain("LOG_ARCHIVE_INCOMPLETE");
  }

  @Test
  void aRestoreRefusesAWrongDateThatHasPassedBeforeTheRepair() throws Exception {
    Path root = Files.createDirectory(directory.resolve("backups"));
    Repository repository = new Repository(new DirectoryFiles(root));
    master.with("cadastre.master.backup.repository", root.toString());
    master.with("cadastre.master.archive.interval", "1s");
    // The right time is an hour ago, and the clock then jumps ten minutes ahead.
    elect(Duration.ofMinutes(-60));
    await().until(() -> !repository.summaries().isEmpty());
    elect(Duration.ofMinutes(-50));
    assertThat(post("mkdir", "/first", clock.wallMillis(), 1)).isEqualTo("OK");
    long during = clock.wallMillis();
    clock.skip(Duration.ofMinutes(1));
    assertThat(post("mkdir", "/second", clock.wallMillis(), 2)).isEqualTo("OK");
    clock.skip(Duration.ofMinutes(59));
    assertThat(post("mkdir", "/third", clock.wallMillis(), 3)).isEqualTo("OK");
    repair();
    create("/after");
    long end = master.stateIndex();
    await().until(() -> RestorePlan.find(repository, "", RestorePoint.END).stateIndex() >= end);

    assertThatThrownBy(() -> RestorePlan.find(repository, "", at(during)))
        .hasMessageContainingAll("dated by a wrong clock", "--to-index");
  }

  /** Returns a cluster time that only this change and the earlier ones have reached. */
  private long create(String path) {
    client.createDirectory(path);
    long millis = master.leadership().clock().millis();
    await().until(() -> master.leadership().clock().millis() > millis);
    return millis;
  }

  private static RestorePoint at(long millis) {
    return new RestorePoint(RestorePoint.Kind.TIME, millis);
  }

  private static List<PathEvent> history(Repository repository, String path) {
    List<PathEvent> events = new ArrayList<>();
    PathHistory.Listener listener =
        new PathHistory.Listener() {
          @Override
          public void event(PathEvent event) {
            events.add(event);
          }

          @Override
          public void gap(PathHistory.Gap gap) {
            throw new AssertionError(gap);
          }
        };
    PathHistory.Query query =
        new PathHistory.Query(NamespacePath.of(path), false, "", 0, System.currentTimeMillis());
    new PathHistory(repository, query, listener, Progress.NONE).read();
    return events;
  }
}
