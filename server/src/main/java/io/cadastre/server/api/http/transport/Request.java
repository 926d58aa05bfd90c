package io.cadastre.server.api.http.transport;

import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.net.URI;
import java.util.Optional;

/** A request that has arrived. Each byte of its query and its headers is one character. */
public final class Request {
  /** Stands for a request that could not be read. */
  static final Request UNREADABLE = new Request();

  private final String method;
  private final String path;
  private final String query;
  private final HttpHeaders headers;
  private final byte[] body;
  private final boolean http10;
  private final boolean keepAlive;

  private Request() {
    method = "";
    path = "";
    query = "";
    headers = EmptyHttpHeaders.INSTANCE;
    body = null;
    http10 = false;
    keepAlive = false;
  }

  /**
   * @param body null if it is too large; the rest of it is then still on the connection
   * @throws IllegalArgumentException if the target is not a URI
   */
  Request(HttpRequest head, byte[] body) {
    String target = head.uri();
    int fragment = target.indexOf('#');
    int end = fragment < 0 ? target.length() : fragment;
    int mark = target.indexOf('?');
    boolean hasQuery = mark >= 0 && mark < end;
    this.method = head.method().name();
    this.path = decodedPath(target.substring(0, hasQuery ? mark : end));
    this.query = hasQuery ? target.substring(mark + 1, end) : "";
    this.headers = head.headers();
    this.body = body;
    this.http10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
    this.keepAlive = body != null && HttpUtil.isKeepAlive(head);
  }

  private static String decodedPath(String raw) {
    if (raw.startsWith("/") && !raw.startsWith("//") && raw.indexOf('%') < 0) {
      return raw;
    }
    String decoded = URI.create(raw).getPath();
    return decoded == null ? "" : decoded;
  }

  public String method() {
    return method;
  }

  public boolean isHead() {
    return method.equals("HEAD");
  }

  /** Percent-decoded, and without the scheme and host of an absolute target. */
  public String path() {
    return path;
  }

  /** As it was sent; empty if there is none. */
  public String query() {
    return query;
  }

  /** The first header of this name, in any case; null if there is none. */
  public String header(String name) {
    return headers.get(name);
  }

  /** Empty if it exceeds {@link Limits#MAX_BODY_BYTES}. */
  public Optional<byte[]> body() {
    return Optional.ofNullable(body);
  }

  boolean isHttp10() {
    return http10;
  }

  boolean keepAlive() {
    return keepAlive;
  }
}
