package io.cadastre.server.state.mount;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountEntry;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.StoreKind;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystemFactory;
import io.cadastre.ufs.spi.UnderFileSystems;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.MemoryUnderFileSystemFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The kind that a store's factory declares, as clients get it. */
class StoreKindTest {
  private final String name = "kind-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(name).setDirectories(false);
  private TestMaster master;

  private static final class Blobs implements UnderFileSystemFactory {
    @Override
    public Set<String> schemes() {
      return Set.of("blobs");
    }

    @Override
    public StoreKind kind() {
      return StoreKind.OBJECT_STORE;
    }

    @Override
    public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
      return new MemoryUnderFileSystemFactory().create(location, settings);
    }
  }

  @BeforeEach
  void prepare(@TempDir Path directory) {
    var stores = new UnderFileSystems(List.of(new Blobs(), new MemoryUnderFileSystemFactory()));
    master = TestMaster.in(directory, stores).withInMemoryJournal().withHttp();
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(name);
  }

  private MountEntry.StoreKind kind() {
    return master.client().listMounts().value().getMounts(0).getStoreKind();
  }

  @Test
  void aDeclaredObjectStoreIsReportedOverBothProtocols() {
    master.start().client().mount("/data", "blobs://" + name + "/", MountOptions.DEFAULT);

    assertThat(kind()).isEqualTo(MountEntry.StoreKind.OBJECT_STORE);
    assertThat(master.http("/v1/mounts")).contains("\"storeKind\":\"object-store\"");
  }

  @Test
  void aPluginThatDeclaresNothingStaysAFileSystem() {
    master.start().client().mount("/data", store.uri(), MountOptions.DEFAULT);

    assertThat(kind()).isEqualTo(MountEntry.StoreKind.FILE_SYSTEM);
    assertThat(master.http("/v1/mounts")).contains("\"storeKind\":\"file-system\"");
  }

  @Test
  void aStoreWithRealDirectoriesIsAFileSystem() {
    master.start().client().mount("/data", "blobs://" + name + "/", MountOptions.DEFAULT);
    store.setDirectories(true);

    master.client().updateMount("/data", MountChanges.NONE.withAcceptRoot(true));

    assertThat(kind()).isEqualTo(MountEntry.StoreKind.FILE_SYSTEM);
  }
}
