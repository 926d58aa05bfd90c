package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.EffectiveSetting.Source;
import io.cadastre.core.secret.Redactor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EffectiveSettingTest {
  private static Map<String, EffectiveSetting> of(Configuration configuration) {
    return EffectiveSetting.allOf(configuration, Redactor.BY_FORM::redact).stream()
        .collect(Collectors.toMap(EffectiveSetting::key, setting -> setting));
  }

  private static EffectiveSetting setting(ConfigKey<?> key, String text) {
    return of(Configuration.defaults().with(key, text, "-D")).get(key.name());
  }

  @Test
  void namesTheSourceOfEachValue(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("site.properties"),
            "# comment\ncadastre.master.list.view.ttl=2m\ncadastre.master.calls.max=5000\n");
    Map<String, EffectiveSetting> all =
        of(
            ConfigurationLoader.load(
                    ConfigScope.MASTER, file, Map.of("cadastre.master.calls.max", "7000"))
                .on(new Machine(3, 8L << 30, 1L << 30, 4_096, 0, 0)));

    assertThat(all.get("cadastre.master.list.view.ttl"))
        .extracting("value", "source", "origin")
        .containsExactly("2m", Source.FILE, file + ":2");
    assertThat(all.get("cadastre.master.calls.max"))
        .extracting("value", "source")
        .containsExactly("7000", Source.COMMAND_LINE);
    assertThat(all.get("cadastre.master.planner.threads"))
        .extracting("value", "source", "origin", "perMaster")
        .containsExactly("3", Source.MACHINE, "cores", true);
    assertThat(all.get("cadastre.master.lock.timeout"))
        .extracting("value", "source", "perMaster")
        .containsExactly("10s", Source.DEFAULT, false);
    assertThat(all.get("machine.memory").value()).isEqualTo("8.0GB");
    assertThat(all).doesNotContainKey(ConfigKeys.TOKEN.name());
  }

  @Test
  void equalValuesAreEqualHoweverTheyAreWritten() {
    assertThat(setting(ConfigKeys.CALL_TIMEOUT, "60s").normalized())
        .isEqualTo(setting(ConfigKeys.CALL_TIMEOUT, "1m").normalized())
        .isNotEqualTo(setting(ConfigKeys.CALL_TIMEOUT, "61s").normalized());
    assertThat(setting(ConfigKeys.CLUSTER_MEMBERS, "a=h:1:2:3, b=h:4:5:6").normalized())
        .isEqualTo(setting(ConfigKeys.CLUSTER_MEMBERS, "b=h:4:5:6,a=h:1:2:3").normalized());
  }

  /** Otherwise the setting would differ between any two masters. */
  @Test
  void noValueIsComparedByItsIdentity() {
    assertThat(of(Configuration.defaults()).values())
        .noneMatch(setting -> setting.normalized().matches(".*io\\.cadastre.*@[0-9a-f]+.*"));
  }

  @Test
  void secretsAreRedactedButReferencesAreShown() {
    EffectiveSetting options =
        setting(
            ConfigKeys.BACKUP_OPTIONS,
            "s3.secret.key = hunter2, s3.region=eu, s3.access.key.id=env:ID");
    assertThat(options.value()).isEqualTo("s3.access.key.id=env:ID,s3.region=eu,s3.secret.key=***");
    assertThat(options.toString()).doesNotContain("hunter2");
    assertThat(setting(ConfigKeys.BACKUP_REPOSITORY, "s3://id:hunter2@bucket/b").toString())
        .contains("s3://***@bucket/b")
        .doesNotContain("hunter2");
  }
}
