package io.cadastre.server.state.mount;

import static io.cadastre.core.testing.Waits.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.mount.MountPoint;
import io.cadastre.core.mount.MountTable;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.state.mount.MountedFileSystems.OpenStore;
import io.cadastre.ufs.decorate.BreakerSettings;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MountedFileSystemsTest {
  private static final String STORE = "mounted-file-systems";

  private final CompletableFuture<Void> opening = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Metrics metrics = new Metrics();
  private MountedFileSystems stores;

  /** The store `slow` opens only after the test has released it. */
  private final class SlowFactory implements UnderFileSystemFactory {
    @Override
    public Set<String> schemes() {
      return Set.of("test");
    }

    @Override
    public UnderFileSystem create(UfsLocation location, UfsSettings settings) {
      if (location.authority().equals("slow")) {
        opening.complete(null);
        released.join();
      }
      return new MemoryUnderFileSystemFactory()
          .create(UfsLocation.parse("memory://" + STORE + "/"), settings);
    }
  }

  @BeforeEach
  void start(@TempDir Path spill) {
    BreakerSettings breaker = new BreakerSettings(0, TIMEOUT, TIMEOUT, TIMEOUT, TIMEOUT);
    stores =
        new MountedFileSystems(
            new UnderFileSystems(List.of(new SlowFactory())),
            new MountedFileSystems.Settings(2, TIMEOUT, 1 << 20, spill, breaker, 1),
            new StoreMetrics(metrics),
            (mount, cause) -> {});
  }

  @AfterEach
  void stop() {
    released.complete(null);
    stores.close();
    threads.shutdownNow();
    MemoryStore.forget(STORE);
  }

  private static MountPoint mount(long id, String name) {
    NamespacePath path = NamespacePath.of("/" + name);
    return new MountPoint(id, path, "test://" + name, false, false, List.of(), "", 0, false, false);
  }

  @Test
  void aStoreThatOpensSlowlyDelaysOnlyItsOwnMount() {
    MountPoint slow = mount(1, "slow");
    Future<OpenStore> first = threads.submit(() -> stores.of(slow));
    Future<OpenStore> second = threads.submit(() -> stores.of(slow));
    assertThat(opening).succeedsWithin(TIMEOUT);

    Future<Boolean> staysOpen =
        threads.submit(() -> {
          OpenStore other = stores.of(mount(2, "other"));
          stores.retain(MountTable.of(List.of(slow)));
          return stores.isOpen(other);
        });
    assertThat(staysOpen).succeedsWithin(TIMEOUT).isEqualTo(false);

    released.complete(null);
    assertThat(first).succeedsWithin(TIMEOUT).isSameAs(stores.of(slow));
    assertThat(second).succeedsWithin(TIMEOUT).isSameAs(stores.of(slow));
  }

  @Test
  void aRemovedMountLeavesTheMetricsOfItsSuccessor() {
    MountPoint successor = mount(2, "data");
    stores.of(mount(1, "data"));
    stores.of(successor);

    stores.retain(MountTable.of(List.of(successor)));
    assertThat(metrics.series()).extracting(Metrics.Series::name).contains(MetricNames.UFS_STUCK);
    stores.retain(MountTable.empty());
    assertThat(metrics.series()).isEmpty();
  }
}
