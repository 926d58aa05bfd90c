package io.cadastre.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.CliRunner.Result;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.RunningChange;
import io.cadastre.core.api.proto.TaskList;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the command line follows, lists and cancels renames and deletes that run in steps. */
final class LargeChangesTest {
  private FakeMaster master;
  private CliRunner cli;

  @BeforeEach
  void prepare(@TempDir Path home) throws IOException {
    master = FakeMaster.leader();
    cli = new CliRunner(home).variable("CADASTRE_MASTERS", master.address());
  }

  @AfterEach
  void close() throws InterruptedException {
    master.close();
  }

  private static CallResponse.Builder running(int objects) {
    MetadataException error =
        new MetadataException(ErrorCode.OUTCOME_UNKNOWN, "still running")
            .with(ErrorInfos.PROGRESS, "copied " + objects + " objects")
            .with(ErrorInfos.PROGRESS_ID, objects);
    return CallResponse.newBuilder().setError(ErrorInfos.toProto(error));
  }

  @Test
  void mvShowsTheProgressAndWaits() {
    master.answer =
        call -> master.calls.size() < 4 ? running(master.calls.size()) : FakeMaster.done();

    Result result = cli.run("fs", "mv", "-T", "/a", "/b");

    assertThat(result.exit()).isZero();
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).containsOnlyOnce("fs cancel PATH").containsPattern("copied . objects");
    assertThat(master.calls.stream().map(call -> call.getOperationId().getSequence()).distinct())
        .hasSize(1);
  }

  @Test
  void aSyncIsNotShownAsAChangeThatCanBeCancelled() {
    MetadataException report =
        new MetadataException(ErrorCode.DEADLINE_EXCEEDED, "still running")
            .with(ErrorInfos.PROGRESS, "7 entries compared")
            .with(ErrorInfos.PROGRESS_ID, "1.1-1");
    master.answer =
        call ->
            master.calls.size() < 2
                ? CallResponse.newBuilder().setError(ErrorInfos.toProto(report))
                : FakeMaster.done();

    Result result = cli.run("fs", "rm", "-R", "--yes", "/a");

    assertThat(result.exit()).isZero();
    assertThat(result.err()).contains("7 entries compared").doesNotContain("fs cancel");
  }

  @Test
  void tasksListsChangesWithoutControlCharacters() {
    RunningChange.Builder rename =
        RunningChange.newBuilder()
            .setPath("/a\u001b[2J")
            .setDestination("/b")
            .setUser("bob")
            .setPhase("COPYING")
            .setProgress("copied 7 objects");
    master.answer =
        call -> CallResponse.newBuilder().setTasks(TaskList.newBuilder().addChanges(rename));

    assertThat(cli.run("fs", "tasks").out())
        .contains("rename", "/b", "copied 7 objects")
        .doesNotContain("\u001b");
    assertThat(cli.run("fs", "tasks", "--json").out()).contains("\"phase\":\"COPYING\"");
  }

  @Test
  void cancelSendsThePath() {
    master.answer = call -> FakeMaster.done();

    assertThat(cli.run("fs", "cancel", "/a/").exit()).isZero();

    assertThat(master.onlyCall().getCancelTask().getPath()).isEqualTo("/a");
  }
}
