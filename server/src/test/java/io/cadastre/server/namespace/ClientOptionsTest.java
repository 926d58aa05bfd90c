package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.CountOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's options for overwrites, counts and tables have their effect on a master. */
class ClientOptionsTest {
  private static final String NAME = "client-options";
  private static final MemoryStore BUCKET =
      MemoryStore.named(NAME).setDirectories(false).setOwnership(false);
  private static final ReadOptions NEVER_AGAIN = ReadOptions.DEFAULT.withSyncIntervalMillis(-1);

  private static TestMaster master;
  private static MetadataClient client;

  @BeforeAll
  static void start(@TempDir Path directory) {
    master = TestMaster.in(directory).withInMemoryJournal().start();
    client = master.client();
    client.mount("/b", BUCKET.uri(), MountOptions.DEFAULT.withWritable(true).withMode(0755));
  }

  @AfterAll
  static void stop() {
    master.close();
    MemoryStore.forget(NAME);
  }

  @Test
  void anOverwriteKeepsTheOldFileUntilItIsCompleted() {
    BUCKET.write("replaced", 3);
    long oldId = client.getStatus("/b/replaced").value().getId();

    Done prepared =
        client
            .createFile("/b/replaced", FileOptions.DEFAULT.withOverwrite(true).withParents(true))
            .value();
    assertThat(prepared.getStoreUri()).endsWith("/replaced");
    assertThat(client.getStatus("/b/replaced").value())
        .extracting(FileStatus::getId, FileStatus::getSize, FileStatus::getIncomplete)
        .containsExactly(oldId, 3L, false);

    BUCKET.write("replaced", 8);
    client.completeFile("/b/replaced", CompleteOptions.DEFAULT.withOverwrite(true).withMode(0600));
    assertThat(client.getStatus("/b/replaced").value())
        .extracting(FileStatus::getSize, FileStatus::getMode)
        .containsExactly(8L, 0600);
  }

  @Test
  void freshTablesFindANewCommitWhateverTheInterval() {
    String commit = "table/_delta_log/00000000000000000001.json";
    BUCKET.write("table/_delta_log/00000000000000000000.json", 1);
    client.count("/b/table");
    assertThat(client.exists("/b/" + commit, NEVER_AGAIN).value()).isFalse();

    BUCKET.write(commit, 1);
    assertThat(client.exists("/b/" + commit, NEVER_AGAIN).value()).isFalse();
    ReadOptions fresh = ReadOptions.DEFAULT.withFreshTables(true).withSyncIntervalMillis(-1);
    assertThat(client.exists("/b/" + commit, fresh).value()).isTrue();
  }

  @Test
  void aCountReturnsTheLargestEntries() {
    BUCKET.write("sizes/small", 1);
    BUCKET.write("sizes/large", 9);
    BUCKET.write("sizes/medium", 5);
    CountOptions options = CountOptions.DEFAULT.withLargest(2);
    assertThat(client.async().count("/b/sizes", options).join().value().getLargestList())
        .extracting(CountResult.Entry::getName)
        .containsExactly("large", "medium");
  }

  @Test
  void aCountCanSkipTheSync() {
    BUCKET.write("growing/first", 1);
    CountOptions always =
        CountOptions.DEFAULT.withRead(ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    assertThat(client.count("/b/growing", always).value().getFiles()).isEqualTo(1);
    BUCKET.write("growing/second", 1);
    assertThat(client.count("/b/growing", always.withSkipSync(true)).value().getFiles())
        .isEqualTo(1);
    assertThat(client.count("/b/growing", always).value().getFiles()).isEqualTo(2);
  }

  @Test
  void aCountCanSkipUnreadableDirectories() {
    client.createDirectory(
        "/open/closed", DirectoryOptions.DEFAULT.withParents(true).withMode(0700));
    MetadataClient bob = client.withCaller(new CallerIdentity("bob", List.of()));
    assertThatThrownBy(() -> bob.count("/open", CountOptions.DEFAULT))
        .hasMessageContaining("Permission denied: /open/closed");
    CountOptions skipping = CountOptions.DEFAULT.withSkipUnreadable(true);
    assertThat(bob.count("/open", skipping).value().getUnreadable()).isEqualTo(1);
  }

  @Test
  void aWrongNumberOfLargestEntriesIsNamed() {
    assertThatThrownBy(() -> CountOptions.DEFAULT.withLargest(-1)).hasMessageContaining("largest");
    assertThatThrownBy(() -> client.count("/", CountOptions.DEFAULT.withLargest(1_001)))
        .hasMessageContaining("expected 0 to 1000, got 1001");
  }
}
