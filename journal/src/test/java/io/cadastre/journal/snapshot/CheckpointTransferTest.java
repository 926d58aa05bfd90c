package io.cadastre.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.testing.Rendezvous;
import io.cadastre.journal.testing.TestFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checkpoints between real stores; what a network does to them is played. */
@Timeout(300)
class CheckpointTransferTest {
  private static final CheckpointFetcher.Timeouts SHORT =
      new CheckpointFetcher.Timeouts(
          Duration.ofMillis(10), Duration.ofMillis(300), Duration.ofMinutes(10));
  private static final StorePosition NEW = new StorePosition(0, -1, "", 0, 0, null);

  @TempDir Path directory;
  private Path storage;
  private final AtomicLong free = new AtomicLong(Long.MAX_VALUE);

  @BeforeEach
  void receiver() throws Exception {
    storage = Files.createDirectories(directory.resolve("receiver"));
  }

  private CheckpointFetcher fetcher(StorePosition own, CheckpointLender... lenders) {
    return fetcher(own, SHORT, lenders);
  }

  private CheckpointFetcher fetcher(
      StorePosition own, CheckpointFetcher.Timeouts timeouts, CheckpointLender... lenders) {
    return new CheckpointFetcher(
        new CheckpointFiles(
            storage,
            storage.resolve("store"),
            own,
            new TransferRate(1L << 40),
            new CheckpointFiles.Room(free::get, 1_000)),
        () -> List.of(lenders),
        () -> 0,
        timeouts);
  }

  private StateHash received() {
    Path store = new IncomingCheckpoint(storage.resolve("incoming")).store();
    try (RocksInodeStore copy = RocksInodeStore.open(store, Lending.SETTINGS)) {
      return StateHash.of(copy);
    }
  }

  private Lending lending(String node, long seed) {
    return new Lending(directory.resolve(node), node, seed);
  }

