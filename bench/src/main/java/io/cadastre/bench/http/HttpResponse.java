package io.cadastre.bench.http;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;

/**
 * A complete HTTP/1.1 response.
 *
 * @param body one character for each byte
 * @param closes whether the server closes the connection after it
 */
record HttpResponse(int status, String body, boolean closes) {
  private static final String LINE_END = "\r\n";
  private static final String HEAD_END = "\r\n\r\n";
  private static final String CONTENT_LENGTH = "\r\ncontent-length:";
  private static final int STATUS_START = "HTTP/1.1 ".length();

  /**
   * Parses the bytes that have arrived so far.
   *
   * @return empty if more bytes are needed
   * @throws IllegalArgumentException if they are not a response with a length or chunks
   */
  static Optional<HttpResponse> parse(byte[] bytes, int length) {
    String text = new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    int headEnd = text.indexOf(HEAD_END);
    if (headEnd < 0) {
      return Optional.empty();
    }
    String head = text.substring(0, headEnd + LINE_END.length()).toLowerCase(Locale.ROOT);
    int status = Integer.parseInt(head, STATUS_START, STATUS_START + 3, 10);
    int bodyStart = headEnd + HEAD_END.length();
    Optional<String> body =
        head.contains("\r\ntransfer-encoding: chunked")
            ? joinChunks(text, bodyStart)
            : cut(text, bodyStart, contentLength(head));
    return body.map(all -> new HttpResponse(status, all, head.contains("\r\nconnection: close")));
  }

  private static int contentLength(String head) {
    int header = head.indexOf(CONTENT_LENGTH);
    if (header < 0) {
      throw new IllegalArgumentException("The response has neither a length nor chunks: " + head);
    }
    int start = header + CONTENT_LENGTH.length();
    return Integer.parseInt(head.substring(start, head.indexOf(LINE_END, start)).trim());
  }

  private static Optional<String> cut(String text, int start, int length) {
    return text.length() < start + length
        ? Optional.empty()
        : Optional.of(text.substring(start, start + length));
  }

  private static Optional<String> joinChunks(String text, int first) {
    StringBuilder body = new StringBuilder(text.length());
    for (int start = first; ; ) {
      int sizeEnd = text.indexOf(LINE_END, start);
      if (sizeEnd < 0) {
        return Optional.empty();
      }
      int size = Integer.parseInt(text, start, sizeEnd, 16);
      int data = sizeEnd + LINE_END.length();
      start = data + size + LINE_END.length();
      if (start > text.length()) {
        return Optional.empty();
      }
      if (size == 0) {
        return Optional.of(body.toString());
      }
      body.append(text.substring(data, data + size));
    }
  }
}
