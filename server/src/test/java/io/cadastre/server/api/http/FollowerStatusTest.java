package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.testing.MemoryStore;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A follower learns of a commit with the next heartbeat, so a request can arrive before it. */
@Timeout(300)
class FollowerStatusTest {
  private static final String STORE = "follower-status";

  @Test
  void aStatusFollowsThePolicyThatWasSetJustBefore(@TempDir Path directory) throws Exception {
    MemoryStore store = MemoryStore.named(STORE);
    store.write("a", 1);
    try (MasterCluster cluster =
            new MasterCluster(
                directory, PlantedBug.NONE, Map.of("cadastre.master.http.enabled", "true"));
        MetadataClient client = cluster.client();
        HttpClient http = HttpClient.newHttpClient()) {
      client.mount("/m", store.uri(), MountOptions.DEFAULT);
      String port =
          cluster.place((cluster.leader() + 1) % MasterCluster.SIZE).replaceFirst(".*:", "");
      HttpRequest status =
          HttpRequest.newBuilder(
                  URI.create(
                      "http://127.0.0.1:" + port + "/v1/status?path=/m/a&confirmAbsence=true"))
              .build();

      for (int round = 0; round < 20; round++) {
        boolean exact = round % 2 == 0;
        client.setPolicy(
            "/m", Map.of("cadastre.user.file.metadata.sync.interval", exact ? "0" : "1h"));

        String body = http.send(status, BodyHandlers.ofString()).body();

        assertThat(body).contains("\"size\":1");
        assertThat(body.contains("\"exact\":true"))
            .as("round %d: %s", round, body)
            .isEqualTo(exact);
      }
    } finally {
      MemoryStore.forget(STORE);
    }
  }
}
