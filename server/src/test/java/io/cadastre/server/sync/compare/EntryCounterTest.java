package io.cadastre.server.sync.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.record.FormatVersion;
import io.cadastre.server.access.PathResolver;
import io.cadastre.server.cache.DirectoryCache;
import io.cadastre.server.mount.StaleMounts;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.testing.Lookups;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sizes of subtrees, by a walk and from totals. */
class EntryCounterTest {
  private static final List<String> MOUNTS = List.of("/m", "/m/d0/in", "/m/d0/in/d1/deep", "/m/by");
  private static final int DIRECTORIES = 30;

  @ParameterizedTest
  @ValueSource(ints = {FormatVersion.TOTALS - 1, FormatVersion.TOTALS})
  void aMountCountsWithoutTheMountsInIt(int level, @TempDir Path directory) {
    String name = "counter-" + UUID.randomUUID();
    MemoryStore store = MemoryStore.named(name);
    try (TestMaster master =
        TestMaster.in(directory).withInMemoryJournal().withFormatLevel(level).start()) {
      MetadataClient client = master.client();
      for (int i = 0; i < DIRECTORIES; i++) {
        store.write("d" + i + "/f", 1);
      }
      for (String path : MOUNTS) {
        client.mount(path, store.uri(), MountOptions.DEFAULT.withShared(true));
        client.count(path);
      }
      long top = client.getStatus("/m").value().getId();
      SyncRules rules =
          new SyncRules(
              Configuration.defaults(), new PathResolver(new DirectoryCache(0)), new StaleMounts());

      try (AppliedView view = master.view()) {
        assertThat(view.hasTotals()).isEqualTo(level == FormatVersion.TOTALS);
        for (String path : MOUNTS) {
          assertThat(
                  EntryCounter.onMount(
                          view, rules, rules.require(view, NamespacePath.of(path)), Long.MAX_VALUE)
                      .entries())
              .as(path)
              .isEqualTo(2 * DIRECTORIES);
        }
        assertThat(EntryCounter.size(view, top, Long.MAX_VALUE).entries())
            .isEqualTo(4 * 2 * DIRECTORIES + 3);
        assertThat(EntryCounter.size(view, top, 1_000).directories())
            .isEqualTo(4 * DIRECTORIES + 4);
        if (view.hasTotals()) {
          new Lookups(master.raft().store()::viewReads)
              .assertAtMost(1, () -> EntryCounter.size(view, top, Long.MAX_VALUE));
        }
      }
    } finally {
      MemoryStore.forget(name);
    }
  }
}
