package io.cadastre.server.api.http.transport;

/** Headers that many responses share, checked and joined once. Immutable. */
public final class FixedHeaders {
  private final String lines;

  public FixedHeaders() {
    this("");
  }

  private FixedHeaders(String lines) {
    this.lines = lines;
  }

  public FixedHeaders with(String name, String value) {
    ResponseHead.check(name, value);
    return new FixedHeaders(lines + name + ": " + value + "\r\n");
  }

  String lines() {
    return lines;
  }
}
