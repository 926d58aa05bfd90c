package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.MetadataException;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.Waits;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.cluster.quorum.WarningCode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpEndpointTest {
  private static final Health FOLLOWER =
      new Health(
          "m2",
          "c-1",
          "1.2.3",
          "0123abcd",
          true,
          true,
          false,
          "FOLLOWER",
          "serving",
          7,
          42,
          "127.0.0.1:19871",
          0,
          List.of(),
          0);

  private final HttpClient client = HttpClient.newBuilder().connectTimeout(Waits.TIMEOUT).build();
  private final Metrics metrics = new Metrics();
  private volatile HealthSource source = () -> FOLLOWER;
  private final HttpEndpoint endpoint =
      start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

  private HttpEndpoint start(InetSocketAddress address) {
    return HttpEndpoint.start(
        address,
        Optional.empty(),
        8,
        new HttpEndpoint.Sources(metrics, () -> source.health(), Optional.empty()));
  }

  @AfterEach
  void close() {
    endpoint.close();
  }

  private HttpResponse<String> send(String method, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(uri(path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Waits.TIMEOUT)
            .build();
    return client.send(request, HttpResponse.BodyHandlers.ofString());
  }

  private URI uri(String path) {
    return URI.create("http://127.0.0.1:" + endpoint.address().getPort() + path);
  }

  private static Health health(boolean live, boolean ready, boolean leader, String... warnings) {
    return new Health(
        "m1",
        "c-1",
        "1.2.3",
        "0123abcd",
        live,
        ready,
        leader,
        "LEADER",
        "serving",
        7,
        42,
        "h:1",
        30,
        WarningCode.UNSAFE_SETTING.warnings(List.of(warnings)),
        0);
  }

  @Test
  void metricsInPrometheusText() throws Exception {
    metrics.counter(MetricNames.LOCK_TIMEOUTS).inc(3);
    HttpResponse<String> response = send("GET", "/metrics");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("Content-Type"))
        .contains("text/plain; version=0.0.4; charset=utf-8");
    assertThat(response.body()).contains("\ncadastre_locks_timeouts_total 3\n");
  }

  @Test
  void healthAsJson() throws Exception {
    source = () -> health(true, true, true, "the network is \"insecure\"", "a\nb\\");
    HttpResponse<String> response = send("GET", "/health?pretty");
    assertThat(response.headers().firstValue("Content-Type")).contains("application/json");
    assertThat(response.body())
        .isEqualTo(
            """
            {
              "node": "m1",
              "clusterId": "c-1",
              "version": "1.2.3",
              "commit": "0123abcd",
              "live": true,
              "ready": true,
              "leader": true,
              "role": "LEADER",
              "state": "serving",
              "term": 7,
              "appliedIndex": 42,
              "leaderAddress": "h:1",
              "backupAgeSeconds": 30,
              "warningCodes": ["UNSAFE_SETTING", "UNSAFE_SETTING"],
              "warnings": ["UNSAFE_SETTING", "UNSAFE_SETTING"]
            }
            """);
    assertThat(source.health().toJson(source.health().warnings()))
        .contains("\"warnings\": [\"the network is \\\"insecure\\\"\", \"a\\nb\\\\\"]");
  }

  @Test
  void probesAreAnsweredByStatus() throws Exception {
    assertThat(send("GET", "/health/live").statusCode()).isEqualTo(200);
    assertThat(send("GET", "/health/ready").statusCode()).isEqualTo(200);
    assertThat(send("GET", "/health/leader").statusCode()).isEqualTo(503);
    assertThat(send("GET", "/health/leader").body()).isEqualTo("not leader\n");
    source = () -> health(false, false, true);
    assertThat(send("GET", "/health/live").statusCode()).isEqualTo(503);
    assertThat(send("GET", "/health/ready").statusCode()).isEqualTo(503);
    assertThat(send("GET", "/health/leader").statusCode()).isEqualTo(200);
    assertThat(send("GET", "/health").statusCode()).isEqualTo(200);
  }

  @Test
  void headIsAnsweredWithoutABody() throws Exception {
    HttpResponse<String> response = send("HEAD", "/health");
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEmpty();
    assertThat(response.headers().firstValue("Content-Length"))
        .contains(String.valueOf(FOLLOWER.toJson(List.of()).length()));
  }

  @Test
  void otherPathsAndMethodsAreRefused() throws Exception {
    HttpResponse<String> response = send("GET", "/healthy");
    assertThat(response.statusCode()).isEqualTo(404);
    assertThat(response.body()).contains("/health, /health/leader", "/metrics");
    assertThat(send("GET", "/").statusCode()).isEqualTo(404);
    response = send("POST", "/health");
    assertThat(response.statusCode()).isEqualTo(405);
    assertThat(response.headers().firstValue("Allow")).contains("GET, HEAD");
  }

  @Test
  void aDefectIsNotShownToTheClient() throws Exception {
    source =
        () -> {
          throw new IllegalStateException("inner secret");
        };
    HttpResponse<String> response = send("GET", "/health");
    assertThat(response.statusCode()).isEqualTo(500);
    assertThat(response.body()).doesNotContain("inner secret").contains("log has the cause");
    source = () -> FOLLOWER;
    assertThat(send("GET", "/health").statusCode()).isEqualTo(200);
  }

  @Test
  void garbageIsAnsweredAndForgotten() throws Exception {
    try (Socket socket =
        new Socket(InetAddress.getLoopbackAddress(), endpoint.address().getPort())) {
      socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
      socket.getOutputStream().write("\0\1\2 garbage\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      InputStream in = socket.getInputStream();
      assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8)).startsWith("HTTP/1.1 400");
    }
    assertThat(send("GET", "/health").statusCode()).isEqualTo(200);
  }

  @Test
  void aFloodIsCutOffAndDoesNotOutlastItself() throws Exception {
    CountDownLatch admitted = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    source =
        () -> {
          admitted.countDown();
          await(release);
          return FOLLOWER;
        };
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 200; i++) {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.connect(endpoint.address(), 5_000);
        socket
            .getOutputStream()
            .write("GET /health HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        // Several threads admit connections, so later ones could take every place.
        await(admitted);
      }
      // What does not fit the queue is closed although nothing can be answered yet.
      assertThat(isCutOff(sockets.get(199))).isTrue();
      release.countDown();
      sockets.get(0).setSoTimeout((int) Waits.TIMEOUT.toMillis());
      assertThat(sockets.get(0).getInputStream().read()).isEqualTo('H');
    } finally {
      release.countDown();
      for (Socket socket : sockets) {
        socket.close();
      }
    }
    // The server frees the places in the background.
    Awaitility.await()
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> send("GET", "/health").statusCode() == 200);
  }

  private static boolean isCutOff(Socket socket) throws IOException {
    socket.setSoTimeout((int) Waits.TIMEOUT.toMillis());
    try {
      return socket.getInputStream().read() == -1;
    } catch (SocketException e) {
      // Closed with our request unread.
      return true;
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      if (!latch.await(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IllegalStateException("not released");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aTakenPortIsSaidClearly() {
    assertThatThrownBy(() -> start(endpoint.address()))
        .isInstanceOf(MetadataException.class)
        .hasMessageContaining(":" + endpoint.address().getPort())
        .hasMessageContaining("choose another HTTP port");
  }

  @Test
  void afterCloseThePortIsFree() throws IOException {
    InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
    // Repeated, because a close right after the start races with the event loop's first tasks.
    for (int i = 0; i < 200; i++) {
      try (HttpEndpoint again = start(address)) {
        assertThat(again.address()).isEqualTo(address);
      }
    }
  }
}
