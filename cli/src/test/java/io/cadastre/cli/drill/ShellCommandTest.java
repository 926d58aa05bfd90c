package io.cadastre.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.cli.base.Output;
import java.io.File;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The operator's command runs to its end, whatever happens to the drill's terminal. */
class ShellCommandTest {
  private static int run(String command, Redirect destination) throws InterruptedException {
    Output output =
        new Output(OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), false);
    return new ShellCommand("--fault", command, Map.of(), destination)
        .await(Duration.ofMinutes(1), output);
  }

  @Test
  void itOutlivesTheSignalsThatEndTheDrill() throws InterruptedException {
    String script = "sh -c 'kill -INT $$; kill -HUP $$; exit 42'";
    assertThat(run("kill -TERM $$; " + script, Redirect.DISCARD)).isEqualTo(42);
  }

  @Test
  void aProgramThatItStartsCanBeTerminated() throws InterruptedException {
    assertThat(run("sh -c 'kill -TERM $$; exit 42'", Redirect.DISCARD)).isEqualTo(143);
  }

  @Test
  void itOutlivesAnOutputThatCannotBeWritten() throws InterruptedException {
    File full = new File("/dev/full");
    assumeTrue(full.canWrite());
    assertThat(run("set -e; seq 100000; seq 100000 >&2; exit 42", Redirect.to(full))).isEqualTo(42);
  }
}
