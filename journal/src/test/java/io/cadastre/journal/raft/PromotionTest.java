package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A reader gets its vote in the very moment in which it looks whether its leader is there. */
@Timeout(300)
class PromotionTest {
  private static final long ANSWERS_WITHIN_SECONDS = 20;

  @TempDir Path directory;

  /** Holds its member's monitor until that member's election timer waits for it. */
  private static final class Held extends BaseStateMachine {
    private static boolean waits(RaftGroupMemberId member) {
      return Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> thread.getName().startsWith(member.toString()))
          .filter(thread -> thread.getName().endsWith("-FollowerState"))
          .allMatch(thread -> thread.getState() == Thread.State.BLOCKED);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
      await().until(() -> waits(member));
    }
  }

  @Test
  void aReaderThatLooksForItsLeaderGetsItsVote() throws Exception {
    try (LoneMember member = new LoneMember(directory, RaftPeerRole.LISTENER, new Held())) {
      assertThat(member.division().getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.LISTENER);
      assertThat(
              member
                  .answer(member.append("m1", 1, -1, List.of(member.allVote(1))))
                  .get(ANSWERS_WITHIN_SECONDS, TimeUnit.SECONDS)
                  .getResult())
          .isEqualTo(AppendResult.SUCCESS);
      assertThat(member.division().getInfo().getCurrentRole()).isEqualTo(RaftPeerRole.FOLLOWER);
    }
  }
}
