package io.cadastre.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricName.Kind;
import io.cadastre.daemon.metrics.MetricNames;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dashboards and alerts that were written for a release still find their series. */
class MetricsApiTest {
  @Test
  void theMetricsOfEveryReleaseAreKept() throws IOException {
    Releases.assertCompatible("metrics", MetricsApi.of(MetricNames.all()));
  }

  @ParameterizedTest
  @CsvSource({
    "cadastre.requests, COUNTER, op",
    "cadastre.calls, GAUGE, op",
    "cadastre.calls, COUNTER, operation"
  })
  void anotherNameKindOrLabelIsReported(String name, Kind kind, String label) throws IOException {
    Description released = describe("cadastre.calls", Kind.COUNTER, "op");
    assertThat(describe(name, kind, label).breaksOf(released))
        .contains(
            "removed or changed: dropwizard cadastre.calls;op=*: Counter",
            "removed or changed: prometheus cadastre_calls_total{op=\"*\"}: series");
  }

  private static Description describe(String name, Kind kind, String label) throws IOException {
    return MetricsApi.of(List.of(new MetricName(name, kind, "Help.", List.of(label))));
  }
}
