package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Values that are valid but probably not what was meant. */
class SettingWarningsTest {
  private static List<String> warnings(String name, String value) {
    return Configuration.defaults()
        .with(ConfigKeys.byName(name).orElseThrow(), value, "site:3")
        .warnings(ConfigScope.MASTER);
  }

  /**
   * Covers the sync interval {@code 86400}. There is no error. A warning in the log and in {@code
   * /health} says how the value is interpreted.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cadastre.user.file.metadata.sync.interval | 86400      | such as 86400s or 86400ms
          cadastre.user.file.metadata.sync.interval | 604800     | such as 604800s or 604800ms
          cadastre.master.disk.free.min             | 10         | read as bytes
          cadastre.master.storage.dir               | %HOME%/x   | %HOME%' is not expanded
          cadastre.master.storage.dir               | ~alice/x   | ~alice' is not expanded
          cadastre.master.storage.dir               | /srv/%USERNAME% | %USERNAME%' is not expanded
          cadastre.master.ufs.plugins.dir           | {{ lib }}/ufs | {{ lib }}' is not expanded
          cadastre.tls.ca                           | %h/ca.pem  | %h' is not expanded
          """)
  @Tag("bad-input:config.doubtful")
  void aProbableMistakeIsNotReadSilently(String name, String value, String reading) {
    assertThat(warnings(name, value))
        .singleElement()
        .asString()
        .startsWith(name + ": ")
        .contains(reading)
        .endsWith("; site:3");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cadastre.master.archive.interval          | 0
          cadastre.user.file.metadata.sync.interval | -1
          cadastre.user.file.metadata.sync.interval | 5000
          cadastre.master.backup.options            | fs.trash.interval=1440
          cadastre.master.disk.free.min             | 0
          cadastre.master.disk.free.min             | 104857600
          cadastre.security.operators               | Domain Admins
          cadastre.security.operators               | CN=ops,OU=Groups,DC=example
          cadastre.master.storage.dir               | data/m1
          cadastre.master.storage.dir               | /srv/caf%C3%A9/~old/100%
          """)
  void aPlausibleValueGetsNoWarning(String name, String value) {
    assertThat(warnings(name, value)).isEmpty();
  }

  @Test
  void aValueWithAWarningKeepsItsMeaning() {
    Configuration configuration =
        ConfigurationLoader.load(
            ConfigScope.MASTER,
            Map.of(
                "cadastre.user.file.metadata.sync.interval", "604800",
                "cadastre.master.storage.dir", "%HOME%/x"));
    assertThat(configuration.get(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL))
        .isEqualTo(Duration.ofMillis(604_800));
    assertThat(configuration.get(ConfigKeys.MASTER_STORAGE_DIR))
        .isEqualTo(Path.of("%HOME%/x").toAbsolutePath());
    assertThat(configuration.warnings(ConfigScope.MASTER)).hasSize(2);
    assertThat(configuration.warnings(ConfigScope.CLIENT)).hasSize(1);
  }
}
