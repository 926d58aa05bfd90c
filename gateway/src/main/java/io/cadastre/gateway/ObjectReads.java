package io.cadastre.gateway;

import io.cadastre.client.BucketKeys;
import io.cadastre.core.api.proto.KeyEntry;
import io.cadastre.core.api.proto.KeyStatus;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Forwards the calls that read an object, and compares the store's response with what pages have
 * shown. An engine splits a file by its listed length, so it would silently read only a part of a
 * longer replacement. Such a GET fails if the object is older than the page: on the bare store,
 * that listing would have been right. The status is 400, because Presto retries a 412.
 */
record ObjectReads(Mounts mounts, Store store, Metrics metrics) {
  private static final Pattern TOTAL_LENGTH = Pattern.compile("(?:.*/)?([0-9]{1,18})");

  /** HTTP dates have whole seconds. */
  private static final long DATE_ERROR_MILLIS = 1_000;

  ObjectReads {
    metrics.counter(MetricNames.GATEWAY_STALE_ENTRIES);
  }

  CompletableFuture<Void> read(S3Call call) {
    // A HEAD has no contents, and rclone sends one for the version that it has just uploaded.
    if (call.operation() != S3Operation.HeadObject
        && call.request().query().containsKey("versionId")) {
      Mounts.checkVersions(call.key(), call.request().bucket(), call.request().key());
    }
    return mounts
        .resolve(call, call.request().bucket(), call.request().key(), Mounts.Access.READ)
        .handle((target, failure) ->
            failure == null ? forward(call, target) : probeDirectory(call, S3Error.of(failure)))
        .thenCompose(Function.identity());
  }

  private CompletableFuture<Void> forward(S3Call call, Target target) {
    StoreRequest request = store.forward(call, target.mount());
    return call.exchange()
        .onLoop(target.checkRead())
        .thenCompose(listed ->
            request.fetch().thenCompose(response -> compare(call, target, listed, response)))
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
        .thenCompose(directory -> {
          StoreRequest request = store.forward(call, directory.mount());
          return call.exchange()
              .onLoop(directory.checkRead())
              .thenCompose(allowed -> request.fetch())
              .thenCompose(response ->
                  response.status().code() == 404 || response.status().code() >= 500
                      ? request.relay()
                      : CompletableFuture.failedFuture(refusal));
        });
  }

  /** Looks the source of a copy up, and fails where a GET of it would. */
  CompletableFuture<Void> checkSource(S3Call copy, Target source, KeyStatus listed) {
    S3Request head =
        new S3Request(
            new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.HEAD, "/"),
            "/",
            Map.of(),
            source.mount().bucket(),
            source.key());
    S3Call read =
        new S3Call(
            copy.exchange(),
            head,
            S3Operation.GetObject,
            copy.key(),
            new DefaultHttpHeaders(),
            copy.payload());
    StoreRequest request = store.forward(read, source.mount());
    return request
        .fetch()
        .thenCompose(response ->
            request.readAll().thenCompose(empty -> compare(read, source, listed, response)));
  }

  private CompletableFuture<Void> compare(
      S3Call call, Target target, KeyStatus listed, HttpResponse response) {
    if (call.request().query().containsKey("versionId")
        || (call.operation() != S3Operation.GetObject && call.operation() != S3Operation.HeadObject)
        || !(differs(call, listed, response) || isStalePlan(call, listed, response))) {
      return Async.done();
    }
    // A write through a gateway may have begun after the first check.
    return call.exchange()
        .onLoop(
            target
                .checkRead()
                .thenCompose(current -> refresh(call, target, listed, current, response)));
  }

  private CompletableFuture<Void> refresh(
      S3Call call, Target target, KeyStatus listed, KeyStatus current, HttpResponse response) {
    boolean stalePlan = current.hasShown() && isStalePlan(call, listed, response);
    if (!stalePlan && !(current.hasEntry() && current.getEntry().equals(listed.getEntry()))) {
      return Async.done();
    }
    metrics.counter(MetricNames.GATEWAY_STALE_ENTRIES).inc();
    int status = response.status().code();
    boolean jobFails = stalePlan || (current.hasShown() && (status == 404 || status == 412));
    BucketKeys cluster = target.cluster();
    // If the refresh fails, the next read finds the same difference.
    return (jobFails ? cluster.refreshPlan(target.relative()) : cluster.refresh(target.relative()))
        .handle((refreshed, failure) -> {
          if (stalePlan && call.operation() == S3Operation.GetObject) {
            throw new S3Error(
                400,
                "StaleListing",
                target.key()
                    + " was replaced in its store, and your last listing showed its old length."
                    + " Run the query again, or list its directory again");
          }
          return null;
        });
  }

  private static boolean differs(S3Call call, KeyStatus listed, HttpResponse response) {
    return listed.hasEntry()
        && (isResized(call, listed.getEntry().getSize(), response)
            || isReplaced(call, listed.getEntry(), response));
  }

  /** Compares two ages, so the clocks of the store and the cluster need not agree. */
  private static boolean isStalePlan(S3Call call, KeyStatus listed, HttpResponse response) {
    if (!listed.hasShown() || !mayBeResized(call, listed, response)) {
      return false;
    }
    Long modified = response.headers().getTimeMillis("last-modified");
    Long now = response.headers().getTimeMillis("date");
    return modified == null
        || now == null
        || now - modified + DATE_ERROR_MILLIS >= listed.getShown().getAgeMillis();
  }

  /** A replacement whose length the store does not report may have any length. */
  private static boolean mayBeResized(S3Call call, KeyStatus listed, HttpResponse response) {
    int status = response.status().code();
    return isResized(call, listed.getShown().getSize(), response)
        || ((status == 200 || status == 206)
            && totalLength(call, response).isEmpty()
            && listed.hasEntry()
            && isReplaced(call, listed.getEntry(), response));
  }

  /** The length of the whole object; empty if the response does not say. */
  private static OptionalLong totalLength(S3Call call, HttpResponse response) {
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
    return total.matches() ? OptionalLong.of(Long.parseLong(total.group(1))) : OptionalLong.empty();
  }

  private static boolean isResized(S3Call call, long listedSize, HttpResponse response) {
    OptionalLong total = totalLength(call, response);
    if (total.isPresent()) {
      return total.getAsLong() != listedSize;
    }
    if (response.status().code() != 416) {
      return false;
    }
    Matcher start =
        Pattern.compile("bytes=([0-9]{1,18})-([0-9]{0,18})")
            .matcher(call.forwarded().get("range", ""));
    return start.matches()
        && Long.parseLong(start.group(1)) < listedSize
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

  /** A proxy that compresses a response makes its ETag weak. */
  private static String unquoted(String etag) {
    return etag.substring(etag.startsWith("W/") ? 2 : 0).replace("\"", "");
  }
}
