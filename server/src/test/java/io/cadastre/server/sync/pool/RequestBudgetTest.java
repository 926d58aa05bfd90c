package io.cadastre.server.sync.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.ManualTimeSource;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RequestBudgetTest {
  @Test
  void threadsQueueForTheRateAndIdleTimeEarnsNothing() {
    ManualTimeSource time = new ManualTimeSource();
    RequestBudget budget = new RequestBudget(50, time);
    assertThat(Duration.ofNanos(budget.charge(100))).hasSeconds(2);
    assertThat(Duration.ofNanos(budget.charge(50))).hasSeconds(3);
    time.advance(Duration.ofHours(1));
    assertThat(Duration.ofNanos(budget.charge(50))).hasSeconds(1);
  }
}
