package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One request to the store and its response. It connects at the first write. It never follows a
 * redirect, and never repeats a request that can change the store. Use it only on the call's loop.
 */
final class StoreRequest {
  /** A page of 1,000 percent-encoded keys of the maximum length has less than half of this. */
  private static final int MAX_DOCUMENT_BYTES = 8 << 20;

  /** These errors concern the gateway's settings, and their bodies may quote its session token. */
  private static final Pattern OWN_ERROR =
      Pattern.compile(
          "<Code>(SignatureDoesNotMatch|InvalidAccessKeyId|ExpiredToken|InvalidToken\\w*"
              + "|TokenRefreshRequired|RequestTimeTooSkewed|AuthorizationHeaderMalformed)</Code>");

  private final Store store;
  private final S3Call call;
  private final Exchange exchange;
  private final Mount mount;
  private final Map<String, String> query;
  private final String region;
  private final URI url;

  private Peer peer;
  private boolean reused;
  private boolean interrupted;
  private boolean aborted;
  private boolean finished;
  private HttpResponse response;
  private boolean responseRead;

  StoreRequest(Store store, S3Call call, Mount mount, Map<String, String> query) {
    this.store = store;
    this.call = call;
    this.exchange = call.exchange();
    this.mount = mount;
    this.query = query;
    this.region = store.endpoint().region(mount);
    this.url = store.endpoint().bucketUrl(mount);
    exchange.atEnd(this::abort);
  }

  /** The request that follows this one under the same lease, and so fails if that is lost. */
  StoreRequest next(S3Call other, Map<String, String> otherQuery) {
    StoreRequest next = new StoreRequest(store, other, mount, otherQuery);
    next.aborted = aborted;
    return next;
  }

  /** Sends a read. If a reused connection fails, it tries once more on a new one. */
  CompletableFuture<HttpResponse> fetch() {
    return finish()
        .exceptionallyCompose(failure -> {
          if (!reused) {
            return CompletableFuture.failedFuture(failure);
          }
          peer.close();
          interrupted = false;
          return connect(Optional.empty()).thenCompose(connected -> finish());
        });
  }

  CompletableFuture<Void> fetchAndRelay() {
    return fetch().thenCompose(fetched -> relay());
  }

  /** Sends a piece of the body that is not the last. */
  CompletableFuture<Void> write(byte[] piece) {
    return connected()
        .thenCompose(connected -> send(new DefaultHttpContent(Unpooled.wrappedBuffer(piece))));
  }

  /** Whether the store has responded or disconnected before it had the whole body. */
  boolean isInterrupted() {
    return interrupted;
  }

