package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.LogArchive;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.RepositoryIdentity;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each way to damage, hide or swap the repository of a running cluster. No scheduled backup is due,
 * so only the leader's own checks can notice it.
 */
class RepositoryDamageTest {
  @TempDir Path directory;
  private final ObservedRepository store = new ObservedRepository();
  private volatile CompletableFuture<Void> manifestsAllowed =
      CompletableFuture.completedFuture(null);
  private volatile boolean isDenied;
  private final AtomicInteger identityReads = new AtomicInteger();
  private TestMaster master;
  private Path root;
  private String cluster;
  private int changes;

  @BeforeEach
  void start() throws IOException {
    root = Files.createDirectory(directory.resolve("backups"));
    store.beforeEachRequest(this::before);
    master =
        TestMaster.in(directory.resolve("master"), store.stores())
            .with("cadastre.master.backup.repository", root.toString())
            .with("cadastre.master.archive.interval", "100ms")
            .withHttp()
            .start();
    cluster = NodeIdentity.read(master.directory().resolve("data")).clusterId().toString();
    awaitRestorable();
    await()
        .until(() ->
            master.http("/metrics").matches("(?s).*\ncadastre_backup_confirmed_seconds [1-9].*"));
    awaitRestorable();
  }

  private void before(String request, String path) {
    if (isDenied) {
      throw new UfsException(UfsException.Kind.DENIED, "Permission denied");
    } else if (request.equals("create") && path.endsWith(".json")) {
      manifestsAllowed.join();
    } else if (request.equals("read") && path.startsWith(".cadastre-")) {
      identityReads.incrementAndGet();
    }
  }

  @AfterEach
  void stop() {
    manifestsAllowed.complete(null);
    master.close();
  }

  private long change() {
    return master.client().createDirectory("/d" + changes++).served().stateIndex();
  }

  private void awaitRestorable() {
    long index = change();
    JournalRestore restore = new JournalRestore(root, Progress.NONE);
    await()
        .ignoreExceptionsInstanceOf(MetadataException.class)
        .until(() -> restore.verify("", RestorePoint.END).stateIndex() >= index);
  }

  private void awaitHealthy() {
    awaitRestorable();
    await()
        .untilAsserted(
            () -> assertThat(master.http("/health")).doesNotContain("BACKUP_", "ARCHIVE"));
  }

  private void awaitWarning(String... parts) {
    await().untilAsserted(() -> assertThat(master.http("/health")).contains(parts));
  }

  private static List<Path> files(Path top, Predicate<Path> wanted) throws IOException {
    return TestFiles.finished(top).stream().filter(wanted).toList();
  }

