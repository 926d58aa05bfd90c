package io.cadastre.hadoop;

import java.net.URI;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The scheme, host and port of a master. {@link URI#getHost} is null for names that container
 * platforms assign, such as {@code stack_master}, so this class splits the authority itself.
 */
final class Address {
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:[^@]*@)?(?<host>[\\w.-]+|\\[.+]):(?<port>\\d{1,5})");
  private static final Pattern LOOPBACK =
      Pattern.compile("(?i)localhost|127(\\.\\d+){3}|(0*:)+0*1");
  private static final int MAX_PORT = 65_535;

  private final URI url;
  private final String host;
  private final int port;

  private Address(String scheme, String host, int port) {
    this.url = URI.create(scheme + "://" + host + ":" + port);
    this.host = host.replaceAll("^\\[|]$", "");
    this.port = port;
  }

  /**
   * Parses an HTTP or HTTPS URL, and ignores its user and path.
   *
   * @throws IllegalArgumentException if it has no valid scheme, host or port
   */
  static Address parse(String url) {
    URI uri = URI.create(url);
    String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
    Matcher authority = AUTHORITY.matcher(String.valueOf(uri.getRawAuthority()));
    int port = authority.matches() ? Integer.parseInt(authority.group("port")) : 0;
    if (!scheme.matches("https?") || port < 1 || port > MAX_PORT) {
      throw new IllegalArgumentException("Invalid scheme, host or port in " + url);
    }
    return new Address(scheme, authority.group("host"), port);
  }

  /** Whether a host is certainly this machine. Makes no DNS lookup. */
  static boolean isLoopback(String host) {
    return LOOPBACK.matcher(host).matches();
  }

  /** An IPv6 address has no brackets here. */
  String host() {
    return host;
  }

  int port() {
    return port;
  }

  boolean isEncrypted() {
    return url.getScheme().equals("https");
  }

  String authority() {
    return url.getRawAuthority();
  }

  /** {@code http://host:port} or {@code https://host:port}. */
  String url() {
    return url.toString();
  }

  URI toUri() {
    return url;
  }
}
