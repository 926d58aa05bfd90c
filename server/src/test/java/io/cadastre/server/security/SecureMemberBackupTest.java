package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Scheduled backups and the log archive, under TLS, while voters and readers come and go. */
@Timeout(480)
class SecureMemberBackupTest {
  private static final Duration LIFE = Duration.ofDays(365);

  /** Two hosts, as far as certificates go. */
  private static final List<String> HOSTS = List.of("127.0.0.1", "localhost");

  @TempDir private Path directory;
  private final List<Integer> ports = FreePorts.find(6);
  private final List<InProcessMaster> running = new ArrayList<>();
  private final List<String> halted = new CopyOnWriteArrayList<>();
  private CertificateDirectory authority;
  private Path backups;
  private Shell admin;
  private MetadataClient client;

  private String address(int member) {
    return HOSTS.get(member) + ":" + ports.get(3 * member + 1);
  }

  private String place(int member) {
    return "m%d=%s:%d:%d:%d"
        .formatted(
            member + 1,
            HOSTS.get(member),
            ports.get(3 * member),
            ports.get(3 * member + 1),
            ports.get(3 * member + 2));
  }

  private Shell shell(Map<String, String> settings) throws IOException {
    Path file = Files.createTempFile(directory, "site", ".properties");
    Files.write(file, settings.entrySet().stream().map(Object::toString).toList());
    return new Shell(directory, address(0) + "," + address(1), file);
  }

  /** The first master's configuration never names the second. */
  private void formatAndStart(int member, String... format) throws IOException {
    String name = "m" + (member + 1);
    Map<String, String> settings =
        SecureJoinTest.settings(authority.master(name, List.of(HOSTS.get(member)), LIFE));
    settings.put("cadastre.master.name", name);
    settings.put("cadastre.cluster.members", member == 0 ? place(0) : place(0) + "," + place(1));
    settings.put("cadastre.master.storage.dir", directory.resolve(name).toString());
    settings.put("cadastre.master.http.enabled", "false");
    settings.put("cadastre.security.superuser", "admin");
    settings.put("cadastre.master.backup.repository", backups.toString());
    settings.put("cadastre.master.backup.interval", "3s");
    settings.put("cadastre.master.archive.interval", "200ms");
    shell(settings).run(format).succeeds();
    running.add(
        InProcessMaster.start(
            settings, (reason, cause) -> halted.add(name + ": " + reason), PlantedBug.NONE));
  }

  @AfterEach
  void stop() {
    if (client != null) {
      client.close();
    }
    running.forEach(InProcessMaster::kill);
  }

  @Test
  void theArchiveLeadsFromTheFirstBackupToTheLast() throws Exception {
    authority = CertificateDirectory.create(directory.resolve("ca"), "ca");
    backups = Files.createDirectory(directory.resolve("backups"));
    TlsFiles own = authority.user("admin", List.of(), LIFE);
    admin = shell(SecureJoinTest.settings(own));
    formatAndStart(0, "journal", "format", "--yes");
    client =
        MetadataClient.builder()
            .masters(List.of(address(0), address(1)))
            .tls(own)
            .user("admin")
            .callTimeout(Waits.TIMEOUT)
            .build();
    String first = awaitBackupBy("m1").id();
    formatAndStart(1, "journal", "format", "--yes", "--join", address(0), "--timeout", "90s");

    quorum("add", place(1), "--reader");
    awaitBackupBy("m2");
    quorum("promote", "m2");
    quorum("demote", "m1");
    awaitBackupBy("m1");
    quorum("remove", "m1");
    awaitBackupBy("m2");
    quorum("add", place(0), "--reader");
    quorum("promote", "m1");
    awaitBackupBy("m1");
    assertThat(halted).isEmpty();
    quorum("remove", "m2");
    awaitBackupBy("m1");

    assertRestored(first);
  }

  private void quorum(String... change) {
    List<String> words = new ArrayList<>(List.of("quorum"));
    words.addAll(List.of(change));
    words.addAll(List.of("--yes", "--timeout", "120s"));
    admin.run(words.toArray(String[]::new)).succeeds();
  }

  /** Makes a change, and waits for a confirmed backup of it by this master. */
  private Backup awaitBackupBy(String node) {
    long index = client.createDirectory("/" + UUID.randomUUID()).served().stateIndex();
    Repository repository = new Repository(new DirectoryFiles(backups));
    return await()
        .until(
            () ->
                repository.backups().stream()
                    .filter(backup -> backup.state() == Backup.State.CONFIRMED)
                    .filter(backup -> backup.manifest().source().node().equals(node))
                    .filter(backup -> backup.manifest().source().stateIndex() >= index)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  /** Replays the archive from one backup to the newest, and compares the hashes. */
  private void assertRestored(String first) throws Exception {
    Repository repository = new Repository(new DirectoryFiles(backups));
    List<Backup> all = repository.backups();
    Backup last = all.get(all.size() - 1);
    long index = last.manifest().source().stateIndex();
    await()
        .until(() -> RestorePlan.find(repository, first, RestorePoint.END).stateIndex() >= index);
    JournalRestore restore = new JournalRestore(backups, Progress.NONE);
    JournalRestore.Preview preview =
        restore.preview(
            first,
            new RestorePoint(RestorePoint.Kind.INDEX, index),
            new JournalRestore.Target(directory.resolve("restored"), "m1", null));
    assertThat(restore.restore(preview).hash()).contains(last.manifest().hash());
  }
}
