package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static java.util.concurrent.CompletableFuture.supplyAsync;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.WriteLease;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a read shows below its path, and what a first listing or a load must not hide. */
class VerdictTest {
  private static final String INTERVAL = "cadastre.user.file.metadata.sync.interval";
  private static final String LOAD_TYPE = "cadastre.user.file.metadata.load.type";
  private static final ReadOptions KNOWN = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);

  private final ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
  private SyncFixture sync;

  @BeforeEach
  void create(@TempDir Path directory) {
    sync = new SyncFixture(directory);
    sync.master.withClusterTime(time);
    sync.store.clock(() -> 1_000_000);
  }

  @AfterEach
  void stop() {
    sync.store.faults().clear();
    sync.close();
  }

  private void start(boolean bucket) {
    sync.store.setFlat(bucket).setDirectories(!bucket).setOwnership(!bucket);
    sync.start(MountOptions.DEFAULT.withWritable(true));
  }

  private long files() {
    return sync.client.count("/m").value().getFiles();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRecursiveReadFollowsTheIntervalOfADirectoryBelowIt(boolean bucket) {
    sync.store.write("incoming/a", 1);
    sync.store.write("archive/a", 1);
    start(bucket);
    sync.client.setPolicy("/m/incoming", Map.of(INTERVAL, "10s"));
    assertThat(files()).isEqualTo(2);
    sync.store.write("incoming/b", 1);
    sync.store.write("archive/b", 1);
    assertThat(files()).isEqualTo(2);

    time.advance(Duration.ofSeconds(10));

    assertThat(files()).isEqualTo(3);
    assertThat(sync.names("/m/incoming", KNOWN)).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(strings = {INTERVAL + "=0", LOAD_TYPE + "=ALWAYS"})
  void alsoIfThatDirectoryDoesNotExistYet(String policy) {
    sync.store.write("archive/a", 1);
    start(false);
    sync.client.setPolicy("/m/incoming", Map.of(policy.split("=")[0], policy.split("=")[1]));
    assertThat(files()).isEqualTo(1);

    sync.store.write("incoming/day=1/a", 1);
    assertThat(files()).isEqualTo(2);
    sync.store.write("incoming/day=1/b", 1);
    assertThat(files()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLoadTypeAlwaysFindsANameBelowAFileThatHasBecomeADirectory(boolean bucket) {
    sync.store.write("t", 1);
    start(bucket);
    assertThat(sync.exists("/m/t")).isTrue();
    sync.store.remove("t");
    sync.store.write("t/part", 1);

    ReadOptions always = ReadOptions.DEFAULT.withLoadType(LoadType.ALWAYS);
    assertThat(sync.client.exists("/m/t/part", always).value()).isTrue();
  }

  @Test
  void aLoadThatFindsSuccessOutdatesTheOlderListingsBelowIt() throws Exception {
    sync.store.write("job/day=9/first", 1);
    start(false);
    sync.names("/m/job/day=9");
    time.advance(Duration.ofSeconds(10));
    sync.store.write("job/day=9/second", 1);
    sync.store.write("job/_SUCCESS", 0);
    sync.store.mkdirs("job/day=1");
    sync.store.faults().on(StoreOperation.LIST).at("job/day=9").fail(UfsException.Kind.DENIED);
    assertThat(sync.load("/m/job", ALL).getFailed()).isPositive();
    sync.store.faults().clear();

    assertThat(sync.exists("/m/job/_SUCCESS")).isTrue();
    assertThat(sync.names("/m/job/day=9")).containsExactly("first", "second");
  }

  @Test
  void aLookupDuringAFirstListingOutdatesThatListing() throws Exception {
    sync.store.write("d/old", 1);
    start(false);
    Gate slow = sync.store.faults().on(StoreOperation.PAGE).at("d").times(1).pauseAfter();
    CompletableFuture<List<String>> first = supplyAsync(() -> sync.names("/m/d"));
    slow.awaitArrival();
    sync.store.write("d/data", 1);
    sync.store.write("d/done", 1);
    assertThat(sync.exists("/m/d/done")).isTrue();
    slow.release();
    first.get(Waits.TIMEOUT_SECONDS, SECONDS);

    assertThat(sync.names("/m/d")).containsExactly("data", "done", "old");
  }

  /** Otherwise the partition would show its old and its new file together. */
  @Test
  void aRangeThatPassesThroughALoadedDirectoryNeverOnlyAddsToIt() {
    for (int day = 0; day < 9; day++) {
      sync.store.write("t/day=" + day + "/old", 1);
    }
    start(true);
    sync.names("/m/t/day=4");
    sync.store.write("t/day=4/new", 1);
    sync.store.remove("t/day=4/old");
    long before = sync.store.requests(StoreOperation.FLAT_PAGE);

    assertThat(files()).isEqualTo(9);
    assertThat(sync.store.requests(StoreOperation.FLAT_PAGE) - before).isEqualTo(1);
    assertThat(sync.names("/m/t/day=4", KNOWN)).containsExactly("new");
  }

  @Test
  void statSaysThatAnUploadIsDue() {
    sync.store.write("f", 1);
    start(true);
    assertThat(sync.stat("/m/f").getDue()).startsWith("not due");

    sync.master.journal(
        List.of(Records.writeLease(WriteLease.Step.BEGIN, NamespacePath.of("/m/f"), 0)));

    assertThat(sync.stat("/m/f").getDue()).isEqualTo("due: a client is uploading it");
  }
}
