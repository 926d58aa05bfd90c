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
   * Covers {@code cadastre.master.backup.keep=604800}, or a list as the operators' group. There is
   * no error. A warning in the log and in {@code /health} says how the value is interpreted.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cadastre.master.backup.keep               | 604800     | milliseconds (about 10 minutes)
          cadastre.master.backup.keep               | 2592000    | milliseconds (about 43 minutes)
          cadastre.master.backup.interval           | "3600"     | milliseconds (about 4 seconds)
          cadastre.master.archive.interval          | 60         | such as 60s or 60ms
          cadastre.user.file.metadata.sync.interval | 86400      | such as 86400s or 86400ms
          cadastre.user.file.metadata.sync.interval | 604800     | such as 604800s or 604800ms
          cadastre.master.call.timeout              | 3600       | such as 3600s or 3600ms
          cadastre.master.backup.options            | hdfs.events.interval=30 | hdfs.events.interval: '30' has no unit
          cadastre.master.disk.free.min             | 10         | read as bytes
          cadastre.master.backup.options            | s3.request.timeout=60 | s3.request.timeout: '60' has no unit
          cadastre.security.operators               | ops, sre   | one name, not as a list
          cadastre.security.superuser               | alice,bob  | one name, not as a list
          cadastre.security.supergroup              | a;b        | one name, not as a list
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
          cadastre.master.backup.keep               | 604800000
          cadastre.master.backup.keep               | 604800ms
          cadastre.master.backup.keep               | 10m
          cadastre.master.archive.interval          | 0
          cadastre.master.call.timeout              | 2000
          cadastre.master.raft.election.timeout.min | 150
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
                "cadastre.master.backup.keep", "604800",
                "cadastre.master.storage.dir", "%HOME%/x"));
    assertThat(configuration.get(ConfigKeys.BACKUP_KEEP)).isEqualTo(Duration.ofMillis(604_800));
    assertThat(configuration.get(ConfigKeys.MASTER_STORAGE_DIR))
        .isEqualTo(Path.of("%HOME%/x").toAbsolutePath());
    assertThat(configuration.warnings(ConfigScope.MASTER)).hasSize(2);
    assertThat(configuration.warnings(ConfigScope.CLIENT)).isEmpty();
  }
}