  private static void flipHalf(Path file) {
    try {
      TestFiles.flip(file, Files.size(file) / 2);
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @Test
  void theStateArrivesWithItsEntryAndItsMembers() throws Exception {
    try (Lending lending = lending("m1", 1).apply(2_000)) {
      CheckpointManifest manifest = fetcher(NEW, lending.lender).fetch();
      IncomingCheckpoint incoming = new IncomingCheckpoint(storage.resolve("incoming"));
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
      assertThat(incoming.waiting()).contains(manifest);
      assertThat(incoming.lastEntry()).hasContent("entry " + manifest.index());
      assertThat(incoming.configuration()).hasBinaryContent(new byte[] {1, 2, 3});
      await().until(() -> lending.source.lentTo() == 0);
    }
  }

  @Test
  void aFetchGoesOnWhereItWasBrokenOffAlsoWithANewCheckpointOfTheSameMember() throws Exception {
    try (Lending lending = lending("m1", 2).apply(3_000)) {
      lending.lender.breakAfter(16);
      CheckpointFetcher fetcher = fetcher(NEW, lending.lender);
      CompletableFuture<CheckpointManifest> fetched = fetching(fetcher);
      await().until(() -> lending.lender.reads() == 16);
      lending.restartSource();
      lending.lender.breakAfter(Integer.MAX_VALUE);
      CheckpointManifest manifest = fetched.get();
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
      // A new flush changes up to three files, and the failure cancels the reads in progress.
      assertThat(lending.lender.repeats())
          .isLessThanOrEqualTo(3 + CheckpointFetcher.PARALLEL_FILES);
      CheckpointFetcher.Progress progress = fetcher.progress();
      assertThat(progress.linked()).isPositive();
      assertThat(progress.come()).isLessThanOrEqualTo(manifest.bytes() - progress.linked());
    }
  }

  private static CompletableFuture<CheckpointManifest> fetching(CheckpointFetcher fetcher) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return fetcher.fetch();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return null;
      }
    });
  }

  @Test
  void whatTheStoreHasAlreadyIsLinked() throws Exception {
    try (Lending lending = lending("m1", 3).apply(3_000)) {
      List<CheckpointManifest.File> had = fetcher(NEW, lending.lender).fetch().files();
      Files.move(storage.resolve("incoming/store"), storage.resolve("store"));
      TestFiles.delete(storage.resolve("incoming"));
      lending.apply(1);
      CheckpointFetcher again = fetcher(NEW, lending.lender);
      CheckpointManifest manifest = again.fetch();
      long same =
          manifest.files().stream()
              .filter(file -> file.name().endsWith(".sst") && had.contains(file))
              .mapToLong(CheckpointManifest.File::bytes)
              .sum();
      assertThat(again.progress().linked()).isEqualTo(same).isPositive();
      assertThat(again.progress().come()).isEqualTo(manifest.bytes() - same);
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
    }
  }

  @Test
  void severalPartsAreInFlight() throws Exception {
    try (Lending lending = lending("m1", 11).apply(1_000)) {
      Rendezvous parts = new Rendezvous(CheckpointFetcher.PARALLEL_FILES);
      lending.lender.onTheWire(data -> {
        parts.arrive();
        return data;
      });

      fetcher(NEW, lending.lender).fetch();

      assertThat(parts.isComplete()).isTrue();
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
    }
  }

  /** Never has its checkpoint ready before the given request. */
  private record SlowLender(
      String node, CheckpointLender lender, AtomicInteger requests, int readyAt, boolean advances)
      implements CheckpointLender {
    @Override
    public Optional<CheckpointManifest> borrow(long leastIndex) {
      return requests.incrementAndGet() < readyAt ? Optional.empty() : lender.borrow(leastIndex);
    }

    @Override
    public int preparedPercent() {
      return advances ? requests.get() % 100 : 0;
    }

    @Override
    public Part read(String checkpoint, String file, long offset, int length) {
      return lender.read(checkpoint, file, offset, length);
    }

    @Override
    public void giveBack(String checkpoint) {
      lender.giveBack(checkpoint);
    }
  }

  @Test
  void aLenderIsWaitedForOnlyWhileItMakesProgress() throws Exception {
    try (Lending lending = lending("m1", 12).apply(100)) {
      SlowLender stuck =
          new SlowLender("stuck", lending.lender, new AtomicInteger(), Integer.MAX_VALUE, false);
      // Its pauses alone add up to more than the timeout for no progress.
      SlowLender slow = new SlowLender("slow", lending.lender, new AtomicInteger(), 150, true);
      CheckpointFetcher fetcher =
          fetcher(
              NEW,
              new CheckpointFetcher.Timeouts(
                  SHORT.retry(), SHORT.resume(), SHORT.exclusion(), Duration.ofSeconds(1)),
              stuck,
              slow);

      CompletableFuture<CheckpointManifest> done = fetching(fetcher);
      await().until(() -> slow.requests().get() > 0);
      int requestsToStuck = stuck.requests().get();
      done.join();

      assertThat(stuck.requests()).hasValue(requestsToStuck);
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
    }
  }

  /** The manifest has the hash of the damaged file, so only RocksDB's checksums can tell. */
  @Test
  void aStoreThatWasDamagedBeforeItsCheckpointIsRefused() throws Exception {
    try (Lending damaged = lending("m1", 13).apply(3_000);
        Lending other = lending("m2", 13).apply(3_000)) {
      damaged.store.checkpoint(directory.resolve("flushed"));
      Path largest =
          TestFiles.names(damaged.store.directory()).stream()
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      TestFiles.flip(largest, 100);

      assertThat(fetcher(NEW, damaged.lender, other.lender).fetch().node()).isEqualTo("m2");
      assertThat(damaged.lender.reads()).isPositive();
    }
  }

  @Test
  void whenALenderDiesAnotherIsAsked() throws Exception {
    try (Lending dying = lending("m1", 4).apply(1_000);
        Lending other = lending("m2", 4).apply(1_000)) {
      dying.lender.breakAfter(3);
      assertThat(fetcher(NEW, dying.lender, other.lender).fetch().node()).isEqualTo("m2");
      assertThat(received()).isEqualTo(StateHash.of(other.store));
    }
  }

  @Test
  void aByteThatTurnsOnTheWireIsFetchedAgain() throws Exception {
    try (Lending lending = lending("m1", 5).apply(1_000)) {
      AtomicInteger parts = new AtomicInteger();
      // Counted for each download thread, so that no part is damaged twice in a row.
      ThreadLocal<AtomicInteger> ownParts = ThreadLocal.withInitial(AtomicInteger::new);
      lending.lender.onTheWire(data -> {
        byte[] sent = data.clone();
        if (sent.length > 0 && ownParts.get().getAndIncrement() % 3 == 0) {
          sent[sent.length / 2] ^= 1;
        }
        parts.incrementAndGet();
        return sent;
      });
      fetcher(NEW, lending.lender).fetch();
      assertThat(parts.get()).isGreaterThan(3);
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
    }
  }

  @Test
  void aByteThatTurnsInWhatHasComeIsFetchedAgain() throws Exception {
    try (Lending lending = lending("m1", 6).apply(1_000)) {
      lending.lender.breakAfter(8);
      CheckpointFetcher first = fetcher(NEW, lending.lender);
      Thread fetching =
          new Thread(() -> {
            try {
              first.fetch();
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
            }
          });
      fetching.start();
      await().until(() -> lending.lender.reads() == 8);
      // As when its process ends.
      fetching.interrupt();
      fetching.join();
      try (Stream<Path> parts = Files.list(storage.resolve("incoming/parts"))) {
        parts.filter(part -> part.toFile().length() > 0).forEach(part -> flipHalf(part));
      }
      lending.lender.breakAfter(Integer.MAX_VALUE);
      fetcher(NEW, lending.lender).fetch();
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
    }
  }

  /**
   * Covers the case that a file is damaged on the source. The error says "A file of the checkpoint
   * is damaged", with the file and the source. The master tries another source.
   */
  @Test
  @Tag("bad-input:checkpoint.altered")
  void aLenderWithADamagedFileIsLeftOut() throws Exception {
    try (Lending damaged = lending("m1", 7).apply(3_000);
        Lending other = lending("m2", 7).apply(3_000)) {
      await().until(() -> damaged.lender.borrow(0).isPresent());
      Path copy = TestFiles.names(directory.resolve("m1/checkpoints")).get(0);
      flipHalf(TestFiles.one(copy, "", ".sst"));
      assertThat(fetcher(NEW, damaged.lender, other.lender).fetch().node()).isEqualTo("m2");
      assertThat(received()).isEqualTo(StateHash.of(other.store));
    }
  }

  /**
   * Covers a checkpoint from another cluster or an earlier epoch. The error says "The checkpoint
   * belongs to another cluster" or "belongs to an earlier epoch of this cluster", with both values.
   */
  @Test
  @Tag("bad-input:checkpoint.foreign")
  void aCheckpointOfAnotherClusterOrAnEarlierLifeIsRefused() throws Exception {
    try (Lending lending = lending("m1", 8).apply(100)) {
      await().until(() -> lending.lender.borrow(0).isPresent());
      CheckpointManifest manifest = lending.lender.borrow(0).orElseThrow();
      assertThatThrownBy(() -> begin(manifest, new StorePosition(1, 1, "other", 4, 0, null)))
          .isInstanceOfSatisfying(
              MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT))
          .hasMessageContaining("another cluster");
      assertThatThrownBy(() -> begin(manifest, new StorePosition(1, 1, "random", 4, 1, null)))
          .hasMessageContaining("an earlier epoch");
      assertThat(storage.resolve("incoming")).doesNotExist();
    }
  }

  private void begin(CheckpointManifest manifest, StorePosition own) throws Exception {
    new CheckpointFiles(
            storage,
            storage.resolve("store"),
            own,
            new TransferRate(1),
            new CheckpointFiles.Room(free::get, 0))
        .begin(manifest);
  }

  /**
   * Covers too little disk space. The error says "Not enough disk space for the checkpoint", with
   * the bytes needed, free and reserved. The transfer starts when there is enough space.
   */
  @Test
  @Tag("bad-input:checkpoint.room")
  void withoutRoomNothingIsFetchedUntilThereIs() throws Exception {
    try (Lending lending = lending("m1", 9).apply(1_000)) {
      free.set(2_000);
      CheckpointFetcher fetcher = fetcher(NEW, lending.lender);
      CompletableFuture<CheckpointManifest> done = fetching(fetcher);
      await()
          .untilAsserted(() ->
              assertThat(fetcher.progress().problem())
                  .contains("Not enough disk space for the checkpoint", "2000 are free"));
      assertThat(lending.lender.reads()).isZero();
      free.set(Long.MAX_VALUE);
      done.join();
      assertThat(received()).isEqualTo(StateHash.of(lending.store));
    }
  }

  @Test
  void noMoreMembersBorrowThanMay() throws Exception {
    try (Lending lending = lending("m1", 10).apply(100)) {
      await().until(() -> lending.source.borrow("a", 0).isPresent());
      assertThat(lending.source.borrow("b", 0)).isPresent();
      assertThatThrownBy(() -> lending.source.borrow("c", 0))
          .isInstanceOfSatisfying(
              MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
      String id = lending.source.borrow("a", 0).get().id();
      lending.source.giveBack(id, "a");
      assertThat(lending.source.borrow("c", 0)).isPresent();
    }
  }

  @Test
  void allTransfersTogetherKeepTheRate() {
    TransferRate rate = new TransferRate(1_000);
    long now = System.nanoTime();
    assertThat(rate.reserve(500, now)).isZero();
    assertThat(rate.reserve(500, now)).isEqualTo(500_000_000L);
    assertThat(rate.reserve(1, now)).isEqualTo(1_000_000_000L);
    assertThat(rate.reserve(1, now + 5_000_000_000L)).isZero();
  }
}
