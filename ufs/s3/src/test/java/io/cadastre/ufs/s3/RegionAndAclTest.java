package io.cadastre.ufs.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.ufs.s3.MemoryBucket.Answer;
import io.cadastre.ufs.spi.StoreDeadline;
import io.cadastre.ufs.spi.StoreEvents;
import io.cadastre.ufs.spi.UfsAttributes;
import io.cadastre.ufs.spi.UfsFiles;
import io.cadastre.ufs.spi.UfsSettings;
import io.cadastre.ufs.spi.UnderFileSystem;
import io.cadastre.ufs.spi.UnderFileSystems;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The SDK reads each environment variable from a system property first, so the tests set those. */
@Isolated
class RegionAndAclTest {
  private static final String OWNER = "bucket-owner-full-control";

  private final Properties before = (Properties) System.getProperties().clone();
  private final MemoryS3 server = new MemoryS3(new MemoryBucket());
  private final Map<String, String> options = S3Server.options(server.endpoint());
  private final List<String> regions = new CopyOnWriteArrayList<>();
  private Path profiles;

  @BeforeEach
  void start(@TempDir Path directory) {
    profiles = directory.resolve("config");
    System.setProperty("aws.configFile", profiles.toString());
    System.setProperty("aws.region", "");
    options.remove("s3.region");
  }

  @AfterEach
  void stop() {
    System.setProperties(before);
    server.close();
  }

  private static StoreDeadline soon() {
    return StoreDeadline.afterMillis(60_000);
  }

  private void requireRegion(String required) {
    server.between((request, store) -> {
      String region = request.header("authorization").split("/", -1)[2];
      regions.add(region);
      return region.equals(required)
          ? store.get()
          : Answer.error(400, "AuthorizationHeaderMalformed");
    });
  }

  private void backUp(String name) {
    try (UfsFiles files = new UnderFileSystems().openFiles("s3://lake/", UfsSettings.of(options))) {
      assertThat(files.create(name, new byte[1], soon())).isTrue();
    }
  }

  private void makeDirectory(String name) {
    try (UnderFileSystem store = S3Server.open("root", options)) {
      store.createDirectory(name, UfsAttributes.NONE, soon());
    }
  }

  @Test
  void theRegionComesFromTheOptionTheEnvironmentOrTheProfile() throws IOException {
    Files.writeString(profiles, "[default]\nregion = ap-south-1\n");
    requireRegion("ap-south-1");
    makeDirectory("a");
    System.setProperty("aws.region", "eu-central-1");
    requireRegion("eu-central-1");
    makeDirectory("b");
    backUp("c");
    options.put("s3.region", "eu-west-2");
    requireRegion("eu-west-2");
    makeDirectory("d");

    assertThat(regions).doesNotContain("us-east-1");
  }

  @Test
  void aNamedProfileBringsItsRegion() throws IOException {
    Files.writeString(
        profiles,
        "[profile p]\nregion = ap-south-1\naws_access_key_id = a\naws_secret_access_key = b\n");
    options.keySet().removeAll(List.of("s3.access.key.id", "s3.secret.key"));
    options.put("s3.profile", "p");
    requireRegion("ap-south-1");

    makeDirectory("a");

    assertThat(regions).containsOnly("ap-south-1");
  }

  @Test
  void aStoreThatRefusesTheRegionOfTheHostGetsTheDefault() {
    System.setProperty("aws.region", "eu-central-1");
    requireRegion("us-east-1");

    makeDirectory("a");
    assertThat(regions).containsOnlyOnce("eu-central-1");
    backUp("b");
  }

  @Test
  void aQueueOutsideAwsHasTheRegionOfTheHost() throws IOException {
    System.setProperty("aws.region", "eu-central-1");
    try (ScriptedAws aws = new ScriptedAws()) {
      aws.answer("GetQueueAttributes", 200, "{}");
      options.put(QueueOptions.QUEUE, aws.url() + "/0/queue");
      try (StoreEvents events =
          new UnderFileSystems().openEvents("s3://lake/", UfsSettings.of(options)).orElseThrow()) {
        events.check(soon());
      }
      assertThat(aws.requests("GetQueueAttributes").get(0).authorization())
          .contains("/eu-central-1/sqs/");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {OWNER, "BucketOwnerFullControl", " BUCKET_OWNER_FULL_CONTROL "})
  void everyNewObjectGetsTheAcl(String typed) {
    server.bucket.write("root/d/small", "a");
    server.bucket.writeLarge("root/large", "b", 6L << 30, Map.of());
    options.put("s3.acl", typed);

    makeDirectory("new");
    backUp("backup");
    try (UnderFileSystem store = S3Server.open("root", options)) {
      store.rename("d", "e", null, soon());
      store.rename("large", "moved", null, soon());
    }

    assertThat(server.bucket.objects(""))
        .containsKeys("backup", "root/new/", "root/e/small", "root/moved")
        .allSatisfy((key, object) ->
            assertThat(object.attributes().headers()).containsEntry(StoredAttributes.ACL, OWNER));
  }

  @Test
  void aRefusedWriteNamesTheRemedies() {
    server.between(
        (request, store) -> request.changes() ? Answer.error(403, "AccessDenied") : store.get());
    assertThatThrownBy(() -> makeDirectory("a"))
        .hasMessageContainingAll("s3:PutObject", "s3.encryption", "s3.acl=" + OWNER);
    options.put("s3.acl", "public-read");
    assertThatThrownBy(() -> makeDirectory("a")).hasMessageContaining("s3:PutObjectAcl");
    server.between((request, store) ->
        request.changes() ? Answer.error(400, "AccessControlListNotSupported") : store.get());
    assertThatThrownBy(() -> makeDirectory("a")).hasMessageContaining("remove the option s3.acl");
    options.put("s3.acl", "owner");
    assertThatThrownBy(() -> makeDirectory("a"))
        .hasMessageContaining("'owner': expected one of " + OWNER);
  }
}
