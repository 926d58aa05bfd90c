package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.impl.ServerImplUtils;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.junit.jupiter.api.Test;

/** When a leader may answer without asking: 0.9 of 1,000 ms after a majority's accepted append. */
class LeaseClockTest {
  private long nanos = 1_000_000_000_000L;
  private final LeaseClock lease = new LeaseClock(1_000, true, () -> nanos);
  private final List<String> toRatis = new ArrayList<>();

  /** Of a cluster of so many voters: a, who leads, b, c ... */
  private boolean isValid(int voters) {
    return lease.isValid(
        Membership.of(configuration("abcde".substring(0, voters), "", ""), List.of()), "a");
  }

  /** Each letter is a member; no voters before: they do not change. */
  private static RaftConfiguration configuration(String voters, String readers, String before) {
    return ServerImplUtils.newRaftConfiguration(
        peers(voters), peers(readers), 1, peers(before), List.of());
  }

  private static List<RaftPeer> peers(String names) {
    return names
        .chars()
        .mapToObj(name -> RaftPeer.newBuilder().setId("" + (char) name).setAddress("h:1").build())
        .toList();
  }

  private void pass(long millis) {
    nanos += millis * 1_000_000;
  }

  @Test
  void holdsNineTenthsOfTheTimeoutBehindTheSendTimeOfAnAcceptedAppend() {
    Peer b = peer(leader(), "b");
    Peer c = peer(b.leader, "c");
    assertThat(isValid(3)).as("nobody has answered yet").isFalse();
    b.send(1);
    pass(500);
    b.reply(1, AppendResult.SUCCESS);
    assertThat(isValid(3)).isTrue();
    assertThat(isValid(5)).as("needs two of four").isFalse();
    c.send(1);
    c.reply(1, AppendResult.INCONSISTENCY);
    assertThat(isValid(5)).isTrue();
    pass(399);
    assertThat(isValid(3)).isTrue();
    assertThat(isValid(5)).isTrue();
    pass(1);
    assertThat(isValid(5)).as("b's append was sent 900 ms ago").isFalse();
    pass(500);
    assertThat(isValid(3)).isFalse();
  }

  @Test
  void theLeaseEndsBeforeTheFollowersPromise() {
    Peer b = peer(leader(), "b");
    b.send(1);
    b.reply(1, AppendResult.SUCCESS);
    pass(lease.promiseMillis() - 1);
    assertThat(isValid(3)).isFalse();
  }

  @Test
  void aRefusalByAFollowerInALaterTermRenewsNothing() {
    Peer b = peer(leader(), "b");
    b.send(1);
    b.reply(1, AppendResult.SUCCESS);
    // Paused, as by SIGSTOP; another leader was elected; the first answers after the pause.
    pass(6_000);
    b.send(2);
    b.reply(2, AppendResult.NOT_LEADER);
    assertThat(isValid(3)).isFalse();
    assertThat(toRatis).containsExactly("SUCCESS", "NOT_LEADER");
  }

  @Test
  void aLateReplyCountsFromItsSendTimeAndNeverBackwards() {
    Peer b = peer(leader(), "b");
    b.send(1);
    pass(2_000);
    b.send(2);
    b.reply(2, AppendResult.SUCCESS);
    b.reply(1, AppendResult.SUCCESS);
    assertThat(isValid(3)).isTrue();
    for (long call = 3; call < 3_000; call++) {
      b.send(call);
    }
    pass(5_000);
    b.reply(3, AppendResult.SUCCESS);
    assertThat(isValid(3)).as("the send time of call 3 is forgotten").isFalse();
  }

  @Test
  void anotherLeadershipStartsAfresh() {
    Peer b = peer(leader(), "b");
    b.send(1);
    b.reply(1, AppendResult.SUCCESS);
    assertThat(isValid(3)).isTrue();
    peer(leader(), "b");
    assertThat(isValid(3)).isFalse();
  }

  @Test
  void doesNotCountWhileLeadershipIsHandedOver() {
    Peer b = peer(leader(), "b");
    lease.suspend(500);
    b.send(1);
    b.reply(1, AppendResult.SUCCESS);
    assertThat(isValid(3)).isFalse();
    assertThat(isValid(1)).as("of a single member too").isFalse();
    pass(500);
    assertThat(isValid(3)).isTrue();
    assertThat(isValid(1)).isTrue();
  }

  @Test
  void readersDoNotCount() {
    Peer d = peer(leader(), "d");
    d.send(1);
    d.reply(1, AppendResult.SUCCESS);
    Membership withReader = Membership.of(configuration("abc", "d", ""), List.of());
    assertThat(lease.isValid(withReader, "a")).isFalse();
    Peer b = peer(d.leader, "b");
    b.send(1);
    b.reply(1, AppendResult.SUCCESS);
    assertThat(lease.isValid(withReader, "a")).isTrue();
    assertThat(lease.isValid(withReader, "d")).as("a leader without a vote").isFalse();
  }

  @Test
  void whileVotersChangeAMajorityOfTheOldAndOfTheNewOnesIsNeeded() {
    Peer b = peer(leader(), "b");
    b.send(1);
    b.reply(1, AppendResult.SUCCESS);
    Membership grows = Membership.of(configuration("abcde", "", "abc"), List.of());
    assertThat(lease.isValid(grows, "a")).as("two of three, and two of five").isFalse();
    Peer d = peer(b.leader, "d");
    d.send(1);
    d.reply(1, AppendResult.SUCCESS);
    assertThat(lease.isValid(grows, "a")).isTrue();
    Membership moves = Membership.of(configuration("ade", "", "abc"), List.of());
    assertThat(lease.isValid(moves, "a")).isTrue();
    assertThat(lease.isValid(Membership.of(configuration("ade", "", "acx"), List.of()), "a"))
        .as("only a of the old ones")
        .isFalse();
  }

  /** A follower's stream of appends and replies. */
  private final class Peer {
    final LeaderState leader;
    final SendTimes sendTimes = new SendTimes();
    final AcknowledgingLeaderState listening;

    Peer(LeaderState leader, String name) {
      this.leader = leader;
      this.listening =
          new AcknowledgingLeaderState(leader, sendTimes, lease.follow(leader, follower(name)));
    }

    void send(long callId) {
      sendTimes.sent(callId, lease.nanoTime());
    }

    void reply(long callId, AppendResult result) {
      listening.onAppendEntriesReply(
          null,
          AppendEntriesReplyProto.newBuilder()
              .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(callId))
              .setResult(result)
              .build());
    }
  }

  private Peer peer(LeaderState leader, String name) {
    return new Peer(leader, name);
  }

  private LeaderState leader() {
    return (LeaderState)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {LeaderState.class},
            (self, method, arguments) -> {
              if (method.getName().equals("onAppendEntriesReply")) {
                toRatis.add(((AppendEntriesReplyProto) arguments[1]).getResult().name());
                return null;
              }
              return method.getName().equals("equals") ? self == arguments[0] : null;
            });
  }

  private FollowerInfo follower(String name) {
    RaftPeerId id = RaftPeerId.valueOf(name);
    return (FollowerInfo)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {FollowerInfo.class},
            (self, method, arguments) -> method.getName().equals("getId") ? id : null);
  }
}
