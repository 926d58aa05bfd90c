package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.server.badinput.Shell;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a load says that it did is what it did, and all of what it saw. */
class LoadCountsTest {
  private static void addsUp(LoadMetadataProgress end) {
    assertThat(end.getCreated() + end.getUpdated() + end.getReplaced() + end.getUnchanged())
        .isEqualTo(end.getDirectories() + end.getFiles());
  }

  @Test
  void theCountsOfALoadAddUp(@TempDir Path directory) {
    try (SyncFixture sync = new SyncFixture(directory)) {
      for (int i = 0; i < 5; i++) {
        sync.store.write("d/f" + i, 1);
      }
      sync.start();
      LoadMetadataProgress first = sync.load("/m", ALL);
      addsUp(first);
      assertThat(first.getCreated()).isEqualTo(6);
      sync.store.write("d/f1", 9);
      LoadMetadataProgress again = sync.load("/m", ALL);
      addsUp(again);
      assertThat(again.getUpdated()).isEqualTo(1);
      Shell shell = new Shell(directory, sync.master.address());
      assertThat(shell.run("fs", "load-metadata", "-F", "/m/d").succeeds().out())
          .contains("unchanged 6, skipped 0");
    }
  }
}
