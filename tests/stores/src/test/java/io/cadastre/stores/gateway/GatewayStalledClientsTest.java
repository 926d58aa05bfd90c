package io.cadastre.stores.gateway;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.gateway.Gateway;
import io.cadastre.server.api.http.transport.RawClient;
import io.cadastre.server.testing.Series;
import io.cadastre.stores.BucketFixture;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.s3.S3Client;

/** The administrator's key has one slow reader and many stalled ones. Alice is another user. */
@Timeout(300)
class GatewayStalledClientsTest {
  /** With these keys, a page has more than 1 MB, which the kernel's buffers do not take. */
  private static final String DIRECTORY = "shared/" + ("d".repeat(240) + "/").repeat(4);

  private static final int KEYS = 1_000;

  /** More than the kernel's buffers take, so reading it makes the gateway write. */
  private static final int STEP_BYTES = 500_000;

  private final List<RawClient> clients = new ArrayList<>();
  private MemoryS3 memory;
  private BucketFixture store;
  private GatewayFixture lake;
  private Gateway gateway;
  private S3Client alice;

  /** A response whose head has been read. */
  private record Response(RawClient client, int length) {}

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    memory = new MemoryS3(new MemoryBucket());
    store = new BucketFixture(directory.resolve("store"), memory.endpoint(), "bucket") {};
    lake = new GatewayFixture(directory, store, store.options());
  }

  private void startGateway(int connections) {
    gateway =
        lake.startGateway(Map.of("socket.buffer", "32KB", "connections.max", "" + connections));
    alice = GatewayFixture.client(gateway.url(), GatewayFixture.ALICE, GatewayFixture.SECRET);
  }

  @AfterEach
  void stop() throws IOException {
    // Otherwise the gateway waits for these requests when it is closed.
    for (RawClient client : clients) {
      client.close();
    }
    alice.close();
    gateway.close();
    lake.close();
    store.close();
    memory.close();
  }

  @Test
  void unreadPagesDisplaceNeitherAnotherUserNorASlowReader() throws IOException {
    startGateway(4_096);
    for (int i = 0; i < KEYS; i++) {
      memory.bucket.write(ROOT + DIRECTORY + i, "x");
    }
    lake.load();
    String request = lake.signed("GET", "/bucket?list-type=2&prefix=" + ROOT + DIRECTORY, "");
    Response slow = begin(request);
    List<Response> stalled = new ArrayList<>();
    long pages = MemoryBudget.ofProcess().bytes(MemoryBound.GATEWAY_DOCUMENTS) / slow.length();
    while (clients.size() < pages) {
      stalled.add(begin(request));
    }
    slow.client().skip(STEP_BYTES);

    stalled.add(begin(request));

    assertThat(lake.list(alice, DIRECTORY)).hasSize(KEYS);
    slow.client().skip(slow.length() - STEP_BYTES);
    assertEachDisconnectCutOffOneOf(stalled);
  }

  @Test
  void stalledDownloadsDisplaceNeitherAnotherUserNorASlowReader() throws IOException {
    int connections = 32;
    int steps = connections + 8;
    startGateway(connections);
    memory.bucket.write(ROOT + "shared/large", "x".repeat(8 * STEP_BYTES));
    memory.bucket.write(ROOT + "shared/larger", "x".repeat((steps + 2) * STEP_BYTES));
    String request = lake.signed("GET", "/bucket/" + ROOT + "shared/large", "");
    Response slow = begin(lake.signed("GET", "/bucket/" + ROOT + "shared/larger", ""));
    List<Response> stalled = new ArrayList<>();
    for (int step = 0; step < steps; step++) {
      stalled.add(beginUnlessCutOff(request));
      // Connections beyond the limit would be refused before they can stall.
      await()
          .pollInterval(Duration.ofMillis(2))
          .until(() -> metric("cadastre_gateway_connections") < connections - 1);
      slow.client().skip(STEP_BYTES);
    }

    assertThat(metric("cadastre_memory_used_bytes{bound=\"gateway_downloads\"}"))
        .isPositive()
        .isLessThanOrEqualTo(metric("cadastre_memory_limit_bytes{bound=\"gateway_downloads\"}"));
    assertThat(lake.get(alice, "shared/large").length()).isEqualTo(8 * STEP_BYTES);
    slow.client().skip(slow.length() - steps * STEP_BYTES);
    assertEachDisconnectCutOffOneOf(stalled);
  }

  private Response begin(String request) throws IOException {
    RawClient client =
        new RawClient(new InetSocketAddress(gateway.url().getHost(), gateway.url().getPort()));
    clients.add(client);
    RawClient.Head head = client.send(request).head();
    assertThat(head.status()).isEqualTo(200);
    return new Response(client, Integer.parseInt(head.headers().get("Content-Length")));
  }

  /** If the earlier downloads are still filling their buffers, the newest has waited longest. */
  private Response beginUnlessCutOff(String request) throws IOException {
    try {
      return begin(request);
    } catch (EOFException cutOff) {
      return new Response(clients.getLast(), 1);
    }
  }

  /** Which ones is not fixed, because responses do not stall in the order in which they began. */
  private void assertEachDisconnectCutOffOneOf(List<Response> stalled) throws IOException {
    long cutOff = 0;
    for (Response response : stalled) {
      try {
        response.client().skip(response.length());
      } catch (EOFException | SocketException e) {
        cutOff++;
      }
    }
    assertThat(cutOff).isPositive().isEqualTo(metric("cadastre_memory_disconnects_total"));
  }

  private long metric(String series) {
    return Series.value(
        GatewayFixture.send(gateway.url(), "GET /_metrics HTTP/1.0\r\n\r\n"), series);
  }
}
