package io.cadastre.server.api.http.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.codahale.metrics.Gauge;
import io.cadastre.core.memory.UnreadBytes;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.daemon.net.Listener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The protocol and the limits, over real sockets. Each test shortens only the timeout it needs. */
@Timeout(300)
class HttpListenerTest {
  private static final Duration NEVER = Duration.ofHours(1);
  private static final Duration SOON = Duration.ofMillis(50);
  private static final int MIB = 1 << 20;

  /** More than the kernel's buffers take. */
  private static final int LARGE = 16 * MIB;

  private final Metrics metrics = new Metrics();
  private final BlockingQueue<Exchange> held = new LinkedBlockingQueue<>();
  private final List<RawClient> clients = new ArrayList<>();
  private final UnreadBytes unread = new UnreadBytes(3L * LARGE + MIB);
  private Listener listener;

  /** Leaves requests for /hold to the test, and echoes the query and the body of all others. */
  private final class Echo implements HttpListener.Handler {
    @Override
    public void handle(Exchange exchange) {
      Request request = exchange.request();
      if (request.path().equals("/hold")) {
        held.add(exchange);
      } else if (request.body().isEmpty()) {
        exchange.respond(413, new byte[0]);
      } else {
        exchange.respond(
            200, bytes(request.query() + new String(request.body().get(), ISO_8859_1)));
      }
    }

    @Override
    public void reject(Exchange exchange, int status, String reason) {
      exchange.respond(status, bytes(reason));
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
  }

  private void start() throws IOException {
    start(new Limits(100, 64 * MIB, NEVER, NEVER, NEVER, NEVER));
  }

  private void start(Limits limits) throws IOException {
    InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    listener =
        HttpListener.start(anyPort, Optional.empty(), limits, unread, metrics, peer -> new Echo());
  }

  private RawClient connect() throws IOException {
    RawClient client = new RawClient(listener.address());
    clients.add(client);
    return client;
  }

  @AfterEach
  void stop() throws IOException {
    for (RawClient client : clients) {
      client.close();
    }
    listener.close();
  }

  private static String post(String target, int length) {
    return "POST "
        + target
        + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
        + length
        + "\r\n\r\n";
  }

  private long gauge(MetricName name) {
    Gauge<?> gauge = metrics.registry().getGauges().get(name.name());
    return ((Number) gauge.getValue()).longValue();
  }

  private long dropped(String reason) {
    return metrics.counter(MetricNames.HTTP_CONNECTIONS_DROPPED, reason).getCount();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).until(condition);
  }

  @Test
  void pipelinedRequestsAreServedInOrderEvenAfterAHalfClose() throws Exception {
    start();
    RawClient client = connect().get("/hold").send(post("/", 2) + "ab\r\n").get("/?last");
    client.shutdownOutput();
    Exchange first = held.take();
    assertThat(connect().get("/?other").response()).isEqualTo("other");

    first.respond(200, bytes("first"));

    assertThat(List.of(client.response(), client.response(), client.response()))
        .containsExactly("first", "ab", "last");
    assertThat(client.isDisconnected()).isTrue();
  }

  @Test
  void pipelinedRequestsWaitInTheNetworkAndNotInMemory() throws Exception {
    start(new Limits(100, MIB, NEVER, NEVER, NEVER, NEVER));
    RawClient client = connect().get("/hold");
    String body = "x".repeat(10_000);
    FutureTask<RawClient> sending =
        new FutureTask<>(() -> client.send((post("/", body.length()) + body).repeat(500)));
    new Thread(sending).start();
    Exchange first = held.take();
    // Each of them is a round of the event loop, in which it could read more.
    RawClient other = connect();
    for (int i = 0; i < 200; i++) {
      other.get("/").response();
    }

    first.respond(200, bytes("first"));

    assertThat(client.response()).isEqualTo("first");
    for (int i = 0; i < 500; i++) {
      assertThat(client.response()).isEqualTo(body);
    }
    sending.get();
  }

  @Test
  void aClientThatExpectsContinueGetsItUnlessItsBodyIsTooLarge() throws Exception {
    start();
    String head = "POST / HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\n";
    RawClient client = connect().send(head + "Transfer-Encoding: chunked\r\n\r\n");
    assertThat(client.head().status()).isEqualTo(100);
    assertThat(client.send("1\r\na\r\n2\r\nbc\r\n0\r\n\r\n").response()).isEqualTo("abc");

    client.send(head + "Content-Length: " + (MIB + 1) + "\r\n\r\n");
    assertThat(client.head().status()).isEqualTo(413);
  }

