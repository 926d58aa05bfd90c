package io.cadastre.server.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.testing.TestFiles;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What delays a migration, and what masters do meanwhile. See also {@link StoredDataTest}. */
@Timeout(300)
class MigrationTest {
  private static final int OLD = Migration.LEVEL - 1;
  private static final String RAISE = "cadastre.master.journal.format.raise";
  private static final ReadOptions LOCAL = ReadOptions.DEFAULT.withReadLevel(ReadLevel.LOCAL);

  @TempDir Path directory;

  private TestMaster masterOn(String format) throws IOException {
    Path stored = Path.of("../journal/src/test/resources", format, "storage");
    TestFiles.copy(stored, directory.resolve("data"));
    return TestMaster.in(directory, new UnderFileSystems(List.of())).withHttp();
  }

  private static void assertRefusesReads(String address) {
    try (MetadataClient client =
        MetadataClient.builder()
            .masters(address)
            .readFrom(ReadFrom.ANY)
            .callTimeout(Duration.ofSeconds(3))
            .build()) {
      await()
          .untilAsserted(() ->
              assertThatThrownBy(() -> client.pinnedTo(address).count("/", LOCAL))
                  .hasMessageContaining("migrated the data of an older release"));
    }
  }

  private static long level(MasterCluster cluster, int member) {
    return cluster.master(member).look(AppliedView::formatLevel).orElseThrow();
  }

  @Test
  void aLeaderThatMayNotRaiseTheLevelServesNothingAndSaysWhy() throws IOException {
    try (TestMaster master = masterOn("format-1").with(RAISE, "false").start()) {
      await().until(() -> master.health().state().endsWith(RAISE + " is false"));

      assertThat(master.health().ready()).isFalse();
      assertThat(master.leadership()).isNull();
      assertRefusesReads(master.address());
      assertThat(master.http("/metrics")).contains("cadastre_totals_complete 0", "mount_files{");
      assertThat(master.raft().engine().formatLevel()).isEqualTo(1);

      master.without(RAISE).restart();
      assertThat(master.client().getStatus("/").value().getId()).isPositive();
      assertThat(master.http("/metrics")).contains("cadastre_totals_complete 1");
    }
  }

  @Test
  void anOlderMasterKeepsServingUntilItIsStopped() {
    try (MasterCluster cluster = MasterCluster.ofFormatLevel(directory, OLD, Map.of());
        MetadataClient client = cluster.client()) {
      client.createDirectory("/old");
      cluster.makeLeader(2);
      for (int member = 0; member < 2; member++) {
        cluster.stop(member);
        cluster.startMigrating(member);
        int upgraded = member;
        await().until(() -> state(cluster, upgraded).startsWith("waiting to migrate"));
        assertThat(cluster.master(member).health().ready()).isFalse();
      }
      assertRefusesReads(cluster.address(0));

      cluster.master(2).forceTransfer(MasterCluster.name(0));
      await().until(() -> state(cluster, 0).endsWith("masters of an older release, m3"));
      client.createDirectory("/mixed");
      assertThat(List.of(0, 1, 2)).allMatch(member -> level(cluster, member) == OLD);

      cluster.stop(2);
      client.createDirectory("/new");
      assertThat(level(cluster, cluster.leader())).isEqualTo(Migration.LEVEL);
      cluster.startMigrating(2);
      await().until(cluster.master(2)::health, Health::ready);
      assertThat(
              client
                  .withReadFrom(ReadFrom.ANY)
                  .pinnedTo(cluster.address(2))
                  .count("/")
                  .value()
                  .getDirectories())
          .isEqualTo(4);
      cluster.assertEqualStates();
    }
  }

  private static String state(MasterCluster cluster, int member) {
    return cluster.master(member).health().state();
  }
}
