package io.cadastre.server.namespace.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.CallRequest;
import io.cadastre.core.api.proto.SyncOptions;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.Waits;
import io.cadastre.server.state.admission.User;
import io.cadastre.server.sync.freshness.Query;
import io.cadastre.server.sync.freshness.SyncDepth;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.Gate;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads on the leader that wait until their path was compared with its store. */
@Timeout(300)
class DueReadsTest {
  @Test
  void theThreadThatAskedTheStoreDoesNotAnswer(@TempDir Path directory) throws Exception {
    String name = "due-" + UUID.randomUUID();
    MemoryStore store = MemoryStore.named(name);
    store.write("f", 1);
    try (TestMaster master = TestMaster.in(directory).start()) {
      master.client().mount("/m", store.uri(), MountOptions.DEFAULT);
      Gate gate = store.faults().on(StoreOperation.STATUS).pause();
      long now = System.nanoTime();
      ReadNeed need =
          new ReadNeed(
              Recency.of(CallRequest.getDefaultInstance()),
              User.ADMINISTRATION,
              new Query(
                  NamespacePath.of("/m/f"),
                  SyncDepth.SELF,
                  SyncOptions.newBuilder().setIntervalMillis(0).build()),
              now,
              now + TimeUnit.SECONDS.toNanos(30));
      CompletableFuture<String> answering =
          master.reads().ready(need, () -> null).thenApply(p -> Thread.currentThread().getName());
      gate.awaitArrival();
      gate.release();
      assertThat(answering.get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS)).startsWith("m1-plan-");
    } finally {
      MemoryStore.forget(name);
    }
  }
}
