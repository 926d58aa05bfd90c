package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static io.cadastre.server.sync.SyncFixture.AT_ONCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a store does not say is never taken for a deletion, and what it says is applied. */
class KnownIsKeptTest {
  private static final ReadOptions KNOWN = ReadOptions.DEFAULT.withLoadType(LoadType.NEVER);
  private static final int FILES = 1_200;

  private SyncFixture sync;

  @BeforeEach
  void start(@TempDir Path directory) {
    sync = new SyncFixture(directory).with("cadastre.master.ufs.deadline", "1s");
    for (int i = 0; i < FILES; i++) {
      sync.store.write(String.format("big/f%05d", i), 1);
    }
    sync.store.write("small/x", 1);
    sync.store.write("small/y", 1);
    sync.start();
    sync.load("/m", ALL);
  }

  @AfterEach
  void stop() {
    sync.store.faults().clear();
    sync.close();
  }

  private void nothingIsDeleted() {
    assertThat(sync.knownFiles("/m")).isEqualTo(FILES + 2);
  }

  /** Every way to look at the store: each fails or says stale, and deletes nothing. */
  private void everyLookSaysSoAndKeepsAll(String... reasons) {
    LoadMetadataProgress progress = sync.load("/m", ALL_AGAIN);
    assertThat(progress.getFailed()).isPositive();
    assertThat(progress.getDeleted()).isZero();
    assertThat(progress.getFailures(0).getMessage()).containsAnyOf(reasons);
    nothingIsDeleted();
    MetadataClient once = sync.client.withRetries(false);
    for (String path : List.of("/m", "/m/small", "/m/small/x")) {
      assertThatThrownBy(() -> once.getStatus(path, AT_ONCE)).isInstanceOf(MetadataException.class);
      assertThatThrownBy(() -> list(path)).isInstanceOf(MetadataException.class);
    }
    nothingIsDeleted();
  }

