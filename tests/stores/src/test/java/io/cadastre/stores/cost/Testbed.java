package io.cadastre.stores.cost;

import static org.awaitility.Awaitility.await;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.net.FreePorts;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.testing.Tool;
import io.cadastre.core.testing.Waits;
import io.cadastre.gateway.Gateway;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.PythonProcess;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.S3Server;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import software.amazon.awssdk.services.s3.S3Client;

/** A master and a bucket on one manual clock, the clients, and a log of the bucket's requests. */
final class Testbed implements AutoCloseable {
  static final String BUCKET = "bucket";
  static final String INTERVAL_KEY = "cadastre.user.file.metadata.sync.interval";

  final ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
  final MemoryBucket bucket =
      new MemoryBucket(true, 404, () -> Instant.ofEpochMilli(time.wallMillis()));
  final Rounds rounds = new Rounds();
  final MetadataClient client;
  final Shell shell;
  final FileSystem hadoop;

  private final Path directory;
  private final MemoryS3 server = new MemoryS3(bucket);
  private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
  private final AtomicReference<Runnable> duringNextPage = new AtomicReference<>();
  private final TestMaster master;

  /** The options with which masters and gateways reach the bucket. */
  private final Map<String, String> access;

  /** Work with a client. */
  @FunctionalInterface
  interface Action {
    void run() throws Exception;
  }

  /** Work with an S3 client of a gateway. */
  @FunctionalInterface
  interface GatewayCall {
    List<String> run(S3Client s3);
  }

  Testbed(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    access =
        Map.of(
            "s3.endpoint",
            server.endpoint().toString(),
            "s3.access.key.id",
            "file:" + Files.writeString(directory.resolve("id"), S3Server.KEY_ID),
            "s3.secret.key",
            "file:" + Files.writeString(directory.resolve("key"), S3Server.SECRET));
    server.between((request, store) -> {
      requests.add(request);
      rounds.awaitTurn(request);
      var response = store.get();
      if (isPage(request)) {
        Optional.ofNullable(duringNextPage.getAndSet(null)).ifPresent(this::runUncounted);
      }
      return response;
    });
    master =
        TestMaster.in(directory.resolve("master"))
            .caching()
            .withInMemoryJournal()
            .withClusterTime(time)
            .withHttp()
            .with("cadastre.master.ufs.deadline", "5m")
            // Another program may drop most of a large lake.
            // Mutations fail once cluster time is ahead of the clients by half of this.
            .with("cadastre.master.operations.ttl", "7d")
            .with("cadastre.security.authentication", "simple, token")
            .with("cadastre.security.impersonation.rules", "gateway=*")
            .start();
    client = master.client();
    shell = new Shell(directory, master.address());
    Configuration configuration = new Configuration();
    configuration.set("fs.cadastre.masters", master.httpAddress().toString());
    configuration.set("fs.cadastre.timeout", "3m");
    hadoop = FileSystem.newInstance(URI.create("cadastre:///"), configuration, "admin");
  }

  /**
   * @param prefix ends with a slash
   * @param ranges the mount option {@code s3.ranges}
   */
  void mount(String path, String prefix, String ranges) {
    Map<String, String> options = new HashMap<>(access);
    options.putAll(Map.of("s3.conditions", "on", "s3.ranges", ranges));
    client.mount(
        path,
        "s3://" + BUCKET + "/" + prefix,
        MountOptions.DEFAULT.withWritable(true).withMode(0755).withProperties(options));
  }

  private static boolean isPage(Request request) {
    return request.query().getOrDefault("max-keys", "").equals("1000");
  }

  /**
   * Holds the response to the next page of a listing during a change of one key, whose own requests
   * are not counted.
   */
  void duringNextPage(Runnable change) {
    duringNextPage.set(change);
  }

  private void runUncounted(Runnable change) {
    Set<Request> before = Collections.newSetFromMap(new IdentityHashMap<>());
    before.addAll(requests);
    change.run();
    requests.removeIf(request -> !before.contains(request) && !isPage(request));
  }

  /** Makes a whole subtree fresh. */
  void sync(String path) {
    client.loadMetadata(
        path, LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  /** The requests that an action causes, including those of the syncs that it leaves running. */
  List<Request> requestsOf(Action action) throws Exception {
    awaitIdle();
    requests.clear();
    action.run();
    awaitIdle();
    return List.copyOf(requests);
  }

  URI endpoint() {
    return server.endpoint();
  }

  String http(String path) {
    return master.http(path);
  }

  void awaitIdle() {
    awaitIdle(master);
  }

  static void awaitIdle(TestMaster master) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(5))
        .atMost(Waits.TIMEOUT)
        .until(() ->
            master
                .http("/metrics")
                .lines()
                .filter(line ->
                    line.startsWith("cadastre_sync_threads_busy")
                        || line.startsWith("cadastre_sync_waiting"))
                .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .distinct()
                .toList()
                .equals(List.of(0.0)));
  }

  /** Starts a gateway for one call, because a running one notices a new mount only later. */
  List<String> throughGateway(GatewayCall call) throws IOException {
    Path keys = Files.createTempFile(directory, "keys", "");
    Files.writeString(keys, S3Server.KEY_ID + " " + S3Server.SECRET + " user=admin rw=*");
    Map<String, String> settings = new HashMap<>();
    access.forEach((name, value) -> settings.put("cadastre.gateway." + name, value));

    settings.put("cadastre.gateway.keys.file", keys.toString());
    settings.put("cadastre.gateway.port", FreePorts.find(1).get(0).toString());
    try (Gateway gateway =
            new Gateway(
                ConfigurationLoader.load(ConfigScope.CLIENT, settings),
                client,
                ReadOptions.DEFAULT);
        S3Client s3 = S3Server.client(gateway.url())) {
      return call.run(s3);
    }
  }

  /** The items of a Python expression, in which {@code fs} is a client and {@code path} is set. */
  List<String> python(String expression, String path) throws Exception {
    String program =
        "import os, sys, cadastre_fsspec\n"
            + "fs = cadastre_fsspec.CadastreFileSystem("
            + "os.environ['CADASTRE_HTTP_MASTERS'], user='admin', timeout=180)\n"
            + "path = sys.argv[1]\n"
            + ("for item in " + expression + ": print(item)");
    List<String> command = List.of(Tool.FSSPEC.path().toString(), "-c", program, path);
    String output = PythonProcess.run(command, master, Map.of(), directory.resolve("python.log"));
    return output.lines().toList();
  }

  @Override
  public void close() throws IOException {
    try (server;
        master) {
      hadoop.close();
    }
  }
}
