package io.cadastre.stores.azure;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.azure.Azurite;
import io.cadastre.ufs.azure.BlobServer;
import io.cadastre.ufs.azure.GeneratedContainer;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares every way in which Cadastre lists a {@link GeneratedContainer} in Azurite with what was
 * written.
 */
@EnabledIfSystemProperty(named = "cadastre.stores", matches = Azurite.SELECTED)
@Needs(Tool.AZURITE)
class AzuriteListingsTest {
  private static final long FIRST_SEED = Long.getLong("cadastre.listings.first", 1);
  private static final int CONTAINERS = Integer.getInteger("cadastre.listings.buckets", 1);

  /** One of this many containers has more than one page. Azurite takes seconds to fill it. */
  private static final int CONTAINERS_PER_LARGE_ONE = 20;

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void everyListingEqualsWhatWasWritten(@TempDir Path directory) throws IOException {
    try (Azurite azurite = new Azurite(directory);
        TestMaster master =
            TestMaster.in(directory.resolve("master")).withInMemoryJournal().start()) {
      for (long seed = FIRST_SEED; seed < FIRST_SEED + CONTAINERS; seed++) {
        GeneratedContainer generated =
            new GeneratedContainer(seed, seed % CONTAINERS_PER_LARGE_ONE == 0 ? 5_500 : 40);
        String container = generated.write(azurite);
        String uri = BlobServer.uri(container, "");
        try (UnderFileSystem store = new UnderFileSystems().open(uri, azurite.options())) {
          generated.compare(store, 4);
        }
        master
            .client()
            .mount("/m", uri, MountOptions.DEFAULT.withProperties(azurite.mountOptions(directory)));
        // The first sync finds everything, and the second plans its ranges from what is known.
        for (int sync = 0; sync < 2; sync++) {
          assertThat(new TreeSet<>(AzureMountTest.currentPaths(master.client())))
              .as("seed %d, sync %d", seed, sync)
              .isEqualTo(
                  generated.keys.stream()
                      .map(key -> "/m/" + key.replaceAll("/$", ""))
                      .collect(Collectors.toSet()));
        }
        master.client().unmount("/m");
        azurite.deleteContainer(container);
        System.out.printf("PROGRESS azurite: seed %d%n", seed);
      }
      System.out.printf("FIGURE azurite: all listings of %d containers are equal%n", CONTAINERS);
    }
  }
}
