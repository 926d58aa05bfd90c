package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AdminClient;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.backup.Backup;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.Progress;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.journal.tools.JournalRestore;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that backs itself up, with its log; and the moments that are restored from that. */
class ScheduledBackupTest {
  @TempDir Path directory;

  private static void awaitConfirmed(Repository repository, int count) {
    await()
        .until(() ->
            repository.backups().stream()
                    .filter(backup -> backup.state() == Backup.State.CONFIRMED)
                    .count()
                >= count);
  }

  /** Changes the namespace, and has the masters hash it now and then. */
  private static List<CheckStateResult> moments(MetadataClient client, String name) {
    List<CheckStateResult> moments = new ArrayList<>();
    client.createDirectory("/" + name);
    for (int i = 0; i < 30; i++) {
      client.createDirectory("/" + name + "/" + i);
      if (i % 2 == 1) {
        client.rename("/" + name + "/" + i, "/" + name + "/renamed-" + i, false);
      }
      if (i % 15 == 7) {
        moments.add(client.admin().checkState());
      }
    }
    return moments;
  }

  private void theyAreRestored(Path place, List<CheckStateResult> live) throws Exception {
    Repository repository = new Repository(new DirectoryFiles(place));
    long last = live.get(live.size() - 1).getIndex();
    await()
        .until(() ->
            RecoveryWindow.of(repository).stream().anyMatch(window -> window.toIndex() >= last));
    JournalRestore restore = new JournalRestore(place, Progress.NONE);
    for (CheckStateResult moment : live) {
      Path storage = directory.resolve("at-" + moment.getIndex());
      JournalRestore.Preview preview =
          restore.preview(
              "",
              new RestorePoint(RestorePoint.Kind.INDEX, moment.getIndex()),
              new JournalRestore.Target(storage, "m1", null));
      assertThat(preview.restorePlan().stateIndex()).isEqualTo(moment.getIndex());
      assertThat(restore.restore(preview).hash().orElseThrow().hash())
          .isEqualTo(moment.getMembers(0).getHash());
    }
  }

  /** Such a request blocks other backups of that master for two minutes. */
  @Test
  void aBackupThatWasRequestedAndNeverStartedDoesNotHoldUpTheSchedule() throws Exception {
    String place = Files.createDirectory(directory.resolve("backups")).toString();
    try (TestMaster master =
        TestMaster.in(Files.createDirectory(directory.resolve("master")))
            .with("cadastre.master.backup.repository", place)
            .with("cadastre.master.backup.interval", "3s")
            .start()) {
      AdminClient admin = master.client().admin();
      awaitConfirmed(new Repository(new DirectoryFiles(Path.of(place))), 1);
      await()
          .ignoreExceptionsInstanceOf(MetadataException.class)
          .untilAsserted(() -> admin.startBackup(master.address(), place, Map.of()));

      await().until(() -> !admin.backup(master.address()).getState().equals("WAITING"));
    }
  }

  @Test
  void backupsAreMadeWhoeverLeads() throws Exception {
    Path place = Files.createDirectory(directory.resolve("backups"));
    Repository repository = new Repository(new DirectoryFiles(place));
    try (MasterCluster cluster =
            new MasterCluster(
                directory.resolve("masters"),
                PlantedBug.NONE,
                Map.of(
                    "cadastre.master.backup.repository",
                    place.toString(),
                    "cadastre.master.backup.interval",
                    "5s",
                    "cadastre.master.archive.interval",
                    "200ms"));
        MetadataClient client = cluster.client()) {
      awaitConfirmed(repository, 1);
      List<CheckStateResult> live = new ArrayList<>(moments(client, "before"));
      cluster.kill(cluster.leader());
      cluster.startAll();
      live.addAll(moments(client, "after"));
      theyAreRestored(place, live);
      awaitConfirmed(repository, 3);
      assertThat(cluster.halted()).isEmpty();
    }
  }
}
