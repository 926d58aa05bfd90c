package io.cadastre.server.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.CheckStateResult;
import io.cadastre.core.api.proto.StateHashResult;
import io.cadastre.server.api.http.Health;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is said while members are down. */
class MissingMemberTest {
  @Test
  void whoeverAnswersIsShown(@TempDir Path directory) {
    try (MasterCluster cluster = new MasterCluster(directory);
        MetadataClient client = cluster.client()) {
      client.createDirectory("/a");
      int down = (cluster.leader() + 1) % MasterCluster.SIZE;
      cluster.kill(down);
      CheckStateResult result = client.admin().checkState();
      assertThat(result.getVerdict()).isEqualTo("INCOMPLETE");
      Map<String, String> states =
          result.getMembersList().stream()
              .collect(Collectors.toMap(StateHashResult::getNode, StateHashResult::getState));
      assertThat(states)
          .hasSize(MasterCluster.SIZE)
          .containsEntry(MasterCluster.name(down), "UNREACHABLE");
      states.remove(MasterCluster.name(down));
      assertThat(states.values()).containsOnly("READY");
    }
  }

  @Test
  void whoeverIsLeftAloneIsNotReadyAndNamesNoLeader(@TempDir Path directory) {
    try (MasterCluster cluster = new MasterCluster(directory)) {
      int leader = cluster.leader();
      InProcessMaster left = cluster.master((leader + 1) % MasterCluster.SIZE);
      await().until(() -> left.health().ready());
      assertThat(left.health().leaderAddress()).isNotEmpty();
      cluster.kill((leader + 2) % MasterCluster.SIZE);
      cluster.kill(leader);
      // It is a candidate only for the moments in which it asks for votes: between them, too, it
      // knows of no leader.
      await()
          .during(Duration.ofSeconds(3))
          .untilAsserted(() -> {
            Health health = left.health();
            assertThat(health.role()).isIn("CANDIDATE", "FOLLOWER");
            assertThat(health.ready()).isFalse();
            assertThat(health.leaderAddress()).isEmpty();
          });
    }
  }
}
