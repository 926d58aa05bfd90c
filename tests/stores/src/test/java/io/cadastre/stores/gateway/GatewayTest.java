package io.cadastre.stores.gateway;

import static io.cadastre.stores.GatewayFixture.ADMIN;
import static io.cadastre.stores.GatewayFixture.ALICE;
import static io.cadastre.stores.GatewayFixture.ROOT;
import static io.cadastre.stores.GatewayFixture.SECRET;
import static io.cadastre.stores.GatewayFixture.client;
import static io.cadastre.stores.GatewayFixture.send;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.core.testing.Waits;
import io.cadastre.core.tls.CertificateDirectory;
import io.cadastre.core.tls.ReloadingTls;
import io.cadastre.core.tls.TlsFiles;
import io.cadastre.daemon.metrics.MetricName;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.gateway.Gateway;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.LeaseRows;
import io.cadastre.journal.record.proto.PutKeyLease;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.stores.GatewayFixture;
import io.cadastre.stores.S3StoreFixture;
import io.cadastre.ufs.s3.S3Server;
import io.cadastre.ufs.testing.HttpFaultProxy;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.Bucket;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The AWS SDK and raw requests, through a gateway, on a store that checks signatures. */
class GatewayTest {
  private static final String BUCKET = S3Server.BUCKET;
  private static final String BASE = "/" + BUCKET + "/" + ROOT;

  /** Larger than the piece that a gateway holds back. */
  private static final String LARGE = "0123456789".repeat(50_000);

  @TempDir static Path directory;
  private static S3StoreFixture store;
  private static HttpFaultProxy proxy;
  private static GatewayFixture lake;

  @BeforeAll
  static void start() throws IOException {
    store = new S3StoreFixture(directory.resolve("store"));
    proxy = new HttpFaultProxy(store.server().address());
    lake = new GatewayFixture(directory, store, store.options(proxy.endpoint()));
  }

  @AfterAll
  static void stop() {
    lake.close();
    proxy.close();
    store.close();
  }

  private static void assertRefused(String code, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfSatisfying(
            S3Exception.class,
            e -> assertThat(e.awsErrorDetails().errorCode()).as(e.getMessage()).isEqualTo(code));
  }

  private static void assertRefused(String code, String request) {
    assertThat(send(lake.gateway.url(), request)).contains("<Code>" + code + "</Code>");
  }

  private static void assertListed(String prefix, int objects) {
    assertThat(lake.list(lake.s3, prefix)).isEqualTo(lake.list(lake.bare, prefix)).hasSize(objects);
  }

  @Test
  void deletingAVersionNeedsItsOwnGrant() {
    String key = ROOT + "alice/versioned";
    lake.put(lake.s3, "alice/versioned", "kept");
    ObjectIdentifier version = ObjectIdentifier.builder().key(key).versionId("null").build();

    try (S3Client alice = client(lake.gateway.url(), ALICE, SECRET)) {
      assertThatThrownBy(
              () -> alice.deleteObject(call -> call.bucket(BUCKET).key(key).versionId("null")))
          .hasMessageContaining("needs purge=PREFIX");
      assertThatThrownBy(() ->
              alice.deleteObjects(call -> call.bucket(BUCKET).delete(all -> all.objects(version))))
          .hasMessageContaining("needs purge=PREFIX");
    }
    assertThat(lake.get(lake.bare, "alice/versioned")).isEqualTo("kept");

    lake.s3.deleteObjects(call -> call.bucket(BUCKET).delete(all -> all.objects(version)));
    assertListed("alice/versioned", 0);
  }

