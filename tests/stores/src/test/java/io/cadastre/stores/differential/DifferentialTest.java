package io.cadastre.stores.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random calls have the same results and effects through cadastre:// as on the bare store.
 *
 * <p>A seed has 30 calls, and then lists and deletes everything. Some of the calls are changes by
 * another program, which the mount must show immediately. A failure prints the command that repeats
 * it, and a shrunk tree and sequence. A run of 500 seeds also fails if an intended difference never
 * occurs.
 *
 * <p>Each seed also draws 6 copies or moves on local, hdfs and s3, each with new trees, groups and
 * ACLs. A path is named through one of two mounts, the store's URL or a link. During the call,
 * another program may write, the mounts may sync or become read-only, and any read or write may
 * fail.
 */
class DifferentialTest {
  private static final String STORE = System.getProperty("cadastre.differential.store", "");
  private static final long FIRST_SEED = Long.getLong("cadastre.differential.first", 1);
  private static final int SEEDS = Integer.getInteger("cadastre.differential.seeds", 3);

  /** Enough to meet the rarest documented difference. */
  private static final int SEEDS_FOR_ALL_DIFFERENCES = 500;

  private static final int SEEDS_BETWEEN_REPORTS = 10;
  private static final int TRANSFERS_PER_SEED = 6;

  static List<Setup> setups() {
    return STORE.isEmpty() ? Setup.selected() : List.of(Setup.named(STORE));
  }

  /** One of each kind of store, unless a store was chosen. */
  static List<Setup> transferSetups() {
    return STORE.isEmpty() ? List.of(Setup.LOCAL, Setup.HDFS, Setup.S3) : setups();
  }

  @ParameterizedTest
  @MethodSource("setups")
  @Timeout(7200)
  void cadastreAgreesWithTheBareStore(
      Setup setup,
      @TempDir Path directory,
      @TempDir(factory = StoreDirectory.class) Path storeDirectory)
      throws Exception {
    try (Store store = setup.open(storeDirectory);
        Testbed testbed = new Testbed(directory, store, Map.of())) {
      checkBareClientWorks(testbed);
      Search search = new Search(setup, testbed);
      for (int i = 0; i < SEEDS; i++) {
        search.run(FIRST_SEED + i);
        if ((i + 1) % SEEDS_BETWEEN_REPORTS == 0) {
          System.out.printf("PROGRESS %s: %d of %d seeds%n", setup, i + 1, SEEDS);
        }
      }

      System.out.printf(
          "FIGURE %s: %d seeds; documented differences: %s%n", setup, SEEDS, search.differences());
      assertThat(search.failures()).withFailMessage(search::failures).isEmpty();
      if (SEEDS >= SEEDS_FOR_ALL_DIFFERENCES) {
        assertThat(search.differences().keySet())
            .as("Remove a difference that no longer occurs, also from the manual")
            .containsAll(Difference.on(store.kind()).map(Difference::title).toList());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("transferSetups")
  @Timeout(7200)
  void copiesAndMovesLoseNothingAndGrantNothing(
      Setup setup,
      @TempDir Path directory,
      @TempDir(factory = StoreDirectory.class) Path storeDirectory)
      throws Exception {
    List<String> failures = new ArrayList<>();
    try (Store store = setup.open(storeDirectory);
        Testbed testbed = new Testbed(directory, store, StoreHook.SETTINGS)) {
      for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
        Generator generator = new Generator(seed);
        for (int i = 0; i < TRANSFERS_PER_SEED; i++) {
          Scenario scenario = generator.scenario(store.kind());
          try (TransferRun run = new TransferRun(testbed, new LocalStore(directory), scenario)) {
            Optional<String> broken = run.check();
            if (broken.isPresent()) {
              String report =
                  "%s, seed %d: %s %s\n  %s\nRepeat with: scripts/check differential -- --store %s --seed %d"
                      .formatted(
                          setup,
                          seed,
                          scenario.transfer().way(),
                          broken.get(),
                          scenario,
                          setup,
                          seed);
              failures.add(report);
              report.lines().forEach(line -> System.out.println("FIGURE " + line));
            }
          }
        }
        if (seed % SEEDS_BETWEEN_REPORTS == 0) {
          System.out.printf("PROGRESS %s: transfers of seed %d%n", setup, seed);
        }
      }
    }
    assertThat(failures).withFailMessage(() -> String.join("\n", failures)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("transferSetups")
  @Timeout(7200)
  void excludedNamesAreNeverShownOrLost(
      Setup setup,
      @TempDir Path directory,
      @TempDir(factory = StoreDirectory.class) Path storeDirectory)
      throws Exception {
    try (Store store = setup.open(storeDirectory);
        Testbed testbed = new Testbed(directory, store, Map.of())) {
      for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
        new ExclusionsRun(testbed, seed).check();
      }
    }
  }

  /** Both sides use the store's client, so with wrong settings they would agree by failing. */
  private static void checkBareClientWorks(Testbed testbed) throws IOException {
    Client bare = testbed.bare(testbed.store().reference().create(new Tree(new TreeMap<>())));
    new Call.Create("a", "text", false, true).run(bare);
    new Call.FileContextRename("a", "b", true).run(bare);
    assertThat(new Call.Open("b").run(bare)).isEqualTo("\"text\"");
  }
}
