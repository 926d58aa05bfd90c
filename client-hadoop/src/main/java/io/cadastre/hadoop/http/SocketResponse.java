package io.cadastre.hadoop.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.impl.DefaultConnectionReuseStrategy;
import org.apache.hc.core5.http.impl.io.EmptyInputStream;
import org.apache.hc.core5.http.protocol.HttpCoreContext;

/** The response on a {@link Connection}. Closing it never waits for the rest of the body. */
final class SocketResponse extends Response {
  private final ClassicHttpResponse response;
  private final InputStream body;
  private final Consumer<Connection> reuse;

  /** Null after the end of the body, and after {@link #close}. */
  private Connection connection;

  private boolean complete;

  /**
   * @param reuse takes the connection after the body, if it can carry another request
   */
  SocketResponse(ClassicHttpResponse response, Connection connection, Consumer<Connection> reuse)
      throws IOException {
    this.response = response;
    this.connection = connection;
    this.reuse = reuse;
    body =
        response.getEntity() == null
            ? EmptyInputStream.INSTANCE
            : response.getEntity().getContent();
  }

  @Override
  int status() {
    return response.getCode();
  }

  @Override
  public String header(String name) {
    Header header = response.getLastHeader(name);
    return header == null ? null : header.getValue();
  }

  @Override
  public int read(byte[] buffer, int offset, int length) throws IOException {
    if (complete) {
      return -1;
    } else if (connection == null) {
      throw new IOException("the response is closed");
    }
    int read = body.read(buffer, offset, length);
    if (read < 0) {
      complete = true;
      if (DefaultConnectionReuseStrategy.INSTANCE.keepAlive(
          null, response, HttpCoreContext.create())) {
        reuse.accept(connection);
        connection = null;
      }
      close();
    }
    return read;
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
