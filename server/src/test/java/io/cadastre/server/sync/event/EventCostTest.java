package io.cadastre.server.sync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.inode.InodeRow;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreEvents.Scope;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The work for an event follows the change, and not the size of the table. {@code
 * -Dcadastre.partitions} sets that size.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EventCostTest {
  private static final int PARTITIONS = Integer.getInteger("cadastre.partitions", 3_000);

  private final String name = "event-costs-" + UUID.randomUUID();
  private final MemoryStore store =
      MemoryStore.named(name).setFlat(true).setDirectories(false).setOwnership(false);
  private final Random random = new Random(1);
  private final Map<String, Integer> sizes = new HashMap<>();
  private final AtomicLong ownReads = new AtomicLong();
  private TestMaster master;
  private MetadataClient client;
  private long bytes;

  private record Cost(long requests, long entries, long reads) {}

  @BeforeAll
  void load(@TempDir Path directory) {
    IntStream.range(0, PARTITIONS).forEach(partition -> store.write(key(partition), 1));
    bytes = PARTITIONS;
    master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .without("cadastre.master.metadata.sync.invalidated.rate")
            .with("cadastre.master.ufs.events.sample.interval", "0")
            .start();
    client = master.client();
    client.mount(
        "/m",
        store.uri(),
        MountOptions.DEFAULT.withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
    await()
        .until(() ->
            client.listMounts().value().getMountsList().stream()
                .anyMatch(mount -> mount.getEvents().getGapMillis() > 0));
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
    // The background sync follows only what callers read.
    client.count("/m");
    rewrite(1);
  }

  @AfterAll
  void stop() {
    master.close();
    MemoryStore.forget(name);
  }

  private static String key(int partition) {
    return "db/table/day=" + partition + "/part-0";
  }

  /**
   * Adds a byte to the file of this many partitions, and waits until the background sync has
   * journaled that.
   */
  private void rewrite(int partitions) {
    List<String> keys =
        random
            .ints(0, PARTITIONS)
            .distinct()
            .limit(partitions)
            .mapToObj(EventCostTest::key)
            .toList();
    keys.forEach(key -> store.write(key, sizes.merge(key, 2, (size, unused) -> size + 1)));
    bytes += partitions;
    synchronized (store.events()) {
      keys.forEach(key -> store.events().changed(key, Scope.ENTRY, true));
    }
    awaitTotals();
  }

  private void awaitTotals() {
    await()
        .untilAsserted(() -> {
          ownReads.incrementAndGet();
          try (AppliedView view = master.view()) {
            assertThat(view.totals(InodeRow.ROOT_ID).bytes()).isEqualTo(bytes);
          }
        });
  }

  private Cost now() {
    long requests =
        Stream.of(StoreOperation.STATUS, StoreOperation.PAGE, StoreOperation.FLAT_PAGE)
            .mapToLong(store::requests)
            .sum();
    return new Cost(
        requests, master.stateIndex(), master.raft().store().viewReads() - ownReads.get());
  }

  private Cost cost(String what, Runnable action) {
    Cost before = now();
    action.run();
    Cost after = now();
    Cost cost =
        new Cost(
            after.requests - before.requests,
            after.entries - before.entries,
            after.reads - before.reads);
    System.out.println("FIGURE " + what + " among " + PARTITIONS + " partitions: " + cost);
    return cost;
  }

  @Test
  void scatteredEventsShareRunsAndJournalEntries() {
    int events = 2_000;
    Cost cost = cost(events + " events", () -> rewrite(events));

    assertThat(cost.requests).isBetween((long) events, Math.round(1.05 * events));
    assertThat(cost.entries).isLessThanOrEqualTo(Math.round(0.03 * events));
    assertThat(cost.reads).isLessThanOrEqualTo(15L * events);
  }

  /** A pass runs once a second. Other background tasks read too, which can only raise a count. */
  @Test
  void fiveEventsInASecondTakeFewReads() {
    await().until(() -> cost("5 events", () -> rewrite(5)).reads <= 20 * 5);
  }

  @Test
  void aCountChecksOnlyWhatAnEventHasTouched() {
    client.count("/m");
    rewrite(1);
    String added = "db/table/day=new/part-0";
    store.write(added, 1);
    bytes++;
    store.events().changed(added, Scope.ENTRY, true);
    awaitTotals();

    Cost cost =
        cost("a count", () -> assertThat(client.count("/m").value().getBytes()).isEqualTo(bytes));

    assertThat(cost.requests).isLessThanOrEqualTo(1);
    assertThat(cost.reads).isLessThan(500);
  }
}
