package io.cadastre.server.badinput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.daemon.logging.Logs;
import io.cadastre.server.api.call.AuditLog;
import io.cadastre.server.testing.TestMaster;
import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Processes with conf/log4j2.xml whose logs are pipes that nobody reads. */
@Needs(Tool.GNU_COREUTILS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedLogsTest {
  private static final int LINES = 20_000;
  private static final int HALTED = 70;

  @TempDir Path directory;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private Path logs;

  /** Logs far more than a pipe and a queue hold, and halts when its input ends. */
  static final class Program {
    public static void main(String[] arguments) throws IOException {
      Logs.install(AuditLog.NAME);
      Logger log = LoggerFactory.getLogger(Program.class);
      for (int i = 0; i < LINES; i++) {
        log.info("line {}", i);
        System.err.println("x".repeat(10));
      }
      try {
        Logs.checked(() -> LoggerFactory.getLogger(AuditLog.NAME).info("call"));
        System.out.println("audited");
      } catch (RuntimeException e) {
        System.out.println("not audited");
      }
      System.out.println(Logs.dropped());
      System.in.readAllBytes();
      log.error("last words");
      Logs.flushAndHalt(HALTED);
    }
  }

  @BeforeEach
  void createLogDirectory() throws IOException {
    logs = Files.createDirectory(directory.resolve("logs"));
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : opened) {
      one.close();
    }
  }

  /** A FIFO that is open, so that only its writes block. */
  private Path pipe(String name) throws Exception {
    Path file = logs.resolve(name);
    assertThat(new ProcessBuilder("mkfifo", file.toString()).start().waitFor()).isZero();
    opened.add(new RandomAccessFile(file.toFile(), "rw"));
    return file;
  }

  private void fullPipe(String name) throws Exception {
    Path file = pipe(name);
    // It fails as soon as the pipe takes no further byte.
    new ProcessBuilder("dd", "if=/dev/zero", "of=" + file, "bs=1", "oflag=nonblock")
        .start()
        .waitFor();
  }

  /** Nobody reads its standard error. */
  private Process start(String configuration, String console) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dcadastre.logs.dir=" + logs,
                "-Dcadastre.logs.console=" + console,
                "-Dlog4j2.configurationFile="
                    + Files.writeString(directory.resolve("log4j2.xml"), configuration),
                "-cp",
                MasterProgram.ownClassPath(),
                Program.class.getName())
            .start();
    opened.add(process::destroyForcibly);
    return process;
  }

  private static String shipped() throws IOException {
    return Files.readString(Path.of("../conf/log4j2.xml"));
  }

  /** A random access file must be able to seek, which a pipe or device cannot. */
  private static String withStreams() throws IOException {
    return shipped().replace("RollingRandomAccessFile", "RollingFile");
  }

  private static void assertHalts(Process process) throws Exception {
    process.getOutputStream().close();
    assertThat(process.waitFor(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    assertThat(process.exitValue()).isEqualTo(HALTED);
  }

  @Test
  void aBlockedLogCountsWhatItDropsAndReportsItWhenItWorksAgain() throws Exception {
    Path pipe = pipe("master.log");
    BufferedReader out = start(shipped(), "OFF").inputReader();
    assertThat(out.readLine()).isEqualTo("audited");
    long dropped = Long.parseLong(out.readLine());

    try (BufferedReader log =
        new BufferedReader(new FileReader(pipe.toFile(), StandardCharsets.UTF_8))) {
      int written = 0;
      String line;
      while (!(line = log.readLine()).contains("Dropped")) {
        assertThat(line).contains(" [main] ").endsWith("line " + written++);
      }
      assertThat(dropped).isPositive().isEqualTo(LINES - written);
      assertThat(line).contains("Dropped " + dropped + " lines of 'log-file'");
    }
  }

  @Test
  void aProcessHaltsAlthoughEveryLogIsBlocked() throws Exception {
    pipe("master.log");
    assertHalts(start(shipped(), "INFO"));
  }

  @Test
  void aBlockedConsoleDoesNotKeepTheLastLineFromTheFile() throws Exception {
    assertHalts(start(shipped(), "INFO"));
    assertThat(Files.readString(logs.resolve("master.log"))).contains("last words");
  }

  @Test
  void aFailedWriteOfTheAuditLogIsNotSwallowed() throws Exception {
    Path full = Path.of("/dev/full");
    assumeTrue(Files.isWritable(full));
    Files.createSymbolicLink(logs.resolve("master-audit.log"), full);
    assertThat(start(withStreams(), "OFF").inputReader().readLine()).isEqualTo("not audited");
  }

  @Test
  void aMasterStartsServesAndStopsWhileBothLogsAreBlocked() throws Exception {
    try (TestMaster master =
        TestMaster.in(Files.createDirectory(directory.resolve("master"))).start()) {
      MetadataClient client = master.client();
      master.stop();
      Path configuration = master.writeConfiguration(directory.resolve("site.properties"));
      MasterProgram program = MasterProgram.in(directory);
      Files.writeString(directory.resolve("log4j2.xml"), withStreams());
      fullPipe("m1.log");
      fullPipe("m1-audit.log");

      try (MasterProgram.Running running = program.start("--conf", configuration.toString())) {
        await().until(() -> running.said().contains("m1"));
        for (int i = 0; i < 10; i++) {
          client.createDirectory("/d" + i);
        }
        assertThat(running.stop().exit()).isIn(0, 1);
      }
    }
  }
}
