package io.cadastre.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Changes the short XML document of one response. A store that completes a large upload sends white
 * space for minutes to keep the client waiting, so all before the root element passes immediately.
 */
final class DocumentEdit {
  private static final Pattern PROLOG = Pattern.compile("\\s*+(<\\?xml[^>]*+>)?\\s*+");
  private static final int MAX_BYTES = 64 << 10;

  private final UnaryOperator<String> edit;
  private final StringBuilder held = new StringBuilder();

  /**
   * @param edit gets the document with one character for each byte
   */
  DocumentEdit(UnaryOperator<String> edit) {
    this.edit = edit;
  }

  /** Releases the piece, and returns what the client gets for it. */
  HttpContent apply(HttpContent piece) {
    held.append(piece.content().toString(ISO_8859_1));
    piece.release();
    if (held.length() > MAX_BYTES) {
      throw S3Error.unavailable("The store's response exceeds " + MAX_BYTES + " bytes");
    }
    if (piece instanceof LastHttpContent) {
      return new DefaultLastHttpContent(bytes(edit.apply(held.toString())));
    }
    if (!PROLOG.matcher(held).matches()) {
      return new DefaultHttpContent(Unpooled.EMPTY_BUFFER);
    }
    HttpContent passed = new DefaultHttpContent(bytes(held));
    held.setLength(0);
    return passed;
  }

  private static ByteBuf bytes(CharSequence text) {
    return Unpooled.copiedBuffer(text, ISO_8859_1);
  }
}
