package io.cadastre.gateway;

import io.cadastre.client.BucketKeys;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Authorizes the calls that write objects or uploads, and prepares them for a {@link Write}. */
record ObjectWrites(Mounts mounts, Store store) {
  /** S3's limit for one PUT or part. */
  private static final long MAX_UPLOAD_BYTES = 5L << 30;

  private static final Set<String> DELETE_FIELDS =
      Set.of("Key", "ETag", "LastModifiedTime", "Size");

  /** PutObject and UploadPart. */
  CompletableFuture<Void> upload(S3Call call) {
    if (call.payload().length() < 0) {
      throw new S3Error(
          411,
          "MissingContentLength",
          "An upload needs Content-Length, or x-amz-decoded-content-length with aws-chunked");
    }
    if (call.payload().length() > MAX_UPLOAD_BYTES) {
      throw new S3Error(
          400, "EntityTooLarge", "One request can upload at most 5 GiB; use a multipart upload");
    }
    return authorize(call).thenCompose(Write::stream);
  }

  /** CopyObject and UploadPartCopy. */
  CompletableFuture<Void> copy(S3Call call) {
    String header = call.request().headers().get(ForwardedHeaders.COPY_SOURCE);
    if (header.contains("?")) {
      throw S3Error.unsupported("a version or other parameters in " + ForwardedHeaders.COPY_SOURCE);
    }
    String source = UriText.decodePath(header).replaceFirst("^/", "");
    String[] parts = source.split("/", 2);
    if (parts.length != 2 || parts[1].isEmpty()) {
      throw S3Error.invalid(ForwardedHeaders.COPY_SOURCE + " must be BUCKET/KEY");
    }
    call.exchange().log().source = source;
    // Encoded again, so that the store reads exactly the key that is checked here.
    call.forwarded().set(ForwardedHeaders.COPY_SOURCE, "/" + UriText.encodePath(source));
    return mounts
        .resolve(call, parts[0], parts[1], Mounts.Access.READ)
        .thenCompose(target -> call.exchange().onLoop(target.checkRead()))
        .thenCompose(allowed -> forward(call));
  }

  /** The other calls on one key. Only CompleteMultipartUpload passes on a body. */
  CompletableFuture<Void> forward(S3Call call) {
    boolean completes = call.operation() == S3Operation.CompleteMultipartUpload;
    return authorize(call)
        .thenCompose(
            write ->
                call.readAll()
                    .thenCompose(
                        body ->
                            write.send(
                                completes
                                    ? Xml.parse(body, "CompleteMultipartUpload").toDocument()
                                    : new byte[0])));
  }

  /** DeleteObjects. It deletes nothing unless the caller may delete every key. */
  CompletableFuture<Void> deleteAll(S3Call call) {
    return call.readAll()
        .thenCompose(
            body -> {
              Xml delete = Xml.parse(body, "Delete");
              List<Xml> objects = delete.children("Object");
              if (objects.isEmpty() || objects.size() > BucketKeys.MAX_KEYS) {
                throw S3Error.malformedXml(
                    "DeleteObjects takes from 1 to " + BucketKeys.MAX_KEYS + " objects");
              }
              List<String> keys = objects.stream().map(ObjectWrites::keyOf).toList();
              // Written again, so that the store reads exactly the keys that are checked here.
              Xml checked = new Xml("Delete");
              objects.forEach(checked::add);
              checked.add("Quiet", Boolean.parseBoolean(delete.text("Quiet").strip()));
              List.copyOf(call.forwarded().names()).stream()
                  .filter(name -> name.contains("-checksum-"))
                  .forEach(call.forwarded()::remove);
              return mounts
                  .resolve(call, call.request().bucket(), keys, Mounts.Access.WRITE)
                  .thenCompose(
                      targets -> {
                        if (objects.stream().anyMatch(object -> object.children().size() > 1)) {
                          targets.forEach(ObjectWrites::requireConditions);
                        }
                        return new Write(store, call, targets).send(checked.toDocument());
                      });
            });
  }

  private static String keyOf(Xml object) {
    for (Xml field : object.children()) {
      if (!DELETE_FIELDS.contains(field.name()) || !field.children().isEmpty()) {
        throw S3Error.unsupported("this " + field.name() + " element in DeleteObjects");
      }
    }
    if (object.children("Key").size() != 1 || object.text("Key").isEmpty()) {
      throw S3Error.malformedXml("Each Object needs exactly one Key");
    }
    return object.text("Key");
  }

  private CompletableFuture<Write> authorize(S3Call call) {
    S3Request request = call.request();
    // A store could ignore an empty parameter, and write or delete the object without a lease.
    if (request.query().getOrDefault("uploadId", "absent").isBlank()) {
      throw S3Error.invalid("uploadId must not be empty");
    }
    if (!request.query().getOrDefault("partNumber", "1").matches("[1-9][0-9]{0,3}|10000")) {
      throw S3Error.invalid("partNumber must be a number from 1 to 10000");
    }
    return mounts
        .resolve(call, request.bucket(), request.key(), Mounts.Access.WRITE)
        .thenCompose(
            target -> {
              if (call.forwarded().contains("if-match")
                  || call.forwarded().contains("if-none-match")) {
                requireConditions(target);
              }
              return call.exchange()
                  .onLoop(target.checkWrite())
                  .thenApply(allowed -> new Write(store, call, List.of(target)));
            });
  }

  private static void requireConditions(Target target) {
    if (target.mount().option("s3.conditions").orElse("").equalsIgnoreCase("off")) {
      throw S3Error.unsupported("conditional writes on a mount with s3.conditions=off");
    }
  }
}
