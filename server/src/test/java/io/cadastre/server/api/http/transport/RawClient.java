package io.cadastre.server.api.http.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Map;
import java.util.TreeMap;

/** One connection that sends exactly the given bytes, and reads only when a test tells it to. */
public final class RawClient implements AutoCloseable {
  private final Socket socket = new Socket();
  private final InputStream in;

  /** The status line and the headers of a response. */
  public record Head(int status, Map<String, String> headers) {}

  public RawClient(InetSocketAddress address) throws IOException {
    // Small, so that a client that does not read soon stalls the server.
    socket.setReceiveBufferSize(64 << 10);
    socket.setSoTimeout(120_000);
    socket.connect(address);
    in = new BufferedInputStream(socket.getInputStream(), 512);
  }

  public RawClient send(String bytes) throws IOException {
    socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
    return this;
  }

  public RawClient get(String target) throws IOException {
    return send("GET " + target + " HTTP/1.1\r\nHost: localhost\r\nCadastre-User: admin\r\n\r\n");
  }

  public void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  public Head head() throws IOException {
    int status = Integer.parseInt(line().split(" ")[1]);
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (String line = line(); !line.isEmpty(); line = line()) {
      String[] header = line.split(": ", 2);
      headers.put(header[0], header[1]);
    }
    return new Head(status, headers);
  }

  /** Reads a whole response, and returns its body. */
  public String response() throws IOException {
    return body(head());
  }

  /**
   * @throws EOFException if a chunked body is cut off
   */
  public String body(Head head) throws IOException {
    String length = head.headers().get("Content-Length");
    if (length != null) {
      return new String(in.readNBytes(Integer.parseInt(length)), ISO_8859_1);
    }
    if (!head.headers().containsKey("Transfer-Encoding")) {
      return new String(in.readAllBytes(), ISO_8859_1);
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    int size;
    do {
      size = Integer.parseInt(line(), 16);
      body.writeBytes(in.readNBytes(size));
      line();
    } while (size > 0);
    return body.toString(ISO_8859_1);
  }

  /**
   * @throws EOFException if the connection ends before that many bytes
   */
  public void skip(int bytes) throws IOException {
    if (in.readNBytes(bytes).length < bytes) {
      throw new EOFException();
    }
  }

  public String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException();
      }
      line.append((char) c);
    }
    return line.toString().strip();
  }

  /** Waits for the next byte; true if the server closes the connection instead. */
  public boolean isDisconnected() throws IOException {
    try {
      return in.read() < 0;
    } catch (SocketException reset) {
      return true;
    }
  }

  /** Disconnects with a reset, as the kernel does for a client that dies with unread input. */
  public void reset() throws IOException {
    socket.setSoLinger(true, 0);
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
