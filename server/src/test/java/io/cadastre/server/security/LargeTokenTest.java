package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ClusterMembers;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.server.testing.TestIssuer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Issuers put every group of a user into the token, which then exceeds gRPC's default limit. */
@Timeout(300)
class LargeTokenTest {
  @Test
  void aTokenWithAThousandGroupsWorksOverGrpcAndThroughEveryHttpPort(@TempDir Path directory)
      throws Exception {
    List<String> groups = new ArrayList<>();
    while (groups.size() < 999) {
      groups.add("group-" + new UUID(0, groups.size()));
    }
    groups.add("supergroup");
    try (TestIssuer issuer = new TestIssuer()) {
      String token = TestIssuer.signed(issuer.key(), issuer.claims().claim("groups", groups));
      assertThat(token.length()).isBetween(56 << 10, 64 << 10);
      Map<String, String> settings = new HashMap<>(issuer.settings());
      settings.put("cadastre.master.http.enabled", "true");
      settings.put("cadastre.security.supergroup", "supergroup");
      try (MasterCluster cluster = new MasterCluster(directory, PlantedBug.NONE, settings);
          MetadataClient client =
              MetadataClient.builder()
                  .masters(cluster.addresses())
                  .token("file:" + Files.writeString(directory.resolve("token"), token))
                  .callTimeout(Waits.TIMEOUT)
                  .build()) {
        client.createDirectory("/grpc");
        for (int master = 0; master < MasterCluster.SIZE; master++) {
          mkdir(cluster.place(master), token, "/grpc/" + master);
          assertThat(client.getStatus("/grpc/" + master).value().getOwner())
              .isEqualTo("alice@example.com");
        }
      }
    }
  }

  /** A follower forwards the request to the leader. */
  private static void mkdir(String place, String token, String path) {
    int port = ClusterMembers.parse(place).all().get(0).httpPort();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v1/mkdir"))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .POST(
                HttpRequest.BodyPublishers.ofString("{\"path\":\"" + path + "\",\"parents\":true}"))
            .build();
    HttpClient http = HttpClient.newHttpClient();
    HttpResponse<String> response =
        await()
            .until(
                () -> http.send(request, HttpResponse.BodyHandlers.ofString()),
                answer -> answer.statusCode() < 503);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
  }
}
