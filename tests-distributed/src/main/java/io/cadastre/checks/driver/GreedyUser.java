package io.cadastre.checks.driver;

import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.Count;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.RequestFrame;
import io.cadastre.core.api.proto.ResponseFrame;
import io.cadastre.core.block.Frames;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * The load of greedy-caller. Its listings stop reading after their first bytes, and start again
 * whenever they are refused or disconnected. Its busy connections send their next request as soon
 * as the last one is answered: one in a hundred scans a large directory, one in ten creates
 * directories, and the others stat. Over gRPC, their frames together exceed the master's limit of
 * calls.
 *
 * <p>Arguments: `grpc` or `http`, the client port, the HTTP port, the number of listings, and the
 * number of busy connections. Prints `running` when each busy connection has had a response. Runs
 * until its standard input ends, and then prints `name value` lines.
 */
public final class GreedyUser {
  static final String NAME = "greedy";
  private static final String HOST = "127.0.0.1";
  private static final Caller CALLER = Caller.newBuilder().setUser(NAME).build();
  private static final int FRAME_CALLS = 24;
  private static final int STALLED_BUFFER_BYTES = 64 << 10;
  private static final long PROBE_NANOS = 500_000_000;

  private final int rpcPort;
  private final int httpPort;
  private final CountDownLatch starting;
  private final LongAdder answered = new LongAdder();
  private final LongAdder refused = new LongAdder();

  /** Keeps the garbage collector from dropping gRPC channels and stalled listings. */
  private final Queue<Object> retained = new ConcurrentLinkedQueue<>();

  private enum Work {
    STAT,
    MKDIR,
    COUNT
  }

  private interface Connection {
    void run() throws IOException;
  }

  private GreedyUser(int rpcPort, int httpPort, int connections) {
    this.rpcPort = rpcPort;
    this.httpPort = httpPort;
    this.starting = new CountDownLatch(connections);
  }

  public static void main(String[] args) throws Exception {
    boolean grpc = args[0].equals("grpc");
    int connections = Integer.parseInt(args[4]);
    GreedyUser user =
        new GreedyUser(Integer.parseInt(args[1]), Integer.parseInt(args[2]), connections);
    for (int i = 0; i < Integer.parseInt(args[3]); i++) {
      start(grpc ? user::stallOverGrpc : user::stallOverHttp);
    }
    for (int i = 0; i < connections; i++) {
      Work work = i % 100 == 1 ? Work.COUNT : i % 10 == 0 ? Work.MKDIR : Work.STAT;
      start(grpc ? () -> user.new Pipeline(work).open() : () -> user.loadOverHttp(work));
    }
    user.starting.await();
    System.out.println("running");
    long start = System.nanoTime();
    long before = user.answered.sum();
    System.in.transferTo(OutputStream.nullOutputStream());
    long answered = user.answered.sum() - before;
    System.out.println("answered " + answered);
    System.out.println("per_second " + answered * 1_000_000_000 / (System.nanoTime() - start));
    System.out.println("refused " + user.refused.sum());
    Runtime.getRuntime().halt(0);
  }

