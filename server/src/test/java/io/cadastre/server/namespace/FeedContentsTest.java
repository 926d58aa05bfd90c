package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.Answer;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.FeedIterator;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.api.proto.FeedPage;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.json.FeedJson;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a feed says about the contents of files on a real file system. */
@Timeout(300)
class FeedContentsTest {
  private static final ReadOptions ALWAYS = ReadOptions.DEFAULT.withSyncIntervalMillis(0);

  @TempDir Path directory;
  private Path disk;
  private TestMaster master;
  private MetadataClient client;
  private String position = FeedStart.EXISTING;

  @BeforeEach
  void prepare() throws IOException {
    disk = Files.createDirectory(directory.resolve("disk"));
    master = TestMaster.in(directory.resolve("master")).withInMemoryJournal();
  }

  @AfterEach
  void stop() {
    master.close();
  }

  private void start(String uri) {
    client = master.start().client().withReadOptions(ALWAYS);
    client.mount("/m", uri, MountOptions.DEFAULT.withWritable(true));
    client.feeds().create("/m", FeedOptions.DEFAULT);
  }

  /** The changes of files since the last call. */
  private List<FeedChange> changes() {
    List<FeedChange> changes = new ArrayList<>();
    FeedIterator iterator = client.feeds().changes("/m", position);
    iterator.forEachRemaining(changes::add);
    position = iterator.position();
    changes.removeIf(change -> change.getInode().getKind() != InodeKind.FILE);
    return changes;
  }

  private void assertChanges(String version, String... expected) {
    List<FeedChange> changes = changes();
    assertThat(changes).extracting(FeedContentsTest::describe).containsExactly(expected);
    assertThat(changes).extracting(FeedChange::getContentVersion).containsOnly(version);
  }

  private static String describe(FeedChange change) {
    return FeedJson.kind(change) + " " + change.getPath() + (change.getNewContents() ? " new" : "");
  }

  @Test
  void onlyAWriteChangesTheVersion() throws IOException {
    Files.writeString(disk.resolve("a"), "one");
    start("file://" + disk);
    FeedChange first = changes().get(0);
    String version = first.getContentVersion();
    assertThat(describe(first)).isEqualTo("existing /m/a new");

    client.setAttributes("/m/a", AttributeChanges.NONE.mode(0600));
    assertChanges(version, "changed /m/a");
    Files.createLink(directory.resolve("backup"), disk.resolve("a"));
    Files.setPosixFilePermissions(disk.resolve("a"), PosixFilePermissions.fromString("rw-r-----"));
    assertChanges(version, "changed /m/a");
    client.rename("/m/a", "/m/b", false);
    assertChanges(version, "renamed /m/b");
    Files.move(disk.resolve("b"), disk.resolve("c"));
    assertChanges(version, "created /m/c new", "deleted /m/b");

    Files.writeString(disk.resolve("c"), "other");
    FeedChange written = changes().get(0);
    assertThat(describe(written)).isEqualTo("changed /m/c new");
    assertThat(written.getContentVersion()).isNotEqualTo(version);
  }

  @Test
  void anAbandonedFileIsNotReadyUntilItIsCompletedOrRewritten() throws IOException {
    master
        .with("cadastre.master.file.incomplete.ttl", "2s")
        .with("cadastre.master.file.incomplete.scan.interval", "1s");
    start("file://" + disk);
    changes();
    for (String name : List.of("dead", "slow")) {
      client.createFile("/m/" + name);
      Files.writeString(disk.resolve(name), "half");
    }
    await()
        .until(() ->
            Stream.of("/m/dead", "/m/slow")
                .noneMatch(path -> client.getStatus(path).value().getIncomplete()));
    Files.setPosixFilePermissions(
        disk.resolve("dead"), PosixFilePermissions.fromString("rw-------"));
    assertThat(changes())
        .isNotEmpty()
        .allMatch(change -> change.getInode().getIncomplete() && !change.getNewContents());
    assertThat(client.waitFor("/m/dead", Duration.ZERO)).isEmpty();

    client.completeFile("/m/slow", CompleteOptions.DEFAULT);
    Files.writeString(disk.resolve("dead"), "written by the next job");
    assertThat(changes())
        .extracting(FeedContentsTest::describe)
        .containsExactly("completed /m/slow new", "completed /m/dead new");
  }

  @Test
  void aRefusedDirectoryStopsOnlyItsOwnWatch() {
    String name = "refusing-" + UUID.randomUUID();
    MemoryStore store = MemoryStore.named(name);
    start(store.uri());
    changes();
    store.write("private/hidden", 1);
    store.write("z", 1);
    store.faults().on(StoreOperation.LIST).at("private").fail(UfsException.Kind.DENIED);

    Answer<FeedPage> page = client.feeds().read("/m", position, 0, Duration.ZERO);
    assertThat(page.value().getChangesList())
        .extracting(FeedChange::getPath)
        .containsExactly("/m/private", "/m/z");
    assertThat(page.served().staleReason()).contains("/m/private");
    assertThatThrownBy(() -> client.feeds().changes("/m/private", FeedStart.EXISTING))
        .hasMessageContaining("refused");

    store.faults().clear();
    position = page.value().getPosition();
    assertThat(changes()).extracting(FeedChange::getPath).containsExactly("/m/private/hidden");
    MemoryStore.forget(name);
  }
}
