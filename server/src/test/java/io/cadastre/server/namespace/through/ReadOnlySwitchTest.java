package io.cadastre.server.namespace.through;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.TreeChanges;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.Caller;
import io.cadastre.core.api.proto.CreateDirectory;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.MetadataServiceGrpc;
import io.cadastre.core.api.proto.OperationId;
import io.cadastre.core.api.proto.ReadOnlyStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.error.RetryAdvice;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.namespace.upkeep.IncompleteFiles;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.lock.LockRequest;
import io.cadastre.server.transaction.lock.LockedPaths;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.StoreOperation;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How the read-only switch meets changes in each stage, reads, and the leader's own work. */
@Timeout(300)
class ReadOnlySwitchTest {
  private static final Duration HANG = Duration.ofMinutes(1);
  private static final ReadOptions NOW = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
  private static final DeleteOptions RECURSIVE = DeleteOptions.DEFAULT.withRecursive(true);

  private WritableMount mount;
  private MetadataClient client;

  @BeforeEach
  void start(@TempDir Path directory) {
    mount = new WritableMount(directory, "20s");
    client = mount.client.withTimeout(HANG);
  }

  @AfterEach
  void stop() {
    mount.close();
  }

  private ReadOnlyStatus turnOn() {
    return client.readOnly().turnOn("drill", status -> {}).status();
  }

  /** Returns when the switch is on and waits for an earlier change. */
  private CompletableFuture<ReadOnlyStatus> beginTurningOn() {
    CompletableFuture<ReadOnlyStatus> waits = new CompletableFuture<>();
    CompletableFuture<ReadOnlyStatus> on =
        CompletableFuture.supplyAsync(
            () -> client.readOnly().turnOn("", waits::complete).status(),
            work -> new Thread(work).start());
    CompletableFuture.anyOf(waits, on).join();
    assertThat(on).isNotDone();
    return on;
  }

  private static MetadataException failure(CompletableFuture<?> call) {
    return (MetadataException) catchThrowableOfType(ExecutionException.class, call::get).getCause();
  }

  private CompletableFuture<Answer<Done>> mkdir(String path) {
    return client.submit(Operation.createDirectory(path, DirectoryOptions.DEFAULT));
  }

  @Test
  void everyKindOfChangeIsRefusedForGoodWithoutARequestToTheStore() {
    mount.file("/data/file", 1);
    client.createFile("/incomplete");
    client.setPolicy("/data", Map.of("cadastre.user.file.metadata.sync.interval", "0"));
    turnOn();
    long lookups = mount.store.requests(StoreOperation.STATUS);

    for (Operation<Done> change :
        List.of(
            Operation.createDirectory("/new", DirectoryOptions.DEFAULT),
            Operation.createDirectory("/data", DirectoryOptions.DEFAULT.withParents(true)),
            Operation.createFile("/data/new", FileOptions.DEFAULT),
            Operation.completeFile("/incomplete", CompleteOptions.DEFAULT.withSize(1)),
            Operation.delete("/data/file", DeleteOptions.DEFAULT),
            Operation.rename("/data/file", "/data/moved", false),
            Operation.setAttributes("/data/file", AttributeChanges.NONE.mode(0600)),
            Operation.startChange("/data", TreeChanges.NONE.withOwner("alice")),
            Operation.mount("/other", "memory://other/", MountOptions.DEFAULT),
            Operation.updateMount("/data", MountChanges.NONE.withWritable(false)),
            Operation.unmount("/data"),
            Operation.unsetPolicy("/data", List.of()))) {
      MetadataException refusal = failure(client.submit(change));
      assertThat(refusal.code()).as("%s", change).isEqualTo(ErrorCode.READ_ONLY);
      assertThat(refusal).hasMessageContaining("set by admin: drill");
      assertThat(refusal.advice())
          .isEqualTo(new RetryAdvice(RetryAdvice.Retry.NEVER, RetryAdvice.Outcome.FAILED));
    }

    assertThat(mount.store.requests(StoreOperation.STATUS)).isEqualTo(lookups);
    client.readOnly().turnOff();
    client.delete("/data/file", DeleteOptions.DEFAULT);
  }

