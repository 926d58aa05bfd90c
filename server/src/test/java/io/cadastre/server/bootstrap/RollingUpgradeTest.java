package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.storage.StorageDirectory;
import io.cadastre.journal.record.EntryCodec;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.journal.record.proto.ArchivedEntry;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.MasterCluster;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * {@code scripts/roll} upgrades three masters from format level 3, that of release 0.1.0, under
 * writes. An old master is this code announcing the old level, so it would not halt on a newer
 * record. The test therefore compares journal and stores with what that release can read.
 */
@Timeout(600)
class RollingUpgradeTest {
  private static final int OLD_LEVEL = 3;

  /** Exit codes: the cluster is unavailable, or the outcome is unknown. */
  private static final List<Integer> NO_ANSWER = List.of(5, 6);

  private static final List<String> OLD_FAMILIES =
      List.of(
          "default",
          "children",
          "directories",
          "mounts",
          "policies",
          "sync",
          "operations",
          "intents",
          "detached",
          "tasks",
          "state");

  private final String storeName = "upgrade-" + UUID.randomUUID();
  private final List<String> restarted = new ArrayList<>();
  private final AtomicBoolean writing = new AtomicBoolean(true);
  @TempDir Path directory;
  private MasterCluster cluster;
  private MetadataClient client;
  private Shell shell;
  private RollScript roll;

  @BeforeEach
  void start() throws IOException {
    cluster =
        MasterCluster.ofFormatLevel(
            directory, OLD_LEVEL, Map.of("cadastre.master.raft.log.preservation", "1000000"));
    client = cluster.client();
    String masters = String.join(",", cluster.addresses());
    shell = new Shell(directory, masters);
    roll = new RollScript(directory.resolve("bin"), masters);
  }

  @AfterEach
  void stop() {
    writing.set(false);
    client.close();
    cluster.close();
    MemoryStore.forget(storeName);
  }

  @Test
  void theLevelRisesAfterTheLastMasterAndNothingNewerIsWrittenBefore() throws Exception {
    CompletableFuture<Integer> written =
        CompletableFuture.supplyAsync(this::writeUntilStopped, work -> new Thread(work).start());

    // On a busy machine the script may find a master unwell, and then restarts none.
    Said rolled;
    do {
      rolled = roll.run(this::upgrade);
    } while (rolled.err().contains("nothing was restarted") && cluster.halted().isEmpty());

    assertThat(rolled.succeeds().out())
        .contains("All masters were restarted", "can still return to release");
    assertThat(restarted).containsExactlyInAnyOrder("m1", "m2", "m3");
    await().until(() -> shell.run("quorum", "finalize-upgrade", "--yes").exit() == 0);
    for (int member = 0; member < MasterCluster.SIZE; member++) {
      int each = member;
      await().until(() -> level(each) == FormatVersion.LEVEL);
    }
    answered("cross-cluster", "join", "--as", "london").succeeds();
    client.createDirectory("/mount/after");
    writing.set(false);
    int acknowledged = written.get();

    assertThat(acknowledged).isPositive();
    assertThat(client.getStatus("/written").value().getChildCount()).isEqualTo(acknowledged);
    cluster.assertEqualStates();
    assertThat(families(0)).containsAll(OLD_FAMILIES).contains("changes", "peers");
    List<JournalRecord> records = records(0);
    assertThat(records.stream().takeWhile(record -> !record.hasSetFormatLevel()))
        .anyMatch(JournalRecord::hasRenameInode)
        .allMatch(RollingUpgradeTest::isOfTheOldLevel);
    assertThat(records).anyMatch(JournalRecord::hasStoreChanged);
  }

