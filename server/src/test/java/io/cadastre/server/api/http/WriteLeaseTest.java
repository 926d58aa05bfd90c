package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.namespace.upkeep.LeaseExpirer;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key stays due while a client uploads it, however often it is synced meanwhile. */
class WriteLeaseTest {
  private static final String NAME = "lease-bucket";

  private final MemoryStore bucket =
      MemoryStore.named(NAME).setDirectories(false).setOwnership(false);
  private TestMaster master;
  private MetadataClient client;

  @BeforeEach
  void create(@TempDir Path directory) {
    bucket.write("t/d/old", 1);
    master =
        TestMaster.in(directory)
            .caching()
            .withInMemoryJournal()
            .withHttp()
            .with("cadastre.master.metadata.sync.invalidated.rate", "0");
  }

  @AfterEach
  void stop() {
    master.close();
    MemoryStore.forget(NAME);
  }

  private void start() {
    client = master.start().client();
    client.mount("/b", bucket.uri(), MountOptions.DEFAULT.withWritable(true).withMode(0755));
    client.mount("/view", bucket.uri(), MountOptions.DEFAULT.withShared(true));
    assertThat(bytes("/")).isEqualTo(2);
  }

  private void post(String route, String key) throws Exception {
    assertThat(
            new TestingApi(master).post(route, "{\"path\":\"/b/" + key + "\",\"overwrite\":true}"))
        .isEqualTo("OK");
  }

  private long bytes(String path) {
    return client.count(path).value().getBytes();
  }

  private long listedFiles() {
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = client.list("/b/t/d", ListOptions.DEFAULT)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    return entries.size();
  }

  private long leases() {
    try (AppliedView view = master.view()) {
      return view.leaseCount();
    }
  }

  @Test
  void everyKindOfReadFindsAnObjectThatWasNeverCommittedAlsoUnderANewLeader() throws Exception {
    start();
    for (String key : List.of("stat", "list", "count")) {
      post("create", "t/d/" + key);
    }
    assertThat(bytes("/b")).isEqualTo(1);
    await().until(() -> master.marksWaiting() == 0);
    master.restart();
    client = master.client();

    assertThat(client.exists("/b/t/d/stat").value()).isFalse();
    bucket.write("t/d/stat", 10);
    assertThat(client.exists("/b/t/d/stat").value()).isTrue();
    bucket.write("t/d/list", 100);
    assertThat(listedFiles()).isEqualTo(3);
    bucket.write("t/d/count", 1_000);
    assertThat(bytes("/b")).isEqualTo(1_111);
  }

  @Test
  void anUncommittedObjectIsFoundAfterARenameOfItsDirectory() throws Exception {
    start();
    post("create", "t/d/old");
    assertThat(bytes("/b")).isEqualTo(1);
    bucket.write("t/d/old", 10);

    client.rename("/b/t", "/b/moved", false);

    assertThat(client.getStatus("/b/moved/d/old").value().getSize()).isEqualTo(10);
  }

  @Test
  void theLeaseEndsWithTheLastOfTwoWriters() throws Exception {
    start();
    post("create", "t/d/old");
    post("create", "t/d/old");
    bucket.write("t/d/old", 2);
    post("complete", "t/d/old");
    bucket.write("t/d/old", 3);
    assertThat(bytes("/b")).isEqualTo(3);

    post("complete", "t/d/old");
    assertThat(leases()).isZero();
  }

  @Test
  void anAbortEndsOnlyItsOwnUploadAndNeedsTheRightToWrite() throws Exception {
    start();
    post("create", "t/d/new");
    post("create", "t/d/new");
    assertThatThrownBy(
            () -> client.withCaller(new CallerIdentity("bob", List.of())).abortUpload("/b/t/d/new"))
        .hasMessageContaining("Permission denied");

    assertThat(client.abortUpload("/b/t/d/new").value().getChanged()).isTrue();
    assertThat(leases()).isEqualTo(1);
    client.delete("/b/t/d", DeleteOptions.DEFAULT.withRecursive(true));
    assertThat(client.abortUpload("/b/t/d/new").value().getChanged()).isTrue();

    assertThat(leases()).isZero();
    assertThat(client.abortUpload("/b/t/d/new").value().getChanged()).isFalse();
  }

  @Test
  void manyUploadsInOneDirectoryCostOneListing() throws Exception {
    start();
    for (int i = 0; i < 30; i++) {
      post("create", "t/d/" + i);
    }
    assertThat(listedFiles()).isEqualTo(1);
    long lookups = bucket.requests(StoreOperation.STATUS);
    bucket.write("t/d/17", 1);

    assertThat(listedFiles()).isEqualTo(2);
    assertThat(bucket.requests(StoreOperation.STATUS) - lookups).isLessThanOrEqualTo(1);
  }

  @Test
  void theLeasesOfADeadWriterAreCheckedEverMoreRarely() throws Exception {
    ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
    master.withClusterTime(time);
    start();
    for (int i = 0; i < 30; i++) {
      post("create", "t/d/" + i);
    }
    time.advance(Duration.ofHours(10));
    assertThat(bytes("/b")).isEqualTo(1);
    bucket.write("t/d/17", 10);
    bucket.write("t/d/18", 100);

    time.advance(Duration.ofMinutes(59));
    assertThat(bytes("/b")).isEqualTo(1);
    assertThat(listedFiles()).isEqualTo(1);
    time.advance(Duration.ofMinutes(9));
    assertThat(bytes("/b")).isEqualTo(111);

    bucket.write("t/d/19", 1);
    assertThat(client.exists("/b/t/d/19").value()).isTrue();
  }

  @Test
  void anExpiredLeaseInvalidatesItsKeyOnEveryMount() throws Exception {
    start();
    post("create", "t/d/new");
    assertThat(bytes("/")).isEqualTo(2);
    new LeaseExpirer(null, 3_600_000, 1).runOnce(master.leadership());
    assertThat(leases()).isEqualTo(1);
    bucket.write("t/d/new", 10);

    new LeaseExpirer(null, 0, 1).runOnce(master.leadership());

    assertThat(leases()).isZero();
    assertThat(bytes("/")).isEqualTo(22);
  }
}
