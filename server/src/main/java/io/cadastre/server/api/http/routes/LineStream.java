package io.cadastre.server.api.http.routes;

import io.cadastre.core.block.FrameWriter;
import io.cadastre.core.block.Frames;
import io.cadastre.core.json.EntryFields;
import io.cadastre.core.json.Json;
import io.cadastre.server.api.http.request.HttpStatus;
import io.cadastre.server.api.http.transport.Exchange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * A response of JSON lines or of frames, with the status 200. Lines are compressed if the client
 * accepts gzip. It begins with the first {@link #flush} or with {@link #end}. Used by one thread at
 * a time, and not on an event loop, because it compresses.
 */
final class LineStream implements AutoCloseable {
  /** On a local network, compressing a smaller response takes longer than sending it. */
  private static final int MIN_COMPRESSED_BYTES = 64 << 10;

  private static final int GZIP_BUFFER_BYTES = 16 << 10;
  private static final Pattern CODING =
      Pattern.compile(
          "\\s*(gzip|x-gzip|\\*)\\s*(?:;\\s*q=([01](?:\\.[0-9]{0,3})?)\\s*)?",
          Pattern.CASE_INSENSITIVE);

  private final Exchange exchange;
  private final Buffer lines = new Buffer();
  private final Buffer compressed = new Buffer();
  private Gzip gzip;

  /** Null for a response of lines. */
  private FrameWriter frames;

  LineStream(Exchange exchange) {
    this.exchange = exchange;
  }

  /**
   * Makes this a response of frames. They are never compressed, which would cost ten times more.
   */
  FrameWriter useFrames(EntryFields fields) {
    frames = FrameWriter.ofFields(lines, fields);
    return frames;
  }

  /** Whether this value of Accept-Encoding, or null, allows gzip (RFC 9110, section 12.5.3). */
  static boolean acceptsGzip(String header) {
    boolean byWildcard = false;
    for (String element : header == null ? new String[0] : header.split(",")) {
      Matcher coding = CODING.matcher(element);
      if (coding.matches()) {
        boolean accepted = coding.group(2) == null || Double.parseDouble(coding.group(2)) > 0;
        if (!coding.group(1).equals("*")) {
          return accepted;
        }
        byWildcard = accepted;
      }
    }
    return byWildcard;
  }

  /** Takes whole lines. */
  ByteArrayOutputStream lines() {
    return lines;
  }

  void add(Json line) {
    if (frames == null) {
      lines.writeBytes(line.toLine());
    } else {
      frames.writeLast(line);
    }
  }

  /** Sends the lines so far. Add no more until the future completes; see {@link Exchange#write}. */
  CompletableFuture<Void> flush() {
    begin();
    return exchange.write(encoded(false));
  }

  /**
   * Sends the rest, and closes this stream.
   *
   * @param complete false if the lines are only the start of the response, which suffices for HEAD
   */
  void end(boolean complete) {
    if (complete && !exchange.hasBegun()) {
      describe(lines.size() >= MIN_COMPRESSED_BYTES);
      exchange.respond(HttpStatus.OK, encoded(true));
    } else {
      begin();
      exchange.end(encoded(true));
    }
    close();
  }

  private void begin() {
    if (!exchange.hasBegun()) {
      describe(true);
      exchange.begin(HttpStatus.OK);
    }
  }

  private void describe(boolean large) {
    exchange.setHeader("Content-Type", frames == null ? "application/x-ndjson" : Frames.MEDIA_TYPE);
    if (large && frames == null && acceptsGzip(exchange.request().header("Accept-Encoding"))) {
      exchange.setHeader("Content-Encoding", "gzip");
      try {
        gzip = new Gzip(compressed);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private ByteBuffer encoded(boolean last) {
    if (gzip == null) {
      return lines.take();
    }
    try {
      ByteBuffer plain = lines.take();
      gzip.write(plain.array(), 0, plain.limit());
      if (last) {
        gzip.finish();
      } else {
        gzip.flush();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.take();
  }

  /** Frees the compressor's native memory, and sends nothing. */
  @Override
  public void close() {
    if (gzip != null) {
      gzip.free();
    }
  }

  private static final class Buffer extends ByteArrayOutputStream {
    /** Gives up its array, which no memory limit would count while the client does not read. */
    synchronized ByteBuffer take() {
      ByteBuffer content = ByteBuffer.wrap(buf, 0, count);
      buf = new byte[0];
      reset();
      return content;
    }
  }

  private static final class Gzip extends GZIPOutputStream {
    Gzip(OutputStream out) throws IOException {
      super(out, GZIP_BUFFER_BYTES, true);
      def.setLevel(Deflater.BEST_SPEED);
    }

    void free() {
      def.end();
    }
  }
}
