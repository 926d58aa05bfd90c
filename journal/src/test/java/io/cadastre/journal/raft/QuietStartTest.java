package io.cadastre.journal.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.testing.RandomJournal;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Locale;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The warnings of a leader's log appenders while the members start one after the other. */
class QuietStartTest {
  private static final String LOGGER = GrpcLogAppender.class.getName();

  private final LoggerContext context = (LoggerContext) LogManager.getContext(false);
  private final StringWriter warnings = new StringWriter();

  @BeforeEach
  void recordWarnings() {
    Appender appender = WriterAppender.newBuilder().setName("test").setTarget(warnings).build();
    appender.start();
    LoggerConfig logger = new LoggerConfig(LOGGER, Level.WARN, false);
    logger.addAppender(appender, Level.WARN, null);
    context.getConfiguration().addLogger(LOGGER, logger);
    context.updateLoggers();
  }

  @AfterEach
  void stopRecording() {
    context.getConfiguration().removeLogger(LOGGER);
    context.updateLoggers();
  }

  @Test
  void aLateMemberCausesNoWarningUntilItStops(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      String toLateMember = "@group-" + groupSuffix(cluster) + "->m3";
      cluster.start("m1");
      cluster.start("m2").journal.startFirstElection();
      cluster.write(RandomJournal.initOperation(cluster.clusterId, FormatVersion.LEVEL)).get();
      cluster.writeOneByOne("before", 20);
      assertThat(warnings.toString()).doesNotContain(toLateMember);

      cluster.start("m3");
      cluster.converge();
      assertThat(warnings.toString().lines())
          .noneMatch(line -> line.contains(toLateMember) && line.contains("Failed appendEntries"));

      cluster.stop("m3");
      await().untilAsserted(() -> assertThat(warnings.toString()).contains(toLateMember));
    }
  }

  /** Ratis names a group by the end of its id. Other tests' clusters may still be logging. */
  private static String groupSuffix(TestCluster cluster) {
    return cluster.clusterId.substring(24).toUpperCase(Locale.ROOT);
  }
}
