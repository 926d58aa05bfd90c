package io.cadastre.stores.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.testing.StoreDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random copies and moves lose no file, widen no access, and agree with GNU coreutils.
 *
 * <p>A seed has 15 commands, on a disk or in a bucket. Each store is mounted twice, and has links,
 * owners and ACLs if it can. At a random request to the store, the request fails, its response is
 * lost, the command is interrupted, or another program writes. The tree must match that of
 * coreutils, except for the differences in docs/concepts/semantics.md.
 */
class CommandsDifferentialTest {
  private static final String STORE = System.getProperty("cadastre.commands.store", "");
  private static final long FIRST_SEED = Long.getLong("cadastre.commands.first", 1);
  private static final int SEEDS = Integer.getInteger("cadastre.commands.seeds", 4);
  private static final int SEEDS_BETWEEN_REPORTS = 20;

  static List<String> stores() {
    return STORE.isEmpty() ? List.of("local", "s3") : List.of(STORE);
  }

  @ParameterizedTest
  @MethodSource("stores")
  @Timeout(7200)
  @Needs(Tool.GNU_COREUTILS)
  void commandsObeyTheRules(
      String store,
      @TempDir Path temporary,
      @TempDir(factory = StoreDirectory.class) Path storeDirectory)
      throws Exception {
    Path directory = temporary.toRealPath();
    List<String> failures = new ArrayList<>();
    Map<String, Integer> tally = new TreeMap<>();
    try (Testbed testbed = new Testbed(directory)) {
      for (int done = 1; done <= SEEDS; done++) {
        long seed = FIRST_SEED + done - 1;
        Path own = Files.createDirectory(storeDirectory.toRealPath().resolve("seed-" + seed));
        String repeat = "scripts/check copy-commands -- --store " + store + " --seed " + seed;
        new Run(testbed, own, seed, store.equals("s3"), tally)
            .firstFailure()
            .ifPresent(failure -> failures.add(repeat + "\n  " + failure));
        if (done % SEEDS_BETWEEN_REPORTS == 0) {
          System.out.printf("PROGRESS %s: %d of %d seeds%n", store, done, SEEDS);
        }
      }
    }
    System.out.printf("FIGURE %s: %d seeds; commands: %s%n", store, SEEDS, tally);
    assertThat(failures).withFailMessage(() -> String.join("\n", failures)).isEmpty();
    assertThat(tally).containsKeys("succeeded", "compared with coreutils");
  }
}
