package io.cadastre.ufs.azure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.core.exception.ClientAuthenticationException;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpPipelineCallContext;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.http.policy.AddDatePolicy;
import com.azure.core.http.policy.BearerTokenAuthenticationPolicy;
import com.azure.core.http.policy.HttpPipelinePolicy;
import com.azure.core.http.policy.HttpPipelineSyncPolicy;
import com.azure.core.http.policy.UserAgentPolicy;
import com.azure.core.http.rest.PagedIterable;
import com.azure.core.http.rest.PagedResponse;
import com.azure.core.util.Context;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.common.StorageSharedKeyCredential;
import com.azure.storage.common.policy.StorageSharedKeyCredentialPolicy;
import io.cadastre.core.bucket.ListQuery;
import io.cadastre.core.memory.PageMemory;
import io.cadastre.core.secret.Redactor;
import io.cadastre.core.secret.ResolvedSecrets;
import io.cadastre.ufs.objects.ObjectStore;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.RetryPause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Sends the two requests that a mount needs, List Blobs and Get Account Information. The SDK builds
 * and signs them, and {@link BlobPageParser} reads the listings. This class counts and retries the
 * attempts, because the SDK's own retries know no deadline. Failures are thrown as {@link
 * UfsException}. Thread-safe.
 */
final class BlobService implements AutoCloseable {
  /** The first version that has {@code startFrom}. */
  static final BlobServiceVersion VERSION = BlobServiceVersion.V2026_02_06;

  /** The same in all of Azure's clouds. */
  private static final String TOKEN_SCOPE = "https://storage.azure.com/.default";

  /** The SDK guesses the account and container from the form of a URL, so it only gets this one. */
  private static final String PLACEHOLDER = "https://account.blob.invalid";

  private static final HttpHeaderName HIERARCHICAL =
      HttpHeaderName.fromString("x-ms-is-hns-enabled");

  /** What the SDK parses in place of each listing. */
  private static final String NO_BLOBS =
      "<EnumerationResults><Blobs/><NextMarker/></EnumerationResults>";

  /** The SDK's listings take no context, and run on the caller's thread. */
  private static final ThreadLocal<Attempt> ATTEMPT = new ThreadLocal<>();

  /** As {@link BoundedExchange#exchange}. */
  @FunctionalInterface
  interface Wire {
    HttpResponse exchange(
        HttpRequest request, URI target, Duration timeout, BoundedExchange.BodyReader reader);
  }

  /**
   * What the service says about the account.
   *
   * @param hierarchical empty if the response does not say
   * @param date the response's header; null if it has none
   */
  record Account(Optional<Boolean> hierarchical, String date) {}

  private record Attempt(
      StoreRequests.Kind kind, StoreDeadline deadline, BoundedExchange.BodyReader reader) {}

  private final ContainerLocation location;
  private final AzureOptions options;
  private final Consumer<RequestCause> listener;
  private final Wire wire;
  private final Map<StoreRequests.Kind, Long> sent = new ConcurrentHashMap<>();
  private volatile boolean closed;

  // Guarded by this.
  private BlobContainerClient client;

  /**
   * @param listener called for each attempt
   */
  BlobService(
      ContainerLocation location,
      AzureOptions options,
      Consumer<RequestCause> listener,
      Wire wire) {
    this.location = location;
    this.options = options;
    this.listener = listener;
    this.wire = wire;
  }

  ContainerLocation location() {
    return location;
  }

  AzureOptions options() {
    return options;
  }

  StoreRequests requests() {
    return new StoreRequests(Map.copyOf(sent));
  }

  /** As {@link ObjectStore#begin}. */
  void begin(StoreDeadline deadline) {
    deadline.check();
    if (closed) {
      throw new UfsException(Kind.UNAVAILABLE, "The store " + location.uri() + " is closed");
    }
  }

  /**
   * Lists committed blobs. Snapshots, earlier versions and soft-deleted blobs are not requested.
   *
   * @param query its start is inclusive here, and its token is Azure's marker
   */
  BlobPage list(ListQuery query, StoreDeadline deadline) {
    ListBlobsOptions request =
        new ListBlobsOptions()
            .setPrefix(orNull(query.prefix()))
            .setStartFrom(orNull(query.startAfter()))
            .setMaxResultsPerPage(query.maxKeys())
            .setDetails(new BlobListDetails().setRetrieveMetadata(true));
    AtomicReference<BlobPage> parsed = new AtomicReference<>();
    BoundedExchange.BodyReader reader =
        body -> {
          parsed.set(BlobPageParser.parse(body));
          return NO_BLOBS.getBytes(UTF_8);
        };
    BlobPage listed =
        send(
            "list " + location.uriOfBlob(query.prefix()),
            new Attempt(StoreRequests.Kind.LIST, deadline, reader),
            () -> {
              PagedIterable<BlobItem> pages =
                  query.delimiter().isEmpty()
                      ? client().listBlobs(request, null)
                      : client().listBlobsByHierarchy(query.delimiter(), request, null);
              PagedResponse<BlobItem> unused =
                  (query.token().isEmpty()
                          ? pages.iterableByPage()
                          : pages.iterableByPage(query.token()))
                      .iterator()
                      .next();
              BlobPage page = parsed.get();
              if (!page.ended() && page.marker().equals(query.token())) {
                throw new IllegalStateException("the listing does not advance");
              }
              return page;
            });
    // Such an account lists in another order, so a flat mount would omit files.
    if (!options.isHierarchical()
        && listed.items().stream().anyMatch(BlobPage.Item::hasResourceType)) {
      throw AzureUnderFileSystem.unexpectedHierarchy(location);
    }
    return listed;
  }

