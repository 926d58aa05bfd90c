package io.cadastre.server.api.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A master was away while the others wrote more than their log keeps for it. It comes back by
 * itself: three whole masters, and a client that writes all the time.
 */
@Timeout(300)
class MemberBehindTheLogTest {
  private static final int XATTR_BYTES = 60_000;

  @TempDir Path directory;
  private final Random random = new Random(1);
  private int written;

  private MasterCluster cluster() {
    return new MasterCluster(
        directory,
        PlantedBug.NONE,
        Map.of(
            "cadastre.master.raft.log.hold",
            "1MB",
            "cadastre.master.snapshot.transfer.rate",
            "1MB"));
  }

  /** Files that do not compress. */
  private void write(MetadataClient client, int files) {
    for (int i = 0; i < files; i++) {
      byte[] noise = new byte[XATTR_BYTES];
      random.nextBytes(noise);
      client.createFile(
          "/file-" + written++,
          FileOptions.DEFAULT.withXattrs(Map.of("noise", ByteString.copyFrom(noise))));
    }
  }

  /** 0 while it closes and opens again. */
  private static long applied(InProcessMaster master) {
    try {
      return master.look(AppliedView::stateIndex).orElse(0L);
    } catch (MetadataException e) {
      return 0;
    }
  }

  /** How it says that it is; empty in the moments in which it closes and opens again. */
  private static String state(InProcessMaster master) {
    try {
      return master.health().state();
    } catch (MetadataException e) {
      return "";
    }
  }

  private static void awaitFetch(InProcessMaster master) {
    await().until(() -> state(master).matches("fetching [1-9][0-9]? %"));
  }

  /** Kills a follower, and writes until nobody has the log that it lacks. */
  private int leaveBehind(MasterCluster cluster, MetadataClient client) {
    write(client, 10);
    int away = (cluster.leader() + 1) % MasterCluster.SIZE;
    long had = applied(cluster.master(away));
    cluster.kill(away);
    write(client, 60);
    // Slowly from here on: the others check their logs only once a second.
    await()
        .pollInterval(Duration.ofMillis(100))
        .until(() -> {
          write(client, 1);
          return IntStream.range(0, MasterCluster.SIZE)
              .allMatch(i -> i == away || cluster.master(i).logStart() > had + 1);
        });
    return away;
  }

  @Test
  void itFetchesACheckpointOpensAgainAndCatchesUp() throws Exception {
    try (MasterCluster cluster = cluster();
        MetadataClient client = cluster.client()) {
      int away = leaveBehind(cluster, client);
      cluster.startAll();
      InProcessMaster back = cluster.master(away);
      awaitFetch(back);
      assertThat(back.health().ready()).isFalse();
      await().until(() -> stateAtLeader(client, MasterCluster.name(away)).startsWith("fetching"));
      write(client, 20);
      await().until(() -> state(back).equals("serving"));
      write(client, 5);
      cluster.assertEqualStates();
      await().until(() -> back.health().ready());
    }
  }

  private static String stateAtLeader(MetadataClient client, String name) {
    return client.admin().quorum().getMembersList().stream()
        .filter(member -> member.getNode().equals(name))
        .map(QuorumMember::getState)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void itIsKilledWhileItFetchesAndThenWhoLendsIsKilled() throws Exception {
    try (MasterCluster cluster = cluster();
        MetadataClient client = cluster.client()) {
      int away = leaveBehind(cluster, client);
      int leader = cluster.leader();
      int lender = MasterCluster.SIZE - away - leader;
      cluster.startAll();
      InProcessMaster first = cluster.master(away);
      awaitFetch(first);
      cluster.kill(away);
      cluster.startAll();
      InProcessMaster second = cluster.master(away);
      awaitFetch(second);
      cluster.kill(lender);
      // The leader is all that is left; with this one it is a majority again.
      write(client, 5);
      cluster.startAll();
      write(client, 5);
      cluster.assertEqualStates();
    }
  }
}
