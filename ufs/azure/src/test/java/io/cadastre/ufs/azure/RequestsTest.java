package io.cadastre.ufs.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.azure.core.credential.AccessToken;
import com.azure.core.credential.TokenCredential;
import com.azure.core.exception.ClientAuthenticationException;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpRequest;
import io.cadastre.core.bucket.ListQuery;
import io.cadastre.ufs.azure.MemoryBlobs.Response;
import io.cadastre.ufs.spi.RequestCause;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StorePrices;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** Failures, throttling, deadlines and credentials, on the model. */
class RequestsTest {
  private static final String SIGNATURE = "aHVzaA%2BaHVzaA%3D";

  private final MemoryBlobs blobs = new MemoryBlobs();
  private final String container = blobs.newContainer();
  private final String uri = BlobServer.uri(container, "");
  private final Queue<RequestCause> causes = new ConcurrentLinkedQueue<>();

  RequestsTest() throws IOException {}

  @AfterEach
  void stop() {
    blobs.close();
  }

  private UnderFileSystem open(String... more) {
    Map<String, String> options = new HashMap<>();
    options.put(AzureOptions.ENDPOINT, blobs.endpoint().toString());
    options.put(AzureOptions.SAS_TOKEN, "sv=2026-02-06&sp=l&se=2099-01-01&sig=" + SIGNATURE);
    for (int i = 0; i < more.length; i += 2) {
      options.put(more[i], more[i + 1]);
    }
    return new UnderFileSystems().open(uri, UfsSettings.of(options).withSent(causes::add));
  }

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofSeconds(30));
  }

  private static UfsException failure(UnderFileSystem store, StoreDeadline deadline) {
    return assertThrows(UfsException.class, () -> store.list("", null, deadline).next(deadline));
  }

  @Test
  void aThrottledRequestIsRepeatedAndEachAttemptIsCounted() {
    blobs.fault = request -> blobs.requests.size() < 5 ? Response.error(503, "ServerBusy") : null;
    try (UnderFileSystem store = open()) {
      assertThat(store.status("f", soon().withCause(RequestCause.COMMAND)))
          .isEqualTo(StoreLookup.ABSENT);
      assertThat(store.requests().of(StoreRequests.Kind.LIST)).isEqualTo(5);
      assertThat(causes).hasSize(5).containsOnly(RequestCause.COMMAND);
    }
  }

  @Test
  void theListingsShowAWrongKindOfAccountThatItsPropertiesHide() {
    blobs.fault =
        request ->
            "account".equals(request.query().get("restype"))
                ? Response.error(403, "AuthorizationPermissionMismatch")
                : null;
    blobs.put(container, "f", new byte[1]);
    try (UnderFileSystem store = open(AzureOptions.HIERARCHICAL, "true")) {
      assertThat(store.mountWarnings(false, soon()))
          .singleElement()
          .asString()
          .contains("azure.hierarchical=false");
    }
    blobs.hierarchical = true;
    blobs.listsRecursively = true;
    try (UnderFileSystem store = open(AzureOptions.HIERARCHICAL, "false")) {
      assertThat(assertThrows(UfsException.class, () -> store.checkMount(false, soon())))
          .hasMessageContaining("azure.hierarchical=true");
      assertThat(failure(store, soon())).hasMessageContaining("azure.hierarchical=true");
    }
  }

  @Test
  void aPauseThatWouldPassTheDeadlineIsNotWaitedFor() {
    blobs.fault = request -> new Response(429, "", "Retry-After", "3600");
    try (UnderFileSystem store = open()) {
      assertThat(failure(store, soon()))
          .matches(UfsException::retryable)
          .hasMessageContaining("status 429");
      assertThat(blobs.requests).hasSize(1);
    }
  }

  @Test
  void aDeadlineCanForbidRetries() {
    blobs.fault = request -> new Response(500, "");
    try (UnderFileSystem store = open()) {
      failure(store, soon().withRetries(false));
      assertThat(blobs.requests).hasSize(1);
    }
  }

  @Test
  void theDeadlineEndsARequestThatGetsNoResponse() {
    CompletableFuture<Response> never = new CompletableFuture<>();
    blobs.fault = request -> never.join();
    try (UnderFileSystem store = open()) {
      assertThat(failure(store, StoreDeadline.afterMillis(500)))
          .hasMessageContainingAll("did not respond", "timed out");
    } finally {
      never.complete(null);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "<html>Please log in</html>",
        "<EnumerationResults></EnumerationResults>",
        "<EnumerationResults><Blobs/></EnumerationResults>",
        "<EnumerationResults><Blobs><Blob><Name>a</Name></Blob>",
        "<EnumerationResults><Blobs><Blob><Name>a</Name><Properties/></Blob></Blobs><NextMarker/></EnumerationResults>"
      })
  void anIncompleteResponseIsNeverAnEmptyListing(String body) {
    blobs.fault = request -> new Response(200, body);
    try (UnderFileSystem store = open(AzureOptions.RETRIES_MAX, "0")) {
      assertThat(failure(store, soon()).kind()).isEqualTo(UfsException.Kind.UNKNOWN);
    }
  }

  @Test
  void aListingThatRepeatsItsMarkerFails() {
    blobs.fault =
        request ->
            new Response(
                200, "<EnumerationResults><Blobs/><NextMarker>m</NextMarker></EnumerationResults>");
    try (UnderFileSystem store = open(AzureOptions.RETRIES_MAX, "0")) {
      assertThatThrownBy(() -> store.status("f", soon()).orThrow())
          .hasMessageContaining("does not advance");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 302, 400, 403, 500})
  void noFailureShowsASignatureThatTheServerEchoes(int status) {
    blobs.fault =
        request ->
            new Response(
                status,
                "<EnumerationResults><Blobs><Blob><Name>%s</Name></Blob></Blobs><NextMarker/></EnumerationResults>"
                    .formatted(request.query().get("sig")),
                "Location",
                blobs.endpoint() + "/elsewhere?a=b");
    try (UnderFileSystem store = open(AzureOptions.RETRIES_MAX, "0")) {
      StringWriter trace = new StringWriter();
      failure(store, soon()).printStackTrace(new PrintWriter(trace));
      assertThat(trace.toString()).contains(uri).doesNotContain("aHVzaA");
      assertThat(blobs.requests)
          .singleElement()
          .matches(sent -> sent.query().get("sig").equals("aHVzaA+aHVzaA="));
    }
  }

  @Test
  void theKindOfAccountMustBeKnownAndMatchTheOption() {
    try (UnderFileSystem stated = open(AzureOptions.HIERARCHICAL, "true")) {
      assertThatThrownBy(() -> stated.rootIdentity(soon()))
          .hasMessageContaining("has no hierarchical namespace");
    }
    blobs.fault =
        request ->
            request.query().containsValue("account")
                ? new Response(200, "", "x-ms-is-hns-enabled", "true")
                : null;
    try (UnderFileSystem stated = open(AzureOptions.HIERARCHICAL, "false")) {
      assertThatThrownBy(() -> stated.rootIdentity(soon()))
          .hasMessageContainingAll("azure.hierarchical=true", "untested");
    }
    blobs.fault =
        request ->
            request.query().containsValue("account")
                ? Response.error(403, "AuthorizationFailure")
                : null;
    try (UnderFileSystem unknown = open();
        UnderFileSystem stated = open(AzureOptions.HIERARCHICAL, "false")) {
      assertThatThrownBy(() -> unknown.rootIdentity(soon()))
          .hasMessageContaining("set azure.hierarchical to true or false");
      assertThat(stated.rootIdentity(soon())).startsWith("azure:127.0.0.1:");
    }
  }

  @Test
  void anIdentitysTokenIsSentAsABearerToken() {
    List<String> scopes = new ArrayList<>();
    BlobService service =
        withIdentity(request -> {
          scopes.addAll(request.getScopes());
          return Mono.just(
              new AccessToken("entra", OffsetDateTime.now(ZoneOffset.UTC).plusHours(1)));
        });
    service.list(new ListQuery("", "", "", "", 1), soon());
    service.account(soon());
    assertThat(scopes).containsExactly("https://storage.azure.com/.default");
    assertThat(blobs.requests)
        .extracting(MemoryBlobs.Request::authorization)
        .containsExactly("Bearer entra", "Bearer entra");
  }

  @Test
  void anIdentityWithoutATokenIsDenied() {
    BlobService service =
        withIdentity(request -> Mono.error(new ClientAuthenticationException("no identity", null)));
    assertThatThrownBy(() -> service.account(soon()))
        .isInstanceOfSatisfying(
            UfsException.class, e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.DENIED))
        .hasMessageContainingAll("azure.identity", "no identity");
    assertThat(blobs.requests).isEmpty();
  }

  /** The SDK sends a token only to an https URL, so the wire changes the scheme back. */
  private BlobService withIdentity(TokenCredential credential) {
    AzureOptions options =
        new AzureOptions(
            URI.create(blobs.endpoint().toString().replace("http:", "https:")),
            new AzureCredentials.Identity(() -> credential),
            Optional.empty(),
            true,
            0,
            false,
            Duration.ofSeconds(30),
            StorePrices.NONE);
    return new BlobService(
        ContainerLocation.of(UfsLocation.parse(uri)),
        options,
        causes::add,
        (request, target, timeout, reader) ->
            BoundedExchange.exchange(
                request,
                URI.create(target.toString().replace("https:", "http:")),
                timeout,
                reader));
  }

  @Test
  void theSdksOwnClientsFindTheTransport() {
    HttpRequest post =
        new HttpRequest(HttpMethod.POST, blobs.endpoint() + "/?restype=account")
            .setBody("grant_type=x");
    assertThat(HttpClient.createDefault().send(post).block().getStatusCode()).isEqualTo(200);
    assertThat(blobs.requests).extracting(MemoryBlobs.Request::method).containsExactly("POST");
  }
}
