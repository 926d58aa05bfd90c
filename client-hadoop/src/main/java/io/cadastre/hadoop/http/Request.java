package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/** An HTTP request that can be sent to any master, any number of times. */
final class Request {
  /** As HttpURLConnection sends it. Some firewalls refuse a request without one. */
  private static final String USER_AGENT =
      (System.getProperty("http.agent", "") + " Java/" + System.getProperty("java.version")).trim();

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

  String target() {
    return target;
  }

  /** Null for a GET. */
  byte[] body() {
    return body;
  }

  boolean isChange() {
    return body != null;
  }

  /** Whether any attempt has got as far as a connection, so that a master may have received it. */
  boolean wasWritten() {
    return written;
  }

  void markWritten() {
    written = true;
  }

  /** Refuses a header value that would add another header. */
  void checkHeaders() {
    headers.forEach((name, value) -> {
      if (value.indexOf('\n') >= 0 || value.indexOf('\r') >= 0) {
        throw new IllegalArgumentException(
            "The value for the header " + name + " contains a line break");
      }
    });
  }

  /** The bytes for a connection to this master, to be sent in one write. */
  byte[] encodeFor(Address master) {
    StringBuilder head = new StringBuilder(512).append(body == null ? "GET " : "POST ");
    head.append(master.prefix())
        .append(target)
        .append(" HTTP/1.1\r\nHost: ")
        .append(master.authority());
    head.append("\r\nUser-Agent: ").append(USER_AGENT).append("\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    if (body != null) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    byte[] bytes = head.append("\r\n").toString().getBytes(StandardCharsets.UTF_8);
    if (body == null) {
      return bytes;
    }
    byte[] whole = Arrays.copyOf(bytes, bytes.length + body.length);
    System.arraycopy(body, 0, whole, bytes.length, body.length);
    return whole;
  }
}
