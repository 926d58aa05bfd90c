package io.cadastre.server.state.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.mount.MountOption;
import io.cadastre.ufs.spi.SecretOptions;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.StoreRequests;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that denies everything once its key has expired, until it is opened with the new one. */
class RekeyedStoreTest {
  private static final String NAME = "rekeyed";

  @TempDir Path directory;
  private final MemoryStore memory = MemoryStore.named(NAME).setFlat(true).setPageEntries(2);
  private final List<String> openedWith = new ArrayList<>();
  private Path key;
  private UnderFileSystem store;

  @BeforeEach
  void open() throws IOException {
    key = Files.writeString(directory.resolve("key"), "old\n");
    List<MountOption> options = List.of(new MountOption("secret", "file:" + key));
    assertThat(SecretOptions.areInFiles(options)).isTrue();
    store = RekeyedStore.open(() -> SecretOptions.resolve(options), this::open);
    for (String name : List.of("a", "b", "c", "d", "e")) {
      memory.write(name, 1);
    }
  }

  private UnderFileSystem open(Map<String, String> options) {
    openedWith.add(options.get("secret"));
    memory.faults().clear();
    return new UnderFileSystems().open("memory://" + NAME + "/", UfsSettings.of(options));
  }

  @AfterEach
  void close() {
    store.close();
    MemoryStore.forget(NAME);
  }

  private void expire() {
    memory.faults().on(StoreOperation.values()).fail(UfsException.Kind.DENIED, "ExpiredToken");
  }

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofSeconds(30));
  }

  @Test
  void aKeyThatWasReplacedInItsFileIsUsedFromTheFirstRefusalOn() throws IOException {
    expire();
    assertThat(store.status("a", soon())).isInstanceOf(StoreLookup.Unknown.class);
    assertThatThrownBy(() -> store.createFile("new", UfsAttributes.NONE, soon()))
        .hasMessageContaining("ExpiredToken");
    assertThat(openedWith).containsExactly("old");
    Files.writeString(key, "new\n");
    store.createFile("new", UfsAttributes.NONE, soon());
    assertThat(store.status("a", soon())).isInstanceOf(StoreLookup.Present.class);
    assertThat(openedWith).containsExactly("old", "new");
  }

  @Test
  void aListingThatOutlivesItsKeyGoesOnWhereItWas() throws IOException {
    List<String> names = new ArrayList<>();
    try (UfsListing listing = store.list("", null, soon())) {
      names.addAll(listing.next(soon()).entries().stream().map(UfsStatus::name).toList());
      expire();
      Files.writeString(key, "new");
      UfsListing.Page page;
      do {
        page = listing.next(soon());
        names.addAll(page.entries().stream().map(UfsStatus::name).toList());
      } while (!page.last());
    }
    assertThat(names).containsExactly("a", "b", "c", "d", "e");
    names.clear();
    try (UfsFlatListing listing = store.listFlat("", null, "d", soon())) {
      names.addAll(listing.next(soon()).entries().stream().map(UfsFlatListing.Entry::key).toList());
      expire();
      Files.writeString(key, "newest");
      UfsFlatListing.Page page;
      do {
        page = listing.next(soon());
        names.addAll(page.entries().stream().map(UfsFlatListing.Entry::key).toList());
      } while (!page.last());
    }
    assertThat(names).containsExactly("a", "b", "c", "d");
    assertThat(openedWith).containsExactly("old", "new", "newest");
  }

  @Test
  void aFileThatIsJustBeingReplacedLeavesTheOldKey() throws IOException {
    Files.delete(key);
    expire();
    assertThat(store.status("a", soon())).isInstanceOf(StoreLookup.Unknown.class);
    memory.faults().clear();
    assertThat(store.status("a", soon())).isInstanceOf(StoreLookup.Present.class);
    assertThat(store.requests().of(StoreRequests.Kind.OTHER)).isNotNegative();
  }
}
