package io.cadastre.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.FitnessProblem;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class FitnessTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final QuorumInfo QUORUM =
      QuorumInfo.newBuilder()
          .setLeader("m1")
          .addMembers(QuorumMember.newBuilder().setNode("m1").setVoter(true))
          .addMembers(QuorumMember.newBuilder().setNode("m2").setVoter(true))
          .addMembers(QuorumMember.newBuilder().setNode("reader"))
          .build();

  private static NodeInfo master(String name, long wallMillis, String... failingMounts) {
    NodeInfo.Builder status = NodeInfo.newBuilder().setNode(name).setWallMillis(wallMillis);
    for (String mount : failingMounts) {
      status.addProblems(
          FitnessProblem.newBuilder()
              .setCheck("store")
              .setMount(mount)
              .setText(mount + " fails on " + name + "."));
    }
    return status.build();
  }

  private static Fitness of(NodeInfo... statuses) {
    return new Fitness(List.of(statuses), 500);
  }

  @Test
  void clocksMayDifferByThirtySecondsAndTheRoundTrip() {
    assertThat(of(master("m1", NOW), master("m2", NOW + 30_500)).obstacles(QUORUM)).isEmpty();
    assertThat(of(master("m1", NOW), master("m2", NOW - 30_501)).obstacles(QUORUM))
        .contains("the clock of m1 is", "ahead of that of m2");
  }

  @Test
  void aProblemOfAllVotersIsOnlyAWarning() {
    Fitness shared = of(master("m1", NOW, "/a"), master("m2", NOW, "/a"), master("reader", NOW));
    assertThat(shared.obstacles(QUORUM)).isEmpty();
    assertThat(shared.warnings(QUORUM))
        .containsExactly("All voters share a problem: /a fails on m1.");
  }

  @Test
  void aProblemOfSomeVotersIsAnObstacle() {
    Fitness uneven = of(master("m1", NOW, "/a"), master("m2", NOW, "/a", "/b"));
    assertThat(uneven.obstacles(QUORUM)).isEqualTo("m2 is unfit to lead: /b fails on m2");
  }
}
