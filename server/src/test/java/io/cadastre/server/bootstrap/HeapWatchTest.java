package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Waits;
import io.cadastre.server.badinput.MasterProgram;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real JVMs with small heaps. */
class HeapWatchTest {
  private static final int HALTED = 70;
  private static final Duration WINDOW = Duration.ofSeconds(1);

  /** Keeps collecting garbage, with a heap that is full or nearly empty. */
  static final class Program {
    private static volatile Object[] kept;

    public static void main(String[] arguments) {
      HeapWatch.start(WINDOW, (reason, cause) -> Runtime.getRuntime().halt(HALTED));
      if (arguments[0].equals("full")) {
        Runtime heap = Runtime.getRuntime();
        do {
          for (int i = 0; i < 20_000; i++) {
            kept = new Object[] {kept};
          }
        } while (heap.maxMemory() - heap.totalMemory() + heap.freeMemory() > 4 << 20
            || freesEnough(heap));
        while (true) {
          System.gc();
        }
      }
      long collected = 0;
      while (collected < 3 * WINDOW.toMillis()) {
        System.gc();
        collected =
            ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(collector -> collector.getCollectionTime())
                .sum();
      }
    }

    private static boolean freesEnough(Runtime heap) {
      System.gc();
      return heap.maxMemory() - heap.totalMemory() + heap.freeMemory() > 4 << 20;
    }
  }

  private static int exitCode(String collector, String heap) throws Exception {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+Use" + collector + "GC",
                "-XX:-UseGCOverheadLimit",
                "-Xms64m",
                "-Xmx64m",
                "-cp",
                MasterProgram.ownClassPath(),
                Program.class.getName(),
                heap)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      assertThat(process.waitFor(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Serial", "Parallel", "G1"})
  void aProcessThatOnlyCollectsAFullHeapHalts(String collector) throws Exception {
    assertThat(exitCode(collector, "full")).isEqualTo(HALTED);
  }

  @Test
  void longCollectionsOfAHeapWithRoomHaltNothing() throws Exception {
    assertThat(exitCode("Serial", "empty")).isZero();
  }
}
