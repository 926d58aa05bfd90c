package io.cadastre.bench.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The server processes of a peer, numbered from 0. They have this JVM's class path. */
final class Servers {
  static final int COUNT = 3;
  static final String HOST = "127.0.0.1";

  /**
   * The collector of Cadastre's masters, which takes less CPU time than G1. The heap is three times
   * theirs, because both peers keep inodes on it.
   */
  private static final List<String> JVM =
      List.of(
          "-Xms1536m",
          "-Xmx1536m",
          "-XX:+UseParallelGC",
          "-XX:+AlwaysPreTouch",
          "-Djava.net.preferIPv4Stack=true");

  private static final int PORTS_PER_SERVER = 10;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final Path directory;
  private final int basePort;
  private final Process[] processes;

  Servers(Path directory, int basePort, int count) {
    this.processes = new Process[count];
    this.directory = directory;
    this.basePort = basePort;
  }

  int count() {
    return processes.length;
  }

  /** Creates the server's directory if it is missing. */
  Path home(int server) throws IOException {
    return Files.createDirectories(directory.resolve("server-" + server));
  }

  /** One of the server's ten ports. */
  int port(int server, int offset) {
    return basePort + PORTS_PER_SERVER * server + offset;
  }

  /** That port of all servers, as a list of HOST:PORT. */
  String addresses(int offset) {
    return IntStream.range(0, count())
        .mapToObj(server -> HOST + ":" + port(server, offset))
        .collect(Collectors.joining(","));
  }

  /** Starts a JVM as this server, with its output in the server's directory. */
  Process start(int server, List<String> options, String... mainAndArguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM);
    command.addAll(options);
    command.add("-Djava.io.tmpdir=" + home(server));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(mainAndArguments));
    processes[server] =
        new ProcessBuilder(command)
            .directory(home(server).toFile())
            .redirectErrorStream(true)
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(home(server).resolve("out.log").toFile()))
            .start();
    return processes[server];
  }

  /** Calls until the call succeeds, a server ends, or the time for a start is over. */
  <T> T await(Callable<T> call) throws Exception {
    long end = System.nanoTime() + START_TIMEOUT.toNanos();
    while (true) {
      try {
        return call.call();
      } catch (IOException e) {
        if (System.nanoTime() - end > 0
            || !List.of(processes).stream().allMatch(Process::isAlive)) {
          throw new IOException("The servers did not start; see out.log in " + directory, e);
        }
        Thread.sleep(POLL_INTERVAL.toMillis());
      }
    }
  }

  /** The process ids, the leader's first. */
  List<Long> pids(int leader) {
    List<Long> pids = new ArrayList<>(List.of(processes).stream().map(Process::pid).toList());
    Collections.swap(pids, 0, leader);
    return pids;
  }
}
