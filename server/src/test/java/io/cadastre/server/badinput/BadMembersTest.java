package io.cadastre.server.badinput;

import static org.awaitility.Awaitility.await;

import io.cadastre.core.net.FreePorts;
import io.cadastre.server.bootstrap.InProcessMaster;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.TestMaster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of the members that nobody can have meant; none of them is made. */
class BadMembersTest extends RunningMaster {
  private static final int LOCAL = 1;
  private static final int INVALID = 2;
  private static final int EXISTS = 4;
  private static final int UNAVAILABLE = 5;

  private String rpcPort() {
    return master.address().substring(master.address().indexOf(':') + 1);
  }

  /**
   * Covers an unknown name. The error says that the master is not a member, and lists the members.
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:members.unknown")
  void aNameThatNobodyHas() {
    for (String change : new String[] {"remove", "replace", "promote", "demote"}) {
      shell
          .run("quorum", change, "m9", "--yes")
          .refuses(INVALID, "'m9' is not a member of this cluster", "[m1]");
    }
  }

  /**
   * Covers removing or demoting the last voter. The error says "the cluster would have no voter".
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:members.last")
  void theLastVoter() {
    shell.run("quorum", "remove", "m1", "--yes").refuses(INVALID, "would have no voter");
    shell.run("quorum", "demote", "m1", "--yes").refuses(INVALID, "would have no voter");
  }

  /**
   * Covers adding a name or an address that a member has. The error says that it is taken, and
   * suggests {@code quorum replace} for a member that lost its disk. The exit code is 4.
   */
  @Test
  @Tag("bad-input:members.taken")
  void aNameOrAnAddressThatAMemberHas() {
    shell
        .run("quorum", "add", "m1=127.0.0.1:1:2:3", "--yes")
        .refuses(EXISTS, "'m1' is already a member", "cadastre quorum replace m1");
  }

  /**
   * Covers a new master that does not respond. The error gives its address, and the commands to run
   * on its machine. The exit code is 5.
   */
  @Test
  @Tag("bad-input:members.silent")
  void aMasterThatDoesNotAnswer() {
    shell
        .run("quorum", "add", "m2=127.0.0.1:1:2:3", "--yes", "--timeout", "3s")
        .refuses(UNAVAILABLE, "m2 does not respond at 127.0.0.1:2", "journal format --join");
  }

  /**
   * Covers a new master with a different name. The error says "the master at ADDRESS is named
   * NAME". The exit code is 2.
   */
  @Test
  @Tag("bad-input:members.name")
  void aMasterOfAnotherName() {
    shell
        .run("quorum", "add", "m2=127.0.0.1:1:" + rpcPort() + ":3", "--yes")
        .refuses(INVALID, "is named m1");
  }

  /**
   * Covers a master of another cluster. The error says to format its storage with {@code --join}.
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:members.foreign")
  void aMasterOfAnotherCluster() throws IOException {
    Path elsewhere = Files.createDirectories(directory.resolve("elsewhere"));
    try (TestMaster other = TestMaster.in(elsewhere).start()) {
      String port = other.address().substring(other.address().indexOf(':') + 1);
      shell
          .run("quorum", "add", "m2=127.0.0.1:1:" + port + ":3", "--yes")
          .refuses(INVALID, "m2 belongs to another cluster", "--join");
    }
  }

  /**
   * Covers a name without addresses, or two masters in one command. The error says "expected
   * NAME=HOST:RAFT:RPC:HTTP" or "specify one master at a time". The exit code is 2.
   */
  @Test
  @Tag("bad-input:members.form")
  void noAddressOrSeveral() {
    shell.run("quorum", "add", "m2", "--yes").refuses(INVALID, "NAME=HOST:RAFT:RPC:HTTP");
    shell
        .run("quorum", "add", "m2=h:1:2:3,m3=i:1:2:3", "--yes")
        .refuses(INVALID, "one master at a time");
  }

