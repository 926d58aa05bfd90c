package io.cadastre.core.user;

import io.cadastre.core.file.Libc;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The ways in which Linux tells who owns a TCP socket of this network namespace, best first. The
 * kernel reports a socket that its process has closed as root's, but without an inode, so such a
 * socket has no owner here. Thread-safe.
 */
enum SocketOwners {
  /** One hash lookup, whatever the number of sockets; see sock_diag(7). */
  NETLINK {
    @Override
    Optional<String> find(InetSocketAddress local, InetSocketAddress remote) throws IOException {
      if (Libc.unavailableReason().isPresent()) {
        return Optional.empty();
      }
      ByteBuffer response =
          ByteBuffer.wrap(Libc.netlink(NETLINK_SOCK_DIAG, request(local, remote), RESPONSE_BYTES))
              .order(ByteOrder.nativeOrder());
      // Without such a connection, the kernel returns a socket that listens on the port.
      return response.getShort(TYPE_OFFSET) == SOCK_DIAG_BY_FAMILY
              && response.get(STATE_OFFSET) != TCP_LISTEN
              && response.getInt(INODE_OFFSET) != 0
          ? Optional.of(Integer.toUnsignedString(response.getInt(UID_OFFSET)))
          : Optional.empty();
    }
  },

  /** Reads the table of all sockets. For emulators and sandboxes, which lack sock_diag. */
  PROC {
    @Override
    Optional<String> find(InetSocketAddress local, InetSocketAddress remote) throws IOException {
      // An IPv6 socket can have an IPv4 connection.
      for (int bytes : isIpv4(local) ? List.of(IPV4_BYTES, IPV6_BYTES) : List.of(IPV6_BYTES)) {
        String ends = ": " + hex(local, bytes) + " " + hex(remote, bytes) + " ";
        Path table = Path.of(bytes == IPV4_BYTES ? "/proc/net/tcp" : "/proc/net/tcp6");
        try (Stream<String> lines = Files.exists(table) ? Files.lines(table) : Stream.empty()) {
          Optional<String> owner =
              lines
                  .filter(line -> line.contains(ends))
                  .map(line -> line.strip().split(" +", -1))
                  .filter(columns -> !columns[INODE_COLUMN].equals("0"))
                  .map(columns -> columns[UID_COLUMN])
                  .findFirst();
          if (owner.isPresent()) {
            return owner;
          }
        }
      }
      return Optional.empty();
    }
  };

  private static final int IPV4_BYTES = 4;
  private static final int IPV6_BYTES = 16;

  private static final int NETLINK_SOCK_DIAG = 4;
  private static final short SOCK_DIAG_BY_FAMILY = 20;
  private static final short NLM_F_REQUEST = 1;
  private static final byte AF_INET = 2;
  private static final byte AF_INET6 = 10;
  private static final byte IPPROTO_TCP = 6;
  private static final int ALL_STATES = -1;
  private static final int LOOPBACK_INTERFACE = 1;
  private static final long NO_COOKIE = -1;
  private static final int REQUEST_BYTES = 72;

  // The response is a struct nlmsghdr and a struct inet_diag_msg.
  private static final int RESPONSE_BYTES = 88;
  private static final int TYPE_OFFSET = 4;
  private static final int STATE_OFFSET = 17;
  private static final int UID_OFFSET = 80;
  private static final int INODE_OFFSET = 84;
  private static final byte TCP_LISTEN = 10;

  private static final int UID_COLUMN = 7;
  private static final int INODE_COLUMN = 9;

  /** The user id of the open socket that has these ends; empty if there is none. */
  abstract Optional<String> find(InetSocketAddress local, InetSocketAddress remote)
      throws IOException;

  /** A struct nlmsghdr and a struct inet_diag_req_v2. */
  private static byte[] request(InetSocketAddress local, InetSocketAddress remote) {
    ByteBuffer request = ByteBuffer.allocate(REQUEST_BYTES).order(ByteOrder.nativeOrder());
    request.putInt(REQUEST_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(NLM_F_REQUEST).putLong(0);
    request.put(isIpv4(local) ? AF_INET : AF_INET6).put(IPPROTO_TCP).putShort((short) 0);
    request.putInt(ALL_STATES).order(ByteOrder.BIG_ENDIAN);
    request.putShort((short) local.getPort()).putShort((short) remote.getPort());
    for (InetSocketAddress end : List.of(local, remote)) {
      request.put(ByteBuffer.allocate(IPV6_BYTES).put(end.getAddress().getAddress()).array());
    }
    return request
        .order(ByteOrder.nativeOrder())
        .putInt(LOOPBACK_INTERFACE)
        .putLong(NO_COOKIE)
        .array();
  }

  /** As /proc prints an end: each word of the address in the host's byte order, and the port. */
  private static String hex(InetSocketAddress end, int bytes) {
    byte[] address = end.getAddress().getAddress();
    ByteBuffer words = ByteBuffer.allocate(bytes);
    if (address.length < bytes) {
      words.putLong(0).putInt(0xffff);
    }
    words.put(address).flip().order(ByteOrder.nativeOrder());
    StringBuilder text = new StringBuilder();
    while (words.hasRemaining()) {
      text.append(String.format(Locale.ROOT, "%08X", words.getInt()));
    }
    return text.append(String.format(Locale.ROOT, ":%04X", end.getPort())).toString();
  }

  private static boolean isIpv4(InetSocketAddress end) {
    return end.getAddress().getAddress().length == IPV4_BYTES;
  }
}