  @Test
  void aChangeThatWaitsForALockIsRefused() throws Exception {
    LockRequest locks = LockRequest.forWrite(NamespacePath.of("/late"));
    LockedPaths held = mount.master.leadership().locks().tryAcquire(locks).orElseThrow();
    CompletableFuture<Answer<Done>> late = mkdir("/late");
    await().until(() -> mount.master.leadership().locks().snapshot(0).waiting() == 1);

    turnOn();
    held.close();

    assertThat(failure(late).code()).isEqualTo(ErrorCode.READ_ONLY);
    assertThat(mount.exists("/late")).isFalse();
  }

  @Test
  void anOpenIntentIsRefusedIfItsStoreWasNotAskedYet() throws Exception {
    Stops stops = new Stops();
    mount.master.withFailpoints(stops.at(Failpoints.Point.INTENT_OPENED)).restart();
    CompletableFuture<Answer<Done>> change = mkdir("/data/new");
    stops.await(1);

    CompletableFuture<ReadOnlyStatus> on = beginTurningOn();
    stops.release();

    on.get();
    assertThat(failure(change).code()).isEqualTo(ErrorCode.READ_ONLY);
    assertThat(mount.store.exists("new")).isFalse();
  }

  @Test
  void turningOnWaitsForAChangeInTheStoreEvenUnderANewLeader() throws Exception {
    Stops stops = new Stops();
    mount.master.withFailpoints(stops.at(Failpoints.Point.STORE_CHANGE_DONE)).restart();
    CompletableFuture<Answer<Done>> change = mkdir("/data/new");
    stops.await(1);
    CompletableFuture<ReadOnlyStatus> on = beginTurningOn();

    mount.store.faults().on(StoreOperation.STATUS).fail(UfsException.Kind.UNKNOWN);
    mount.master.kill();
    mount.master.withFailpoints(Failpoints.NONE).start();
    stops.release();
    assertThat(client.readOnly().status().getFinishingChanges()).isEqualTo(1);
    MetadataClient impatient = client.withTimeout(Duration.ofSeconds(2));
    assertThat(WritableMount.code(() -> impatient.readOnly().turnOn("", status -> {})))
        .isEqualTo(ErrorCode.PARTIAL);
    assertThat(change).isNotDone();
    mount.store.faults().clear();

    on.get();
    assertThat(mount.exists("/data/new")).isTrue();
    assertThat(change.get().value().getRepeated()).isTrue();
  }

  @Test
  void aRetryGetsItsFirstResponseWhateverTheSwitchSays() {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(mount.master.address()).usePlaintext().build();
    try {
      var calls = MetadataServiceGrpc.newBlockingStub(channel);
      CallRequest early = mkdirRequest(1, "/early");
      CallRequest refused = mkdirRequest(2, "/refused");
      long id = calls.call(early).getDone().getInodeId();

      turnOn();
      assertThat(calls.call(early).getDone().getInodeId()).isPositive().isEqualTo(id);
      assertThat(calls.call(refused).getError().getCode()).isEqualTo("READ_ONLY");

      client.readOnly().turnOff();
      assertThat(calls.call(refused).getError().getCode()).isEqualTo("READ_ONLY");
      assertThat(mount.exists("/refused")).isFalse();
    } finally {
      channel.shutdownNow();
    }
  }

  private static CallRequest mkdirRequest(long sequence, String path) {
    return CallRequest.newBuilder()
        .setCaller(Caller.newBuilder().setUser("admin"))
        .setOperationId(
            OperationId.newBuilder()
                .setClient(77)
                .setSequence(sequence)
                .setMintedMillis(System.currentTimeMillis()))
        .setCreateDirectory(CreateDirectory.newBuilder().setPath(path))
        .build();
  }

  @Test
  void readsSyncsLoadsAndTokensKeepWorking() {
    mount.file("/data/gone", 1);
    turnOn();
    mount.store.remove("gone");
    mount.store.write("read", 1);
    mount.store.write("loaded/file", 1);

    Answer<FileStatus> read = client.getStatus("/data/read", NOW);
    assertThat(read.served().staleReason()).isEmpty();
    client.startLoad("/data", LoadOptions.DEFAULT.withRecursive(true).withForce(true));
    await().until(() -> mount.exists("/data/loaded/file") && !mount.exists("/data/gone"));
    client.revokeToken(client.createToken("alice", List.of(), Duration.ZERO).id());
  }

