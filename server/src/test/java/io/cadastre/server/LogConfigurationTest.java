package io.cadastre.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractOutputStreamAppender;
import org.apache.logging.log4j.core.appender.RollingRandomAccessFileAppender;
import org.apache.logging.log4j.core.appender.rolling.DefaultRolloverStrategy;
import org.apache.logging.log4j.core.appender.rolling.RollingFileManager;
import org.apache.logging.log4j.core.appender.rolling.SizeBasedTriggeringPolicy;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log configurations in conf/, as a master and a command use them. */
class LogConfigurationTest {
  @TempDir Path dir;

  @AfterEach
  void forgetProperties() {
    System.clearProperty("cadastre.logs.dir");
    System.clearProperty("cadastre.node");
    System.clearProperty("cadastre.logs.console");
  }

  private static LoggerContext start(String file) {
    LoggerContext context = new LoggerContext(file, null, Path.of("../conf", file).toUri());
    context.start();
    return context;
  }

  /** Standard error while a configuration is in use. */
  private static String errorOutput(Runnable body) {
    PrintStream before = System.err;
    ByteArrayOutputStream captured = new ByteArrayOutputStream();
    System.setErr(new PrintStream(captured, true, StandardCharsets.UTF_8));
    try {
      body.run();
    } finally {
      System.setErr(before);
    }
    return captured.toString(StandardCharsets.UTF_8);
  }

  private void logAsMaster() {
    LoggerContext context = start("log4j2.xml");
    try {
      context.getLogger("io.cadastre.server.Some").info("took over, term={}", 7);
      context.getLogger("io.cadastre.server.Some").debug("detail");
      context.getLogger("io.cadastre.audit").info("alice mkdir /a");
      context.getLogger("org.apache.ratis.server.RaftServer").info("chatter");
      context.getLogger("org.apache.ratis.server.RaftServer").warn("slow follower");
      context.getLogger("io.grpc.netty").info("chatter");
      for (String prefix : List.of("", "org.apache.ratis.thirdparty.")) {
        context.getLogger(prefix + "io.grpc.internal.ManagedChannelImpl").warn("Failed to resolve");
      }
    } finally {
      context.stop();
    }
  }

  @Test
  void aMasterLogsToItsFileQuietlyAndAuditsApart() throws IOException {
    System.setProperty("cadastre.logs.dir", dir.toString());
    System.setProperty("cadastre.node", "m7");
    assertThat(errorOutput(this::logAsMaster)).isEmpty();
    assertThat(Files.readAllLines(dir.resolve("m7.log")))
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .matches(
                        "\\d{4}-\\d\\d-\\d\\dT[0-9:.]{12}Z INFO  m7 \\[main\\] i\\.c\\.s\\.Some"
                            + " - took over, term=7"),
            line -> assertThat(line).contains(" WARN  m7 ").endsWith("slow follower"));
    assertThat(Files.readAllLines(dir.resolve("m7-audit.log")))
        .singleElement()
        .asString()
        .isEqualTo("alice mkdir /a");
  }

  @ParameterizedTest
  @CsvSource({"log4j2.xml, master.log", "log4j2-gateway.xml, gateway.log"})
  void aNameBeginsNoLineInAMessageOrAStackTrace(String configuration, String log)
      throws IOException {
    System.setProperty("cadastre.logs.dir", dir.toString());
    String name = "a\nB\r\nB\rB\u000bB\u001eB\u0085B\u2028B\u2029B";
    errorOutput(() -> {
      try (LoggerContext context = start(configuration)) {
        context
            .getLogger("io.cadastre.Some")
            .warn("{}", name, new IOException(name, new Error("inner")));
      }
    });
    String escaped = "a" + "\\nB".repeat(8);
    assertThat(Files.readAllLines(dir.resolve(log)))
        .filteredOn(line -> !line.startsWith("\t"))
        .satisfiesExactly(
            line -> assertThat(line).endsWith(" - " + escaped),
            line -> assertThat(line).isEqualTo("java.io.IOException: " + escaped),
            line -> assertThat(line).isEqualTo("Caused by: java.lang.Error: inner"));
  }

  @Test
  void theConsoleSpeaksWhenAsked() {
    System.setProperty("cadastre.logs.dir", dir.toString());
    System.setProperty("cadastre.logs.console", "INFO");
    assertThat(errorOutput(this::logAsMaster)).contains("took over, term=7", "slow follower");
  }

  @Test
  void aCommandShowsErrorsOnlyAndNoStackTraces() {
    String output =
        errorOutput(() -> {
          LoggerContext context = start("log4j2-cli.xml");
          try {
            context.getLogger("io.cadastre.client.Some").warn("trying the next master");
            context
                .getLogger("io.cadastre.client.Some")
                .error("lost", new IllegalStateException("inner"));
          } finally {
            context.stop();
          }
        });
    assertThat(output).isEqualToIgnoringNewLines("cadastre: ERROR i.c.c.Some - lost");
  }

  @ParameterizedTest
  @CsvSource({"file, io.cadastre.server.Some, m7, 10", "audit, io.cadastre.audit, m7-audit, 20"})
  void aFullLogDeletesItsOldestFile(String appender, String logger, String name, int kept)
      throws IOException {
    System.setProperty("cadastre.logs.dir", dir.toString());
    System.setProperty("cadastre.node", "m7");
    try (LoggerContext context = start("log4j2.xml")) {
      AbstractOutputStreamAppender<RollingFileManager> log =
          context.getConfiguration().getAppender(appender);
      SizeBasedTriggeringPolicy policy = log.getManager().getTriggeringPolicy();
      assertThat(policy.getMaxFileSize()).isEqualTo(64 << 20);
      for (int i = 0; i < kept + 3; i++) {
        context.getLogger(logger).info("line {}", i);
        log.getManager().rollover();
      }
    }

    assertThat(Files.readString(dir.resolve(name + ".1.log")).strip()).endsWith("line 3");
    assertThat(dir.resolve(name + "." + kept + ".log")).exists();
    assertThat(dir.resolve(name + "." + (kept + 1) + ".log")).doesNotExist();
  }

  @Test
  void theMasterSetsTheNumberOfAuditLogs() {
    System.setProperty("cadastre.logs.dir", dir.toString());
    System.setProperty("cadastre.logs.audit.files", "77");
    try (LoggerContext context = start("log4j2.xml")) {
      RollingRandomAccessFileAppender audit = context.getConfiguration().getAppender("audit");
      assertThat(((DefaultRolloverStrategy) audit.getManager().getRolloverStrategy()).getMaxIndex())
          .isEqualTo(77);
    } finally {
      System.clearProperty("cadastre.logs.audit.files");
    }
  }
}
