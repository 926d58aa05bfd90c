package io.cadastre.gateway;

import io.cadastre.core.api.proto.KeyEntry;
import io.cadastre.core.metrics.MetricNames;
import io.cadastre.core.metrics.Metrics;
import io.netty.handler.codec.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Forwards the calls that read an object, and compares the store's response with the entry that a
 * listing may have shown. An engine splits a file by its listed length, so it would silently read
 * only a part of a longer replacement. Such a GET fails with 412, because SDKs retry a 5xx.
 */
record ObjectReads(Mounts mounts, Store store, Metrics metrics) {
  private static final Pattern TOTAL_LENGTH = Pattern.compile("(?:.*/)?([0-9]{1,18})");

  ObjectReads {
    metrics.counter(MetricNames.GATEWAY_STALE_ENTRIES);
  }

  CompletableFuture<Void> read(S3Call call) {
    return mounts
        .resolve(call, call.request().bucket(), call.request().key(), Mounts.Access.READ)
        .handle(
            (target, failure) ->
                failure == null ? forward(call, target) : probeDirectory(call, S3Error.of(failure)))
        .thenCompose(Function.identity());
  }

  private CompletableFuture<Void> forward(S3Call call, Target target) {
    StoreRequest request = store.forward(call, target.mount());
    return call.exchange()
        .onLoop(target.checkRead())
        .thenCompose(
            listed ->
                request
                    .fetch()
                    .thenCompose(
                        response ->
                            listed
                                .map(entry -> compare(call, target, entry, response))
                                .orElseGet(Async::done)))
        .thenCompose(compared -> request.relay());
  }

  /**
   * File systems such as s3a send HEAD for {@code dir} before they list {@code dir/}, and give up
   * after a 403. If the caller may read only {@code dir/}, it still learns that {@code dir} is
   * absent.
   */
  private CompletableFuture<Void> probeDirectory(S3Call call, S3Error refusal) {
    if (call.operation() != S3Operation.HeadObject || refusal.status() != 403) {
      throw refusal;
    }
    return mounts
        .resolve(call, call.request().bucket(), call.request().key() + "/", Mounts.Access.READ)
        .thenCompose(
            directory -> {
              StoreRequest request = store.forward(call, directory.mount());
              return call.exchange()
                  .onLoop(directory.checkRead())
                  .thenCompose(allowed -> request.fetch())
                  .thenCompose(
                      response ->
                          response.status().code() == 404 || response.status().code() >= 500
                              ? request.relay()
                              : CompletableFuture.failedFuture(refusal));
            });
  }

  private CompletableFuture<Void> compare(
      S3Call call, Target target, KeyEntry listed, HttpResponse response) {
    boolean get = call.operation() == S3Operation.GetObject;
    if (!get && call.operation() != S3Operation.HeadObject) {
      return Async.done();
    }
    boolean resized = isResized(call, listed, response);
    if (!resized && !isReplaced(call, listed, response)) {
      return Async.done();
    }
    boolean refuse = resized && get && !call.forwarded().contains("if-match");
    // A write through a gateway may have begun after the first check.
    return call.exchange()
        .onLoop(
            target
                .checkRead()
                .thenCompose(
                    current ->
                        current.equals(Optional.of(listed))
                            ? refresh(target, refuse)
                            : Async.done()));
  }

  private CompletableFuture<Void> refresh(Target target, boolean refuse) {
    metrics.counter(MetricNames.GATEWAY_STALE_ENTRIES).inc();
    // If the refresh fails, the next read finds the same difference.
    return target
        .cluster()
        .refresh(target.relative())
        .handle(
            (refreshed, failure) -> {
              if (refuse) {
                throw new S3Error(
                    412,
                    "PreconditionFailed",
                    target.key()
                        + " was replaced in its store, and listings showed its old length. Run the query or request again");
              }
              return null;
            });
  }

  private static boolean isResized(S3Call call, KeyEntry listed, HttpResponse response) {
    int status = response.status().code();
    boolean whole =
        status == 200
            && !call.request().query().containsKey("partNumber")
            && !(call.operation() == S3Operation.HeadObject && call.forwarded().contains("range"));
    Matcher total =
        TOTAL_LENGTH.matcher(
            response
                .headers()
                .get("content-range", whole ? response.headers().get("content-length", "") : ""));
    if (total.matches()) {
      return Long.parseLong(total.group(1)) != listed.getSize();
    }
    if (status != 416) {
      return false;
    }
    Matcher start =
        Pattern.compile("bytes=([0-9]{1,18})-([0-9]{0,18})")
            .matcher(call.forwarded().get("range", ""));
    return start.matches()
        && Long.parseLong(start.group(1)) < listed.getSize()
        && (start.group(2).isEmpty()
            || Long.parseLong(start.group(2)) >= Long.parseLong(start.group(1)));
  }

  private static boolean isReplaced(S3Call call, KeyEntry listed, HttpResponse response) {
    return switch (response.status().code()) {
      case 200, 206, 304 ->
          !unquoted(response.headers().get("etag", listed.getEtag())).equals(listed.getEtag());
      case 404 -> true;
      case 412 -> unquoted(call.forwarded().get("if-match", "")).equals(listed.getEtag());
      default -> false;
    };
  }

  private static String unquoted(String etag) {
    return etag.replace("\"", "");
  }
}