  /** Sends the rest of the body, and waits for the response's head. */
  CompletableFuture<HttpResponse> finish(byte[]... rest) {
    return connected()
        .thenCompose(connected -> {
          if (aborted) {
            throw lostLease();
          }
          finished = true;
          return send(new DefaultLastHttpContent(Unpooled.wrappedBuffer(rest)));
        })
        .thenCompose(sent -> response())
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(aborted ? lostLease() : failure));
  }

  private static S3Error lostLease() {
    return S3Error.unavailable("The gateway lost its write lease");
  }

  CompletableFuture<HttpResponse> response() {
    return Async.repeat(() ->
            peer.read()
                .thenApply(message -> {
                  if (message instanceof HttpResponse head && head.status().code() >= 200) {
                    response = head;
                    store.observe(head);
                  }
                  return response == null;
                }))
        .thenApply(unused -> response);
  }

  /** Whether the store cannot apply this request in the future. */
  boolean isSettled() {
    return !finished || (responseRead && isFinal(response.status().code()));
  }

  /** The other statuses may come from a proxy, while the store still works on the request. */
  private static boolean isFinal(int status) {
    return status == 501 || (status < 500 && status != 408 && status != 429);
  }

  private CompletableFuture<Void> send(HttpContent content) {
    return peer.write(content)
        .handle((written, failure) -> {
          interrupted |= failure != null || !peer.isQuiet();
          return null;
        });
  }

  private CompletableFuture<Void> connected() {
    return peer != null ? Async.done() : connect(store.connections().reuse(exchange.loop(), url));
  }

  private CompletableFuture<Void> connect(Optional<Peer> idle) {
    reused = idle.isPresent();
    return idle.map(CompletableFuture::completedFuture)
        .orElseGet(() -> store.connections().open(exchange.loop(), url))
        .thenAccept(opened -> peer = opened)
        .thenCompose(opened -> exchange.onLoop(store.credentials().get()))
        .thenAccept(
            identity -> peer.channel().write(store.sign(call, mount, url, query, identity)));
  }

  /** Returns the next piece of the response's body, which the caller must release. */
  private CompletableFuture<HttpContent> read() {
    return peer.read()
        .thenApply(message -> {
          HttpContent content = ((HttpContent) message).retain();
          responseRead = content instanceof LastHttpContent;
          if (responseRead && isReusable()) {
            store.connections().release(peer, url);
            peer = null;
          }
          return content;
        });
  }

  /** A store that refuses a body may close the connection without announcing that. */
  private boolean isReusable() {
    boolean refusedBody =
        response.status().code() >= 300 && call.forwarded().contains("content-length");
    return finished && !interrupted && !refusedBody && HttpUtil.isKeepAlive(response);
  }

  CompletableFuture<byte[]> readAll() {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    return Async.repeat(() ->
            read()
                .thenApply(content -> {
                  byte[] piece = ByteBufUtil.getBytes(content.content());
                  content.release();
                  exchange.reserve(piece.length);
                  body.writeBytes(piece);
                  if (body.size() > MAX_DOCUMENT_BYTES) {
                    throw S3Error.unavailable(
                        "The store's response exceeds " + MAX_DOCUMENT_BYTES + " bytes");
                  }
                  return !responseRead;
                }))
        .thenApply(unused -> body.toByteArray());
  }

  CompletableFuture<Void> relay() {
    return relay(Async::done, Optional.empty());
  }

  /**
   * Streams the response to the client.
   *
   * @param beforeEnd runs after the store has sent everything, and before the client gets the end;
   *     it must not fail
   * @param edit changes the document of a successful response
   */
  CompletableFuture<Void> relay(
      Supplier<CompletableFuture<Void>> beforeEnd, Optional<DocumentEdit> edit) {
    int status = response.status().code();
    HttpHeaders headers = ForwardedHeaders.toClient(response.headers());
    if (status >= 300 && status != 304) {
      return readAll()
          .thenCompose(
              body -> beforeEnd.get().thenCompose(ended -> relayError(status, headers, body)));
    }
    exchange.begin(status, edit.isPresent() ? headers.remove("content-length") : headers);
    return Async.repeat(() ->
        read()
            .thenApply(piece -> edit.isPresent() ? edit.get().apply(piece) : piece)
            .thenCompose(content ->
                (responseRead ? beforeEnd.get() : Async.done())
                    .thenCompose(ready -> exchange.write(content)))
            .thenApply(written -> !responseRead));
  }

  private CompletableFuture<Void> relayError(int status, HttpHeaders headers, byte[] body) {
    String reported = headers.get("x-amz-bucket-region", region);
    if (status <= 400
        && !reported.equals(region)
        && store.endpoint().adoptRegion(mount, reported)) {
      throw S3Error.unavailable("The bucket is in the region " + reported + ". Repeat the request");
    }
    if (status < 400) {
      throw S3Error.unavailable(
          "The store redirected the gateway. Set the mount's s3.region to "
              + headers.get("x-amz-bucket-region", "the bucket's region"));
    }
    Matcher own = OWN_ERROR.matcher(new String(body, ISO_8859_1));
    if (own.find()) {
      throw S3Error.unavailable(
          "The store refused the gateway with "
              + own.group(1)
              + ". Check the gateway's credentials, region and clock");
    }
    return exchange.respond(status, headers, body);
  }

  /** Closes the connection, unless it is back in the pool. */
  void abort() {
    aborted = true;
    if (peer != null) {
      peer.close();
    }
  }
}
