package io.cadastre.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.Configuration;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * One HTTP connection, to a client or to the store, as reads and writes that return futures. It
 * stops reading from the socket while content is unread, so a caller that waits for each write
 * before its next read has back pressure. Use it only on its event loop.
 */
final class Peer extends ChannelInboundHandlerAdapter {
  /** The size of one read from the socket. A stalled transfer holds about two of them. */
  static final int PIECE_BYTES = 64 << 10;

  /** Bounds the objects into which one read decodes, with tiny chunks or pipelined requests. */
  private static final int MAX_UNREAD_MESSAGES = 2_048;

  private final Channel channel;
  private final long timeoutNanos;
  private final Function<Throwable, S3Error> errors;
  private final Deque<HttpObject> unread = new ArrayDeque<>();

  private HttpObject current;
  private CompletableFuture<HttpObject> reading;
  private CompletableFuture<Void> writing = Async.done();
  private long waitingSinceNanos;
  private S3Error failure;

  /**
   * Adds itself to the end of the channel's pipeline.
   *
   * @param timeout for one read or write
   * @param errors converts a failure of the connection
   */
  Peer(Channel channel, Duration timeout, Function<Throwable, S3Error> errors) {
    this.channel = channel;
    this.timeoutNanos = timeout.toNanos();
    this.errors = errors;
    channel.pipeline().addLast(this);
    long period = timeoutNanos / 4;
    Future<?> timer =
        channel
            .eventLoop()
            .scheduleWithFixedDelay(this::checkTimeout, period, period, TimeUnit.NANOSECONDS);
    channel.closeFuture().addListener(closed -> timer.cancel(false));
  }

  /** The value for SO_SNDBUF and SO_RCVBUF; null leaves them to the kernel. */
  static Integer socketBuffer(Configuration configuration) {
    int bytes = configuration.get(ConfigKeys.GATEWAY_SOCKET_BUFFER).intValue();
    return bytes == 0 ? null : bytes;
  }

  Channel channel() {
    return channel;
  }

  /** Returns the next message, which is valid until the next read. */
  CompletableFuture<HttpObject> read() {
    releaseCurrent();
    current = unread.poll();
    channel.config().setAutoRead(unread.isEmpty());
    if (current != null) {
      return completedFuture(current);
    }
    if (failure != null) {
      return CompletableFuture.failedFuture(failure);
    }
    waitingSinceNanos = System.nanoTime();
    reading = new CompletableFuture<>();
    return reading;
  }

  void releaseCurrent() {
    ReferenceCountUtil.release(current);
    current = null;
  }

  /** Completes when the socket has taken the message, or when a response arrives before that. */
  CompletableFuture<Void> write(HttpObject message) {
    CompletableFuture<Void> written = new CompletableFuture<>();
    writing = written;
    waitingSinceNanos = System.nanoTime();
    channel
        .writeAndFlush(message)
        .addListener(result -> {
          if (result.isSuccess()) {
            written.complete(null);
          } else {
            written.completeExceptionally(errors.apply(result.cause()));
          }
        });
    return written;
  }

  /** Whether the connection is open, and has received nothing that is unread. */
  boolean isQuiet() {
    return failure == null && unread.isEmpty();
  }

  void close() {
    releaseCurrent();
    unread.forEach(ReferenceCountUtil::release);
    unread.clear();
    channel.close();
    fail(new EOFException("the gateway closed the connection"));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object object) {
    if (failure != null || !(object instanceof HttpObject message)) {
      ReferenceCountUtil.release(object);
    } else if (isBroken(message) || unread.size() >= MAX_UNREAD_MESSAGES) {
      ReferenceCountUtil.release(message);
      fail(
          Objects.requireNonNullElse(
              message.decoderResult().cause(),
              new IOException("too many small chunks or requests")));
    } else if (reading != null) {
      current = message;
      takeReading().complete(message);
    } else {
      unread.add(message);
      if (message != LastHttpContent.EMPTY_LAST_CONTENT) {
        channel.config().setAutoRead(false);
      }
      if (message instanceof HttpResponse) {
        writing.complete(null);
      }
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      channelInactive(context);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    fail(new EOFException("the connection was closed"));
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    fail(cause);
    channel.close();
  }

  /** A malformed request is delivered, because it gets a response. */
  private static boolean isBroken(HttpObject message) {
    return message.decoderResult().isFailure() && !(message instanceof HttpRequest);
  }

  private void checkTimeout() {
    boolean stalled = !writing.isDone();
    if ((stalled || reading != null) && System.nanoTime() - waitingSinceNanos > timeoutNanos) {
      fail(new TimeoutException("no progress within " + ConfigKeys.GATEWAY_IDLE_TIMEOUT));
      if (stalled) {
        channel.close();
      }
    }
  }

  private void fail(Throwable cause) {
    if (failure == null) {
      failure = errors.apply(cause);
    }
    if (reading != null) {
      takeReading().completeExceptionally(failure);
    }
  }

  private CompletableFuture<HttpObject> takeReading() {
    CompletableFuture<HttpObject> taken = reading;
    reading = null;
    return taken;
  }
}