  private static String orNull(String parameter) {
    return parameter.isEmpty() ? null : parameter;
  }

  /**
   * A token or a role may cover only the container, so the request names it. One with a shared key
   * does not, because Azurite then omits the kind of the account.
   */
  Account account(StoreDeadline deadline) {
    String resource =
        options.credentials() instanceof AzureCredentials.SharedKey ? "" : location.container();
    String url = PLACEHOLDER + "/" + resource + "?restype=account&comp=properties";
    return send(
        "read the properties of the account " + location.account(),
        new Attempt(StoreRequests.Kind.OTHER, deadline, BoundedExchange::readSmall),
        () -> {
          HttpRequest request =
              new HttpRequest(HttpMethod.GET, url)
                  // Without it, the SDK signs the word "null".
                  .setHeader(HttpHeaderName.CONTENT_LENGTH, "0")
                  .setHeader(HttpHeaderName.fromString("x-ms-version"), VERSION.getVersion());
          try (HttpResponse response = client().getHttpPipeline().sendSync(request, Context.NONE)) {
            return new Account(
                Optional.ofNullable(response.getHeaderValue(HIERARCHICAL))
                    .filter(value -> value.matches("(?i)true|false"))
                    .map(Boolean::valueOf),
                response.getHeaderValue(HttpHeaderName.DATE));
          }
        });
  }

  private <T> T send(String action, Attempt attempt, Supplier<T> request) {
    begin(attempt.deadline());
    int counted = 0;
    for (int retries = 0; ; retries++) {
      ATTEMPT.set(attempt);
      try {
        return request.get();
      } catch (RuntimeException e) {
        UfsException failure = failed(action, e);
        ErrorResponse response = failure.getCause() instanceof ErrorResponse cause ? cause : null;
        boolean counts =
            response == null || !response.isThrottling() || !options.outlastsThrottling();
        if (!failure.retryable()
            || closed
            || (counts && counted++ == options.retriesMax())
            || !RetryPause.await(
                retries, response == null ? 0 : response.retryAfterMillis(), attempt.deadline())) {
          throw failure;
        }
      } finally {
        ATTEMPT.remove();
      }
    }
  }

  private UfsException failed(String action, RuntimeException failure) {
    String start = "Cannot " + action + ": ";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof ErrorResponse response) {
        return new UfsException(
            response.kind(),
            start + response.getMessage() + response.hint(options.credentials()),
            response.isPassing(),
            response);
      }
      if (cause instanceof ClientAuthenticationException) {
        return new UfsException(
            Kind.DENIED,
            start
                + "this master got no token for "
                + AzureOptions.IDENTITY
                + ": "
                + redacted(cause));
      }
      if (cause instanceof InterruptedException
          || (cause instanceof IOException && !(cause instanceof PageMemory.TooLongException))) {
        return new UfsException(
            Kind.UNKNOWN, start + options.endpoint() + " did not respond: " + redacted(cause));
      }
    }
    return new UfsException(
        Kind.UNKNOWN, start + "the response is not usable: " + redacted(failure));
  }

  /** A library's message may quote what a proxy has echoed, so its exception is not kept. */
  private static String redacted(Throwable failure) {
    return new Redactor(ResolvedSecrets.all())
        .redact(Objects.toString(failure.getMessage(), failure.toString()));
  }

  /** Built by the first request, so that opening a store never looks for an identity. */
  private synchronized BlobContainerClient client() {
    if (client == null) {
      List<HttpPipelinePolicy> policies =
          new ArrayList<>(
              List.of(new ToEndpoint(), new UserAgentPolicy("cadastre"), new AddDatePolicy()));
      if (options.credentials() instanceof AzureCredentials.SharedKey shared) {
        policies.add(
            new StorageSharedKeyCredentialPolicy(
                new StorageSharedKeyCredential(location.account(), shared.key())));
      } else if (options.credentials() instanceof AzureCredentials.Identity identity) {
        policies.add(new BearerTokenAuthenticationPolicy(identity.source().get(), TOKEN_SCOPE));
      }
      client =
          new BlobContainerClientBuilder()
              .endpoint(PLACEHOLDER)
              .containerName(location.container())
              .serviceVersion(VERSION)
              .pipeline(
                  new HttpPipelineBuilder()
                      .policies(policies.toArray(HttpPipelinePolicy[]::new))
                      .httpClient(new Metered())
                      .build())
              .buildClient();
    }
    return client;
  }

  /** Replaces the placeholder before the request is signed. */
  private final class ToEndpoint extends HttpPipelineSyncPolicy {
    @Override
    protected void beforeSendingRequest(HttpPipelineCallContext context) {
      HttpRequest request = context.getHttpRequest();
      request.setUrl(options.endpoint() + request.getUrl().getFile());
    }
  }

  /** The last step of the SDK's pipeline. */
  private final class Metered implements HttpClient {
    @Override
    public Mono<HttpResponse> send(HttpRequest request) {
      return Mono.error(new IllegalStateException("the store sends only blocking requests"));
    }

    @Override
    public HttpResponse sendSync(HttpRequest request, Context context) {
      Attempt attempt = ATTEMPT.get();
      String token =
          options.credentials() instanceof AzureCredentials.Sas sas ? "&" + sas.query() : "";
      long millis =
          Math.min(attempt.deadline().remainingMillis(), options.requestTimeout().toMillis());
      sent.merge(attempt.kind(), 1L, Long::sum);
      listener.accept(attempt.deadline().cause());
      HttpResponse response =
          wire.exchange(
              request,
              URI.create(request.getUrl() + token),
              Duration.ofMillis(millis),
              attempt.reader());
      if (response.getStatusCode() != 200) {
        throw new ErrorResponse(response);
      }
      return response;
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
