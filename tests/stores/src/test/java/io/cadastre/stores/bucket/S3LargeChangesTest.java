package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.ErrorInfos;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.RunningChange;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.namespace.through.Stops;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.SteppedIntent;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Renames and deletes in a bucket that take many steps, and what interrupts them. */
@Timeout(value = 300, unit = TimeUnit.SECONDS)
class S3LargeChangesTest {
  private static final LoadOptions ALL = LoadOptions.DEFAULT.withRecursive(true).withForce(true);
  private static final int OBJECTS = 100;

  private static S3StoreFixture bucket;

  private final AtomicBoolean outage = new AtomicBoolean();
  private HttpFaultProxy proxy;
  private TestMaster master;
  private MetadataClient client;
  private List<String> objects;

  @BeforeAll
  static void startBucket(@TempDir Path secrets) {
    bucket = new S3StoreFixture(secrets);
  }

  @AfterAll
  static void stopBucket() {
    bucket.close();
  }

  @BeforeEach
  void prepare(@TempDir Path directory) {
    proxy = new HttpFaultProxy(bucket.server().address());
    master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .with("cadastre.master.ufs.deadline", "2s")
            .with("cadastre.master.ufs.breaker.failures", "0");
  }

  private void start(int count) {
    for (int i = 0; i < count; i++) {
      bucket
          .server()
          .write(S3StoreFixture.PREFIX + String.format(Locale.ROOT, "from/%04d", i), 1 + i);
    }
    bucket.write("other", 1);
    objects = bucket.entries("from");
    client = master.start().client().withTimeout(Waits.TIMEOUT);
    client.mount(
        "/m",
        bucket.uri(),
        MountOptions.DEFAULT.withWritable(true).withProperties(bucket.options(proxy.endpoint())));
    client.loadMetadata("/m", ALL, progress -> {});
  }

  @AfterEach
  void stop() {
    master.close();
    proxy.close();
    bucket.server().clear();
  }

  /** From this request on, the store does not respond until {@link #outage} is cleared. */
  private void outageFrom(Predicate<HttpFaultProxy.Request> first) {
    AtomicBoolean begun = new AtomicBoolean();
    proxy
        .on(request -> {
          if (first.test(request) && begun.compareAndSet(false, true)) {
            outage.set(true);
          }
          return outage.get();
        })
        .busy();
  }

  private static Predicate<HttpFaultProxy.Request> copyOf(String name) {
    return request -> request.method().equals("PUT") && request.target().endsWith("/to/" + name);
  }

  private static Predicate<HttpFaultProxy.Request> batchDelete(int number) {
    AtomicInteger seen = new AtomicInteger();
    return request -> request.method().equals("POST") && seen.incrementAndGet() == number;
  }

  private CompletableFuture<Answer<Done>> rename() {
    return client.submit(Operation.rename("/m/from", "/m/to", false));
  }

  private CompletableFuture<Answer<Done>> delete() {
    return client.submit(Operation.delete("/m/from", DeleteOptions.DEFAULT.withRecursive(true)));
  }

  private void awaitLengthyOutage() {
    await().untilTrue(outage);
    await()
        .until(() ->
            master.leadership().intents().stepped().stream().anyMatch(SteppedIntent::isLengthy));
  }

  private List<RunningChange> running() {
    return client.listTasks(0, 0).value().getChangesList();
  }

  private static MetadataException failure(CompletableFuture<Answer<Done>> call) {
    return (MetadataException) catchThrowableOfType(ExecutionException.class, call::get).getCause();
  }

  private static ErrorCode code(Runnable call) {
    return catchThrowableOfType(MetadataException.class, call::run).code();
  }

  private void assertOnlyAt(String there, String gone) {
    assertThat(bucket.entries(there)).isEqualTo(objects);
    assertThat(bucket.entries(gone)).isEmpty();
    assertThat(client.exists("/m/" + gone).value()).isFalse();
    assertThat(client.count("/m/" + there).value().getFiles()).isEqualTo(objects.size());
    assertThat(running()).isEmpty();
  }

