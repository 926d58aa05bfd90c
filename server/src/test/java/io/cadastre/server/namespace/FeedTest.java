package io.cadastre.server.namespace;

import static io.cadastre.server.namespace.TwoUsers.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FeedOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.Operation;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.Done;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.json.FeedJson;
import io.cadastre.server.testing.FeedMirror;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class FeedTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private TwoUsers users;
  private MetadataClient admin;
  private String start;

  @BeforeEach
  void start(@TempDir Path directory) {
    users = new TwoUsers(directory);
    admin = users.admin;
    admin.createDirectory("/p/f", DirectoryOptions.DEFAULT.withParents(true));
    admin.feeds().create("/p/f", FeedOptions.DEFAULT);
    start = now("/p/f");
  }

  @AfterEach
  void stop() {
    users.close();
  }

  private String now(String path) {
    return admin.feeds().watch(path, FeedStart.NOW).position();
  }

  private static Operation<Done> creation(String path) {
    return Operation.createFile(path, FileOptions.DEFAULT.withParents(true).withComplete(true));
  }

  private void create(String... paths) {
    Stream.of(paths).map(FeedTest::creation).forEach(admin::call);
  }

  private void chmod(String path, int mode) {
    admin.setAttributes(path, AttributeChanges.NONE.mode(mode));
  }

  private static List<String> changes(MetadataClient client, String path, String from) {
    List<String> lines = new ArrayList<>();
    client
        .feeds()
        .changes(path, from)
        .forEachRemaining(change ->
            lines.add(
                (FeedJson.kind(change) + " " + change.getPath() + " " + change.getOldPath())
                    .strip()));
    return lines;
  }

  private void assertExpired(String reason) {
    MetadataException error = failure(() -> changes(admin, "/p/f", start));
    assertThat(error.code()).isEqualTo(ErrorCode.POSITION_EXPIRED);
    assertThat(error).hasMessageContaining(reason).hasMessageContaining("List again");
  }

  @Test
  void eachKindOfChangeArrivesInOrderAfterARestart() {
    admin.createFile("/p/f/a");
    admin.completeFile("/p/f/a", CompleteOptions.DEFAULT.withSize(7));
    chmod("/p/f/a", 0600);
    create("/p/f2", "/stage/d/x");
    users.master.restart();
    admin = users.master.client();
    admin.rename("/p/f/a", "/p/f/b", false);
    admin.rename("/stage", "/p/f/in", false);
    admin.rename("/p/f/in/d", "/p/f/e", false);
    admin.rename("/p/f/e", "/out", false);
    admin.delete("/p/f/in", DeleteOptions.DEFAULT);
    assertThat(changes(admin, "/p/f", start))
        .containsExactly(
            "created /p/f/a",
            "completed /p/f/a",
            "changed /p/f/a",
            "renamed /p/f/b /p/f/a",
            "created /p/f/in",
            "created /p/f/in/d",
            "created /p/f/in/d/x",
            "renamed /p/f/e /p/f/in/d",
            "renamed /p/f/e/x /p/f/in/d/x",
            "deleted /p/f/e",
            "deleted /p/f/in");
  }

  @Test
  void aFullTableRefusesANewFeedAndServesTheOthers() {
    for (int i = 1; i < 256; i++) {
      admin.createDirectory("/p/" + i, DirectoryOptions.DEFAULT);
      admin.feeds().create("/p/" + i, FeedOptions.DEFAULT);
    }
    create("/p/f/a", "/p/last/a");

    assertThat(failure(() -> admin.feeds().create("/p/last", FeedOptions.DEFAULT)))
        .hasMessageContaining("at most 256 feeds");
    assertThat(changes(admin, "/p/f", start)).singleElement().asString().endsWith("/p/f/a");

    admin.feeds().remove("/p/1");
    admin.feeds().create("/p/last", FeedOptions.DEFAULT);
  }

  @Test
  void aFeedStaysAtItsPath() {
    admin.rename("/p/f", "/p/old", false);
    create("/p/old/unseen", "/p/f/new", "/q/f/swapped");
    admin.delete("/p", DeleteOptions.DEFAULT.withRecursive(true));
    admin.rename("/q", "/p", false);
    assertThat(changes(admin, "/p/f", start))
        .containsExactly(
            "deleted /p/f", "created /p/f/new", "deleted /p/f", "existing /p/f/swapped");
  }

  @Test
  void theEntriesOfAHugeRenamedDirectoryAreListed() {
    FeedMirror mirror = new FeedMirror("/p/f", true);
    mirror.catchUp(admin, 0);
    admin.createDirectory("/huge");
    for (int from = 0; from < 11_000; from += 1_000) {
      admin
          .batch(IntStream.range(from, from + 1_000).mapToObj(i -> creation("/huge/" + i)).toList())
          .forEach(CompletableFuture::join);
    }
    admin.rename("/huge", "/p/f/huge", false);
    assertThat(admin.feeds().list().value().getFeeds(0).getChanges()).isEqualTo(1);
    mirror.apply(admin.feeds().read("/p/f", mirror.position(), 10, Duration.ZERO).value(), 5);
    admin.rename("/p/f/huge/0", "/p/f/huge/z", false);
    admin.rename("/p/f/huge/9", "/p/f/huge/00", false);
    mirror.catchUp(admin, 0);
    assertThat(mirror.entries()).hasSize(11_001).isEqualTo(mirror.listed(admin, index -> {}));
  }

  @Test
  void pathsAreRightInMoreDirectoriesThanApplyCaches() {
    // Each chain of 1,000 directories is one call.
    String chain = "/d".repeat(1_000) + "/file";
    IntStream.range(0, 11).forEach(i -> create("/elsewhere/" + i + chain));
    admin.rename("/elsewhere/0", "/p/f/moved", false);
    String position = now("/p/f");
    create("/p/f/moved/d/new", "/elsewhere/10/d/new");
    assertThat(changes(admin, "/p/f", position)).containsExactly("created /p/f/moved/d/new");
  }

  @Test
  void aReaderSeesOnlyNamesThatItCouldListThenAndMayListNow() {
    create("/p/f/revoked/secret", "/p/f/opened/kept");
    chmod("/p/f/revoked", 0711);
    chmod("/p/f/opened", 0700);
    create("/p/f/opened/secret");
    admin.rename("/p/f/opened/secret", "/p/f/published", false);
    chmod("/p/f/opened", 0755);
    assertThat(changes(users.alice, "/p/f", start))
        .containsExactly(
            "created /p/f/revoked",
            "created /p/f/opened",
            "created /p/f/opened/kept",
            "reset /p/f/revoked",
            "reset /p/f/opened",
            "created /p/f/published",
            "reset /p/f/opened",
            "existing /p/f/opened/kept");
    assertThat(changes(users.alice, "/p/f", FeedStart.EXISTING))
        .hasSize(4)
        .noneMatch(line -> line.contains("secret"));
    chmod("/p", 0700);
    TwoUsers.assertDenied(() -> changes(users.alice, "/p/f", start), "/p");
    assertThat(users.alice.feeds().list().value().getFeedsList()).isEmpty();
    assertThat(failure(() -> users.alice.feeds().remove("/p/f")).code())
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(failure(() -> users.alice.feeds().create("/p/f", FeedOptions.DEFAULT)).code())
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
  }

  @Test
  void tooManyPendingListingsBecomeOneReset() {
    List<String> directories = IntStream.range(0, 40).mapToObj(i -> "/p/f/t/" + i).toList();
    for (String directory : directories) {
      create(directory + "/x");
      chmod(directory, 0700);
    }
    FeedMirror mirror = new FeedMirror("/p/f", true);
    mirror.catchUp(users.alice, 0);
    directories.forEach(directory -> chmod(directory, 0755));
    assertThat(mirror.catchUp(users.alice, 3))
        .anyMatch(change ->
            change.getKind() == FeedChange.Kind.RESET && change.getPath().equals("/p/f/t"));
    assertThat(mirror.entries()).isEqualTo(mirror.listed(users.alice, index -> {}));
  }

  @Test
  void aPositionExpiresByAgeOnlyIfItHasMissedAChange() {
    create("/p/f/a");
    String current = now("/p/f");
    users.skip(Duration.ofDays(8));
    await().until(() -> changes(admin, "/p/f", FeedStart.OLDEST).isEmpty());
    assertExpired("retains only");
    assertThat(changes(admin, "/p/f", current)).isEmpty();
  }

  @Test
  void theSizeLimitKeepsTheNewestChanges() {
    IntStream.range(0, 50).forEach(i -> create("/p/f/" + i));
    admin.feeds().create("/p/f", FeedOptions.DEFAULT.withMaxBytes(1_024));
    await().until(() -> admin.feeds().list().value().getFeeds(0).getBytes() < 1_200);
    assertExpired("retains only");
    assertThat(changes(admin, "/p/f", FeedStart.OLDEST))
        .hasSizeGreaterThan(5)
        .endsWith("created /p/f/49");
  }

  @Test
  void aPositionIsValidOnlyInFullAndForItsPathAndFeed() {
    create("/p/f/d/x");
    assertThat(failure(() -> changes(admin, "/p/f/d", start)))
        .hasMessageContaining("another directory");
    for (int length = 0; length < start.length(); length++) {
      String cut = start.substring(0, length);
      assertThat(failure(() -> changes(admin, "/p/f", cut)))
          .hasMessageContaining("complete position");
    }
    admin.feeds().remove("/p/f");
    admin.feeds().create("/p/f", FeedOptions.DEFAULT);
    assertExpired("removed");
  }

  @Test
  void aWaitingReaderGetsAnOutsideChangeAndTheUnmount() {
    users.store.write("old", 1);
    users.mount();
    String interval = ConfigKeys.USER_FILE_METADATA_SYNC_INTERVAL.name();
    admin.setPolicy("/m", Map.of(interval, "-1"));
    assertThat(admin.feeds().create("/m", FeedOptions.DEFAULT).value().getNotice())
        .contains("manual sync");
    admin.unsetPolicy("/m", List.of(interval));
    assertThat(admin.feeds().create("/m", FeedOptions.DEFAULT).value().getNotice()).isEmpty();
    String loaded = now("/m");
    var waiting = admin.feeds().readAsync("/m", loaded, 0, MINUTE);
    users.store.write("new", 5);
    FeedChange change = waiting.join().value().getChanges(0);
    assertThat(change.getStoreUri()).isEqualTo(admin.getStatus("/m/new").value().getStoreUri());
    assertThat(change.getInode().getSize()).isEqualTo(5);
    admin.unmount("/m");
    assertThat(changes(admin, "/m", loaded)).containsExactly("created /m/new", "deleted /m");
  }

  @Test
  void aThousandWaitingReadersAllGetTheChange() {
    var waiting =
        Stream.generate(() -> admin.feeds().readAsync("/p/f", start, 0, MINUTE))
            .limit(1_000)
            .toList();
    create("/elsewhere", "/p/f/a");
    assertThat(waiting)
        .allSatisfy(page ->
            assertThat(page.join().value().getChangesList())
                .extracting(FeedChange::getPath)
                .containsExactly("/p/f/a"));
  }
}
