package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cadastre.ufs.s3.ScriptedAws.Request;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsListing;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The two ways in which a pod on EKS gets a role. The SDK reads each of its environment variables
 * from a system property first, so the tests set those.
 */
@Isolated
class RoleCredentialsTest {
  private static final String ASSUME = "AssumeRoleWithWebIdentity";
  private static final String ROLE = "arn:aws:iam::123456789012:role/cadastre";

  private final Properties before = (Properties) System.getProperties().clone();
  private final UnderFileSystems stores = new UnderFileSystems();
  private ScriptedAws aws;
  private UfsSettings settings;
  private Path token;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    assumeTrue(System.getenv("AWS_ACCESS_KEY_ID") == null, "a key takes precedence over a role");
    aws = new ScriptedAws();
    aws.answer(
        "/lake", 200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
    aws.answer("/lake/file", 200, "x");
    aws.answer("GetQueueAttributes", 200, "{}");
    settings =
        UfsSettings.of(
            Map.of(S3Options.ENDPOINT, aws.url(), QueueOptions.QUEUE, aws.url() + "/0/queue"));
    token = Files.writeString(directory.resolve("token"), "first-token");
    System.setProperty("aws.disableEc2Metadata", "true");
    System.setProperty("aws.region", "eu-west-1");
    System.setProperty("aws.endpointUrlSts", aws.url());
    System.setProperty("aws.configFile", directory.resolve("none").toString());
    System.setProperty("aws.sharedCredentialsFile", directory.resolve("none").toString());
  }

  @AfterEach
  void stop() {
    System.setProperties(before);
    if (aws != null) {
      aws.close();
    }
  }

  private void useWebIdentity(String keyId, Duration life) {
    System.setProperty("aws.webIdentityTokenFile", token.toString());
    System.setProperty("aws.roleArn", ROLE);
    aws.answer(
        ASSUME,
        200,
        """
        <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>%s</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
        <SessionToken>session</SessionToken><Expiration>%s</Expiration>
        </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
        """
            .formatted(keyId, Instant.now().plus(life)));
  }

  private void usePodIdentity() {
    System.setProperty("aws.containerCredentialsFullUri", aws.url() + "/v1/credentials");
    System.setProperty("aws.containerAuthorizationTokenFile", token.toString());
    aws.answer(
        "/v1/credentials",
        200,
        """
        {"AccessKeyId":"POD","SecretAccessKey":"secret","Token":"session","Expiration":"%s"}
        """
            .formatted(Instant.now().plus(Duration.ofHours(1))));
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private static void list(UnderFileSystem store) {
    try (UfsListing listing = store.list("", null, soon())) {
      assertThat(listing.next(soon()).entries()).isEmpty();
    }
  }

  private void assertMountRepositoryAndQueueSignWith(String keyId) {
    try (UnderFileSystem store = stores.open("s3://lake/", settings);
        UfsFiles files = stores.openFiles("s3://lake/", settings);
        StoreEvents events = stores.openEvents("s3://lake/", settings).orElseThrow()) {
      list(store);
      assertThat(files.read("file", 1, soon())).containsExactly('x');
      events.check(soon());
    }
    for (String action : new String[] {"/lake", "/lake/file", "GetQueueAttributes"}) {
      assertThat(aws.requests(action))
          .isNotEmpty()
          .allMatch(request -> request.authorization().contains("Credential=" + keyId + "/"));
    }
  }

  @Test
  void aWebIdentitySignsForMountsRepositoriesAndQueues() {
    useWebIdentity("ROLE", Duration.ofHours(1));

    assertMountRepositoryAndQueueSignWith("ROLE");

    assertThat(aws.requests(ASSUME).get(0).body())
        .contains("RoleArn=" + ROLE, "WebIdentityToken=first-token");
  }

  @Test
  void aPodIdentitySignsForMountsRepositoriesAndQueues() {
    usePodIdentity();

    assertMountRepositoryAndQueueSignWith("POD");

    assertThat(aws.requests("/v1/credentials"))
        .extracting(Request::authorization)
        .containsOnly("first-token");
  }

  @Test
  void expiringCredentialsAreRenewedWithTheRotatedToken() throws IOException {
    // The SDK renews credentials in their last minute.
    useWebIdentity("OLD", Duration.ofSeconds(50));
    try (UnderFileSystem store = stores.open("s3://lake/", settings)) {
      list(store);
      Files.writeString(token, "second-token");
      useWebIdentity("NEW", Duration.ofHours(1));

      StoreDeadline deadline = soon();
      while (aws.requests("/lake").stream().noneMatch(r -> r.authorization().contains("=NEW/"))) {
        assertThat(deadline.expired()).isFalse();
        list(store);
      }
    }
    assertThat(aws.requests(ASSUME))
        .last()
        .extracting(Request::body)
        .asString()
        .contains("second-token");
  }

  @Test
  void aRoleIsNotAssumedAtTheEndpointOfAnotherProfile() throws IOException {
    useWebIdentity("ROLE", Duration.ofHours(1));
    String text = "[profile role]\nrole_arn = %s\nweb_identity_token_file = %s\nendpoint_url = %s";
    Path profiles =
        Files.writeString(token.resolveSibling("config"), text.formatted(ROLE, token, aws.url()));
    System.setProperty("aws.configFile", profiles.toString());
    UfsSettings byProfile = UfsSettings.of(Map.of(S3Options.PROFILE, "role"));

    assertThatThrownBy(() -> stores.open("s3://lake/", byProfile))
        .hasMessageContainingAll("'role'", profiles.toString(), "AWS_ENDPOINT_URL_STS");

    System.setProperty("aws.profile", "role");
    try (UnderFileSystem store = stores.open("s3://lake/", byProfile)) {
      list(store);
    }
  }

  @Test
  void aFailureOfStsIsNeitherAbsenceNorAReasonToTakeAnotherRole() throws IOException {
    usePodIdentity();
    useWebIdentity("ROLE", Duration.ofHours(1));
    aws.answer(
        ASSUME,
        404,
        "<ErrorResponse><Error><Message>no such role</Message></Error></ErrorResponse>");
    Path profiles =
        Files.writeString(
            token.resolveSibling("config"),
            "[profile role]\nrole_arn = %s\nweb_identity_token_file = %s\n".formatted(ROLE, token));
    System.setProperty("aws.configFile", profiles.toString());
    UfsSettings byProfile =
        UfsSettings.of(Map.of(S3Options.ENDPOINT, aws.url(), S3Options.PROFILE, "role"));

    for (UfsSettings way : new UfsSettings[] {settings, byProfile}) {
      try (UfsFiles files = stores.openFiles("s3://lake/", way)) {
        assertThatThrownBy(() -> files.read("file", 1, soon()))
            .isInstanceOfSatisfying(
                UfsException.class,
                e -> assertThat(e.kind()).isEqualTo(UfsException.Kind.UNAVAILABLE))
            .hasMessageContainingAll("Unable to load credentials", "no such role");
      }
    }
    assertThat(aws.requests("/v1/credentials")).isEmpty();
  }
}
