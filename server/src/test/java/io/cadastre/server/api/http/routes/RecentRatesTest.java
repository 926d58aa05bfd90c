package io.cadastre.server.api.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.json.JsonReader;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentRatesTest {
  private final Metrics metrics = new Metrics();
  private final RecentRates rates = new RecentRates(metrics);

  private List<?> values(String figure) {
    return (List<?>) ((Map<?, ?>) JsonReader.read(rates.toJson().toString())).get(figure);
  }

  @Test
  void countsWhatHasComeSinceTheLastSample() {
    metrics.timer(MetricNames.CALL_MICROS, "get_status").update(700, TimeUnit.MICROSECONDS);
    rates.sample();
    rates.sample();
    metrics.timer(MetricNames.CALL_MICROS, "rename").update(900, TimeUnit.MICROSECONDS);
    rates.sample();

    assertThat((Double) values("readsPerSecond").get(0)).isPositive();
    assertThat(values("readsPerSecond").subList(1, 3)).asString().isEqualTo("[0.0, 0.0]");
    // Kept to about a hundredth.
    assertThat((Double) values("readMicrosP99").get(0)).isBetween(690.0, 710.0);
    assertThat((Double) values("changeMicrosP99").get(2)).isBetween(885.0, 915.0);
    assertThat((Double) values("changeMicrosP99").get(0)).isZero();
  }

  @Test
  void listingsAreNotChanges() {
    for (String read : List.of("list", "list_keys", "check_key")) {
      metrics.timer(MetricNames.CALL_MICROS, read).update(700, TimeUnit.MICROSECONDS);
    }
    rates.sample();

    assertThat((Double) values("changesPerSecond").get(0)).isZero();
  }

  @Test
  void keepsAnHour() {
    for (int i = 0; i < 1_000; i++) {
      rates.sample();
    }

    assertThat(values("callsInProgress")).hasSize(720);
  }
}
