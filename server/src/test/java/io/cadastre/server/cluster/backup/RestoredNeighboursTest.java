package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a restored cluster shares with its original: repository, tokens and other clusters. */
class RestoredNeighboursTest {
  private static final String REPOSITORY = "cadastre.master.backup.repository";

  @TempDir Path directory;
  private TestMaster original;
  private Path backups;

  @BeforeEach
  void start() {
    original = TestMaster.in(directory.resolve("original")).start();
    original.client().createDirectory("/a");
    backups = directory.resolve("backups");
  }

  @AfterEach
  void stop() {
    original.close();
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().until(condition);
  }

  private Said run(TestMaster master, String command) {
    return new Shell(directory, master.address()).run(command.split(" "));
  }

  /** Restores the storage of a stopped master, and does not start it. */
  private TestMaster restore(TestMaster into, Path from, String options) {
    String target = " --name m1 --dir " + into.directory().resolve("data");
    run(into, "journal restore --from " + from + target + " " + options).succeeds();
    return into;
  }

  private TestMaster copy() {
    run(original, "journal backup " + backups).succeeds();
    return restore(TestMaster.in(directory.resolve("copy")), backups, "--yes");
  }

  private static String group(TestMaster master) {
    return NodeIdentity.read(master.directory().resolve("data")).groupId().toString();
  }

  private static void awaitArchived(TestMaster master, Path root, String path) {
    long index = master.client().createDirectory(path).served().stateIndex();
    Repository own = new Repository(new DirectoryFiles(root), group(master));
    await(() -> RecoveryWindow.of(own).stream().anyMatch(window -> window.toIndex() >= index));
  }

  @Test
  void aCopyStaysOutOfItsOriginalsRepositoryUntilAManualBackup() {
    try (TestMaster copy = copy().with(REPOSITORY, backups.toString()).withHttp()) {
      copy.with("cadastre.master.archive.interval", "100ms").start();
      copy.client().createDirectory("/b");
      await(() -> copy.http("/health").contains("This clone makes no backups"));
      copy.stop();
      assertThat(backups.resolve(group(copy))).doesNotExist();

      copy.start();
      run(copy, "journal backup " + backups).succeeds();
      awaitArchived(copy, backups, "/c");
      assertThat(copy.http("/health")).doesNotContain("makes no backups");

      copy.stop();
      run(copy, "quorum recover --yes --dir " + copy.directory().resolve("data")).succeeds();
      awaitArchived(copy.start(), backups, "/d");
    }
  }

  @Test
  void otherLocalUsersCanReadNeitherTheStorageNorABackup() throws IOException {
    Path storage = original.directory().resolve("data");
    original.stop();
    Files.setAttribute(storage, "unix:mode", 0755);

    run(original.start(), "journal backup " + backups).succeeds();

    for (Path closed : List.of(storage, backups.resolve(group(original)))) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(closed)))
          .endsWith("---");
    }
  }

  @Test
  void aCopyUsesAnEmptyRepository() throws IOException {
    Path own = Files.createDirectory(directory.resolve("own"));
    try (TestMaster copy = copy().with(REPOSITORY, own.toString())) {
      awaitArchived(copy.with("cadastre.master.archive.interval", "100ms").start(), own, "/b");
    }
  }

  @Test
  void aTakeOverHasTheChangesAfterTheNewestBackup() {
    run(original, "journal backup " + backups).succeeds();
    original.stop();
    original.with(REPOSITORY, backups.toString()).with("cadastre.master.archive.interval", "100ms");
    awaitArchived(original.start(), backups, "/first");
    awaitArchived(original, backups, "/second");
    original.stop();

    restore(original, backups, "--yes --take-over").start();

    assertThat(original.client().exists("/second").value()).isTrue();
  }

  @Test
  void aTakeOverFromOneFolderComesAfterTheEpochsBesideIt() {
    Path first = backups.resolve(group(original));
    run(original, "journal backup " + backups).succeeds();
    original.stop();
    restore(original, backups, "--yes --take-over").start();
    long index = original.client().createDirectory("/second").served().stateIndex();
    run(original, "journal backup " + backups).succeeds();
    original.stop();
    // On a new disk, so only the repository knows of the second epoch.
    original.close();
    original = restore(TestMaster.in(directory.resolve("new")), first, "--yes --take-over").start();

    var served = original.client().createDirectory("/second").served();
    assertThat(served.epoch()).isEqualTo(3);
    assertThat(served.stateIndex()).isGreaterThan(index + 1_000_000);
  }

  @Test
  void aCopyHasNeitherTheTokensNorThePeersOfItsOriginal() throws IOException {
    Path lake = Files.createDirectory(directory.resolve("lake"));
    try (TestMaster paris = TestMaster.in(directory.resolve("paris")).start()) {
      for (TestMaster master : new TestMaster[] {original, paris}) {
        master.client().mount("/m", lake.toString(), MountOptions.DEFAULT.withWritable(true));
      }
      run(original, "cross-cluster join --as london").succeeds();
      run(paris, "cross-cluster join --as paris " + original.address()).succeeds();
      run(original, "security token create --user etl").succeeds();
      try (TestMaster copy = copy().start()) {
        assertThat(run(copy, "security token list").succeeds().out()).doesNotContain("etl");
        assertThat(run(copy, "cross-cluster list").out()).doesNotContain("london", "paris");
        assertThat(run(copy, "cross-cluster join --as london " + paris.address()).exit())
            .isNotZero();

        run(copy, "fs update-mount --activate --writable /m").succeeds();
        run(copy, "cross-cluster join --as staging " + paris.address()).succeeds();
        assertThat(run(paris, "fs ls /m").succeeds().out()).doesNotContain("by-copy");
        copy.client().createDirectory("/m/by-copy");
        await(() -> run(paris, "fs ls /m").out().contains("by-copy"));
      }

      original.stop();
      restore(original, backups, "--yes --take-over").start();
      original.client().createDirectory("/m/by-successor");
      await(() -> run(paris, "fs ls /m").out().contains("by-successor"));
      paris.client().createDirectory("/m/by-paris");
      await(() -> run(original, "fs ls /m").out().contains("by-paris"));
    }
  }

  @Test
  void aRepositoryThatCannotBePrunedStillGetsItsBackup() {
    run(original, "journal backup " + backups).succeeds();
    original.stop();
    AtomicBoolean failed = new AtomicBoolean();
    ObservedRepository store = new ObservedRepository();
    store.beforeEachRequest((request, path) -> {
      if (request.equals("list") && path.endsWith("/log")) {
        failed.set(true);
        throw new UfsException(UfsException.Kind.UNKNOWN, "503 SlowDown");
      }
    });
    try (TestMaster master =
        TestMaster.in(original.directory(), store.stores())
            .with("cadastre.cluster.members", original.place())
            .with(REPOSITORY, backups.toString())
            .with("cadastre.master.archive.interval", "0")
            .with("cadastre.master.backup.interval", "1s")) {
      master.start();
      await(() -> new Repository(new DirectoryFiles(backups)).summaries().size() > 1);
      assertThat(failed).isTrue();
    }
  }
}
