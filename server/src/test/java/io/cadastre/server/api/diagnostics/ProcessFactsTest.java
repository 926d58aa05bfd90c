package io.cadastre.server.api.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessFactsTest {
  @ParameterizedTest
  @CsvSource({
    "-Xmx512m, -Xmx512m",
    "-XX:+UseG1GC, -XX:+UseG1GC",
    "-XX:MaxGCPauseMillis=50, -XX:MaxGCPauseMillis=50",
    "-Dcadastre.logs.dir=/var/log, -Dcadastre.logs.dir=/var/log",
    "-Dharmless.name=hunter2, -Dharmless.name=***",
    "-javaagent:/opt/agent.jar=licence:hunter2, -javaagent:/opt/agent.jar=***",
    "-XX:OnError=notify hunter2, -XX:OnError=***",
    "hunter2, ***"
  })
  void showsOnlyArgumentsThatAreKnownToBeHarmless(String argument, String shown) {
    assertThat(ProcessFacts.argument(argument)).isEqualTo(shown);
  }

  @Test
  void showsOnlyVariablesThatAreKnownToBeHarmless() {
    assertThat(ProcessFacts.variable("TZ", "UTC")).isEqualTo("TZ=UTC");
    assertThat(ProcessFacts.variable("MINIO_ID", "hunter2")).isEqualTo("MINIO_ID=***");
  }
}
