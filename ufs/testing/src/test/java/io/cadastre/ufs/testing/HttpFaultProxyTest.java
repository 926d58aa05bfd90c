package io.cadastre.ufs.testing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

class HttpFaultProxyTest {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static final byte[] REQUEST = "GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(US_ASCII);
  private static final byte[] RESPONSE = "HTTP/1.1 204 No Content\r\n\r\n".getBytes(US_ASCII);

  @Test
  void aRequestSucceedsAfterTheServerHasClosedAnIdleConnection() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket server = new ServerSocket(0, 1, loopback);
        HttpFaultProxy proxy =
            new HttpFaultProxy(new InetSocketAddress(loopback, server.getLocalPort()));
        Socket client = new Socket(loopback, proxy.endpoint().getPort())) {
      server.setSoTimeout(TIMEOUT_MILLIS);
      client.setSoTimeout(TIMEOUT_MILLIS);
      for (int i = 0; i < 2; i++) {
        client.getOutputStream().write(REQUEST);
        try (Socket accepted = server.accept()) {
          // Closing then waits until the proxy's side has acknowledged it.
          accepted.setSoLinger(true, TIMEOUT_MILLIS / 1_000);
          assertThat(accepted.getInputStream().readNBytes(REQUEST.length)).isEqualTo(REQUEST);
          accepted.getOutputStream().write(RESPONSE);
        }
        assertThat(client.getInputStream().readNBytes(RESPONSE.length)).isEqualTo(RESPONSE);
      }
    }
  }
}
