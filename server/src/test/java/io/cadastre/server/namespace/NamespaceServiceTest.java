package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.ListRequest;
import io.cadastre.core.config.ConfigScope;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.config.ConfigurationLoader;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.namespace.operation.OperationFactory;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.sync.pool.SyncPace;
import io.cadastre.server.sync.queue.SyncPools;
import io.cadastre.server.sync.run.SyncSettings;
import io.cadastre.server.sync.service.SyncService;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.access.PathResolver;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What holds for calls of every kind. */
class NamespaceServiceTest {
  @Test
  void recursiveSyncsGiveWayToListingsToo() throws Exception {
    Configuration configuration = ConfigurationLoader.load(ConfigScope.MASTER, Map.of());
    ManualTimeSource time = new ManualTimeSource();
    SyncPace pace = new SyncPace(0.25, () -> 1, time);
    SyncService sync =
        new SyncService(
            new PathResolver(new DirectoryCache(0)),
            null,
            configuration,
            new SyncSettings(1, 1, 0, 0, null, 1, null, 0, 0, 0, null, null),
            new SyncPools(null, null, null, null, pace),
            new Metrics(),
            null,
            () -> {},
            Failpoints.NONE);
    NamespaceService namespace =
        new NamespaceService(
            null,
            null,
            new NamespaceReads(null, null, null, sync, null, null, configuration, Runnable::run),
            null,
            null,
            null,
            null,
            new OperationFactory.Parts(null, null, null, null, null),
            sync,
            null,
            null);
    for (int i = 0; i < 50; i++) {
      // Refused before anything else is asked, and a call all the same.
      assertThatThrownBy(() -> namespace.list(ListRequest.getDefaultInstance(), null, 0, 0))
          .isInstanceOf(MetadataException.class);
    }
    time.advance(Duration.ofMillis(100));
    pace.worker(SyncPace.Throttle.NONE).worked(() -> {});
    assertThat(pace.rest()).isPositive();
  }
}
