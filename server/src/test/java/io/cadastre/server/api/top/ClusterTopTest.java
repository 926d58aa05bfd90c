package io.cadastre.server.api.top;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.Exists;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.RunningWork;
import io.cadastre.core.api.proto.TopReport;
import io.cadastre.core.api.proto.TopRequest;
import io.cadastre.core.api.proto.TopRow;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** `top` and `fs cancel` on three masters, asked at a follower. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterTopTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private final String storeName = "top-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(storeName);
  private MasterCluster cluster;
  private MetadataClient client;
  private Shell shell;
  private Path home;
  private int follower;

  @BeforeAll
  void start(@TempDir Path directory) {
    home = directory;
    Map<String, String> settings =
        Map.of(
            "cadastre.master.http.enabled", "true",
            "cadastre.master.call.timeout", "10m",
            "cadastre.master.ufs.deadline", "10m");
    cluster = new MasterCluster(directory, PlantedBug.NONE, settings);
    client = cluster.client();
    follower = (cluster.leader() + 1) % MasterCluster.SIZE;
    shell = new Shell(directory, String.join(",", cluster.addresses()));
    for (String name : List.of("list", "load", "diff", "task", "tree/a")) {
      store.write(name + "/file", 1);
    }
    client.mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true));
    client.loadMetadata("/m", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
  }

  @AfterEach
  void clearFaults() {
    store.faults().clear();
  }

  @AfterAll
  void stop() {
    client.close();
    cluster.close();
    MemoryStore.forget(storeName);
  }

  private TopReport top() {
    return client
        .pinnedTo(cluster.address(follower))
        .admin()
        .top(TopRequest.newBuilder().setLimit(100).build());
  }

  private Optional<TopRow> user(String name) {
    return top().getUsersList().stream().filter(row -> row.getUser().equals(name)).findAny();
  }

  private HttpRequest.Builder request(int member, String user, String target) {
    String port = cluster.place(member).replaceFirst(".*:", "");
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
        .header("Cadastre-User", user);
  }

  private CompletableFuture<String> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  private String cancel(String user, String id) {
    return send(request(follower, user, "/v1/cancel")
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{\"id\":\"" + id + "\"}")))
        .join();
  }

  /** The window is short, so a slow host repeats the call until a report has it. */
  private TopRow counted(String user, Runnable call) {
    return await()
        .until(
            () -> {
              call.run();
              return user(user);
            },
            Optional::isPresent)
        .orElseThrow();
  }

  private RunningWork running(String operation, String path) {
    return await()
        .until(
            () ->
                top().getRunningList().stream()
                    .filter(it -> it.getOperation().equals(operation) && it.getPath().equals(path))
                    .findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private void awaitIdle() {
    await().until(() -> top().getRunningTotal() == 0);
  }

  private Gate pauseListing(String directory) {
    return store.faults().on(StoreOperation.LIST).at(directory).pause();
  }

  private CompletableFuture<Said> inBackground(String... arguments) {
    return CompletableFuture.supplyAsync(
        () -> shell.run(arguments), task -> new Thread(task).start());
  }

  @Test
  void everyProtocolIsCountedOnEveryMaster() {
    MetadataClient piped = client.withCaller(new CallerIdentity("piped", List.of()));
    assertThat(counted("piped", () -> piped.getStatus("/m")).getLastPath()).isEqualTo("/m");

    ManagedChannel channel =
        NettyChannelBuilder.forTarget(cluster.address(cluster.leader())).usePlaintext().build();
    CallRequest exists =
        CallRequest.newBuilder()
            .setCaller(Caller.newBuilder().setUser("unary"))
            .setExists(Exists.newBuilder().setPath("/"))
            .build();
    TopRow unary =
        counted("unary", () -> MetadataServiceGrpc.newBlockingStub(channel).call(exists));
    channel.shutdownNow();
    assertThat(unary.getLastOperation()).isEqualTo("exists");

    for (int member = 0; member < MasterCluster.SIZE; member++) {
      HttpRequest.Builder status = request(member, "web" + member, "/v1/status?path=/missing");
      TopRow row = counted("web" + member, () -> send(status).join());
      assertThat(row.getErrorsPerSecond()).isPositive();
      assertThat(row.getLastAddress()).startsWith("127.0.0.1:");
    }
    HttpRequest.Builder list = request(follower, "lister", "/v1/list?path=/");
    assertThat(counted("lister", () -> send(list).join()).getLastOperation()).isEqualTo("list");
    HttpRequest.Builder typo = request(follower, "clumsy", "/v1/stauts");
    assertThat(counted("clumsy", () -> send(typo).join()).getLastOperation())
        .isEqualTo("rejected_request");
  }

  @Test
  void aListingThatWaitsForItsStoreIsCancelledByItsUserOnly() {
    Gate gate = pauseListing("list");
    CompletableFuture<String> listing =
        send(request(cluster.leader(), "ann", "/v1/list?path=/m/list&syncInterval=0&timeout=5m"));
    RunningWork work = running("list", "/m/list");
    assertThat(work.getUser()).isEqualTo("ann");

    assertThat(cancel("bob", work.getId())).contains("PERMISSION_DENIED");
    assertThat(cancel("ann", work.getId())).contains("\"cancelled\":true");

    assertThat(listing.join()).contains("CANCELLED", "cancelled by the user 'ann'");
    assertThat(cancel("ann", work.getId())).contains("NOT_FOUND");
    gate.release();
  }

  @Test
  void aForegroundLoadAndADiffAreCancelledFromTheCommandLine() {
    Gate loading = pauseListing("load");
    CompletableFuture<Said> load = inBackground("fs", "load-metadata", "--force", "/m/load");
    String id = running("load", "/m/load").getId();
    assertThat(shell.run("top").succeeds().out()).containsPattern(id + " +load +RUNNING .*/m/load");
    shell.run("fs", "cancel", id).succeeds();
    loading.release();
    assertThat(load.join().err()).contains("cancelled by the user 'admin'", "so far are kept");

    Gate comparing = pauseListing("diff");
    CompletableFuture<Said> diff = inBackground("fs", "diff", "/m/diff");
    shell.run("fs", "cancel", running("diff", "/m/diff").getId()).succeeds();
    assertThat(diff.join().err()).contains("cancelled by the user 'admin'");
    comparing.release();
    awaitIdle();
  }

  @Test
  void aBackgroundLoadAndARecursiveDeleteAreCancelledOverHttp() {
    Gate loading = pauseListing("task");
    shell.run("fs", "load-metadata", "-R", "--force", "--async", "/m/task").succeeds();
    String id = running("load", "/m/task").getId();
    assertThat(cancel("bob", id)).contains("PERMISSION_DENIED");
    assertThat(cancel("admin", id)).contains("\"cancelled\":true");
    assertThat(shell.run("fs", "cancel", "--json", id).succeeds().out())
        .contains("\"changed\":false");
    loading.release();

    // Otherwise the delete would wait in its sync, and not in its own comparison.
    client.setPolicy("/m/tree", Map.of("cadastre.user.file.metadata.sync.interval", "-1"));
    Gate checking = pauseListing("tree/a");
    CompletableFuture<Said> delete = inBackground("fs", "rm", "-R", "--yes", "/m/tree");
    assertThat(cancel("admin", running("delete", "/m/tree").getId()))
        .contains("\"cancelled\":true");
    assertThat(running("delete", "/m/tree").getState()).isEqualTo("CANCELLING");
    checking.release();
    delete.join();
    awaitIdle();
  }

  @Test
  void wrongInputIsNamed() {
    shell.run("top", "--sort", "size").refuses(2, "--sort", "rate, time or latency", "'size'");
    shell.run("top", "--limit", "0").refuses(2, "--limit", "1 to 100");
    shell.run("top", "--depth", "6").refuses(2, "--depth", "1 to 5");
    shell.run("top", "--interval", "2").refuses(2, "--interval", "2s");
    shell.run("top", "--master", "m9").refuses(2, "no master 'm9'", "m1, m2, m3");
    shell.run("fs", "cancel", "data").refuses(2, "'data' is not an absolute path, a task id");
    shell.run("fs", "cancel", "1@m9").refuses(2, "no master 'm9'");
    shell.run("fs", "cancel", "1@m1").refuses(1, "is not running");
    assertThat(send(request(follower, "admin", "/v1/top?limit=101")).join()).contains("1 to 100");
    assertThat(cancel("admin", "")).contains("INVALID_ARGUMENT");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aReportNeedsNoLeaderAndNamesMastersThatAreDown() {
    int one = (follower + 1) % MasterCluster.SIZE;
    int other = (follower + 2) % MasterCluster.SIZE;
    cluster.kill(one);
    cluster.kill(other);
    await()
        .untilAsserted(() ->
            assertThat(shell.run("top").out())
                .contains(
                    MasterCluster.name(one) + " did not answer",
                    MasterCluster.name(other) + " did not answer"));
  }
}
