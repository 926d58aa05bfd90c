package io.cadastre.server.namespace.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.CallResponse;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.Exists;
import io.cadastre.core.api.proto.GetStatus;
import io.cadastre.core.api.proto.ListMounts;
import io.cadastre.core.api.proto.ListPage;
import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.ReadLevel;
import io.cadastre.core.api.proto.ServedAt;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.block.FrameReader;
import io.cadastre.core.block.Frames;
import io.cadastre.core.config.ReadFrom;
import io.cadastre.server.bootstrap.PlantedBug;
import io.cadastre.server.testing.Lookups;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.testing.MemoryStore;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Masters that do not lead answer reads. Three real ones; the last test loses the leader. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FollowerReadsTest {
  private static final Caller ADMIN = Caller.newBuilder().setUser("admin").build();

  private final List<ManagedChannel> channels = new ArrayList<>();
  private Path store;
  private MasterCluster cluster;
  private MetadataClient client;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    store = Files.createDirectory(directory.resolve("store"));
    cluster =
        new MasterCluster(
            directory.resolve("masters"),
            PlantedBug.NONE,
            Map.of(
                "cadastre.master.read.wait.max",
                "3s",
                "cadastre.user.file.metadata.sync.interval",
                "-1"));
    client = cluster.client();
    for (String address : cluster.addresses()) {
      channels.add(NettyChannelBuilder.forTarget(address).usePlaintext().build());
    }
    awaitAllAnswer();
  }

  /** A master that has just started refuses reads until it has heard the leader. */
  private void awaitAllAnswer() {
    await()
        .ignoreException(StatusRuntimeException.class)
        .until(() ->
            IntStream.range(0, MasterCluster.SIZE)
                .noneMatch(master -> ask(master, mounts()).hasError()));
  }

  @AfterAll
  void stop() {
    channels.forEach(ManagedChannel::shutdownNow);
    client.close();
    cluster.close();
  }

  private int follower(int which) {
    return (cluster.leader() + 1 + which) % MasterCluster.SIZE;
  }

  private CallResponse ask(int master, CallRequest.Builder request) {
    return MetadataServiceGrpc.newBlockingStub(channels.get(master))
        .call(request.setCaller(ADMIN).setAnyMaster(true).build());
  }

  private static CallRequest.Builder exists(String path) {
    return CallRequest.newBuilder().setExists(Exists.newBuilder().setPath(path));
  }

  private static CallRequest.Builder mounts() {
    return CallRequest.newBuilder().setListMounts(ListMounts.getDefaultInstance());
  }

  @Test
  @Order(1)
  void whatWasAnsweredIsThereOnEveryMasterAtOnce() {
    long newest = 0;
    for (int i = 0; i < 300; i++) {
      String path = "/written-" + i;
      client.createDirectory(path);
      CallResponse answer = ask(i % MasterCluster.SIZE, exists(path));
      assertThat(answer.getError().getMessage()).isEmpty();
      assertThat(answer.getExists()).as(path).isTrue();
      ServedAt served = answer.getServed();
      assertThat(served.getStateIndex()).as("never back").isGreaterThanOrEqualTo(newest);
      assertThat(served.getAgeMillis()).isZero();
      assertThat(served.getEpoch()).isEqualTo(1);
      newest = served.getStateIndex();
    }
  }

  /** As programs do that do not know of it, and have to find the leader. */
  @Test
  @Order(2)
  void whoDoesNotAllowItIsSentToTheLeader() {
    CallResponse answer =
        MetadataServiceGrpc.newBlockingStub(channels.get(follower(0)))
            .call(exists("/written-0").setCaller(ADMIN).build());
    assertThat(answer.getError().getCode()).isEqualTo("NOT_LEADER");
    assertThat(answer.getError().getLeader()).isEqualTo(cluster.address(cluster.leader()));
  }

  @Test
  @Order(3)
  void aSessionSeesWhatItHasSeenAndNothingThatIsNotThere() {
    client.createDirectory("/session");
    ServedAt seen = ask(cluster.leader(), mounts()).getServed();
    CallRequest.Builder request =
        exists("/session")
            .setReadLevel(ReadLevel.SESSION)
            .setSessionIndex(seen.getStateIndex())
            .setSessionEpoch(seen.getEpoch());
    CallResponse answer = ask(follower(0), request);
    assertThat(answer.getExists()).isTrue();
    assertThat(answer.getServed().getStateIndex()).isGreaterThanOrEqualTo(seen.getStateIndex());
    for (int master = 0; master < MasterCluster.SIZE; master++) {
      assertThat(ask(master, request.clone().setSessionIndex(1L << 40)).getError())
          .satisfies(error -> assertThat(error.getCode()).isEqualTo("INVALID_ARGUMENT"))
          .satisfies(error -> assertThat(error.getMessage()).contains("session_index"));
      assertThat(ask(master, request.clone().setSessionEpoch(7)).getError().getCode())
          .isEqualTo("EPOCH_CHANGED");
    }
  }

  @Test
  @Order(4)
  void whatIsDueIsComparedWithItsStoreByTheLeader() throws Exception {
    Files.writeString(store.resolve("stays"), "stays");
    client.mount("/mount", store.toUri().toString(), MountOptions.DEFAULT);
    SyncOptions always = SyncOptions.newBuilder().setIntervalMillis(0).build();
    for (int i = 0; i < 4; i++) {
      String name = "file-" + i;
      Files.writeString(store.resolve(name), "four");
      CallResponse answer =
          ask(
              follower(i % 2),
              CallRequest.newBuilder()
                  .setGetStatus(GetStatus.newBuilder().setPath("/mount/" + name).setSync(always)));
      assertThat(answer.getError().getMessage()).isEmpty();
      assertThat(answer.getStatus().getSize()).isEqualTo(4);
      assertThat(answer.getStatus().getStoreUri()).endsWith("/" + name);
      assertThat(list(follower(i % 2), "/mount", always)).contains(name);
      Files.delete(store.resolve(name));
      assertThat(list(follower(i % 2), "/mount", always)).doesNotContain(name);
    }
  }

  @Test
  @Order(5)
  void aFollowerReadsAFreshMountedPathFromMemory() throws Exception {
    Files.writeString(Files.createDirectories(store.resolve("db/table/day")).resolve("part"), "1");
    String path = "/mount/db/table/day/part";
    client.getStatus(path);
    int follower = follower(0);
    CallRequest.Builder stat =
        CallRequest.newBuilder().setGetStatus(GetStatus.newBuilder().setPath(path));
    for (CallRequest.Builder read : List.of(stat, exists(path))) {
      Runnable call = () -> assertThat(ask(follower, read).getError().getMessage()).isEmpty();
      new Lookups(cluster.master(follower)::storeReads).assertAtMost(0, call);
    }
  }

  @Test
  @Order(5)
  void aFollowerHasDueAncestorsComparedAndRemembersThat() {
    String name = "ancestors-" + UUID.randomUUID();
    MemoryStore owned = MemoryStore.named(name);
    try {
      owned.write("team/table/f", 1);
      client.mount("/owned", owned.uri(), MountOptions.DEFAULT);
      String file = "/owned/team/table/f";
      MetadataClient bob =
          client
              .withCaller(new CallerIdentity("bob", List.of()))
              .withReadFrom(ReadFrom.ANY)
              .pinnedTo(cluster.address(follower(0)));
      ReadOptions hourly = ReadOptions.DEFAULT.withSyncIntervalMillis(3_600_000);
      ReadOptions local = hourly.withReadLevel(ReadLevel.LOCAL);
      client.getStatus(file, hourly);
      await().until(() -> isFresh(client, file, local));
      assertThat(isFresh(bob, file, local)).as("the ancestors were never compared").isFalse();
      owned.attributes("team", null, null, 0700);

      assertThatThrownBy(() -> bob.getStatus(file, hourly))
          .hasMessage("Permission denied: /owned/team");
      owned.attributes("team", null, null, 0755);
      bob.getStatus(file, hourly.withSyncIntervalMillis(0));
      bob.getStatus(file, hourly);
      assertThat(isFresh(bob, file, local)).isTrue();
    } finally {
      client.unmount("/owned");
      MemoryStore.forget(name);
    }
  }

  /** Whether the first follower answers without the leader. */
  private boolean isFresh(MetadataClient caller, String path, ReadOptions local) {
    MetadataClient pinned =
        caller.withReadFrom(ReadFrom.ANY).pinnedTo(cluster.address(follower(0)));
    return pinned.getStatus(path, local).served().staleReason().isEmpty();
  }

  @Test
  @Order(5)
  void aLocalReadDoesNotWaitForTheStoreUnlessNothingIsKnown() throws Exception {
    Files.createDirectory(store.resolve("local"));
    Files.writeString(store.resolve("local/one"), "1");
    ListRequest request =
        ListRequest.newBuilder()
            .setBlockVersion(Frames.VERSION)
            .setPath("/mount/local")
            .setCaller(ADMIN)
            .setAnyMaster(true)
            .setReadLevel(ReadLevel.LOCAL)
            .setSync(SyncOptions.newBuilder().setIntervalMillis(0))
            .build();
    assertThat(names(page(follower(0), request))).containsExactly("one");
    // The leader journals a little later that it was loaded.
    await().until(() -> page(follower(0), request).getServed().getStaleReason().contains("LOCAL"));
    Files.writeString(store.resolve("local/two"), "2");
    assertThat(names(page(follower(0), request))).containsExactly("one");
  }

  private static List<String> names(ListPage page) {
    return FrameReader.entries(page).stream().map(entry -> entry.getName()).toList();
  }

  private List<String> list(int master, String path, SyncOptions sync) {
    ListPage page =
        page(
            master,
            ListRequest.newBuilder()
                .setBlockVersion(Frames.VERSION)
                .setPath(path)
                .setCaller(ADMIN)
                .setAnyMaster(true)
                .setSync(sync)
                .build());
    return names(page);
  }

  private ListPage page(int master, ListRequest request) {
    ListPage page = MetadataServiceGrpc.newBlockingStub(channels.get(master)).list(request).next();
    assertThat(page.getError().getMessage()).isEmpty();
    return page;
  }

  /** Whichever is left, one that led or one that followed. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Order(6)
  void withoutAMajorityOldStateIsToldAsOldAndNewStateIsRefusedWithTheReason(boolean led) {
    awaitAllAnswer();
    int leader = cluster.leader();
    int left = led ? leader : (leader + 1) % MasterCluster.SIZE;
    assertThat(ask(left, mounts()).hasError()).isFalse();
    for (int master = 0; master < MasterCluster.SIZE; master++) {
      if (master != left) {
        cluster.kill(master);
      }
    }
    CallRequest.Builder bounded = mounts().setReadLevel(ReadLevel.BOUNDED);
    await()
        .untilAsserted(() ->
            assertThat(ask(left, bounded.clone().setBoundMillis(500)).getError().getCode())
                .isEqualTo("UNAVAILABLE"));
    assertThat(ask(left, bounded.clone().setBoundMillis(120_000)).hasError()).isFalse();
    // A read that waited for this timeout would outlast the test.
    CallResponse refused = ask(left, mounts().setTimeoutMillis(600_000));
    assertThat(refused.getError().getCode()).isIn("UNAVAILABLE", "NOT_LEADER");
    assertThat(refused.getError().getMessage()).contains("lead");
    CallResponse local = ask(left, mounts().setReadLevel(ReadLevel.LOCAL));
    assertThat(local.getMounts().getMountsList()).hasSize(1);
    assertThat(local.getServed().getAgeMillis()).isGreaterThan(500);
    cluster.startAll();
  }

  /** An empty disk is no old state of the namespace: "not found" would be a wrong answer. */
  @Test
  @Order(7)
  void aMasterWithoutANamespaceRefusesEvenLocalReads() {
    cluster.killAll();
    IntStream.range(0, MasterCluster.SIZE).forEach(cluster::replaceDisk);
    cluster.startAll();
    for (ReadLevel level : List.of(ReadLevel.LOCAL, ReadLevel.SESSION)) {
      CallResponse found =
          await()
              .ignoreException(StatusRuntimeException.class)
              .until(() -> ask(0, exists("/").setReadLevel(level)), Objects::nonNull);
      ListRequest root =
          ListRequest.newBuilder()
              .setBlockVersion(Frames.VERSION)
              .setPath("/")
              .setCaller(ADMIN)
              .setAnyMaster(true)
              .setReadLevel(level)
              .build();
      ListPage listed = MetadataServiceGrpc.newBlockingStub(channels.get(0)).list(root).next();
      assertThat(
              List.of(
                  found.getError(),
                  listed.getError(),
                  ask(0, mounts().setReadLevel(level)).getError()))
          .allSatisfy(error -> {
            assertThat(error.getCode()).isEqualTo("UNAVAILABLE");
            assertThat(error.getMessage()).contains("no namespace yet");
          });
    }
  }
}
