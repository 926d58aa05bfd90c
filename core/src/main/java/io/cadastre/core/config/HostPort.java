package io.cadastre.core.config;

import com.google.common.net.HostAndPort;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;

/**
 * A host and a TCP port. The host is a name, an IPv4 address, or an IPv6 address without brackets.
 */
public record HostPort(String host, int port) {
  private static final String HTTP = "http://";
  private static final Pattern HOST = Pattern.compile("[\\w.:%-]+");

  public HostPort {
    if (!HOST.matcher(host).matches()) {
      throw new IllegalArgumentException("'" + host + "' is not a host name or address");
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
    String plain = withoutScheme(text);
    HostAndPort address;
    try {
      address = HostAndPort.fromString(plain);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(e.getMessage() + "; ports are from 1 to 65535", e);
    }
    if (address.hasPort()) {
      return new HostPort(address.getHost(), address.getPort());
    }
    throw new IllegalArgumentException(
        "'"
            + text
            + "' is not host:port; "
            + (address.getHost().contains(":")
                ? "an IPv6 address is written as [::1]:PORT"
                : "the port is missing (the default client port is 19871)"));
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