  @Test
  void readingAVersionNeedsItsOwnGrant() {
    String key = ROOT + "alice/history";
    lake.put(lake.s3, "alice/history", "old");
    List<Consumer<S3Client>> reads =
        List.of(
            s3 -> s3.getObjectAsBytes(call -> call.bucket(BUCKET).key(key).versionId("null")),
            s3 -> s3.listObjectVersions(call -> call.bucket(BUCKET).prefix(key)),
            s3 ->
                s3.copyObject(call ->
                    call.sourceBucket(BUCKET)
                        .sourceKey(key)
                        .sourceVersionId("null")
                        .destinationBucket(BUCKET)
                        .destinationKey(key + "-copy")));

    try (S3Client alice = client(lake.gateway.url(), ALICE, SECRET)) {
      for (Consumer<S3Client> read : reads) {
        assertThatThrownBy(() -> read.accept(alice)).hasMessageContaining("needs versions=PREFIX");
      }
    }
    reads.get(0).accept(lake.s3);
    lake.deleteAll(lake.s3, "alice/history");
  }

  @Test
  void everyWriteIsListedByOtherGatewaysAndClients() {
    lake.load();
    try (Gateway other = lake.startGateway(Map.of());
        S3Client writer = client(other.url(), ADMIN, SECRET)) {
      String odd = "w/new/a +%41&<ü>?";
      lake.put(writer, odd, LARGE);
      assertThat(lake.master.client().getStatus("/m/" + odd).value().getSize())
          .isEqualTo(LARGE.length());
      assertListed("w/", 1);
      lake.copy(writer, odd, "w/copy");
      assertListed("w/", 2);
      assertThat(lake.get(writer, "w/copy")).isEqualTo(LARGE);
      lake.uploadInParts(writer, "w/copy", "parts");
      assertThat(lake.get(lake.s3, "w/copy")).isEqualTo("parts");
      lake.put(writer, "w/marker/", "");
      assertListed("w/", 3);
      writer.deleteObject(r -> r.bucket(BUCKET).key(ROOT + "w/marker/"));
      assertListed("w/", 2);
      lake.deleteAll(writer, odd, "w/copy");
      assertListed("w/", 0);
      assertThat(lake.master.client().exists("/m/w").value()).isFalse();
    }
  }

