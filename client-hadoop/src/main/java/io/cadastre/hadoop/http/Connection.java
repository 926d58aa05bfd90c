package io.cadastre.hadoop.http;

import io.cadastre.hadoop.config.Address;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** A direct TCP connection to a master, with TLS if its URL says so. For one thread at a time. */
final class Connection {
  static final int CONNECT_MILLIS = 5_000;

  /** Longer than a connect: many threads of a cold JVM may start their handshakes together. */
  private static final int HANDSHAKE_MILLIS = 15_000;

  private static final int BUFFER_BYTES = 16 << 10;
  private static final int MAX_LINE_CHARACTERS = 64 << 10;

  private final Socket tcp;
  private final InputStream in;
  private final OutputStream out;

  /** When it was last returned to its {@link ConnectionPool}, which guards this field. */
  long idleSinceNanos;

  private Connection(Socket tcp, Socket top) throws IOException {
    this.tcp = tcp;
    this.in = new BufferedInputStream(top.getInputStream(), BUFFER_BYTES);
    this.out = top.getOutputStream();
  }

  /**
   * Connects to a master.
   *
   * @param tls null for plain HTTP
   */
  static Connection open(Address master, SSLSocketFactory tls, int timeoutMillis)
      throws IOException {
    Socket tcp = new Socket(Proxy.NO_PROXY);
    try {
      tcp.connect(new InetSocketAddress(master.host(), master.port()), CONNECT_MILLIS);
      tcp.setTcpNoDelay(true);
      tcp.setSoTimeout(Math.min(timeoutMillis, HANDSHAKE_MILLIS));
      Socket top = tls == null ? tcp : handshake(tls, tcp, master.host(), master.port());
      return new Connection(tcp, top);
    } catch (IOException | RuntimeException e) {
      tcp.close();
      throw e;
    }
  }

  private static Socket handshake(SSLSocketFactory tls, Socket tcp, String host, int port)
      throws IOException {
    SSLSocket socket = (SSLSocket) tls.createSocket(tcp, host, port, true);
    SSLParameters parameters = socket.getSSLParameters();
    // Without this, a certificate of the CA for any other host would be accepted.
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  void write(byte[] request) throws IOException {
    out.write(request);
    out.flush();
  }

  /**
   * Waits for the first byte of a response, and leaves it unread.
   *
   * @return the byte; -1 if none has arrived in time
   * @throws EOFException if the other side has closed the connection
   */
  int peek(int millis) throws IOException {
    setTimeout(millis);
    in.mark(1);
    int first;
    try {
      first = in.read();
    } catch (SocketTimeoutException e) {
      return -1;
    }
    if (first < 0) {
      throw new EOFException("the connection was closed without a response");
    }
    in.reset();
    return first;
  }

  /** Limits the wait of each later read. */
  void setTimeout(int millis) throws IOException {
    tcp.setSoTimeout(millis);
  }

  int read(byte[] buffer, int offset, int length) throws IOException {
    return in.read(buffer, offset, length);
  }

  /** A line of the protocol, without its line break. */
  String readLine() throws IOException {
    StringBuilder line = new StringBuilder(64);
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw Response.truncated();
      } else if (line.length() == MAX_LINE_CHARACTERS) {
        throw Response.notHttp();
      } else if (next != '\r') {
        line.append((char) next);
      }
    }
    return line.toString();
  }

  /** Skips TLS's closing alert, which can block on a master that has stopped reading. */
  void close() {
    try {
      tcp.close();
    } catch (IOException e) {
      // Nothing more is expected from it.
    }
  }
}
