package io.cadastre.daemon.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The page is current and complete. {@code MetricsPresentTest} compares the names with a master.
 */
class MetricsReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/metrics.md");

  @Test
  void thePageIsUpToDate() throws IOException {
    if (Boolean.getBoolean("cadastre.docs.write")) {
      Files.writeString(PAGE, MetricsReference.page());
    }
    assertThat(Files.readString(PAGE))
        .as("%s is out of date; run this test with -Dcadastre.docs.write=true", PAGE)
        .isEqualTo(MetricsReference.page());
  }

  @Test
  void everyConstantHasARowWithATypeAUnitAndAMeaning() throws IllegalAccessException {
    String page = MetricsReference.page();
    List<Field> constants =
        Stream.of(MetricNames.class.getFields())
            .filter(field -> field.getType() == MetricName.class)
            .toList();
    assertThat(constants).hasSizeGreaterThan(100).hasSameSizeAs(MetricNames.all());
    for (Field constant : constants) {
      MetricName metric = (MetricName) constant.get(null);
      assertThat(page.lines().filter(line -> line.endsWith("| `" + metric.name() + "` |")))
          .as(metric.name())
          .singleElement()
          .asString()
          .matches(
              "\\| `" + metric.prometheusName() + "\\S*` (\\| \\w[^|]+){3}\\|[^|]+\\|[^|]+\\|");
    }
  }

  @Test
  void theAdviceCitesOnlyCurrentKeysAndMetrics() {
    Stream<String> known =
        Stream.concat(
            ConfigKeys.all().stream().map(ConfigKey::name),
            MetricNames.all().stream().map(MetricName::prometheusName));
    Pattern name = Pattern.compile("cadastre[._][a-z._]+[a-z]");
    assertThat(
            MetricNames.groups().stream()
                .flatMap(group -> group.entries().stream())
                .flatMap(entry -> name.matcher(entry.advice()).results().map(MatchResult::group)))
        .isNotEmpty()
        .isSubsetOf(known.toList());
  }
}