  @Test
  void theRestOfAnOversizedBodyIsNeitherServedNorAllowedToDestroyTheResponse() throws Exception {
    start();
    assertThat(connect().send(post("/", MIB) + "x".repeat(MIB)).response()).hasSize(MIB);
    String request = "GET /hold HTTP/1.1\r\nHost: localhost\r\n\r\n";
    String body = request.repeat(LARGE / request.length());
    String chunked =
        "POST / HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n";
    for (String head : List.of(post("/", body.length()), chunked.formatted(body.length()))) {
      RawClient client = connect().send(head).send(body);

      assertThat(client.head().status()).isEqualTo(413);
      assertThat(client.isDisconnected()).isTrue();
    }
    assertThat(held).isEmpty();
  }

  @Test
  void aHeadThatIsTooLargeOrAmbiguousIsRejected() throws Exception {
    start();
    String get = "GET / HTTP/1.1\r\nHost: localhost\r\n";
    assertThat(connect().get("/?" + "x".repeat(MIB)).head().status()).isEqualTo(414);
    assertThat(connect().send(get + "A: " + "x".repeat(MIB)).head().status()).isEqualTo(431);
    assertThat(connect().send(get + "A: b\r\n".repeat(201)).head().status()).isEqualTo(431);
    assertThat(connect().get("/%zz").head().status()).isEqualTo(400);
    String twoLengths = "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n";
    assertThat(connect().send(get + twoLengths).head().status()).isEqualTo(400);
  }

  @Test
  void aMissingOrRepeatedHostIsRejected() throws Exception {
    start();
    for (String head :
        List.of(
            "GET / HTTP/1.1",
            "GET http://a/ HTTP/1.1",
            "POST / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1",
            "GET / HTTP/1.1\r\nHost: a\r\nhost: a",
            "GET / HTTP/1.0\r\nHost: a\r\nHost: b")) {
      assertThat(connect().send(head + "\r\n\r\n").head().status()).as(head).isEqualTo(400);
    }
  }

  @Test
  void http10KeepsItsConnectionOnlyOnRequestAndGetsNoChunks() throws Exception {
    start();
    RawClient once = connect().send("GET /?a HTTP/1.0\r\n\r\n");
    assertThat(once.response()).isEqualTo("a");
    assertThat(once.isDisconnected()).isTrue();

    String keep = " HTTP/1.0\r\nConnection: keep-alive\r\n\r\n";
    RawClient kept = connect().send("GET /" + keep + "GET /hold" + keep);
    assertThat(kept.head().headers()).containsEntry("Connection", "keep-alive");
    Exchange stream = held.take();
    stream.begin(200);
    stream.write(bytes("b")).get();
    stream.end(bytes("c"));
    RawClient.Head head = kept.head();
    assertThat(head.headers()).doesNotContainKey("Transfer-Encoding").containsKey("Date");
    assertThat(kept.body(head)).isEqualTo("bc");
  }

  @Test
  void aWriteCompletesOnlyWhenTheClientReads() throws Exception {
    start();
    RawClient client = connect().get("/hold");
    Exchange stream = held.take();
    stream.begin(200);
    stream.write(bytes("")).get();

    CompletableFuture<Void> written = stream.write(ByteBuffer.allocate(LARGE));
    eventually(() -> gauge(MetricNames.HTTP_BUFFERED_BYTES) > 0);
    assertThat(written).isNotDone();

    written.thenRun(() -> stream.end(bytes("")));
    assertThat(client.response()).hasSize(LARGE);
    assertThat(client.get("/?next").response()).isEqualTo("next");
    assertThat(gauge(MetricNames.HTTP_BUFFERED_BYTES)).isZero();
  }

  @Test
  void aClientThatReadsNothingIsDisconnected() throws Exception {
    start(new Limits(100, 64 * MIB, NEVER, SOON, NEVER, NEVER));
    connect().get("/hold");
    Exchange stream = held.take();
    stream.begin(200);
    assertThatThrownBy(stream.write(ByteBuffer.allocate(LARGE))::get)
        .hasCauseInstanceOf(IOException.class);

    connect().get("/hold");
    held.take().respond(200, new byte[LARGE]);
    eventually(() -> dropped("slow_reader") == 2 && gauge(MetricNames.HTTP_BUFFERED_BYTES) == 0);
  }

