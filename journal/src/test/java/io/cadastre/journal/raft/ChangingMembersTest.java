package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Voters come and go while the others write. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class ChangingMembersTest {
  private static final long PATIENCE_MILLIS = 30_000;

  @TempDir Path directory;

  private static void change(TestCluster cluster, List<Membership.Member> voters) {
    RaftJournal leader = cluster.leader().journal;
    leader.changeMembers(leader.membership(), voters, PATIENCE_MILLIS);
  }

  private static List<Membership.Member> voters(TestCluster cluster) {
    return cluster.leader().journal.membership().voters();
  }

  private static void add(TestCluster cluster, Membership.Member member) {
    List<Membership.Member> voters = new ArrayList<>(voters(cluster));
    voters.add(member);
    change(cluster, voters);
  }

  /** Restarts the new member, as a master does: Ratis assigns a reader's role only at startup. */
  private static Membership.Member addReader(TestCluster cluster, String name) {
    Membership.Member joining = cluster.join(name);
    Membership.Member reader = new Membership.Member(joining.raftId(), joining.place(), false);
    List<Membership.Member> all = new ArrayList<>(cluster.leader().journal.membership().all());
    all.add(reader);
    change(cluster, all);
    cluster.writeMany("with-" + name, 1);
    cluster.converge();
    cluster.stop(name);
    return cluster.join(reader);
  }

  /** One test for all cases, because a reader waits ten seconds for a silent leader. */
  @Test
  void aRemovedReaderHaltsAndOneThatIsOnlyUnreachableDoesNot() {
    try (TestCluster cluster = TestCluster.growing(directory).startAll()) {
      addReader(cluster, "running");
      Membership.Member down = addReader(cluster, "down");
      Membership.Member restarted = addReader(cluster, "restarted");
      Membership.Member kept = addReader(cluster, "kept");
      cluster.stop("down");
      cluster.stop("kept");
      // On another port it reaches the leader, but the leader does not reach it.
      cluster.join(cluster.place("kept", kept.raftId()));

      change(cluster, List.of(voters(cluster).get(0), kept));
      cluster.stop("restarted");
      cluster.join(restarted);
      cluster.join(down);

      assertThat(cluster.node("restarted").journal.hasLostItsVote()).isFalse();
      for (String name : List.of("running", "down", "restarted")) {
        List<String> halts = cluster.node(name).fatal;
        await(name).until(() -> !halts.isEmpty());
        assertThat(halts).singleElement().asString().contains("was removed from the cluster");
        cluster.stop(name);
      }
      // It has been without a leader for longer than those that were started after it.
      assertThat(cluster.node("kept").fatal).isEmpty();
    }
  }

  @Test
  void aRemovedReaderIsAddedAgainOnAnotherPort() {
    try (TestCluster cluster = TestCluster.growing(directory).startAll()) {
      List<Membership.Member> first = voters(cluster);
      Membership.Member joining = cluster.join("m2");
      add(cluster, new Membership.Member(joining.raftId(), joining.place(), false));
      cluster.writeMany("with", 5);
      cluster.converge();
      change(cluster, first);
      cluster.stop("m2");

      Membership.Member moved = cluster.join(cluster.place("m2", joining.raftId()));
      add(cluster, new Membership.Member(moved.raftId(), moved.place(), false));
      cluster.writeMany("moved", 5);
      cluster.converge();
      cluster.assertHealthy();
    }
  }

  @Test
  void aClusterGrowsFromOneToThreeAndALostMemberIsReplaced() {
    try (TestCluster cluster = TestCluster.growing(directory).startAll()) {
      cluster.writeMany("one", 50);
      for (String name : List.of("m2", "m3")) {
        Membership.Member joining = cluster.join(name);
        add(cluster, joining);
        cluster.writeMany("with-" + name, 50);
      }
      cluster.converge();
      assertThat(voters(cluster)).hasSize(3);
      // Who joined can be elected at once: it need not connect to the others first.
      await()
          .until(() ->
              cluster.nodes().stream()
                  .allMatch(node -> node.journal.connectedVoters().size() == 2));

      String lost = cluster.followers().get(0).name();
      cluster.stop(lost);
      // A follower notices that too, so that it would follow the voter to a new address.
      await()
          .until(() ->
              cluster.nodes().stream()
                  .allMatch(node -> node.journal.connectedVoters().size() == 1));
      cluster.writeMany("two-of-three", 10);
      change(
          cluster, voters(cluster).stream().filter(member -> !member.name().equals(lost)).toList());
      cluster.writeMany("two", 10);
      Membership.Member again = cluster.join(lost);
      add(cluster, again);
      cluster.writeMany("three-again", 10);
      cluster.converge();
      assertThat(voters(cluster)).contains(again).hasSize(3);

      // The new one counts: with it and one other there is a majority.
      String leader = cluster.leader().name();
      String other =
          cluster.followers().stream()
              .map(TestNode::name)
              .filter(name -> !name.equals(lost))
              .findFirst()
              .orElse(leader);
      cluster.stop(leader.equals(lost) ? other : leader);
      cluster.writeMany("one-down", 10);
      cluster.converge();
      cluster.assertHealthy();
    }
  }

  /**
   * Covers a second change while one is in progress. The error says "The membership cannot be
   * changed now". The exit code is 5. One test covers this and a silent new voter, because the
   * leader waits ten seconds for that voter.
   */
  @Test
  @Tag("bad-input:members.twice")
  void aNewVoterThatDoesNotAnswerIsNotTakenAndAConcurrentChangeIsRefused() {
    try (TestCluster cluster = TestCluster.growing(directory).startAll()) {
      List<CompletableFuture<MetadataException>> changes =
          Stream.of("m2", "m3")
              .map(name -> cluster.place(name, name + ".00000000"))
              .map(nobody ->
                  CompletableFuture.supplyAsync(
                      () ->
                          catchThrowableOfType(MetadataException.class, () -> add(cluster, nobody)),
                      work -> new Thread(work).start()))
              .toList();

      assertThat(changes.stream().map(CompletableFuture::join))
          .satisfiesExactlyInAnyOrder(
              first -> {
                assertThat(first.code()).isEqualTo(ErrorCode.UNAVAILABLE);
                assertThat(first).hasMessageContaining("does not respond");
              },
              second -> assertThat(second.code()).isEqualTo(ErrorCode.BUSY));
      assertThat(voters(cluster)).hasSize(1);
      cluster.writeMany("goes-on", 10);
      cluster.assertHealthy();
    }
  }
}
