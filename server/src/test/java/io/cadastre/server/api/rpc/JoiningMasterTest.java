package io.cadastre.server.api.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.net.FreePorts;
import io.cadastre.server.badinput.MasterProgram;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A master in a process of its own is taken into a running cluster, by what an operator types. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class JoiningMasterTest {
  /** Two that vote need each other: a busy machine shall not part them. */
  private static final List<String> PATIENCE =
      List.of(
          "cadastre.master.raft.election.timeout.min=2s",
          "cadastre.master.raft.election.timeout.max=4s");

  private static TestMaster patient(TestMaster master) {
    PATIENCE.forEach(line -> master.with(line.split("=")[0], line.split("=")[1]));
    return master.start();
  }

  @Test
  void aReaderJoinsAndGetsAVote(@TempDir Path directory) throws Exception {
    List<Integer> ports = FreePorts.find(3);
    String place = "m2=127.0.0.1:" + ports.get(0) + ":" + ports.get(1) + ":" + ports.get(2);
    try (TestMaster first =
        patient(TestMaster.in(Files.createDirectory(directory.resolve("first"))))) {
      Shell shell = new Shell(directory, first.address());
      shell.run("fs", "mkdir", "/before").succeeds();
      Path site =
          Files.write(
              directory.resolve("m2.properties"),
              Stream.concat(
                      PATIENCE.stream(),
                      Stream.of(
                          "cadastre.master.name=m2",
                          "cadastre.cluster.members=" + first.place() + "," + place,
                          "cadastre.master.storage.dir=" + directory.resolve("m2")))
                  .toList());
      String conf = site.toString();
      shell.run("--conf", conf, "journal", "format", "--yes", "--join", first.address()).succeeds();
      try (MasterProgram.Running second = MasterProgram.in(directory).start("--conf", conf)) {
        shell.run("quorum", "add", place, "--reader", "--yes", "--timeout", "90s").succeeds();
        shell.run("quorum", "wait", "m2").refuses(2, "add it (--masters", "cadastre.masters");
        Shell both = new Shell(directory, first.address() + ",127.0.0.1:" + ports.get(1));
        both.run("quorum", "wait", "m2").succeeds();
        assertThat(shell.run("quorum", "info").succeeds().out()).contains("READER");
        shell.run("quorum", "promote", "m2", "--yes", "--timeout", "90s").succeeds();
        shell.run("fs", "mkdir", "/needs-both").succeeds();
        assertThat(shell.run("journal", "verify").succeeds().out()).contains("m2");
        shell.run("quorum", "remove", "m2", "--yes", "--timeout", "90s").succeeds();
        assertThat(second.end().err()).contains("the master was removed from the cluster");
      }
      shell.run("fs", "mkdir", "/alone-again").succeeds();
    }
  }
}
