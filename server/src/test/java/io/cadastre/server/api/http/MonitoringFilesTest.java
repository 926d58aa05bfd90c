package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.server.cluster.quorum.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The alert rules and the dashboard agree with the code and the manual. {@code promtool} tests what
 * the rules do, and the check {@code alerts} runs both files against real masters.
 */
class MonitoringFilesTest {
  private static final Path FILES = Path.of("../examples/monitoring");

  private static List<String> find(Path file, String regex) throws IOException {
    return Pattern.compile(regex)
        .matcher(Files.readString(file))
        .results()
        .map(match -> match.group(1))
        .distinct()
        .toList();
  }

  private static Stream<String> seriesNames(MetricName name) {
    return name.kind() == MetricName.Kind.TIMER
        ? Stream.of("_bucket", "_sum", "_count").map(name.prometheusHistogramName()::concat)
        : Stream.of(name.prometheusName());
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "alerts-test.yml", "dashboard.json"})
  void everyMetricExists(String file) throws IOException {
    assertThat(find(FILES.resolve(file), "(cadastre_\\w+)"))
        .isNotEmpty()
        .isSubsetOf(MetricNames.all().stream().flatMap(MonitoringFilesTest::seriesNames).toList());
  }

  @Test
  void everyWarningCodeExists() throws IOException {
    assertThat(
            find(FILES.resolve("alerts.yml"), "(?:warnings\\{code=|code!~)\"([^\"]+)").stream()
                .flatMap(Pattern.compile("\\|")::splitAsStream))
        .isNotEmpty()
        .isSubsetOf(Stream.of(WarningCode.values()).map(WarningCode::name).toList());
  }

  @Test
  void theManualNamesTheCriticalAlertsAsThoseThatPage() throws IOException {
    String critical = "(?s)- alert: (\\w+)(?:(?!- alert:).)*?severity: critical";
    assertThat(find(Path.of("../docs/operating/alerts.md"), "\\| \\[(Cadastre\\w+)]"))
        .isNotEmpty()
        .isEqualTo(find(FILES.resolve("alerts.yml"), critical));
  }

  @Test
  void everyAlertFiresInATestAndLinksToItsOwnSection() throws IOException {
    List<String> alerts = find(FILES.resolve("alerts.yml"), "- alert: (\\w+)");
    assertThat(alerts)
        .isNotEmpty()
        .hasSameElementsAs(find(FILES.resolve("alerts-test.yml"), "alertname=\"(\\w+)"))
        .isEqualTo(find(Path.of("../docs/operating/alerts.md"), "### (\\w+)"));
    assertThat(find(FILES.resolve("alerts.yml"), "runbook: \\S+#(\\w+)"))
        .isEqualTo(alerts.stream().map(alert -> alert.toLowerCase(Locale.ROOT)).toList());
  }
}
