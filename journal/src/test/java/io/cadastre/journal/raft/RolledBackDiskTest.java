package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.journal.raft.proto.MemberPosition;
import io.cadastre.journal.testing.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One of three members starts from an old copy of its disk. */
@Timeout(300)
class RolledBackDiskTest {
  @TempDir Path directory;
  private TestCluster cluster;
  private String leader;
  private String old;
  private String other;

  @BeforeEach
  void start() {
    cluster = BehindTheLogTest.cluster(directory);
    cluster.converge();
    leader = cluster.leader().name();
    List<String> followers =
        cluster.nodes().stream().map(TestNode::name).filter(name -> !name.equals(leader)).toList();
    old = followers.get(0);
    other = followers.get(1);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void itsVoteElectsNobodyWhoLacksAnAcknowledgedWrite() throws IOException {
    copyDisk();
    cluster.start(old);
    cluster.writeOneByOne("known", 1);
    awaitKnownTo(other);
    cluster.stop(other);
    cluster.writeOneByOne("precious", 3);
    cluster.stop(leader);
    cluster.stop(old);
    rollBack();

    cluster.start(other);
    cluster.start(old);
    awaitRolledBackAndNoLeader(cluster.node(old), cluster.node(other));
    cluster.stop(other);
    cluster.stop(old);
    assertThat(cluster.start(old).journal.rollbackWarning())
        .as("after a restart, with no peer to tell it")
        .hasValueSatisfying(text -> assertThat(text).contains("rolled back", "does not vote"));

    cluster.start(other);
    cluster.start(leader);
    awaitCaughtUp();
    cluster.stop(leader);
    assertThat(TestCluster.has(cluster.leader(), "precious2")).isTrue();
  }

  /** The leader reports positions to a follower before it has sent that follower the entries. */
  @Test
  void itIsNotElectedByAPeerWhoseLogIsAsShort() throws IOException {
    TestNode node = cluster.node(old);
    List.of(other, leader, old).forEach(cluster::stop);
    MemberPositions known = positionsAt(other);
    known.add(
        MemberPosition.newBuilder()
            .setRaftId(old)
            .setTerm(node.journal.engine().applied().term())
            .setIndex(node.applied() + 100)
            .build());
    known.save();

    cluster.start(other).journal.standNoMore();
    cluster.start(old);
    awaitRolledBackAndNoLeader(cluster.node(old));
  }

  @Test
  void itCatchesUpInAnIdleCluster() throws IOException {
    copyDisk();
    cluster.start(old);
    cluster.writeOneByOne("later", 5);
    awaitKnownTo(other);
    cluster.stop(old);
    rollBack();

    cluster.start(old);
    awaitCaughtUp();
  }

  @Test
  void itIsToldToFetchACheckpointIfTheLogHasMovedOn() throws Exception {
    long had = cluster.node(old).applied();
    copyDisk();
    cluster.start(old);
    BehindTheLogTest.outrun(cluster, had + 10);
    awaitKnownTo(other);
    cluster.stop(old);
    rollBack();

    TestNode back = cluster.start(old);
    await().until(() -> back.behind > 0);
    assertThat(back.journal.condition()).isEqualTo(MemberCondition.ROLLED_BACK);
    BehindTheLogTest.fetch(back, cluster.node(other));
    cluster.stop(old);
    cluster.start(old);
    awaitCaughtUp();
  }

  @Test
  void ifNoPeerKnewTheMemberThatHasTheLostEntriesHaltsAndNamesThem() throws IOException {
    long common = cluster.node(other).applied();
    cluster.stop(other);
    copyDisk();
    cluster.start(old);
    cluster.writeOneByOne("precious", 3);
    cluster.converge();
    long last = cluster.node(leader).applied();
    cluster.stop(old);
    cluster.stop(leader);
    rollBack();
    // Its term is above those of the lost entries, as it would be after some failed elections.
    raiseTerm(other, 100);
    cluster.start(old);
    cluster.start(other);
    cluster.writeOneByOne("later", 12);

    TestNode witness = cluster.start(leader);
    await().until(() -> !witness.fatal.isEmpty());
    String missing = "acknowledged entries " + (common + 1) + " to " + last + " are missing";
    assertThat(witness.fatal).singleElement().asString().contains(missing, "Keep this storage");
    assertThat(TestCluster.has(witness, "precious2")).isTrue();
    cluster.stop(leader);
    assertThatThrownBy(() -> cluster.start(leader))
        .hasMessageContainingAll(missing, "Keep this storage");

    // What the witness remembers of them is of the lost history, and must not block them.
    cluster.stop(old);
    cluster.start(old);
    cluster.writeOneByOne("afterwards", 1);
    cluster.assertHealthy();
  }

  @Test
  void uncommittedEntriesThatAreTruncatedAreNeitherRollbackNorConflict() {
    TestNode deposed = cluster.node(leader);
    JournalWriter writer = deposed.writer();
    cluster.stop(old);
    cluster.stop(other);
    TestCluster.Outcome lost = new TestCluster.Outcome(cluster.create("lost"));
    if (writer != null && deposed.leads()) {
      writer.submit(lost);
      assertThat(lost.get()).isNotEqualTo("applied");
    }
    cluster.stop(leader);
    cluster.start(old);
    cluster.start(other);
    cluster.writeOneByOne("new", 1);

    cluster.start(leader);
    cluster.converge();
    cluster.assertHealthy();
    List.of(old, other, leader).forEach(cluster::stop);
    cluster.start(leader);
    cluster.start(old);
    assertThat(TestCluster.has(cluster.leader(), "lost")).isFalse();
    cluster.assertHealthy();
  }

  /** Stops the member first. */
  private void copyDisk() throws IOException {
    cluster.stop(old);
    TestFiles.copy(cluster.storage(old), directory.resolve("copy"));
  }

  private void rollBack() throws IOException {
    TestFiles.delete(cluster.storage(old));
    TestFiles.copy(directory.resolve("copy"), cluster.storage(old));
  }

  private Path groupDirectory(String member) {
    return cluster.settings(member).storageDirectory().resolve(cluster.clusterId);
  }

  private void raiseTerm(String member, long term) throws IOException {
    Files.writeString(
        groupDirectory(member).resolve("current/raft-meta"), "term=" + term + "\nvotedFor=\n");
  }

  private MemberPositions positionsAt(String member) {
    return new MemberPositions(
        groupDirectory(member).resolve("member-positions"),
        () -> Membership.first(cluster.members()));
  }

  private void awaitKnownTo(String member) {
    cluster.converge();
    long applied = cluster.node(old).applied();
    await()
        .until(() ->
            positionsAt(member).all().stream()
                .anyMatch(at -> at.getRaftId().equals(old) && at.getIndex() >= applied));
  }

  private void awaitRolledBackAndNoLeader(TestNode... candidates) {
    await().until(() -> cluster.node(old).journal.condition() == MemberCondition.ROLLED_BACK);
    cluster.assertElectsNobody(candidates);
  }

  private void awaitCaughtUp() {
    cluster.leader();
    cluster.converge();
    await().until(() -> cluster.node(old).journal.condition() == MemberCondition.HEALTHY);
    cluster.assertHealthy();
  }
}
