package io.cadastre.bench.bucket;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cadastre.core.json.Json;
import io.cadastre.core.json.JsonReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/**
 * A bucket of computed keys on loopback that gains objects, with an SQS queue that delivers each
 * notification once. For one thread.
 */
public final class GrowingBucket implements AutoCloseable {
  private static final int TABLES = 200;
  private static final int FILES_PER_PARTITION = 50;
  private static final int MESSAGES_PER_RESPONSE = 10;
  private static final String NOTIFICATION =
      """
      {"Records":[{"eventVersion":"2.1","eventSource":"aws:s3","eventName":"ObjectCreated:Put",
      "s3":{"bucket":{"name":"lake"},"object":{"key":"%s","size":1}}}]}
      """;

  private final ComputedKeys keys;
  private final BucketServer bucket;
  private final HttpServer queue;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private final LongAdder queueRequests = new LongAdder();
  private long files;

  /**
   * @param spare how many objects can be added
   */
  public GrowingBucket(long files, int spare) throws IOException {
    this.files = files;
    keys = new ComputedKeys(files + spare, TABLES, FILES_PER_PARTITION, 0);
    bucket = new BucketServer(keys.first(files), 0, BucketServer.Latency.NONE, 0);
    queue = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    queue.setExecutor(threads);
    queue.createContext("/", this::handle);
    queue.start();
  }

  /** For a mount of {@code s3://lake/}. */
  public Map<String, String> mountOptions() {
    return Map.of(
        "s3.endpoint",
        endpoint(),
        "s3.region",
        "us-east-1",
        "s3.anonymous",
        "true",
        "s3.events.queue",
        "http://127.0.0.1:" + queue.getAddress().getPort() + "/000000000000/lake");
  }

  private String endpoint() {
    return "http://127.0.0.1:" + bucket.port();
  }

  /** Adds and announces objects, and returns their keys. */
  public List<String> add(int count) {
    List<String> added = LongStream.range(files, files + count).mapToObj(keys::key).toList();
    files += count;
    bucket.replace(keys.first(files));
    added.forEach(key ->
        messages.add(NOTIFICATION.formatted(URLEncoder.encode(key, StandardCharsets.UTF_8))));
    return added;
  }

  /** Fetches all pages of the bucket in turn, without parsing them. */
  public void listAll() throws IOException, InterruptedException {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    for (long listed = 0; listed < files; listed += 1_000) {
      String after =
          listed == 0
              ? ""
              : "&start-after=" + URLEncoder.encode(keys.key(listed - 1), StandardCharsets.UTF_8);
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(endpoint() + "/lake?list-type=2" + after)).build();
      if (http.send(request, BodyHandlers.discarding()).statusCode() != 200) {
        throw new IOException("The bucket refused " + request);
      }
    }
  }

  public long bucketRequests() {
    return bucket.requests();
  }

  public long queueRequests() {
    return queueRequests.sum();
  }

  /** Requests for attributes and deletions get an empty result. */
  private void handle(HttpExchange exchange) throws IOException {
    queueRequests.increment();
    try (exchange) {
      Map<?, ?> request =
          (Map<?, ?>)
              JsonReader.read(
                  new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
      Json response = Json.object();
      if (request.get("WaitTimeSeconds") instanceof Long seconds) {
        response.putAll("Messages", receive(seconds), GrowingBucket::message);
      }
      byte[] body = response.toLine();
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<String> receive(long waitSeconds) throws InterruptedException {
    List<String> received = new ArrayList<>();
    Optional.ofNullable(messages.poll(waitSeconds, TimeUnit.SECONDS)).ifPresent(received::add);
    messages.drainTo(received, MESSAGES_PER_RESPONSE - received.size());
    return received;
  }

  private static Json message(String body) {
    try {
      String digest =
          HexFormat.of()
              .formatHex(
                  MessageDigest.getInstance("MD5").digest(body.getBytes(StandardCharsets.UTF_8)));
      return Json.object().put("ReceiptHandle", digest).put("MD5OfBody", digest).put("Body", body);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    bucket.close();
    queue.stop(0);
    threads.shutdownNow();
  }
}
