package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.net.FreePorts;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.raft.storage.StorageLock;
import io.cadastre.journal.raft.storage.Survivor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** `journal backup`, `backups` and `restore` on a recorded storage, and what they refuse. */
class BackupCommandsTest {
  private static final Path RESOURCES = Path.of("../journal/src/test/resources");
  private static final String CLUSTER = "00000000-0000-4000-8000-00000000f001";

  @TempDir Path directory;
  private Path storage;
  private Path repository;
  private Path target;

  @BeforeEach
  void copy() throws IOException {
    storage = directory.resolve("storage");
    repository = directory.resolve("backups");
    target = directory.resolve("target");
    copy(RESOURCES.resolve("format-4/storage"), storage);
    copy(RESOURCES.resolve("repository-1"), repository);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  private CliRunner.Result run(String... words) {
    return new CliRunner(directory).run(words);
  }

  private CliRunner.Result restore(String... more) {
    return run(
        Stream.concat(
                Stream.of("journal", "restore", "--from", repository.toString()), Stream.of(more))
            .toArray(String[]::new));
  }

  private CliRunner.Result restoreMaster(String... more) {
    return restore(
        Stream.concat(
                Stream.of("--dir", target.toString(), "--name", "m1", "--yes"), Stream.of(more))
            .toArray(String[]::new));
  }

  private static void refused(CliRunner.Result result, int exit, String... words) {
    assertThat(result.err()).contains(words).doesNotContain("Exception");
    assertThat(result.exit()).isEqualTo(exit);
  }

  /** The manifest with something else in it, and the name that fits. */
  private void alter(String pattern, String replacement) throws Exception {
    Path manifest;
    try (Stream<Path> files = Files.walk(repository)) {
      manifest = files.filter(file -> file.toString().endsWith(".json")).findFirst().orElseThrow();
    }
    String json = Files.readString(manifest).replaceAll(pattern, replacement);
    byte[] hash =
        MessageDigest.getInstance("SHA-256").digest(json.getBytes(StandardCharsets.UTF_8));
    Files.delete(manifest);
    Files.writeString(manifest.resolveSibling(HexFormat.of().formatHex(hash) + ".json"), json);
  }

  @Test
  void aStoppedMasterIsBackedUpListedCheckedAndRestored() throws Exception {
    CliRunner.Result made =
        run("journal", "backup", repository.toString(), "--dir", storage.toString());
    assertThat(made.exit()).isZero();
    assertThat(made.out()).contains("589 rows", " chunks, 0 of them new");
    CliRunner.Result listed = run("journal", "backups", repository.toString());
    assertThat(listed.lines()).hasSize(3);
    assertThat(listed.out()).contains("UNCONFIRMED", CLUSTER);
    assertThat(restore("--verify-only").out()).contains("The whole backup was read");
    assertThat(restoreMaster("--dry-run").out())
        .contains("It becomes m1 of a new cluster", "starts as a voter");
    assertThat(target).doesNotExist();
    CliRunner.Result restored = restoreMaster();
    assertThat(restored.exit()).isZero();
    theOthersAreRestoredByTheLineThatItPrints(restored.out());
  }

  @Test
  void thePrintedCommandKeepsTheConfigurationFileAndQuotesPaths() throws IOException {
    Path conf = Files.writeString(directory.resolve("site.properties"), "cadastre.master.name=m1");
    target = directory.resolve("my data");
    assertThat(restoreMaster("--conf", conf.toString()).out())
        .contains(" --conf " + conf + " --dir '" + target + "' --name NAME");
  }

  @Test
  void pruningSaysWhichChunksItSpares() throws IOException {
    Files.writeString(repository.resolve(CLUSTER + "/chunks/" + "f".repeat(64)), "x");
    assertThat(run("journal", "prune", repository.toString(), "--keep", "1s", "--yes").out())
        .contains("1 unused chunks are kept until they are 48 hours old");
  }

  @Test
  void withoutANameTheRepositoryOfTheLocalClusterIsMeant() throws IOException {
    Path local = directory.resolve("cluster");
    String member = "m1=127.0.0.1:27100:27101:27102";
    Files.createDirectories(local.resolve("m1"));
    Files.writeString(local.resolve("local.properties"), "cadastre.cluster.members=" + member);
    Files.writeString(
        local.resolve("m1/cadastre.properties"),
        "cadastre.master.name=m1\ncadastre.cluster.members="
            + member
            + "\ncadastre.master.backup.repository="
            + repository);
    Files.createDirectories(directory.resolve(".cadastre"));
    Files.writeString(directory.resolve(".cadastre/last-local"), local.toString());
    assertThat(run("journal", "backups").out()).contains(CLUSTER);
    refused(run("--masters", "127.0.0.1:1", "journal", "backups"), 2, "Missing backup repository");
  }

  @Test
  void oldBackupsGoAndTheNewestThreeStay() {
    for (int i = 0; i < 3; i++) {
      assertThat(
              run("journal", "backup", repository.toString(), "--dir", storage.toString()).exit())
          .isZero();
    }
    String[] prune = {"journal", "prune", repository.toString(), "--keep", "0s"};
    assertThat(run(prune).exit()).isEqualTo(2);
    assertThat(run("journal", "backups", repository.toString()).lines()).hasSize(5);
    CliRunner.Result asked = new CliRunner(directory).typing("y\n").run(prune);
    assertThat(asked.exit()).isZero();
    assertThat(asked.out()).contains("Old: 2026");
    assertThat(run("journal", "backups", repository.toString()).lines()).hasSize(4);
    assertThat(run(prune).out()).contains("Nothing is old enough");
  }

  /**
   * Covers a {@code --to-time}, {@code --to-index} or {@code --before-index} that the backups and
   * the archived log do not cover, two of these options together, or a malformed time. The error
   * says "cannot restore to POINT", with the nearest available points, or the valid forms. The exit
   * code is 2.
   */
  @Test
  @Tag("bad-input:restore.point")
  void anyMomentBehindABackup() {
    repository = RESOURCES.resolve("log-archive-1").toAbsolutePath();
    assertThat(run("journal", "backups", repository.toString()).out())
        .contains("Recovery window from 2026-12-21T10:41:", "index 2 to 116");
    assertThat(restore("--verify-only", "--to-index", "73").out())
        .contains("Then 71 entries of the log, to state index 73");
    assertThat(restoreMaster("--to-time", "2026-12-21 10:41:35Z").out())
        .contains("the state had the hash", " --to-index ");
    refused(
        restore("--verify-only", "--to-index", "1,000"),
        2,
        "cannot restore to index 1000",
        "index 116");
    refused(
        restore("--verify-only", "--to-time", "2026-12-20"), 2, "The earliest backup is 20261221T");
    refused(
        restore("--verify-only", "--to-time", "yesterday"),
        2,
        "--to-time: got 'yesterday'; expected a date such as",
        "how long ago, such as 10m");
    refused(restore("--verify-only", "--to-time", "1h", "--to-end"), 2, "--to-end");
  }

  /**
   * Covers a {@code --to-index} or {@code --before-index} that is not a state index. The error says
   * "expected a state index". The exit code is 2.
   */
  @Test
  @Tag("bad-input:restore.index")
  void beforeAnIndexEndsAtThePreviousOne() {
    repository = RESOURCES.resolve("log-archive-1").toAbsolutePath();
    assertThat(restoreMaster("--before-index", "74").out())
        .contains("all changes up to state index 73 ", " --to-index 73 ");
    // The entry itself need not be archived yet.
    assertThat(restore("--verify-only", "--before-index", "117").out())
        .contains("to state index 116 ");
    for (String wrong : List.of("0", "-5", "10m", "9".repeat(20))) {
      refused(
          restore("--verify-only", "--before-index=" + wrong),
          2,
          "--before-index: got '" + wrong + "'; expected a state index");
    }
    refused(restore("--before-index", "9", "--to-index", "8"), 2, "mutually exclusive");
  }

  @Test
  void aRestoreThatDoesNotAskPrintsThePointInTime() {
    repository = RESOURCES.resolve("log-archive-1").toAbsolutePath();
    CliRunner.Result result = restoreMaster("--to-time", "2026-12-21 19:41:35");
    assertThat(result.err())
        .contains("--to-time is 2026-12-21 19:41:35.000 +09:00 (2026-12-21T10:41:35");
    assertThat(result.out()).containsPattern("up to state index \\d+ at 2026-12-21T10:41:3");
  }

  private void theOthersAreRestoredByTheLineThatItPrints(String out) {
    Matcher line = Pattern.compile("  cadastre (journal restore .*)").matcher(out);
    assertThat(line.find()).isTrue();
    Path other = directory.resolve("other");
    String[] words =
        (line.group(1).replace("NAME", "m2").replace(target.toString(), other.toString())
                + " --yes")
            .split(" ");
    assertThat(run(words).exit()).isZero();
    assertThat(NodeIdentity.read(other).clusterId())
        .isEqualTo(NodeIdentity.read(target).clusterId());
  }

  @Test
  void aDiskThatIsRecoveredInAnotherMachineGetsItsNewAddress() throws Exception {
    String name = NodeIdentity.read(storage).nodeName();
    List<Integer> ports = FreePorts.find(3);
    String member = name + "=127.0.0.1:" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2);
    Path conf =
        Files.write(
            storage.resolveSibling("moved.properties"),
            List.of(
                "cadastre.master.name = " + name,
                "cadastre.master.storage.dir = " + storage,
                "cadastre.cluster.members = " + member));
    String[] recover = {"quorum", "recover", "--conf", conf.toString(), "--timeout", "1s"};

    assertThat(run(with(recover, "--dry-run")).out()).contains(member);
    assertThat(run(with(recover, "--yes")).exit()).isZero();

    assertThat(Survivor.clientAddresses(new StorageDirectory(storage), NodeIdentity.read(storage)))
        .containsExactly("127.0.0.1:" + ports.get(1));
  }

