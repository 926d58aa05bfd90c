package io.cadastre.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TimelineTest {
  private final Timeline timeline = new Timeline();

  private void readAt(String master, int secondsFromNow) {
    timeline.readAt(master, System.nanoTime() + TimeUnit.SECONDS.toNanos(secondsFromNow), "");
  }

  @Test
  void aMasterWhoseReadHangsAddsNoHealthyTime() {
    readAt("m1", 0);
    readAt("m2", 0);
    readAt("m1", 600);
    assertThat(timeline.servedTogetherMillis(0)).isNotPositive();
    readAt("m2", 300);
    assertThat(timeline.servedTogetherMillis(0)).isBetween(200_000L, 400_000L);
  }

  @Test
  void aPausedMasterThatAnswersLateHadAnOutage() {
    readAt("m1", 60);
    assertThat(timeline.outages()).isEmpty();
    readAt("m1", -3);
    assertThat(timeline.outages())
        .singleElement()
        .matches(outage -> outage.toMillis() - outage.fromMillis() >= 2_999);
  }
}
