package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the user of a command says wrong of how new an answer must be. */
class BadReadsTest extends RunningMaster {
  private static final String OTHER_CLUSTER = "6f3c8a52-1f7e-4d11-9a53-0c1a2b3c4d5e";

  /** The parts of a token: s1, cluster, epoch, index, checksum. */
  private String[] token() {
    return shell
        .run("fs", "exists", "/", "--print-session")
        .succeeds()
        .out()
        .lines()
        .toList()
        .get(1)
        .split(":");
  }

  /** A whole token, as another cluster or another time would have given it. */
  private static String token(String cluster, String epoch, String index) {
    String text = "s1:" + cluster + ":" + epoch + ":" + index;
    CRC32 crc = new CRC32();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return text + String.format(":%08x", crc.getValue());
  }

  @Test
  void aTokenOfThisClusterIsTaken() {
    String[] token = token();
    assertThat(String.join(":", token)).isEqualTo(token(token[1], token[2], token[3]));
    shell.run("fs", "ls", "/", "--session", String.join(":", token)).succeeds();
  }

  /**
   * Covers {@code --read-level} with {@code soon}, {@code bounded=-1s} or {@code bounded=0}. The
   * error lists the levels: {@code linearizable}, {@code session}, {@code bounded=2s} (1 ms to 1
   * h), {@code local}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:read.level")
  void aLevelThatIsNone() {
    for (String level : new String[] {"soon", "bounded=-1s", "bounded=0", "bounded=2h"}) {
      shell
          .run("fs", "ls", "/", "--read-level", level)
          .refuses(2, "--read-level: got '" + level, "linearizable, session, bounded=2s", "1ms to");
    }
  }

  /**
   * Covers {@code fs ls --read-from nobody}. The error lists the valid values: {@code auto}, {@code
   * leader}, {@code any}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:read.from")
  void mastersThatAreNone() {
    shell
        .run("fs", "stat", "/", "--read-from", "nobody")
        .refuses(2, "--read-from: got 'nobody'; expected one of auto, leader, any");
  }

  /**
   * Covers {@code -Dcadastre.user.read.level=soon}. The error names the key and lists the levels.
   * The exit code is 2.
   */
  @Test
  @Tag("bad-input:read.key")
  void aLevelThatIsNoneInASetting() {
    shell
        .run("fs", "ls", "/", "-Dcadastre.user.read.level=soon")
        .refuses(2, "cadastre.user.read.level: got 'soon'", "linearizable, session, bounded=2s");
  }

  /**
   * Covers {@code --session} with a truncated token. The error says that the value is not a valid
   * session token. The exit code is 2.
   */
  @Test
  @Tag("bad-input:session.damaged")
  void aTokenThatWasCut() {
    String half = String.join(":", token()).substring(0, 50);
    shell
        .run("fs", "ls", "/", "--session", half)
        .refuses(
            2, "--session: '" + half + "' is not a session token, or was truncated or changed");
  }

  /**
   * Covers a session token of another cluster. The error is EPOCH_CHANGED: "The request is for a
   * different cluster", with both cluster ids. The exit code is 4.
   */
  @Test
  @Tag("bad-input:session.cluster")
  void aTokenOfAnotherCluster() {
    String token = token(OTHER_CLUSTER, "1", "7");
    for (String command : new String[] {"ls", "stat"}) {
      shell
          .run("fs", command, "/", "--session", token)
          .refuses(4, "for a different cluster", OTHER_CLUSTER, token()[1]);
    }
  }

  /**
   * Covers a session token from before a recovery. The error is EPOCH_CHANGED. The error says that
   * the cluster was recovered, and to start a new session. The exit code is 4.
   */
  @Test
  @Tag("bad-input:session.epoch")
  void aTokenOfAnotherLife() {
    String[] token = token();
    for (String command : new String[] {"ls", "stat"}) {
      shell
          .run("fs", command, "/", "--session", token(token[1], "9", token[3]))
          .refuses(4, "recovered after the session began, start a new session");
    }
  }

  /**
   * Covers a session token for a state that the cluster has not reached. The call fails
   * immediately, with the cluster's newest state index. The exit code is 2.
   */
  @Test
  @Tag("bad-input:session.index")
  void aTokenOfTheFuture() {
    String[] token = token();
    // A command that waited for this timeout would outlast the test.
    shell
        .run(
            "--timeout",
            "10m",
            "fs",
            "ls",
            "/",
            "--session",
            token(token[1], token[2], "99" + token[3]))
        .refuses(2, "session_index", "has not reached 99" + token[3], "newest state");
  }

  /**
   * Covers {@code --session TOKEN --read-level local}. The error says that {@code --session} allows
   * only {@code --read-level session}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:session.level")
  void aSessionAtAnotherLevel() {
    shell
        .run("fs", "ls", "/", "--session", String.join(":", token()), "--read-level", "local")
        .refuses(2, "--session: expected without --read-level, or with --read-level session");
  }
}
