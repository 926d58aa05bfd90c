package io.cadastre.gateway;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.daemon.metrics.Metrics;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** Authenticates each request, and passes it to the handler of its operation. Thread-safe. */
final class Router {
  private final String domain;
  private final KeyFile keys;
  private final Mounts mounts;
  private final Monitor monitor;
  private final BucketCalls buckets;
  private final Listings listings;
  private final ObjectReads reads;
  private final ObjectWrites writes;

  Router(
      String domain, KeyFile keys, Mounts mounts, Store store, Monitor monitor, Metrics metrics) {
    this.domain = domain.toLowerCase(Locale.ROOT);
    this.keys = keys;
    this.mounts = mounts;
    this.monitor = monitor;
    buckets = new BucketCalls(mounts, store);
    listings = new Listings(mounts, store, metrics);
    reads = new ObjectReads(mounts, store, metrics);
    writes = new ObjectWrites(mounts, store, new Uploads(store), reads);
  }

  CompletableFuture<Void> handle(Exchange exchange) {
    S3Request request = S3Request.parse(exchange.head(), domain);
    // No bucket's name starts with an underscore.
    if (request.bucket().startsWith("_")) {
      return monitor.respond(exchange, request.path());
    }
    return dispatch(authenticate(exchange, request))
        .exceptionallyCompose(failure -> {
          // The mount is gone. The client's retry must find the current table.
          boolean unmounted =
              Async.cause(failure) instanceof MetadataException cluster
                  && cluster.code() == ErrorCode.NOT_FOUND;
          CompletableFuture<?> reloaded =
              unmounted ? exchange.onLoop(mounts.reload()) : Async.done();
          return reloaded.thenCompose(table -> CompletableFuture.failedFuture(failure));
        });
  }

  private S3Call authenticate(Exchange exchange, S3Request request) {
    AccessLog.Entry log = exchange.log();
    log.bucket = request.bucket();
    log.key = request.key().isEmpty() ? request.parameter("prefix") : request.key();
    Authentication authentication = Authentication.verify(request, keys.keys(), Instant.now());
    log.accessKey = authentication.key().id();
    log.user = authentication.key().user();
    exchange.watchCaller(() -> keys.checkStillValid(authentication.key()));
    S3Operation operation = S3Operation.of(request);
    log.operation = operation.name();
    return new S3Call(
        exchange,
        request,
        operation,
        authentication.key(),
        ForwardedHeaders.toStore(request.headers()),
        new Payload(request.headers(), authentication, operation));
  }

  private CompletableFuture<Void> dispatch(S3Call call) {
    return switch (call.operation()) {
      case ListBuckets -> buckets.list(call);
      case HeadBucket -> buckets.head(call);
      case CreateBucket -> buckets.create(call);
      case GetBucketLocation -> buckets.location(call);
      case GetBucketVersioning -> buckets.forward(call);
      case ListObjects, ListObjectsV2 -> listings.objects(call);
      case ListMultipartUploads, ListObjectVersions -> listings.forward(call);
      case GetObject, HeadObject, GetObjectAttributes, GetObjectTagging -> reads.read(call);
      case PutObject, UploadPart -> writes.upload(call);
      case CopyObject, UploadPartCopy -> writes.copy(call);
      case DeleteObjects -> writes.deleteAll(call);
      case DeleteObject,
          PutObjectTagging,
          DeleteObjectTagging,
          CreateMultipartUpload,
          ListParts,
          CompleteMultipartUpload,
          AbortMultipartUpload ->
          writes.forward(call);
    };
  }
}