  /**
   * Covers {@code --skip-entry} with an entry that was already applied or is not in the log. The
   * error gives the range of entries that can be skipped. The exit code is 2.
   */
  @Test
  @Tag("bad-input:recover.skip")
  void aDamagedStorageIsRecoveredFromBackupsAndTheRecoveryUndone() throws Exception {
    Path table;
    try (Stream<Path> files = Files.list(storage.resolve("store"))) {
      table = files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
    Files.delete(table);
    Path log = storage.resolve("raft/" + CLUSTER + "/current/log_59-108");
    byte[] segment = Files.readAllBytes(log);
    segment[segment.length / 2] ^= 1;
    Files.write(log, segment);
    Map<String, String> damaged = digests(storage);

    String[] recover = {"quorum", "recover", "--dir", storage.toString()};
    assertThat(run(recover).exit()).isEqualTo(8);
    String[] from = {"--from", repository.toString()};
    refused(
        run(with(recover, with(from, "--skip-entry", "7"))), 2, "entry 7 has already been applied");
    assertThat(run(with(recover, with(from, "--dry-run"))).out())
        .contains("is rebuilt from backup 20261221T072423Z-202");
    assertThat(digests(storage)).isEqualTo(damaged);
    assertThat(run(with(recover, with(from, "--yes"))).exit()).isZero();
    assertThat(run("journal", "verify", "--dir", storage.toString()).exit()).isZero();

    assertThat(run("journal", "undo", "--dir", storage.toString(), "--yes"))
        .asString()
        .contains("of cluster " + CLUSTER + " again");
    assertThat(digests(storage)).isEqualTo(damaged);
  }

  @Test
  @Tag("bad-input:undo.nothing")
  void nothingToUndo() {
    refused(run("journal", "undo", "--dir", storage.toString()), 1, "There is nothing to undo");
  }

  private static String[] with(String[] words, String... more) {
    return Stream.concat(Stream.of(words), Stream.of(more)).toArray(String[]::new);
  }

  /** Of all files but the lock and what was moved aside. */
  private static Map<String, String> digests(Path storage) throws Exception {
    Map<String, String> digests = new TreeMap<>();
    try (Stream<Path> files = Files.walk(storage)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = storage.relativize(file).toString();
        if (!name.startsWith("replaced-") && !name.equals("master.lock")) {
          byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
          digests.put(name, HexFormat.of().formatHex(hash));
        }
      }
    }
    return digests;
  }