  @Test
  void incompleteFilesDoNotExpire() throws Exception {
    client.createFile("/incomplete");
    turnOn();
    // It has no write path, so it would fail if it tried to expire the file.
    IncompleteFiles expiry = new IncompleteFiles(null, null, -HANG.toMillis(), 7, 0);

    assertThat(expiry.runOnce(mount.master.leadership())).isEqualTo(7);
  }

  @Test
  void aRecursiveChangeOfOwnersPausesAndLosesNoEntry() {
    mount.file("/data/tree/a", 1);
    mount.file("/data/tree/b", 1);
    Gate gate = mount.store.faults().on(StoreOperation.SET_ATTRIBUTES).at("tree").pause();
    long task =
        client.startChange("/data/tree", TreeChanges.NONE.withOwner("alice")).value().getTaskId();
    gate.awaitArrival(HANG);

    CompletableFuture<ReadOnlyStatus> on = beginTurningOn();
    gate.release();
    on.join();
    mount.master.restart();
    assertThat(mount.status("/data/tree/b").getOwner()).isNotEqualTo("alice");

    client.readOnly().turnOff();
    Supplier<LoadTask> state = () -> client.listTasks(task, 0).value().getTasks(0);
    await().until(() -> state.get().getEndedMillis() > 0);
    assertThat(state.get().getProgress().getFailed()).isZero();
    assertThat(mount.status("/data/tree/b").getOwner()).isEqualTo("alice");
  }

  /** Turns the switch on during a request of a change that does one entry in each step. */
  private CompletableFuture<Answer<Done>> freezeAt(
      StoreOperation request, Operation<Done> change, int paused) {
    List.of("a", "b", "c").forEach(name -> mount.file("/data/from/" + name, 1));
    mount.store.setStepEntries(1);
    Gate gate = mount.store.faults().on(request).call(2).pause();
    CompletableFuture<Answer<Done>> running = client.submit(change);
    gate.awaitArrival(HANG);
    CompletableFuture<ReadOnlyStatus> on = beginTurningOn();
    gate.release();
    assertThat(on.join().getPausedChanges()).isEqualTo(paused);
    return running;
  }

  private CompletableFuture<Answer<Done>> pausedDelete() {
    return freezeAt(StoreOperation.DELETE, Operation.delete("/data/from", RECURSIVE), 1);
  }

  private CompletableFuture<Answer<Done>> pausedRename() {
    return freezeAt(StoreOperation.RENAME, Operation.rename("/data/from", "/data/to", false), 1);
  }

  @Test
  void aPausedDeleteIsReportedToReadersAndResumes() throws Exception {
    CompletableFuture<Answer<Done>> delete = pausedDelete();
    await().until(() -> mount.master.leadership().intents().stepped().get(0).isLengthy());

    assertThat(mount.store.entries("from")).containsOnlyKeys("a");
    assertThat(client.listTasks(0, 0).value().getChanges(0).getProgress()).contains("read-only");
    assertThat(client.getStatus("/data/from/c", NOW).served().staleReason()).contains("paused");
    assertThat(WritableMount.code(() -> client.createDirectory("/data/from/new")))
        .isEqualTo(ErrorCode.READ_ONLY);

    client.readOnly().turnOff();
    delete.get();
    assertThat(mount.exists("/data/from")).isFalse();
    mount.assertAgree();
  }

  @Test
  void aResumedDeleteSparesWhatOthersWroteDuringThePause() {
    CompletableFuture<Answer<Done>> delete = pausedDelete();
    mount.store.write("from/ab", 1);

    client.readOnly().turnOff();

    assertThat(failure(delete).code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(mount.store.exists("from/ab")).isTrue();
  }

  @Test
  void aPausedRenameCanBeCancelled() {
    CompletableFuture<Answer<Done>> rename = pausedRename();
    assertThat(mount.store.exists("to/a")).isTrue();

    client.cancelChange("/data/from");

    assertThat(failure(rename).code()).isEqualTo(ErrorCode.CANCELLED);
    assertThat(mount.store.exists("to")).isFalse();
    assertThat(mount.store.entries("from")).containsOnlyKeys("a", "b", "c");
    assertThat(turnOn().getPausedChanges()).isZero();
  }

  @Test
  void aRenameThatDeletesItsOriginalsEndsBeforeTheSwitchIsAcknowledged() {
    freezeAt(StoreOperation.DELETE, Operation.rename("/data/from", "/data/to", false), 0);

    assertThat(mount.exists("/data/to/c")).isTrue();
    mount.assertAgree();
  }
}
