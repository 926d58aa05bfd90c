package io.cadastre.server.api.http.transport;

import io.cadastre.core.memory.UnreadBytes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection: passes each request to the handler, writes the response, and enforces
 * the timeouts. The next request starts only when the socket has accepted the whole response. Used
 * only on its event loop, unless a method says otherwise.
 */
final class Connection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /** A client makes progress if it reads this much within the write timeout. */
  private static final int SLICE_BYTES = 32 << 10;

  /** What the connection waits for. Only the handler may take any amount of time. */
  private enum Wait {
    NEXT_REQUEST,
    REST_OF_REQUEST,
    HANDLER,
    READER,
    DISCONNECT
  }

  private final SocketChannel channel;
  private final SslHandler tls;
  private final Capacity capacity;
  private final Capacity.Account account;
  private final RequestDecoder decoder;
  private final Function<Peer, HttpListener.Handler> handlers;
  private HttpListener.Handler handler;
  private ChannelHandlerContext context;
  private Future<?> checks;
  private Exchange exchange;
  private Wait wait = Wait.NEXT_REQUEST;
  private boolean inputEnded;

  /** Counted in checks, so that a pause of this process is not held against the client. */
  private long waitedMillis;

  private long unsentAtLastCheck;

  /**
   * @param tls null without TLS
   */
  Connection(
      SocketChannel channel,
      SslHandler tls,
      Capacity capacity,
      Function<Peer, HttpListener.Handler> handlers) {
    this.channel = channel;
    this.tls = tls;
    this.capacity = capacity;
    this.account = capacity.newAccount(() -> execute(() -> drop(Capacity.Drop.MEMORY_LIMIT)));
    this.decoder = new RequestDecoder(account);
    this.handlers = handlers;
  }

  RequestDecoder decoder() {
    return decoder;
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    context = ctx;
    handler =
        handlers.apply(
            new Peer(
                channel.remoteAddress(),
                channel.localAddress(),
                () -> tls == null ? null : tls.engine().getSession()));
    long period = capacity.limits().checkMillis();
    checks =
        ctx.executor()
            .scheduleWithFixedDelay(() -> check(period), period, period, TimeUnit.MILLISECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    waitFor(Wait.HANDLER);
    if (message instanceof RequestDecoder.Rejection rejection) {
      if (rejection.equals(RequestDecoder.NO_MEMORY)) {
        capacity.dropped(Capacity.Drop.MEMORY_LIMIT);
      }
      exchange = new Exchange(this, Request.UNREADABLE);
      handler.reject(exchange, rejection.status(), rejection.reason());
    } else {
      exchange = new Exchange(this, (Request) message);
      handler.handle(exchange);
    }
  }

  /** Runs a task on the event loop, from any thread; false if the server has stopped. */
  boolean execute(Runnable task) {
    try {
      channel.eventLoop().execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /** For any thread. */
  boolean isOpen() {
    return channel.isOpen();
  }

  /** For any thread. */
  boolean mayStayOpen() {
    return !capacity.connectionsAreScarce();
  }

  int maxConnections() {
    return capacity.limits().connections();
  }

  /**
   * Bytes of a response.
   *
   * @param after what follows once they are written
   */
  record Part(byte[] prefix, ByteBuffer body, byte[] suffix, After after) {}

  enum After {
    MORE,
    NEXT_REQUEST,
    CLOSE
  }

  /**
   * For any thread. Completes when the socket has accepted the bytes, and fails if it is closed.
   */
  CompletableFuture<Void> send(Part part) {
    CompletableFuture<Void> sent = new CompletableFuture<>();
    if (channel.eventLoop().inEventLoop()) {
      write(part, sent);
    } else if (!execute(() -> write(part, sent))) {
      sent.completeExceptionally(new ClosedChannelException());
    }
    return sent;
  }

  private void write(Part part, CompletableFuture<Void> sent) {
    if (!channel.isActive()) {
      account.clear();
      sent.completeExceptionally(new ClosedChannelException());
      return;
    }
    int size = part.prefix().length + part.body().remaining() + part.suffix().length;
    ByteBuf bytes = context.alloc().ioBuffer(size);
    bytes.writeBytes(part.prefix()).writeBytes(part.body()).writeBytes(part.suffix());
    while (bytes.readableBytes() > SLICE_BYTES) {
      context
          .write(bytes.readRetainedSlice(SLICE_BYTES))
          .addListener(slice -> account.outputProgressed());
    }
    ChannelFuture written = context.writeAndFlush(bytes);
    if (written.isDone()) {
      written(written, part.after(), sent);
      return;
    }
    waitFor(Wait.READER);
    account.setOutput(exchange == null ? UnreadBytes.UNIDENTIFIED : exchange.user(), size);
    After after = part.after();
    written.addListener(unused -> written(written, after, sent));
  }

  private void written(ChannelFuture written, After after, CompletableFuture<Void> sent) {
    account.clearOutput();
    if (!written.isSuccess()) {
      close();
      sent.completeExceptionally(written.cause());
      return;
    }
    waitFor(Wait.HANDLER);
    if (after == After.CLOSE) {
      exchange = null;
      linger();
    } else if (after == After.NEXT_REQUEST) {
      exchange = null;
      if (decoder.hasUnreadBytes()) {
        // In a task of its own: the decoder may be on the stack, and other clients get their turn.
        execute(this::nextRequest);
      } else {
        nextRequest();
      }
    }
    sent.complete(null);
  }

  private void nextRequest() {
    if (!channel.isActive()) {
      return;
    }
    waitFor(Wait.NEXT_REQUEST);
    try {
      decoder.resume();
    } catch (Exception e) {
      exceptionCaught(context, e);
    }
    if (inputEnded && wait == Wait.NEXT_REQUEST) {
      close();
    }
  }

  /**
   * Closes only the output, and lets the client disconnect. Closing a socket with unread input
   * resets it, and the client may then lose the response (RFC 9112, section 9.6).
   */
  private void linger() {
    if (inputEnded) {
      close();
      return;
    }
    waitFor(Wait.DISCONNECT);
    decoder.discard();
    if (tls == null) {
      channel.shutdownOutput();
    } else {
      tls.closeOutbound().addListener(unused -> channel.shutdownOutput());
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof Capacity.Drop reason) {
      drop(reason);
    } else if (event instanceof ChannelInputShutdownEvent) {
      inputEnded = true;
      if (exchange != null) {
        exchange.clientLeft();
      } else if (wait != Wait.HANDLER) {
        close();
      }
    }
  }

  private void waitFor(Wait what) {
    wait = what;
    waitedMillis = 0;
  }

  private void check(long periodMillis) {
    if (wait == Wait.NEXT_REQUEST && decoder.isReceiving()) {
      waitFor(Wait.REST_OF_REQUEST);
    } else if (wait == Wait.READER && channel.bytesBeforeWritable() != unsentAtLastCheck) {
      unsentAtLastCheck = channel.bytesBeforeWritable();
      waitFor(Wait.READER);
    } else if (wait != Wait.HANDLER) {
      waitedMillis += periodMillis;
      if (waitedMillis >= timeout().toMillis()) {
        switch (wait) {
          case REST_OF_REQUEST -> drop(Capacity.Drop.SLOW_REQUEST);
          case READER -> drop(Capacity.Drop.SLOW_READER);
          default -> close();
        }
      }
    }
  }

  private Duration timeout() {
    Limits limits = capacity.limits();
    if (account.holdsScarceMemory() || (wait != Wait.READER && capacity.connectionsAreScarce())) {
      return limits.shortageTimeout();
    }
    return switch (wait) {
      case NEXT_REQUEST -> limits.idleTimeout();
      case READER -> limits.writeTimeout();
      default -> limits.requestTimeout();
    };
  }

  private void drop(Capacity.Drop reason) {
    if (channel.isOpen()) {
      capacity.dropped(reason);
      abort();
    }
  }

  /** Disconnects if the response of this exchange waits for the client to read. */
  void abortIfStalled(Exchange stalled) {
    if (exchange == stalled && wait == Wait.READER) {
      drop(Capacity.Drop.SLOW_READER);
    }
  }

  /** Closes without ending TLS in order, so that the client notices an incomplete response. */
  void abort() {
    if (!channel.isOpen()) {
      account.clear();
    } else if (tls == null) {
      close();
    } else {
      channel.pipeline().context(tls).close();
    }
  }

  private void close() {
    channel.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (checks != null) {
      checks.cancel(false);
    }
    // A request occupies its memory until the handler has finished with it.
    if (exchange == null || exchange.hasBegun()) {
      account.clear();
    }
    if (exchange != null) {
      exchange.clientLeft();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
    Throwable cause = failure instanceof DecoderException ? failure.getCause() : failure;
    if (cause instanceof IOException || cause instanceof RejectedExecutionException) {
      LOG.debug("An HTTP connection failed, client={}: {}", channel.remoteAddress(), "" + cause);
    } else {
      LOG.error("An HTTP connection failed, client={}", channel.remoteAddress(), failure);
      // The handler will not respond.
      exchange = null;
    }
    close();
  }
}
