package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpClientConnection;
import org.apache.hc.core5.http.message.MessageSupport;
import org.apache.hc.core5.util.Timeout;

/** HttpCore's HTTP/1.1 on a direct connection to a master. For one thread at a time. */
final class Connection extends DefaultBHttpClientConnection {
  static final int CONNECT_MILLIS = 5_000;

  /** Longer than a connect: many threads of a cold JVM may start their handshakes together. */
  private static final int HANDSHAKE_MILLIS = 15_000;

  private static final Http1Config LIMITS =
      Http1Config.custom()
          .setBufferSize(16 << 10)
          .setMaxLineLength(64 << 10)
          .setMaxHeaderCount(200)
          .build();

  private final Socket tcp = new Socket(Proxy.NO_PROXY);

  /** When it was last returned to its {@link ConnectionPool}, which guards this field. */
  long idleSinceNanos;

  /**
   * Connects to a master.
   *
   * @param tls null for plain HTTP
   */
  Connection(Address master, SSLSocketFactory tls, int timeoutMillis) throws IOException {
    // Masters read headers as UTF-8.
    super(
        LIMITS,
        null,
        StandardCharsets.UTF_8.newEncoder().onMalformedInput(CodingErrorAction.REPLACE));
    try {
      tcp.connect(new InetSocketAddress(master.host(), master.port()), CONNECT_MILLIS);
      tcp.setTcpNoDelay(true);
      tcp.setSoTimeout(Math.min(timeoutMillis, HANDSHAKE_MILLIS));
      bind(tls == null ? tcp : handshake(tls, master));
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private Socket handshake(SSLSocketFactory tls, Address master) throws IOException {
    SSLSocket socket = (SSLSocket) tls.createSocket(tcp, master.host(), master.port(), true);
    SSLParameters parameters = socket.getSSLParameters();
    // Without this, a certificate of the CA for any other host would be accepted.
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  /** Implements {@link Endpoint#send}. After an exception, the connection is closed. */
  ClassicHttpResponse exchange(
      ClassicHttpRequest request, int timeoutMillis, int silenceMillis, BooleanSupplier works)
      throws IOException {
    try {
      tcp.setSoTimeout(timeoutMillis);
      sendRequestHeader(request);
      sendRequestEntity(request);
      flush();
      awaitResponse(timeoutMillis, silenceMillis, works);
      ClassicHttpResponse response;
      do {
        response = receiveResponseHeader();
      } while (response.getCode() < HttpStatus.SC_OK); // An interim response of a proxy.
      if (MessageSupport.canResponseHaveBody(request.getMethod(), response)) {
        receiveResponseEntity(response);
      }
      return response;
    } catch (HttpException e) {
      close();
      throw (IOException) Response.notHttp().initCause(e);
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void awaitResponse(int timeoutMillis, int silenceMillis, BooleanSupplier works)
      throws IOException {
    long start = System.nanoTime();
    boolean silent = isSilentFor(Math.min(silenceMillis, timeoutMillis));
    while (silent) {
      long left = timeoutMillis - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
      if (left <= 0) {
        throw new SocketTimeoutException("no response within " + timeoutMillis + " ms");
      }
      boolean wait = works.getAsBoolean();
      // The response may have arrived during the check.
      silent = isSilentFor(wait ? Math.min(silenceMillis, left) : 1);
      if (silent && !wait) {
        throw HealthCheck.failure();
      }
    }
  }

  /** Unlike {@link #isDataAvailable}, does not take a closed connection for a silent one. */
  private boolean isSilentFor(long millis) throws IOException {
    try {
      awaitInput(Timeout.ofMilliseconds(millis));
      return false;
    } catch (SocketTimeoutException e) {
      return true;
    }
  }

  /** Skips TLS's closing alert, which can block on a master that has stopped reading. */
  @Override
  public void close() {
    try {
      tcp.close();
    } catch (IOException e) {
      // Nothing more is expected from it.
    }
  }
}
