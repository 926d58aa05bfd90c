package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.ClusterMember;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.net.FreePorts;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands whose addresses cannot be those of masters that work. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class NoMasterAnswersTest {
  @TempDir private Path directory;

  /** A command that waits for its call timeout outlasts the test. */
  private Shell shell(String masters) throws IOException {
    Path settings =
        Files.writeString(directory.resolve("client.properties"), "cadastre.user.call.timeout=10m");
    return new Shell(directory, masters, settings);
  }

  private static long secondsSince(long nanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - nanos);
  }

  /**
   * Covers the case that no master is running. After 10 seconds, the error lists each address with
   * "refuses the connection". With {@code --timeout}, the command retries for that long, so it can
   * reach a cluster that is starting. The exit code is 5.
   */
  @Test
  @Tag("bad-input:cluster.refused")
  void aClusterThatDoesNotRunIsGivenUpAfterSomeSeconds() throws IOException {
    List<Integer> ports = FreePorts.find(2);
    Shell shell = shell("127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1));
    List<CompletableFuture<Void>> commands =
        Stream.of("fs ls /", "quorum info", "report")
            .map(command ->
                CompletableFuture.runAsync(
                    () -> isGivenUp(shell, command, ports.get(0)),
                    work -> new Thread(work).start()))
            .toList();
    commands.forEach(CompletableFuture::join);
  }

  private static void isGivenUp(Shell shell, String command, int port) {
    long begin = System.nanoTime();
    Said said = shell.run(command.split(" "));
    said.refuses(
        5,
        "No master answers yet (127.0.0.1:" + port,
        "trying until",
        "No master answers: 127.0.0.1:" + port + " refuses the connection");
    assertThat(secondsSince(begin)).as(command).isGreaterThanOrEqualTo(5L);
    assertThat(said.err().lines()).as("a line for each").hasSize(2);
  }

  /**
   * Covers the Raft or HTTP port instead of the client port. The command fails immediately and says
   * which kind of port it reached. The exit code is 5.
   */
  @Test
  @Tag("bad-input:cluster.port")
  void theRaftAndTheHttpPortAreNamedAsSuch() throws IOException {
    try (TestMaster master =
        TestMaster.in(directory).withHttp().with(RunningMaster.PATIENT_ELECTIONS).start()) {
      new Shell(directory, master.address()).run("fs", "ls", "/").succeeds();
      Path file = master.writeConfiguration(directory.resolve("m1.properties"));
      ClusterMember self =
          ConfigurationLoader.load(ConfigScope.MASTER, file, Map.of())
              .get(ConfigKeys.CLUSTER_MEMBERS)
              .all()
              .get(0);
      String raft = self.raft().toString();
      String http = self.http().toString();
      shell(raft).run("--timeout", "10m", "fs", "ls", "/").refuses(5, raft + " is a Raft port");
      shell(http).run("--timeout", "10m", "fs", "ls", "/").refuses(5, http + " is an HTTP port");
    }
  }
}
