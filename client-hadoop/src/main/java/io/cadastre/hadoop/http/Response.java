package io.cadastre.hadoop.http;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;

/**
 * An HTTP response, as the stream of its body. Reading the body to its end frees the connection for
 * the next request; closing it earlier may close the connection. For one thread.
 */
public abstract class Response extends InputStream {
  static final int OK = 200;
  static final int FIRST_SERVER_ERROR = 500;

  static IOException notHttp() {
    return new ProtocolException("the server at that address does not speak HTTP");
  }

  static IOException truncated() {
    return new EOFException("the connection was closed in the middle of a response");
  }

  abstract int status();

  /** Null if the response has no such header. */
  public abstract String header(String name);

  /** Reads the whole body. */
  public String text() throws IOException {
    try {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream(1024);
      byte[] buffer = new byte[1024];
      for (int read = read(buffer); read >= 0; read = read(buffer)) {
        bytes.write(buffer, 0, read);
      }
      return bytes.toString("UTF-8");
    } finally {
      close();
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public abstract int read(byte[] buffer, int offset, int length) throws IOException;

  @Override
  public abstract void close();
}
