package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * The HTTP port of one master. Requests normally use the {@link ConnectionPool}. They use {@link
 * JdkHttp} if a proxy or another JVM-wide HTTP setting applies, so that the JDK implements those.
 * Neither follows redirects. Thread-safe.
 */
final class Endpoint {
  private final Address master;
  private final SSLSocketFactory trust;

  /** Whether a reverse proxy has requested credentials, which the JVM's Authenticator may have. */
  private volatile boolean challenged;

  private Endpoint(Address master, SSLSocketFactory trust) {
    this.master = master;
    this.trust = trust;
  }

  /**
   * An endpoint for {@code http://host:port} or {@code https://host:port}.
   *
   * @param trust for HTTPS; null for the JVM's default
   */
  static Endpoint of(String url, SSLSocketFactory trust) {
    return new Endpoint(Address.parse(url), trust);
  }

  /** Sends a request, and returns when the response's headers have arrived. */
  Response send(Request request, int timeoutMillis) throws IOException {
    return send(request, timeoutMillis, timeoutMillis, () -> true);
  }

  /**
   * As above, but stops waiting for a master that no longer works.
   *
   * @param works called after each {@code silenceMillis} without a response, on any thread
   */
  Response send(Request request, int timeoutMillis, int silenceMillis, BooleanSupplier works)
      throws IOException {
    request.checkHeaders();
    boolean proxied = usesProxy(request);
    try {
      if (!proxied && !challenged && !JdkHttp.isCustomizedFor(master)) {
        Response response =
            ConnectionPool.of(master, tls()).send(request, timeoutMillis, silenceMillis, works);
        if (!isChallengeOfProxy(response)) {
          return response;
        }
        response.close();
        challenged = true;
      }
      return new JdkHttp(master, tls(), proxied).send(request, timeoutMillis, silenceMillis, works);
    } catch (IOException e) {
      throw new IOException(
          "No master answers at "
              + master.authority()
              + (proxied ? " through the JVM's proxy" : "")
              + " ("
              + Settings.MASTERS
              + " names their HTTP ports): "
              + e,
          e);
    }
  }

  private SSLSocketFactory tls() {
    if (!master.isEncrypted()) {
      return null;
    }
    return trust == null ? HttpsURLConnection.getDefaultSSLSocketFactory() : trust;
  }

  private boolean usesProxy(Request request) {
    ProxySelector selector = ProxySelector.getDefault();
    List<Proxy> proxies = selector == null ? null : selector.select(master.toUri());
    if (proxies == null || proxies.isEmpty() || proxies.get(0).type() == Proxy.Type.DIRECT) {
      return false;
    }
    // Such a token is allowed only because the master is on loopback. No proxy may read it.
    boolean unencryptedToken =
        !master.isEncrypted() && request.headers().containsKey("Authorization");
    return !unencryptedToken || proxies.stream().allMatch(Endpoint::isLocalTunnel);
  }

  /** As {@code ssh -D} opens it. */
  private static boolean isLocalTunnel(Proxy proxy) {
    return proxy.type() == Proxy.Type.SOCKS
        && Address.isLoopback(((InetSocketAddress) proxy.address()).getHostString());
  }

  /** A master's own challenge is always Bearer. */
  private static boolean isChallengeOfProxy(Response response) {
    if (response.status() != HttpURLConnection.HTTP_UNAUTHORIZED) {
      return false;
    }
    String challenge = response.header("WWW-Authenticate");
    return challenge != null && !challenge.startsWith("Bearer");
  }
}
