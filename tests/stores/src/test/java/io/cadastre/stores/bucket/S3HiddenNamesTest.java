package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountChanges;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.client.TreeChanges;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadMetadataProgress;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.server.badinput.Shell;
import io.cadastre.ufs.s3.BucketOperation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the table and the simulation of names leave out: sizes, and other users' changes. */
class S3HiddenNamesTest extends AbstractKeysTest {
  private MetadataClient bob;

  private void startForBob(String... objects) {
    startWith(objects);
    load("/m", ALL);
    bob = client.withCaller(new CallerIdentity("bob", List.of()));
  }

  private void makePrivate(String path, int mode) {
    client.setAttributes(path, AttributeChanges.NONE.owner("alice").mode(mode));
  }

  private void exclude(String names) {
    client.updateMount("/m", MountChanges.NONE.withSet(Map.of("exclude", names)));
    client.count("/m");
  }

  private void includeAll() {
    client.updateMount("/m", MountChanges.NONE.withRemove(List.of("exclude")));
  }

  private boolean hasHidden() {
    try (AppliedView view = master.view()) {
      return view.hasHidden();
    }
  }

  @Test
  void permissionsThatNeedSeveralJournalEntriesAllReturn() {
    int files = 2_000;
    IntStream.range(0, files).forEach(i -> put("t/p/" + "n".repeat(200) + i));
    options.put("permissions.inherit", "true");
    startWith("top");
    makePrivate("/m/t/p", 0750);
    load("/m", ALL);
    client.setAttributes("/m/t/p", AttributeChanges.NONE.mode(0755));

    exclude("t");
    assertThat(client.count("/m").value().getFiles()).isEqualTo(1);
    restart();
    includeAll();

    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = client.list("/m/t/p", ListOptions.DEFAULT)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    assertThat(entries)
        .hasSize(files)
        .allMatch(file -> file.getMode() == 0640 && file.getOwner().equals("alice"));
    assertThat(hasHidden()).isFalse();
  }

  @Test
  void openingItsParentDoesNotOpenAnExcludedDirectory() {
    options.put("permissions.inherit", "true");
    startForBob("top", "app/f", "app/conf/f");
    exclude("conf");
    client.setAttributes("/m/app", AttributeChanges.NONE.owner("bob").mode(0777));

    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").beginDelete(List.of("app/conf/f")));
    includeAll();
    assertThat(client.getStatus("/m/app/conf/f").value().getMode()).isEqualTo(0644);
  }