  private static boolean isJson(Path file) {
    try {
      return Files.readAllBytes(file)[0] == '{';
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Path target(String kind) throws IOException {
    Path folder = root.resolve(cluster);
    return switch (kind) {
      case "chunk" -> files(folder.resolve("chunks2"), file -> !isJson(file)).get(0);
      case "chunk list" -> files(folder.resolve("chunks2"), RepositoryDamageTest::isJson).get(0);
      case "manifest" -> files(folder.resolve("backups"), file -> true).get(0);
      case "last log file" -> lastLogFile();
      case "earlier log file" -> {
        Path earlier = lastLogFile();
        awaitRestorable();
        yield earlier;
      }
      case "folder" -> folder;
      default -> folder.resolve(kind);
    };
  }

  /** The newest file that has entries. */
  private Path lastLogFile() throws IOException {
    String digest =
        new LogArchive(new DirectoryFiles(root), cluster + "/")
            .files(0).stream()
                .filter(file -> file.last() >= file.first())
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .digest();
    try (Stream<Path> all =
        Files.find(
            root.resolve(cluster + "/log"),
            2,
            (file, attributes) -> file.toString().endsWith(digest))) {
      return all.findFirst().orElseThrow();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "delete, chunk, BACKUP_FAILING",
    "truncate, chunk, BACKUP_FAILING",
    "overwrite, chunk, BACKUP_FAILING",
    "overwrite, chunk list, BACKUP_FAILING",
    "delete, manifest, BACKUP_FAILING",
    "overwrite, manifest, BACKUP_FAILING",
    "delete, last log file, LOG_ARCHIVE_INCOMPLETE",
    "delete, earlier log file, LOG_ARCHIVE_INCOMPLETE",
    "overwrite, earlier log file, LOG_ARCHIVE_INCOMPLETE",
    "delete, log, LOG_ARCHIVE_INCOMPLETE",
    "delete, folder, cannot be restored"
  })
  void damageIsReportedUntilABackupRepairsIt(String action, String kind, String warning)
      throws IOException {
    Path target = target(kind);
    manifestsAllowed = new CompletableFuture<>();
    switch (action) {
      case "delete" -> Files.move(target, directory.resolve("deleted"));
      case "truncate" -> Files.write(target, new byte[1]);
      default -> Files.write(target, new byte[(int) Files.size(target)]);
    }
    awaitWarning(warning);
    manifestsAllowed.complete(null);
    awaitHealthy();
  }

  @Test
  void anUnreadableRepositoryIsReported() {
    isDenied = true;
    awaitWarning("BACKUP_FAILING", "Permission denied");
    isDenied = false;
    awaitHealthy();
  }

  /** Waits until several rounds of the archiver have begun. */
  private void awaitRounds() {
    int reads = identityReads.get();
    await().until(() -> identityReads.get() > reads + 5);
  }

  /** Replaces the repository in one step, as a mount or an unmount does. */
  private void swap(Path replacement, String keptAs) throws IOException {
    store.pause(() -> {
      Files.move(root, directory.resolve(keptAs));
      Files.move(replacement, root);
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEmptyOrOtherDirectoryGetsNoFileAlsoAfterARestart(boolean hasIdentity) throws IOException {
    Path other = Files.createDirectory(directory.resolve("other"));
    if (hasIdentity) {
      RepositoryIdentity.ensure(new DirectoryFiles(other), cluster);
    }
    swap(other, "volume");
    List<Path> before = files(root, file -> true);
    change();
    awaitWarning("BACKUP_FAILING", "cadastre journal backup --init");
    master.restart();
    await().until(() -> master.http("/metrics").contains("\ncadastre_backup_confirmed_seconds 0"));
    awaitWarning("BACKUP_FAILING", "cadastre journal backup --init");
    assertThat(
            new Shell(directory, master.address()).run("journal", "backup", root.toString()).err())
        .contains("--init");
    awaitRounds();
    assertThat(files(root, file -> true)).isEqualTo(before);

    swap(directory.resolve("volume"), "other");
    awaitHealthy();
    assertThat(files(root.resolve(cluster + "/backups"), file -> true)).as("no gap").hasSize(1);
  }

  @Test
  void initStartsANewRepositoryAndRetiresTheOldOne() throws IOException {
    swap(Files.createDirectory(directory.resolve("new")), "old");
    awaitWarning("--init");
    Shell shell = new Shell(directory, master.address());
    await().until(() -> shell.run("journal", "backup", "--init").exit() == 0);
    awaitHealthy();

    swap(directory.resolve("old"), "new");
    awaitWarning("identifies another repository");
  }

  @Test
  void anEarlierSnapshotOfTheRepositoryGetsABackup() throws IOException {
    Path snapshot = directory.resolve("snapshot");
    store.pause(() -> {
      for (Path file : files(root, any -> true)) {
        Path copy = snapshot.resolve(root.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    });
    awaitRestorable();
    swap(snapshot, "later");
    awaitHealthy();
  }

  @Test
  void anIdleClusterKeepsProvingThatItsArchiveIsCurrent() throws IOException {
    LogArchive archive = new LogArchive(new DirectoryFiles(root), cluster + "/");
    long millis = archive.newest().orElseThrow().millis();
    await()
        .atMost(Duration.ofSeconds(45))
        .until(() -> archive.newest().orElseThrow().millis() > millis + 5_000);
  }
}
