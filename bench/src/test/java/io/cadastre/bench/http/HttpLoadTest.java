package io.cadastre.bench.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cadastre.bench.load.LoadResult;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HttpLoadTest {
  private static final String DROP = "drop";

  private final Queue<String> requested = new ConcurrentLinkedQueue<>();
  private final AtomicInteger finished = new AtomicInteger();

  @Test
  void refusedAndDroppedRequestsAreCountedAndResent() throws IOException {
    LoadResult result =
        run(2, "429 busy", DROP, "503 later", "200 right", "200 " + "x".repeat(50_000) + "right");

    assertThat(requested).containsExactly("/0", "/0", "/0", "/0", "/1");
    assertThat(result.operations()).isEqualTo(2);
    assertThat(result.errors()).isZero();
    assertThat(result.refusals()).isEqualTo(2);
    assertThat(result.droppedConnections()).isEqualTo(1);
    assertThat(finished).hasValue(2);
  }

  @Test
  void aWrongStatusOrBodyIsAnErrorAndNotAnOperation() throws IOException {
    LoadResult result = run(3, "404 right", "200 wrong", "200 right");

    assertThat(result.operations()).isEqualTo(1);
    assertThat(result.errors()).isEqualTo(2);
    assertThat(result.firstError().orElseThrow()).hasMessageContainingAll("GET /0", "404");
  }

  /** Sends requests on one connection to a server that gives these responses in turn. */
  private LoadResult run(int requests, String... responses) throws IOException {
    Queue<String> script = new ConcurrentLinkedQueue<>(List.of(responses));
    Queue<HttpCall> calls = new ArrayDeque<>();
    for (int i = 0; i < requests; i++) {
      String request = "GET /" + i + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
      calls.add(new HttpCall(request, 200, "right", true, finished::incrementAndGet));
    }
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", exchange -> respond(exchange, script.remove()));
    server.start();
    try {
      return HttpLoad.run(List.of(server.getAddress()), 1, calls::poll, Duration.ofHours(1));
    } finally {
      server.stop(0);
    }
  }

  private void respond(HttpExchange exchange, String response) throws IOException {
    requested.add(exchange.getRequestURI().getPath());
    if (response.equals(DROP)) {
      throw new IOException("makes the server close the connection");
    }
    try (exchange) {
      exchange.sendResponseHeaders(Integer.parseInt(response.substring(0, 3)), 0);
      exchange.getResponseBody().write(response.substring(4).getBytes(StandardCharsets.US_ASCII));
    }
  }
}