  private static void start(Connection connection) {
    Thread thread =
        new Thread(() -> {
          try {
            connection.run();
          } catch (IOException | RuntimeException e) {
            fail(e);
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  private static void fail(Throwable failure) {
    System.err.println("FAILED A connection of the greedy user broke: " + failure);
    Runtime.getRuntime().halt(1);
  }

  private static String newDirectory() {
    return ModestUser.SCRATCH + "/" + Long.toHexString(ThreadLocalRandom.current().nextLong());
  }

  private NettyChannelBuilder channel() {
    return NettyChannelBuilder.forAddress(HOST, rpcPort).usePlaintext().directExecutor();
  }

  private void stallOverGrpc() {
    ManagedChannel channel = channel().flowControlWindow(STALLED_BUFFER_BYTES).build();
    ListRequest request =
        ListRequest.newBuilder()
            .setBlockVersion(Frames.VERSION)
            .setPath(ModestUser.LARGE)
            .setCaller(CALLER)
            .build();
    Iterator<ListPage> pages;
    do {
      pages = MetadataServiceGrpc.newBlockingStub(channel).list(request);
    } while (pages.next().hasError());
    retained.add(List.of(channel, pages));
  }

  /** One busy gRPC connection. After its first frame, it runs on the connection's event loop. */
  private final class Pipeline implements StreamObserver<ResponseFrame> {
    private final Work work;
    private final long client = ThreadLocalRandom.current().nextLong() | 1;
    private StreamObserver<RequestFrame> requests;
    private long sent;
    private long received;

    Pipeline(Work work) {
      this.work = work;
    }

    synchronized void open() {
      ManagedChannel channel = channel().build();
      retained.add(channel);
      requests = MetadataServiceGrpc.newStub(channel).pipeline(this);
      send();
    }

    private void send() {
      RequestFrame.Builder frame = RequestFrame.newBuilder().setCaller(CALLER);
      for (int i = 0; i < (work == Work.COUNT ? 1 : FRAME_CALLS); i++) {
        CallRequest.Builder call = frame.addCallsBuilder().setCallId(++sent);
        switch (work) {
          case STAT -> call.setGetStatus(GetStatus.newBuilder().setPath(ModestUser.SMALL));
          case COUNT -> call.setCount(Count.newBuilder().setPath(ModestUser.LARGE).setLargest(1));
          case MKDIR ->
              call.setCreateDirectory(CreateDirectory.newBuilder().setPath(newDirectory()))
                  .setAckedBelow(received + 1)
                  .setOperationId(
                      OperationId.newBuilder()
                          .setClient(client)
                          .setSequence(sent)
                          .setMintedMillis(System.currentTimeMillis()));
        }
      }
      requests.onNext(frame.build());
    }

    @Override
    public synchronized void onNext(ResponseFrame frame) {
      if (received == 0) {
        starting.countDown();
      }
      frame.getResponsesList().forEach(one -> (one.hasError() ? refused : answered).increment());
      received += frame.getResponsesCount();
      if (received == sent) {
        send();
      }
    }

    @Override
    public void onError(Throwable failure) {
      fail(failure);
    }

    @Override
    public void onCompleted() {
      fail(new EOFException("The master ended a stream"));
    }
  }

  private void stallOverHttp() throws IOException {
    while (true) {
      try (Socket socket = new Socket()) {
        socket.setReceiveBufferSize(STALLED_BUFFER_BYTES);
        socket.connect(new InetSocketAddress(HOST, httpPort));
        send(socket, "GET /v1/list?path=" + ModestUser.LARGE, "");
        if (isSuccess(reader(socket))) {
          awaitDisconnect(socket);
        }
      }
    }
  }

  /** Without reading, only a write reveals it. Servers ignore empty lines between requests. */
  private static void awaitDisconnect(Socket socket) {
    try {
      while (true) {
        LockSupport.parkNanos(PROBE_NANOS);
        socket.getOutputStream().write(new byte[] {'\r', '\n'});
      }
    } catch (IOException expected) {
      // The master disconnects readers that have stalled for too long.
    }
  }

  private void loadOverHttp(Work work) throws IOException {
    try (Socket socket = new Socket(HOST, httpPort)) {
      BufferedReader in = reader(socket);
      for (long i = 0; ; i++) {
        switch (work) {
          case STAT -> send(socket, "GET /v1/status?path=" + ModestUser.SMALL, "");
          case COUNT -> send(socket, "GET /v1/count?largest=1&path=" + ModestUser.LARGE, "");
          case MKDIR -> send(socket, "POST /v1/mkdir", "{\"path\":\"" + newDirectory() + "\"}");
        }
        (isSuccess(in) ? answered : refused).increment();
        skipResponse(in);
        if (i == 0) {
          starting.countDown();
        }
      }
    }
  }

  private static void send(Socket socket, String request, String body) throws IOException {
    String head = request + " HTTP/1.1\r\nHost: " + HOST + "\r\nCadastre-User: " + NAME + "\r\n";
    if (!body.isEmpty()) {
      head += "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n";
    }
    socket.getOutputStream().write((head + "\r\n" + body).getBytes(StandardCharsets.ISO_8859_1));
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
  }

  private static String line(BufferedReader in) throws IOException {
    String line = in.readLine();
    if (line == null) {
      throw new EOFException("The master closed a connection");
    }
    return line;
  }

  /** Reads the status line. */
  private static boolean isSuccess(BufferedReader in) throws IOException {
    return line(in).startsWith("HTTP/1.1 2");
  }

  /** Reads the headers and the body, which must have a Content-Length. */
  private static void skipResponse(BufferedReader in) throws IOException {
    long length = -1;
    for (String header = line(in); !header.isEmpty(); header = line(in)) {
      if (header.toLowerCase(Locale.ROOT).startsWith("content-length:")) {
        length = Long.parseLong(header.substring(header.indexOf(':') + 1).trim());
      }
    }
    if (length < 0 || in.skip(length) != length) {
      throw new EOFException("A response has no Content-Length, or is shorter than that");
    }
  }
}
