package io.cadastre.server.sync.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.config.Configuration;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.state.cache.DirectoryCache;
import io.cadastre.server.state.mount.StaleMounts;
import io.cadastre.server.sync.freshness.SyncRules;
import io.cadastre.server.testing.Lookups;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.server.transaction.access.PathResolver;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sizes of subtrees, by a walk and from totals. */
class EntryCounterTest {
  private static final List<String> MOUNTS = List.of("/m", "/m/d0/in", "/m/d0/in/d1/deep", "/m/by");
  private static final int DIRECTORIES = 30;

  @Test
  void aMountCountsWithoutTheMountsInIt(@TempDir Path directory) {
    String name = "counter-" + UUID.randomUUID();
    MemoryStore store = MemoryStore.named(name);
    try (TestMaster master = TestMaster.in(directory).withInMemoryJournal().start()) {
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
        for (String path : MOUNTS) {
          assertThat(
                  EntryCounter.onMount(view, rules, rules.require(view, NamespacePath.of(path)))
                      .entries())
              .as(path)
              .isEqualTo(2 * DIRECTORIES);
        }
        assertThat(EntryCounter.size(view, top).entries()).isEqualTo(4 * 2 * DIRECTORIES + 3);
        assertThat(EntryCounter.size(view, top).directories()).isEqualTo(4 * DIRECTORIES + 4);
        new Lookups(master.raft().store()::viewReads)
            .assertAtMost(1, () -> EntryCounter.size(view, top));
      }
    } finally {
      MemoryStore.forget(name);
    }
  }
}
