package io.cadastre.ufs.local;

import static io.cadastre.ufs.testing.StoreDirectory.onServer;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.testing.StoreDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A read shows what another host has just changed on the NFS server, although the client has cached
 * the entries. Outside {@code scripts/lib/with-nfs}, the tests run on a local disk.
 */
class ServerChangesTest {
  @TempDir(factory = StoreDirectory.class)
  Path root;

  private UnderFileSystem store;

  @BeforeEach
  void fillTheClientsCache() throws IOException {
    write("table/day/part", "1");
    write("next/day/part", "123");
    store =
        new LocalUnderFileSystem(
            UfsLocation.parse("file://" + root), UfsSettings.of(Map.of()), new NameCalls());
    store.rootIdentity(soon());
    for (String directory : List.of("", "table", "table/day")) {
      list(directory);
    }
    assertThat(status("table/day/part")).isPresent();
    assertThat(status("table/other/part")).isEmpty();
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private Path server(String path) {
    return onServer(root.resolve(path));
  }

  private void write(String path, String contents) throws IOException {
    Files.createDirectories(server(path).getParent());
    Files.writeString(server(path), contents);
  }

  private Optional<UfsStatus> status(String path) {
    return store.status(path, soon()).orThrow();
  }

  private List<UfsStatus> list(String path) {
    try (UfsListing listing = store.list(path, null, soon())) {
      return listing.next(soon()).entries();
    }
  }

  private UfsStatus part(boolean listed) {
    return listed ? list("table/day").get(0) : status("table/day/part").orElseThrow();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFileThatIsRewrittenInPlaceHasItsNewSize(boolean listed) throws IOException {
    write("table/day/part", "12345");
    assertThat(part(listed).size()).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPathBelowASwappedAncestorLeadsToTheNewFile(boolean listed) throws IOException {
    Files.move(server("table"), server("previous"));
    Files.move(server("next"), server("table"));
    assertThat(part(listed).size()).isEqualTo(3);
  }

  @Test
  void aFileInADirectoryThatWasAbsentIsFound() throws IOException {
    write("table/other/part", "1");
    assertThat(status("table/other/part")).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "table"})
  void aDirectoryThatIsClosedHasItsNewMode(String path) throws IOException {
    Files.setPosixFilePermissions(server(path), PosixFilePermissions.fromString("rwx--x---"));
    assertThat(status(path).orElseThrow().mode()).isEqualTo(0710);
  }
}
