package io.cadastre.client;

import static io.cadastre.client.Clients.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.config.ReadFrom;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.version.Build;
import io.cadastre.core.version.Releases;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client is never newer than the masters that it uses. */
class OlderMastersTest {
  private final FakeMaster leader = FakeMaster.leader("m1", 1);
  private final FakeMaster follower = FakeMaster.follower("m2");

  @AfterEach
  void stop() {
    leader.close();
    follower.close();
  }

  private static void runs(FakeMaster master, String version) {
    master.info = master.info.toBuilder().setClusterId("c").setVersion(version).build();
  }

  @ParameterizedTest
  @CsvSource({"0.5.0, 0.5.0", "0.4.12, 0.4.12", "'', 0.5.0 or earlier"})
  void anOlderLeaderGetsNoCallUntilItIsUpgraded(String version, String named) {
    runs(leader, version);
    runs(follower, Build.VERSION);
    try (MetadataClient client = Clients.of(leader, follower).readFrom(ReadFrom.ANY).build()) {
      for (Runnable call :
          List.<Runnable>of(
              () -> client.createFile("/a"),
              () -> client.exists("/a"),
              () ->
                  client
                      .list("/", ListOptions.DEFAULT.withRecursive(true))
                      .forEachRemaining(entry -> {}),
              () -> client.admin().quorum())) {
        MetadataException refusal = failureOf(call);
        assertThat(refusal.code()).isEqualTo(ErrorCode.UNSUPPORTED);
        assertThat(refusal)
            .hasMessageContaining(
                "runs release " + named + ", but this client needs " + Build.VERSION);
      }
      assertThat(leader.received).isEmpty();
      assertThat(follower.received).isEmpty();

      runs(leader, "10.0.0");
      assertThat(client.createFile("/a").served().node()).isEqualTo("m1");
    }
  }

  @Test
  void anOlderFollowerGetsNoReads() {
    runs(leader, Build.VERSION);
    runs(follower, Releases.PREVIOUS);
    try (MetadataClient client = Clients.of(leader, follower).readFrom(ReadFrom.ANY).build()) {
      assertThat(client.exists("/a").served().node()).isEqualTo("m1");
    }
  }

  @Test
  void aToolForUpgradesAcceptsThePreviousRelease() {
    runs(leader, Releases.PREVIOUS);
    try (MetadataClient client = Clients.of(leader).oldestRelease(Releases.PREVIOUS).build()) {
      assertThat(client.createFile("/a").served().node()).isEqualTo("m1");
    }
  }
}
