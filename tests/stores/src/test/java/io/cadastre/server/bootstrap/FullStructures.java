package io.cadastre.server.bootstrap;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.codahale.metrics.Counter;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.memory.MemoryBound;
import io.cadastre.core.memory.MemoryBudget;
import io.cadastre.core.memory.MemoryPool;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.HangingPages;
import io.cadastre.journal.apply.AppliedChanges;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.BlockCache;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.sync.buffer.SpillQueue;
import io.cadastre.server.sync.buffer.UnsettledDirectories;
import io.cadastre.server.sync.freshness.AbsentPathCache;
import io.cadastre.server.sync.freshness.MarkBuffer;
import io.cadastre.server.sync.run.Observation;
import io.cadastre.server.sync.run.Observations;
import io.cadastre.server.sync.run.SpanDigests;
import io.cadastre.server.sync.run.UnreportedChanges;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.KeyHistory;
import io.cadastre.server.transaction.access.Resolution;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Fills the structure of a bound beyond its limit, with the names of a data lake. Except for the
 * key history and the store pages, the structures are new ones, which the master's calls cannot
 * empty again.
 *
 * @param directoryId a directory with the files {@code file(0)} to {@code file(FILES - 1)}
 */
record FullStructures(TestMaster master, long directoryId) {
  /** Few enough for a listing in one response. */
  static final int FILES = 250;

  private static final MemoryBudget BUDGET = MemoryBudget.ofProcess();
  private static final InodeAccess ACCESS = InodeAccess.of(InodeBody.getDefaultInstance());

  static String file(int number) {
    return "part-"
        + (100_000 + number)
        + "-9f2c41d0-7be3-5a18-c6d4-e0a9713b5f82-c000.snappy.parquet";
  }

  private static String partition(int number) {
    return "customer_id=" + (10_000_000 + number);
  }

  private static NamespacePath directory(int number) {
    return NamespacePath.of("/lake/warehouse/sales/" + partition(number));
  }

  private Path scratch(MemoryBound bound) throws IOException {
    return Files.createDirectory(master.directory().resolveSibling(bound.label()));
  }

  /** Returns what keeps the memory reachable. */
  Object fill(MemoryBound bound) throws IOException {
    int items = BUDGET.items(bound);
    return switch (bound) {
      case LIST_CACHE -> blocks(items);
      case DIRECTORY_CACHE -> directories(items);
      case SUBDIRECTORY_INDEX -> subdirectories(items);
      case ABSENT_PATHS -> absentPaths(items);
      case KEY_HISTORY -> keyHistory(items);
      case PREFETCHED_ENTRIES -> IntStream.range(0, items).mapToObj(FullStructures::entry).toList();
      case OBSERVATIONS -> observations(items);
      case SYNC_MARKS -> List.of(marks(items), marks(items));
      case SYNC_QUEUES -> queues(items);
      case SYNC_RUNS -> unsettled(items);
      case UNREPORTED_CHANGES -> unreported(items);
      case LISTING_SORT -> StalledStructures.listings(scratch(bound), items);
      case JOURNAL_QUEUE -> StalledStructures.journalQueue(items);
      case APPLY_QUEUE -> StalledStructures.applyQueue(scratch(bound), items);
      case APPLY_ROWS -> StalledStructures.rememberedRows(scratch(bound), items);
      case STORE_PAGES -> new HangingPages();
      case SPAN_DIGESTS -> new SpanDigests();
      case WEBHOOK_CHANGES, HTTP_REQUESTS, UNREAD_RESPONSES, GATEWAY_DOCUMENTS, GATEWAY_DOWNLOADS ->
          throw new IllegalArgumentException(bound + " is filled through a port");
    };
  }

  private BlockCache blocks(int bytes) {
    BlockCache cache = new BlockCache(bytes);
    try (AppliedView view = master.view()) {
      long read = 0;
      for (int i = 0; read < bytes * 1.2; i++) {
        read += cache.get(view, directoryId, "a" + i, FILES).heapBytes();
      }
    }
    return cache;
  }

