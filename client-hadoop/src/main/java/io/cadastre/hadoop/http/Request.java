package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import java.util.Map;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpHeaders;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;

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

  /** Refuses a header value that would add another header, or that HttpCore would alter. */
  void checkHeaders() {
    headers.forEach((name, value) -> {
      if (value.chars().anyMatch(c -> c >= '\n' && c <= '\r')) {
        throw new IllegalArgumentException(
            "The value for the header " + name + " contains a line break");
      }
    });
  }

  ClassicHttpRequest messageFor(Address master) {
    // The constructors with fewer arguments would parse the target again.
    ClassicHttpRequest message =
        new BasicClassicHttpRequest(
            isChange() ? "POST" : "GET", null, null, master.prefix() + target);
    message.addHeader(HttpHeaders.HOST, master.authority());
    message.addHeader(HttpHeaders.USER_AGENT, USER_AGENT);
    headers.forEach(message::addHeader);
    if (isChange()) {
      message.addHeader(HttpHeaders.CONTENT_LENGTH, body.length);
      message.setEntity(new ByteArrayEntity(body, null));
    }
    return message;
  }
}
