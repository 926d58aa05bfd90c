package io.cadastre.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Slow;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When a client notifies its listener that it has not found a leader. */
@Slow("waits for the client's notice")
class WaitingTest {
  private final CompletableFuture<String> notice = new CompletableFuture<>();

  private MetadataClient client(MetadataClientBuilder builder) {
    Waiting.Listener listener =
        (answered, refused) -> notice.complete("answered=" + answered + " refused=" + refused);
    return builder
        .retry(RetrySettings.DEFAULT.withWaiting(new Waiting(Duration.ZERO, listener)))
        .build();
  }

  private String noticeOf(MetadataClientBuilder builder) {
    try (MetadataClient client = client(builder)) {
      CompletableFuture<?> call = client.async().exists("/a", ReadOptions.DEFAULT);
      String text = Clients.get(notice);
      assertThat(call).isNotDone();
      return text;
    }
  }

  @Test
  void aSlowFirstResponseIsNotReported() {
    try (FakeMaster leader = FakeMaster.leader("m1", 1);
        MetadataClient client = client(Clients.of(leader).probeTimeout(Clients.NEVER))) {
      leader.infoDelay = Duration.ofMillis(1_300);
      client.exists("/a");
      assertThat(notice).isNotDone();
    }
  }

  @Test
  void aLeaderIsNotReportedMissingWhileTheClientWaitsForTheOtherMasters() {
    try (FakeMaster leader = FakeMaster.leader("m1", 1);
        FrozenPort frozen = new FrozenPort();
        MetadataClient client =
            client(
                Clients.of(leader.address(), frozen.address())
                    .probeTimeout(Duration.ofMillis(2_600)))) {
      leader.info = leader.info.toBuilder().setClusterId("cluster").build();
      client.exists("/a");
      assertThat(notice).isNotDone();
    }
  }

  @Test
  void mastersWithoutALeaderAreReported() {
    try (FakeMaster follower = FakeMaster.follower("m1")) {
      assertThat(noticeOf(Clients.of(follower))).isEqualTo("answered=true refused=false");
    }
  }

  @Test
  void aMasterThatStaysSilentIsReported() {
    try (FrozenPort frozen = new FrozenPort()) {
      assertThat(noticeOf(Clients.of(frozen.address()))).isEqualTo("answered=false refused=false");
    }
  }
}
