package io.cadastre.hadoop;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/** An HTTP request that can be sent to any master, any number of times. */
final class Request {
  private final String target;
  private final Map<String, String> headers;
  private final byte[] body;
  private boolean written;

  /**
   * @param target the route with its encoded query
   * @param headers may change between attempts
   * @param body of a POST; null for a GET
   */
  Request(String target, Map<String, String> headers, byte[] body) {
    this.target = target;
    this.headers = headers;
    this.body = body;
  }

  Map<String, String> headers() {
    return headers;
  }

  boolean isChange() {
    return body != null;
  }

  /** Whether any attempt has got as far as a connection, so that a master may have received it. */
  boolean wasWritten() {
    return written;
  }

  /** The bytes for a connection to the master at {@code authority}, to be sent in one write. */
  byte[] encodeFor(Connection connection, String authority) {
    StringBuilder head = new StringBuilder(512).append(body == null ? "GET " : "POST ");
    head.append(connection.endsAtProxy() ? "http://" + authority : "").append(target);
    head.append(" HTTP/1.1\r\nHost: ").append(authority).append("\r\n");
    for (Map.Entry<String, String> header : headers.entrySet()) {
      String value = header.getValue();
      if (value.indexOf('\n') >= 0 || value.indexOf('\r') >= 0) {
        throw new IllegalArgumentException(
            "The value for the header " + header.getKey() + " contains a line break");
      }
      head.append(header.getKey()).append(": ").append(value).append("\r\n");
    }
    if (body != null) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    byte[] bytes = head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
    written = true;
    if (body == null) {
      return bytes;
    }
    byte[] whole = Arrays.copyOf(bytes, bytes.length + body.length);
    System.arraycopy(body, 0, whole, bytes.length, body.length);
    return whole;
  }
}
