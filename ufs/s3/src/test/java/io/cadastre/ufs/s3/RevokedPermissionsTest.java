package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.cadastre.core.testing.Needs;
import io.cadastre.core.testing.Tool;
import io.cadastre.ufs.s3.check.IamPolicy;
import io.cadastre.ufs.s3.check.S3Checks;
import io.cadastre.ufs.s3.check.S3Permission;
import io.cadastre.ufs.spi.CheckRun;
import io.cadastre.ufs.spi.Finding;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsFlatListing;
import io.cadastre.ufs.spi.UfsLocation;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/**
 * The printed policy is enough for a mount, and a check names each permission that is taken from
 * it. MinIO enforces the actions that it knows, and {@link IamEnforcer} all of them.
 */
class RevokedPermissionsTest {
  private static final List<String> LOCKING =
      List.of("s3:PutObjectRetention", "s3:PutObjectLegalHold");
  private static final int LARGE_BYTES = 11 << 20;

  /** Expects `t/small` and `t/large`, both with a tag, and parts of 5 MB. */
  private static void useEverything(UnderFileSystem store) {
    StoreDeadline deadline = StoreDeadline.after(Duration.ofMinutes(2));
    assertThat(store.list("", null, deadline).isEmpty(deadline)).isFalse();
    try (UfsFlatListing range = store.listFlat("", "t/large", null, deadline)) {
      while (!range.next(deadline).last()) {
        // Each of its requests must be allowed.
      }
    }
    store.splitPoints("", 4, deadline);
    store.createDirectory("d", UfsAttributes.NONE, deadline);
    store.createFile("d/empty", UfsAttributes.NONE, deadline);
    store.rename("t/small", "d/small", null, deadline);
    assertThat(store.rename("t/large", "d/large", null, deadline).size()).isEqualTo(LARGE_BYTES);
    store.replace("d/small", "d/empty", null, null, deadline);
    store.rename("d", "e", null, deadline);
    store.delete("t", null, deadline);
    store.deleteRecursive("e", deadline);
    assertThat(store.list("", null, deadline).isEmpty(deadline)).isTrue();
  }