  @Test
  void aRenameOutlastsTheStoreDeadlineTheCallTimeoutAndTheOperationId() {
    master.with("cadastre.master.operations.ttl", "10s");
    start(400);
    // 25 rounds of 16 copies: over 7 s.
    proxy.on(request -> request.method().equals("PUT")).delay(Duration.ofMillis(300));

    client.withTimeout(Duration.ofSeconds(6)).rename("/m/from", "/m/to", false);

    assertOnlyAt("to", "from");
  }

  @Test
  void aNewLeaderCompletesARenameThatWasCopying() throws Exception {
    start(OBJECTS);
    long id = client.getStatus("/m/from/0007").value().getId();
    outageFrom(copyOf("0050"));
    CompletableFuture<Answer<Done>> rename = rename();
    await().untilTrue(outage);

    master.kill();
    outage.set(false);
    master.start();

    rename.get();
    assertOnlyAt("to", "from");
    assertThat(client.getStatus("/m/to/0007").value().getId()).isEqualTo(id);
  }

  @Test
  void aNewLeaderCompletesARenameThatWasDeletingEvenIfItIsCancelled() throws Exception {
    start(OBJECTS);
    outageFrom(batchDelete(1));
    CompletableFuture<Answer<Done>> rename = rename();
    await().untilTrue(outage);

    master.kill();
    outage.set(false);
    Stops stops = new Stops();
    master.withFailpoints(stops.at(Failpoints.Point.STORE_CHANGE_DONE)).start();
    assertThat(client.cancelChange("/m/to").value().getNotice()).contains("cannot be undone");
    stops.release();

    rename.get();
    assertOnlyAt("to", "from");
  }

  @Test
  void aNewLeaderCompletesADelete() throws Exception {
    start(1_500);
    outageFrom(batchDelete(2));
    CompletableFuture<Answer<Done>> delete = delete();
    await().untilTrue(outage);

    master.kill();
    outage.set(false);
    master.start();

    delete.get();
    assertThat(bucket.entries("from")).isEmpty();
    assertThat(client.exists("/m/from").value()).isFalse();
  }

  @Test
  void aNewLeaderGuardsThePathOfADeleteThatTheStoreHasFinished() throws Exception {
    start(1_500);
    outageFrom(batchDelete(2));
    CompletableFuture<Answer<Done>> delete = delete();
    await().untilTrue(outage);

    master.kill();
    bucket.server().clear();
    bucket.write("other", 1);
    outage.set(false);
    master.with("cadastre.master.ufs.deadline", "1h").start();

    delete.get();
    assertThat(client.exists("/m/from").value()).isFalse();
    Operation<Done> create = Operation.createDirectory("/m/from", DirectoryOptions.DEFAULT);
    assertThatThrownBy(() -> client.withRetries(false).call(create))
        .hasMessageContaining("may still reach the store");
  }

  @Test
  void aResumedDeleteSparesWhatWasWrittenInTheMeantime() {
    start(1_500);
    outageFrom(batchDelete(2));
    CompletableFuture<Answer<Done>> delete = delete();
    await().untilTrue(outage);
    // The step has failed: the text names a reason after the count.
    await().until(() -> running().get(0).getProgress().contains(";"));

    bucket.write("from/new", 1);
    outage.set(false);

    assertThat(failure(delete).context().get(ErrorInfos.GIVEN_UP)).contains("from/new");
    assertThat(client.exists("/m/from/new").value()).isTrue();
    assertThat(client.exists("/m/from/0000").value()).isFalse();
  }

  @Test
  void aCopyThatIsDeniedUndoesTheRename() {
    start(OBJECTS);
    proxy.on(copyOf("0050")).denied();

    MetadataException failure = failure(rename());

    assertThat(failure.code()).isEqualTo(ErrorCode.STORE_REFUSED);
    assertThat(failure).hasMessageContaining("was undone").hasMessageContaining("0050");
    assertOnlyAt("from", "to");
  }

  @Test
  void aCancelledRenameIsUndone() {
    start(OBJECTS);
    // This copy fails once the cancellation is journaled, so the rename cannot end before that.
    Predicate<HttpFaultProxy.Request> middle = copyOf("0050");
    proxy.on(request -> middle.test(request) && client.cancelChange("/m/from") != null).busy();

    assertThat(failure(rename()).code()).isEqualTo(ErrorCode.CANCELLED);

    assertOnlyAt("from", "to");
  }

