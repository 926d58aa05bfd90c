package io.cadastre.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.base.Output;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class InterruptionTest {
  @Test
  void aSignalEndsTheWorkQuietlyAlthoughALibraryClearedTheInterrupt() throws Exception {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    Interruption interruption = new Interruption();
    ExitCodes exit =
        interruption.guard(
            new Output(printed, printed, false),
            () -> {
              interruption.signal();
              assertThat(Thread.interrupted()).isTrue();
              interruption.check();
              return ExitCodes.OK;
            });
    assertThat(exit).isEqualTo(ExitCodes.INTERRUPTED);
    assertThat(printed.toString(StandardCharsets.UTF_8)).isEqualToIgnoringNewLines("Interrupted.");
  }
}
