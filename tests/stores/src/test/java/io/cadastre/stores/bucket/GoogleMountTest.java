package io.cadastre.stores.bucket;

import static io.cadastre.stores.GatewayFixture.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.MemoryStoreFixture;
import io.cadastre.ufs.s3.GoogleBucket;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.S3Server;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.Finding.Status;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;

/** Mounts of a {@link GoogleBucket} on loopback, which only its responses identify. */
class GoogleMountTest {
  private static final String REASON = "ignores If-None-Match";

  private final GoogleBucket google = new GoogleBucket();
  private final MemoryS3 server = new MemoryS3(google.bucket);
  private final AtomicInteger writes = new AtomicInteger();
  @TempDir Path directory;
  private MemoryStoreFixture store;

  @BeforeEach
  void start() {
    store = new MemoryStoreFixture(directory.resolve("store"), server);
    actAsGoogle();
  }

  @AfterEach
  void stop() {
    store.close();
  }

  private void actAsGoogle() {
    server.between((request, plain) -> {
      writes.addAndGet(request.changes() ? 1 : 0);
      return google.pass(request, plain);
    });
  }

  private TestMaster startMaster() {
    return TestMaster.in(directory.resolve("master")).start();
  }

  private MountOptions options(String conditions) {
    Map<String, String> options = new HashMap<>(store.options());
    options.put("s3.region", "auto");
    options.put("s3.conditions", conditions);
    return MountOptions.DEFAULT.withProperties(options);
  }

  private Map<String, String> plainOptions() {
    return Map.of(
        "s3.endpoint", server.endpoint().toString(),
        "s3.access.key.id", S3Server.KEY_ID,
        "s3.secret.key", S3Server.SECRET);
  }

  private void write(String path, int size) {
    Map<String, String> headers =
        path.endsWith(".json") ? Map.of("content-encoding", "gzip") : Map.of();
    google.bucket.write(ROOT + path, new byte[size], headers);
  }

  private void fill() {
    List.of("a b+c", "a-b/x", "a/100%", "big.composite", "log.json", "\ud83d\ude00")
        .forEach(path -> write(path, path.length()));
    for (int i = 0; i < 150; i++) {
      write("t/day=" + i / 50 + "/part-" + i, i);
    }
  }

  private void assertSyncsExactly(MetadataClient client) {
    client.loadMetadata("/g", LoadOptions.DEFAULT.withRecursive(true).withForce(true), p -> {});
    Map<String, Long> sizes = new HashMap<>();
    try (ListStream pages = client.list("/g", ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page ->
          page.entries().stream()
              .filter(entry -> entry.getKind() == InodeKind.FILE)
              .forEach(
                  file -> sizes.put(file.getPath().replaceFirst("/g/", ROOT), file.getSize())));
    }
    Map<String, Long> expected = new HashMap<>();
    google.bucket.objects(ROOT).forEach((key, object) -> expected.put(key, object.size()));
    assertThat(sizes).isEqualTo(expected);
  }

  @Test
  void aReadOnlyMountFollowsTheBucketAndWritesNothing() {
    fill();
    try (TestMaster master = startMaster()) {
      master.client().mount("/g", store.uri(), options("auto"));
      assertSyncsExactly(master.client());
      write("big.composite", 500);
      write("log.json", 600);
      write("t/day=3/new", 1);
      google.bucket.remove(ROOT + "t/day=1/part-70");
      assertSyncsExactly(master.client());
    }
    assertThat(writes).hasValue(0);
  }

  @Test
  void headDescribesCompressedAndCompositeObjectsAsAListingDoes() {
    fill();
    StoreDeadline soon = StoreDeadline.afterMillis(60_000);
    try (UnderFileSystem bucket = new UnderFileSystems().open(store.uri(), plainOptions())) {
      for (String path : List.of("big.composite", "log.json")) {
        assertThat(bucket.fileStatus(path, soon)).isEqualTo(bucket.status(path, soon));
        assertThat(bucket.status(path, soon).orThrow().orElseThrow().size())
            .isEqualTo(path.length());
      }
    }
  }

