package io.cadastre.server.namespace.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.client.TreeChanges;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.ChangeTree;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** `chmod -R`, `chown -R` and `chgrp -R` as one operation that the cluster goes on with. */
@Timeout(300)
class TreeChangerTest {
  private final String name = "trees-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name);
  private TestMaster master;
  private MetadataClient admin;

  @BeforeEach
  void start(@TempDir Path directory) {
    master = TestMaster.in(directory).withInMemoryJournal().start();
    admin = master.client();
  }

  @AfterEach
  void stop() {
    store.faults().clear();
    master.close();
    MemoryStore.forget(name);
  }

  private void directory(String path) {
    admin.createDirectory(path, DirectoryOptions.DEFAULT.withParents(true));
  }

  private void files(String directory, int count) {
    List<Operation<Done>> creates = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      creates.add(
          Operation.createFile(
              String.format("%s/f%05d", directory, i), FileOptions.DEFAULT.withComplete(true)));
    }
    for (CompletableFuture<Answer<Done>> made : admin.batch(creates)) {
      made.join();
    }
  }

  private LoadTask change(MetadataClient client, String path, TreeChanges changes) {
    return client.changeTree(path, changes, progress -> {});
  }

  private FileStatus status(String path) {
    return admin.getStatus(path).value();
  }

  /** Owner, group and mode of all below a path. */
  private Map<String, String> attributes(String path) {
    Map<String, String> found = new TreeMap<>();
    try (ListStream pages = admin.list(path, ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page ->
          page.entries()
              .forEach(entry ->
                  found.put(
                      entry.getPath(),
                      entry.getOwner()
                          + ":"
                          + entry.getGroup()
                          + " "
                          + Integer.toOctalString(entry.getMode()))));
    }
    return found;
  }

  @Test
  void aTreeOfManyBatchesIsChangedWithItsTopAndNothingBesideIt() {
    directory("/t/a/b");
    directory("/t/c");
    directory("/beside");
    files("/t/a/b", 450);
    files("/t/c", 3);

    LoadTask done =
        change(
            admin,
            "/t",
            TreeChanges.NONE.withOwner("alice").withGroup("staff").withMode("u=rwX,go="));

    // The top, three directories, 453 files.
    assertThat(done.getProgress().getUpdated()).isEqualTo(457);
    assertThat(done.getProgress().getFailed()).isZero();
    assertThat(done.getState()).isEqualTo("DONE");
    assertThat(done.getChange().getMode()).isEqualTo("u=rwX,go=");
    assertThat(status("/t").getOwner()).isEqualTo("alice");
    assertThat(status("/t").getMode()).isEqualTo(0700);
    Map<String, String> below = attributes("/t");
    assertThat(below).hasSize(456).containsEntry("/t/a/b", "alice:staff 700");
    assertThat(below.values()).containsOnly("alice:staff 700", "alice:staff 600");
    assertThat(status("/beside").getOwner()).isEqualTo("admin");
  }

  @Test
  void aFileIsATreeOfOne() {
    files("/", 1);
    assertThat(
            change(admin, "/f00000", TreeChanges.NONE.withMode("600")).getProgress().getUpdated())
        .isEqualTo(1);
    assertThat(status("/f00000").getMode()).isEqualTo(0600);
  }

  @Test
  void whoIsNoSuperuserChangesWhatIsHisAndIsToldOfTheRest() {
    directory("/t/hers/deep");
    directory("/t/closed/in");
    files("/t/hers/deep", 2);
    files("/t/hers", 1);
    change(admin, "/t", TreeChanges.NONE.withOwner("alice"));
    admin.setAttributes("/t/hers/f00000", AttributeChanges.NONE.owner("bob"));
    admin.setAttributes("/t/closed", AttributeChanges.NONE.owner("bob").mode(0700));
    // Closed to herself, until the change itself opens it.
    admin.setAttributes("/t/hers/deep", AttributeChanges.NONE.mode(0));

    MetadataClient alice = admin.withCaller(new CallerIdentity("alice", List.of("staff")));
    LoadTask done = change(alice, "/t", TreeChanges.NONE.withMode("u+rwx").withGroup("staff"));

    // Bob's directory itself, what is in it (named once), and bob's file.
    assertThat(done.getProgress().getFailuresList())
        .extracting(failure -> failure.getPath() + " " + failure.getCode())
        .containsExactly(
            "/t/closed PERMISSION_DENIED",
            "/t/closed PERMISSION_DENIED",
            "/t/hers/f00000 PERMISSION_DENIED");
    assertThat(done.getProgress().getUpdated()).isEqualTo(5);
    assertThat(status("/t/hers/deep/f00001").getGroup()).isEqualTo("staff");
    assertThat(status("/t/hers/deep").getMode()).isEqualTo(0700);
    assertThat(status("/t/closed/in").getGroup()).isNotEqualTo("staff");
    // Nobody but a super-user gives anything away.
    assertThat(
            change(alice, "/t/hers", TreeChanges.NONE.withOwner("bob")).getProgress().getUpdated())
        .isZero();
  }

  @Test
  void onAWritableMountTheStoreIsChangedAlsoWhatWasNeverListed() {
    store.write("d/deep/f", 1);
    store.write("g", 1);
    admin.mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true));

    LoadTask done = change(admin, "/m", TreeChanges.NONE.withMode("go-rwx"));

    assertThat(done.getProgress().getFailuresList()).isEmpty();
    assertThat(done.getProgress().getUpdated()).isEqualTo(5);
    assertThat(attributes("/m"))
        .isEqualTo(
            Map.of(
                "/m/d", "store:store 700",
                "/m/d/deep", "store:store 700",
                "/m/d/deep/f", "store:store 600",
                "/m/g", "store:store 600"));
    // The store has it too: a comparison finds no difference.
    List<Object> differences = new ArrayList<>();
    admin.diff("/m", true, differences::add);
    assertThat(differences).isEmpty();
  }

  @Test
  void aNewLeaderGoesOnWhereTheLastOneWas() {
    directory("/t/a");
    files("/t/a", 300);
    for (int i = 0; i < 30; i++) {
      store.write("f" + i, 1);
    }
    admin.mount("/t/m", store.uri(), MountOptions.DEFAULT.withWritable(true));
    Gate gate = store.faults().on(StoreOperation.SET_ATTRIBUTES).at("f20").pause();
    long id = admin.startChange("/t", TreeChanges.NONE.withMode("u=rwX,go=")).value().getTaskId();
    gate.awaitArrival();
    assertThat(admin.listTasks(id, 0).value().getTasks(0).getState()).isEqualTo("RUNNING");
    // Others are not kept waiting.
    admin.createDirectory("/t/a/meanwhile");

    master.stop();
    gate.release();
    store.faults().clear();
    master.start();

    await().until(() -> admin.listTasks(id, 0).value().getTasks(0).getEndedMillis() > 0);
    LoadTask done = admin.listTasks(id, 0).value().getTasks(0);
    assertThat(done.getState()).isEqualTo("DONE");
    assertThat(done.getProgress().getFailuresList()).isEmpty();
    assertThat(attributes("/t/m").values()).hasSize(30).containsOnly("store:store 600");
    assertThat(attributes("/t/a").values()).contains("admin:supergroup 600");
  }

  @Test
  void aChangeCanBeStopped() {
    store.write("f", 1);
    store.write("g", 1);
    admin.mount("/m", store.uri(), MountOptions.DEFAULT.withWritable(true));
    Gate gate = store.faults().on(StoreOperation.SET_ATTRIBUTES).at("").pause();
    long id = admin.startChange("/m", TreeChanges.NONE.withMode("700")).value().getTaskId();
    gate.awaitArrival();
    assertThat(admin.cancelTask(id).value().getChanged()).isTrue();
    gate.release();
    await().until(() -> admin.listTasks(id, 0).value().getTasks(0).getEndedMillis() > 0);
    assertThat(admin.listTasks(id, 0).value().getTasks(0).getState()).isEqualTo("CANCELLED");
    assertThat(attributes("/m").values()).containsOnly("store:store 644");
  }

  @Test
  void aRetriedCallIsTheSameChange() {
    directory("/t");
    CallRequest request =
        CallRequest.newBuilder()
            .setCaller(Caller.newBuilder().setUser("admin"))
            .setOperationId(
                OperationId.newBuilder()
                    .setMintedMillis(System.currentTimeMillis())
                    .setClient(77)
                    .setSequence(1))
            .setChangeTree(ChangeTree.newBuilder().setPath("/t").setMode("700"))
            .build();
    ManagedChannel channel = NettyChannelBuilder.forTarget(master.address()).usePlaintext().build();
    try {
      var stub = MetadataServiceGrpc.newBlockingStub(channel);
      Done first = stub.call(request).getDone();
      Done second = stub.call(request).getDone();
      assertThat(first.getTaskId()).isPositive();
      assertThat(second.getTaskId()).isEqualTo(first.getTaskId());
      assertThat(second.getRepeated()).isTrue();
      assertThat(admin.listTasks(0, 0).value().getTasksList()).hasSize(1);
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void whatCannotBeginIsRefusedAtOnce() {
    directory("/t");
    admin.mount("/ro", store.uri(), MountOptions.DEFAULT);
    refused(ErrorCode.NOT_FOUND, "/none", TreeChanges.NONE.withMode("700"));
    refused(ErrorCode.READ_ONLY, "/ro", TreeChanges.NONE.withMode("700"));
    refused(ErrorCode.INVALID_ARGUMENT, "/t", TreeChanges.NONE);
    refused(ErrorCode.INVALID_ARGUMENT, "/t", TreeChanges.NONE.withMode("rwx"));
    refused(ErrorCode.INVALID_ARGUMENT, "/t", TreeChanges.NONE.withMode("a+X,u+x"));
    refused(ErrorCode.INVALID_ARGUMENT, "/t", TreeChanges.NONE.withOwner("a b"));
    assertThat(admin.listTasks(0, 0).value().getTasksList()).isEmpty();
  }

  private void refused(ErrorCode code, String path, TreeChanges changes) {
    assertThatThrownBy(() -> admin.startChange(path, changes))
        .isInstanceOfSatisfying(MetadataException.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
