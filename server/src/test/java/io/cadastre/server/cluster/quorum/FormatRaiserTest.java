package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.UpgradeStatus;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.net.FreePorts;
import io.cadastre.journal.raft.Membership;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolling upgrades to a higher format level. Level 13 stands for that of the previous release. */
class FormatRaiserTest {
  private static final int OLD = 13;
  private static final long DAY = Duration.ofDays(1).toMillis();

  @TempDir Path directory;

  private TestMaster upgraded(Map<String, String> settings) {
    TestMaster master = TestMaster.in(directory).with(settings).withFormatLevel(OLD).start();
    master.client().createDirectory("/old");
    master.withFormatLevel(FormatVersion.LEVEL).restart();
    master.client().createDirectory("/new");
    return master;
  }

  private static long levelAfter(TestMaster master, long uptimeMillis, boolean enabled)
      throws InterruptedException {
    MemberInfos alone =
        new MemberInfos("m1", "", master.raft()::membership, new Dialer(Optional.empty()));
    MemberFormats formats = new MemberFormats(alone, FormatVersion.LEVEL, () -> uptimeMillis);
    new FormatRaiser(master::leadership, formats, enabled).runOnce(master.leadership());
    return master.raft().engine().formatLevel();
  }

  @Test
  void theLevelRisesAfterADay() throws InterruptedException {
    try (TestMaster master = upgraded(Map.of())) {
      assertThat(levelAfter(master, DAY - 1, true)).isEqualTo(OLD);
      assertThat(levelAfter(master, DAY, false)).isEqualTo(OLD);
      assertThat(levelAfter(master, DAY, true)).isEqualTo(FormatVersion.LEVEL);
    }
  }

  @Test
  void theSettingAlsoHoldsAgainstTheCommand() {
    try (TestMaster master = upgraded(Map.of("cadastre.master.journal.format.raise", "false"))) {
      Shell shell = new Shell(directory, master.address());
      assertThat(shell.run("health").succeeds().out()).contains("0.4.0", "format.raise is false");
      shell.run("quorum", "finalize-upgrade", "--yes").refuses(2, "format.raise is false");
      assertThat(master.raft().engine().formatLevel()).isEqualTo(OLD);
    }
  }

  @Test
  void theDayBeginsWithTheLastRestartAndSurvivesAFailover() {
    try (MasterCluster cluster = MasterCluster.ofFormatLevel(directory, OLD, Map.of());
        MetadataClient client = cluster.client()) {
      Shell shell = new Shell(directory, String.join(",", cluster.addresses()));
      client.createDirectory("/old");
      for (int member = 0; member < 2; member++) {
        cluster.stop(member);
        cluster.start(member);
      }
      cluster.makeLeader(0);
      shell.run("quorum", "finalize-upgrade", "--yes").refuses(2, "older release", "m3");
      cluster.stop(2);
      shell.run("quorum", "finalize-upgrade", "--yes").refuses(2, "unreachable", "m3");

      long restarted = System.nanoTime();
      cluster.start(2);
      long remaining = remainingMillis(client);
      assertThat(remaining).isBetween(DAY - (System.nanoTime() - restarted) / 1_000_000, DAY);
      cluster.makeLeader(1);
      assertThat(remainingMillis(client)).isLessThan(remaining);
      assertThat(remainingMillis(client.pinnedTo(cluster.address(0)))).isLessThan(remaining);

      assertThat(shell.run("quorum", "finalize-upgrade", "--dry-run").succeeds().out())
          .contains("can still return to release 0.4.0");
      assertThat(shell.run("health", "--json").out()).contains("\"oldestRelease\":\"0.4.0\"");
      await().until(() -> shell.run("quorum", "finalize-upgrade", "--yes").exit() == 0);
      assertThat(shell.run("quorum", "finalize-upgrade").succeeds().out())
          .contains("format level " + FormatVersion.LEVEL, "cannot return");
      cluster.assertEqualStates();
    }
  }

  @Test
  void aMemberThatDoesNotAnswerOrIsOfAnotherClusterHoldsTheLevelBack() {
    try (TestMaster master = TestMaster.in(directory).start()) {
      String cluster = master.health().clusterId();
      String ports =
          FreePorts.find(3).stream().map(String::valueOf).collect(Collectors.joining(":"));
      String two = "m0=127.0.0.1:" + ports + "," + master.place();
      assertThat(commonLevel("m0", cluster, two)).isEqualTo(FormatVersion.LEVEL);
      assertThat(commonLevel("m0", "another", two)).isZero();
      assertThat(commonLevel("m0", cluster, two.replace("m1=", "m2="))).isZero();
      assertThat(commonLevel("m1", cluster, two)).isZero();
      assertThat(commonLevel("m1", cluster, master.place())).isEqualTo(FormatVersion.LEVEL);
    }
  }

  private static int commonLevel(String node, String cluster, String members) {
    Membership membership = Membership.first(ClusterMembers.parse(members).all());
    MemberInfos infos =
        new MemberInfos(node, cluster, () -> membership, new Dialer(Optional.empty()));
    return new MemberFormats(infos, FormatVersion.LEVEL, () -> 0).support().level();
  }

  private static long remainingMillis(MetadataClient client) {
    return await()
        .until(() -> client.admin().askedQuorum().getUpgrade(), UpgradeStatus::hasRaiseInMillis)
        .getRaiseInMillis();
  }

  @Test
  void eachLevelNamesTheReleaseThatTheManualDoes() throws IOException {
    String page = Files.readString(Path.of("../CHANGELOG.md"));
    for (int level : List.of(6, 10, 12, OLD, FormatVersion.LEVEL)) {
      assertThat(page)
          .containsPattern(
              "\\| " + FormatVersion.oldestRelease(level) + " \\|.*\\| " + level + " \\|");
    }
  }
}
