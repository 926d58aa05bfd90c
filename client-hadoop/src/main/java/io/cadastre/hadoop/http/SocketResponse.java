package io.cadastre.hadoop.http;

import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Parses an HTTP/1.1 response (RFC 9112) from a {@link Connection}. */
final class SocketResponse extends Response {
  private static final int MAX_HEADERS = 200;
  private static final long UNTIL_CLOSED = Long.MAX_VALUE;

  private final Consumer<Connection> reuse;
  private final Map<String, String> headers = new HashMap<>();
  private final int status;
  private final boolean chunked;
  private final boolean delimited;
  private final boolean reusable;

  /** Null after the end of the body, and after {@link #close}. */
  private Connection connection;

  /** The unread bytes of the body, or of its current chunk. */
  private long remaining;

  private boolean inChunk;
  private boolean complete;

  /**
   * Reads the status line and the headers.
   *
   * @param reuse takes the connection after the body, if it can carry another request
   */
  SocketResponse(Connection connection, Consumer<Connection> reuse) throws IOException {
    this.connection = connection;
    this.reuse = reuse;
    String line;
    do {
      line = readHead();
    } while (line.charAt(9) == '1'); // An interim response of a proxy.
    status = (int) number(line.substring(9, 12), 10);
    chunked = "chunked".equalsIgnoreCase(header("Transfer-Encoding"));
    String length = status == 204 || status == 304 ? "0" : header("Content-Length");
    delimited = chunked || length != null;
    remaining = chunked ? 0 : delimited ? number(length, 10) : UNTIL_CLOSED;
    String options = headers.getOrDefault("connection", "").toLowerCase(Locale.ROOT);
    reusable = delimited && line.startsWith("HTTP/1.1") && !options.contains("close");
  }

  /** Returns the status line. */
  private String readHead() throws IOException {
    String first = connection.readLine();
    if (!first.startsWith("HTTP/1.") || first.length() < "HTTP/1.1 200".length()) {
      throw notHttp();
    }
    headers.clear();
    for (String line = connection.readLine(); !line.isEmpty(); line = connection.readLine()) {
      int colon = line.indexOf(':');
      if (colon < 0 || headers.size() == MAX_HEADERS) {
        throw notHttp();
      }
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).trim());
    }
    return first;
  }

  private static long number(String text, int radix) throws IOException {
    try {
      long number = Long.parseLong(text, radix);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException e) {
      // Reported below.
    }
    throw notHttp();
  }

  @Override
  int status() {
    return status;
  }

  @Override
  public String header(String name) {
    return headers.get(name.toLowerCase(Locale.ROOT));
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (complete) {
      return -1;
    } else if (connection == null) {
      throw new IOException("the response is closed");
    } else if (remaining == 0 && !(chunked && nextChunk())) {
      return end();
    }
    int read = connection.read(buffer, offset, (int) Math.min(length, remaining));
    if (read >= 0) {
      remaining -= read;
      return read;
    } else if (delimited) {
      throw truncated();
    }
    return end();
  }

  /** Returns false after the last chunk. */
  private boolean nextChunk() throws IOException {
    if (inChunk && !connection.readLine().isEmpty()) {
      throw notHttp();
    }
    inChunk = true;
    remaining = number(connection.readLine().split(";", -1)[0].trim(), 16);
    while (remaining == 0 && !connection.readLine().isEmpty()) {
      // Trailers mean nothing to this client.
    }
    return remaining > 0;
  }

  private int end() {
    complete = true;
    if (reusable) {
      reuse.accept(connection);
      connection = null;
    }
    close();
    return -1;
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