  private List<String> list(String path) {
    List<String> names = new ArrayList<>();
    try (ListStream pages =
        sync.client.withRetries(false).list(path, ListOptions.DEFAULT.withRead(AT_ONCE))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }

  @Test
  void aRootThatIsGoneOrAnotherOneSaysNothing() {
    long id = sync.stat("/m/small/x").getId();
    sync.store.setGone(true);
    everyLookSaysSoAndKeepsAll("gone");
    sync.store.setGone(false);
    String identity = "memory:another";
    sync.store.setIdentity(identity);
    everyLookSaysSoAndKeepsAll("not the one that was mounted");
    assertThat(sync.stat("/m/small/x").getId()).isEqualTo(id);
  }

  @Test
  void anEmptiedRootIsListedEmpty() {
    sync.store.remove("");

    assertThat(sync.client.exists("/m/small/x", AT_ONCE).value()).isFalse();
    assertThat(list("/m")).isEmpty();
    assertThat(sync.knownFiles("/m")).isZero();
  }

  @Test
  void aBackfillIsListedWithoutTheOldFiles() {
    sync.store.remove("big");
    IntStream.range(0, 12_000).forEach(file -> sync.store.write("big/old" + file, 1));
    assertThat(list("/m/big")).hasSize(12_000);

    sync.store.remove("big");
    IntStream.range(0, 12_000).forEach(file -> sync.store.write("big/new" + file, 1));

    assertThat(list("/m/big")).hasSize(12_000).allMatch(name -> name.startsWith("new"));
  }

  @Test
  void aVanishedDirectoryThatStaysForAWriterCanBeListed() {
    sync.client.unmount("/m");
    sync.client.mount("/m", sync.store.uri(), MountOptions.DEFAULT.withWritable(true));
    sync.names("/m/small");
    sync.client.createFile("/m/small/open", FileOptions.DEFAULT);
    sync.store.remove("small");

    assertThat(list("/m/small")).containsExactly("open");
  }

  @Test
  void aListingThatLosesItsLeaderAndItsCallerLeavesNoMixOfOldAndNew() {
    // That journals the marks of the first load.
    sync.master.with("cadastre.master.ufs.deadline", "60s").restart();
    nothingIsDeleted();
    sync.store.remove("big/f00000");
    sync.store.write("big/a", 1);
    IntStream.range(0, 5_000).forEach(file -> sync.store.write("big/b" + file, 1));
    Gate lastPage = sync.store.faults().on(StoreOperation.PAGE).at("big").page(6).pause();
    CompletableFuture<?> listing = CompletableFuture.runAsync(() -> list("/m/big"));
    await().until(() -> sync.client.exists("/m/big/a", KNOWN).value());
    sync.master.leadership().close();
    sync.master.kill();
    await().until(listing::isCompletedExceptionally);
    lastPage.release();
    sync.store.faults().clear();
    sync.master.start();

    assertThat(sync.names("/m/big", ReadOptions.DEFAULT)).contains("a").doesNotContain("f00000");
  }

  @Test
  void aReadBesideALoadThatStillHoldsItsDeletesShowsNoMixOfOldAndNew() {
    sync.master.with("cadastre.master.ufs.deadline", "60s").restart();
    sync.store.remove("small/x");
    sync.store.write("small/z", 1);
    Gate otherDirectory = sync.store.faults().on(StoreOperation.PAGE).at("big").page(1).pause();
    CompletableFuture<?> load = CompletableFuture.runAsync(() -> sync.load("/m", ALL_AGAIN));
    await().until(() -> sync.client.exists("/m/small/z", KNOWN).value());

    assertThat(sync.names("/m/small", ReadOptions.DEFAULT)).containsExactly("y", "z");

    otherDirectory.release();
    load.join();
  }

  @Test
  void aListingThatFailsAfterANewFileLeavesNoMixOfOldAndNew() {
    sync.store.remove("big/f00000");
    sync.store.write("big/a", 1);
    sync.store.faults().on(StoreOperation.PAGE).at("big").page(1).fail(Kind.UNAVAILABLE);
    assertThat(sync.load("/m", ALL_AGAIN).getCreated()).isEqualTo(1);
    sync.store.faults().clear();

    assertThat(sync.names("/m/big", ReadOptions.DEFAULT)).contains("a").doesNotContain("f00000");
  }

  @Test
  void aListingThatFailsHalfWayDeletesNothing() {
    sync.expireMarks();
    sync.store.remove("big/f00000");
    sync.store.remove("small/x");
    sync.store.faults().on(StoreOperation.PAGE).at("big").page(1).fail(Kind.UNAVAILABLE);
    LoadMetadataProgress progress = sync.load("/m", ALL_AGAIN);
    assertThat(progress.getFailed()).isEqualTo(1);
    assertThat(progress.getDeleted()).isZero();
    nothingIsDeleted();
    assertThatThrownBy(() -> list("/m/big")).isInstanceOf(MetadataException.class);
    nothingIsDeleted();
    sync.store.faults().clear();
    // No mark was written over what failed, nor over the deletes that were dropped.
    ReadOptions hour = ReadOptions.DEFAULT.withSyncIntervalMillis(3_600_000);
    assertThat(sync.names("/m/small", hour)).containsExactly("y");
    assertThat(sync.names("/m/big", hour)).hasSize(FILES - 1);
  }

  @Test
  void aDirectoryThatVanishedAndThenCannotBeLookedUpIsUnknown() {
    sync.store.mkdirs("gone");
    sync.load("/m", ALL);
    sync.expireMarks();
    sync.store.remove("small/x");
    // Listed with its parent, gone when it is listed itself, and then the store does not answer.
    sync.store.faults().on(StoreOperation.LIST).at("gone").fail(Kind.ABSENT);
    sync.store.faults().on(StoreOperation.STATUS).at("gone").fail(Kind.UNAVAILABLE);
    LoadMetadataProgress progress = sync.load("/m", ALL_AGAIN);
    assertThat(progress.getFailuresList())
        .extracting(failure -> failure.getPath())
        .containsExactly("/m/gone");
    assertThat(progress.getDeleted()).isZero();
    nothingIsDeleted();
    sync.store.faults().clear();
    // No mark over it, nor over what was dropped because of it.
    ReadOptions hour = ReadOptions.DEFAULT.withSyncIntervalMillis(3_600_000);
    sync.store.write("gone/late", 1);
    assertThat(sync.names("/m/gone", hour)).containsExactly("late");
    assertThat(sync.names("/m/small", hour)).containsExactly("y");
  }

  @Test
  void unreadableEntriesAreKeptAndNamed() {
    sync.store.remove("small/y");
    sync.store.setUnreadable("small/x", "bad sector");
    sync.store.setUnreadable("big", "closed");
    LoadMetadataProgress progress = sync.load("/m", ALL_AGAIN);
    assertThat(progress.getFailuresList())
        .extracting(failure -> failure.getPath())
        .containsExactlyInAnyOrder("/m/small/x", "/m/big");
    // Neither an entry nor a directory that is closed to us keeps the rest from being mirrored.
    assertThat(progress.getDeleted()).isEqualTo(1);
    sync.store.setUnreadable("small/x", null);
    assertThat(sync.load("/m", ALL_AGAIN).getDeleted()).isZero();
    assertThat(sync.names("/m/small", KNOWN)).containsExactly("x");
    assertThat(sync.names("/m/big", KNOWN)).hasSize(FILES);
  }

  @Test
  void aHungStoreIsCutOffAndNobodyElseWaits() {
    Gate gate = sync.store.faults().on(StoreOperation.PAGE).at("big").page(1).pause();
    try {
      // By the store's deadline, and not by that of the call.
      assertThatThrownBy(() -> list("/m/big"))
          .isInstanceOfSatisfying(
              MetadataException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_UNAVAILABLE))
          .hasMessageContaining("timed out");
      assertThat(sync.names("/m/big", KNOWN)).hasSize(FILES);
      nothingIsDeleted();
    } finally {
      gate.release();
    }
  }

  @Test
  void aDirectoryThatBecameAFileIsReplacedOnceWhereOneLooksThereOnly() {
    for (int i = 0; i < 500; i++) {
      sync.store.write("half/f" + i, 1);
    }
    sync.load("/m", ALL);
    for (boolean flat : new boolean[] {false, true}) {
      sync.store.setFlat(flat);
      sync.store.remove("half");
      sync.store.write("half", 1);
      sync.load("/m/half", ALL_AGAIN.withDryRun(true));
      assertThat(sync.differences).containsExactly("replace /m/half");
      LoadMetadataProgress progress = sync.load("/m/half", ALL_AGAIN);
      assertThat(progress.getFailuresList()).isEmpty();
      assertThat(progress.getReplaced()).isEqualTo(1);
      assertThat(sync.stat("/m/half").getKind()).isEqualTo(InodeKind.FILE);
      sync.store.remove("half");
      for (int i = 0; i < 500; i++) {
        sync.store.write("half/f" + i, 1);
      }
      sync.load("/m", ALL_AGAIN);
    }
  }

  @Test
  void aDirectoryThatIsListedAfterItWentIsCountedOnce() {
    for (int i = 0; i < 500; i++) {
      sync.store.write("half/f" + i, 1);
    }
    sync.load("/m", ALL);
    sync.store.remove("half");
    assertThatThrownBy(() -> list("/m/half"))
        .isInstanceOfSatisfying(
            MetadataException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
    assertThat(sync.client.getStatus("/m").served().staleReason()).isEmpty();
  }
}
