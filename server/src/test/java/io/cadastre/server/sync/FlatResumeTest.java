package io.cadastre.server.sync;

import static io.cadastre.server.sync.RandomTrees.change;
import static io.cadastre.server.sync.RandomTrees.known;
import static io.cadastre.server.sync.SyncFixture.ALL;
import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.DeleteOptions;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.core.testing.SeededTest;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.proto.PutTask;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.SyncRow;
import io.cadastre.server.sync.task.TaskRows;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Flat loads whose leader is killed: the next one continues from the journaled positions. */
@Timeout(600)
class FlatResumeTest {
  private static final int SEEDS = Integer.getInteger("cadastre.flat.seeds", 3);

  private final ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());

  /** Pages that the store still returns; then it fails, and the load waits. */
  private final AtomicLong pagesLeft = new AtomicLong(Long.MAX_VALUE);

  private final AtomicLong pagesServed = new AtomicLong();
  @TempDir private Path directory;
  private SyncFixture sync;

  @BeforeEach
  void prepare() {
    sync = fixture("killed");
    sync.master.withClusterTime(time);
    sync.store.setFlat(true).setDirectories(false).setOwnership(false).setPageEntries(10);
    limitPages(sync.store);
  }

  @AfterEach
  void stop() {
    sync.close();
  }

  private SyncFixture fixture(String name) {
    return new SyncFixture(directory.resolve(name))
        .with("cadastre.master.metadata.sync.concurrency.level", "1")
        .with("cadastre.master.metadata.sync.mark.delay", "20ms");
  }

  private void limitPages(MemoryStore store) {
    store
        .faults()
        .on(StoreOperation.FLAT_PAGE)
        .run(() -> {
          if (pagesLeft.getAndDecrement() <= 0) {
            throw new UfsException(Kind.UNKNOWN, "injected outage");
          }
          pagesServed.incrementAndGet();
        });
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(10)).until(condition);
  }

  private void partitions(int from, int to) {
    for (int day = from; day < to; day++) {
      for (int file = 0; file < 20; file++) {
        sync.store.write("t%d/day=%05d/f%02d".formatted(day / 25, day, file), 1);
      }
    }
  }

  private long start(String path, LoadOptions options, long pages) {
    pagesLeft.set(pages);
    return sync.client.startLoad(path, options).value().getTaskId();
  }

  private LoadTask task(long id) {
    return sync.client.listTasks(id, 0).value().getTasks(0);
  }

  private PutTask row(long id) {
    try (AppliedView view = sync.master.view()) {
      return TaskRows.require(view, id);
    }
  }

  private void awaitOutage(long id) {
    await(() -> {
      LoadTask task = task(id);
      return task.getEndedMillis() > 0
          || (pagesLeft.get() < 0 && !task.getProgress().getRetryReason().isEmpty());
    });
  }

  /** Lets the leader journal how far the load is when the store begins to fail. */
  private void journalPosition(long id) {
    journalAfter(id, Duration.ofSeconds(1));
  }

  private void journalAfter(long id, Duration period) {
    awaitOutage(id);
    PutTask before = row(id);
    time.advance(period);
    await(() -> !TaskRows.isOpen(before) || !row(id).equals(before));
  }

  private void failOver(long pages) {
    sync.master.kill();
    pagesLeft.set(pages);
    sync.master.start();
  }

  private LoadTask finish(long id) {
    failOver(Long.MAX_VALUE);
    await(() -> task(id).getEndedMillis() > 0);
    return task(id);
  }

  /** Which marks each directory below a path has. */
  private static List<String> marks(SyncFixture fixture, String path) {
    await(() -> fixture.master.marksWaiting() == 0);
    List<String> marks = new ArrayList<>();
    try (AppliedView view = fixture.master.view()) {
      byte[] top = view.get(Family.CHILDREN, KeyLayout.child(InodeRow.ROOT_ID, path.substring(1)));
      marks(view, InodeRow.id(top), path, marks);
    }
    return marks;
  }

  private static void marks(AppliedView view, long id, String path, List<String> marks) {
    SyncRow row = SyncRow.decode(view.get(Family.SYNC, KeyLayout.id(id)));
    marks.add(path + " " + kind(row.childrenMillis()) + " " + kind(row.allMillis()));
    try (RowCursor rows =
        view.scan(Family.CHILDREN, KeyLayout.firstChild(id), KeyLayout.afterChildren(id))) {
      for (; rows.valid(); rows.next()) {
        if (InodeRow.isDirectory(rows.value())) {
          marks(view, InodeRow.id(rows.value()), path + "/" + KeyLayout.nameOf(rows.key()), marks);
        }
      }
    }
  }

  private static String kind(long millis) {
    return millis == 0 ? "none" : millis == SyncRow.LOADED_MILLIS ? "loaded" : "compared";
  }

  @SeededTest
  void aResumedLoadEndsAsAnUndisturbedOne(long run) {
    sync.start();
    try (SyncFixture calm = fixture("calm")) {
      calm.start();
      long first = Long.getLong("cadastre.flat.seed", run * SEEDS);
      for (int i = 0; i < SEEDS; i++) {
        try {
          oneTree(calm, first + i, "/t" + i);
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError("seed " + (first + i), e);
        } finally {
          MemoryStore.forget("resume-" + (first + i));
        }
      }
    }
  }

  private void oneTree(SyncFixture calm, long seed, String at) {
    Random random = new Random(seed);
    MemoryStore store = MemoryStore.named("resume-" + seed);
    boolean bare = random.nextBoolean();
    store.setFlat(true).setDirectories(!bare).setOwnership(!bare);
    store.setPageEntries(1 + random.nextInt(3));
    change(store, random, 100 + random.nextInt(200));
    sync.client.mount(at, store.uri(), MountOptions.DEFAULT);
    calm.client.mount(at, store.uri(), MountOptions.DEFAULT);
    for (LoadOptions how : List.of(random.nextBoolean() ? ALL : ALL_AGAIN, ALL_AGAIN)) {
      store.faults().clear();
      long before = store.requests(StoreOperation.FLAT_PAGE);
      calm.load(at, how);
      int pages = (int) (store.requests(StoreOperation.FLAT_PAGE) - before);
      limitPages(store);
      if (random.nextBoolean()) {
        store.faults().on(StoreOperation.LIST_FLAT).times(1).fail(Kind.UNKNOWN);
      }
      long id = start(at, how, 1 + random.nextInt(pages));
      journalPosition(id);
      if (random.nextBoolean()) {
        // Work that the journaled position does not include.
        pagesLeft.set(random.nextInt(pages / 4));
        awaitOutage(id);
      } else {
        failOver(random.nextInt(pages / 2));
        journalPosition(id);
      }
      LoadTask task = finish(id);
      assertThat(task.getState()).isEqualTo("DONE");
      assertThat(task.getProgress().getFailed()).isZero();
      assertThat(known(sync, at)).isEqualTo(known(calm, at));
      assertThat(marks(sync, at)).isEqualTo(marks(calm, at));
      change(store, random, random.nextInt(60));
    }
  }

  @Test
  void aNewLeaderListsOnlyTheRestAndTheNextReadNothing() {
    partitions(0, 150);
    sync.start();
    long descents = sync.store.requests(StoreOperation.LIST);
    long id = start("/m", ALL, 200);
    journalPosition(id);
    LoadTask task = finish(id);
    // 300 pages. Each of four ranges may repeat a segment of eight; splits cost some more.
    assertThat(pagesServed.get()).isBetween(300L, 370L);
    assertThat(task.getProgress().getFiles()).isBetween(2_950L, 3_050L);
    assertThat(row(id).getPositionsList()).isEmpty();
    long pages = pagesServed.get();
    assertThat(sync.client.count("/m").value().getFiles()).isEqualTo(3_000);
    assertThat(sync.names("/m/t1")).hasSize(25);
    assertThat(pagesServed.get()).isEqualTo(pages);
    assertThat(sync.store.requests(StoreOperation.LIST)).isEqualTo(descents);
  }

  @Test
  void aNewLeaderWritesTheDeletesThatTheOldOneHeld() {
    partitions(0, 50);
    sync.start();
    sync.load("/m", ALL);
    for (int day = 0; day < 30; day++) {
      sync.store.remove("t%d/day=%05d".formatted(day / 25, day));
    }
    partitions(50, 150);
    long id = start("/m", ALL_AGAIN, 200);
    journalPosition(id);
    LoadTask task = finish(id);
    assertThat(task.getState()).isEqualTo("DONE");
    assertThat(sync.client.loadMetadata("/m", ALL_AGAIN, progress -> {}).getDeleted()).isZero();
  }

  @Test
  void onlyADirectoryThatLeftTheNamespaceMeanwhileIsListedAgain() {
    partitions(0, 150);
    sync.start(MountOptions.DEFAULT.withWritable(true));
    long id = start("/m", ALL, 200);
    journalPosition(id);
    String open = row(id).getPositions(0).getDirectories(1).getKey().replace("/", "");
    sync.client.delete("/m/" + open, DeleteOptions.DEFAULT.withRecursive(true).withUnchecked(true));
    partitions(0, 150);
    finish(id);
    assertThat(known(sync, "/m")).hasSize(3_156);
    assertThat(marks(sync, "/m")).noneMatch(line -> line.endsWith("none none"));
    assertThat(pagesServed.get()).isLessThan(430);
  }

  /** Starts a load that its caller waits for, and lets it become the task 1. */
  private CompletableFuture<LoadMetadataProgress> longCall() {
    partitions(0, 50);
    sync.start();
    pagesLeft.set(70);
    AtomicLong taskId = new AtomicLong();
    CompletableFuture<LoadMetadataProgress> call =
        CompletableFuture.supplyAsync(
            () -> sync.client.loadMetadata("/m", ALL, now -> taskId.set(now.getTaskId())));
    await(() -> pagesLeft.get() < 0);
    time.advance(Duration.ofSeconds(5));
    await(() -> taskId.get() == 1);
    assertThat(sync.client.listTasks(0, 0).value().getTasksCount()).isEqualTo(1);
    return call;
  }

  @Test
  void aCallerKeepsWaitingWhileTheNextLeaderResumesItsLoad() {
    CompletableFuture<LoadMetadataProgress> call = longCall();
    journalAfter(1, Duration.ofSeconds(10));
    finish(1);
    assertThat(call.join().getFinished()).isTrue();
    assertThat(call.join().getTaskId()).isEqualTo(1);
    assertThat(known(sync, "/m")).hasSize(1_052);
    assertThat(pagesServed.get()).isLessThan(160);
  }

  @Test
  void aCallerLearnsThatItsLoadWasCancelled() {
    CompletableFuture<LoadMetadataProgress> call = longCall();
    sync.client.cancelTask(1);
    assertThatThrownBy(call::join).hasMessageContaining("was cancelled");
  }
}
