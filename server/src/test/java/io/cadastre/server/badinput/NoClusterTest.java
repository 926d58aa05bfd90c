package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.server.testing.TestMaster;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands for a cluster that does not run, is not there, or is slow to say so. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class NoClusterTest {
  @TempDir private Path directory;

  /** Starts a command, and returns when it has said that it waits for the cluster. */
  private static CompletableFuture<Said> waiting(Shell shell, String... command) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CompletableFuture<Said> said = CompletableFuture.supplyAsync(() -> shell.run(err, command));
    await()
        .until(
            () -> said.isDone() || err.toString(StandardCharsets.UTF_8).contains("trying until"));
    assertThat(said).isNotDone();
    return said;
  }

  @Test
  void aClusterThatIsStartingIsReached() throws Exception {
    try (TestMaster master = TestMaster.in(directory).with(RunningMaster.PATIENT_ELECTIONS)) {
      Shell shell = new Shell(directory, master.address());
      CompletableFuture<Said> said = waiting(shell, "--timeout", "60s", "fs", "ls", "/");
      master.start();
      said.get().succeeds();
    }
  }

  @Test
  void aLeaderThatPausesStillLeadsForAReport() throws Exception {
    MasterProgram program = MasterProgram.in(directory);
    try (TestMaster master = TestMaster.in(directory).with(RunningMaster.PATIENT_ELECTIONS)) {
      // Formats the storage, which then belongs to a process that can be paused.
      master.start().stop();
      Path file = master.writeConfiguration(directory.resolve("m1.properties"));
      Shell shell = new Shell(directory, master.address());
      try (MasterProgram.Running running = program.start("--conf", file.toString())) {
        shell.run("--timeout", "60s", "report").succeeds();
        running.pause();
        CompletableFuture<Said> report = waiting(shell, "--timeout", "60 s", "report");
        // The fault: the pause outlasts two probes, of one and two seconds.
        assertThatThrownBy(() -> report.get(3, TimeUnit.SECONDS))
            .isInstanceOf(TimeoutException.class);
        running.resume();
        report.get().succeeds();
      }
    }
  }

  @Test
  void aMasterSaysWhereItServesAndNothingElse() throws Exception {
    MasterProgram program = MasterProgram.in(directory);
    try (TestMaster master =
        TestMaster.in(directory).withHttp().with(RunningMaster.PATIENT_ELECTIONS)) {
      master.start().stop();
      Path file = master.writeConfiguration(directory.resolve("m1.properties"));
      try (MasterProgram.Running running = program.start("--conf", file.toString())) {
        await().until(() -> running.said().endsWith("\n"));
        new Shell(directory, master.address()).run("fs", "ls", "/").succeeds();
        Said said = running.stop();
        assertThat(said.out())
            .matches("m1 serves clients on " + master.address() + ", HTTP on [0-9.:]+; leads\n");
        assertThat(said.err()).isEmpty();
      }
    }
  }
}
