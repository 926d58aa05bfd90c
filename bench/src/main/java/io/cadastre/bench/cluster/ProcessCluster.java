package io.cadastre.bench.cluster;

import io.cadastre.cli.local.ClassArchive;
import io.cadastre.client.MetadataClient;
import io.cadastre.journal.raft.storage.NodeIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Masters of one cluster as processes of this machine, each with a directory of its own below one
 * directory. They end with this JVM at the latest. For one thread.
 */
public final class ProcessCluster implements AutoCloseable {
  private static final int PORTS_PER_MASTER = 10;
  private static final Duration SERVES_WITHIN = Duration.ofMinutes(10);
  private static final long METRIC_PAUSE_MILLIS = 200;

  private final HttpClient http = HttpClient.newHttpClient();
  private final Path directory;
  private final ClassArchive archive = new ClassArchive(System.getProperty("java.class.path"));
  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private final Map<String, Process> processes = new LinkedHashMap<>();
  private final List<String> jvmOptions;
  private final Map<String, String> configuration;

  /**
   * @param basePort the first of 10 ports for each master
   * @param jvmOptions of each master
   * @param configuration keys on top of those that make the cluster
   */
  public ProcessCluster(
      Path directory,
      int masters,
      int basePort,
      List<String> jvmOptions,
      Map<String, String> configuration) {
    this.directory = directory;
    this.jvmOptions = List.copyOf(jvmOptions);
    this.configuration = Map.copyOf(configuration);
    for (int i = 0; i < masters; i++) {
      ports.put("m" + (i + 1), basePort + PORTS_PER_MASTER * i);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "stop-masters"));
  }

  /** Writes configurations and fresh storages. */
  public void format() throws IOException {
    UUID clusterId = UUID.randomUUID();
    for (String name : ports.keySet()) {
      Files.createDirectories(home(name).directory());
      NodeIdentity.format(storage(name), name, clusterId, false);
      configure(name, Map.of());
    }
  }

  /**
   * Writes a master's configuration, which it reads when it starts.
   *
   * @param own keys of this master beside, or in place of, those of all
   */
  public void configure(String name, Map<String, String> own) throws IOException {
    Map<String, String> all = new LinkedHashMap<>();
    all.put("cadastre.master.name", name);
    all.put("cadastre.master.storage.dir", storage(name).toString());
    all.put("cadastre.cluster.members", members());
    all.putAll(configuration);
    all.putAll(own);
    home(name).configure(all);
  }

  private String members() {
    return names().stream().map(this::place).collect(Collectors.joining(","));
  }

  /** The name of a master with its three ports, as the list of members has it. */
  public String place(String name) {
    int port = ports.get(name);
    return name + "=127.0.0.1:" + port + ":" + (port + 1) + ":" + (port + 2);
  }

  /** Starts all masters; does not wait for them. */
  public void start() throws IOException, InterruptedException {
    archive.prepare(logging());
    for (String name : ports.keySet()) {
      start(name);
    }
  }

  private static List<String> logging() {
    String file = System.getProperty("cadastre.bench.log4j", "");
    return file.isEmpty() ? List.of() : List.of("-Dlog4j2.configurationFile=" + file);
  }

  /** Starts one that does not run; does not wait for it. */
  public void start(String name) throws IOException {
    List<String> options =
        Stream.of(jvmOptions, archive.options(), logging()).flatMap(List::stream).toList();
    processes.put(
        name,
        home(name).start(List.of(), options, System.getProperty("java.class.path"), Map.of()));
  }

  /**
   * Kills all masters at once, as a power cut of the processes would, and waits until they are
   * gone.
   */
  public void killAll() throws InterruptedException {
    processes.values().forEach(Process::destroyForcibly);
    for (Process process : processes.values()) {
      process.waitFor();
    }
  }

  /** Kills one with -9, and waits until it is gone. */
  public void kill(String name) throws InterruptedException {
    processes.get(name).destroyForcibly().waitFor();
  }

  /** Kills one master, and starts it again. */
  public void restart(String name) throws IOException, InterruptedException {
    kill(name);
    start(name);
  }

  /**
   * Waits until a leader serves and knows its root.
   *
   * @return how long that took
   * @throws IllegalStateException if a master ends, or none serves in time
   */
  public Duration awaitServing(MetadataClient client) {
    long start = System.nanoTime();
    client.withTimeout(SERVES_WITHIN).getStatus("/");
    processes.forEach((name, process) -> {
      if (!process.isAlive()) {
        throw new IllegalStateException("Master " + name + " has ended; see " + home(name).logs());
      }
    });
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Addresses for clients. */
  public List<String> addresses() {
    return names().stream().map(this::address).toList();
  }

  /** Where this master answers clients. */
  public String address(String name) {
    return "127.0.0.1:" + (ports.get(name) + 1);
  }

  /** Where this master answers HTTP. */
  public String httpAddress(String name) {
    return "127.0.0.1:" + (ports.get(name) + 2);
  }

  public List<String> names() {
    return List.copyOf(ports.keySet());
  }

  /**
   * Waits until a metric without labels has this value on every master.
   *
   * @throws IllegalStateException if it does not within this time
   */
  public void awaitMetric(String name, double value, Duration atMost)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + atMost.toNanos();
    for (String master : names()) {
      for (double seen = metric(master, name); seen != value; seen = metric(master, name)) {
        if (System.nanoTime() - end > 0) {
          throw new IllegalStateException(master + " has " + name + " " + seen + " still");
        }
        TimeUnit.MILLISECONDS.sleep(METRIC_PAUSE_MILLIS);
      }
    }
  }

  /**
   * A metric without labels.
   *
   * @param name as in /metrics
   * @throws IllegalStateException if the master has none of this name
   */
  public double metric(String master, String name) throws IOException, InterruptedException {
    HttpRequest metrics =
        HttpRequest.newBuilder(URI.create("http://" + httpAddress(master) + "/metrics")).build();
    Matcher found =
        Pattern.compile("^" + name + " (\\S+)$", Pattern.MULTILINE)
            .matcher(http.send(metrics, BodyHandlers.ofString()).body());
    if (!found.find()) {
      throw new IllegalStateException(master + " has no metric " + name);
    }
    return Double.parseDouble(found.group(1));
  }

  public long pid(String name) {
    return processes.get(name).pid();
  }

  /** The master that leads now. */
  public String leader(MetadataClient client) {
    return client.admin().quorum().getLeader();
  }

  /** How often a master has said this in its log, in all its lives. */
  public long logged(String name, String text) throws IOException {
    return logLines(name, text).size();
  }

  /** The lines of a master's log that contain this text, including those before its restarts. */
  public List<String> logLines(String name, String text) throws IOException {
    try (Stream<String> lines = Files.lines(home(name).logs().resolve(name + ".log"))) {
      return lines.filter(line -> line.contains(text)).toList();
    }
  }

  public Path storage(String name) {
    return home(name).directory().resolve("data");
  }

  private MasterHome home(String name) {
    return new MasterHome(directory.resolve(name));
  }

  /** Stops what still runs. The directory stays. */
  @Override
  public void close() {
    processes.values().forEach(Process::destroyForcibly);
  }

  /** Removes a tree; nothing if it is not there. */
  public static void deleteTree(Path top) {
    if (!Files.exists(top)) {
      return;
    }
    try (var all = Files.walk(top)) {
      for (Path path : all.sorted(java.util.Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot delete " + top, e);
    }
  }
}
