package io.cadastre.server.state.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.block.BlockBuilder;
import io.cadastre.core.block.EntryBlock;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.sync.SyncFixture;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a cached block serves a view. All test masters also compare each block with the rows. */
class BlockCacheTest {
  private static final int LARGE = 2 * BlockBuilder.MAX_ENTRIES + 5;

  private final BlockCache cache = new BlockCache(1 << 20);
  private SyncFixture sync;

  @BeforeEach
  void start(@TempDir Path directory) {
    sync = new SyncFixture(directory);
    sync.store.write("t/a", 1);
    sync.store.write("t/sub/f", 1);
    sync.store.write("other/f", 1);
    sync.start();
  }

  @AfterEach
  void stop() {
    sync.close();
  }

  private List<FileStatus> list(String path, ListOptions options) {
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = sync.client.list(path, options)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    return entries;
  }

  private long id(String path) {
    return sync.client.getStatus(path).value().getId();
  }

  private EntryBlock block(long id, long wanted) {
    try (AppliedView view = sync.master.view()) {
      return cache.get(view, id, "", wanted);
    }
  }

  @Test
  void aBlockSurvivesOtherChangesAndARenameOfItsDirectory() {
    sync.client.createDirectory("/d");
    sync.client.createDirectory("/d/sub");
    long id = id("/d");
    EntryBlock first = block(id, Long.MAX_VALUE);

    sync.client.createDirectory("/other");
    sync.client.rename("/d", "/e", false);
    assertThat(block(id, Long.MAX_VALUE)).isSameAs(first);

    sync.client.setAttributes("/e/sub", AttributeChanges.NONE.mode(0700));
    assertThat(block(id, Long.MAX_VALUE).style(0).body().getMode()).isEqualTo(0700);
  }

  @Test
  void anOlderViewNeitherGetsNorReplacesANewerBlock() {
    sync.client.createDirectory("/d");
    long id = id("/d");
    try (AppliedView old = sync.master.view()) {
      sync.client.createDirectory("/d/new");
      EntryBlock newer = block(id, Long.MAX_VALUE);

      assertThat(cache.get(old, id, "", Long.MAX_VALUE).count()).isZero();
      assertThat(block(id, Long.MAX_VALUE)).isSameAs(newer);
    }
  }

  @Test
  void aListingShowsTheNewSyncMarkOfAnEntry() {
    assertThat(list("/m/t", ListOptions.DEFAULT).get(0).getSyncedMillis()).isZero();

    sync.client.getStatus("/m/t/a", ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    await().until(() -> sync.master.marksWaiting() == 0);

    assertThat(list("/m/t", ListOptions.DEFAULT).get(0).getSyncedMillis()).isPositive();
  }

  @Test
  void aLargeDirectoryIsListedAcrossBlocksAndPages() {
    List<String> names = IntStream.range(0, LARGE).mapToObj(i -> "f" + (10_000 + i)).toList();
    names.forEach(name -> sync.store.write("large/" + name, 1));

    for (int pageEntries : List.of(0, 700, BlockBuilder.MAX_ENTRIES)) {
      assertThat(list("/m/large", ListOptions.DEFAULT.withPageEntries(pageEntries)))
          .map(FileStatus::getName)
          .isEqualTo(names);
    }
    assertThat(block(id("/m/large"), 3).count()).as("a short listing reads few rows").isEqualTo(3);
    assertThat(block(id("/m/large"), LARGE).count()).isEqualTo(BlockBuilder.MAX_ENTRIES);
  }

  @Test
  void theCacheStaysWithinItsLimit() {
    IntStream.range(0, 200).forEach(i -> sync.store.write("many/d" + i + "/f", 1));
    List<FileStatus> entries = list("/m/many", ListOptions.DEFAULT.withRecursive(true));
    BlockCache small = new BlockCache(20_000);

    try (AppliedView view = sync.master.view()) {
      entries.stream()
          .filter(entry -> entry.getChildCount() > 0)
          .forEach(directory -> small.get(view, directory.getId(), "", Long.MAX_VALUE));
    }

    assertThat(small.misses().sum()).isEqualTo(200);
    assertThat(small.bytes()).isBetween(10_000L, 20_000L);
  }
}