  private Map<String, Finding> check(boolean writable) {
    Duration timeout = Duration.ofMinutes(2);
    CheckRun run =
        new CheckRun(
            new CheckRun.Request(writable, writable, "alice", Optional.empty()),
            timeout,
            timeout,
            InstantSource.system());
    new UnderFileSystems().check(store.uri(), UfsSettings.of(plainOptions()), run);
    return run.findings();
  }

  @Test
  void aCheckPassesOnlyAReadOnlyMountAndSaysWhy() {
    fill();
    Map<String, Finding> readOnly = check(false);
    assertThat(readOnly.values()).map(Finding::status).isSubsetOf(Status.OK, Status.SKIPPED);
    assertThat(readOnly.get("listing").status()).isEqualTo(Status.OK);
    assertThat(readOnly.get("writes").detail()).contains(REASON);

    Finding writable = check(true).get("writes");
    assertThat(writable.status()).isEqualTo(Status.FAILED);
    assertThat(writable.detail()).contains(REASON);
    assertThat(writes).hasValue(0);
  }

  @Test
  void aCheckRecognizesGooglesErrorForAWrongKey() {
    server.between((request, plain) -> Answer.error(403, "InvalidSecurity"));
    assertThat(check(false).get("connection").remedy()).contains("access key");
  }

  @Test
  void aMountBecomesWritableOnlyWithoutConditions() {
    try (TestMaster master = startMaster()) {
      MetadataClient client = master.client();
      assertThatThrownBy(() -> client.mount("/g", store.uri(), options("auto").withWritable(true)))
          .hasMessageContainingAll(REASON, "s3.conditions=off");

      client.mount("/g", store.uri(), options("auto"));
      MountChanges writable = MountChanges.NONE.withWritable(true);
      assertThatThrownBy(() -> client.updateMount("/g", writable)).hasMessageContaining(REASON);

      MountChanges accepted = writable.withSet(Map.of("s3.conditions", "off"));
      assertThat(client.updateMount("/g", accepted).value().getNotice()).contains(REASON);
    }
  }

  @Test
  void anExistingWritableMountServesReadsUntilItsOwnerAcceptsTheRisk() {
    write("a", 1);
    try (TestMaster master = startMaster()) {
      // As an earlier release, which recognized nothing.
      server.between((request, plain) -> plain.get());
      master.client().mount("/g", store.uri(), options("on").withWritable(true));
      actAsGoogle();
      master.restart();

      MetadataClient client = master.client();
      assertSyncsExactly(client);
      assertThatThrownBy(() -> client.rename("/g/a", "/g/b", false)).hasMessageContaining(REASON);
      client.updateMount("/g", MountChanges.NONE.withSet(Map.of("s3.conditions", "auto")));
      assertThatThrownBy(() -> client.rename("/g/a", "/g/b", false)).hasMessageContaining(REASON);
      assertThat(writes).hasValue(0);

      client.updateMount("/g", MountChanges.NONE.withSet(Map.of("s3.conditions", "off")));
      client.rename("/g/a", "/g/b", false);
      assertThat(google.bucket.objects(ROOT)).containsOnlyKeys(ROOT + "b");
    }
  }

  @Test
  void theGatewayRefusesAConditionThatWouldBeIgnored() throws IOException {
    write("commit", 1);
    server.between(
        (request, plain) -> request.isFromMaster() ? plain.get() : google.pass(request, plain));
    try (GatewayFixture lake = new GatewayFixture(directory, store, store.options())) {
      assertThatThrownBy(() ->
              lake.s3.putObject(
                  put -> put.bucket(lake.bucket).key(ROOT + "commit").ifNoneMatch("*"),
                  RequestBody.fromString("second")))
          .hasMessageContaining("Google Cloud Storage");
    }
    assertThat(google.bucket.object(ROOT + "commit").orElseThrow().size()).isOne();
  }
}
