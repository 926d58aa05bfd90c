package io.cadastre.gateway;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves the calls on buckets from the current mount table. */
record BucketCalls(Mounts mounts, Store store) {
  private static final int MAX_BUCKETS = 10_000;

  CompletableFuture<Void> list(S3Call call) {
    S3Request request = call.request();
    String region = request.parameter("bucket-region");
    int limit = ListRequest.count(request, "max-buckets", MAX_BUCKETS);
    if (limit < 1 || limit > MAX_BUCKETS) {
      throw S3Error.invalid("max-buckets must be a number from 1 to " + MAX_BUCKETS);
    }
    return call.exchange()
        .onLoop(mounts.reload())
        .thenCompose(table -> {
          List<String> names =
              table.stream()
                  .filter(mount -> mount.isAt(store.endpoint().name()))
                  .filter(
                      mount -> region.isEmpty() || region.equals(store.endpoint().region(mount)))
                  .map(Mount::bucket)
                  .filter(call.key()::reaches)
                  .filter(name -> name.startsWith(request.parameter("prefix")))
                  .filter(name -> name.compareTo(request.parameter("continuation-token")) > 0)
                  .distinct()
                  .sorted()
                  .toList();
          Xml buckets = new Xml("Buckets");
          names.stream()
              .limit(limit)
              .forEach(name ->
                  buckets.add(
                      new Xml("Bucket").add("Name", name).add("CreationDate", Xml.time(0))));
          return call.exchange()
              .respond(
                  new Xml("ListAllMyBucketsResult")
                      .add(new Xml("Owner").add("ID", call.key().user()))
                      .add(buckets)
                      .add(
                          "ContinuationToken", names.size() > limit ? names.get(limit - 1) : null));
        });
  }

  CompletableFuture<Void> head(S3Call call) {
    return region(call)
        .thenCompose(region ->
            call.exchange()
                .respond(
                    200, new DefaultHttpHeaders().set("x-amz-bucket-region", region), new byte[0]));
  }

  CompletableFuture<Void> location(S3Call call) {
    return region(call)
        .thenCompose(region ->
            call.exchange()
                .respond(new Xml("LocationConstraint", region.equals("us-east-1") ? "" : region)));
  }

  /** Tools such as rclone create the bucket before an upload, and accept that it exists. */
  CompletableFuture<Void> create(S3Call call) {
    return call.readAll()
        .thenCompose(body -> region(call))
        .handle((region, failure) -> {
          if (failure == null) {
            throw new S3Error(409, "BucketAlreadyOwnedByYou", "The bucket already exists");
          }
          S3Error error = S3Error.of(failure);
          throw error.status() == 404
              ? S3Error.unsupported("new buckets. Create the bucket in the store, and mount it")
              : error;
        });
  }

  /** For a setting of the bucket that any of its users may read. */
  CompletableFuture<Void> forward(S3Call call) {
    return anyMount(call).thenCompose(mount -> store.forward(call, mount).fetchAndRelay());
  }

  private CompletableFuture<String> region(S3Call call) {
    return anyMount(call).thenApply(store.endpoint()::region);
  }

  private CompletableFuture<Mount> anyMount(S3Call call) {
    String bucket = call.request().bucket();
    if (!call.key().reaches(bucket)) {
      throw S3Error.denied("This access key has no prefix in the bucket " + bucket);
    }
    return call.exchange()
        .onLoop(mounts.reload())
        .thenApply(table -> mounts.ofBucket(table, bucket).get(0));
  }
}
