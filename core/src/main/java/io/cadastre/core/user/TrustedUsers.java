package io.cadastre.core.user;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Optional;

/**
 * Whose connections a master serves without credentials. Thread-safe.
 *
 * <p>It asks the kernel who owns the client's socket, once for each connection to any port. A
 * master does not start on a system that hides the owners.
 */
@FunctionalInterface
public interface TrustedUsers {
  TrustedUsers ALL = (client, server) -> Optional.empty();

  /**
   * Why a connection is not trusted; empty if it is. Call it once, when the connection opens,
   * because the owner of a socket is known only until the client closes it.
   */
  Optional<String> distrust(SocketAddress client, SocketAddress server);

  /**
   * The user of this process and root, who can both read the master's storage anyway.
   *
   * @return empty if this system does not tell who owns a socket
   * @throws IOException if no connection over loopback is possible
   */
  static Optional<TrustedUsers> ownUserAndRoot() throws IOException {
    String own = ProcessUser.id();
    try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Socket client = new Socket(server.getInetAddress(), server.getLocalPort())) {
      for (SocketOwners owners : SocketOwners.values()) {
        if (owner(owners, client.getLocalSocketAddress(), client.getRemoteSocketAddress())
            .equals(Optional.of(own))) {
          return Optional.of((from, to) -> distrust(owner(owners, from, to), own));
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> distrust(Optional<String> owner, String own) {
    if (owner.isEmpty()) {
      return Optional.of("the master cannot tell who has opened this connection");
    }
    return owner
        .filter(uid -> !uid.equals(own) && !uid.equals("0"))
        .map(uid -> "this connection is from the user id " + uid);
  }

  private static Optional<String> owner(
      SocketOwners owners, SocketAddress client, SocketAddress server) {
    try {
      return client instanceof InetSocketAddress from && server instanceof InetSocketAddress to
          ? owners.find(from, to)
          : Optional.empty();
    } catch (IOException | UncheckedIOException unknown) {
      return Optional.empty();
    }
  }
}