  /**
   * Covers a new master whose host name has an underscore. The error says "masters cannot replicate
   * to the host", with the names that work. The exit code is 2.
   */
  @Test
  @Tag("bad-input:members.host")
  void aHostWithAnUnderscore() {
    shell
        .run("quorum", "add", "m2=stack_master:1:2:3", "--yes")
        .refuses(INVALID, "'stack_master'", "underscore");
  }

  /**
   * Covers {@code quorum recover} on a running master, or on a missing directory. The error says
   * that the directory is in use (5) or does not exist (1).
   */
  @Test
  @Tag("bad-input:members.recover")
  void recoveringWhatRunsOrIsNoStorage() {
    shell
        .run("quorum", "recover", "--yes", "--dir", master.directory().resolve("data").toString())
        .refuses(UNAVAILABLE, "running master");
    shell
        .run("quorum", "recover", "--yes", "--dir", directory.resolve("nothing").toString())
        .refuses(LOCAL, "storage directory does not exist");
  }

  /**
   * Covers a joining master whose {@code cadastre.cluster.members} lists no current member. {@code
   * journal format --join} says that the list lacks the current members (2). {@code quorum add}
   * reports no progress, with each master's response (5).
   */
  @Test
  @Tag("bad-input:members.outdated")
  void aJoiningMasterWhoseListLacksTheMembers() throws IOException {
    List<Integer> ports = FreePorts.find(6);
    String gone = "gone=127.0.0.1:%d:%d:%d".formatted(ports.get(0), ports.get(1), ports.get(2));
    String place = "m2=127.0.0.1:%d:%d:%d".formatted(ports.get(3), ports.get(4), ports.get(5));
    String dir = directory.resolve("outdated").toString();
    Map<String, String> settings =
        Map.of(
            "cadastre.master.name",
            "m2",
            "cadastre.cluster.members",
            gone + "," + place,
            "cadastre.master.storage.dir",
            dir);
    Path site = directory.resolve("outdated.properties");
    Files.write(site, settings.entrySet().stream().map(Object::toString).toList());
    shell
        .run("--conf", site.toString(), "journal", "format", "--yes", "--join", master.address())
        .refuses(INVALID, "cadastre.cluster.members", "lacks the current members [m1]");

    // Without the master's configuration, formatting cannot notice it.
    shell
        .run("journal", "format", "--yes", "--dir", dir, "--name", "m2", "--join", master.address())
        .succeeds();
    InProcessMaster joining =
        InProcessMaster.start(
            settings,
            (reason, cause) -> {
              throw new AssertionError(reason, cause);
            },
            PlantedBug.NONE);
    try {
      await()
          .untilAsserted(() ->
              shell
                  .run("quorum", "add", place, "--yes", "--timeout", "3s")
                  .refuses(
                      UNAVAILABLE,
                      "no progress",
                      "No master serves a checkpoint to m2 (gone: ",
                      "must list all current masters"));
    } finally {
      joining.kill();
    }
  }

  /**
   * Covers {@code journal format --join} when no master responds, or with {@code --cluster-id}. The
   * error lists the addresses that it tried (5), or says to omit {@code --cluster-id} (2).
   */
  @Test
  @Tag("bad-input:members.join")
  void joiningNobodyOrWithAnIdOfOnesOwn() {
    String dir = directory.resolve("joins").toString();
    shell
        .run(
            "journal",
            "format",
            "--yes",
            "--dir",
            dir,
            "--name",
            "m2",
            "--join",
            "127.0.0.1:1",
            "--timeout",
            "3s")
        .refuses(UNAVAILABLE, "127.0.0.1:1");
    shell
        .run(
            "journal",
            "format",
            "--yes",
            "--dir",
            dir,
            "--name",
            "m2",
            "--join",
            master.address(),
            "--cluster-id",
            "00000000-0000-0000-0000-000000000000")
        .refuses(INVALID, "omit --cluster-id");
  }
}
