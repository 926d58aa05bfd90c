package io.cadastre.ufs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsCaller;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/** A master that runs as root, on an export that maps root to another user. */
@EnabledIfEnvironmentVariable(
    named = RootSquashTest.SQUASHED,
    matches = ".+",
    disabledReason = "Needs NFS; scripts/test --stores runs it")
class RootSquashTest {
  static final String SQUASHED = "CADASTRE_TEST_NFS_SQUASHED";

  private Path root;
  private UnderFileSystem store;

  @BeforeEach
  void open() throws IOException {
    root = Files.createTempDirectory(Path.of(System.getenv(SQUASHED)), "root-");
    store = new UnderFileSystems().open("file://" + root, UfsSettings.of(Map.of()));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aDeniedRequestNamesTheExportOption() throws IOException {
    Files.setAttribute(Files.createDirectory(root.resolve("closed")), "unix:mode", 0);

    assertThatThrownBy(() -> Listings.readAll(store, "closed"))
        .hasMessageContaining("no_root_squash");
    assertThatThrownBy(() -> store.createDirectory("closed/d", UfsAttributes.NONE, soon()))
        .hasMessageContaining("no_root_squash");
  }

  @Test
  void aMountCheckDetectsIt() {
    Duration timeout = Duration.ofMinutes(5);
    CheckRun run =
        new CheckRun(
            new CheckRun.Request(true, true, "root", Optional.empty()),
            timeout,
            timeout,
            InstantSource.system());

    new UnderFileSystems().check("file://" + root, UfsSettings.of(Map.of()), run);

    assertThat(run.findings().get("root_squash").remedy()).contains("no_root_squash");
    assertThat(run.findings().get("owners").status()).isEqualTo(Finding.Status.WARNING);
    assertThat(run.findings().get("acl support").status()).isEqualTo(Finding.Status.OK);
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void aDirectoryThatCannotGetItsOwnerIsRemovedAgain() {
    UfsAttributes forCaller =
        UfsAttributes.NONE
            .withMode(0755)
            .withOwner("70001")
            .withCaller(new UfsCaller("70001", List.of(), false));

    assertThatThrownBy(() -> store.createDirectory("d", forCaller, soon()))
        .hasMessageContaining("Operation not permitted");

    assertThat(root).isEmptyDirectory();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(30_000);
  }
}
