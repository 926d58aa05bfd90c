package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.net.FreePorts;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.raft.storage.NodeIdentity;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.testing.TotalsWalk;
import io.cadastre.server.namespace.upkeep.TotalsCounter;
import io.cadastre.server.quorum.Dialer;
import io.cadastre.server.quorum.MemberFormats;
import io.cadastre.server.quorum.MemberInfos;
import io.cadastre.server.testing.Trees;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A master of this release on data of the first one: an upgrade. */
class FormatRaiseTest {
  private static final Path FIRST_FORMAT =
      Path.of("../journal/src/test/resources/format-1/storage");

  @TempDir Path directory;
  private final List<Integer> ports = FreePorts.find(3);
  private Path storage;

  @BeforeEach
  void copy() throws IOException {
    storage = Trees.copy(FIRST_FORMAT, directory.resolve("storage"));
  }

  private String address() {
    return "127.0.0.1:" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2);
  }

  private InProcessMaster start(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put(ConfigKeys.MASTER_NAME.name(), "m1");
    settings.put(ConfigKeys.MASTER_STORAGE_DIR.name(), storage.toString());
    settings.put(ConfigKeys.CLUSTER_MEMBERS.name(), "m1=" + address());
    InProcessMaster master =
        InProcessMaster.start(
            settings,
            (reason, cause) -> {
              throw new AssertionError(reason, cause);
            },
            PlantedBug.NONE);
    await().until(() -> master.leadingTerm() > 0);
    return master;
  }

  private static long level(InProcessMaster master) {
    return master.look(AppliedView::formatLevel).orElseThrow();
  }

  @Test
  void levelsUpTo13AreRaisedOnceEveryMemberReadsThem() {
    InProcessMaster master = start(Map.of());
    try {
      await().until(() -> level(master) == 13);
    } finally {
      master.kill();
    }
  }

  @Test
  void theExistingEntriesAreCountedAfterTheRaise() {
    InProcessMaster master = start(Map.of());
    try {
      await().until(() -> master.look(AppliedView::hasTotals).orElseThrow());
      assertThat(master.look(TotalsWalk::differences)).contains(List.of());
      assertThat(master.look(view -> view.totals(InodeRow.ROOT_ID).files()).orElseThrow())
          .isPositive();
      assertThat(master.look(view -> TotalsCounter.state(view, 0))).contains("complete");
    } finally {
      master.kill();
    }
  }

  @Test
  void itStaysWhereAnUpgradeMayHaveToBeUndone() {
    InProcessMaster master = start(Map.of(ConfigKeys.JOURNAL_FORMAT_RAISE.name(), "false"));
    try {
      // The leader's tasks run as soon as it leads; in the other test that takes some milliseconds.
      await().during(Duration.ofSeconds(1)).until(() -> level(master) == 1);
      assertThat(master.look(view -> TotalsCounter.state(view, 0)))
          .contains("not available before format level 5");
    } finally {
      master.kill();
    }
  }

  private static int common(String node, String cluster, Supplier<Membership> members) {
    return new MemberFormats(
            new MemberInfos(node, cluster, members, new Dialer(Optional.empty())),
            FormatVersion.LEVEL,
            () -> 0)
        .support()
        .level();
  }

  private static Supplier<Membership> members(String text) {
    return () -> Membership.first(ClusterMembers.parse(text).all());
  }

  @Test
  void aMemberThatDoesNotAnswerOrIsOfAnotherClusterHoldsItBack() throws IOException {
    String cluster = NodeIdentity.read(storage).clusterId().toString();
    InProcessMaster master = start(Map.of(ConfigKeys.JOURNAL_FORMAT_RAISE.name(), "false"));
    try {
      Supplier<Membership> two = members("m0=127.0.0.1:1:2:3,m1=" + address());
      assertThat(common("m0", cluster, two)).isEqualTo(FormatVersion.LEVEL);
      assertThat(common("m0", "another", two)).isZero();
      Supplier<Membership> swapped = members("m0=127.0.0.1:1:2:3,m2=" + address());
      assertThat(common("m0", cluster, swapped)).isZero();
      assertThat(common("m1", cluster, two)).isZero();
      assertThat(common("m1", cluster, members("m1=" + address()))).isEqualTo(FormatVersion.LEVEL);
    } finally {
      master.kill();
    }
  }
}