  private DirectoryCache directories(int entries) {
    DirectoryCache cache = new DirectoryCache(entries);
    try (AppliedView view = master.view()) {
      for (int i = 0; i < 2 * entries; i++) {
        cache.put(1, partition(i), new DirectoryEntry(i, ACCESS, 0));
        cache.facts().state(view, i);
      }
      // A name is cached at its second miss.
      for (int i = 0; i < entries / 2; i++) {
        cache.files().get(view, directoryId, file(i / 2));
      }
    }
    return cache;
  }

  private static DirectoryCache subdirectories(int entries) {
    AppliedChanges changes = new AppliedChanges();
    for (int i = 0; i < 2 * entries; i++) {
      changes.invalidBelow().add(new AppliedChanges.Edge(1, partition(i).getBytes(UTF_8)));
    }
    changes.arrivedBelow().addAll(changes.invalidBelow());
    DirectoryCache cache = new DirectoryCache(2 * entries);
    cache.applied(changes, 1);
    return cache;
  }

  private static AbsentPathCache absentPaths(int entries) {
    Counter unused = new Counter();
    AbsentPathCache cache =
        new AbsentPathCache(entries, null, new AbsentPathCache.Counters(unused, unused, unused));
    List<DirectoryEntry> root = List.of(new DirectoryEntry(1, ACCESS, 0));
    for (int i = 0; i < 2 * entries; i++) {
      cache.put(
          new Resolution(NamespacePath.of("/" + file(i)), root, null),
          new AbsentPathCache.Check(i, i, null));
    }
    return cache;
  }

  private KeyHistory keyHistory(int bytes) {
    KeyHistory history = master.leadership().keys();
    for (int i = 0; i < bytes / 300; i++) {
      long id = 1_000_000L + i;
      history.served("analyst" + i % 12, List.of(id), List.of(), true);
      history.resized(id, -id, 1);
      history.written(List.of(directory(i).child(file(i))));
    }
    return history;
  }

  private static UfsFlatListing.Entry entry(int number) {
    String name = file(number);
    String etag = "9f2c41d07be35a18c6d4e0a9" + (10_000_000 + number);
    return new UfsFlatListing.Entry(
        name, new UfsStatus(name, UfsStatus.Kind.FILE, 1, 1, "", "", 0644, etag, ""));
  }

  private static Observations observations(int responses) {
    Observations observations = new Observations();
    observations.begin("slow", 1, NamespacePath.of("/lake"), true);
    observations.begin("fast", 1, NamespacePath.of("/lake"), true);
    for (int i = 0; i < 2 * responses; i++) {
      List<UfsFlatListing.Entry> page = List.of(entry(2 * i), entry(2 * i + 1));
      observations.add("fast", Observation.ofPage(directory(i), false, "", "z", page), i);
    }
    return observations;
  }

  /** One mark more would make the buffer journal them all. */
  private MarkBuffer marks(int marks) {
    MarkBuffer buffer = new MarkBuffer(master.leadership(), new Counter());
    for (int i = 1; i < marks; i++) {
      buffer.self(1, partition(i), i, i, i);
    }
    return buffer;
  }

  private List<SpillQueue<NamespacePath>> queues(int bytes) {
    MemoryPool pool = new MemoryPool(bytes);
    List<SpillQueue<NamespacePath>> runs =
        IntStream.range(0, 4)
            .mapToObj(run -> SpillQueue.ofPaths(master.directory(), 100_000, pool))
            .toList();
    for (int i = 0; i < 100_000; i++) {
      runs.get(i % runs.size()).add(directory(i));
    }
    return runs;
  }

  private static UnsettledDirectories unsettled(int bytes) {
    UnsettledDirectories unsettled = new UnsettledDirectories(new MemoryPool(bytes));
    for (long id = 0; !unsettled.contains(-1); id++) {
      unsettled.add(id);
    }
    return unsettled;
  }

  private static UnreportedChanges unreported(int changes) {
    UnreportedChanges unreported = new UnreportedChanges();
    for (int i = 0; i < 2 * changes; i++) {
      unreported.add(i % 100, new UnreportedChanges.Change(directory(i).child(file(i)), i, i));
    }
    return unreported;
  }
}
