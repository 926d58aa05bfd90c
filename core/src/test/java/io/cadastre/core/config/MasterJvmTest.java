package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MasterJvmTest {
  @Test
  void localMastersAreSmallOnEveryMachine() {
    assertThat(String.join(" ", MasterJvm.DEFAULT_OPTIONS))
        .isEqualTo(
            "-Xms512m -Xmx512m -XX:+UseParallelGC -XX:NewRatio=1 -XX:MetaspaceSize=256m"
                + " -XX:+AlwaysPreTouch -XX:+ExitOnOutOfMemoryError -Xlog:async"
                + " -XX:CompileThresholdScaling=4 -Dcadastre.memory=1536MB");
  }

  @Test
  void aHeapAboveTwoGigabytesGetsG1() {
    assertThat(MasterJvm.options(8, 32L << 30)).contains("-Xmx2048m", "-XX:+UseParallelGC");
    assertThat(MasterJvm.options(8, 64L << 30))
        .contains("-Xmx4096m", "-XX:+UseG1GC")
        .doesNotContain("-XX:+UseParallelGC", "-XX:NewRatio=1");
  }

  @Test
  void localMastersGetTheAccessOptionsOfTheScript() throws IOException {
    assertThat(Files.readString(Path.of("../dist/src/dist/bin/cadastre")))
        .contains("\noptions=\"" + String.join(" ", MasterJvm.ACCESS_OPTIONS) + " $options");
  }
}