  @Test
  void aSlowSenderIsDisconnectedButASlowHandlerIsNot() throws Exception {
    start(new Limits(100, 64 * MIB, SOON, SOON, NEVER, NEVER));
    RawClient waiting = connect().get("/hold");
    Exchange slow = held.take();

    for (String part :
        List.of("GET /", "GET / HTTP/1.1\r\nHost: localhost\r\nA: b\r\n", post("/", 2) + "a")) {
      assertThat(connect().send(part).isDisconnected()).isTrue();
    }

    assertThat(dropped("slow_request")).isEqualTo(3);
    slow.respond(200, bytes("late"));
    assertThat(waiting.response()).isEqualTo("late");
  }

  @Test
  void anIdleConnectionIsClosed() throws Exception {
    start(new Limits(100, 64 * MIB, NEVER, NEVER, SOON, NEVER));
    assertThat(connect().isDisconnected()).isTrue();
  }

  @Test
  void connectionsAreLimitedAndTheLastOnesAreNotKept() throws Exception {
    start(new Limits(10, 64 * MIB, NEVER, NEVER, NEVER, NEVER));
    for (int i = 0; i < 9; i++) {
      assertThat(connect().get("/").head().headers()).doesNotContainKey("Connection");
    }
    assertThat(connect().get("/").head().headers()).containsEntry("Connection", "close");

    assertThat(connect().isDisconnected()).isTrue();
    assertThat(dropped("connection_limit")).isEqualTo(1);
  }

  @Test
  void idleConnectionsMakeRoomWhenFewAreLeft() throws Exception {
    start(new Limits(10, 64 * MIB, NEVER, NEVER, NEVER, SOON));
    for (int i = 0; i < 9; i++) {
      connect().get("/hold");
      held.take();
    }
    assertThat(connect().isDisconnected()).isTrue();
    assertThat(dropped("connection_limit")).isZero();
  }

  @Test
  void largeRequestsShareABudgetThatSmallOnesDoNotNeed() throws Exception {
    start(new Limits(100, 10 * MIB, NEVER, NEVER, NEVER, NEVER));
    String large = post("/hold", MIB) + "x".repeat(MIB);
    RawClient first = connect().send(large);
    Exchange running = held.take();
    first.reset();
    eventually(() -> gauge(MetricNames.HTTP_CONNECTIONS) == 0);

    assertThat(connect().send(large).head().status()).as("the first still runs").isEqualTo(429);
    assertThat(connect().get("/?small").response()).isEqualTo("small");

    assertThat(running.hasClientLeft()).isTrue();
    running.respond(200, new byte[0]);
    eventually(() -> gauge(MetricNames.HTTP_BUFFERED_BYTES) == 0);
  }

  /** Returns when the response to a new connection waits for its client. */
  private Exchange largeResponse(String user) throws Exception {
    connect().get("/hold");
    Exchange exchange = held.take();
    exchange.chargeTo(() -> user);
    exchange.respond(200, new byte[LARGE]);
    eventually(() -> unread.usedBytes() / LARGE + unread.disconnects() == clients.size());
    return exchange;
  }

  @Test
  void aSlowReaderOutlastsYoungerStalledConnectionsOfItsUser() throws Exception {
    start();
    for (int i = 0; i < 3; i++) {
      largeResponse("alice");
    }
    RawClient slow = clients.get(0);
    slow.head();
    slow.skip(LARGE / 2);

    largeResponse("alice");

    slow.skip(LARGE / 2);
    eventually(() -> dropped("memory_limit") == 1);
  }

  @Test
  void theUserWithTheMostUnreadBytesLosesAConnection() throws Exception {
    start();
    List<Exchange> stalled = new ArrayList<>();
    for (String user : List.of("modest", "greedy", "greedy", "third")) {
      stalled.add(largeResponse(user));
    }

    // Either of the two, because responses do not stall in the order in which they began.
    eventually(() ->
        gauge(MetricNames.HTTP_BUFFERED_BYTES) / LARGE == 3
            && stalled.get(1).isOpen() != stalled.get(2).isOpen());
    assertThat(List.of(stalled.get(0), stalled.get(3))).allMatch(Exchange::isOpen);
    assertThat(dropped("memory_limit")).isEqualTo(1);
  }

  @Test
  void closingDisconnectsClientsAndFailsTheirWrites() throws Exception {
    start();
    RawClient client = connect().get("/hold");
    Exchange stream = held.take();

    listener.close();

    assertThat(client.isDisconnected()).isTrue();
    assertThat(stream.hasClientLeft()).isTrue();
    stream.begin(200);
    assertThat(stream.write(bytes("late"))).isCompletedExceptionally();
  }
}
