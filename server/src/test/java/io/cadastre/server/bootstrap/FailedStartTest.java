package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.apply.TermFence;
import io.cadastre.journal.raft.FatalHandler;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.LeadershipListener;
import io.cadastre.journal.raft.RaftSettings;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A master that cannot be opened leaves its storage usable. */
class FailedStartTest {
  private static final FatalHandler NO_HALT =
      (reason, cause) -> {
        throw new AssertionError(reason, cause);
      };

  @TempDir private Path directory;

  private static final class FailingJournals implements Journals {
    @Override
    public boolean hasLog(Path raftDirectory) {
      return RATIS.hasLog(raftDirectory);
    }

    @Override
    public JournalMember open(
        RaftSettings settings,
        RocksInodeStore store,
        ApplyMetrics metrics,
        LeadershipListener listener,
        FatalHandler fatal,
        TermFence fence) {
      throw new IllegalStateException("no journal");
    }
  }

  @Test
  void theLockAndTheInodeStoreAreReleased() {
    Path file = TestMaster.in(directory).writeConfiguration(directory.resolve("site.properties"));
    Configuration configuration = ConfigurationLoader.load(ConfigScope.MASTER, file, Map.of());
    NodeIdentity.format(directory.resolve("data"), "m1", UUID.randomUUID(), false);
    assertThatThrownBy(() -> open(configuration, new FailingJournals())).hasMessage("no journal");

    try (MasterServer master = open(configuration, Journals.RATIS)) {
      master.start();
      assertThat(NodeIdentity.read(directory.resolve("data")).joined()).isTrue();
    }
  }

  private static MasterServer open(Configuration configuration, Journals journals) {
    return new MasterServer(
        configuration,
        NO_HALT,
        new UnderFileSystems(),
        Failpoints.NONE,
        () -> Long.MAX_VALUE,
        MasterParts.DEFAULT.withJournals(journals));
  }
}