  /** Returns the number of acknowledged directories. A create that is applied twice fails. */
  private int writeUntilStopped() {
    client.createDirectory("/written");
    int count = 0;
    for (; writing.get(); count++) {
      client.createDirectory("/written/" + count);
      // Leaves the processors to the masters.
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
    return count;
  }

  private void upgrade(String nameAndHost) {
    assertThat(nameAndHost).matches("m[1-3]@127\\.0\\.0\\.1");
    int member = nameAndHost.charAt(1) - '1';
    if (restarted.size() == MasterCluster.SIZE - 1) {
      // A new leader checks the level as soon as it leads.
      cluster.makeLeader((member + 1) % MasterCluster.SIZE);
      useWhatDependsOnTheLevel();
    } else {
      assertThat(roll.lastOutput("quorum info"))
          .as("the leader is restarted last")
          .containsPattern("(?m)^" + MasterCluster.name(member) + " +(?! |LEADER)");
    }
    if (!restarted.isEmpty()) {
      String previous = restarted.get(restarted.size() - 1);
      assertThat(roll.lastOutput("quorum wait " + previous + " --started-after"))
          .contains("is serving as");
    }
    cluster.stop(member);
    client.createDirectory("/without-" + MasterCluster.name(member));
    for (int each = 0; each < MasterCluster.SIZE; each++) {
      assertThat(families(each)).containsExactlyInAnyOrderElementsOf(OLD_FAMILIES);
      if (each != member) {
        assertThat(level(each)).isEqualTo(OLD_LEVEL);
      }
    }
    cluster.start(member);
    restarted.add(MasterCluster.name(member));
  }

  private void useWhatDependsOnTheLevel() {
    MemoryStore store = MemoryStore.named(storeName);
    store.write("loaded/file", 1);
    client.mount(
        "/mount",
        store.uri(),
        MountOptions.DEFAULT
            .withWritable(true)
            .withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    client.createDirectory("/mount/a/b", DirectoryOptions.DEFAULT.withParents(true));
    client.rename("/mount/a/b", "/mount/b", false);
    client.delete("/mount/a", DeleteOptions.DEFAULT.withRecursive(true));
    int size = 1;
    for (String path : List.of("/mount", "/mount/loaded", "/mount/loaded/file")) {
      assertThat(client.getStatus("/mount/loaded/file").value().getSize()).isEqualTo(size);
      store.write("loaded/file", ++size);
      answered("cross-cluster", "resync", path).succeeds();
    }
    assertThat(client.getStatus("/mount/loaded/file").value().getSize()).isEqualTo(size);
    assertThat(answered("cross-cluster", "join", "--as", "london").err()).contains("upgrade them");
    assertThatThrownBy(() -> client.createToken("alice", List.of(), Duration.ofDays(1)))
        .hasMessageContaining("run a release without tokens");
  }

  /** Runs a command again if an election, which a busy machine can cause, left it unanswered. */
  private Said answered(String... arguments) {
    return await()
        .failFast(() -> assertThat(cluster.halted()).isEmpty())
        .until(() -> shell.run(arguments), said -> !NO_ANSWER.contains(said.exit()));
  }

  private static boolean isOfTheOldLevel(JournalRecord record) {
    if (record.hasPutSyncMark()) {
      PutSyncMark mark = record.getPutSyncMark();
      return mark.getId() != 0 && mark.getDepthValue() <= PutSyncMark.Depth.INVALIDATED_VALUE;
    }
    return record.getKindCase().getNumber() <= JournalRecord.CREATE_INODES_FIELD_NUMBER;
  }

  private long level(int member) {
    return cluster.master(member).look(AppliedView::formatLevel).orElseThrow();
  }

  /** The column families on a master's disk. */
  private List<String> families(int member) {
    String store = new StorageDirectory(cluster.storage(member)).store().toString();
    try (Options options = new Options()) {
      return RocksDB.listColumnFamilies(options, store).stream()
          .map(name -> new String(name, StandardCharsets.UTF_8))
          .toList();
    } catch (RocksDBException e) {
      throw new AssertionError(e);
    }
  }

  /** All records that a master has applied, in order. */
  private List<JournalRecord> records(int member) throws IOException {
    List<JournalRecord> records = new ArrayList<>();
    for (ArchivedEntry entry : cluster.master(member).appliedEntries()) {
      EntryCodec.decode(entry.getRecords().toByteArray())
          .getOperationsList()
          .forEach(operation -> records.addAll(operation.getRecordsList()));
    }
    return records;
  }
}
