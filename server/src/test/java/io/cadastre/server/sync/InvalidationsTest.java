package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.journal.record.proto.PutSyncMark;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.mount.StaleMounts;
import io.cadastre.server.sync.freshness.Freshness;
import io.cadastre.server.sync.freshness.Marks;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Where the store may differ from what is known, just that is asked for, whatever the interval, and
 * only once.
 */
class InvalidationsTest {
  private final String otherName = "other-" + UUID.randomUUID();
  private final MemoryStore other = MemoryStore.named(otherName);
  private final Queue<String> asked = new ConcurrentLinkedQueue<>();
  private SyncFixture sync;

  @BeforeEach
  void start(@TempDir Path directory) {
    sync = new SyncFixture(directory);
    sync.store.write("a/b/c/file", 1);
    sync.store.write("a/b/other", 1);
    sync.store.write("a/b/destination", 1);
    sync.store.write("z/file", 1);
    other.write("x/y/file", 1);
    sync.start(MountOptions.DEFAULT.withWritable(true));
    sync.client.mount("/n", other.uri(), MountOptions.DEFAULT);
    sync.load("/m", ALL_AGAIN);
    sync.load("/n", ALL_AGAIN);
    watch(sync.store);
    watch(other);
  }

  @AfterEach
  void stop() {
    sync.close();
    MemoryStore.forget(otherName);
  }

  private void watch(MemoryStore store) {
    store
        .faults()
        .on(StoreOperation.STATUS)
        .matching(path -> asked.add("stat " + path))
        .run(() -> {});
    store
        .faults()
        .on(StoreOperation.LIST)
        .matching(path -> asked.add("list " + path))
        .run(() -> {});
  }

  /** What the stores are asked for. */
  private List<String> asked(Runnable read) {
    asked.clear();
    read.run();
    return List.copyOf(asked);
  }

