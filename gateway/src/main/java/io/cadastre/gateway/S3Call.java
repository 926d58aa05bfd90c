package io.cadastre.gateway;

import io.cadastre.core.token.GatewayKey;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * An authenticated request for a supported operation.
 *
 * @param forwarded the headers for the store
 */
record S3Call(
    Exchange exchange,
    S3Request request,
    S3Operation operation,
    GatewayKey key,
    HttpHeaders forwarded,
    Payload payload) {
  /** Enough for a multipart upload of 10,000 parts, or for 1,000 keys of the maximum length. */
  private static final int MAX_DOCUMENT_BYTES = 2 << 20;

  /** A HEAD or DELETE of one key, which the gateway sends to the store for this call. */
  S3Call asOther(HttpMethod method, String objectKey) {
    HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, request.head().uri());
    return new S3Call(
        exchange,
        new S3Request(head, request.path(), Map.of(), request.bucket(), objectKey),
        method.equals(HttpMethod.HEAD) ? S3Operation.HeadObject : S3Operation.DeleteObject,
        key,
        new DefaultHttpHeaders(),
        payload);
  }

  /** Reads the next decoded piece of the body. The last read fails unless the body is valid. */
  CompletableFuture<byte[]> read() {
    return exchange
        .read()
        .thenApply(piece -> {
          byte[] decoded = payload.decode(piece);
          if (exchange.isBodyRead()) {
            payload.finish();
          }
          return decoded;
        });
  }

  /** Reads and verifies a body that is not an object's contents. */
  CompletableFuture<byte[]> readAll() {
    checkSize(payload.length());
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    return Async.repeat(() ->
            read()
                .thenApply(piece -> {
                  checkSize((long) body.size() + piece.length);
                  exchange.reserve(piece.length);
                  body.writeBytes(piece);
                  return !exchange.isBodyRead();
                }))
        .thenApply(unused -> body.toByteArray());
  }

  private static void checkSize(long bytes) {
    if (bytes > MAX_DOCUMENT_BYTES) {
      throw new S3Error(
          400, "MaxMessageLengthExceeded", "The body exceeds " + MAX_DOCUMENT_BYTES + " bytes");
    }
  }
}
