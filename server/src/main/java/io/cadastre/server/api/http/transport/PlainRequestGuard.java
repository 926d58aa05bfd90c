package io.cadastre.server.api.http.transport;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.ErrorJson;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * Tells a client that sends plain HTTP to the TLS port to use HTTPS; a closed connection would not.
 * It comes before the TLS handler of one connection, and removes itself from a TLS connection.
 */
final class PlainRequestGuard extends ChannelInboundHandlerAdapter {
  private static final byte[] BODY =
      ErrorJson.of(
              new MetadataException(
                  ErrorCode.UNSUPPORTED, "This port requires TLS; use https:// instead of http://"))
          .toLine();

  private static final byte[] HEAD =
      ("HTTP/1.1 400 Bad Request\r\nContent-Type: application/json\r\nConnection: close\r\n"
              + ("Content-Length: " + BODY.length + "\r\n\r\n"))
          .getBytes(StandardCharsets.US_ASCII);

  private boolean refused;

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    if (!refused && !startsWithMethod(bytes)) {
      context.pipeline().remove(this);
      context.fireChannelRead(bytes);
      return;
    }
    bytes.release();
    if (!refused) {
      refused = true;
      // Closing with unread input would reset the connection, and could discard the response. The
      // client closes it, or the handshake timeout does.
      context
          .writeAndFlush(Unpooled.wrappedBuffer(HEAD, BODY))
          .addListener(written -> ((SocketChannel) context.channel()).shutdownOutput());
    }
  }

  /** A TLS connection starts with the byte 22. */
  private static boolean startsWithMethod(ByteBuf bytes) {
    byte first = bytes.isReadable() ? bytes.getByte(bytes.readerIndex()) : 0;
    return first >= 'A' && first <= 'Z';
  }
}