  @Test
  void whatWasThereIsKept() throws IOException {
    copy(storage, target);
    assertThat(restoreMaster().exit()).isZero();
    try (Stream<Path> files = Files.list(target)) {
      Path aside =
          files
              .filter(file -> file.getFileName().toString().startsWith("replaced-"))
              .findFirst()
              .orElseThrow();
      assertThat(NodeIdentity.read(aside)).isEqualTo(NodeIdentity.read(storage));
    }
  }

  /**
   * Covers an offline {@code journal backup} of a running master. The error says "The storage
   * directory is in use by a running master or another tool". The exit code is 5.
   */
  @Test
  @Tag("bad-input:backup.running")
  void aMasterThatRuns() {
    try (StorageLock lock = StorageLock.acquire(storage)) {
      refused(
          run("journal", "backup", repository.toString(), "--dir", storage.toString()),
          5,
          "in use by a running master",
          "Stop that process first");
      assertThat(lock).isNotNull();
    }
  }

  /**
   * Covers a repository inside the storage directory, or the reverse. The error says "it must be
   * outside the master's storage directory and must not contain it". The exit code is 2.
   */
  @Test
  @Tag("bad-input:backup.inside")
  void aRepositoryInsideTheStorage() {
    refused(
        run(
            "journal",
            "backup",
            storage.resolve("backups").toString(),
            "--dir",
            storage.toString()),
        2,
        "must be outside the master's storage directory");
    assertThat(storage.resolve("backups")).doesNotExist();
  }

