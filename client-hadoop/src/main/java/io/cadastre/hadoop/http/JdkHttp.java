package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import io.cadastre.hadoop.config.Settings;
import java.io.IOException;
import java.io.OutputStream;
import java.net.CookieHandler;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URL;
import java.net.URLEncoder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.function.BooleanSupplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * Sends requests with HttpURLConnection, which applies the JVM's proxies, Authenticator, cookies
 * and TLS settings. It runs on the caller's thread, where the caller's Kerberos credentials are.
 *
 * <p>A request with a token passes through an HTTP proxy only inside TLS.
 */
final class JdkHttp {
  private final Address master;
  private final SSLSocketFactory tls;
  private final boolean proxied;

  /**
   * @param tls null for plain HTTP
   * @param proxied false to bypass the JVM's proxies
   */
  JdkHttp(Address master, SSLSocketFactory tls, boolean proxied) {
    this.master = master;
    this.tls = tls;
    this.proxied = proxied;
  }

  /**
   * Whether the JVM has a setting, other than a proxy, that {@link ConnectionPool} would ignore.
   */
  static boolean isCustomizedFor(Address master) {
    return CookieHandler.getDefault() != null
        || "false".equalsIgnoreCase(System.getProperty("http.keepAlive"))
        || (master.isEncrypted()
            && (Settings.hasCustomVerifier()
                || System.getProperty("https.protocols") != null
                || System.getProperty("https.cipherSuites") != null));
  }

  /** Implements {@link Endpoint#send}. */
  Response send(Request request, int timeoutMillis, int silenceMillis, BooleanSupplier works)
      throws IOException {
    HttpURLConnection connection = prepare(request, timeoutMillis);
    Watchdog watchdog = new Watchdog(connection::disconnect);
    if (silenceMillis < timeoutMillis) {
      watchdog.start(silenceMillis, works);
    }
    try {
      connection.connect();
      request.markWritten();
      if (request.isChange()) {
        try (OutputStream out = connection.getOutputStream()) {
          out.write(request.body());
        }
      }
      return new JdkResponse(connection);
    } catch (IOException | RuntimeException e) {
      if (watchdog.hasAborted()) {
        throw (IOException) HealthCheck.failure().initCause(e);
      }
      connection.disconnect();
      throw e;
    } finally {
      watchdog.stop();
    }
  }

  private HttpURLConnection prepare(Request request, int timeoutMillis) throws IOException {
    URL url = new URL(master.url() + request.target());
    HttpURLConnection connection =
        (HttpURLConnection) (proxied ? url.openConnection() : url.openConnection(Proxy.NO_PROXY));
    if (tls != null) {
      ((HttpsURLConnection) connection).setSSLSocketFactory(tls);
    }
    connection.setConnectTimeout(Connection.CONNECT_MILLIS);
    connection.setReadTimeout(timeoutMillis);
    connection.setInstanceFollowRedirects(false);
    connection.setUseCaches(false);
    connection.setDoOutput(request.isChange());
    for (Map.Entry<String, String> header : request.headers().entrySet()) {
      connection.setRequestProperty(
          header.getKey(), encode(header.getValue(), Charset.defaultCharset()));
    }
    return connection;
  }

  /**
   * A header value that survives the JVM's charset, in which HttpURLConnection writes headers. All
   * masters read UTF-8, so the notation of RFC 8187 is only for a charset that lacks those bytes.
   */
  static String encode(String value, Charset charset) throws IOException {
    byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
    String sameBytes = new String(utf8, charset);
    return Arrays.equals(sameBytes.getBytes(charset), utf8)
        ? sameBytes
        : "UTF-8''" + URLEncoder.encode(value, "UTF-8").replace("+", "%20");
  }
}
