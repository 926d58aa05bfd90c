package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.CliRunner.Result;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.NodeInfo;
import io.cadastre.core.api.proto.QuorumInfo;
import io.cadastre.core.api.proto.QuorumMember;
import io.cadastre.core.api.proto.Report;
import io.cadastre.core.api.proto.ReportLine;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HealthCommandTest {
  private static ReportLine.Builder warning(String code, String text) {
    return ReportLine.newBuilder().setSection("warnings").setCode(code).setValue(text);
  }

  private static QuorumMember.Builder member(String name, FakeMaster master) {
    return QuorumMember.newBuilder()
        .setNode(name)
        .setClientAddress(master.address())
        .setState("serving");
  }

  @Test
  void aMemberThatKnowsItIsStalledIsUnhealthyAndOneThatRespondsSlowlyIsNot(@TempDir Path home)
      throws Exception {
    try (FakeMaster leader = FakeMaster.leader()) {
      leader.answer = call -> CallResponse.newBuilder().setExists(true);
      QuorumInfo.Builder quorum = QuorumInfo.newBuilder().setLeader("m1");
      for (String name : List.of("m1", "m2", "m3")) {
        quorum.addMembers(member(name, leader));
      }
      leader.quorum = quorum.build();
      quorum.getMembersBuilder(1).setState("stalled");
      quorum.getMembersBuilder(2).setState("away");
      leader.askedQuorum = quorum.build();

      Result result =
          new CliRunner(home)
              .variable("CADASTRE_MASTERS", leader.address())
              .run("health", "--timeout", "2m");

      assertThat(result.exit()).isEqualTo(7);
      assertThat(result.out())
          .contains("m2 is not serving: it is stalled")
          .doesNotContain("m3 is not serving");
    }
  }

  @Test
  void warningsAndMissingReportsDoNotChangeTheExitCode(@TempDir Path home) throws Exception {
    try (FakeMaster leader = FakeMaster.leader();
        FakeMaster other = new FakeMaster(0, NodeInfo.getDefaultInstance());
        FakeMaster failing = new FakeMaster(0, NodeInfo.getDefaultInstance())) {
      leader.answer = call -> CallResponse.newBuilder().setExists(true);
      leader.quorum =
          QuorumInfo.newBuilder()
              .setLeader("m1")
              .addMembers(member("m1", leader))
              .addMembers(member("m2", other))
              .addMembers(member("m3", failing))
              .build();
      leader.report =
          Report.newBuilder()
              .addLines(ReportLine.newBuilder().setSection("master").setValue("m1"))
              .addLines(warning("CERTIFICATE_EXPIRING", "Expires soon"))
              .build();
      other.report =
          Report.newBuilder()
              .addLines(warning("CERTIFICATE_EXPIRING", "Expires soon"))
              .addLines(warning("DISK_LOW", "Low disk"))
              .build();
      failing.report = null;
      CliRunner cli = new CliRunner(home).variable("CADASTRE_MASTERS", leader.address());

      Result text = cli.run("health", "--timeout", "2m");
      assertThat(text.exit()).as(text.err()).isZero();
      assertThat(text.out())
          .startsWith(
              """
              m1 is the leader and is serving
              Warning: m1, m2: Expires soon
              Warning: m2: Low disk
              Warning: m3: Cannot read this master's warnings: \
              """);

      Result json = cli.run("health", "--json", "--timeout", "2m");
      assertThat(json.exit()).isZero();
      assertThat(json.out().replace('"', '\''))
          .contains(
              "'healthy':true",
              "{'master':'m1','code':'CERTIFICATE_EXPIRING','text':'Expires soon'}",
              "{'master':'m2','code':'DISK_LOW','text':'Low disk'}",
              "'warningsUnknown':['m3']");
    }
  }
}
