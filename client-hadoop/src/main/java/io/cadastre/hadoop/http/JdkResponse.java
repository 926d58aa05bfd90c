package io.cadastre.hadoop.http;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;

/** The response to a request of {@link JdkHttp}. */
final class JdkResponse extends Response {
  private final HttpURLConnection connection;
  private final int status;
  private final InputStream body;

  /** Negative without Content-Length. The JDK does not report a body that is shorter. */
  private long remaining;

  /** Waits for the headers. */
  JdkResponse(HttpURLConnection connection) throws IOException {
    this.connection = connection;
    status = connection.getResponseCode();
    if (status < 0) {
      throw notHttp();
    }
    InputStream stream =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream();
    body = stream == null ? new ByteArrayInputStream(new byte[0]) : stream;
    remaining = stream == null ? 0 : connection.getContentLengthLong();
  }

  @Override
  int status() {
    return status;
  }

  @Override
  public String header(String name) {
    return connection.getHeaderField(name);
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    int read = body.read(buffer, offset, length);
    if (read >= 0) {
      remaining -= read;
    } else if (remaining > 0) {
      throw truncated();
    }
    return read;
  }

  @Override
  public void close() {
    try {
      body.close();
    } catch (IOException e) {
      connection.disconnect();
    }
  }
}