  @Test
  void aRevokedKeyEndsItsUploadAndItsDownload() throws IOException {
    int size = 48 << 20;
    lake.bare.putObject(
        r -> r.bucket(BUCKET).key(ROOT + "revoked/large"), RequestBody.fromBytes(new byte[size]));
    Path keys = Files.createTempFile(directory, "keys", "");
    Files.copy(
        Path.of(lake.settings.get("cadastre.gateway.keys.file")),
        keys,
        StandardCopyOption.REPLACE_EXISTING,
        StandardCopyOption.COPY_ATTRIBUTES);
    byte[] put =
        lake.signed("PUT", BASE + "revoked/new", "contents", "Expect:100-continue")
            .getBytes(StandardCharsets.UTF_8);
    try (Gateway gateway = lake.startGateway(Map.of("keys.file", keys.toString()));
        Socket upload = new Socket("127.0.0.1", gateway.url().getPort());
        Socket download = new Socket("127.0.0.1", gateway.url().getPort())) {
      upload.getOutputStream().write(put, 0, put.length - 1);
      assertThat(upload.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");
      download
          .getOutputStream()
          .write(
              lake.signed("GET", BASE + "revoked/large", "", "Connection:close")
                  .getBytes(StandardCharsets.UTF_8));
      assertThat(download.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");

      Files.writeString(keys, "");
      await()
          .until(() ->
              send(gateway.url(), lake.signed("GET", "/", "")).contains("InvalidAccessKeyId"));

      upload.getOutputStream().write(put, put.length - 1, 1);
      upload.shutdownOutput();
      assertThat(upload.getInputStream().readAllBytes()).asString().contains("was revoked");
      assertThat(download.getInputStream().readAllBytes().length).isLessThan(size);
    }
    assertThat(lake.list(lake.bare, "revoked/new")).isEmpty();
  }

  @Test
  void theStoreDecidesConditions() {
    lake.put(lake.bare, "conditions/k", "outside");
    assertRefused(
        "PreconditionFailed", lake.signed("PUT", BASE + "conditions/k", LARGE, "If-None-Match:*"));
    assertThat(lake.get(lake.s3, "conditions/k")).isEqualTo("outside");
  }

  @Test
  void aWriteThatTheStoreAppliesAfterTheGatewayGaveUpIsListed() {
    lake.put(lake.s3, "late/a", "a");
    assertListed("late/", 1);
    store.server().holdAfter(0);
    try (Gateway impatient = lake.startGateway(Map.of("idle.timeout", "2s"))) {
      assertThat(
              send(
                  impatient.url(),
                  lake.signed("PUT", BASE + "late/b", "", "x-amz-copy-source:" + BASE + "late/a")))
          .contains("ServiceUnavailable");
      assertListed("late/", 1);
    } finally {
      store.server().holdAfter(-1);
    }
    await().until(() -> lake.list(lake.bare, "late/").size() == 2);
    assertListed("late/", 2);
  }

  private long leaseRenewedMillis(String key) {
    try (AppliedView view = lake.master.view();
        RowCursor rows = view.scan(Family.KEY_LEASES, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        PutKeyLease lease = LeaseRows.parse(rows.value());
        if (lease.getPathsList().contains(key)) {
          return lease.getRenewedMillis();
        }
      }
    }
    throw new AssertionError("No lease holds " + key);
  }

  /** Takes two thirds of the lease's TTL, until the second renewal. */
  @Test
  void aSlowWriteRenewsItsLeaseAndIsAbortedWhenItCannot() {
    lake.put(lake.s3, "renewed/a", "a");
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    proxy
        .on(request -> request.method().equals("PUT") && arrived.complete(null))
        .delay(Duration.ZERO);
    store.server().holdAfter(0);
    try {
      String copy =
          lake.signed("PUT", BASE + "renewed/b", "", "x-amz-copy-source:" + BASE + "renewed/a");
      CompletableFuture<String> response =
          CompletableFuture.supplyAsync(() -> send(lake.gateway.url(), copy));
      assertThat(arrived).succeedsWithin(Waits.TIMEOUT);
      long begun = leaseRenewedMillis("renewed/b");
      await().until(() -> leaseRenewedMillis("renewed/b") > begun);
      lake.master.client().readOnly().turnOn("test", status -> {});
      assertThat(response).isNotDone();

      assertThat(response.join()).contains("ServiceUnavailable", "lost its write lease");
    } finally {
      lake.master.client().readOnly().turnOff();
      store.server().holdAfter(-1);
      proxy.clear();
    }
    await().until(() -> lake.list(lake.bare, "renewed/").size() == 2);
    assertListed("renewed/", 2);
  }

  @Test
  void aReadThatWasPlannedWithAStaleLengthFailsUntilItsUserListsAgain() {
    List<String> keys = List.of("stale/whole", "stale/range", "stale/shorter", "stale/same");
    keys.forEach(key -> lake.put(lake.bare, key, "old"));
    lake.load();
    keys.forEach(key -> lake.put(lake.bare, key, "longer"));
    lake.put(lake.bare, "stale/shorter", "s");
    lake.put(lake.bare, "stale/same", "new");
    assertThat(lake.list(lake.s3, "stale/")).isNotEqualTo(lake.list(lake.bare, "stale/"));

    assertRefused("StaleListing", () -> lake.get(lake.s3, "stale/whole"));
    assertRefused(
        "StaleListing", lake.signed("GET", BASE + "stale/shorter", "", "Range:bytes=2-2"));
    lake.load();
    String etag = lake.s3.headObject(r -> r.bucket(BUCKET).key(ROOT + "stale/range")).eTag();
    assertRefused(
        "StaleListing",
        lake.signed("GET", BASE + "stale/range", "", "Range:bytes=0-2", "If-Match:" + etag));
    try (Gateway other = lake.startGateway(Map.of());
        S3Client retry = client(other.url(), ADMIN, SECRET)) {
      assertRefused("StaleListing", () -> lake.get(retry, "stale/whole"));
    }
    String upload = lake.s3.createMultipartUpload(r -> r.bucket(BUCKET).key(ROOT + "c")).uploadId();
    assertRefused(
        "StaleListing",
        lake.signed(
            "PUT",
            BASE + "c?partNumber=1&uploadId=" + upload,
            "",
            "x-amz-copy-source:" + BASE + "stale/whole",
            "x-amz-copy-source-range:bytes=0-2"));
    lake.s3.abortMultipartUpload(r -> r.bucket(BUCKET).key(ROOT + "c").uploadId(upload));
    assertThat(lake.get(lake.s3, "stale/same")).isEqualTo("new");

    assertListed("stale/", 4);
    assertThat(lake.get(lake.s3, "stale/whole")).isEqualTo("longer");
  }

  @Test
  void oneRerunSeesAllRewrittenPartitions() {
    List<String> partitions = List.of("rerun/day=1/", "rerun/day=2/", "rerun/day=3/");
    partitions.forEach(partition -> lake.put(lake.bare, partition + "f", "old"));
    lake.load();
    partitions.forEach(partition -> lake.put(lake.bare, partition + "f", "longer"));
    lake.list(lake.s3, partitions.get(0));
    assertRefused("StaleListing", () -> lake.get(lake.s3, partitions.get(0) + "f"));

    for (String partition : partitions) {
      assertListed(partition, 1);
      assertThat(lake.get(lake.s3, partition + "f")).isEqualTo("longer");
    }
  }

  @Test
  void neitherAWriterNorAUserWhoNeverListedIsRefused() {
    Stream.of("shared/polled/f", "shared/polled/own")
        .forEach(key -> lake.put(lake.bare, key, "old"));
    lake.load();
    // A new leader assumes that every user has listed just before its term.
    long loaded = System.nanoTime();
    await().until(() -> System.nanoTime() - loaded > TimeUnit.SECONDS.toNanos(2));
    lake.put(lake.bare, "shared/polled/f", "longer");
    lake.list(lake.s3, "shared/polled/");
    lake.put(lake.s3, "shared/polled/own", "longer");

    assertThat(lake.get(lake.s3, "shared/polled/own")).isEqualTo("longer");
    try (S3Client alice = client(lake.gateway.url(), ALICE, SECRET)) {
      assertThat(lake.get(alice, "shared/polled/f")).isEqualTo("longer");
    }
    assertRefused("StaleListing", () -> lake.get(lake.s3, "shared/polled/f"));
    lake.deleteAll(lake.s3, "shared/polled/f", "shared/polled/own");
  }

  @Test
  void anUploadBelongsToItsKeyOnEveryGateway() {
    String key = ROOT + "bound/a b+\u00e9";
    String id = lake.s3.createMultipartUpload(r -> r.bucket(BUCKET).key(key)).uploadId();
    try (Gateway other = lake.startGateway(Map.of());
        S3Client s3 = client(other.url(), ADMIN, SECRET)) {
      assertRefused(
          "NoSuchUpload",
          () -> s3.abortMultipartUpload(r -> r.bucket(BUCKET).key(ROOT + "bound/a").uploadId(id)));
      String etag =
          s3.uploadPart(
                  r -> r.bucket(BUCKET).key(key).uploadId(id).partNumber(1),
                  RequestBody.fromString("x"))
              .eTag();
      CompletedPart part = CompletedPart.builder().partNumber(1).eTag(etag).build();
      String location =
          s3.completeMultipartUpload(r ->
                  r.bucket(BUCKET)
                      .key(key)
                      .uploadId(id)
                      .multipartUpload(upload -> upload.parts(part)))
              .location();

      assertThat(location).isEqualTo(other.url() + BASE + "bound/a%20b%2B%C3%A9");
    }
  }

  @Test
  void onlyAnEmptyMarkerAboveAWritablePrefixSucceedsWithoutAWrite() {
    try (S3Client alice = client(lake.gateway.url(), ALICE, SECRET)) {
      lake.put(alice, "", "");

      assertRefused("AccessDenied", () -> lake.put(alice, "", "contents"));
      assertRefused("AccessDenied", () -> lake.put(alice, "beside/", ""));
      assertRefused("AccessDenied", () -> lake.put(alice, "shared/", ""));
    }
  }

  @Test
  void aKeyIsLimitedByItsPrefixesAndByItsUsersPermissions() {
    Stream.of("alice/a", "alice2/a", "shared/a", "shared/closed/a")
        .forEach(key -> lake.put(lake.bare, key, "a"));
    lake.load();
    MetadataClient cluster = lake.master.client();
    try (S3Client alice = client(lake.gateway.url(), ALICE, SECRET)) {
      assertRefused("AccessDenied", () -> lake.put(alice, "alice/b", "b"));
      Stream.of("alice", "alice2", "shared")
          .forEach(
              name -> cluster.setAttributes("/m/" + name, AttributeChanges.NONE.owner("alice")));
      cluster.setAttributes("/m/shared/closed", AttributeChanges.NONE.mode(0700));
      lake.copy(alice, "shared/a", "alice/b");
      for (String denied : List.of("alice2/a", "shared/closed/a", "shared//closed/a")) {
        assertRefused("AccessDenied", () -> lake.get(alice, denied));
        assertRefused("AccessDenied", () -> lake.copy(alice, denied, "alice/c"));
      }
      assertRefused("AccessDenied", () -> lake.put(alice, "shared/b", "b"));
      assertRefused("AccessDenied", () -> lake.deleteAll(alice, "alice/a", "shared/a"));
      assertRefused("AccessDenied", () -> lake.list(alice, "alice"));
      assertRefused("AccessDenied", () -> lake.list(alice, "shared/"));
      assertRefused(
          "AccessDenied",
          () ->
              alice.listObjectsV2(r -> r.bucket(BUCKET).prefix(ROOT + "shared/").fetchOwner(true)));
      assertRefused(
          "AccessDenied",
          () -> alice.listMultipartUploads(r -> r.bucket(BUCKET).prefix(ROOT + "shared/")));
      assertThat(lake.list(alice, "alice/")).hasSize(2);
      assertRefused("NoSuchKey", () -> alice.headObject(r -> r.bucket(BUCKET).key(ROOT + "alice")));
      lake.put(lake.bare, "alice", "outside her prefix");
      assertThatThrownBy(() -> alice.headObject(r -> r.bucket(BUCKET).key(ROOT + "alice")))
          .hasMessageContaining("Status Code: 403");
      lake.deleteAll(lake.bare, "alice");
    }
  }

  @Test
  void aGatewayWithATokenActsForUsersButNotForTheSuperuser() throws IOException {
    MetadataClient admin = lake.master.client();
    lake.put(lake.s3, "alice/token/a", "a");
    admin.setAttributes("/m/alice/token", AttributeChanges.NONE.owner("alice"));
    String token = admin.createToken("gateway", List.of(), Duration.ofHours(1)).secretText();
    Path file = Files.writeString(directory.resolve("token"), token);
    try (MetadataClient cluster =
            MetadataClient.builder().masters(lake.master.address()).token("file:" + file).build();
        Gateway limited = lake.startGateway(Map.of(), cluster);
        S3Client alice = client(limited.url(), ALICE, SECRET);
        S3Client superuser = client(limited.url(), ADMIN, SECRET)) {
      lake.put(alice, "alice/token/b", "b");

      assertThat(lake.list(alice, "alice/token/")).hasSize(2);
      assertRefused("AccessDenied", () -> lake.get(superuser, "alice/token/b"));
      assertRefused("AccessDenied", () -> lake.put(superuser, "alice/token/c", "c"));
    } finally {
      lake.deleteAll(lake.s3, "alice/token/a", "alice/token/b");
    }
  }

  @Test
  void badInputChangesNothing() {
    lake.put(lake.s3, "bad/k", "kept");
    String key = BASE + "bad/k";
    String put = lake.signed("PUT", key, LARGE + "end");
    assertRefused("SignatureDoesNotMatch", put.replace("bad/k", "bad/j"));
    assertRefused("InvalidAccessKeyId", put.replace(ADMIN, "OTHER"));
    assertRefused("AccessDenied", "DELETE " + key + " HTTP/1.1\r\n\r\n");
    assertRefused("XAmzContentSHA256Mismatch", put.replace("9end", "9END"));
    assertRefused("IncompleteBody", put.replace("9end", ""));
    assertRefused("BadRequest", "not HTTP at all\r\n\r\n");
    assertRefused("InvalidURI", "GET /b/%FF HTTP/1.1\r\n\r\n");
    Map.of(
            "x-amz-checksum-crc32:AAAAAA==",
            "BadDigest",
            "Content-MD5:" + "A".repeat(22) + "==",
            "BadDigest",
            "Content-MD5:abc",
            "InvalidDigest",
            "Content-Encoding:aws-chunked",
            "InvalidArgument",
            "Content-Length:6000000000",
            "EntityTooLarge",
            "x-amz-acl:public-read",
            "NotImplemented",
            "x-amz-object-lock-legal-hold:ON",
            "NotImplemented",
            "x-amz-meta-a:" + "a".repeat(17_000),
            "RequestHeaderSectionTooLarge")
        .forEach((header, code) -> assertRefused(code, lake.signed("PUT", key, LARGE, header)));
    Map.of(
            key + "?acl",
            "NotImplemented",
            key + "?partNumber=1&uploadId=",
            "InvalidArgument",
            key + "/../k",
            "InvalidArgument",
            key + "k".repeat(1_024),
            "KeyTooLongError",
            "/bucket/unmounted",
            "AccessDenied",
            "/other/k",
            "NoSuchBucket")
        .forEach((target, code) -> assertRefused(code, lake.signed("PUT", target, "x")));
    String object = "<Object><Key>" + ROOT + "bad/k</Key></Object>";
    Map.of(
            "<!DOCTYPE Delete [<!ENTITY a 'b'>]><Delete>" + object,
            "MalformedXML",
            "<Delete>" + object.repeat(1_001),
            "MalformedXML",
            "<Delete>" + object.replace("</Key>", "</Key><Key>b</Key>"),
            "MalformedXML",
            "<Delete>" + object.replace("</Key>", "</Key><Unknown>1</Unknown>"),
            "NotImplemented",
            "<Delete>" + object + " ".repeat(2 << 20),
            "MaxMessageLengthExceeded")
        .forEach((xml, code) ->
            assertRefused(code, lake.signed("POST", "/bucket?delete", xml + "</Delete>")));
    assertThat(lake.get(lake.bare, "bad/k")).isEqualTo("kept");
    assertListed("bad/", 1);
  }

  @Test
  void aReadOnlyClusterRefusesWrites() {
    lake.put(lake.s3, "frozen/k", "kept");
    lake.master.client().readOnly().turnOn("test", status -> {});
    try {
      assertRefused("AccessDenied", () -> lake.put(lake.s3, "frozen/k", "new"));
      assertRefused("AccessDenied", () -> lake.deleteAll(lake.s3, "frozen/k"));
      assertThat(lake.get(lake.s3, "frozen/k")).isEqualTo("kept");
    } finally {
      lake.master.client().readOnly().turnOff();
    }
  }

  @Test
  void bucketsComeFromTheMountTable() {
    assertThat(lake.s3.listBuckets().buckets()).extracting(Bucket::name).containsExactly(BUCKET);
    assertThat(lake.s3.headBucket(r -> r.bucket(BUCKET)).bucketRegion()).isEqualTo("us-east-1");
    assertRefused("BucketAlreadyOwnedByYou", () -> lake.s3.createBucket(r -> r.bucket(BUCKET)));
    assertRefused("NotImplemented", () -> lake.s3.createBucket(r -> r.bucket("other")));
    assertRefused("AccessDenied", () -> lake.s3.listObjectsV2(r -> r.bucket(BUCKET)));
    String read = lake.signed("GET", "/bucket/second/k", "");
    lake.master
        .client()
        .mount(
            "/second",
            "s3://bucket/second",
            MountOptions.DEFAULT.withMode(0755).withProperties(store.options(proxy.endpoint())));
    assertRefused("NoSuchKey", read);
    assertRefused("AccessDenied", lake.signed("PUT", "/bucket/second/k", "not writable"));
    lake.master.client().unmount("/second");
    assertThat(send(lake.gateway.url(), read)).containsAnyOf("ServiceUnavailable", "AccessDenied");
    assertRefused("AccessDenied", read);
  }

  @Test
  void wrongSettingsAreExplained() throws IOException {
    String read = lake.signed("GET", BASE + "k", "");
    try (Gateway elsewhere =
            lake.startGateway(Map.of("s3.endpoint", store.server().endpoint().toString()));
        Gateway wrongKey =
            lake.startGateway(
                Map.of(
                    "s3.secret.key",
                    "file:" + Files.writeString(directory.resolve("wrong"), "wrong")))) {
      assertThat(send(elsewhere.url(), read)).contains("Set cadastre.gateway.s3.endpoint");
      assertThat(send(wrongKey.url(), read)).contains("The store refused the gateway");
    }
    assertThatThrownBy(() -> lake.startGateway(Map.of("bind.address", "0.0.0.0")))
        .hasMessageContaining("TLS is required");
    assertThatThrownBy(() -> lake.startGateway(Map.of("port", "" + lake.gateway.url().getPort())))
        .hasMessageContaining("cannot listen");
  }

  @Test
  void withoutAClusterNothingIsForwarded() {
    MetadataClient cluster = MetadataClient.builder().masters(lake.master.address()).build();
    try (Gateway orphan = lake.startGateway(Map.of(), cluster)) {
      String read = lake.signed("GET", BASE + "k", "");
      assertThat(send(orphan.url(), read)).contains("NoSuchKey");
      cluster.close();
      assertThat(send(orphan.url(), read)).startsWith("HTTP/1.1 503");
      await()
          .until(() ->
              send(orphan.url(), "GET /_health/ready HTTP/1.0\r\n\r\n").endsWith("NO_CLUSTER\n"));
    }
  }

  @Test
  void servesTls() throws Exception {
    TlsFiles files =
        CertificateDirectory.create(directory.resolve("tls"), "CA")
            .master("gateway", List.of("127.0.0.1"), Duration.ofDays(1));
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, new TrustManager[] {new ReloadingTls(files).trustManager()}, null);
    try (Gateway secure =
            lake.startGateway(
                Map.of(
                    "tls.certificate",
                    files.certificate().orElseThrow().toString(),
                    "tls.key",
                    files.key().orElseThrow().toString()));
        Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", secure.url().getPort())) {
      String pipelined =
          lake.signed("PUT", BASE + "tls/k", LARGE)
              + lake.signed("GET", BASE + "tls/k", "", "Connection:close");
      socket.getOutputStream().write(pipelined.getBytes(UTF_8));
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).endsWith(LARGE);
    }
  }

  @Test
  void aFailingStoreIsNeverAShortResult() {
    lake.put(lake.s3, "cut/k", LARGE);
    try {
      proxy.on(request -> request.target().contains("cut")).cutAnswer();
      assertThatThrownBy(() -> lake.get(lake.s3, "cut/k")).isInstanceOf(SdkException.class);
      assertRefused(
          "ServiceUnavailable",
          () ->
              lake.s3.listObjectsV2(r -> r.bucket(BUCKET).prefix(ROOT + "cut/").fetchOwner(true)));
    } finally {
      proxy.clear();
    }
  }

  @Test
  void everyMetricIsPublished() {
    send(lake.gateway.url(), lake.signed("GET", "/bucket?delimiter=-&prefix=" + ROOT, ""));
    List<String> names =
        MetricNames.all().stream()
            .map(MetricName::prometheusName)
            .filter(name -> name.startsWith("cadastre_gateway_"))
            .toList();
    assertThat(lake.metrics()).contains(names).contains("forwarded_total{reason=\"request\"}");
  }
}
