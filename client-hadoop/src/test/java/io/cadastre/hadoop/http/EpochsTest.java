package io.cadastre.hadoop.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** After a recovery, changes go only to the higher epoch. */
class EpochsTest {
  private final List<HttpServer> servers = new ArrayList<>();

  /** For each change: the epoch of the master that got it, and the header that it carried. */
  private final List<String> changes = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  /** Like a real master, it refuses a request that names a higher epoch. */
  private String master(int epoch, String group) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          String seen = exchange.getRequestHeaders().getFirst("Cadastre-Epoch");
          boolean replaced = seen != null && seen.charAt(0) - '0' > epoch;
          if (exchange.getRequestMethod().equals("POST") && !replaced) {
            changes.add(epoch + ": " + seen);
          }
          exchange.getResponseHeaders().set("Cadastre-Epoch", epoch + " c " + group);
          exchange.sendResponseHeaders(replaced ? 503 : 200, 0);
          try (OutputStream out = exchange.getResponseBody()) {
            out.write("{}".getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    servers.add(server);
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  private static Masters client(String... masters) throws IOException {
    Configuration configuration = new Configuration();
    configuration.setStrings(Settings.MASTERS, masters);
    configuration.set(Settings.TIMEOUT, "1ms");
    return new Masters(configuration, Map.of(), 60_000, HealthCheck.SILENCE_MILLIS);
  }

  /** Repeated, because only compiled code tries both masters in less than a millisecond. */
  @RepeatedTest(100)
  void anOldMasterGetsNoChangeThoughItComesFirstAndTheNewOneIsDown() throws IOException {
    Masters client = client(master(1, "c"), master(2, "g"));
    client.post("/v1/mkdir", Map.of());
    servers.get(1).stop(0);

    assertThatThrownBy(() -> client.post("/v1/mkdir", Map.of())).isInstanceOf(IOException.class);
    assertThat(changes).containsExactly("2: 2 c g");
  }

  @Test
  void oneOlderMasterStopsEveryCall() throws IOException {
    String refusal =
        "{\"error\":{\"code\":\"INVALID_ARGUMENT\",\"retry\":\"never\",\"context\":{\"field\":\"clientVersion\"}}}";
    try (SocketServer older = new SocketServer(request -> SocketServer.response(400, refusal))) {
      assertThatThrownBy(() -> client(master(1, "c"), older.address()).post("/v1/mkdir", Map.of()))
          .hasMessageContaining(older.address() + ": A master is older than this client");
      assertThat(changes).isEmpty();
      assertThatThrownBy(() -> client(older.address()).get("/v1/mounts", Map.of()))
          .hasMessageStartingWith("A master is older than this client");
      assertThat(older.requests)
          .allMatch(request -> request.target().contains(ClientVersion.QUERY));
    }
  }

  @Test
  void theVersionIsThatOfTheRootPom() {
    assertThat(Path.of("..", "pom.xml"))
        .content()
        .contains("\n  <version>" + ClientVersion.VERSION + "</version>\n");
  }

  @Test
  void twoRecoveriesOfOneEpochAreRefused() throws IOException {
    Masters client = client(master(2, "g"), master(2, "h"));
    assertThatThrownBy(() -> client.post("/v1/mkdir", Map.of()))
        .hasMessageContaining("recovered twice");
    assertThat(changes).isEmpty();
  }
}
