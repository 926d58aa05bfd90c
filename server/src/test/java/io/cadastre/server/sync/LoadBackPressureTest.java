package io.cadastre.server.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.server.state.admission.BackPressure;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loads pass through the gate of back pressure, and the calls of clients do not. */
class LoadBackPressureTest {
  @Test
  void aLoadWaitsAndStillFinishesWhileCallsDoNotWait(@TempDir Path directory) {
    try (SyncFixture sync = new SyncFixture(directory)) {
      sync.store.write("read/file", 1);
      sync.store.write("loaded/file", 1);
      sync.start();
      AtomicInteger polls = new AtomicInteger();
      sync.master
          .backPressure()
          .watch(BackPressure.Cause.ARCHIVE, () -> polls.incrementAndGet() > 0);

      assertThat(sync.names("/m/read")).containsExactly("file");
      assertThat(polls).hasValue(0);

      sync.load("/m", SyncFixture.ALL);
      assertThat(polls).hasValueGreaterThan(0);
      assertThat(sync.isKnown("/m/loaded/file")).isTrue();
    }
  }
}