  /**
   * Covers a repository such as {@code gs://bucket/x}, or no repository at all. The error lists the
   * installed schemes, or names the key to set. The exit code is 2.
   */
  @Test
  @Tag("bad-input:backup.scheme")
  void aRepositoryInAStoreThatIsNotInstalled() {
    refused(
        run("journal", "backup", "gs://bucket/backups", "--dir", storage.toString()),
        2,
        "no store plugin for the scheme 'gs' is installed");
    refused(run("journal", "backups"), 2, "Missing backup repository", "backup.repository");
  }

  /**
   * Covers an unknown {@code --backup} id, or a repository without backups. The error says "There
   * is no backup ID", with the available backups. The exit code is 1.
   */
  @Test
  @Tag("bad-input:backup.unknown")
  void aBackupThatIsNotThere() throws IOException {
    refused(
        restore("--verify-only", "--backup", "x"),
        1,
        "There is no backup x",
        "Available backups: 2026");
    repository = Files.createDirectory(directory.resolve("empty"));
    refused(restore("--verify-only"), 1, "There is no backup in");
    repository = directory.resolve("missing");
    refused(restore("--verify-only"), 1, "There is no directory");
  }

  /**
   * Covers a repository with backups of several clusters. The error lists each folder with its
   * newest backup, cluster and epoch. Pass one folder to {@code --from}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:backup.clusters")
  void backupsOfSeveralClusters() throws Exception {
    Path other = directory.resolve("second");
    copy(repository, other);
    String id = UUID.randomUUID().toString();
    Path first = repository;
    repository = other;
    alter(CLUSTER, id);
    Files.move(other.resolve(CLUSTER), first.resolve(id));
    repository = first;
    refused(restoreMaster(), 2, "several clusters", " of " + CLUSTER, " of " + id);
    repository = first.resolve(CLUSTER);
    assertThat(restore("--verify-only").exit()).isZero();
  }

  /**
   * Covers a backup from a later release. The error says "This release cannot read backup ID", with
   * the release that created it. The exit code is 2.
   */
  @Test
  @Tag("bad-input:backup.newer")
  void aBackupOfANewerRelease() throws Exception {
    alter("\"format\":1", "\"format\":9");
    alter("\"release\":\"[^\"]*\"", "\"release\":\"7.1\"");
    refused(restoreMaster(), 2, "This release cannot read backup", "created by release 7.1");
  }

  /**
   * Covers a target directory with unrelated files. The error says "The directory contains files
   * that are not a master's storage", with one of them. The exit code is 4.
   */
  @Test
  @Tag("bad-input:backup.foreign")
  void aTargetThatHoldsSomethingElse() throws IOException {
    Files.createDirectory(target);
    Files.writeString(target.resolve("thesis.txt"), "x");
    refused(restoreMaster(), 4, "not a master's storage", "thesis.txt");
  }

  /**
   * Covers {@code --cluster-id} of the original cluster, or of a clone from another backup. The
   * error says "was not restored from this backup". Use the command that the first restore printed.
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:backup.cluster.id")
  void aClusterIdThatWasNotRestoredFromThisBackup() {
    for (String id : new String[] {CLUSTER, UUID.randomUUID().toString()}) {
      refused(restoreMaster("--cluster-id", id), 2, id + " was not restored from this backup");
    }
    assertThat(target).doesNotExist();
  }

  /**
   * Covers too little disk space. The error says "not enough disk space", with the bytes needed and
   * free. The exit code is 8.
   */
  @Test
  @Tag("bad-input:backup.room")
  void aDiskWithTooLittleRoom() throws Exception {
    alter("\"plainBytes\":[0-9]+", "\"plainBytes\":1000000000000000");
    refused(restoreMaster(), 8, "not enough disk space", " are needed", " are free");
    assertThat(target).doesNotExist();
  }

  /**
   * Covers {@code journal restore} without {@code --yes} and without a terminal. The error says
   * what the restore would do, and asks for {@code --yes}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:backup.unanswered")
  void nobodyToAsk() {
    refused(
        restore("--dir", target.toString(), "--name", "m1"),
        2,
        "589 rows",
        "standard input is not a terminal",
        "--yes");
    assertThat(target).doesNotExist();
  }
}
