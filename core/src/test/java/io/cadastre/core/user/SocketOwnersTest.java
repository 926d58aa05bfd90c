package io.cadastre.core.user;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketOwnersTest {
  @ParameterizedTest
  @CsvSource({
    "NETLINK, INET, 127.0.0.1",
    "NETLINK, INET6, 127.0.0.1",
    "NETLINK, INET6, ::1",
    "PROC, INET, 127.0.0.1",
    "PROC, INET6, 127.0.0.1",
    "PROC, INET6, ::1"
  })
  void onlyAnOpenConnectionHasAnOwner(
      SocketOwners owners, StandardProtocolFamily family, String host) throws IOException {
    try (ServerSocketChannel server = listen(family, host)) {
      InetSocketAddress to = (InetSocketAddress) server.getLocalAddress();
      InetSocketAddress from;
      try (SocketChannel client = SocketChannel.open(family)) {
        client.connect(to);
        from = (InetSocketAddress) client.getLocalAddress();

        assertThat(owners.find(from, to)).contains(ProcessUser.id());
      }

      assertThat(owners.find(from, to)).as("closed").isEmpty();
      assertThat(owners.find(to, new InetSocketAddress(to.getAddress(), 1)))
          .as("listening")
          .isEmpty();
    }
  }

  private static ServerSocketChannel listen(ProtocolFamily family, String host) throws IOException {
    try {
      return ServerSocketChannel.open(family)
          .bind(new InetSocketAddress(InetAddress.getByName(host), 0));
    } catch (UnsupportedOperationException | UnsupportedAddressTypeException | BindException e) {
      return abort("This host has no IPv6");
    }
  }
}
