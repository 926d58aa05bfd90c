package io.cadastre.bench.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import javax.net.ssl.SSLContext;

/**
 * Serves {@link ComputedKeys} on loopback as the S3 bucket {@code lake}, with path-style addresses.
 * It supports ListObjectsV2, HeadBucket and HeadObject, and checks no signature. {@code GET
 * /metrics} returns its request counters.
 */
final class BucketServer implements AutoCloseable {
  private static final String BUCKET = "/lake";
  private static final int BACKLOG = 1024;

  private static final DateTimeFormatter HTTP_DATE =
      DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
          .withZone(ZoneOffset.UTC);

  static {
    System.setProperty("sun.net.httpserver.nodelay", "true");
    System.setProperty("sun.net.httpserver.maxIdleConnections", Integer.toString(BACKLOG));
  }

  /** The delay of each response, and the further delay of a listing for each of its keys. */
  record Latency(Duration request, Duration key) {
    static final Latency NONE = new Latency(Duration.ZERO, Duration.ZERO);
  }

  private volatile ComputedKeys keys;
  private final Latency latency;
  private final double errorPercent;
  private final LongAdder requests = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;

  /**
   * @param port 0 for any free port
   * @param errorPercent the share of LIST requests that fail: a third each with 500, with 503
   *     SlowDown, and with a connection that closes in the middle of the page
   */
  BucketServer(ComputedKeys keys, int port, Latency latency, double errorPercent)
      throws IOException {
    this(keys, HttpServer.create(address(port), BACKLOG), latency, errorPercent);
  }

  /** Serves over TLS, on any free port. */
  BucketServer(ComputedKeys keys, SSLContext tls, Latency latency) throws IOException {
    this(keys, encrypted(tls), latency, 0);
  }

  private BucketServer(ComputedKeys keys, HttpServer server, Latency latency, double errorPercent) {
    this.keys = keys;
    this.latency = latency;
    this.errorPercent = errorPercent;
    this.server = server;
    server.setExecutor(threads);
    server.createContext("/", this::handle);
    server.createContext("/metrics", this::metrics);
    server.start();
  }

  private static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static HttpServer encrypted(SSLContext tls) throws IOException {
    HttpsServer server = HttpsServer.create(address(0), BACKLOG);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    return server;
  }

  void replace(ComputedKeys newKeys) {
    keys = newKeys;
  }

  long requests() {
    return requests.sum();
  }

  int port() {
    return server.getAddress().getPort();
  }

  private void metrics(HttpExchange exchange) throws IOException {
    send(exchange, 200, "requests " + requests.sum() + "\nerrors " + errors.sum() + "\n");
  }

  private void handle(HttpExchange exchange) throws IOException {
    requests.increment();
    sleep(latency.request().toNanos());
    String path = exchange.getRequestURI().getPath();
    String method = exchange.getRequestMethod();
    boolean bucket = path.equals(BUCKET) || path.equals(BUCKET + "/");
    if (!bucket && !path.startsWith(BUCKET + "/")) {
      sendError(exchange, 404, "NoSuchBucket");
    } else if (method.equals("HEAD") && bucket) {
      send(exchange, 200, "");
    } else if (method.equals("HEAD")) {
      head(exchange, path.substring(BUCKET.length() + 1));
    } else if (method.equals("GET") && bucket) {
      list(exchange);
    } else {
      sendError(exchange, 403, "AccessDenied");
    }
  }

  private static void sleep(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void head(HttpExchange exchange, String key) throws IOException {
    long number = keys.firstAtOrAfter(key);
    if (number == keys.files() || !keys.key(number).equals(key)) {
      sendError(exchange, 404, "NoSuchKey");
      return;
    }
    exchange.getResponseHeaders().set("Content-Length", Long.toString(keys.size(number)));
    exchange.getResponseHeaders().set("ETag", '"' + keys.etag(number) + '"');
    exchange.getResponseHeaders().set("Last-Modified", HTTP_DATE.format(keys.modified(number)));
    send(exchange, 200, "");
  }

  private void list(HttpExchange exchange) throws IOException {
    long start = System.nanoTime();
    ListPages.Page listed;
    try {
      listed = ListPages.page(keys, parameters(exchange.getRequestURI().getRawQuery()));
    } catch (IllegalArgumentException e) {
      sendError(exchange, 400, "InvalidArgument");
      return;
    }
    sleep(start + latency.key().toNanos() * listed.keys() - System.nanoTime());
    String page = listed.xml();
    ThreadLocalRandom random = ThreadLocalRandom.current();
    if (random.nextDouble(100) >= errorPercent) {
      send(exchange, 200, page);
      return;
    }
    errors.increment();
    switch (random.nextInt(3)) {
      case 0 -> sendError(exchange, 500, "InternalError");
      case 1 -> sendError(exchange, 503, "SlowDown");
      default -> {
        exchange.sendResponseHeaders(200, page.length());
        exchange.getResponseBody().write(page.getBytes(UTF_8), 0, page.length() / 2);
        exchange.getResponseBody().flush();
        // The server closes the connection of a handler that throws.
        throw new IOException("Injected error");
      }
    }
  }

  private static Map<String, String> parameters(String query) {
    Map<String, String> parameters = new HashMap<>();
    for (String pair : query == null ? new String[0] : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      parameters.put(parts[0], parts.length == 2 ? URLDecoder.decode(parts[1], UTF_8) : "");
    }
    return parameters;
  }

  private static void sendError(HttpExchange exchange, int status, String code) throws IOException {
    send(exchange, status, "<Error><Code>" + code + "</Code></Error>");
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    try (exchange) {
      exchange.getRequestBody().close();
      if (exchange.getRequestMethod().equals("HEAD")) {
        exchange.sendResponseHeaders(status, -1);
        return;
      }
      byte[] body = text.getBytes(UTF_8);
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
