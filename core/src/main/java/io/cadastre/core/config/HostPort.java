package io.cadastre.core.config;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * A host and a TCP port. The host is a name, an IPv4 address, or an IPv6 address without brackets.
 */
public record HostPort(String host, int port) {
  private static final String HTTP = "http://";

  public HostPort {
    if (host.isEmpty()) {
      throw new IllegalArgumentException("the host is empty");
    }
    for (int i = 0; i < host.length(); i++) {
      char c = host.charAt(i);
      boolean allowed =
          (c >= '0' && c <= '9')
              || (c >= 'a' && c <= 'z')
              || (c >= 'A' && c <= 'Z')
              || ".-_:%".indexOf(c) >= 0;
      if (!allowed) {
        throw new IllegalArgumentException("'" + host + "' is not a host name or address");
      }
    }
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("port " + port + " is not between 1 and 65535");
    }
  }

  /**
   * Parses {@code host:port} or {@code [ipv6]:port}; {@code http://} before it is left out.
   *
   * @throws IllegalArgumentException saying what is wrong
   */
  public static HostPort parse(String text) {
    String address = withoutScheme(text);
    int end = hostEnd(address);
    if (end < 0 || end == address.length()) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not host:port; the port is missing (the default client port is 19871)");
    }
    if (end == address.length() - 1 || address.charAt(end) != ':') {
      throw new IllegalArgumentException("'" + text + "' is not host:port");
    }
    if (address.indexOf(':') != address.lastIndexOf(':') && !address.startsWith("[")) {
      throw new IllegalArgumentException(
          "'" + text + "' has several colons; an IPv6 address is written as [::1]:PORT");
    }
    return new HostPort(
        unbracketed(address.substring(0, end)), parsePort(address.substring(end + 1)));
  }

  /** An address copied from a browser. Its protocol is another one, but which host is clear. */
  private static String withoutScheme(String text) {
    if (!text.regionMatches(true, 0, HTTP, 0, HTTP.length())) {
      int colon = text.indexOf("://");
      if (colon >= 0) {
        throw new IllegalArgumentException("remove " + text.substring(0, colon + 3));
      }
      return text;
    }
    String address = text.substring(HTTP.length());
    return address.endsWith("/") ? address.substring(0, address.length() - 1) : address;
  }

  /** The index after the host: after the bracket, or of the first colon; -1 if there is none. */
  static int hostEnd(String text) {
    return text.startsWith("[") ? text.indexOf(']') + 1 : text.indexOf(':');
  }

  static String unbracketed(String host) {
    return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
  }

  static int parsePort(String text) {
    if (text.isEmpty() || text.length() > 5 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
      throw new IllegalArgumentException("'" + text + "' is not a port between 1 and 65535");
    }
    return Integer.parseInt(text);
  }

  /**
   * Whether {@link URI}, on which gRPC and Ratis rely, accepts the host. It refuses some names that
   * container platforms assign, such as {@code stack_master} and {@code master.1.8kq3z}.
   */
  public boolean hasStandardHost() {
    try {
      return new URI("//" + this).getHost() != null;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** {@code host:port}, an IPv6 address in brackets; {@link #parse} reads it back. */
  @Override
  public String toString() {
    return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
  }
}
