package io.cadastre.gateway;

import io.cadastre.client.BucketKeys;
import io.cadastre.core.api.proto.KeyStatus;
import io.cadastre.core.bucket.S3Product;
import io.cadastre.core.bucket.SigV4;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Authorizes the calls that write objects or uploads, and prepares them for a {@link Write}. */
record ObjectWrites(Mounts mounts, Store store, Uploads uploads, ObjectReads reads) {
  /** S3's limit for one PUT or part. */
  private static final long MAX_UPLOAD_BYTES = 5L << 30;

  private static final Set<String> DELETE_FIELDS =
      Set.of("Key", "VersionId", "ETag", "LastModifiedTime", "Size");

  private static final String EMPTY_ETAG = "\"d41d8cd98f00b204e9800998ecf8427e\"";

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
    return authorize(call)
        .handle((write, failure) ->
            failure == null ? write.stream() : refuse(call, S3Error.of(failure)))
        .thenCompose(Function.identity());
  }

  private CompletableFuture<Void> refuse(S3Call call, S3Error refusal) {
    if (refusal.status() != 403 || !isMarkerAbove(call)) {
      throw refusal;
    }
    return call.readAll()
        .thenCompose(empty ->
            call.exchange().respond(200, new DefaultHttpHeaders().set("etag", EMPTY_ETAG), empty));
  }

  /**
   * PyArrow writes a marker for each directory above a dataset. Those above the prefixes that the
   * caller may write exist with the dataset's first key, so they succeed without a request to the
   * store.
   */
  private boolean isMarkerAbove(S3Call call) {
    return call.operation() == S3Operation.PutObject
        && call.payload().length() == 0
        && call.request().key().endsWith("/")
        && call.forwarded().names().stream().noneMatch(name -> name.startsWith("if-"))
        && mounts.isAboveWritable(call.key(), call.request().bucket(), call.request().key());
  }

  /** CopyObject and UploadPartCopy. */
  CompletableFuture<Void> copy(S3Call call) {
    String[] header = call.request().headers().get(ForwardedHeaders.COPY_SOURCE).split("\\?", 2);
    Map<String, String> version = UriText.decodeQuery(header.length == 2 ? header[1] : "");
    if (header.length == 2 && !version.keySet().equals(Set.of("versionId"))) {
      throw S3Error.unsupported(
          "parameters other than versionId in " + ForwardedHeaders.COPY_SOURCE);
    }
    // AWS reads a plus sign as a space, and MinIO does not.
    String path = store.endpoint().isAws() ? header[0].replace('+', ' ') : header[0];
    String source = UriText.decodePath(path).replaceFirst("^/", "");
    String[] parts = source.split("/", 2);
    if (parts.length != 2 || parts[1].isEmpty()) {
      throw S3Error.invalid(ForwardedHeaders.COPY_SOURCE + " must be BUCKET/KEY");
    }
    call.exchange().log().source = source;
    if (!version.isEmpty()) {
      Mounts.checkVersions(call.key(), parts[0], parts[1]);
    }
    // Encoded again, so that the store reads exactly the key that is checked here.
    call.forwarded()
        .set(
            ForwardedHeaders.COPY_SOURCE,
            "/"
                + SigV4.encodePath(source)
                + (version.isEmpty() ? "" : "?" + SigV4.encodeQuery(version)));
    return mounts
        .resolve(call, parts[0], parts[1], Mounts.Access.READ)
        .thenCompose(from ->
            call.exchange()
                .onLoop(from.checkRead())
                .thenCompose(
                    listed -> checkNoDirectory(call, from, parts[1]).thenApply(checked -> listed))
                .thenCompose(listed ->
                    version.isEmpty() && listed.hasShown()
                        ? copyListed(call, from, listed)
                        : forward(call)));
  }

  /** Ozone's copy of a real directory, which has no ETag, is a file that blocks the name. */
  private CompletableFuture<Void> checkNoDirectory(S3Call call, Target from, String source) {
    if (!source.endsWith("/")) {
      return Async.done();
    }
    return store
        .identify(call, from.mount())
        .thenCompose(product ->
            product.mayBeOzone()
                ? store.head(call, from.mount(), source).thenAccept(ObjectWrites::refuseDirectory)
                : Async.done());
  }

  private static void refuseDirectory(HttpResponse source) {
    if (source.status().code() == 200 && !source.headers().contains("etag")) {
      throw S3Error.invalid("The store cannot copy a directory; create it with PutObject");
    }
  }

  /** A tool takes the ranges of a multipart copy from a listing, as an engine does its splits. */
  private CompletableFuture<Void> copyListed(S3Call call, Target from, KeyStatus listed) {
    boolean ranged = call.forwarded().contains("x-amz-copy-source-range");
    return (ranged ? reads.checkSource(call, from, listed) : Async.done())
        .thenCompose(current -> forward(call))
        .thenRun(() -> {
          if (call.exchange().log().status == 404 && !ranged && listed.hasEntry()) {
            var unused = from.cluster().refreshPlan(from.relative());
          }
        });
  }

  /** The other calls on one key. */
  CompletableFuture<Void> forward(S3Call call) {
    return authorize(call)
        .thenCompose(write -> call.readAll().thenCompose(body -> write.send(document(call, body))));
  }

  private static byte[] document(S3Call call, byte[] body) {
    return switch (call.operation()) {
      case CompleteMultipartUpload -> {
        Xml parts = new Xml("CompleteMultipartUpload");
        Xml.parse(body, parts.name(), "CompletedMultipartUpload").children().forEach(parts::add);
        yield parts.toDocument();
      }
      case PutObjectTagging -> Xml.parse(body, "Tagging").toDocument();
      default -> new byte[0];
    };
  }

  /** DeleteObjects. It deletes nothing unless the caller may delete every key. */
  CompletableFuture<Void> deleteAll(S3Call call) {
    return call.readAll()
        .thenCompose(body -> {
          Xml delete = Xml.parse(body, "Delete");
          List<Xml> objects = delete.children("Object");
          if (objects.isEmpty() || objects.size() > BucketKeys.MAX_KEYS) {
            throw S3Error.malformedXml(
                "DeleteObjects takes from 1 to " + BucketKeys.MAX_KEYS + " objects");
          }
          List<String> keys = objects.stream().map(ObjectWrites::keyOf).toList();
          call.exchange().log().keys = keys;
          boolean quiet = Boolean.parseBoolean(delete.text("Quiet").strip());
          return mounts
              .resolve(call, call.request().bucket(), keys, access(nameVersions(objects)))
              .thenCompose(targets ->
                  store
                      .identify(call, targets.get(0).mount())
                      .thenCompose(identified -> deleteAll(call, targets, objects, quiet)));
        });
  }

  private CompletableFuture<Void> deleteAll(
      S3Call call, List<Target> targets, List<Xml> objects, boolean quiet) {
    if (objects.stream().anyMatch(ObjectWrites::isConditional)) {
      targets.forEach(target -> requireConditions(target, store.productFor(target.mount())));
    }
    Write write = new Write(store, call, targets, nameVersions(objects), Optional.empty());
    if (targets.stream().anyMatch(target -> store.productFor(target.mount()).mayBeOzone())) {
      // Its own DeleteObjects would also remove the keys below these, which nobody has checked.
      return write.deleteEach(objects, quiet);
    }
    // Written again, so that the store reads exactly the keys that are checked here.
    Xml checked = new Xml("Delete");
    objects.forEach(checked::add);
    return write.send(checked.add("Quiet", quiet).toDocument());
  }

  private static boolean nameVersions(List<Xml> objects) {
    return objects.stream().anyMatch(object -> !object.children("VersionId").isEmpty());
  }

  private static Mounts.Access access(boolean deletesVersions) {
    return deletesVersions ? Mounts.Access.PURGE : Mounts.Access.WRITE;
  }

  private static boolean isConditional(Xml object) {
    return object.children().size() > 1 + object.children("VersionId").size();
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
    boolean versions = call.operation().deletes() && request.query().containsKey("versionId");
    return mounts
        .resolve(call, request.bucket(), request.key(), access(versions))
        .thenCompose(target -> {
          return call.exchange()
              .onLoop(target.checkWrite())
              .thenCompose(allowed -> checkConditions(call, target))
              .thenCompose(allowed -> uploads.check(call, target.mount()))
              .thenApply(
                  bound -> new Write(store, call, List.of(target), versions, uploads.edit(call)));
        });
  }

  private CompletableFuture<Void> checkConditions(S3Call call, Target target) {
    return call.forwarded().contains("if-match") || call.forwarded().contains("if-none-match")
        ? store
            .identify(call, target.mount())
            .thenAccept(product -> requireConditions(target, product))
        : Async.done();
  }

  private static void requireConditions(Target target, S3Product product) {
    if (product == S3Product.GOOGLE) {
      throw S3Error.unsupported("conditional writes to Google Cloud Storage, which ignores them");
    }
    if (target.mount().option("s3.conditions").orElse("").equalsIgnoreCase("off")) {
      throw S3Error.unsupported("conditional writes on a mount with s3.conditions=off");
    }
  }
}
