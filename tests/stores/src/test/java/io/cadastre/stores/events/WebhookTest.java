package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountCheckRequest;
import io.cadastre.client.MountOptions;
import io.cadastre.core.api.proto.MountCheck;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.BucketFixture;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.MemoryS3;
import io.cadastre.ufs.s3.S3Server;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a webhook accepts and refuses. {@link RealWebhookTest} has the real senders. */
class WebhookTest {
  private static final String SECRET = "first+secret/0123456789=";
  private static final String NEXT = "second-secret-0123456789";

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path directory;
  private S3StoreFixture bucket;
  private TestMaster master;
  private MetadataClient client;
  private Path secrets;

  @BeforeEach
  void start() throws Exception {
    bucket = new S3StoreFixture(directory.resolve("keys"));
    master = TestMaster.in(directory.resolve("master")).caching().withHttp().start();
    client = master.client();
    secrets = Files.writeString(directory.resolve("secret"), SECRET + "\r\n");
    bucket.write("d/old", 1);
    bucket.put("other/old", 1);
    mount("/m", bucket.uri(), Map.of("s3.events.secret", "file:" + secrets));
    mount("/other", "s3://" + S3Server.BUCKET + "/other", Map.of());
    assertThat(post("/events/m", SECRET, event("minio:s3", "some/root/d/old")).statusCode())
        .isEqualTo(200);
    client.loadMetadata(
        "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
    client.loadMetadata("/other", LoadOptions.DEFAULT.withRecursive(true), progress -> {});
  }

  @AfterEach
  void stop() {
    master.close();
    bucket.close();
  }

  private void mount(String path, String uri, Map<String, String> more) {
    Map<String, String> options = new HashMap<>(bucket.options());
    options.putAll(more);
    client.mount(path, uri, MountOptions.DEFAULT.withProperties(options));
  }

  private static String event(String source, String key) {
    return """
    {"Records":[{"eventSource":"%s","eventName":"s3:ObjectCreated:Put",
    "s3":{"bucket":{"name":"%s"},"object":{"key":"%s"}}}]}
    """
        .formatted(source, S3Server.BUCKET, key);
  }

  private HttpResponse<String> post(String target, String bearer, String body) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(master.httpAddress().resolve(target))
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (bearer != null) {
      request.header("Authorization", "Bearer " + bearer);
    }
    return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private List<String> names(String path) {
    List<String> names = new ArrayList<>();
    try (ListStream pages = client.list(path, ListOptions.DEFAULT)) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }

  @Test
  void eachSendersKeysAreVisibleAsSoonAsItHasItsResponse() throws Exception {
    Stream.of("d/a b+", "d/c+%41", "d/unannounced").forEach(path -> bucket.write(path, 1));
    post("/events/m", SECRET, event("minio:s3", "some%2Froot%2Fd%2Fa+b%2B"));
    post("/events/m/?secret=" + SECRET, null, event("ceph:s3", "some/root/d/c+%41"));
    assertThat(names("/m/d")).contains("a b+", "c+%41");
  }

  private void report(String name, String path) throws Exception {
    String event = event("ceph:s3", BucketFixture.PREFIX + path).replace("ObjectCreated:Put", name);
    assertThat(post("/events/m", SECRET, event).statusCode()).isEqualTo(200);
  }

  /** The requests of one kind that the mount has sent. */
  private long requests(String kind) {
    return master
        .http("/metrics")
        .lines()
        .filter(line ->
            line.startsWith("cadastre_ufs_requests_total")
                && line.contains("\"/m\"")
                && line.contains('"' + kind + '"'))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aChangedFileCostsOneHeadAndNoList() throws Exception {
    bucket.write("d/stays", 1);
    report("ObjectCreated:Put", "d/stays");
    names("/m/d");
    long lists = requests("list");
    long heads = requests("head");
    bucket.write("d/new", 1);
    report("ObjectCreated:Put", "d/new");
    assertThat(names("/m/d")).contains("new");
    bucket.removeKey("d/old");
    report("ObjectRemoved:Delete", "d/old");
    assertThat(names("/m")).containsExactly("d");
    assertThat(names("/m/d")).containsExactly("new", "stays");
    assertThat(requests("list") - lists).isZero();
    assertThat(requests("head") - heads).isEqualTo(2);

    for (String path : List.of("d/new", "d/stays")) {
      bucket.removeKey(path);
      report("ObjectRemoved:Delete", path);
    }
    assertThat(client.exists("/m/d").value()).as("the directory of the last key").isFalse();
  }

  @Test
  void aRemovedFileThatHeadStillFindsIsConfirmedByAListing() throws Exception {
    try (MemoryS3 store = new MemoryS3(new MemoryBucket())) {
      // The siblings fill the first page of a lookup.
      Stream.of("f", "f1", "f2", "f3").forEach(name -> store.bucket.write("root/d/" + name, "x"));
      mount(
          "/replicated",
          "s3://" + S3Server.BUCKET + "/root",
          Map.of(
              "s3.endpoint", store.endpoint().toString(), "s3.events.secret", "file:" + secrets));
      post("/events/replicated", SECRET, event("ceph:s3", "root/d/f"));
      client.loadMetadata(
          "/replicated", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
      MemoryBucket replica = new MemoryBucket();
      replica.write("root/d/f", "x");
      store.between((request, real) ->
          request.method().equals("HEAD") ? replica.answer(request) : real.get());

      store.bucket.remove("root/d/f");
      String removal =
          event("ceph:s3", "root/d/f").replace("ObjectCreated:Put", "ObjectRemoved:Delete");
      assertThat(post("/events/replicated", SECRET, removal).statusCode()).isEqualTo(200);
      assertThat(names("/replicated/d")).containsExactly("f1", "f2", "f3");
    }
  }

  @Test
  void aKeyThatIsTooLongForTheJournalBlocksNoLaterEvent() throws Exception {
    // Each invalid byte has three bytes after decoding.
    String key = "some/root/" + ("\u00ff".repeat(80) + "/").repeat(5_000) + "f";
    byte[] body = event("ceph:s3", key).getBytes(StandardCharsets.ISO_8859_1);
    HttpRequest request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/events/m?secret=" + SECRET))
            .POST(HttpRequest.BodyPublishers.ofByteArray(body))
            .build();
    assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).statusCode())
        .isEqualTo(200);
    bucket.write("d/new", 1);
    report("ObjectCreated:Put", "d/new");
    assertThat(names("/m/d")).contains("new");
  }

  @Test
  void aKeyBelowANameIsNotOverlookedByHead() throws Exception {
    bucket.write("d/x/below", 1);
    report("ObjectCreated:Put", "d/x/below");
    report("ObjectRemoved:Delete", "d/x");
    assertThat(names("/m/d")).containsExactly("old", "x");
  }

  @Test
  void aSecretReachesOnlyItsOwnMount() throws Exception {
    bucket.put("other/new", 1);
    String event = event("ceph:s3", "other/new");
    assertThat(post("/events/m", SECRET, event).statusCode()).isEqualTo(200);
    for (String path : List.of("/events/other", "/events/missing", "/events/m/d")) {
      assertThat(post(path, SECRET, event).statusCode()).as(path).isEqualTo(401);
    }
    assertThat(post("/events/other?secret=", null, event).statusCode()).isEqualTo(401);
    assertThat(names("/other")).containsExactly("old");
  }

  @Test
  void aRefusedRequestChangesNothing() throws Exception {
    bucket.write("d/new", 1);
    String event = event("ceph:s3", "some/root/d/new");
    assertThat(post("/events/m", NEXT, event).statusCode()).isEqualTo(401);
    assertThat(post("/events/m", null, event).body()).contains("?secret=SECRET");
    for (String malformed :
        List.of("", "{}", event.substring(0, 60), event.replace("}}}]", "}}},7]"))) {
      HttpResponse<String> response = post("/events/m", SECRET, malformed);
      assertThat(response.statusCode()).as(malformed).isEqualTo(400);
      assertThat(response.body()).contains("expected an S3 event notification");
    }
    assertThat(names("/m/d")).containsExactly("old");
  }

  @Test
  void aSecretIsRotatedInItsFileAndNeverStored() throws Exception {
    String event = event("ceph:s3", "some/root/d/old");
    Files.writeString(secrets, SECRET + "\n" + NEXT + "\n");
    assertThat(post("/events/m", SECRET, event).statusCode()).isEqualTo(200);
    assertThat(post("/events/m", NEXT, event).statusCode()).isEqualTo(200);
    Files.writeString(secrets, NEXT);
    assertThat(post("/events/m", SECRET, event).statusCode()).isEqualTo(401);
    assertThat(client.listMounts().value().toString()).doesNotContain(NEXT);

    Path weak = Files.writeString(directory.resolve("weak"), "hunter2");
    assertThatThrownBy(() ->
            mount(
                "/weak",
                "s3://" + S3Server.BUCKET + "/weak",
                Map.of("s3.events.secret", "file:" + weak)))
        .hasMessageContaining("at least 16")
        .hasMessageNotContaining("hunter2");
    assertThatThrownBy(() ->
            mount("/plain", "s3://" + S3Server.BUCKET + "/plain", Map.of("s3.events.secret", NEXT)))
        .hasMessageContaining("must not be written to the journal");
  }

  @Test
  void aCommentIsNoSecretAndAnInvalidLineIsReported() throws Exception {
    String event = event("ceph:s3", "some/root/d/old");
    Files.writeString(secrets, "# replaced in March\n# " + SECRET + "\nhunter2\n" + NEXT + "\n");
    for (String word : List.of(SECRET, "#", "March", "hunter2")) {
      assertThat(post("/events/m", word, event).statusCode()).as(word).isEqualTo(401);
    }
    assertThat(post("/events/m", NEXT, event).statusCode()).isEqualTo(200);
    assertThat(master.http("/health"))
        .contains("STORE_EVENTS_INCOMPLETE", "/m: ", "line 3 is invalid")
        .doesNotContain("hunter2");

    Files.writeString(secrets, "# replaced in March\n" + NEXT + "\n");
    assertThat(post("/events/m", NEXT, event).statusCode()).isEqualTo(200);
    assertThat(master.http("/health")).doesNotContain("STORE_EVENTS_INCOMPLETE");
  }

  @Test
  void refusedNotificationsMakeTheSourceFailUntilOneIsAccepted() throws Exception {
    master.with("cadastre.master.ufs.events.max.delay", "200ms").restart();
    client = master.client();
    bucket.write("d/new", 1);
    String event = event("minio:s3", "some/root/d/new");

    await()
        .until(() ->
            post("/events/m", NEXT, event).statusCode() == 401
                && master
                    .http("/health")
                    .matches(
                        "(?s)(?=.*STORE_EVENTS_FAILING).*is failing: [^\"]*sends a wrong secret.*"));
    assertThat(names("/m/d")).contains("new");

    await()
        .until(() ->
            post("/events/m", SECRET, event).statusCode() == 200
                && !master.http("/health").contains("STORE_EVENTS_FAILING"));
  }

  @Test
  void aRefusedNotificationAboutNoChangeOnlyWarnsForAWhile() throws Exception {
    master.with("cadastre.master.ufs.events.max.delay", "200ms").restart();
    String event = event("minio:s3", "some/root/d/never-written");
    await()
        .until(() ->
            post("/events/m", NEXT, event).statusCode() == 401
                && master.http("/health").contains("wrong secret"));
    await().until(() -> !master.http("/health").contains("wrong secret"));
    assertThat(master.http("/health")).doesNotContain("STORE_EVENTS");
  }

  @Test
  void aMissingSecretFileStopsOnlyTheEvents() throws Exception {
    Files.delete(secrets);
    master.restart();
    client = master.client();
    bucket.write("d/new", 1);
    client.loadMetadata("/m/d", LoadOptions.DEFAULT.withForce(true), progress -> {});

    assertThat(names("/m/d")).containsExactly("new", "old");
    assertThat(post("/events/m", SECRET, event("ceph:s3", "some/root/d/old")).statusCode())
        .isEqualTo(401);
    assertThat(client.checkMount(MountCheckRequest.ofMount("/m")).value().getChecksList())
        .filteredOn(check -> check.getStatus() == MountCheck.Status.FAILED)
        .extracting(MountCheck::getName)
        .containsExactly("webhook");
  }
}
