package io.cadastre.hadoop.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.hadoop.http.SocketServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.logging.Handler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Needs(Tool.JAVA_17)
class SettingsTest {
  @Test
  void theDefaultTimeoutOutlastsTheLockOfAChangeThatAFailoverInterrupted() {
    assertThat(Settings.timeoutMillis(new Configuration(false))).isGreaterThanOrEqualTo(60_000);
  }

  @Test
  void aUrlWithoutAPortHasThePortOfItsScheme() throws IOException {
    assertThat(
            Settings.masters(SocketServer.configuration("https://proxy/staging/", "http://proxy")))
        .containsExactly("https://proxy:443/staging", "http://proxy:80");
  }

  @ParameterizedTest
  @ValueSource(strings = {Settings.TIMEOUT, Settings.COMMIT_WAIT})
  void theErrorForAnInvalidDurationNamesItsSetting(String key) {
    Configuration configuration = SocketServer.configuration("127.0.0.1:1");
    configuration.set(key, "soon");

    assertThatThrownBy(() -> SocketServer.fileSystem(configuration).close())
        .hasMessageContainingAll(key, "'soon'");
    configuration.set(key, "5000");
    assertThatThrownBy(() -> SocketServer.fileSystem(configuration).close())
        .hasMessageContainingAll(key, "5000ms");
  }

  @Test
  void aSyncIntervalThatMayMeanSecondsIsLogged() throws IOException {
    Configuration configuration = SocketServer.configuration("127.0.0.1:1");
    configuration.set(Settings.SYNC_INTERVAL, "3600");
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    Handler handler = new StreamHandler(log, new SimpleFormatter());
    Logger logger = Logger.getLogger(Settings.class.getName());
    logger.addHandler(handler);
    try {
      SocketServer.fileSystem(configuration).close();
    } finally {
      logger.removeHandler(handler);
      handler.close();
    }

    assertThat(log.toString("UTF-8")).contains(Settings.SYNC_INTERVAL + ": '3600' has no unit");
  }
}
