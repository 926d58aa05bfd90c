package io.cadastre.ufs.s3;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * Serves a {@link MemoryBucket} over HTTP on the loopback address, under any bucket name. Checks no
 * signatures.
 */
public final class MemoryS3 implements AutoCloseable {
  static {
    // Read when the server's classes load. Without it, each response waits for a delayed ACK.
    System.setProperty("sun.net.httpserver.nodelay", "true");
  }

  public final MemoryBucket bucket;
  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private volatile Between between = (request, store) -> store.get();

  /** Intercepts each request, and may pass it to the bucket any number of times. */
  @FunctionalInterface
  public interface Between {
    /** Returns null to close the connection without a response. */
    Answer pass(Request request, Supplier<Answer> store);
  }

  public MemoryS3(MemoryBucket bucket) {
    this.bucket = bucket;
    try {
      server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 200);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    server.createContext("/", this::handle);
    server.setExecutor(threads);
    server.start();
  }

  public void between(Between next) {
    between = next;
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  /** The address for an {@code HttpFaultProxy} in front of this server. */
  public InetSocketAddress address() {
    return server.getAddress();
  }

  /** A mutable map of the mount options that this bucket needs in its current modes. */
  public Map<String, String> options() {
    Map<String, String> options = S3Server.options(endpoint());
    if (bucket.faults().isEnabled(BucketMode.ENCRYPTION_REQUIRED)) {
      options.put("s3.encryption", "aws:kms");
    }
    return options;
  }

  /** Opens a prefix with the endpoint, the credentials, and only these further options. */
  public UnderFileSystem open(String prefix, Map<String, String> more) {
    Map<String, String> options = S3Server.options(endpoint());
    options.putAll(more);
    return S3Server.open(prefix, options);
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      Request request =
          Request.of(
              exchange.getRequestMethod(),
              exchange.getRequestURI(),
              exchange.getRequestHeaders(),
              exchange.getRequestBody().readAllBytes());
      Answer answer = between.pass(request, () -> withRequestId(bucket.awaitAnswer(request)));
      if (answer == null) {
        return;
      }
      answer.headers().forEach(exchange.getResponseHeaders()::set);
      boolean bodiless = request.method().equals("HEAD") || answer.body().length == 0;
      exchange.sendResponseHeaders(answer.status(), bodiless ? -1 : answer.body().length);
      if (!bodiless) {
        // The server would keep a buffer of twice the largest write for each connection.
        new ByteArrayInputStream(answer.body()).transferTo(exchange.getResponseBody());
      }
    }
  }

  private static Answer withRequestId(Answer answer) {
    if (answer == null) {
      return null;
    }
    Map<String, String> headers = new HashMap<>(answer.headers());
    headers.put("x-amz-request-id", "4442587FB7D0A2F9");
    return new Answer(answer.status(), headers, answer.body());
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
