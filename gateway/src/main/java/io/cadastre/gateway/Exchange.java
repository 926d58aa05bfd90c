package io.cadastre.gateway;

import io.cadastre.core.json.HiddenCharacters;
import io.cadastre.core.memory.UnreadBytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** One request of a client and its response, at the level of HTTP. Use it only on its loop. */
final class Exchange {
  private final Peer client;
  private final HttpRequest head;
  private final UnreadBytes.Account documents;
  private final UnreadBytes.Account download;
  private final BooleanSupplier stopping;
  private final AccessLog.Entry log;
  private final List<Runnable> cleanups = new ArrayList<>();

  private boolean continued;
  private boolean bodyRead;
  private boolean keepAlive;
  private boolean ended;
  private long reservedBytes;
  private Runnable callerCheck = () -> {};

  /** Starts an exchange whose head has been read. */
  Exchange(Peer client, HttpRequest head, ClientMemory memory, BooleanSupplier stopping) {
    this.client = client;
    this.head = head;
    this.documents = memory.documents().open(this::disconnect);
    this.download = memory.downloads().open(this::disconnect);
    this.stopping = stopping;
    this.log = new AccessLog.Entry((InetSocketAddress) client.channel().remoteAddress());
  }

  HttpRequest head() {
    return head;
  }

  AccessLog.Entry log() {
    return log;
  }

  /** The scheme and the host by which the client has reached the gateway. */
  String origin() {
    boolean tls =
        client.channel().pipeline().get(SslHandler.class) != null
            || head.headers().contains("x-forwarded-proto", "https", true);
    return (tls ? "https://" : "http://") + head.headers().get("host");
  }

  EventLoop loop() {
    return client.channel().eventLoop();
  }

  /** Returns a future with the same outcome, whose dependents run on this exchange's loop. */
  <T> CompletableFuture<T> onLoop(CompletableFuture<T> future) {
    return future.isDone() ? future : future.whenCompleteAsync((value, failure) -> {}, loop());
  }

  /**
   * Sets a check that runs for each piece of an upload or a download. The response to a write is
   * not checked, because the write has then taken effect.
   */
  void watchCaller(Runnable check) {
    callerCheck = check;
  }

  private void checkDownload(int status) {
    if (status < 300 && head.method().equals(HttpMethod.GET)) {
      callerCheck.run();
    }
  }

  /** Reads the next piece of the body, which may be empty. */
  CompletableFuture<byte[]> read() {
    if (!continued && HttpUtil.is100ContinueExpected(head)) {
      client
          .channel()
          .writeAndFlush(
              new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
    }
    continued = true;
    return client
        .read()
        .thenApply(message -> {
          callerCheck.run();
          byte[] piece = ByteBufUtil.getBytes(((HttpContent) message).content());
          bodyRead = message instanceof LastHttpContent;
          log.receivedBytes += piece.length;
          return piece;
        });
  }

  boolean isBodyRead() {
    return bodyRead;
  }

  boolean hasUnreadBody() {
    return !bodyRead
        && (head.headers().contains("transfer-encoding")
            || !head.headers().get("content-length", "0").equals("0"));
  }

  /**
   * Counts bytes that stay in memory until this exchange ends. While the exchange waits for its
   * client, it may be disconnected to make room for others.
   */
  void reserve(int bytes) {
    if (!documents.tryPin(log.user, reservedBytes + bytes)) {
      throw new S3Error(
          503, "SlowDown", "The gateway holds too many XML documents in memory; try again");
    }
    reservedBytes += bytes;
    if (hasUnreadBody() || log.status != 0) {
      waitsForClient();
    }
  }

  private void waitsForClient() {
    if (reservedBytes > 0) {
      documents.hold(log.user, reservedBytes);
    }
  }

  /** For any thread. Bypasses TLS, whose last message would wait behind the unread bytes. */
  private void disconnect() {
    loop()
        .execute(() -> {
          if (!ended && client.channel().isOpen()) {
            client.channel().pipeline().firstContext().close();
          }
        });
  }

  /** Queues the response's head. The client gets it with the first {@link #write}. */
  void begin(int status, HttpHeaders headers) {
    checkDownload(status);
    HttpResponse response =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), headers);
    boolean http11 = head.protocolVersion().equals(HttpVersion.HTTP_1_1);
    if (http11
        && !headers.contains("content-length")
        && !isHead()
        && status != 204
        && status != 304) {
      HttpUtil.setTransferEncodingChunked(response, true);
    }
    boolean awaitsContinue = !continued && HttpUtil.is100ContinueExpected(head);
    keepAlive =
        http11
            && HttpUtil.isKeepAlive(head)
            && !hasUnreadBody()
            && !awaitsContinue
            && !stopping.getAsBoolean();
    HttpUtil.setKeepAlive(response, keepAlive);
    log.status = status;
    log.id = headers.get("x-amz-request-id", log.id);
    headers.set("x-amz-request-id", log.id).set("date", new Date());
    client.channel().write(response);
    waitsForClient();
  }

  CompletableFuture<Void> write(HttpContent content) {
    try {
      checkDownload(log.status);
    } catch (S3Error e) {
      content.release();
      return CompletableFuture.failedFuture(e);
    }
    log.sentBytes += content.content().readableBytes();
    CompletableFuture<Void> written = client.write(content);
    if (written.isDone()) {
      return written;
    }
    download.hold(log.user, ClientMemory.WAITING_RESPONSE_BYTES);
    return written.thenRun(() -> {
      download.hold(log.user, 0);
      documents.progressed();
    });
  }

  CompletableFuture<Void> respond(int status, HttpHeaders headers, byte[] body) {
    begin(status, headers.set("content-length", body.length));
    return isHead() ? write(LastHttpContent.EMPTY_LAST_CONTENT) : writeInPieces(body);
  }

  /** Only one piece at a time is copied to direct memory, and each one shows progress. */
  private CompletableFuture<Void> writeInPieces(byte[] body) {
    ByteBuf rest = Unpooled.wrappedBuffer(body);
    return Async.repeat(() ->
        rest.readableBytes() > Peer.PIECE_BYTES
            ? write(new DefaultHttpContent(rest.readRetainedSlice(Peer.PIECE_BYTES)))
                .thenApply(written -> true)
            : write(new DefaultLastHttpContent(rest)).thenApply(written -> false));
  }

  CompletableFuture<Void> respond(int status, String contentType, byte[] body) {
    return respond(status, new DefaultHttpHeaders().set("content-type", contentType), body);
  }

  CompletableFuture<Void> respond(Xml document) {
    byte[] body = document.toDocument();
    reserve(body.length);
    return respond(200, "application/xml", body);
  }

  /** Responds with the error. If the response has begun, fails so that the connection is cut. */
  CompletableFuture<Void> fail(Throwable failure) {
    S3Error error = S3Error.of(failure);
    log.error = error.code() + ": " + error.getMessage();
    if (log.status != 0) {
      return CompletableFuture.failedFuture(error);
    }
    Xml document =
        new Xml("Error")
            .add("Code", error.code())
            .add("Message", HiddenCharacters.replacedIn(error.getMessage()))
            .add("RequestId", log.id);
    return respond(error.status(), "application/xml", document.toDocument());
  }

  private boolean isHead() {
    return head.method().equals(HttpMethod.HEAD);
  }

  boolean keepsAlive() {
    return keepAlive;
  }

  void atEnd(Runnable cleanup) {
    cleanups.add(cleanup);
  }

  void end() {
    ended = true;
    documents.close();
    download.close();
    cleanups.forEach(Runnable::run);
  }
}
