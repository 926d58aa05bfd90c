package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How long a master keeps the question of a client that waits for a leader. */
class RoleNewsTest {
  private final MasterRole role = new MasterRole();

  @Test
  void untilAnotherOneLeadsThanBefore() {
    role.leaderChanged("m1");
    CompletableFuture<Void> news = role.news(Duration.ofHours(1).toMillis());
    role.leaderChanged("m1");
    assertThat(news).isNotDone();
    role.leaderChanged("m2");
    assertThat(news).isCompleted();
  }

  @Test
  void noLongerThanTheClientSays() {
    assertThat(role.news(1)).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void notAtAllIfTooManyWait() {
    long millis = Duration.ofHours(1).toMillis();
    for (int i = 0; i < MasterRole.MAX_WAITING; i++) {
      assertThat(role.news(millis)).isNotDone();
    }
    assertThat(role.news(millis)).isCompleted();
    role.leaderChanged("m1");
    assertThat(role.news(millis)).isNotDone();
  }
}
