package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.server.badinput.Said;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What scripts build on that restart masters. */
final class QuorumWaitTest extends CommandsAgainstMaster {
  @Test
  void itEndsWhenTheMasterServesAndCanTellARestartFromTheMasterBefore() {
    assertThat(shell.run("quorum", "wait", "m1").succeeds().out()).contains("is serving as leader");
    Matcher started =
        Pattern.compile("\"startedMillis\": ?([0-9]+)")
            .matcher(shell.run("quorum", "wait", "m1", "--json").succeeds().out());
    assertThat(started.find()).isTrue();
    shell
        .run("quorum", "wait", "m1", "--started-after", started.group(1), "--timeout", "300ms")
        .refuses(5, "m1 is not serving: it has not been restarted");
    master.restart();
    shell.run("quorum", "wait", "m1", "--started-after", started.group(1)).succeeds();
    assertThat(shell.run("quorum", "wait").succeeds().out())
        .contains("All members are serving: m1");
  }

  @Test
  void itAnnouncesItsOwnFiveMinutesAndNotTheTimeoutOfOneCall() {
    master.stop();
    LocalTime began = LocalTime.now(ZoneOffset.UTC);
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CompletableFuture<Said> waiting =
        CompletableFuture.supplyAsync(
            () -> shell.run(err, "quorum", "wait"), work -> new Thread(work).start());
    try {
      await().until(() -> err.toString(StandardCharsets.UTF_8).contains("Ctrl-C"));
    } finally {
      master.start();
    }
    Matcher until =
        Pattern.compile("trying until ([0-9:]+)").matcher(waiting.join().succeeds().err());
    assertThat(until.find()).isTrue();
    long seconds = Duration.between(began, LocalTime.parse(until.group(1))).toSeconds();
    assertThat(Math.floorMod(seconds, Duration.ofDays(1).toSeconds())).isGreaterThan(290);
  }

  @Test
  void aMomentIsThatOfOneMaster() {
    shell
        .run("quorum", "wait", "--started-after", "5")
        .refuses(2, "--started-after", "requires NODE");
  }

  @Test
  void aNameThatNobodyHasIsNotWaitedFor() {
    shell.run("quorum", "wait", "m2").refuses(2, "'m2' is not a member", "[m1]");
  }
}