  /** A failed cleanup is the consequence of a missing s3:DeleteObject. */
  private static void assertNames(Checked checked, S3Permission revoked) {
    assertThat(checked.failed())
        .as("%s", checked)
        .isEqualTo(
            revoked == S3Permission.DELETE
                ? List.of(revoked.action, "cleanup")
                : List.of(revoked.action));
    assertThat(checked.get(revoked.action).remedy()).startsWith("Grant " + revoked.action);
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @Needs(Tool.MINIO)
  class OnMinio {
    private RealS3Server server;

    @BeforeAll
    void start(@TempDir Path directory) {
      server = RealS3.MINIO.start(directory);
    }

    @AfterAll
    void stop() {
      if (server != null) {
        server.close();
      }
    }

    /** The options of a session that has only this policy. */
    private Map<String, String> limitedTo(Object policy) {
      try (StsClient sts =
          StsClient.builder()
              .endpointOverride(server.endpoint())
              .region(Region.US_EAST_1)
              .httpClientBuilder(Apache5HttpClient.builder())
              .credentialsProvider(
                  StaticCredentialsProvider.create(
                      AwsBasicCredentials.create(S3Server.KEY_ID, S3Server.SECRET)))
              .build()) {
        Credentials session =
            sts.assumeRole(role ->
                    role.roleArn("arn:aws:iam::0:role/any")
                        .roleSessionName("test")
                        .policy(policy.toString()))
                .credentials();
        Map<String, String> options = server.options();
        options.put("s3.access.key.id", session.accessKeyId());
        options.put("s3.secret.key", session.secretAccessKey());
        options.put("s3.session.token", session.sessionToken());
        return options;
      }
    }

    private void put(String bucket, String key, int bytes) {
      server
          .client()
          .putObject(
              put -> put.bucket(bucket).key(key).tagging("a=b"),
              RequestBody.fromBytes(new byte[bytes]));
    }

    private List<String> keys(String bucket) {
      return server.client().listObjectsV2(list -> list.bucket(bucket)).contents().stream()
          .map(S3Object::key)
          .toList();
    }

    @ParameterizedTest
    @EnumSource(
        names = {
          "LIST",
          "GET",
          "PUT",
          "DELETE",
          "ABORT",
          "GET_TAGS",
          "PUT_TAGS",
          "GET_RETENTION",
          "GET_HOLD",
          "GET_LOCK",
          "PUT_RETENTION",
          "PUT_HOLD"
        })
    void aCheckNamesTheMissingPermission(S3Permission revoked) {
      String bucket = "locked-" + revoked.ordinal();
      server
          .client()
          .createBucket(create -> create.bucket(bucket).objectLockEnabledForBucket(true));
      put(bucket, "lake/f", 1);
      String uri = "s3://" + bucket + "/lake";
      JsonObject policy =
          IamEnforcer.edited(Checked.policy(uri, server.options(), true), LOCKING, revoked.action);
      CheckRun run = Checked.run(true);
      Checked checked = Checked.of(uri, limitedTo(policy), run);
      assertNames(checked, revoked);
      if (revoked == S3Permission.DELETE) {
        assertThat(keys(bucket)).containsExactly("lake/" + run.scratch() + "/first", "lake/f");
        assertThat(checked.get("cleanup").detail()).contains(uri + "/" + run.scratch() + "/first");
      } else {
        assertThat(keys(bucket)).containsExactly("lake/f");
      }
      assertThat(server.client().listMultipartUploads(list -> list.bucket(bucket)).uploads())
          .isEmpty();
    }

    @Test
    void thePrintedPolicyIsEnoughAndCoversOnlyThePrefix() {
      String bucket = server.newBucket();
      put(bucket, "lake/t/small", 1);
      put(bucket, "lake/t/large", LARGE_BYTES);
      put(bucket, "lake2/other", 1);
      String uri = "s3://" + bucket + "/lake";
      Map<String, String> options = limitedTo(Checked.policy(uri, server.options(), true));
      Checked checked = Checked.of(uri, options, Checked.run(true));
      assertThat(checked.failed()).as("%s", checked).isEmpty();
      assertThat(Checked.of(uri + "2", options, Checked.run(false)).failed())
          .containsExactly("s3:ListBucket");
      options.put("s3.single.copy.max", "5MB");
      try (UnderFileSystem store =
          new S3UnderFileSystemFactory().create(UfsLocation.parse(uri), UfsSettings.of(options))) {
        useEverything(store);
      }
      assertThat(keys(bucket)).containsExactly("lake2/other");
    }

    @Test
    void thePolicyOfAReadOnlyMountAllowsNoWrite() {
      String bucket = server.newBucket();
      put(bucket, "f", 1);
      String uri = "s3://" + bucket;
      Checked checked =
          Checked.of(
              uri, limitedTo(Checked.policy(uri, server.options(), false)), Checked.run(false));
      assertThat(checked.with(Finding.Status.OK)).contains("listing", "s3:GetObject");
      assertThat(checked.failed()).containsExactly("s3:GetObjectTagging");
    }

    @Test
    void versionsThatThePolicyDoesNotLetItRemoveAreNamed() {
      String bucket = server.newBucket();
      server
          .client()
          .putBucketVersioning(put ->
              put.bucket(bucket).versioningConfiguration(versions -> versions.status("Enabled")));
      String uri = "s3://" + bucket + "/lake";
      Checked privileged = Checked.of(uri, server.options(), Checked.run(true));
      assertThat(privileged.get("cleanup").status())
          .as("%s", privileged)
          .isEqualTo(Finding.Status.OK);
      var left = server.client().listObjectVersions(list -> list.bucket(bucket));
      assertThat(left.versions()).isEmpty();
      assertThat(left.deleteMarkers()).isEmpty();

      CheckRun run = Checked.run(true);
      // In MinIO, s3:DeleteObject includes the versions unless they are denied.
      String denial =
          "{\"Effect\":\"Deny\",\"Action\":[\"s3:DeleteObjectVersion\"],\"Resource\":\"arn:aws:s3:::*\"},";
      String policy = Checked.policy(uri, server.options(), true).replaceFirst("\\[", "[" + denial);
      Finding cleanup = Checked.of(uri, limitedTo(policy), run).get("cleanup");
      assertThat(cleanup.status()).isEqualTo(Finding.Status.WARNING);
      assertThat(cleanup.detail()).contains("versions", uri + "/" + run.scratch());
      assertThat(keys(bucket)).isEmpty();
    }

    @Test
    void nothingIsWrittenUnderADefaultRetention() {
      server
          .client()
          .createBucket(create -> create.bucket("retained").objectLockEnabledForBucket(true));
      server
          .client()
          .putObjectLockConfiguration(put ->
              put.bucket("retained")
                  .objectLockConfiguration(lock ->
                      lock.objectLockEnabled("Enabled")
                          .rule(rule ->
                              rule.defaultRetention(
                                  retention -> retention.mode("COMPLIANCE").days(1)))));
      Checked checked = Checked.of("s3://retained", server.options(), Checked.run(true));
      assertThat(checked.get("s3:PutObject").detail()).contains("default retention");
      assertThat(server.client().listObjectVersions(list -> list.bucket("retained")).versions())
          .isEmpty();
    }
  }

  @Nested
  class OnAServerLikeAws {
    private static final String URI = "s3://" + S3Server.BUCKET + "/lake";

    private final MemoryS3 server = new MemoryS3(new MemoryBucket());

    @AfterEach
    void stop() {
      server.close();
    }

    private Map<String, String> options() {
      Map<String, String> options = server.options();
      options.put("s3.region", "eu-west-1");
      options.put("s3.acl", "bucket-owner-full-control");
      options.put("s3.encryption.key", IamEnforcer.KEY);
      options.put("s3.single.copy.max", "5MB");
      options.put("s3.events.queue", server.endpoint() + IamEnforcer.QUEUE_PATH);
      return options;
    }

    /** Its options say AWS, and its client goes to the test's server. */
    private S3Bucket bucket() {
      Map<String, String> aws = new HashMap<>(options());
      aws.remove("s3.endpoint");
      RequestMeter meter = new RequestMeter();
      S3Clients.Connected local =
          S3Clients.connect(S3Options.of(UfsSettings.of(options()), "s3", "bucket"), meter);
      return new S3Bucket(
          UfsLocation.parse(URI),
          new S3Clients.Connected(
              local.client(), local.watch(), S3Options.of(UfsSettings.of(aws), "s3", "bucket")),
          meter);
    }

    private Checked check(List<String> added, String revoked, boolean namesAction) {
      S3Bucket bucket = bucket();
      var queue = QueueOptions.of(UfsSettings.of(options()));
      String printed = new IamPolicy(bucket, queue).text(true);
      server.between(
          new IamEnforcer(server.bucket, IamEnforcer.edited(printed, added, revoked), namesAction));
      CheckRun run = Checked.run(true);
      try (UnderFileSystem store = new S3UnderFileSystem(bucket, 1_000)) {
        new S3Checks(bucket, store, queue, run).run();
      }
      return new Checked(run.findings());
    }

    @ParameterizedTest
    @EnumSource
    void aCheckNamesTheMissingPermission(S3Permission revoked) {
      server.bucket.write("lake/f", "x");
      assertNames(check(LOCKING, revoked.action, true), revoked);
      assertThat(server.bucket.contents("")).hasSize(revoked == S3Permission.DELETE ? 2 : 1);
      assertThat(server.bucket.openUploads()).isEmpty();
    }

    @Test
    void aDenialWithoutAnActionNamesEachPermissionOfTheRequest() {
      assertThat(check(LOCKING, "s3:PutObjectAcl", false).get("s3:PutObject").remedy())
          .startsWith("Grant s3:PutObject and s3:PutObjectAcl and kms:GenerateDataKey.");
    }

    @Test
    void everyCheckRunsAndPassesWithAllPermissions() {
      server.bucket.write("lake/f", "x");
      Checked checked = check(LOCKING, "", true);
      assertThat(checked.with(Finding.Status.OK))
          .as("%s", checked)
          .hasSameSizeAs(checked.findings().keySet());
    }

    @Test
    void thePrintedPolicyIsEnough() {
      Map<String, String> headers =
          Map.of(
              "x-amz-tagging",
              "a=b",
              StoredAttributes.ENCRYPTION,
              "aws:kms",
              StoredAttributes.KMS_KEY,
              IamEnforcer.KEY);
      server.bucket.write("lake/t/small", new byte[1], headers);
      server.bucket.writeLarge("lake/t/large", "large", LARGE_BYTES, headers);
      assertThat(check(List.of(), "", true).failed()).isEqualTo(LOCKING);
      try (UnderFileSystem store = new S3UnderFileSystem(bucket(), 1_000)) {
        useEverything(store);
      }
    }
  }
}
