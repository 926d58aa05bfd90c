package io.cadastre.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.block.Frames;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.token.AccessToken;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Requests that wait or stream while their caller loses a token, a group or a permission. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
class LostRightsTest {
  private static final Duration WAIT = Duration.ofSeconds(60);

  private final String storeName = "rights-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(storeName).setOwnership(true);
  private final HttpClient http = HttpClient.newHttpClient();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Path directory;
  private TestMaster master;
  private MetadataClient admin;
  private AccessToken token;
  private MetadataClient alice;

  enum Loss {
    TOKEN(ErrorCode.UNAUTHENTICATED),
    GROUP(ErrorCode.PERMISSION_DENIED);

    final ErrorCode code;

    Loss(ErrorCode code) {
      this.code = code;
    }
  }

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    Path groups = Files.writeString(directory.resolve("groups"), "");
    master =
        TestMaster.in(directory.resolve("master"))
            .with("cadastre.security.authentication", "simple, token")
            .with("cadastre.security.groups.file", groups.toString())
            .withHttp()
            .start();
    admin = master.client();
    store.attributes("", "admin", "staff", 0755);
    admin.mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true));
  }

  @AfterEach
  void heal() {
    store.faults().clear();
    alice.close();
  }

  @AfterAll
  void stop() {
    threads.shutdownNow();
    master.close();
    MemoryStore.forget(storeName);
  }

  /** Gives alice a new token, and the group team from the source that she is going to lose. */
  private void admitAlice(Loss loss) throws IOException {
    token =
        admin.createToken(
            "alice", loss == Loss.TOKEN ? List.of("team") : List.of(), Duration.ofHours(1));
    Path file = Files.writeString(directory.resolve("token"), token.secretText());
    alice =
        MetadataClient.builder().masters(List.of(master.address())).token("file:" + file).build();
    if (loss == Loss.GROUP) {
      setMembership(true);
    }
  }

  private void setMembership(boolean member) throws IOException {
    Files.writeString(directory.resolve("groups"), member ? "team = alice" : "");
    await().until(() -> alice.whoAmI().value().getGroupsList().contains("team") == member);
  }

  private void lose(Loss loss) throws IOException {
    if (loss == Loss.TOKEN) {
      admin.revokeToken(token.id());
    } else {
      setMembership(false);
    }
  }

  private void createTeamDirectory(String path) {
    admin.createDirectory(path);
    admin.setAttributes(path, AttributeChanges.NONE.group("team").mode(0770));
  }

  private CompletableFuture<String> send(String target, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/v1/" + target))
            .header("Authorization", "Bearer " + token.secretText());
    if (body != null) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body));
    }
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
        .thenApply(HttpResponse::body);
  }

  private CompletableFuture<String> get(String target) {
    return send(target, null);
  }

  /** Returns the error code of a call of the Java client, or OK. */
  private CompletableFuture<String> outcome(Runnable call) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            call.run();
            return "OK";
          } catch (MetadataException e) {
            return e.code().name();
          }
        },
        threads);
  }

  private void awaitCallsInProgress(int count) {
    await()
        .until(() ->
            master
                .http("/metrics")
                .lines()
                .anyMatch(
                    line -> line.matches("cadastre_calls_in_progress\\S* " + count + "(\\.0)?")));
  }

  @ParameterizedTest
  @EnumSource
  void aWaitingRequestDeliversAndChangesNothingAfterTheLoss(Loss loss) throws IOException {
    admitAlice(loss);
    String feed = "/feed-" + loss;
    createTeamDirectory(feed);
    admin.feeds().create(feed, FeedOptions.DEFAULT);
    String position = alice.feeds().read(feed, "now", 10, Duration.ZERO).value().getPosition();
    String team = loss.name();
    List<Gate> gates = new ArrayList<>();
    for (String name : List.of("/list", "/grpc", "/diff", "/stat")) {
      store.write(team + name + "/secret", 1);
      store.attributes(team + name, "admin", "team", 0770);
    }
    store.attributes(team, "admin", "team", 0770);
    String mounted = "/m/" + team;
    admin.getStatus(mounted + "/diff");
    admin.getStatus(mounted + "/stat");
    for (String name : List.of("/list", "/grpc", "/diff")) {
      gates.add(store.faults().on(StoreOperation.LIST).at(team + name).pause());
    }
    for (String name : List.of("/stat/secret", "/stat/absent", "/stat/new")) {
      gates.add(store.faults().on(StoreOperation.STATUS).at(team + name).pause());
    }

    List<CompletableFuture<String>> requests =
        List.of(
            get("changes?path=" + feed + "&wait=60s&from=" + position),
            outcome(() -> alice.feeds().read(feed, position, 10, WAIT)),
            get("list?path=" + mounted + "/list"),
            outcome(() ->
                drain(alice.list(mounted + "/grpc", ListOptions.DEFAULT.withRecursive(true)))),
            get("diff?path=" + mounted + "/diff"),
            get("status?path=" + mounted + "/stat/secret"),
            get("status?path=" + mounted + "/stat/absent"),
            send("mkdir", "{\"path\":\"" + mounted + "/stat/new\"}"));
    gates.forEach(gate -> gate.awaitArrival(Waits.TIMEOUT));
    awaitCallsInProgress(5);
    lose(loss);
    admin.createDirectory(feed + "/secret");
    gates.forEach(Gate::release);

    assertThat(requests.stream().map(CompletableFuture::join))
        .allSatisfy(response ->
            assertThat(response).containsAnyOf(loss.code.name(), "The groups of 'alice' changed"));
    assertThat(store.exists(team + "/stat/new")).isFalse();
  }

  private static void drain(ListStream listing) {
    try (listing) {
      listing.forEachRemaining(page -> {});
    }
  }

  @Test
  void aComparisonEndsWhenItsDirectoryIsClosed() throws IOException {
    admitAlice(Loss.TOKEN);
    createTeamDirectory("/m/compared");
    Gate gate = store.faults().on(StoreOperation.LIST).at("compared").pause();
    CompletableFuture<String> diff = outcome(() -> alice.diff("/m/compared", false, found -> {}));
    gate.awaitArrival(Waits.TIMEOUT);

    admin.setAttributes("/m/compared", AttributeChanges.NONE.mode(0700));

    assertThat(diff).succeedsWithin(WAIT).isEqualTo("PERMISSION_DENIED");
    gate.release();
  }

  @Test
  void aListingDoesNotContinueInADirectoryThatWasClosed() throws IOException {
    admitAlice(Loss.TOKEN);
    createTeamDirectory("/listed");
    createTeamDirectory("/listed/z");
    admin.createDirectory("/listed/z/secret");
    // With names that long, the transport is full long before the listing reaches z.
    admin
        .batch(
            IntStream.range(0, 1_500)
                .mapToObj(i -> "/listed/%05d-%s".formatted(i, "x".repeat(200)))
                .map(path -> Operation.createDirectory(path, DirectoryOptions.DEFAULT))
                .toList())
        .forEach(CompletableFuture::join);
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(master.address())
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .build();
    try {
      Iterator<ListPage> pages =
          MetadataServiceGrpc.newBlockingStub(channel)
              .list(
                  ListRequest.newBuilder()
                      .setBlockVersion(Frames.VERSION)
                      .setPath("/listed")
                      .setRecursive(true)
                      .setPageEntries(10)
                      .setCaller(Caller.newBuilder().setUser("alice").addGroups("team"))
                      .build());
      ListPage last = pages.next();

      admin.setAttributes("/listed/z", AttributeChanges.NONE.mode(0700));

      while (pages.hasNext()) {
        last = pages.next();
      }
      assertThat(last.getError().getCode()).isEqualTo("PERMISSION_DENIED");
    } finally {
      channel.shutdownNow();
    }
  }
}
