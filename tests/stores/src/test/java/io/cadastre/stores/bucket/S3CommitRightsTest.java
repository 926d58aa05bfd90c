package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.BucketKeys;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.KeyLease;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.journal.apply.AppliedView;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Bob's calls can do to the files of a writable directory in a bucket. */
class S3CommitRightsTest extends AbstractMountedBucketTest {
  private static final String FILE = "/m/s/f";
  private static final List<String> BATCH = List.of(FILE);

  private MetadataClient bob;

  private void share(int directoryMode, int fileMode) {
    start("s/f", "s/other");
    client.setAttributes("/m/s", AttributeChanges.NONE.mode(directoryMode));
    client.setAttributes(FILE, AttributeChanges.NONE.owner("alice").mode(fileMode));
    bob = client.withCaller(new CallerIdentity("bob", List.of()));
  }

  private String access(String path) {
    FileStatus status = client.getStatus(path).value();
    return status.getOwner() + " " + Integer.toOctalString(status.getMode());
  }

  private void commitWithMode() throws Exception {
    overwriteAsBob("complete", "\"mode\":\"0666\"");
  }

  private void overwriteAsBob(String route, String members) throws Exception {
    String body = "{\"path\":\"" + FILE + "\",\"overwrite\":true," + members + "}";
    HttpRequest request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/v1/" + route))
            .headers("Cadastre-User", "bob", "Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    assertThat(
            HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .statusCode())
        .isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource({
    "0644, false, false, alice 644",
    "0644, false, true,  alice 644",
    "0644, true,  false, alice 644",
    "0644, true,  true,  bob 666",
    "0600, true,  true,  alice 600",
  })
  void aCommitTakesOverOnlyANewObjectUnderItsLeaseThatReplacesAReadableFile(
      String mode, boolean leased, boolean written, String expected) throws Exception {
    master.withHttp();
    share(0777, Integer.parseInt(mode, 8));
    if (leased) {
      bob.beginUploads(BATCH);
    }
    if (written) {
      write("s/f", "other bytes");
    }

    commitWithMode();

    assertThat(access(FILE)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"f, true", "new, true", "f, false"})
  void theObjectOfADeadWriterStaysPrivateAfterItsLease(String name, boolean written) {
    ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
    master.withClusterTime(time).with("cadastre.master.file.incomplete.scan.interval", "1s");
    share(0777, 0644);
    bob.createFile("/m/s/" + name, FileOptions.DEFAULT.withOverwrite(true).withMode(0600));
    if (written) {
      write("s/" + name, "private");
    }

    time.advance(Duration.ofHours(25));
    await()
        .until(() -> {
          try (AppliedView view = master.view()) {
            return view.leaseCount() == 0;
          }
        });

    assertThat(access("/m/s/" + name)).isEqualTo(written ? "bob 600" : "alice 644");
  }

  @Test
  void theUmaskOfAWriterDoesNotCloseTheFileThatItReplaces() throws Exception {
    master.withHttp();
    share(0777, 0644);
    overwriteAsBob("create", "\"mode\":\"0600\",\"unmaskedMode\":\"0666\"");
    write("s/f", "other bytes");

    assertThat(access(FILE)).isEqualTo("alice 644");
  }

  @Test
  void aUserCannotEndTheLeaseOfAnotherUser() {
    share(0777, 0644);
    client.withCaller(new CallerIdentity("alice", List.of())).beginUploads(BATCH);

    assertThat(bob.abortUpload(FILE).value().getChanged()).isFalse();
    bob.commitUploads(BATCH);
    client.count("/m");

    write("s/f", "by alice");
    assertThat(client.getStatus(FILE).value().getSize()).isEqualTo("by alice".length());
    assertThat(client.abortUpload(FILE).value().getChanged()).isTrue();
  }

  @Test
  void aUserCannotClaimAnUnloadedObjectInAStickyDirectory() {
    share(01777, 0644);
    write("s/unloaded", "by alice");

    assertThat(failure(() -> bob.commitUploads(List.of("/m/s/unloaded"))))
        .hasMessageContaining("has not begun an upload");
  }

  @Test
  void theNewestOfTwoWritersOwnsTheFileThatASyncFinds() {
    share(0777, 0644);
    bob.beginUploads(List.of("/m/s/new"));
    client.withCaller(new CallerIdentity("alice", List.of())).beginUploads(List.of("/m/s/new"));
    write("s/new", "by alice");

    assertThat(access("/m/s/new")).isEqualTo("alice 644");
  }

  @Test
  void aStickyDirectoryProtectsAnOpenUploadUntilItIsAborted() {
    share(01777, 0644);
    List<String> batch = List.of("/m/s/new");
    client.withCaller(new CallerIdentity("alice", List.of())).beginUploads(batch);

    assertThat(failure(() -> bob.beginUploads(batch))).hasMessageContaining("alice is uploading");
    client.abortUpload("/m/s/new");
    bob.beginUploads(batch);
  }

  @Test
  void aLeaseClaimsNothingThatARenameBringsToItsPath() {
    share(0777, 0644);
    client.createDirectory("/m/s/p");
    write("s/p/unloaded", "by alice");
    bob.beginUploads(List.of("/m/s/q/unloaded"));
    bob.delete("/m/s/q", DeleteOptions.DEFAULT);

    bob.rename("/m/s/p", "/m/s/q", false);

    assertThat(access("/m/s/q/unloaded")).doesNotStartWith("bob");
  }

  @Test
  void aUserCannotMakeASyncLoadAPrivateFileAgain() {
    share(0777, 0600);
    client.setAttributes("/m", AttributeChanges.NONE.mode(0777));
    DeleteOptions forget = DeleteOptions.DEFAULT.withCadastreOnly(true).withRecursive(true);

    for (String path : List.of(FILE, "/m/s")) {
      assertThat(failure(() -> bob.delete(path, forget)))
          .hasMessageContaining("may not read " + FILE);
    }
    bob.delete("/m/s/other", forget);
  }

  @Test
  void aUserCannotHideAPrivateFileBehindADirectory() {
    share(0777, 0600);
    BucketKeys keys = bob.keys(client.listMounts().value().getMounts(0));

    for (String key : List.of("s/f/x", "s/f/")) {
      assertThat(keys.beginWrite(List.of(key)))
          .failsWithin(Duration.ofMinutes(1))
          .withThrowableThat()
          .withMessageContaining("may not read " + FILE);
    }
    KeyLease lease = keys.beginWrite(List.of("s/g/x")).join();
    assertThat(failure(() -> bob.rename(FILE, "/m/s/g", false)).code())
        .isEqualTo(ErrorCode.FILE_STATE);
    lease.end().join();
    bob.rename(FILE, "/m/s/g", false);
  }
}
