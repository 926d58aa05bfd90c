package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.core.util.BinaryData;
import com.azure.core.util.ConfigurationBuilder;
import com.azure.core.util.ConfigurationSource;
import com.azure.core.util.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sends a request with Azure's transport for the JDK, and bounds the time and size of the whole
 * response. The transport itself limits only the wait for the headers, and each read. It follows no
 * redirect, and uses the JVM's trust store. Thread-safe.
 */
final class BoundedExchange {
  /** For all responses but listings: errors and properties. */
  private static final int MAX_BODY_BYTES = 1 << 20;

  /** The key in a request's context for the time until the headers arrive. */
  private static final String RESPONSE_TIMEOUT = "azure-response-timeout";

  private static final ConfigurationSource NOTHING = prefix -> Map.of();

  /** All mounts share it, and so its threads. */
  private static final HttpClient CLIENT =
      new JdkHttpClientBuilder(java.net.http.HttpClient.newBuilder())
          // Leaves the choice of a proxy to the JVM.
          .configuration(new ConfigurationBuilder(NOTHING, NOTHING, NOTHING).build())
          .connectionTimeout(Duration.ofSeconds(10))
          // A read timeout would pass each 8 KB to another thread.
          .readTimeout(Duration.ZERO)
          .build();

  /** Consumes the body of a response with status 200, and returns the one that the SDK gets. */
  @FunctionalInterface
  interface BodyReader {
    byte[] read(InputStream body) throws IOException;
  }

  private BoundedExchange() {}

  /**
   * Sends a request to a URI, which the response does not reveal.
   *
   * @throws UncheckedIOException if no whole response arrives in time
   */
  static HttpResponse exchange(
      HttpRequest request, URI target, Duration timeout, BodyReader reader) {
    long endNanos = System.nanoTime() + timeout.toNanos();
    // The transport takes 0 for no limit.
    Context limit =
        new Context(RESPONSE_TIMEOUT, timeout.isPositive() ? timeout : Duration.ofMillis(1));
    CompletableFuture<Void> timer = new CompletableFuture<>();
    try (HttpResponse response = CLIENT.sendSync(request.copy().setUrl(target.toString()), limit)) {
      // Closing the response makes a blocked read fail.
      CompletableFuture<Void> unused =
          timer
              .completeOnTimeout(null, endNanos - System.nanoTime(), TimeUnit.NANOSECONDS)
              .thenRun(response::close);
      InputStream body = response.getBodyAsInputStreamSync();
      int status = response.getStatusCode();
      return new Response(
          request,
          status,
          response.getHeaders(),
          status == 200 ? reader.read(body) : readSmall(body));
    } catch (IOException e) {
      throw new UncheckedIOException(
          timer.isDone() ? new HttpTimeoutException("the response did not end in time") : e);
    } finally {
      timer.cancel(false);
    }
  }

  static byte[] readSmall(InputStream body) throws IOException {
    byte[] bytes = body.readNBytes(MAX_BODY_BYTES + 1);
    if (bytes.length > MAX_BODY_BYTES) {
      throw new IllegalStateException("it is longer than " + MAX_BODY_BYTES + " bytes");
    }
    return bytes;
  }

  /** What the SDK gets. It has no public class for a response in memory. */
  private static final class Response extends HttpResponse {
    private final int status;
    private final HttpHeaders headers;
    private final byte[] body;

    Response(HttpRequest request, int status, HttpHeaders headers, byte[] body) {
      super(request);
      this.status = status;
      this.headers = headers;
      this.body = body;
    }

    @Override
    public int getStatusCode() {
      return status;
    }

    @Override
    @SuppressWarnings("deprecation")
    public String getHeaderValue(String name) {
      return headers.getValue(HttpHeaderName.fromString(name));
    }

    @Override
    public HttpHeaders getHeaders() {
      return headers;
    }

    @Override
    public BinaryData getBodyAsBinaryData() {
      return BinaryData.fromBytes(body);
    }

    @Override
    public Flux<ByteBuffer> getBody() {
      return Flux.defer(() -> Flux.just(ByteBuffer.wrap(body)));
    }

    @Override
    public Mono<byte[]> getBodyAsByteArray() {
      return Mono.just(body);
    }

    @Override
    public Mono<String> getBodyAsString() {
      return getBodyAsString(UTF_8);
    }

    @Override
    public Mono<String> getBodyAsString(Charset charset) {
      return Mono.fromCallable(() -> new String(body, charset));
    }
  }
}
