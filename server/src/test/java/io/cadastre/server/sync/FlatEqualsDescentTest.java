package io.cadastre.server.sync;

import static io.cadastre.server.sync.RandomTrees.NAMES;
import static io.cadastre.server.sync.RandomTrees.change;
import static io.cadastre.server.sync.RandomTrees.known;
import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;

/**
 * One store, mounted by two masters, of which one lists it flat and one descends: whatever the tree
 * is and was, both know the same afterwards, and tell the same differences before.
 */
class FlatEqualsDescentTest {
  private static final int SEEDS = Integer.getInteger("cadastre.flat.seeds", 25);
  private static final int ROUNDS = 4;

  @TempDir Path directory;

  private static SyncFixture bound(SyncFixture fixture) {
    return fixture
        .with("cadastre.master.metadata.sync.concurrency.level", "3")
        .with("cadastre.master.metadata.sync.executor.pool.size", "4")
        .with("cadastre.master.metadata.sync.deletes.in.memory", "5")
        .with("cadastre.master.metadata.sync.batch.records", "20");
  }

  @SeededTest
  void theyAgree(long run) {
    try (SyncFixture flat = bound(new SyncFixture(directory.resolve("flat")));
        SyncFixture deep = bound(new SyncFixture(directory.resolve("deep")))) {
      flat.start();
      deep.start();
      long first = Long.getLong("cadastre.flat.seed", run * SEEDS);
      for (int i = 0; i < SEEDS; i++) {
        long seed = first + i;
        try {
          oneTree(flat, deep, seed, "/t" + i);
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError("seed " + seed, e);
        }
      }
    }
  }

  private static void oneTree(SyncFixture flat, SyncFixture deep, long seed, String at) {
    Random random = new Random(seed);
    String name = "flat-" + seed;
    MemoryStore store = MemoryStore.named(name);
    boolean bare = random.nextBoolean();
    store.setDirectories(!bare).setOwnership(!bare).setPageEntries(1 + random.nextInt(12));
    try {
      MountOptions options = MountOptions.DEFAULT;
      change(store, random, 1 + random.nextInt(120));
      store.mkdirs("kept");
      flat.client.mount(at, store.uri(), options);
      deep.client.mount(at, store.uri(), options);
      if (random.nextBoolean()) {
        // Hides what the store has below it.
        String below = at + "/" + NAMES.get(random.nextInt(NAMES.size()));
        MemoryStore other = MemoryStore.named(name + "-nested");
        other.write("own", 1);
        MountOptions shared = options.withShared(true);
        if (store.peek(below.substring(at.length() + 1)) == null) {
          flat.client.mount(below, other.uri(), shared);
          deep.client.mount(below, other.uri(), shared);
        }
      }
      for (int round = 0; round < ROUNDS; round++) {
        LoadOptions how = random.nextInt(4) == 0 ? ALL : ALL_AGAIN;
        String path = round == 3 ? at + "/kept" : at;
        disturb(store, random);
        compare(flat, deep, store, path, how.withDryRun(true));
        disturb(store, random);
        compare(flat, deep, store, path, how);
        assertThat(known(flat, at)).isEqualTo(known(deep, at));
        change(store, random, random.nextInt(60));
      }
    } finally {
      MemoryStore.forget(name);
      MemoryStore.forget(name + "-nested");
    }
  }

  /** Without split points, all ranges come from splits during the run. One page may fail. */
  private static void disturb(MemoryStore store, Random random) {
    store.faults().clear();
    if (random.nextBoolean()) {
      store.faults().on(StoreOperation.LIST_FLAT).times(1).fail(Kind.UNKNOWN);
    }
    if (random.nextInt(4) == 0) {
      int call = 1 + random.nextInt(20);
      store.faults().on(StoreOperation.FLAT_PAGE).call(call).times(1).fail(Kind.UNKNOWN);
    }
  }

  private static List<String> differences(SyncFixture sync) {
    return sync.differences.stream().sorted().toList();
  }

  private static void compare(
      SyncFixture flat, SyncFixture deep, MemoryStore store, String path, LoadOptions how) {
    store.setFlat(true);
    long listings = store.requests(StoreOperation.LIST);
    LoadMetadataProgress byKeys = flat.load(path, how);
    assertThat(store.requests(StoreOperation.LIST)).isEqualTo(listings);
    store.setFlat(false);
    LoadMetadataProgress byDirectories = deep.load(path, how);
    assertThat(differences(flat)).isEqualTo(differences(deep));
    assertThat(counts(byKeys)).isEqualTo(counts(byDirectories));
  }

  private static Map<String, Long> counts(LoadMetadataProgress progress) {
    return Map.of(
        "directories", progress.getDirectories(),
        "files", progress.getFiles(),
        "created", progress.getCreated(),
        "updated", progress.getUpdated(),
        "replaced", progress.getReplaced(),
        "deleted", progress.getDeleted(),
        "unchanged", progress.getUnchanged(),
        "skipped", progress.getSkipped(),
        "failed", progress.getFailed());
  }
}
