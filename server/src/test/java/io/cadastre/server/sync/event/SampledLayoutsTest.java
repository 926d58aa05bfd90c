package io.cadastre.server.sync.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.StoreTraits;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * With the default budget, five rounds of samples find a new file in the newest of 10,000
 * partitions.
 */
class SampledLayoutsTest {
  private static final int PARTITIONS = 10_000;

  /** Five rounds of 10. */
  private static final int MAX_REQUESTS = 50;

  /** The directory of each partition, oldest first, and a file that each job writes last. */
  static Stream<Arguments> layouts() {
    return Stream.of(
        layout("_SUCCESS", i -> day(i).toString()),
        layout("schema.json", i -> "batch=" + (i + 1)),
        layout(
            "_delta/last",
            i ->
                "year=%d/month=%d/day=%d"
                    .formatted(day(i).getYear(), day(i).getMonthValue(), day(i).getDayOfMonth())),
        layout(
            "metadata/v1.json",
            i ->
                "data/"
                    + UUID.nameUUIDFromBytes(day(i).toString().getBytes(StandardCharsets.UTF_8))),
        layout("_SUCCESS", i -> "region=" + (i * 3) % 10 + "/dt=" + day(i / 10)));
  }

  private static Arguments layout(String lastFile, IntFunction<String> partition) {
    return Arguments.of(partition.apply(PARTITIONS - 1), lastFile, partition);
  }

  private static LocalDate day(int number) {
    return LocalDate.of(1995, 1, 1).plusDays(number);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("layouts")
  void aFileWithoutAnEventIsFound(
      String newest, String lastFile, IntFunction<String> partition, @TempDir Path directory) {
    String name = "layout-" + UUID.randomUUID();
    MemoryStore store =
        MemoryStore.named(name)
            .clock(new AtomicLong()::incrementAndGet)
            .setFlat(true)
            .setDirectories(false)
            .setPageEntries(1_000)
            .setTraits(StoreTraits.of(StoreKind.OBJECT_STORE, Set.of()));
    IntStream.range(0, PARTITIONS).forEach(i -> store.write("t/" + partition.apply(i) + "/old", 1));
    store.write("t/" + lastFile, 1);
    try (TestMaster master =
        TestMaster.in(directory)
            .withInMemoryJournal()
            .with("cadastre.master.ufs.events.sample.interval", "500ms")
            .start()) {
      MetadataClient client = master.client();
      client.mount(
          "/m",
          store.uri(),
          MountOptions.DEFAULT.withProperties(Map.of(MemoryUnderFileSystemFactory.EVENTS, "true")));
      await().until(() -> client.listMounts().value().getMounts(0).getEvents().getGapMillis() > 0);
      client.loadMetadata(
          "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
      long before = requests(store);
      AtomicLong spent = new AtomicLong();
      store.write("t/" + newest + "/new", 1);
      store
          .faults()
          .on(StoreOperation.LIST)
          .at("t/" + newest)
          .run(() -> spent.compareAndSet(0, requests(store) - before + 1));
      await().until(() -> client.count("/m/t").value().getFiles() == PARTITIONS + 2);
      System.out.println("FIGURE " + newest + ": found by request " + spent);
      assertThat(spent.get()).isLessThanOrEqualTo(MAX_REQUESTS);
    } finally {
      MemoryStore.forget(name);
    }
  }

  private static long requests(MemoryStore store) {
    return Stream.of(StoreOperation.STATUS, StoreOperation.PAGE, StoreOperation.FLAT_PAGE)
        .mapToLong(store::requests)
        .sum();
  }
}
