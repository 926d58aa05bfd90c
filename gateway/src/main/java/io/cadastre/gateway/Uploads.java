package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cadastre.core.bucket.SigV4;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URLDecoder;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Binds the id of a multipart upload to its key. On a store that finds an upload by its id alone, a
 * user could otherwise change or abort the upload of a key that the user may only list.
 * Thread-safe.
 */
final class Uploads {
  /** An upload that is not remembered costs one ListMultipartUploads request. */
  private static final int MAX_REMEMBERED = 10_000;

  private static final Pattern UPLOAD_ID = Pattern.compile("<UploadId>([^<]*)</UploadId>");
  private static final Pattern LOCATION = Pattern.compile("<Location>[^<]*</Location>");

  private record Upload(String bucket, String key, String id) {}

  private final Store store;

  // Oldest first. Guarded by this.
  private final Set<Upload> known = new LinkedHashSet<>();

  Uploads(Store store) {
    this.store = store;
  }

  /** Fails with NoSuchUpload if the call names an upload of another key. AWS checks that itself. */
  CompletableFuture<Void> check(S3Call call, Mount mount) {
    Upload upload = upload(call, call.request().parameter("uploadId"));
    if (upload.id().isEmpty() || store.endpoint().isAws() || isKnown(upload)) {
      return Async.done();
    }
    StoreRequest request = store.forward(listing(call), mount);
    return request
        .fetch()
        .thenCompose(response ->
            request.readAll().thenAccept(body -> accept(upload, response.status().code(), body)));
  }

  private void accept(Upload upload, int status, byte[] body) {
    // If the store does not list uploads for the gateway, no user can learn another's id from it.
    if (status != 200 && status != 403 && status != 501) {
      throw S3Error.unavailable("The store responded to ListMultipartUploads with " + status);
    }
    if (status == 200 && !isListed(upload, Xml.parse(body, "ListMultipartUploadsResult"))) {
      throw new S3Error(
          404, "NoSuchUpload", "The key " + upload.key() + " has no upload with this id");
    }
    remember(upload);
  }

  private static boolean isListed(Upload upload, Xml page) {
    boolean encoded = page.text("EncodingType").equals("url");
    return page.children("Upload").stream()
        .filter(listed -> listed.text("UploadId").equals(upload.id()))
        .map(listed -> listed.text("Key"))
        .anyMatch(key -> upload.key().equals(encoded ? URLDecoder.decode(key, UTF_8) : key));
  }

  private static S3Call listing(S3Call call) {
    S3Request request =
        new S3Request(
            new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"),
            "/",
            Map.of("uploads", "", "prefix", call.request().key(), "encoding-type", "url"),
            call.request().bucket(),
            "");
    return new S3Call(
        call.exchange(),
        request,
        S3Operation.ListMultipartUploads,
        call.key(),
        new DefaultHttpHeaders(),
        call.payload());
  }

  /**
   * Notes the id of a new upload, and replaces the store's URL in the result of a completed one.
   */
  Optional<DocumentEdit> edit(S3Call call) {
    return switch (call.operation()) {
      case CreateMultipartUpload -> Optional.of(new DocumentEdit(result -> created(call, result)));
      case CompleteMultipartUpload ->
          Optional.of(new DocumentEdit(result -> completed(call, result)));
      default -> Optional.empty();
    };
  }

  private String created(S3Call call, String result) {
    UPLOAD_ID.matcher(result).results().forEach(id -> remember(upload(call, id.group(1))));
    return result;
  }

  private static String completed(S3Call call, String result) {
    String url = call.exchange().origin() + SigV4.encodePath(call.request().path());
    return LOCATION
        .matcher(result)
        .replaceFirst(Matcher.quoteReplacement("<Location>" + Xml.escaped(url) + "</Location>"));
  }

  private static Upload upload(S3Call call, String id) {
    return new Upload(call.request().bucket(), call.request().key(), id);
  }

  private synchronized boolean isKnown(Upload upload) {
    return known.contains(upload);
  }

  private synchronized void remember(Upload upload) {
    if (known.add(upload) && known.size() > MAX_REMEMBERED) {
      known.remove(known.iterator().next());
    }
  }
}
