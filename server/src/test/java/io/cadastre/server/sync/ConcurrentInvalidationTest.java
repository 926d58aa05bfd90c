package io.cadastre.server.sync;

import static io.cadastre.server.sync.SyncFixture.ALL_AGAIN;
import static io.cadastre.server.sync.SyncFixture.AT_ONCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.raft.JournalWriter;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.JournalRecord;
import io.cadastre.server.transaction.Failpoints;
import io.cadastre.server.transaction.effects.Invalidations;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An invalidation of an unknown name races with the sync that creates a directory there. */
class ConcurrentInvalidationTest {

  @TempDir Path directory;

  /** The leader shows no applied entry until this completes. */
  private volatile CompletableFuture<Void> publishing = CompletableFuture.completedFuture(null);

  private SyncFixture sync;

  @BeforeEach
  void start() {
    sync = new SyncFixture(directory);
    sync.master.withFailpoints(
        Failpoints.of(Map.of(Failpoints.Point.APPLIED_BY_LEADER, () -> publishing.join())));
    sync.store.write("z/file", 1);
    sync.start();
    sync.load("/m", ALL_AGAIN);
    await().until(() -> sync.master.marksWaiting() == 0);
    sync.store.write("z/new/deep/file", 1);
  }

  @AfterEach
  void stop() {
    publishing.complete(null);
    sync.close();
  }

  @Test
  void theEventIsAppliedAfterTheCreateIsPlanned() {
    JournalRecord event = event();
    JournalWriter writer = sync.master.leadership().writer();

    publishing = new CompletableFuture<>();
    CompletableFuture<?> invalidated = sync.master.leadership().append(List.of(event));
    await().until(() -> publishing.getNumberOfDependents() > 0);
    CompletableFuture<?> created = CompletableFuture.runAsync(this::createNew);
    await().until(() -> writer.entriesInFlight() + writer.queued() >= 2);
    publishing.complete(null);
    CompletableFuture.allOf(invalidated, created).join();

    assertThatARecursiveListingFindsTheFile();
  }

  @Test
  void theCreateIsAppliedAfterAResyncIsPlanned() {
    JournalRecord resync;
    try (AppliedView view = sync.master.view()) {
      resync = Invalidations.ofPath(view, NamespacePath.of("/m/z/new/deep"));
    }

    createNew();
    sync.master.journal(List.of(resync));

    assertThatARecursiveListingFindsTheFile();
  }

  @Test
  void aDirectoryInheritsAnEventThatWasAppliedFirst() {
    sync.master.journal(List.of(event()));
    createNew();

    assertThatARecursiveListingFindsTheFile();
  }

  private JournalRecord event() {
    return Records.invalidEntry(
        sync.stat("/m/z").getId(),
        "new".getBytes(StandardCharsets.UTF_8),
        sync.master.stateIndex() + 1);
  }

  private void createNew() {
    sync.client.getStatus("/m/z/new", AT_ONCE);
  }

  /** Lists the new directory first, after which the mount's older mark would cover it. */
  private void assertThatARecursiveListingFindsTheFile() {
    assertThat(sync.names("/m/z/new")).containsExactly("deep");
    List<String> paths = new ArrayList<>();
    try (ListStream pages = sync.client.list("/m", ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> paths.add(entry.getPath())));
    }
    assertThat(paths).contains("/m/z/new/deep/file");
  }
}
