package io.cadastre.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ConfigReferenceTest {
  // Tests run in the module's directory.
  private static final Path PAGE = Path.of("../docs/reference/configuration.md");

  @Test
  void theCommittedPageIsTheGeneratedOne() throws IOException {
    if (Boolean.getBoolean("cadastre.docs.write")) {
      Files.writeString(PAGE, ConfigReference.page());
    }
    assertThat(Files.readString(PAGE))
        .as("%s is out of date; run this test with -Dcadastre.docs.write=true", PAGE)
        .isEqualTo(ConfigReference.page());
  }

  @Test
  void theKeysToSetFirstExist() {
    String first = ConfigReference.page().split("\n## ", -1)[1];
    assertThat(
            Pattern.compile("`(cadastre\\.[a-z.]+)`")
                .matcher(first)
                .results()
                .map(key -> key.group(1)))
        .isNotEmpty()
        .isSubsetOf(ConfigKeys.all().stream().map(ConfigKey::name).toList());
  }

  @Test
  void everyKeyHasARow() {
    for (ConfigKey<?> key : ConfigKeys.all()) {
      assertThat(ConfigReference.page()).contains("\n| `" + key.name() + "` | ");
    }
  }
}
