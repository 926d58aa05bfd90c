package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.MetadataClient;
import io.cadastre.journal.backup.DirectoryFiles;
import io.cadastre.journal.backup.RecoveryWindow;
import io.cadastre.journal.backup.Repository;
import io.cadastre.journal.backup.RestorePlan;
import io.cadastre.journal.backup.RestorePoint;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A repository that is away for longer than the log waits for it. */
class ArchiveGapTest {
  @TempDir Path directory;

  @Test
  void whatWasPurgedIsAGapAndABackupClosesIt() throws Exception {
    Path place = Files.createDirectory(directory.resolve("backups"));
    Repository repository = new Repository(new DirectoryFiles(place));
    try (TestMaster master =
        TestMaster.in(directory.resolve("master"))
            .with("cadastre.master.backup.repository", place.toString())
            .with("cadastre.master.archive.interval", "100ms")
            .with("cadastre.master.archive.hold", "1MB")
            .with("cadastre.master.raft.segment.size", "1MB")
            .with("cadastre.master.snapshot.entries", "10")
            .start()) {
      MetadataClient client = master.client();
      client.createDirectory("/d");
      await().until(() -> !RecoveryWindow.of(repository).isEmpty());

      Path away = Files.move(place, directory.resolve("away"));
      byte[] large = new byte[30_000];
      for (int i = 0; i < 200; i++) {
        new Random(i).nextBytes(large);
        client.setAttributes("/d", AttributeChanges.NONE.xattr("a", ByteString.copyFrom(large)));
        if (i % 50 == 49) {
          client.admin().checkpoint(master.address());
        }
      }
      Files.move(away, place);

      long last = client.createDirectory("/e").served().stateIndex();
      await()
          .until(() ->
              RecoveryWindow.of(repository).stream().anyMatch(window -> window.toIndex() >= last));
      List<RecoveryWindow> windows = RecoveryWindow.of(repository);
      assertThat(windows).hasSize(2);
      assertThat(RestorePlan.find(repository, "", RestorePoint.END).stateIndex())
          .isGreaterThanOrEqualTo(last);
      RestorePoint lost = new RestorePoint(RestorePoint.Kind.INDEX, windows.get(0).toIndex() + 1);
      assertThatThrownBy(() -> RestorePlan.find(repository, "", lost))
          .hasMessageContaining("the next backup is " + repository.backups().get(1).id());
    }
  }
}
