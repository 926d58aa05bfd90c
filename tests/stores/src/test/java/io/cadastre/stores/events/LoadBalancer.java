package io.cadastre.stores.events;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Forwards each TCP connection to the first of several loopback ports that accepts it. */
final class LoadBalancer implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final int BACKLOG = 1_024;

  private final List<Integer> ports;
  private final ServerSocket listener = new ServerSocket(0, BACKLOG, LOOPBACK);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  LoadBalancer(List<Integer> ports) throws IOException {
    this.ports = ports;
    threads.execute(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        threads.execute(() -> forward(client));
      }
    } catch (IOException closed) {
      threads.shutdown();
    }
  }

  private void forward(Socket client) {
    try (client;
        Socket server = connect()) {
      threads.execute(() -> copy(client, server));
      copy(server, client);
    } catch (IOException ignored) {
      // The client sees a closed connection, and retries.
    }
  }

  private Socket connect() throws IOException {
    IOException failure = new IOException("No server accepts connections: " + ports);
    for (int port : ports) {
      try {
        return new Socket(LOOPBACK, port);
      } catch (IOException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException ignored) {
      // Closing the destination also ends the opposite direction.
    }
  }

  /** Open connections end when their client or server closes them. */
  @Override
  public void close() throws IOException {
    listener.close();
  }
}
