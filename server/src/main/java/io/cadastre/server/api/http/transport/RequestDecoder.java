package io.cadastre.server.api.http.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Turns the bytes of one connection into whole requests, one at a time. After each {@link Request}
 * or {@link Rejection} it decodes nothing until {@link #resume}, and stops reading from the socket
 * if more arrives. Pipelined requests therefore wait in the network, not in memory.
 */
final class RequestDecoder extends HttpRequestDecoder {
  private static final HttpDecoderConfig CONFIG =
      new HttpDecoderConfig()
          .setMaxInitialLineLength(Limits.MAX_HEAD_BYTES)
          .setMaxHeaderSize(Limits.MAX_HEAD_BYTES);
  private static final byte[] CONTINUE =
      "HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NO_BODY = {};

  // Estimates of what a request occupies once it is parsed, which is more than its bytes.
  private static final int HEAD_FACTOR = 2;
  private static final int BODY_FACTOR = 8;
  private static final int BYTES_PER_HEADER = 128;

  /** A request that cannot be served. The connection is closed after the response. */
  record Rejection(int status, String reason) {}

  static final Rejection NO_MEMORY =
      new Rejection(
          429,
          "The master has no memory left for large HTTP requests. Nothing was done; retry later");

  private final Capacity.Account account;
  private final List<Object> parts = new ArrayList<>(2);
  private ChannelHandlerContext context;
  private boolean paused;
  private boolean discarding;

  /** Netty keeps a buffer of the longest line's size for as long as the connection is open. */
  private int longestHead;

  // The current request.
  private boolean begun;
  private int headBytes;
  private int headers;
  private HttpRequest head;
  private byte[] body = NO_BODY;
  private int bodyBytes;

  RequestDecoder(Capacity.Account account) {
    super(CONFIG);
    this.account = account;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  /** Whether a part of a request has arrived. */
  boolean isReceiving() {
    return begun;
  }

  boolean hasUnreadBytes() {
    return actualReadableBytes() > 0;
  }

  /** Continues with the next request, which it may pass on before it returns. */
  void resume() throws Exception {
    paused = false;
    forgetRequest();
    if (hasUnreadBytes()) {
      channelRead(context, Unpooled.EMPTY_BUFFER);
    }
    if (!paused) {
      context.channel().config().setAutoRead(true);
    }
  }

  /** Reads and drops everything from now on. */
  void discard() {
    discarding = true;
    forgetRequest();
    context.channel().config().setAutoRead(true);
  }

  private void forgetRequest() {
    begun = false;
    headBytes = 0;
    headers = 0;
    head = null;
    body = NO_BODY;
    bodyBytes = 0;
    account.trySetInput(footprint());
  }

  private long footprint() {
    return (long) HEAD_FACTOR * longestHead
        + (long) BYTES_PER_HEADER * headers
        + (long) BODY_FACTOR * bodyBytes
        + (hasUnreadBytes() ? internalBuffer().capacity() : 0);
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws Exception {
    if (discarding) {
      in.skipBytes(in.readableBytes());
      return;
    }
    if (paused) {
      ctx.channel().config().setAutoRead(false);
      if (!account.trySetInput(footprint())) {
        ctx.fireUserEventTriggered(Capacity.Drop.MEMORY_LIMIT);
      }
      return;
    }
    Object result = next(ctx, in);
    if (!account.trySetInput(footprint())) {
      result = NO_MEMORY;
    }
    if (result instanceof Rejection) {
      in.skipBytes(in.readableBytes());
    }
    if (result != null) {
      paused = true;
      out.add(result);
    }
  }

  /** Returns a request or a rejection, or null if more bytes are needed. */
  private Object next(ChannelHandlerContext ctx, ByteBuf in) throws Exception {
    int start = in.readerIndex();
    boolean inHead = head == null;
    try {
      super.decode(ctx, in, parts);
      if (inHead || parts.isEmpty()) {
        // Outside the head, these are chunk sizes and trailers.
        headBytes = Math.min(2 * Limits.MAX_HEAD_BYTES, headBytes + in.readerIndex() - start);
        longestHead = Math.max(longestHead, headBytes);
      }
      // Some clients send an empty line after a body. It does not begin a request.
      begun |= headBytes > 2 || in.readableBytes() > 2;
      Object result = null;
      for (int i = 0; i < parts.size() && result == null; i++) {
        result = add((HttpObject) parts.get(i));
      }
      return result;
    } catch (IllegalArgumentException e) {
      return rejection(e);
    } finally {
      parts.forEach(ReferenceCountUtil::release);
      parts.clear();
    }
  }

  private Object add(HttpObject part) {
    if (part.decoderResult().isFailure()) {
      return rejection(part.decoderResult().cause());
    }
    if (part instanceof HttpRequest request) {
      // RFC 9112, section 3.2.
      int hosts = request.headers().getAll(HttpHeaderNames.HOST).size();
      if (hosts > 1 || (hosts == 0 && !request.protocolVersion().equals(HttpVersion.HTTP_1_0))) {
        return new Rejection(400, "The request has " + hosts + " Host headers; send exactly one");
      }
      head = request;
      if (HttpUtil.getContentLength(request, 0L) > Limits.MAX_BODY_BYTES) {
        return new Request(head, null);
      }
      if (HttpUtil.is100ContinueExpected(request)) {
        context.writeAndFlush(Unpooled.wrappedBuffer(CONTINUE), context.voidPromise());
      }
      return null;
    }
    ByteBuf content = ((HttpContent) part).content();
    int size = bodyBytes + content.readableBytes();
    if (size > Limits.MAX_BODY_BYTES) {
      return new Request(head, null);
    }
    if (size > bodyBytes) {
      if (size > body.length) {
        body = Arrays.copyOf(body, Math.max(size, 2 * body.length));
      }
      content.readBytes(body, bodyBytes, size - bodyBytes);
      bodyBytes = size;
    }
    if (part instanceof LastHttpContent) {
      body = size == body.length ? body : Arrays.copyOf(body, size);
      return new Request(head, body);
    }
    return null;
  }

  private static Rejection rejection(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      return new Rejection(414, "The request line exceeds " + Limits.MAX_HEAD_BYTES + " bytes");
    }
    if (cause instanceof TooLongFrameException) {
      return new Rejection(
          431,
          "A request may have at most "
              + Limits.MAX_HEADERS
              + " headers, of "
              + Limits.MAX_HEAD_BYTES
              + " bytes in total");
    }
    // The cause is left out, because it may quote a header with credentials.
    return new Rejection(
        400,
        "The request is not valid HTTP/1.1; check that spaces in the URL are percent-encoded, and"
            + " that the client does not use https:// for a port without TLS");
  }

  @Override
  protected AsciiString splitHeaderName(byte[] line, int start, int length) {
    if (++headers > Limits.MAX_HEADERS) {
      throw new TooLongFrameException();
    }
    return super.splitHeaderName(line, start, length);
  }

  /** An incomplete request needs no response. */
  @Override
  protected void decodeLast(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {}

  /** The superclass would request more bytes whenever it has passed nothing on. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
    if (ctx.channel().config().isAutoRead()) {
      super.channelReadComplete(ctx);
    } else {
      discardSomeReadBytes();
    }
  }

  /** The superclass would drop pipelined requests when the client shuts down its output. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    ctx.fireUserEventTriggered(event);
  }
}
