package io.cadastre.stores.permissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Cadastre allows and refuses random calls of random users as a NameNode and the kernel do.
 *
 * <p>The trees have random owners, groups, modes, sticky and setgid bits, ACLs and default ACLs.
 * Odd seeds have sync interval 0, and another program runs chmod, chown and setfacl between the
 * calls. Even seeds have interval -1 and no such changes, so Cadastre decides from what it has
 * loaded and written. The store local needs root on Linux.
 *
 * <ul>
 *   <li>A refused call must change nothing.
 *   <li>An allowed call must return and leave the same owners, groups, modes and ACLs.
 *   <li>Excluding a name must not allow a call that the store refuses.
 *   <li>No error may name an entry that the caller may not list, or reveal what is at a path that
 *       the caller may not reach.
 * </ul>
 */
class PermissionsDifferentialTest {
  private static final String STORE = System.getProperty("cadastre.permissions.store", "");
  private static final long FIRST_SEED = Long.getLong("cadastre.permissions.first", 1);
  private static final int SEEDS_IN_CI = 4;
  private static final int SEEDS = Integer.getInteger("cadastre.permissions.seeds", SEEDS_IN_CI);

  /** Enough to meet the rarest intended difference. */
  private static final int SEEDS_FOR_ALL_DIFFERENCES = 500;

  private static final int CALLS_PER_SEED = 100;
  private static final int OUTSIDE_CHANGE_PERCENT = 25;
  private static final int CALLS_PER_EXCLUSION = 5;
  private static final int SEEDS_BETWEEN_REPORTS = 50;

  static Stream<Store.Kind> stores() {
    return Stream.of(Store.Kind.values())
        .filter(kind -> STORE.isEmpty() || STORE.equals(kind.toString()));
  }

  @ParameterizedTest
  @MethodSource("stores")
  @Timeout(7200)
  void cadastreDecidesAsTheStoreDoes(
      Store.Kind kind,
      @TempDir Path directory,
      @TempDir(factory = StoreDirectory.class) Path storeDirectory)
      throws Exception {
    Tally rare = new Tally();
    Tally tally;
    try (Store store =
            kind == Store.Kind.HDFS ? new NameNodeStore() : new KernelStore(storeDirectory);
        TestMaster master =
            TestMaster.in(directory)
                .withInMemoryJournal()
                .with("cadastre.security.superuser", store.superuser().name())
                .start();
        MetadataClient admin =
            MetadataClient.builder()
                .masters(master.address())
                .user(store.superuser().name())
                .callTimeout(Waits.TIMEOUT)
                .build()) {
      RareCases.run(admin, store, rare);
      tally = runSeeds(admin, store);
    }

    System.out.println("FIGURE " + kind + ": " + SEEDS * CALLS_PER_SEED + " calls: " + tally);
    String faults = rare.faults() + tally.faults();
    faults.lines().forEach(line -> System.out.println("FIGURE " + line));
    assertThat(faults).withFailMessage(() -> faults).isEmpty();
    if (SEEDS >= SEEDS_IN_CI) {
      assertThat(tally.allowed()).as("allowed at least once").containsOnly(Operation.values());
      assertThat(tally.denied()).as("denied at least once").containsOnly(Operation.values());
    }
    if (SEEDS >= SEEDS_FOR_ALL_DIFFERENCES) {
      assertThat(tally.differences())
          .as("Remove a difference that no longer occurs, also from the manual")
          .containsAll(Difference.on(kind));
    }
  }

  private static Tally runSeeds(MetadataClient admin, Store store) {
    Tally tally = new Tally();
    for (int i = 0; i < SEEDS; i++) {
      long seed = FIRST_SEED + i;
      tally.begin(
          "Repeat with: scripts/check permissions -- --store " + store.kind() + " --seed " + seed);
      try {
        runSeed(admin, store, seed, tally);
      } catch (IOException | RuntimeException e) {
        throw new AssertionError("Seed " + seed + " could not finish\n" + tally.faults(), e);
      }
      if ((i + 1) % SEEDS_BETWEEN_REPORTS == 0) {
        System.out.println("PROGRESS " + store.kind() + ": " + (i + 1) + " of " + SEEDS + " seeds");
      }
    }
    return tally;
  }

  /**
   * An odd seed has the sync interval 0, and another program changes permissions between its calls.
   * An even seed never syncs again, so Cadastre decides from what it has loaded and written.
   */
  private static void runSeed(MetadataClient admin, Store store, long seed, Tally tally)
      throws IOException {
    Generator generator = new Generator(seed, store);
    boolean syncs = seed % 2 != 0;
    try (Run run = new Run(admin, store, generator.tree(), syncs, tally)) {
      for (int i = 0; i < CALLS_PER_SEED; i++) {
        if (syncs && generator.percent(OUTSIDE_CHANGE_PERCENT)) {
          String path = generator.existingPath(run.tree());
          run.changeOutside(path, generator.changed(run.tree().at(path)));
        }
        Call call = generator.call(run.tree());
        List<String> near =
            run.tree()
                .paths(path ->
                    !path.equals(Tree.ROOT)
                        && call.paths().stream().anyMatch(top -> Tree.isWithin(path, top)));
        if (i % CALLS_PER_EXCLUSION == 0 && !call.operation().isRead() && !near.isEmpty()) {
          run.compareWhileExcluded(near.get(i / CALLS_PER_EXCLUSION % near.size()), call);
        } else {
          run.compare(call);
        }
      }
    }
  }

  @Test
  void theManualListsExactlyTheIntendedDifferences() throws IOException {
    Stream<List<String>> rows =
        Files.readAllLines(Path.of("../../docs/concepts/permissions.md")).stream()
            .dropWhile(line -> !line.equals("## Differences from the store"))
            .dropWhile(line -> !line.startsWith("|---"))
            .skip(1)
            .takeWhile(line -> line.startsWith("| "))
            .map(line -> List.of(line.substring(2).split(" \\| ", -1)).subList(0, 2));
    assertThat(rows)
        .containsExactlyElementsOf(Stream.of(Difference.values()).map(Difference::row).toList());
  }
}
