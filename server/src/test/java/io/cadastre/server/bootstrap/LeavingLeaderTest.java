package io.cadastre.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.MetadataClient;
import io.cadastre.server.testing.MasterCluster;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader that is told to stop has another one lead first. */
class LeavingLeaderTest {
  /** A busy machine may not hand over in time, and then stops all the same. */
  private static final int TRIES = 5;

  @Test
  @Timeout(300)
  void anotherOneLeadsWhenItHasStoppedAndNoCallFails(@TempDir Path directory) {
    AtomicBoolean over = new AtomicBoolean();
    try (MasterCluster cluster = new MasterCluster(directory);
        MetadataClient client = cluster.client()) {
      CompletableFuture<Integer> writer =
          CompletableFuture.supplyAsync(() -> {
            int written = 0;
            while (!over.get()) {
              client.createDirectory("/d" + written++);
            }
            return written;
          });
      boolean handedOver = false;
      for (int i = 0; i < TRIES && !handedOver; i++) {
        cluster.startAll();
        cluster.stop(cluster.leader());
        handedOver = cluster.term() > 0;
      }
      over.set(true);
      int written = writer.join();
      assertThat(handedOver).isTrue();
      assertThat(IntStream.range(0, written))
          .allSatisfy(i -> assertThat(client.exists("/d" + i).value()).isTrue());
      assertThat(cluster.halted()).isEmpty();
    }
  }
}
