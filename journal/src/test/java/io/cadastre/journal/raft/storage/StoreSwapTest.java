package io.cadastre.journal.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.snapshot.CheckpointFetcher;
import io.cadastre.journal.snapshot.CheckpointFiles;
import io.cadastre.journal.snapshot.CheckpointManifest;
import io.cadastre.journal.snapshot.CheckpointSource;
import io.cadastre.journal.snapshot.StateHash;
import io.cadastre.journal.snapshot.StorePosition;
import io.cadastre.journal.snapshot.TransferRate;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.LocalLender;
import io.cadastre.journal.testing.TestFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A master that stops at any step of the swap goes on with it at its next start. */
@Timeout(300)
class StoreSwapTest {
  private static final StoreSettings SETTINGS = new StoreSettings(8 << 20, 4 << 20, 16 << 20);
  private static final Path GOLDEN = Path.of("src/test/resources");

  @TempDir Path directory;
  private Path prepared;
  private UUID group;
  private CheckpointManifest manifest;
  private StateHash fetched;

  /** What ends a process, as far as a test can do that. */
  private static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** The storage of a master that has fetched the checkpoint of another, which is further. */
  @BeforeEach
  void fetch() throws Exception {
    prepared = directory.resolve("prepared");
    TestFiles.copy(GOLDEN.resolve("format-1/storage"), prepared);
    group = NodeIdentity.read(prepared).clusterId();
    Path other = directory.resolve("other");
    TestFiles.copy(GOLDEN.resolve("format-4/storage"), other);
    try (RocksInodeStore lent = RocksInodeStore.open(other.resolve("store"), SETTINGS);
        CheckpointSource source =
            new CheckpointSource(
                other.resolve("checkpoints"),
                "m2",
                lent,
                entries(StorePosition.of(lent)),
                new CheckpointSource.Settings(Duration.ofHours(1), 1))) {
      fetched = StateHash.of(lent);
      manifest =
          new CheckpointFetcher(
                  new CheckpointFiles(
                      prepared,
                      prepared.resolve("store"),
                      StorePosition.of(lent),
                      new TransferRate(1L << 40),
                      new CheckpointFiles.Room(() -> Long.MAX_VALUE, 0)),
                  () -> List.of(new LocalLender("m2", () -> source)),
                  () -> 0,
                  CheckpointFetcher.Timeouts.DEFAULT)
              .fetch();
    }
  }

  private static CheckpointSource.Log entries(StorePosition position) {
    return new CheckpointSource.Log() {
      @Override
      public long startIndex() {
        return 0;
      }

      @Override
      public boolean copyEntry(long index, Path file) throws IOException {
        OneEntryLog.write(
            file, LogEntryProto.newBuilder().setTerm(position.term()).setIndex(index).build());
        return true;
      }
    };
  }

  private StorageDirectory copy(String name) throws IOException {
    Path copy = directory.resolve(name);
    TestFiles.copy(prepared, copy);
    return new StorageDirectory(copy);
  }

  /** Runs the swap up to one of its steps; returns whether there was one more. */
  private boolean stopAt(int step, StorageDirectory storage) throws IOException {
    AtomicInteger left = new AtomicInteger(step);
    try {
      new StoreSwap(
              storage,
              group,
              () -> {
                if (left.getAndDecrement() == 0) {
                  throw new Stopped();
                }
              })
          .run();
      return false;
    } catch (Stopped e) {
      return true;
    }
  }

  private void assertSwapped(StorageDirectory storage) throws IOException {
    try (RocksInodeStore store = RocksInodeStore.open(storage.store(), SETTINGS)) {
      assertThat(StateHash.of(store)).isEqualTo(fetched);
      LogCheck.check(
          storage.raft(), group, new ApplyEngine.Applied(manifest.term(), manifest.index()));
    }
    LogSegments log = LogSegments.of(storage.raft(), group);
    assertThat(log.start()).isEqualTo(manifest.index());
    assertThat(log.end()).isEqualTo(manifest.index());
    Path meta = prepared.resolve("raft").resolve(group.toString()).resolve("current/raft-meta");
    assertThat(log.current().resolve("raft-meta")).hasSameBinaryContentAs(meta);
    assertThat(storage.incoming().path()).doesNotExist();
    assertThat(storage.oldStore()).doesNotExist();
  }

  @Test
  void whereverItStopsTheNextStartGoesOn() throws Exception {
    int step = 0;
    int underWay = 0;
    while (true) {
      StorageDirectory storage = copy("stopped-" + step);
      boolean stopped = stopAt(step, storage);
      underWay += StoreSwap.isUnderWay(storage) ? 1 : 0;
      StoreSwap.complete(storage, group);
      assertThat(StoreSwap.isUnderWay(storage)).isFalse();
      assertSwapped(storage);
      if (!stopped) {
        break;
      }
      step++;
    }
    assertThat(step).as("steps at which it was stopped").isGreaterThan(8);
    assertThat(underWay).as("stops that tools must know of").isGreaterThan(5);
  }

  @Test
  void stoppedAtEveryStepInTurnItStillEnds() throws Exception {
    StorageDirectory storage = copy("stopped");
    int stops = 0;
    // Two steps further each time.
    while (stopAt(2, storage)) {
      stops++;
    }
    assertThat(stops).isGreaterThan(3);
    assertSwapped(storage);
  }

  @Test
  void aCheckpointThatEndsBeforeTheOwnLogIsNotTakenOver() throws Exception {
    StorageDirectory storage = copy("ahead");
    LogSegments log = LogSegments.of(storage.raft(), group);
    long next = log.end() + 1;
    LogSegments.Segment open = log.segments().get(log.segments().size() - 1);
    Files.move(open.file(), open.file().resolveSibling("log_" + open.start() + "-" + (next - 1)));
    for (long index = next; index <= manifest.index() + 1; index++) {
      OneEntryLog.write(
          log.current().resolve(OneEntryLog.name(index)),
          LogEntryProto.newBuilder().setTerm(9).setIndex(index).build());
    }
    StoreSwap.complete(storage, group);
    assertThat(LogSegments.of(storage.raft(), group).end()).isEqualTo(manifest.index() + 1);
    assertThat(storage.incoming().path()).doesNotExist();
    assertThat(storage.store()).isDirectoryContaining("glob:**CURRENT");
    try (RocksInodeStore store = RocksInodeStore.open(storage.store(), SETTINGS)) {
      assertThat(StateHash.of(store)).isNotEqualTo(fetched);
    }
  }

  @Test
  void aFetchThatIsNotCompleteIsLeftToGoOn() throws Exception {
    StorageDirectory storage = copy("fetching");
    Files.move(storage.incoming().ready(), storage.incoming().path().resolve("manifest"));
    StoreSwap.complete(storage, group);
    assertThat(storage.incoming().path()).isNotEmptyDirectory();
    assertThat(LogSegments.of(storage.raft(), group).start()).isZero();
  }

  @Test
  void aStoreOfAnEarlierReleaseIsToldWhoTheMembersAre() throws Exception {
    StorageDirectory storage = new StorageDirectory(prepared);
    try (RocksInodeStore store = RocksInodeStore.open(storage.store(), SETTINGS)) {
      assertThat(StorePosition.of(store).configuration()).isNull();
      StoredMembers.complete(store, storage.raft(), group);
      LogEntryProto members = LogEntryProto.parseFrom(StorePosition.of(store).configuration());
      assertThat(members.getConfigurationEntry().getPeersList()).hasSize(1);
    }
  }
}
