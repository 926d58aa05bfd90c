package io.cadastre.server.testing;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * TCP relays between the masters of a {@link MasterCluster}, which can cut off the Raft traffic of
 * one master without root. As in a real partition, connections stay open and silent, and what was
 * sent meanwhile arrives after healing. Client ports are blocked separately.
 *
 * <p>The masters listen on 127.0.0.1 and know each other as {@link #HOST}, where a relay listens on
 * each of their ports. All masters use the same address for a peer, so a relay learns who has
 * connected from the first Raft request. Thread-safe.
 */
public final class RaftNetwork implements AutoCloseable {
  static final String HOST = "127.0.0.2";

  /** Fields 1 and 2 of Ratis' {@code RaftRpcRequestProto}: the ids of sender and receiver. */
  private static final Pattern HEADER = Pattern.compile("\\x0a\\x02(m\\d)\\x12\\x02(m\\d)");

  private final Queue<Closeable> sockets = new ConcurrentLinkedQueue<>();
  private final List<Integer> clientPorts;
  private String isolated = "";
  private volatile int blockedPort;

  RaftNetwork(List<Integer> raftPorts, List<Integer> clientPorts) {
    this.clientPorts = clientPorts;
    raftPorts.forEach(port -> listen(port, true));
    clientPorts.forEach(port -> listen(port, false));
  }

  /** Holds back all Raft traffic from and to this member. */
  public synchronized void isolate(int member) {
    isolated = MasterCluster.name(member);
    notifyAll();
  }

  public synchronized boolean isIsolated(int member) {
    return isolated.equals(MasterCluster.name(member));
  }

  /** Leaves new connections to this member's client port without a response. */
  public void blockClientPort(int member) {
    blockedPort = clientPorts.get(member);
  }

  /** Ends the partition. */
  public synchronized void heal() {
    isolated = "";
    notifyAll();
  }

  private synchronized void awaitReachable(List<String> members) throws InterruptedException {
    while (members.contains(isolated)) {
      wait();
    }
  }

  private void listen(int port, boolean raft) {
    try {
      ServerSocket listener = new ServerSocket(port, 0, InetAddress.getByName(HOST));
      sockets.add(listener);
      spawn(() -> accept(listener, raft));
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot listen on " + HOST + ":" + port, e);
    }
  }

  private void accept(ServerSocket listener, boolean raft) throws IOException {
    while (!listener.isClosed()) {
      Socket caller = listener.accept();
      sockets.add(caller);
      if (listener.getLocalPort() != blockedPort) {
        spawn(() -> new Connection(raft).relay(caller, listener.getLocalPort()));
      }
    }
  }

  private final class Connection {
    /** What the caller has sent so far; null once there is no header to look for. */
    private StringBuilder beginning;

    private volatile List<String> members = List.of();

    Connection(boolean raft) {
      beginning = raft ? new StringBuilder() : null;
    }

    void relay(Socket caller, int port) throws IOException, InterruptedException {
      try (caller;
          Socket master = new Socket("127.0.0.1", port)) {
        spawn(() -> copy(master, caller, false));
        copy(caller, master, true);
      }
    }

    private void copy(Socket from, Socket to, boolean requests)
        throws IOException, InterruptedException {
      try (to) {
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[16 << 10];
        for (int length; (length = from.getInputStream().read(buffer)) >= 0; ) {
          if (requests && beginning != null) {
            identify(new String(buffer, 0, length, StandardCharsets.ISO_8859_1));
          }
          awaitReachable(members);
          to.getOutputStream().write(buffer, 0, length);
        }
      }
    }

    private void identify(String bytes) {
      Matcher header = HEADER.matcher(beginning.append(bytes));
      if (header.find()) {
        members = List.of(header.group(1), header.group(2));
        beginning = null;
      }
    }
  }

  private interface SocketWork {
    void run() throws IOException, InterruptedException;
  }

  private static void spawn(SocketWork work) {
    Thread thread =
        new Thread(
            () -> {
              try {
                work.run();
              } catch (IOException | InterruptedException closed) {
                // A socket was closed, or a master is down. The other side sees its socket close.
              }
            },
            "raft-network");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    heal();
    for (Closeable socket : sockets) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
