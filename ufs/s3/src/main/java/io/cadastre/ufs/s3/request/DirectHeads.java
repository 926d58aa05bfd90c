package io.cadastre.ufs.s3.request;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.HttpStatusCode;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.utils.AttributeMap;
import software.amazon.awssdk.utils.DateUtils;

/**
 * Sends the first attempt of a HEAD without the SDK's pipeline, which costs more CPU time than the
 * request itself. One instance serves one client of the SDK. Thread-safe; blocks.
 *
 * <p>It uses that client's own HTTP client, and so its connections, their limit, its trusted
 * certificates and its proxy. It copies a request that the SDK has sent and that got a plain 200 or
 * 404. After any other outcome, the SDK sends all requests until it gets a plain response again.
 *
 * <p>The SDK receives such an outcome as that of its own first attempt. So its backoff, its limit
 * on retries and its errors apply unchanged, and the store gets no additional request.
 */
public final class DirectHeads {
  private final AwsCredentialsProvider credentials;
  private final ScheduledExecutorService timeouts = RequestTimeouts.scheduler();

  /** The SDK calls its HTTP client on the caller's thread, and passes it no context. */
  private final ThreadLocal<SdkCall> sdkCalls = new ThreadLocal<>();

  /** Null while the SDK sends the requests. */
  private volatile Route route;

  private record Route(SdkHttpClient http, HeadTemplate template) {}

  private interface Attempt {
    HttpExecuteResponse outcome() throws IOException;
  }

  /** A HEAD that the SDK is handling. */
  private static final class SdkCall {
    private final String key;

    /** The direct attempt; null if there was none, or the SDK has received it. */
    private Attempt sent;

    SdkCall(String key, Attempt sent) {
      this.key = key;
      this.sent = sent;
    }
  }

  /**
   * @param credentials those of the SDK's client, which closes them
   */
  public DirectHeads(AwsCredentialsProvider credentials) {
    this.credentials = credentials;
  }

  /** Wraps the builder of the SDK's HTTP client. */
  public SdkHttpClient.Builder<?> sharing(SdkHttpClient.Builder<?> http) {
    return new SharingBuilder(http);
  }

  /**
   * Looks up an object. A direct response has only the length, ETag, time, storage class and raw
   * headers.
   *
   * @param timeout of the direct attempt, including the wait for a connection
   * @param sending runs before a direct attempt, which then stands for the SDK's first one
   * @param sdk sends the same request through the SDK, on this thread
   * @return empty after a direct 404; the SDK throws instead
   */
  public Optional<HeadObjectResponse> head(
      String key, Duration timeout, Runnable sending, Supplier<HeadObjectResponse> sdk) {
    Route known = route;
    if (known == null || Thread.currentThread().isInterrupted()) {
      return throughSdk(new SdkCall(key, null), sdk);
    }
    SdkHttpRequest request = known.template().request(key, credentials);
    sending.run();
    Attempt unusual;
    try {
      HttpExecuteResponse response = send(known.http(), request, timeout);
      if (response.httpResponse().statusCode() == HttpStatusCode.NOT_FOUND) {
        return Optional.empty();
      }
      Optional<HeadObjectResponse> object = object(response.httpResponse());
      if (object.isPresent()) {
        return object;
      }
      unusual = () -> response;
    } catch (IOException e) {
      unusual =
          () -> {
            throw e;
          };
    }
    route = null;
    return throughSdk(new SdkCall(key, unusual), sdk);
  }

  private Optional<HeadObjectResponse> throughSdk(SdkCall call, Supplier<HeadObjectResponse> sdk) {
    sdkCalls.set(call);
    try {
      return Optional.of(sdk.get());
    } finally {
      sdkCalls.remove();
    }
  }

  /** The response to a HEAD has no body, so its connection is already back in the pool. */
  private HttpExecuteResponse send(SdkHttpClient http, SdkHttpRequest request, Duration timeout)
      throws IOException {
    ExecutableHttpRequest exchange =
        http.prepareRequest(HttpExecuteRequest.builder().request(request).build());
    AtomicBoolean late = new AtomicBoolean();
    Runnable abort =
        () -> {
          late.set(true);
          exchange.abort();
        };
    Future<?> timer = timeouts.schedule(abort, timeout.toNanos(), TimeUnit.NANOSECONDS);
    try {
      return exchange.call();
    } catch (IOException | RuntimeException e) {
      if (late.get()) {
        throw new SocketTimeoutException("No response within " + timeout.toMillis() + " ms");
      }
      throw e;
    } finally {
      timer.cancel(false);
    }
  }

  /** Empty unless the response is a 200 with valid headers. */
  private static Optional<HeadObjectResponse> object(SdkHttpResponse response) {
    if (response.statusCode() != HttpStatusCode.OK) {
      return Optional.empty();
    }
    HeadObjectResponse.Builder object = HeadObjectResponse.builder();
    try {
      response
          .firstMatchingHeader("Content-Length")
          .map(Long::valueOf)
          .ifPresent(object::contentLength);
      response
          .firstMatchingHeader("Last-Modified")
          .map(DateUtils::parseRfc822Date)
          .ifPresent(object::lastModified);
    } catch (NumberFormatException | DateTimeException e) {
      return Optional.empty();
    }
    response.firstMatchingHeader("ETag").ifPresent(object::eTag);
    response.firstMatchingHeader("x-amz-storage-class").ifPresent(object::storageClass);
    object.sdkHttpResponse(response);
    return Optional.of(object.build());
  }

  private final class SharingBuilder implements SdkHttpClient.Builder<SharingBuilder> {
    private final SdkHttpClient.Builder<?> http;

    SharingBuilder(SdkHttpClient.Builder<?> http) {
      this.http = http;
    }

    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      return new SharedClient(http.buildWithDefaults(defaults));
    }
  }

  /** What the SDK takes for its HTTP client. It passes all requests but an {@link SdkCall}'s on. */
  private final class SharedClient implements SdkHttpClient {
    private final SdkHttpClient http;

    SharedClient(SdkHttpClient http) {
      this.http = http;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
      ExecutableHttpRequest exchange = http.prepareRequest(request);
      SdkCall call = sdkCalls.get();
      if (call == null) {
        return exchange;
      }
      return new ExecutableHttpRequest() {
        @Override
        public HttpExecuteResponse call() throws IOException {
          Attempt sent = call.sent;
          call.sent = null;
          return sent != null ? sent.outcome() : learn(exchange.call(), request, call.key);
        }

        @Override
        public void abort() {
          exchange.abort();
        }
      };
    }

    private HttpExecuteResponse learn(
        HttpExecuteResponse response, HttpExecuteRequest request, String key) {
      int status = response.httpResponse().statusCode();
      boolean plain = status == HttpStatusCode.OK || status == HttpStatusCode.NOT_FOUND;
      Optional<HeadTemplate> template =
          plain ? HeadTemplate.of(request.httpRequest(), key) : Optional.empty();
      route = template.map(found -> new Route(http, found)).orElse(null);
      return response;
    }

    @Override
    public String clientName() {
      return http.clientName();
    }

    @Override
    public void close() {
      http.close();
    }
  }
}
