package io.cadastre.server.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.journal.raft.JournalMember;
import io.cadastre.journal.raft.MemberCondition;
import io.cadastre.journal.raft.Membership;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class BackupMemberChoiceTest {
  private static JournalMember.MemberInfo reader(
      String name, long silentMillis, MemberCondition condition) {
    Membership.Member member =
        new Membership.Member(name, new ClusterMember(name, "127.0.0.1", 1, 2, 3), false);
    return new JournalMember.MemberInfo(member, 7, 7, silentMillis, OptionalInt.empty(), condition);
  }

  @Test
  void aMemberThatDoesNotApplyTheLogIsNotAskedForABackup() {
    List<JournalMember.MemberInfo> members =
        List.of(
            reader("stalled", 100, MemberCondition.STALLED),
            reader("old", 100, MemberCondition.ROLLED_BACK),
            reader("silent", 60_000, MemberCondition.HEALTHY),
            reader("well", 100, MemberCondition.HEALTHY));
    assertThat(BackupScheduler.following(members))
        .map(Membership.Member::name)
        .containsExactly("well");
  }
}
