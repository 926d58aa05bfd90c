package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code scripts/roll} upgrades three masters under writes. An old master is this code, which
 * announces the level before the newest.
 */
@Timeout(600)
class RollingUpgradeTest {
  private static final int OLD_LEVEL = FormatVersion.LEVEL - 1;

  private final List<String> restarted = new ArrayList<>();
  private final AtomicBoolean writing = new AtomicBoolean(true);
  @TempDir Path directory;
  private MasterCluster cluster;
  private MetadataClient client;
  private Shell shell;
  private RollScript roll;

  @BeforeEach
  void start() throws IOException {
    cluster = MasterCluster.ofFormatLevel(directory, OLD_LEVEL, Map.of());
    client = cluster.client();
    String masters = String.join(",", cluster.addresses());
    shell = new Shell(directory, masters);
    roll = new RollScript(directory.resolve("bin"), masters);
  }

  @AfterEach
  void stop() {
    writing.set(false);
    client.close();
    cluster.close();
  }

  @Test
  void theLevelRisesAfterTheLastMasterAndNoWriteIsLost() throws Exception {
    CompletableFuture<Integer> written =
        CompletableFuture.supplyAsync(this::writeUntilStopped, work -> new Thread(work).start());

    // On a busy machine the script may find a master unwell, and then restarts none.
    Said rolled;
    do {
      rolled = roll.run(this::upgrade);
    } while (rolled.err().contains("nothing was restarted") && cluster.halted().isEmpty());

    assertThat(rolled.succeeds().out())
        .contains("All masters were restarted", "can still return to release");
    assertThat(restarted).containsExactlyInAnyOrder("m1", "m2", "m3");
    await().until(() -> shell.run("quorum", "finalize-upgrade", "--yes").exit() == 0);
    for (int member = 0; member < MasterCluster.SIZE; member++) {
      int each = member;
      await().until(() -> level(each) == FormatVersion.LEVEL);
    }
    writing.set(false);
    int acknowledged = written.get();

    assertThat(acknowledged).isPositive();
    assertThat(client.getStatus("/written").value().getChildCount()).isEqualTo(acknowledged);
    cluster.assertEqualStates();
  }

  /** Returns the number of acknowledged directories. A create that is applied twice fails. */
  private int writeUntilStopped() {
    client.createDirectory("/written");
    int count = 0;
    for (; writing.get(); count++) {
      client.createDirectory("/written/" + count);
      // Leaves the processors to the masters.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
    return count;
  }

  private void upgrade(String nameAndHost) {
    assertThat(nameAndHost).matches("m[1-3]@127\\.0\\.0\\.1");
    int member = nameAndHost.charAt(1) - '1';
    if (restarted.size() == MasterCluster.SIZE - 1) {
      // A new leader checks the level as soon as it leads.
      cluster.makeLeader((member + 1) % MasterCluster.SIZE);
    } else {
      assertThat(roll.lastOutput("quorum info"))
          .as("the leader is restarted last")
          .containsPattern("(?m)^" + MasterCluster.name(member) + " +(?! |LEADER)");
    }
    if (!restarted.isEmpty()) {
      String previous = restarted.get(restarted.size() - 1);
      assertThat(roll.lastOutput("quorum wait " + previous + " --started-after"))
          .contains("is serving as");
    }
    cluster.stop(member);
    client.createDirectory("/without-" + MasterCluster.name(member));
    for (int each = 0; each < MasterCluster.SIZE; each++) {
      if (each != member) {
        assertThat(level(each)).isEqualTo(OLD_LEVEL);
      }
    }
    cluster.start(member);
    restarted.add(MasterCluster.name(member));
  }

  private long level(int member) {
    return cluster.master(member).look(AppliedView::formatLevel).orElseThrow();
  }
}