  @Test
  void aRecursiveChangeReachesExcludedEntries() {
    startForBob("top", "t/a.csv", "t/k.pem", "t/sec.pem/f");
    List<String> hidden = List.of("/m/t/k.pem", "/m/t/sec.pem", "/m/t/sec.pem/f");
    hidden.forEach(path -> makePrivate(path, 0700));
    exclude("*.pem");

    client.changeTree("/m/t", TreeChanges.NONE.withOwner("carol"), progress -> {});

    includeAll();
    assertThat(hidden).allMatch(path -> client.getStatus(path).value().getOwner().equals("carol"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"*.pem", "app"})
  void anUploadStaysPrivateIfItsNameIsExcludedBeforeItEnds(String pattern) {
    startForBob("top", "app/f");
    client.createFile("/m/app/key.pem", FileOptions.DEFAULT);
    makePrivate("/m/app/key.pem", 0600);
    put("app/key.pem");
    exclude(pattern);
    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").checkRead("app/key.pem"));

    client.completeFile("/m/app/key.pem", CompleteOptions.DEFAULT);

    assertThat(client.exists("/m/app/key.pem").value()).isFalse();
    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").checkRead("app/key.pem"));
    includeAll();
    assertThat(client.getStatus("/m/app/key.pem").value().getMode()).isEqualTo(0600);
  }

  @ParameterizedTest
  @ValueSource(strings = {"*.pem", "app"})
  void anOverwriteKeepsItsModeIfItsNameIsExcludedBeforeItsCommit(String pattern) {
    startForBob("top", "app/old.pem");
    makePrivate("/m/app/old.pem", 0600);
    client.beginUploads(List.of("/m/app/old.pem", "/m/app/new.pem"));
    put("app/old.pem");
    put("app/new.pem");
    exclude(pattern);

    client.commitUploads(List.of("/m/app/old.pem"));
    client.completeFile(
        "/m/app/new.pem", CompleteOptions.DEFAULT.withOverwrite(true).withMode(0600));

    assertThat(client.count("/m").value().getFiles()).isEqualTo(1);
    for (String key : List.of("app/old.pem", "app/new.pem")) {
      assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").checkRead(key));
      assertThat(failure(() -> client.commitUploads(List.of("/m/" + key))).code())
          .isEqualTo(ErrorCode.PERMISSION_DENIED);
    }
  }

  @Test
  void aMountCannotCoverAnExcludedDirectory(@TempDir Path disk) {
    startForBob("top", "a/f", "a/sec/k");
    makePrivate("/m/a/sec", 0700);
    exclude("sec");

    assertThat(
            failure(() -> client.mount("/m/a/sec", disk.toUri().toString(), MountOptions.DEFAULT))
                .code())
        .isEqualTo(ErrorCode.NOT_EMPTY);
  }

  @Test
  void anExcludedFileThatIsDeletedAndRewrittenStaysPrivate() {
    startForBob("top", "gone.pem", "key.pem");
    makePrivate("/m/gone.pem", 0640);
    makePrivate("/m/key.pem", 0600);
    exclude("*.pem");
    bucket.remove(ROOT + "gone.pem");
    load("/m", ALL.withForce(true));
    put("gone.pem");

    assertFails(ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").checkRead("gone.pem"));
    includeAll();
    assertThat(client.getStatus("/m/gone.pem").value().getMode()).isEqualTo(0640);
    assertThat(client.getStatus("/m/key.pem").value().getMode()).isEqualTo(0600);
  }

  @Test
  void aSubtreeRestoreBringsBackThePermissionsOfExcludedEntries(@TempDir Path scratch) {
    startForBob("top", "k.pem", "sec.pem/f");
    makePrivate("/m/k.pem", 0600);
    makePrivate("/m/sec.pem/f", 0600);
    exclude("*.pem");
    Shell shell = new Shell(scratch, master.address());
    String backups = scratch.resolve("backups").toString();
    shell.run("journal", "backup", backups).succeeds();
    client.unmount("/m");

    shell
        .run(
            "journal",
            "restore",
            "--from",
            backups,
            "--work-dir",
            scratch.toString(),
            "--path",
            "/m",
            "--into",
            "/m",
            "--yes",
            "--skip-store-check")
        .succeeds();
    client.updateMount("/m", MountChanges.NONE.withActivate(true).withRemove(List.of("exclude")));

    assertThat(List.of("/m/k.pem", "/m/sec.pem/f"))
        .allMatch(path -> client.getStatus(path).value().getMode() == 0600);
  }

  @Test
  void aUserCannotDeleteAnExcludedDirectoryOfAnother() {
    startForBob("top", "home/d/.Trash/old");
    Stream.of("/m/home", "/m/home/d")
        .forEach(path -> client.setAttributes(path, AttributeChanges.NONE.owner("bob")));
    makePrivate("/m/home/d/.Trash", 0700);
    exclude(".Trash");

    DeleteOptions all = DeleteOptions.DEFAULT.withRecursive(true).withUnchecked(true);
    for (DeleteOptions how :
        List.of(all, DeleteOptions.DEFAULT, DeleteOptions.DEFAULT.withCadastreOnly(true))) {
      assertThat(failure(() -> bob.delete("/m/home/d", how)).code())
          .isEqualTo(ErrorCode.PERMISSION_DENIED);
    }
    assertFails(
        ErrorCode.PERMISSION_DENIED, keysOf(bob, "/m").beginDelete(List.of("home/d/.Trash/old")));

    client.delete("/m/home", all);
    await().until(() -> !hasHidden());
  }

  @Test
  void aUserCannotTakeTheNameOfADirectoryThatHasNotReturnedYet() {
    startForBob("top", "shared/f", "shared/alice/old");
    client.setAttributes("/m/shared", AttributeChanges.NONE.mode(0777));
    makePrivate("/m/shared/alice", 0700);
    exclude("alice");
    bucket.remove(ROOT + "shared/alice/old");
    includeAll();

    assertThat(
            failure(() ->
                    bob.createFile("/m/shared/alice/mine", FileOptions.DEFAULT.withParents(true)))
                .code())
        .isEqualTo(ErrorCode.PERMISSION_DENIED);
    assertThat(client.getStatus("/m/shared/alice").value().getOwner()).isEqualTo("alice");
  }

  @Test
  void aNameThatWasDeletedWhileExcludedReturnsWithItsPermissions() {
    startForBob("top", "key.pem");
    makePrivate("/m/key.pem", 0600);
    exclude("*.pem");
    bucket.remove(ROOT + "key.pem");
    includeAll();
    client.count("/m");

    put("key.pem");
    assertThat(
            client
                .getStatus("/m/key.pem", ReadOptions.DEFAULT.withSyncIntervalMillis(0))
                .value()
                .getMode())
        .isEqualTo(0600);
  }

  @Test
  void aKeyThatIsNoPathIsReportedAfterItsLease() {
    startForBob("d/f");
    leasedPut(keys, "d//g");
    assertThat(client.count("/m").served().skippedEntries()).isEqualTo(1);
    leasedDelete(keys, List.of("d//g"));
    assertThat(client.count("/m").served().skippedEntries()).isZero();
  }

  @Test
  void anInvalidatedDirectoryIsDueOnEveryMount() {
    startForBob("top", "d/a", "d/b", "d/c", "d/e", "d/f");
    mountKeys("/n");
    load("/n", ALL);

    write(ROOT + "d/a", "longer".repeat(20));
    client.invalidate(List.of("/m/d"), false);
    assertThat(Stream.of("/m/d/a", "/n/d/a"))
        .allMatch(path -> client.getStatus(path).value().getSize() == 120);

    Stream.of("b", "c", "e", "f").forEach(name -> bucket.remove(ROOT + "d/" + name));
    client.invalidate(List.of("/m/d"), false);
    assertThat(client.count("/m").value().getFiles()).isEqualTo(2);
  }

  @Test
  void aLoadWhoseMountGetsAnotherLimitEndsWithoutFailures() {
    IntStream.range(0, 30).forEach(i -> put("t/p" + i + "/f"));
    startWith();
    beforeFirst(
        BucketOperation.LIST_OBJECTS,
        () ->
            client.updateMount(
                "/m", MountChanges.NONE.withSet(Map.of("requests.concurrency", "7"))));

    LoadMetadataProgress result = client.loadMetadata("/m", ALL, progress -> {});

    assertThat(result.getFailuresList()).isEmpty();
    assertThat(result.getFiles()).isEqualTo(30);
  }

  @Test
  void aDirectoryThatWasKeptForAMountLeavesAfterTheUnmount(@TempDir Path disk) {
    startForBob("top", "a/b/f");
    client.mount("/m/a/b/inner", disk.toUri().toString(), MountOptions.DEFAULT);
    bucket.remove(ROOT + "a/b/f");
    load("/m", ALL.withForce(true));

    client.unmount("/m/a/b/inner");

    assertThat(client.exists("/m/a").value()).isFalse();
  }
}
