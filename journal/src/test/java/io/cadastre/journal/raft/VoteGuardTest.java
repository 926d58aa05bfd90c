package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.journal.raft.proto.PeerState;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real member is asked for its vote. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class VoteGuardTest {
  @TempDir Path directory;
  private LoneMember member;

  @BeforeEach
  void start() throws Exception {
    member = new LoneMember(directory);
  }

  @AfterEach
  void stop() throws Exception {
    member.close();
  }

  @Test
  void aCandidateWhoseLeaderIsSilentGetsTheVote() {
    assertThat(asks("m3", 2, true)).isTrue();
    assertThat(asks("m3", 2, false)).isTrue();
    assertThat(asks("m1", 2, false)).as("a second vote in the term").isFalse();
  }

  @Test
  void noVoteIsGivenIfTheLeaderWasHeardBehindThePreVote() throws Exception {
    assertThat(asks("m3", 2, true)).isTrue();
    heartbeat("m1", 1, AppendResult.SUCCESS);
    assertThat(asks("m3", 2, false)).isFalse();
    // In its books it has voted: the leader learns of the later term, and nobody else is elected.
    heartbeat("m1", 1, AppendResult.NOT_LEADER);
    assertThat(asks("m1", 2, false)).isFalse();
  }

  @Test
  void whatAnOldLeaderSendsKeepsNobodyFromBeingElected() throws Exception {
    heartbeat("m3", 5, AppendResult.SUCCESS);
    assertThat(asks("m3", 6, true)).isTrue();
    heartbeat("m1", 4, AppendResult.NOT_LEADER);
    assertThat(asks("m3", 6, false)).isTrue();
  }

  @Test
  void aRefusedConnectionDoesNotShortenThePromise() throws Exception {
    heartbeat(PeerState.newBuilder().setPromiseMillis(TimeUnit.HOURS.toMillis(1)).build());
    member.votes.refusedSince(member.votes.lastHeard());
    asks("m3", 2, true);
    assertThat(asks("m3", 2, false)).isFalse();
  }

  @Test
  void aLeaderThatNamesNoPromiseGetsTheElectionTimeout() throws Exception {
    heartbeat(PeerState.getDefaultInstance());
    VoteGuard.Heard heard = member.votes.lastHeard();
    assertThat(heard.promiseEndNanos() - heard.nanos())
        .isEqualTo(TestCluster.ELECTION_TIMEOUT_MIN.toNanos());
  }

  /** The leader told it to stand. */
  @Test
  void aCandidateThatNeverAskedForAPreVoteGetsTheVote() throws Exception {
    heartbeat("m1", 1, AppendResult.SUCCESS);
    assertThat(asks("m3", 2, false)).isTrue();
  }

  /** As a member that has lost its disk and came back at its old address under another id. */
  @Test
  void whatIsMeantForAnotherMemberIsRefused() {
    RaftRpcRequestProto toItsPredecessor =
        member.from("m3").toBuilder().setReplyId(ByteString.copyFromUtf8("m2.5f3a0c91")).build();
    assertThatThrownBy(() -> asks(toItsPredecessor, 2, true))
        .hasMessageContaining("This member is m2, but the request is for m2.5f3a0c91");
    assertThat(asks("m1", 2, false)).as("it has not voted").isTrue();
  }

  private boolean asks(String candidate, long term, boolean preVote) {
    return asks(member.from(candidate), term, preVote);
  }

  private boolean asks(RaftRpcRequestProto request, long term, boolean preVote) {
    return member
        .blockingStub()
        .requestVote(
            RequestVoteRequestProto.newBuilder()
                .setServerRequest(request)
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(1).setIndex(10))
                .setPreVote(preVote)
                .build())
        .getServerReply()
        .getSuccess();
  }

  private void heartbeat(PeerState state) throws Exception {
    var append = member.append("m1", 1, -1, List.of()).toBuilder();
    AppendEntriesReplyProto answer =
        member.answer(append.setUnknownFields(PeerStates.asField(state)).build()).get();
    assertThat(answer.getResult()).isEqualTo(AppendResult.SUCCESS);
  }

  private void heartbeat(String leader, long term, AppendResult expected) throws Exception {
    AppendEntriesReplyProto answer =
        member.answer(member.append(leader, term, -1, List.of())).get();
    assertThat(answer.getResult()).isEqualTo(expected);
  }
}
