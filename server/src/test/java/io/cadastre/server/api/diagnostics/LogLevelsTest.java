package io.cadastre.server.api.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.api.proto.ChangeLogLevelRequest;
import io.cadastre.core.api.proto.ChangeLogLevelResult;
import io.cadastre.core.api.proto.LoggerLevel;
import io.cadastre.core.api.proto.LoggerLevels;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.time.TimeSource;
import io.cadastre.server.api.call.AuditLog;
import java.time.Duration;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.builder.api.ConfigurationBuilderFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogLevelsTest {
  private static final String SYNC = "io.cadastre.server.sync";
  private static final String SYNC_SERVICE = SYNC + ".SyncService";

  private final LoggerContext context = new LoggerContext("test");
  private final ManualTimeSource time = new ManualTimeSource();
  private final LogLevels levels = new LogLevels(context, time);

  /** Unlike conf/log4j2.xml, it gives the audit log no level of its own. */
  private static Configuration configuration() {
    var builder = ConfigurationBuilderFactory.newConfigurationBuilder();
    return builder
        .add(builder.newRootLogger(Level.WARN))
        .add(builder.newLogger("io.cadastre", Level.INFO))
        .setShutdownHook("disable")
        .build();
  }

  @BeforeEach
  void start() {
    context.start(configuration());
  }

  @AfterEach
  void stop() {
    context.stop();
  }

  private static ChangeLogLevelRequest.Builder request(String logger, String level) {
    return ChangeLogLevelRequest.newBuilder().setLogger(logger).setLevel(level);
  }

  private ChangeLogLevelResult change(String logger, String level) {
    return levels.change(request(logger, level).build());
  }

  private Level level(String logger) {
    return context.getLogger(logger).getLevel();
  }

  @Test
  void aLevelAppliesBelowItsLoggerUntilItIsReset() {
    LoggerLevels before = levels.levels();
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.INFO);
    change(SYNC, "debug");
    change(SYNC, "TRACE");
    change("io.cadastre", "ERROR");
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.TRACE);

    change(SYNC, "");
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.ERROR);
    change("", "");
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.INFO);
    assertThat(levels.levels()).isEqualTo(before);
  }

  @Test
  void aLevelExpiresAtTheTimeOfItsLatestChange() {
    levels.change(request(SYNC, "DEBUG").setDurationMillis(600_000).build());
    levels.change(request(SYNC, "DEBUG").setDurationMillis(1_800_000).build());
    change("root", "INFO");
    time.advance(Duration.ofMinutes(29));
    levels.expire();
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.DEBUG);
    assertThat(levels.levels().getLoggersList())
        .filteredOn(LoggerLevel::hasRemainingMillis)
        .extracting(LoggerLevel::getRemainingMillis)
        .containsExactly(60_000L);

    time.advance(Duration.ofMinutes(1));
    levels.expire();
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.INFO);
    assertThat(level("io.grpc")).isEqualTo(Level.INFO);
  }

  @Test
  void aLevelExpiresWithoutAnotherRequest() {
    new LogLevels(context, TimeSource.system())
        .change(request(SYNC, "DEBUG").setDurationMillis(100).build());
    await().until(() -> level(SYNC_SERVICE).equals(Level.INFO));
  }

  @Test
  void theAuditLogAndTheLibrariesOfRatisKeepTheirLevels() {
    change("root", "OFF");
    change("io.cadastre", "OFF");
    change("org.apache.ratis", "TRACE");
    assertThat(level(AuditLog.NAME)).isEqualTo(Level.INFO);
    assertThat(level("org.apache.ratis.server.RaftServer")).isEqualTo(Level.TRACE);
    assertThat(level("org.apache.ratis.thirdparty.io.grpc.netty.NettyServerHandler"))
        .isEqualTo(Level.WARN);
  }

  @ParameterizedTest
  @CsvSource({
    "root, DEBUG, libraries log credentials",
    "io, DEBUG, libraries log credentials",
    "io.cadastrex, DEBUG, libraries log credentials",
    "io.netty, TRACE, libraries log credentials",
    "io.grpc.netty.shaded, DEBUG, libraries log credentials",
    "software.amazon.awssdk, DEBUG, libraries log credentials",
    "org.apache.hc.client5.http.wire, DEBUG, libraries log credentials",
    "org.apache.ratis.thirdparty.io.netty, DEBUG, network traffic",
    "io.cadastre.audit, OFF, audit log",
    "io.cadastre, ALL, expected one of",
    "io.cadastre, LOUD, got 'LOUD'",
    "io.cadastre.*, INFO, expected a class or package",
    "'', INFO, expected a class or package"
  })
  void aRefusedChangeChangesNothing(String logger, String level, String message) {
    LoggerLevels before = levels.levels();
    assertThatThrownBy(() -> change(logger, level))
        .isInstanceOf(MetadataException.class)
        .hasMessageContaining(message);
    assertThat(levels.levels()).isEqualTo(before);
  }

  @Test
  void aPreviewChangesNothingAndSuggestsAName() {
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.INFO);
    assertThat(levels.change(request(SYNC, "DEBUG").setPreview(true).build()).getKnown()).isTrue();
    assertThat(level(SYNC_SERVICE)).isEqualTo(Level.INFO);

    ChangeLogLevelResult abbreviated =
        levels.change(request("i.c.s.s.SyncService", "INFO").setPreview(true).build());
    assertThat(abbreviated.getKnown()).isFalse();
    assertThat(abbreviated.getSuggestion()).isEqualTo(SYNC_SERVICE);
  }

  @Test
  void theNumberOfChangesIsBounded() {
    for (int i = 0; i < LogLevels.MAX_CHANGES; i++) {
      change("logger" + i, "INFO");
    }
    assertThatThrownBy(() -> change("another", "INFO")).hasMessageContaining("reset some");
    change("logger0", "WARN");
  }

  @Test
  void aReloadedConfigurationEndsAllChanges() {
    change("io.cadastre", "DEBUG");
    context.reconfigure(configuration());
    assertThat(levels.levels().getLoggersList()).noneMatch(LoggerLevel::getChanged);
  }
}