  @Test
  void aCancellationFreesThePathsOfAStoreThatIsDown() {
    start(OBJECTS);
    client.setAttributes("/m", AttributeChanges.NONE.mode(0755));
    outageFrom(copyOf("0050"));
    CompletableFuture<Answer<Done>> rename = rename();
    awaitLengthyOutage();
    MetadataClient bob = client.withCaller(new CallerIdentity("bob", List.of()));
    assertThat(running()).extracting(RunningChange::getPhase).containsExactly("COPYING");
    assertThat(bob.listTasks(0, 0).value().getChangesList()).isEmpty();
    assertThat(code(() -> bob.cancelChange("/m/from"))).isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(code(() -> client.cancelChange("/m"))).isEqualTo(ErrorCode.NOT_FOUND);

    client.cancelChange("/m/from");

    assertThat(failure(rename).context().get(ErrorInfos.GIVEN_UP)).contains("source is complete");
    assertThat(bucket.entries("from")).isEqualTo(objects);
    client.unmount("/m");
  }

  @Test
  void aCallerGivesUpOnARenameThatDoesNotAdvanceAndTheRenameContinues() {
    start(OBJECTS);
    outageFrom(copyOf("0050"));
    CompletableFuture<Answer<Done>> rename =
        client
            .withTimeout(Duration.ofSeconds(3))
            .submit(Operation.rename("/m/from", "/m/to", false));

    assertThat(failure(rename).code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    outage.set(false);

    await().until(() -> client.exists("/m/to").value() && running().isEmpty());
    assertOnlyAt("to", "from");
  }

  @Test
  void othersSeeTheOldStateAndAreNotHeldUp() throws Exception {
    Stops stops = new Stops();
    master
        .with("cadastre.master.lock.timeout", "10m")
        .withFailpoints(stops.at(Failpoints.Point.STORE_CHANGE_DONE));
    start(OBJECTS);
    outageFrom(copyOf("0050"));
    CompletableFuture<Answer<Done>> rename = rename();
    awaitLengthyOutage();
    outage.set(false);
    stops.await(1);
    assertThat(bucket.entries("from")).isEmpty();
    bucket.write("new", 1);

    assertThat(client.loadMetadata("/m", ALL, progress -> {}).getCondition()).isEmpty();

    ReadOptions fresh = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
    assertThat(client.exists("/m/new").value()).isTrue();
    assertThat(client.exists("/m/to", fresh).value()).isFalse();
    assertThat(client.exists("/m/to", fresh).served().staleReason()).isEmpty();
    Answer<Boolean> source = client.exists("/m/from/0001", fresh);
    assertThat(source.value()).isTrue();
    assertThat(source.served().staleReason()).contains("a large rename or delete of /m/from");
    assertThat(client.count("/m/from").value().getFiles()).isEqualTo(OBJECTS);
    assertThat(code(() -> client.withRetries(false).unmount("/m")))
        .isEqualTo(ErrorCode.LOCK_TIMEOUT);
    stops.release();
    rename.get();
    assertOnlyAt("to", "from");
  }

  @Test
  void aChangeAboveTheSourceThatCannotBeSyncedIsReported() throws Exception {
    Stops stops = new Stops();
    master.withFailpoints(stops.at(Failpoints.Point.STORE_CHANGE_DONE));
    for (int i = 0; i < OBJECTS; i++) {
      bucket.write(String.format(Locale.ROOT, "above/from/%04d", i), 1);
    }
    bucket.write("above/beside", 1);
    start(0);
    outageFrom(copyOf("0050"));
    CompletableFuture<Answer<Done>> rename =
        client.submit(Operation.rename("/m/above/from", "/m/to", false));
    awaitLengthyOutage();
    outage.set(false);
    stops.await(1);
    bucket.remove("above");

    Answer<Boolean> above =
        client.exists("/m/above", ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    stops.release();
    assertThat(above.value()).isTrue();
    assertThat(above.served().staleReason()).contains("a large rename or delete of /m/above/from");
    rename.get();
  }
}