  /** A rename in /m/a/b that deletes its destination in the store and then is refused. */
  private void giveUpHalfDone() {
    sync.failRenameHalfway("a/b/destination");
    assertThatThrownBy(
            () -> sync.client.withRetries(false).rename("/m/a/b/other", "/m/a/b/destination", true))
        .isInstanceOfSatisfying(
            MetadataException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN));
    sync.store.faults().clear();
    watch(sync.store);
  }

  private List<String> listAll(String path) {
    List<String> paths = new ArrayList<>();
    try (ListStream pages = sync.client.list(path, ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> paths.add(entry.getPath())));
    }
    return paths;
  }

  @Test
  void aRecursiveReadSyncsTheInvalidEntriesOfADirectoryThatIsNeverLoaded() {
    sync.store.write("archive/p/file", 1);
    sync.store.write("archive/unknown/file", 1);
    sync.client.getStatus("/m/archive/p/file");
    sync.client.setPolicy("/m/archive", Map.of("cadastre.user.file.metadata.load.type", "NEVER"));
    assertThat(listAll("/m")).contains("/m/archive/p/file");
    sync.store.remove("archive/p/file");
    sync.client.invalidate(List.of("/m/archive/p/file"), false);

    assertThat(listAll("/m")).doesNotContain("/m/archive/p/file", "/m/archive/unknown/file");
  }

  @Test
  void whatLiesBesideAChangeThatWasGivenUpIsNotAskedFor() {
    giveUpHalfDone();
    assertThat(asked(() -> sync.stat("/m/a/b/c/file"))).isEmpty();
    assertThat(asked(() -> sync.names("/m/a/b/c"))).isEmpty();
    assertThat(asked(() -> sync.stat("/m/a/b/other"))).containsExactly("stat a/b/other");
    assertThat(asked(() -> sync.stat("/m/a/b/other"))).isEmpty();
  }

  @Test
  void aListingLooksUpTheEntriesThatMayDifferAndListsNothing() {
    giveUpHalfDone();
    assertThat(asked(() -> assertThat(sync.names("/m/a/b")).containsExactly("c", "other")))
        .contains("stat a/b/other", "stat a/b/destination")
        .doesNotContain("list a/b");
    assertThat(asked(() -> sync.names("/m/a/b"))).isEmpty();
  }

  @Test
  void aRecursiveReadOfAnotherMountAsksNothing() {
    giveUpHalfDone();
    assertThat(asked(() -> listAll("/n"))).isEmpty();
    assertThat(asked(() -> listAll("/m/z"))).isEmpty();
  }

  @Test
  void aRecursiveReadFromAboveTheMountLooksUpWhatMayDiffer() {
    giveUpHalfDone();
    assertThat(asked(() -> assertThat(listAll("/")).doesNotContain("/m/a/b/destination")))
        .contains("stat a/b/other", "stat a/b/destination")
        .doesNotContain("list a/b");
    assertThat(asked(() -> listAll("/"))).isEmpty();
  }

  /** Says that the store may differ, as of now. */
  private void journal(LongFunction<JournalRecord> invalidation) {
    sync.master.journal(List.of(invalidation.apply(sync.master.stateIndex() + 1)));
  }

  private void invalidEntry(String directory, String name) {
    long id = sync.stat(directory).getId();
    journal(index -> Records.invalidEntry(id, name.getBytes(StandardCharsets.UTF_8), index));
  }

  private void invalidSubtree(String directory) {
    long id = sync.stat(directory).getId();
    journal(index -> Records.mark(PutSyncMark.Depth.SUBTREE, id, 0, index));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/m", "/m/z", "/m/z/new"})
  void anInvalidEntryStandsForAllBelowItAfterItWasListed(String top) {
    sync.store.write("z/new/deep/file", 1);
    invalidEntry("/m/z", "new");
    assertThat(sync.names("/m/z/new")).containsExactly("deep");

    assertThat(listAll(top)).contains("/m/z/new/deep/file");
    assertThat(asked(() -> listAll(top))).isEmpty();
  }

  @Test
  void soDoesOneAtWhichADirectoryHasReplacedAFile() {
    sync.store.remove("z/file");
    sync.store.write("z/file/deep/file", 1);
    invalidEntry("/m/z", "file");
    assertThat(sync.names("/m/z/file")).containsExactly("deep");

    assertThat(listAll("/m")).contains("/m/z/file/deep/file");
  }

  @Test
  void aRecursiveReadThatIsRetriedAfterAStoreErrorFindsAllBelowAnInvalidEntry() {
    sync.store.write("z/new/deep/file", 1);
    invalidEntry("/m/z", "new");
    sync.store.faults().on(StoreOperation.LIST).at("z/new/deep").times(1).fail(Kind.UNAVAILABLE);

    assertThat(listAll("/m")).contains("/m/z/new/deep/file");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anInvalidEntryDoesNotKeepLoadTypeAlwaysFromLoadingOthers(boolean recursive) {
    sync.store.write("z/unannounced", 1);
    invalidEntry("/m/z", "file");
    ListOptions always =
        ListOptions.DEFAULT
            .withRecursive(recursive)
            .withRead(ReadOptions.DEFAULT.withLoadType(LoadType.ALWAYS));

    try (ListStream pages = sync.client.list("/m/z", always)) {
      assertThat(pages.next().entries()).hasSize(2);
    }
  }

  @Test
  void aPathThatIsAbsentIsAskedForOnce() {
    assertThat(sync.exists("/m/a/nothing")).isFalse();
    invalidSubtree("/m/a");
    assertThat(asked(() -> sync.exists("/m/a/nothing"))).containsExactly("stat a/nothing");
    assertThat(asked(() -> sync.exists("/m/a/nothing"))).isEmpty();
    invalidEntry("/m/z", "new");
    assertThat(asked(() -> sync.exists("/m/z/new/below"))).containsExactly("stat z/new");
    assertThat(asked(() -> sync.exists("/m/z/new/below"))).isEmpty();
    assertThat(asked(() -> sync.exists("/m/z/new"))).isEmpty();
    assertThat(asked(() -> sync.names("/m/z"))).isEmpty();
  }

  @Test
  void oneChangeInALargeDirectoryCostsOneLookup() {
    for (int i = 0; i < 500; i++) {
      sync.store.write("z/f" + i, 1);
    }
    sync.load("/m", ALL_AGAIN);
    sync.store.write("z/f7", 2);
    sync.store.write("z/new", 1);
    invalidEntry("/m/z", "f7");
    assertThat(asked(() -> sync.names("/m/z"))).containsExactly("stat z/f7");
    assertThat(sync.stat("/m/z/f7").getSize()).isEqualTo(2);
    invalidEntry("/m/z", "new");
    assertThat(asked(() -> assertThat(listAll("/m")).contains("/m/z/new")))
        .containsExactly("stat z/new");
    assertThat(asked(() -> listAll("/m"))).isEmpty();
  }

  @Test
  void aDirectoryWithManyChangesIsListed() {
    for (int i = 0; i < 20; i++) {
      invalidEntry("/m/z", "f" + i);
    }
    sync.store.write("z/f7", 1);
    assertThat(asked(() -> assertThat(sync.names("/m/z")).contains("f7")))
        .containsExactly("list z");
    assertThat(asked(() -> sync.names("/m/z"))).isEmpty();
  }

  @Test
  void aNewDirectoryIsReadWithAllBelowIt() {
    sync.store.write("z/new/deep/file", 1);
    invalidEntry("/m/z", "new");
    // Whoever looks at it first has not seen what is in it.
    sync.stat("/m/z/new");
    assertThat(listAll("/m")).contains("/m/z/new/deep/file");
    assertThat(asked(() -> listAll("/m"))).isEmpty();
  }

  @Test
  void whatIsBelowAnInvalidDirectoryIsComparedWithAllOfIt() {
    sync.store.write("a/b/c/late", 1);
    sync.store.write("z/late", 1);
    invalidSubtree("/m/a/b");
    assertThat(sync.names("/m/a/b/c")).contains("late");
    assertThat(asked(() -> sync.names("/m/a"))).isEmpty();
    assertThat(asked(() -> assertThat(listAll("/m")).doesNotContain("/m/z/late")))
        .containsExactly("list a/b");
    assertThat(asked(() -> listAll("/m"))).isEmpty();
  }

  @Test
  void anInvalidationSurvivesANewLeaderAndMovesWithItsDirectory() {
    invalidEntry("/m/a/b", "other");
    sync.store.write("a/b/other", 2);
    sync.master.restart();
    sync.client.rename("/m/a/b", "/m/z/b", false);
    assertThat(asked(() -> listAll("/m/z"))).contains("stat z/b/other").doesNotContain("list z/b");
    assertThat(sync.stat("/m/z/b/other").getSize()).isEqualTo(2);
  }

  @Test
  void whatTheStoreDoesNotSayStaysInvalid() {
    invalidEntry("/m/z", "file");
    sync.store.write("z/file", 2);
    sync.store.faults().on(StoreOperation.STATUS).at("z/file").fail(Kind.UNAVAILABLE);
    assertThatThrownBy(() -> sync.client.withRetries(false).getStatus("/m/z/file"))
        .isInstanceOf(MetadataException.class);
    sync.store.faults().clear();
    assertThat(sync.stat("/m/z/file").getSize()).isEqualTo(2);
  }

  /** Whether a master that does not lead, and knows journaled marks only, has this compared. */
  private boolean isDueElsewhere(String path, SyncDepth depth) {
    NamespacePath target = NamespacePath.of(path);
    PathResolver resolver = new PathResolver(new DirectoryCache(0));
    SyncRules rules = new SyncRules(Configuration.defaults(), resolver, new StaleMounts());
    Freshness journaled =
        new Freshness(rules, new Marks(resolver.facts(), null, Failpoints.NONE), null);
    try (AppliedView view = sync.master.view()) {
      Query query =
          new Query(target, depth, SyncOptions.newBuilder().setIntervalMillis(-1).build());
      return !journaled.check(view, query, view.clusterMillis()).isFresh();
    }
  }

  @Test
  void aMasterThatDoesNotLeadDecidesByTheJournalAlone() {
    for (String mount : List.of("/m", "/n")) {
      await().until(() -> !isDueElsewhere(mount, SyncDepth.ALL));
    }
    invalidEntry("/m/z", "file");
    assertThat(isDueElsewhere("/m/z/file", SyncDepth.SELF)).isTrue();
    assertThat(isDueElsewhere("/m/z", SyncDepth.CHILDREN)).isTrue();
    assertThat(isDueElsewhere("/m", SyncDepth.ALL)).isTrue();
    assertThat(isDueElsewhere("/m", SyncDepth.CHILDREN)).isFalse();
    assertThat(isDueElsewhere("/m/a", SyncDepth.ALL)).isFalse();
    assertThat(isDueElsewhere("/n", SyncDepth.ALL)).isFalse();
    listAll("/m");
    await().until(() -> !isDueElsewhere("/m/z/file", SyncDepth.SELF));
    await().until(() -> !isDueElsewhere("/m", SyncDepth.ALL));
  }
}
