package io.cadastre.gateway;

import io.cadastre.core.bucket.S3Product;
import io.cadastre.core.bucket.SigV4;
import io.cadastre.core.mount.CannedAcl;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/**
 * The S3 service behind the gateway. Thread-safe.
 *
 * @param product empty until the endpoint shows which server it is, or the store has responded
 */
record Store(
    Endpoint endpoint,
    StoreCredentials credentials,
    StoreConnections connections,
    AtomicReference<Optional<S3Product>> product) {
  Store(Endpoint endpoint, StoreCredentials credentials, StoreConnections connections) {
    this(endpoint, credentials, connections, new AtomicReference<>(productOf(endpoint)));
  }

  private static Optional<S3Product> productOf(Endpoint endpoint) {
    return Optional.of(endpoint.custom().map(S3Product::ofEndpoint).orElse(S3Product.OTHER))
        .filter(named -> named != S3Product.UNKNOWN);
  }

  /** Learns from a response, unless it may be a proxy's own. */
  void observe(HttpResponse response) {
    Function<String, Optional<String>> header =
        name -> Optional.ofNullable(response.headers().get(name));
    int status = response.status().code();
    if (status < 500 && S3Product.isFromStore(status, header)) {
      product.updateAndGet(known -> Optional.of(known.orElse(S3Product.UNKNOWN).after(header)));
    }
  }

  /** What the responses so far and the mount's options show about the server. */
  S3Product productFor(Mount mount) {
    S3Product named =
        mount.option(S3Product.OPTION).flatMap(S3Product::ofOption).orElse(S3Product.UNKNOWN);
    return product.get().orElse(S3Product.UNKNOWN).and(named);
  }

  /** Which server this is. Only before the store's first response, that takes a request. */
  CompletableFuture<S3Product> identify(S3Call call, Mount mount) {
    if (product.get().isPresent()) {
      return Async.done().thenApply(known -> productFor(mount));
    }
    return head(call, mount, "")
        .thenApply(response -> {
          if (product.get().isEmpty() && response.status().code() >= 500) {
            throw S3Error.unavailable("The store is not ready");
          }
          return productFor(mount);
        });
  }

  /** Sends a HEAD on the gateway's own behalf, for a key or else for the bucket. */
  CompletableFuture<HttpResponse> head(S3Call call, Mount mount, String key) {
    StoreRequest request =
        new StoreRequest(this, call.asOther(HttpMethod.HEAD, key), mount, Map.of());
    return request.fetch().thenCompose(response -> request.readAll().thenApply(end -> response));
  }

  /** Prepares the client's own request for the store. */
  StoreRequest forward(S3Call call, Mount mount) {
    return new StoreRequest(this, call, mount, call.request().operationQuery());
  }

  /** Builds and signs a request with the call's method, key and forwarded headers. */
  HttpRequest sign(
      S3Call call, Mount mount, URI bucketUrl, Map<String, String> query, AwsCredentials identity) {
    String key = call.request().key();
    String path =
        bucketUrl.getPath() + (key.isEmpty() && !bucketUrl.getPath().isEmpty() ? "" : "/" + key);
    String target =
        SigV4.encodePath(path) + (query.isEmpty() ? "" : "?" + SigV4.encodeQuery(query));
    Instant now = Instant.now();
    HttpHeaders headers =
        call.forwarded()
            .copy()
            .set("host", bucketUrl.getAuthority())
            .set("x-amz-date", SigV4.TIME.format(now));
    if (identity instanceof AwsSessionCredentials session) {
      headers.set("x-amz-security-token", session.sessionToken());
    }
    if (call.operation().takesAcl() && headers.get(CannedAcl.HEADER, "").isEmpty()) {
      mount
          .option(CannedAcl.OPTION)
          .ifPresent(acl -> headers.set(CannedAcl.HEADER, CannedAcl.parse(acl)));
    }
    String payload = headers.get(SigV4.PAYLOAD_HEADER, SigV4.EMPTY_HASH);
    headers.set(SigV4.PAYLOAD_HEADER, payload);
    HttpRequest head =
        new DefaultHttpRequest(
            HttpVersion.HTTP_1_1, call.request().head().method(), target, headers);
    List<String> signed = headers.names().stream().sorted().toList();
    SigV4 signer = new SigV4(identity.secretAccessKey(), now, endpoint.region(mount));
    headers.set(
        "authorization",
        signer.authorization(
            identity.accessKeyId(),
            signed,
            signer.request(head.method().name(), path, query, signed, headers::getAll, payload)));
    headers.set("user-agent", "cadastre-gateway");
    return head;
  }
}
