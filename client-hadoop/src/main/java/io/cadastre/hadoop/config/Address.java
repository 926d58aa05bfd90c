package io.cadastre.hadoop.config;

import java.net.URI;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The scheme, host and port of a master, and the path at which a reverse proxy serves it. {@link
 * URI#getHost} is null for names that container platforms assign, such as {@code stack_master}, so
 * this class splits the authority itself.
 */
public final class Address {
  private static final Pattern AUTHORITY =
      Pattern.compile("(?<host>[\\w.-]+|\\[.+])(?::(?<port>\\d{1,5}))?");
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.\\d+){3}|(0*:)+0*1");
  private static final int MAX_PORT = 65_535;
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  private final URI url;
  private final String host;
  private final int port;
  private final String prefix;

  private Address(String scheme, String host, int port, String prefix) {
    this.url = URI.create(scheme + "://" + host + ":" + port + prefix);
    this.prefix = prefix;
    this.host = host.replaceAll("^\\[|]$", "");
    this.port = port;
  }

  /**
   * Parses an HTTP or HTTPS URL.
   *
   * @throws IllegalArgumentException if it has no valid scheme, host or port, or if it has a user,
   *     a query or a fragment, which no request would use
   */
  public static Address parse(String url) {
    URI uri = URI.create(url);
    String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
    Matcher authority =
        AUTHORITY.matcher(uri.getRawAuthority() == null ? "" : uri.getRawAuthority());
    int port = 0;
    if (authority.matches()) {
      String written = authority.group("port");
      port =
          written != null
              ? Integer.parseInt(written)
              : scheme.equals("https") ? HTTPS_PORT : HTTP_PORT;
    }
    boolean unused = uri.getRawQuery() != null || uri.getRawFragment() != null;
    if (!scheme.matches("https?") || port < 1 || port > MAX_PORT || unused) {
      throw new IllegalArgumentException(
          "Expected http://host:port or http://host:port/path, got " + url);
    }
    String path = URI.create(uri.toASCIIString()).getRawPath();
    return new Address(scheme, authority.group("host"), port, path.replaceAll("/+$", ""));
  }

  /** Whether a host is certainly this machine. Makes no DNS lookup. */
  public static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  /** An IPv6 address has no brackets here. */
  public String host() {
    return host;
  }

  public int port() {
    return port;
  }

  public boolean isEncrypted() {
    return url.getScheme().equals("https");
  }

  public String authority() {
    return url.getRawAuthority();
  }

  /** What precedes each route: empty, or a path without a final slash. */
  public String prefix() {
    return prefix;
  }

  /** {@code http://host:port} or {@code https://host:port}, followed by the prefix. */
  public String url() {
    return url.toString();
  }

  public URI toUri() {
    return url;
  }
}
