package io.cadastre.cli.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.api.proto.MasterSetting;
import io.cadastre.core.api.proto.MasterSettings;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusedSettingsTest {
  private static final String REMOVED = "cadastre.master.ufs.events.fallback.interval";
  private static final String DEADLINE = "cadastre.master.ufs.deadline";

  private static List<String> problems(String key, String value, String source) {
    MasterSetting.Builder setting =
        MasterSetting.newBuilder().setKey(key).setValue(value).setSource(source);
    return RefusedSettings.of(
        MasterSettings.newBuilder().addSettings(setting.setOrigin("site.properties:3")).build());
  }

  @Test
  void aRemovedKeyIsNamedOnlyIfItIsSet() {
    assertThat(problems(REMOVED, "1m", "FILE"))
        .containsExactly(REMOVED + " no longer exists; remove it from site.properties:3");
    assertThat(problems(REMOVED, "1m", "DEFAULT")).isEmpty();
  }

  @Test
  void aValueThatThisReleaseRefusesIsNamed() {
    assertThat(problems(DEADLINE, "30x", "FILE")).singleElement().asString().contains(DEADLINE);
    assertThat(problems(DEADLINE, "30s", "FILE")).isEmpty();
  }
}
