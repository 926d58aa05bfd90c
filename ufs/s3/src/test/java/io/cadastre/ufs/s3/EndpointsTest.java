package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.bucket.KeyOrder;
import io.cadastre.core.error.MetadataException;
import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.s3.MemoryBucket.Request;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreLookup;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsException.Kind;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UfsStatus;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What buckets, policies, gateways and the master's environment ask of a client. */
class EndpointsTest {
  private static final String DENIED_HEAD = "";

  private final MemoryBucket bucket = new MemoryBucket(true, 404);
  private final MemoryS3 server = new MemoryS3(bucket);

  @TempDir Path directory;

  @AfterEach
  void stop() {
    server.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.after(Duration.ofSeconds(60));
  }

  private void refuse(Predicate<Request> requests, Answer answer) {
    server.between((request, store) -> requests.test(request) ? answer : store.get());
  }

  @Test
  void throttlingForLongDoesNotEndRetries() throws Exception {
    int lookups = 160;
    Map<String, Integer> asked = new ConcurrentHashMap<>();
    server.between((request, store) ->
        asked.merge(request.query().get("prefix"), 1, Integer::sum) <= 2
            ? Answer.error(503, "SlowDown")
            : store.get());
    ExecutorService threads = Executors.newFixedThreadPool(40);
    try (UnderFileSystem store = server.open("root", Map.of("s3.retries.max", "3"))) {
      List<Callable<StoreLookup>> calls = new ArrayList<>();
      for (int i = 0; i < lookups; i++) {
        String path = "f" + i;
        calls.add(() -> store.status(path, soon()));
      }
      for (Future<StoreLookup> answer : threads.invokeAll(calls)) {
        assertThat(answer.get()).isEqualTo(StoreLookup.ABSENT);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void aBucketWithObjectLockTakesWhatIsMade() {
    refuse(
        request ->
            request.method().equals("PUT")
                && !request.headers().containsKey("x-amz-copy-source")
                && !request.headers().containsKey("content-md5"),
        Answer.error(400, "InvalidRequest"));
    bucket.write("root/d/f", "bytes");
    try (UnderFileSystem store = server.open("root", Map.of())) {
      store.createDirectory("e", UfsAttributes.NONE, soon());
      store.createFile("g", UfsAttributes.NONE, soon());
      store.delete("d/f", null, soon());
    }
    assertThat(bucket.contents("root/").keySet()).containsExactly("root/d/", "root/e/", "root/g");
  }

  @Test
  void rightsForThePrefixAloneAreEnough() {
    refuse(
        request ->
            request.key().isEmpty()
                && !request.query().getOrDefault("prefix", "").startsWith("root/"),
        Answer.of(403, DENIED_HEAD));
    try (UnderFileSystem store = server.open("root", Map.of())) {
      assertThat(store.rootIdentity(soon())).endsWith(":bucket/root/");
      assertThat(store.place(soon()).toString()).matches("s3:127.0.0.1:\\d+:bucket/root");
      assertThat(store.status("", soon())).isInstanceOf(StoreLookup.Present.class);
    }
  }

  @Test
  void aRefusalSaysWhyAndNeverNull() {
    refuse(request -> true, Answer.error(403, "RequestTimeTooSkewed"));
    try (UnderFileSystem store = server.open("root", Map.of())) {
      assertThatThrownBy(() -> store.rootIdentity(soon()))
          .hasMessageContaining("access denied (403 RequestTimeTooSkewed: ")
          .hasMessageNotContaining("null");
      refuse(request -> true, Answer.of(403, DENIED_HEAD));
      assertThatThrownBy(() -> store.rootIdentity(soon()))
          .hasMessageContaining("access denied (403")
          .hasMessageNotContaining("null");
    }
  }

  @Test
  void aBucketThatDoesNotExistIsNoOutage() {
    refuse(request -> true, Answer.error(404, "NoSuchBucket"));
    try (UnderFileSystem store = server.open("root", Map.of())) {
      assertThatThrownBy(() -> store.rootIdentity(soon()))
          .isInstanceOfSatisfying(
              UfsException.class,
              e -> {
                // Unknown, so that nothing is taken for deleted, but not to be asked again.
                assertThat(e.kind()).isEqualTo(Kind.UNKNOWN);
                assertThat(e.retryable()).isFalse();
              })
          .hasMessageContaining("NoSuchBucket");
    }
  }

  @Test
  void anEndpointOfTheEnvironmentIsNotTakenForAws() {
    System.setProperty("aws.endpointUrl", server.endpoint().toString());
    try {
      Map<String, String> options = new HashMap<>(S3Server.options(server.endpoint()));
      options.remove("s3.endpoint");
      options.put("s3.region", "us-east-1");
      S3Options given = S3Options.of(UfsSettings.of(options), "s3", "bucket");
      S3Clients.Connected connected = S3Clients.connect(given, new RequestMeter());
      connected.client().close();
      assertThat(connected.options().endpoint()).contains(server.endpoint());
      assertThat(connected.options().aws()).isFalse();
      assertThat(connected.options().conditionsHold()).isFalse();
    } finally {
      System.clearProperty("aws.endpointUrl");
    }
  }

  @Test
  void aMountOfAnEarlierReleaseOverTheHostsEndpointGoesOn() {
    String mounted = "s3:aws:bucket/root/";
    Map<String, String> options = new HashMap<>(S3Server.options(server.endpoint()));
    options.put("s3.region", "us-east-1");
    try (UnderFileSystem named = S3Server.open("root", options)) {
      assertThat(named.isSameRoot(mounted, named.rootIdentity(soon()))).isFalse();
    }
    System.setProperty("aws.endpointUrl", server.endpoint().toString());
    options.remove("s3.endpoint");
    try (UnderFileSystem found = S3Server.open("root", options)) {
      String now = found.rootIdentity(soon());
      assertThat(found.isSameRoot(mounted, now)).isTrue();
      assertThat(found.isSameRoot("s3:aws:bucket/other/", now)).isFalse();
    } finally {
      System.clearProperty("aws.endpointUrl");
    }
  }

  @Test
  void invalidArgumentMayMeanThatANewerRequestIsNotKnown() {
    refuse(
        request ->
            request.query().containsKey("delete") || request.headers().containsKey("if-none-match"),
        Answer.error(400, "InvalidArgument"));
    bucket.write("root/d/a", "1");
    bucket.write("root/d/b", "2");
    try (UnderFileSystem store = server.open("root", Map.of())) {
      store.createFile("f", UfsAttributes.NONE, soon());
      store.deleteRecursive("d", soon());
      assertThat(bucket.contents("root/").keySet()).containsExactly("root/f");
      refuse(Request::changes, Answer.error(400, "InvalidArgument"));
      assertThatThrownBy(() -> store.createFile("g", UfsAttributes.NONE, soon()))
          .isInstanceOfSatisfying(
              UfsException.class, e -> assertThat(e.kind()).isEqualTo(Kind.REFUSED));
    }
  }

  @Test
  void whoeverAsksPaysIfTheMountSaysSo() {
    refuse(
        request -> !"requester".equals(request.headers().get("x-amz-request-payer")),
        Answer.error(403, "AccessDenied"));
    try (UnderFileSystem store = server.open("root", Map.of());
        UnderFileSystem payer = server.open("root", Map.of("s3.requester.pays", "true"))) {
      assertThat(store.status("f", soon())).isInstanceOf(StoreLookup.Unknown.class);
      assertThat(payer.status("f", soon())).isEqualTo(StoreLookup.ABSENT);
    }
  }

  @ParameterizedTest
  @CsvSource({"a-1-s3alias, true", "a-1-ext-s3alias, false", "a--ol-s3, false", "a--op-s3, false"})
  void onlyAnAliasOfABucketIsTrusted(String alias, boolean trusted) {
    S3Options options = S3Options.of(UfsSettings.of(Map.of()), "s3", alias);
    assertThat(options.conditionsHold()).isEqualTo(trusted);
    assertThat(options.rangeTrust() == KeyOrder.Trust.FULL).isEqualTo(trusted);
    assertThat(options.hasAwsEndpoint()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "aws_access_key_id = hush",
        "AWS_SECRET_ACCESS_KEY=hush",
        "[default]\nhush",
        "hu sh",
        "export AWS_SESSION_TOKEN=hush"
      })
  void whatIsNoBareKeyIsRefused(String text) {
    for (String option : List.of("s3.access.key.id", "s3.secret.key", "s3.session.token")) {
      Map<String, String> options = new HashMap<>(Map.of("s3.session.token", "t"));
      options.put(option, text);
      assertThatThrownBy(() -> server.open("root", options))
          .isInstanceOf(MetadataException.class)
          .hasMessageContaining("option " + option)
          .hasMessageNotContaining("hush");
    }
  }

  @Test
  void aProfileIsReadAgainWhenItsFileHasChanged() throws Exception {
    Path file = directory.resolve("credentials");
    List<String> signed = Collections.synchronizedList(new ArrayList<>());
    server.between((request, store) -> {
      String key =
          request.headers().get("authorization").replaceAll(".*Credential=(\\w+)/.*", "$1");
      signed.add(key);
      return key.equals("OLD") ? Answer.error(403, "InvalidAccessKeyId") : store.get();
    });
    Files.writeString(file, profile("OLD"));
    System.setProperty("aws.sharedCredentialsFile", file.toString());
    Map<String, String> options =
        Map.of("s3.endpoint", server.endpoint().toString(), "s3.profile", "p");
    try (UnderFileSystem store = S3Server.open("root", options)) {
      assertThat(store.status("f", soon())).isInstanceOf(StoreLookup.Unknown.class);
      // A file that was prepared earlier and moved into place has an older modification time.
      Path prepared = Files.writeString(directory.resolve("prepared"), profile("NEWER"));
      Files.setLastModifiedTime(prepared, FileTime.fromMillis(0));
      Files.move(prepared, file, StandardCopyOption.ATOMIC_MOVE);
      StoreDeadline patience = soon();
      while (store.status("f", soon()) != StoreLookup.ABSENT) {
        patience.check();
      }
      assertThat(signed).startsWith("OLD").endsWith("NEWER");
    } finally {
      System.clearProperty("aws.sharedCredentialsFile");
    }
  }

  @Test
  void aProfileNamesItsOwnEndpointAndAnErrorNamesItsFile(@TempDir Path directory)
      throws IOException {
    String text =
        "[default]\nendpoint_url = http://127.0.0.1:1\n[profile p]\nAWS_ACCESS_KEY_ID = OWN\n"
            + "aws_secret_access_key = secret\nendpoint_url = "
            + server.endpoint();
    Path file = Files.writeString(directory.resolve("config"), text);
    System.setProperty("aws.configFile", file.toString());
    try (UnderFileSystem store = S3Server.open("root", Map.of("s3.profile", "p"));
        UnderFileSystem other =
            S3Server.open(
                "root", Map.of("s3.profile", "q", "s3.endpoint", server.endpoint().toString()))) {
      assertThat(store.status("f", soon())).isEqualTo(StoreLookup.ABSENT);
      assertThat(((StoreLookup.Unknown) other.status("f", soon())).cause())
          .hasMessageContaining(file.toString());
      Files.writeString(file, "[profile p]\n  region = eu-west-1");
      assertThatThrownBy(() -> S3Server.open("root", S3Server.options(server.endpoint())))
          .hasMessageContainingAll(file.toString(), "line 2", "indent");
    } finally {
      System.clearProperty("aws.configFile");
    }
  }

  /** Opening a store sends nothing. */
  @Test
  void aMissingProfileDoesNotStandForAws() throws IOException {
    Path file = Files.writeString(directory.resolve("config"), "[profile west]");
    Map<String, String> keys = new HashMap<>(S3Server.options(server.endpoint()));
    keys.remove("s3.endpoint");
    System.setProperty("aws.configFile", file.toString());
    System.setProperty("aws.profile", "wset");
    try {
      for (Map<String, String> options : List.of(keys, Map.of("s3.profile", "wset"))) {
        assertThatThrownBy(() -> S3Server.open("root", options))
            .hasMessageContainingAll("'wset'", file.toString());
      }
      S3Server.open("root", S3Server.options(server.endpoint())).close();
    } finally {
      System.clearProperty("aws.configFile");
      System.clearProperty("aws.profile");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {"\"my site\"|my site", "'a+b é'|a+b é", "a(1)|a(1)", "a@b.c/d|a@b.c/d"})
  void aProfileCanHaveAnyName(String header, String name) throws IOException {
    String text =
        "[profile %s]\naws_access_key_id = a\naws_secret_access_key = b\nendpoint_url = %s"
            .formatted(header, server.endpoint());
    System.setProperty(
        "aws.configFile", Files.writeString(directory.resolve("config"), text).toString());
    try (UnderFileSystem store = S3Server.open("root", Map.of("s3.profile", name))) {
      assertThat(store.rootIdentity(soon())).startsWith("s3:127.0.0.1:");
      assertThat(store.status("f", soon())).isEqualTo(StoreLookup.ABSENT);
    } finally {
      System.clearProperty("aws.configFile");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "tx000000000000000000001-0065a4f1c2-1041-default, true",
    "tx0123456789abcdef01234-0065a4f1c2, false"
  })
  void onlyOnCephTheEtagIdentifiesContents(String requestId, boolean isCeph) {
    server.between((request, store) -> {
      Answer answer = store.get();
      Map<String, String> headers = new HashMap<>(answer.headers());
      headers.put("x-amz-request-id", requestId);
      return new Answer(answer.status(), headers, answer.body());
    });
    server.bucket.write("root/empty", "");
    server.bucket.write("root/f", "x");
    try (UnderFileSystem store = S3Server.open("root", S3Server.options(server.endpoint()));
        UfsListing listing = store.list("", null, soon())) {
      List<UfsStatus> listed = listing.next(soon()).entries();
      assertThat(listed).map(file -> !file.contentId().isEmpty()).containsExactly(false, isCeph);
      assertThat(((StoreLookup.Present) store.fileStatus("f", soon())).status().contentId())
          .isEqualTo(listed.get(1).contentId());
    }
  }

  private static String profile(String key) {
    return "[p]\naws_access_key_id = " + key + "\naws_secret_access_key = secret\n";
  }

  @Test
  void anUnderscoreInTheHostIsNamed() {
    assertThatThrownBy(() -> S3Options.endpoint(S3Options.ENDPOINT, "http://stack_minio:9000"))
        .hasMessageContaining("underscore");
  }

  @ParameterizedTest
  @CsvFileSource(resources = "/s3-hosts.csv")
  void onlyTheHostsOfS3AreTrusted(String host, boolean isS3) {
    S3Options options =
        S3Options.of(
            UfsSettings.of(Map.of("s3.endpoint", "https://" + host + ":443")), "s3", "bucket");

    assertThat(options.aws()).isEqualTo(isS3);
    assertThat(BucketIdentity.endpoint(options))
        .isEqualTo(isS3 && !host.endsWith(".eu") ? "aws" : host + ":443");
  }

  /** Opening a store sends nothing, so these names are only parsed. */
  @ParameterizedTest
  @CsvSource({
    "minio.elb.us-east-1.amazonaws.com, true",
    "s3.us-east-1.amazonaws.com, false",
    "minio.example, false"
  })
  void onlyAMountThatWasMistakenForAwsGetsANewIdentity(String host, boolean mistaken) {
    String own = "s3:" + host + ":bucket/root/";
    try (UnderFileSystem store =
        S3Server.open("root", S3Server.options(URI.create("https://" + host)))) {
      assertThat(store.correctedIdentity("s3:aws:bucket/root/"))
          .isEqualTo(mistaken ? Optional.of(own) : Optional.empty());
      assertThat(store.isSameRoot("s3:aws:bucket/root/", own)).isEqualTo(mistaken);
      assertThat(store.correctedIdentity("s3:aws:bucket/other/")).isEmpty();
      assertThat(store.correctedIdentity(own)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"auto", "on"})
  void anObjectInARemoteTierIsRenamedToTheDefaultClass(String conditions) {
    Map<String, String> tier = Map.of(StoredAttributes.STORAGE_CLASS, "WARM");
    bucket.write("root/d/f", new byte[1], tier);
    bucket.write("root/d/empty", new byte[0], tier);
    bucket.write("root/d/g", new byte[1], tier);
    bucket.write(
        "root/d/reduced",
        new byte[1],
        Map.of(StoredAttributes.STORAGE_CLASS, "REDUCED_REDUNDANCY"));
    refuse(
        request -> "WARM".equals(request.header(StoredAttributes.STORAGE_CLASS)),
        Answer.error(400, "InvalidStorageClass"));

    try (UnderFileSystem store = server.open("root", Map.of("s3.conditions", conditions))) {
      store.rename("d/f", "f", null, soon());
      store.rename("d/empty", "empty", null, soon());
      store.rename("d", "e", null, soon());
    }

    assertThat(bucket.contents(""))
        .containsOnlyKeys("root/f", "root/empty", "root/e/g", "root/e/reduced");
    assertThat(bucket.object("root/e/reduced").orElseThrow().attributes().storageClass())
        .isEqualTo("REDUCED_REDUNDANCY");
  }
}
