package io.cadastre.bench.peers;

import io.cadastre.bench.compare.Load;
import io.cadastre.bench.compare.Plan;
import io.cadastre.bench.compare.Request;
import io.cadastre.bench.compare.Subject;
import io.cadastre.bench.compare.Workload;
import io.cadastre.bench.load.LoadResult;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Version;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;

/** An ensemble of three, and a few sessions with its leader. */
public final class ZooKeeperSubject implements Subject {
  private static final int CLIENT_PORT = 0;
  private static final int QUORUM_PORT = 1;
  private static final int ELECTION_PORT = 2;

  /** On two cores, this beats 1 and 32 sessions, and sessions that are spread over the servers. */
  private static final int SESSIONS = 4;

  private static final int SESSION_TIMEOUT_MILLIS = 40_000;
  private static final int ANY_VERSION = -1;
  private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

  /** Stands in for the attributes of an inode. */
  private static final byte[] DATA = new byte[100];

  private final List<ZooKeeper> sessions = new ArrayList<>();
  private Servers servers;

  @Override
  public String name() {
    return "ZooKeeper " + Version.getVersion().split("-")[0];
  }

  @Override
  public List<String> notes() {
    return List.of(
        "Its client is asynchronous, with four sessions on the leader. It fsyncs its log, holds all data on the heap, and has no audit log.",
        "A file or directory is a znode of 100 bytes. Setattr is `setData`, and rename is a `multi` of a create and a delete.",
        "Stat is `exists` without `sync`, so it is not linearizable. It stores no responses for retried changes.");
  }

  @Override
  public boolean supports(Workload workload) {
    return workload.place() == Workload.Place.OUTSIDE_MOUNTS && !workload.isHttp();
  }

  @Override
  public void start(Plan plan) throws Exception {
    servers = new Servers(plan.servers(), plan.basePort(), Servers.COUNT);
    for (int i = 0; i < Servers.COUNT; i++) {
      Path home = servers.home(i);
      Files.writeString(home.resolve("myid"), Integer.toString(i + 1));
      Path file = Files.write(home.resolve("zoo.cfg"), configuration(i));
      servers.start(
          i, List.of(), "org.apache.zookeeper.server.quorum.QuorumPeerMain", file.toString());
    }
    String leader = Servers.HOST + ":" + servers.port(servers.await(this::leader), CLIENT_PORT);
    while (sessions.size() < SESSIONS) {
      sessions.add(new ZooKeeper(leader, SESSION_TIMEOUT_MILLIS, event -> {}));
    }
  }

  private List<String> configuration(int server) throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "admin.enableServer=false",
                "dataDir=" + servers.home(server),
                "clientPortAddress=" + Servers.HOST,
                "clientPort=" + servers.port(server, CLIENT_PORT)));
    for (int i = 0; i < Servers.COUNT; i++) {
      lines.add(
          "server.%d=%s:%d:%d"
              .formatted(
                  i + 1,
                  Servers.HOST,
                  servers.port(i, QUORUM_PORT),
                  servers.port(i, ELECTION_PORT)));
    }
    return lines;
  }

  /** Fails unless all three servers have joined the ensemble. */
  private int leader() throws IOException {
    List<String> modes = new ArrayList<>();
    for (int i = 0; i < Servers.COUNT; i++) {
      try (Socket socket = new Socket(Servers.HOST, servers.port(i, CLIENT_PORT))) {
        socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
        String status = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        status.lines().filter(line -> line.startsWith("Mode: ")).forEach(modes::add);
      }
    }
    if (modes.size() < Servers.COUNT || !modes.contains("Mode: leader")) {
      throw new IOException("The ensemble is incomplete: " + modes);
    }
    return modes.indexOf("Mode: leader");
  }

  @Override
  public List<Long> pids() throws IOException {
    return servers.pids(leader());
  }

  @Override
  public LoadResult send(Workload workload, Load load) throws InterruptedException {
    return workload.client() == Workload.Client.JAVA_THREADS
        ? load.sendFromThreads(
            request -> anySession().create(request.path(), DATA, OPEN, CreateMode.PERSISTENT))
        : load.sendAsync(this::submit);
  }

  private CompletableFuture<?> submit(Request request) {
    ZooKeeper session = anySession();
    Response response = new Response();
    String path = request.path();
    switch (request.kind()) {
      case STAT ->
          session.exists(path, false, (code, p, c, stat) -> response.end(code, path), null);
      case CREATE, MKDIR ->
          session.create(
              path,
              DATA,
              OPEN,
              CreateMode.PERSISTENT,
              (code, p, c, name) -> response.end(code, path),
              null);
      case SETATTR ->
          session.setData(
              path, DATA, ANY_VERSION, (code, p, c, stat) -> response.end(code, path), null);
      case RENAME ->
          session.multi(
              List.of(
                  Op.create(request.destination(), DATA, OPEN, CreateMode.PERSISTENT),
                  Op.delete(path, ANY_VERSION)),
              (code, p, c, results) -> response.end(code, path),
              null);
      case DELETE ->
          session.delete(path, ANY_VERSION, (code, p, c) -> response.end(code, path), null);
      case ABSENT, LIST -> throw new IllegalArgumentException("ZooKeeper has no mounts");
    }
    return response;
  }

  private ZooKeeper anySession() {
    return sessions.get(ThreadLocalRandom.current().nextInt(SESSIONS));
  }

  @Override
  public void disconnect() throws InterruptedException {
    for (ZooKeeper session : sessions) {
      session.close();
    }
  }

  private static final class Response extends CompletableFuture<Void> {
    void end(int code, String path) {
      if (code == Code.OK.intValue()) {
        complete(null);
      } else {
        completeExceptionally(KeeperException.create(Code.get(code), path));
      }
    }
  }
}
