package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpClientProvider;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpHeaders;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Sends the SDK's requests with the JDK's HTTP client, so that the plug-in needs no second version
 * of Netty beside the master's. One time limit covers a request and its whole response. The SDK
 * finds it as a service, also for the requests of its identity providers. Thread-safe.
 */
public final class JdkTransport implements HttpClient, HttpClientProvider {
  /** For all responses but listings: tokens, errors and properties. */
  private static final int MAX_BODY_BYTES = 1 << 20;

  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  /** The JDK sets these itself, and refuses a request that has one. */
  private static final Set<String> RESTRICTED =
      Set.of("connection", "content-length", "expect", "host", "upgrade");

  /** All mounts share it, and so its threads. */
  private static final java.net.http.HttpClient CLIENT =
      java.net.http.HttpClient.newBuilder()
          .version(java.net.http.HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(10))
          .build();

  /** Consumes the body of a response with status 200, and returns the one that the SDK gets. */
  @FunctionalInterface
  interface BodyReader {
    byte[] read(InputStream body) throws IOException;
  }

  /** Called by {@link java.util.ServiceLoader}. */
  public JdkTransport() {}

  @Override
  public HttpClient createInstance() {
    return this;
  }

  @Override
  public Mono<HttpResponse> send(HttpRequest request) {
    return Mono.fromCallable(() -> sendSync(request, Context.NONE))
        .subscribeOn(Schedulers.boundedElastic());
  }

  @Override
  public HttpResponse sendSync(HttpRequest request, Context context) {
    return exchange(
        request, URI.create(request.getUrl().toString()), DEFAULT_TIMEOUT, JdkTransport::readSmall);
  }

  /**
   * Sends a request to a URI, which the response does not reveal.
   *
   * @throws UncheckedIOException if no whole response arrives in time
   */
  static HttpResponse exchange(
      HttpRequest request, URI target, Duration timeout, BodyReader reader) {
    BinaryData content = request.getBodyAsBinaryData();
    java.net.http.HttpRequest.Builder sent =
        java.net.http.HttpRequest.newBuilder(target)
            .method(
                request.getHttpMethod().name(),
                content == null
                    ? BodyPublishers.noBody()
                    : BodyPublishers.ofByteArray(content.toBytes()));
    request.getHeaders().stream()
        .filter(header -> !RESTRICTED.contains(header.getName().toLowerCase(Locale.ROOT)))
        .forEach(header -> sent.header(header.getName(), header.getValue()));
    long endNanos = System.nanoTime() + timeout.toNanos();
    Future<java.net.http.HttpResponse<Flow.Publisher<List<ByteBuffer>>>> running =
        CLIENT.sendAsync(sent.build(), BodyHandlers.ofPublisher());
    try (TimedBody body = new TimedBody(endNanos)) {
      var response = running.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      response.body().subscribe(body);
      HttpHeaders headers = new HttpHeaders().setAll(response.headers().map());
      int status = response.statusCode();
      return new Response(
          request, status, headers, status == 200 ? reader.read(body) : readSmall(body));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (ExecutionException e) {
      throw new UncheckedIOException(new IOException(e.getCause().toString(), e.getCause()));
    } catch (TimeoutException e) {
      throw new UncheckedIOException(
          new HttpTimeoutException("no response within " + timeout.toMillis() + " ms"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new UncheckedIOException(new IOException("the request was interrupted", e));
    } finally {
      running.cancel(true);
    }
  }

  static byte[] readSmall(InputStream body) throws IOException {
    byte[] bytes = body.readNBytes(MAX_BODY_BYTES + 1);
    if (bytes.length > MAX_BODY_BYTES) {
      throw new IllegalStateException("it is longer than " + MAX_BODY_BYTES + " bytes");
    }
    return bytes;
  }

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
