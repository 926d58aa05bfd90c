package io.cadastre.bench.compare;

import io.cadastre.bench.BenchSession;
import io.cadastre.bench.cluster.ProcessCluster;
import io.cadastre.bench.compare.Request.Kind;
import io.cadastre.bench.compare.Workload.Client;
import io.cadastre.bench.compare.Workload.Place;
import io.cadastre.bench.http.HttpLoad;
import io.cadastre.bench.load.LoadResult;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.MasterJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The masters and the Java client of the installation that is on the class path. */
public class CadastreSubject implements Subject {
  private static final FileOptions COMPLETE = FileOptions.DEFAULT.withComplete(true);

  private final HttpCalls httpCalls = new HttpCalls();
  private ProcessCluster cluster;
  private MetadataClient client;
  private Path writableStore;

  @Override
  public String name() {
    return "Cadastre";
  }

  @Override
  public List<String> notes() {
    return List.of();
  }

  @Override
  public boolean supports(Workload workload) {
    return true;
  }

  @Override
  public void start(Plan plan) throws IOException {
    List<String> options =
        plan.masterOptions().isEmpty() ? MasterJvm.DEFAULT_OPTIONS : plan.masterOptions();
    cluster = new ProcessCluster(plan.servers(), 3, plan.basePort(), options, configure(plan));
    cluster.format();
    // One by one, because ProcessCluster.start() would first build a class data archive.
    for (String master : cluster.names()) {
      cluster.start(master);
    }
    client = connect(cluster);
    cluster.awaitServing(client);
    writableStore = plan.writableStore();
    mount(Place.READ_ONLY_MOUNT, plan.lakeStore());
    mount(Place.WRITABLE_MOUNT, writableStore);
  }

  /** Returns the masters' configuration, and creates the files that it names. */
  Map<String, String> configure(Plan plan) throws IOException {
    return plan.configuration();
  }

  MetadataClient connect(ProcessCluster started) throws IOException {
    return BenchSession.client(started);
  }

  private void mount(Place place, Path store) {
    MountOptions options = MountOptions.DEFAULT.withWritable(place == Place.WRITABLE_MOUNT);
    client.mount(place.root(), store.toUri().toString(), options);
    // As Alluxio does by default.
    client.setPolicy(
        place.root(), Map.of(ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL.name(), "-1"));
    client.loadMetadata(place.root(), LoadOptions.DEFAULT.withRecursive(true), progress -> {});
  }

  @Override
  public List<Long> pids() {
    return leaderFirst().stream().map(cluster::pid).toList();
  }

  private List<String> leaderFirst() {
    String leader = cluster.leader(client);
    return cluster.names().stream().sorted(Comparator.comparing(m -> !m.equals(leader))).toList();
  }

  @Override
  public LoadResult send(Workload workload, Load load) throws IOException, InterruptedException {
    if (workload.client() == Client.HTTP_TO_LEADER) {
      return sendHttp(leaderFirst().subList(0, 1), load);
    } else if (workload.client() == Client.HTTP_TO_FOLLOWER) {
      return sendHttp(leaderFirst().subList(1, 2), load);
    } else if (workload.client() == Client.HTTP_TO_ALL) {
      return sendHttp(cluster.names(), load);
    } else if (workload.kind() == Kind.LIST) {
      return load.sendFromThreads(this::list);
    } else if (workload.client() == Client.JAVA_THREADS) {
      return load.sendFromThreads(request -> submit(request).join());
    } else if (workload.kind() == Kind.CREATE && workload.place() == Place.WRITABLE_MOUNT) {
      return load.sendAsync(this::writeFile);
    }
    return load.sendAsync(this::submit);
  }

  private LoadResult sendHttp(List<String> masters, Load load) throws IOException {
    List<InetSocketAddress> addresses =
        masters.stream()
            .map(master -> URI.create("http://" + cluster.httpAddress(master)))
            .map(uri -> new InetSocketAddress(uri.getHost(), uri.getPort()))
            .toList();
    return HttpLoad.run(
        addresses,
        load.callers(),
        () -> {
          Request request = load.next();
          return request == null ? null : httpCalls.of(request);
        },
        load.time());
  }

  private CompletableFuture<?> submit(Request request) {
    String path = request.path();
    return switch (request.kind()) {
      case STAT -> client.submit(Operation.getStatus(path, ReadOptions.DEFAULT));
      case ABSENT ->
          client
              .submit(Operation.exists(path, ReadOptions.DEFAULT))
              .thenAccept(exists -> request.check(!exists.value()));
      case CREATE -> client.submit(Operation.createFile(path, COMPLETE));
      case MKDIR -> client.submit(Operation.createDirectory(path, DirectoryOptions.DEFAULT));
      case SETATTR ->
          client.submit(Operation.setAttributes(path, AttributeChanges.NONE.mode(request.mode())));
      case RENAME -> client.submit(Operation.rename(path, request.destination(), false));
      case DELETE -> client.submit(Operation.delete(path, DeleteOptions.DEFAULT));
      case LIST -> throw new IllegalArgumentException("The client lists only synchronously");
    };
  }

  private void list(Request request) {
    int entries = 0;
    try (ListStream pages = client.list(request.path())) {
      while (pages.hasNext()) {
        entries += pages.next().entries().size();
      }
    }
    request.check(entries == Lake.FILES_PER_PARTITION);
  }

  /** Creates the entry, writes an empty file to the store, and completes the entry. */
  private CompletableFuture<?> writeFile(Request request) {
    String path = request.path();
    return client
        .submit(Operation.createFile(path, FileOptions.DEFAULT))
        .thenCompose(created -> {
          String inStore = path.substring(Place.WRITABLE_MOUNT.root().length() + 1);
          try {
            Files.createFile(writableStore.resolve(inStore));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return client.submit(Operation.completeFile(path, CompleteOptions.DEFAULT));
        });
  }

  @Override
  public void disconnect() {
    client.close();
  }
}
