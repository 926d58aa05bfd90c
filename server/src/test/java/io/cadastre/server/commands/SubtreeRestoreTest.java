package io.cadastre.server.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.Operation;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.api.proto.LoadTask;
import io.cadastre.core.api.proto.LoadType;
import io.cadastre.core.api.proto.PathPolicy;
import io.cadastre.core.api.proto.Policies;
import io.cadastre.core.api.proto.RestoreEntries;
import io.cadastre.core.api.proto.RestoredEntry;
import io.cadastre.core.api.proto.StartRestore;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import io.cadastre.core.inode.Acl;
import io.cadastre.core.inode.InodeAcls;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.journal.record.Records;
import io.cadastre.journal.record.proto.PutPolicy;
import io.cadastre.journal.record.proto.StoreOption;
import io.cadastre.server.badinput.Said;
import io.cadastre.server.badinput.Shell;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.spi.UfsException;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** `journal restore --path`, from the command line to the running master. */
@Timeout(300)
class SubtreeRestoreTest {
  private static final String INTERVAL = "cadastre.user.file.metadata.sync.interval";
  private static final DeleteOptions RECURSIVE = DeleteOptions.DEFAULT.withRecursive(true);
  private static final MountOptions WRITABLE = MountOptions.DEFAULT.withWritable(true);

  @TempDir Path directory;
  private final String storeName = "restore-" + UUID.randomUUID();
  private final MemoryStore store = MemoryStore.named(storeName);
  private TestMaster master;
  private MetadataClient admin;
  private Shell shell;

  @BeforeEach
  void start() {
    use(TestMaster.in(directory.resolve("master")));
  }

  private void use(TestMaster next) {
    if (master != null) {
      master.close();
    }
    master = next.withInMemoryJournal().start();
    admin = master.client();
    shell = new Shell(directory, master.address());
  }

  @AfterEach
  void stop() {
    store.faults().clear();
    master.close();
    MemoryStore.forget(storeName);
  }

  private void backUp() {
    shell.run("journal", "backup", directory.resolve("backups").toString()).succeeds();
  }

  private Said restore(String path, String into, String... more) {
    return command(
        Stream.concat(Stream.of("--path", path, "--into", into, "--yes"), Stream.of(more)));
  }

  private Said command(Stream<String> options) {
    String from = directory.resolve("backups").toString();
    Stream<String> start =
        Stream.of("journal", "restore", "--from", from, "--work-dir", directory.toString());
    return shell.run(Stream.concat(start, options).toArray(String[]::new));
  }

  private void files(String... paths) {
    FileOptions options = FileOptions.DEFAULT.withParents(true).withComplete(true);
    admin
        .batch(Stream.of(paths).map(path -> Operation.createFile(path, options)).toList())
        .forEach(CompletableFuture::join);
  }

  /** Everything that a restore promises to bring back, by path below the top. */
  private Map<String, FileStatus> listing(String top) {
    Map<String, FileStatus> all = new TreeMap<>();
    Consumer<FileStatus> add =
        entry ->
            all.put(
                entry.getPath().substring(top.length()),
                entry.toBuilder()
                    .clearId()
                    .clearName()
                    .clearPath()
                    .clearChangeIndex()
                    .clearSyncedMillis()
                    .clearChildrenSyncedMillis()
                    .clearDue()
                    .build());
    add.accept(admin.getStatus(top).value());
    try (ListStream pages = admin.list(top, ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page -> page.entries().forEach(add));
    }
    return all;
  }

  private FileStatus status(String path) {
    return admin.getStatus(path).value();
  }

  private void mountAndLoad(String path) {
    admin.mount(path, store.uri(), store.ownership() ? WRITABLE : WRITABLE.withMode(0755));
    admin.loadMetadata(path, LoadOptions.DEFAULT.withRecursive(true), progress -> {});
  }

  private long storeChanges() {
    return EnumSet.range(StoreOperation.CREATE_DIRECTORY, StoreOperation.SET_ATTRIBUTES).stream()
        .mapToLong(store::requests)
        .sum();
  }

  @Test
  void aScheduleThatAnEarlierReleaseHasStoredWithoutAUnitIsRestored() {
    String schedule = "cadastre.user.file.metadata.sync.schedule";
    admin.createDirectory("/t");
    StoreOption bare = StoreOption.newBuilder().setName(schedule).setValue("60000").build();
    master.journal(
        List.of(Records.of(PutPolicy.newBuilder().setPath("/t").addProperties(bare).build())));
    backUp();

    restore("/t", "/copy").succeeds();

    assertThat(admin.listPolicies("/copy").value().toString()).contains("60000ms");
  }

  @Test
  void aRestoredMarkerThatAnotherJobHasWrittenOutdatesItsDirectory() {
    store.write("t/_SUCCESS", 0);
    store.write("t/day/part-0", 1);
    mountAndLoad("/m");
    backUp();
    admin.delete("/m/t/_SUCCESS", DeleteOptions.DEFAULT);
    store.write("t/day/part-1", 1);
    store.write("t/_SUCCESS", 0);

    restore("/m/t", "/m/t").succeeds();

    assertThat(listing("/m/t")).containsKey("/day/part-1");
  }

  @Test
  void aDeletedSubtreeComesBackWithAllAttributesPoliciesAndTotals() {
    files("/t/a/x", "/t/a.b", "/t/é\n\uD83D\uDE00/y", "/t/\uFFFD", "/t" + "/d".repeat(300));
    files(IntStream.range(0, 4_500).mapToObj(i -> "/t/a/wide/f" + i).toArray(String[]::new));
    admin.createFile("/t/incomplete");
    admin.createDirectory("/t/empty");
    AttributeChanges changes =
        AttributeChanges.NONE
            .owner("ann")
            .group("sales")
            .mode(01750)
            .mtimeMillis(1_000)
            .xattr("user.k", ByteString.copyFromUtf8("v"));
    admin.setAttributes("/t/a", changes);
    admin.setAttributes("/t/a/x", changes.size(77));
    admin.setPolicy("/t/a", Map.of(INTERVAL, "1m"));
    admin.setPolicy("/t/a/not/yet", Map.of(INTERVAL, "0"));
    Map<String, FileStatus> before = listing("/t");
    Policies policies = admin.listPolicies("").value();
    CountResult totals = admin.count("/").value();
    backUp();
    admin.delete("/t", RECURSIVE);

    assertThat(restore("/t", "/t").succeeds().out()).contains("Restored 4,810 of 4,810 entries");

    assertThat(listing("/t")).isEqualTo(before);
    assertThat(admin.listPolicies("").value()).isEqualTo(policies);
    assertThat(admin.count("/").value()).isEqualTo(totals);
    assertThat(directory.resolve("cadastre-restore-" + System.getProperty("user.name")))
        .isDirectoryNotContaining("glob:**/state");

    restore("/t/a", "/t/copy").succeeds();
    assertThat(listing("/t/copy")).isEqualTo(listing("/t/a"));
    assertThat(admin.listPolicies("/t/copy").value().getPoliciesList())
        .extracting(PathPolicy::getPath)
        .containsExactly("/t/copy", "/t/copy/not/yet");
    restore("/t/a/x", "/single").succeeds();
    assertThat(status("/single").getSize()).isEqualTo(77);
  }

  @Test
  void aRestoreWorksWhileTheClusterIsReadOnly() {
    store.write("f", 1);
    mountAndLoad("/m");
    backUp();
    admin.unmount("/m");
    shell.run("read-only", "on").succeeds();

    restore("/m", "/m").succeeds();

    assertThat(admin.exists("/m/f").value()).isTrue();
    shell.run("fs", "mkdir", "/d").refuses(3, "read-only");
  }

  @Test
  void laterWorkStaysAndIsReported() {
    files("/t/a/lost", "/t/a/same", "/t/a/replaced", "/t/b/below");
    admin.setPolicy("/t/a/lost", Map.of(INTERVAL, "1m"));
    backUp();
    admin.delete("/t/a/lost", RECURSIVE);
    admin.delete("/t/a/replaced", RECURSIVE);
    admin.delete("/t/b", RECURSIVE);
    files("/t/a/replaced", "/t/a/new", "/t/b");
    admin.setPolicy("/t/a/lost", Map.of(INTERVAL, "2m"));
    admin.setAttributes("/t/a", AttributeChanges.NONE.mode(0700).mtimeMillis(5));
    admin.setAttributes("/t/a/same", AttributeChanges.NONE.mode(0600));
    Map<String, FileStatus> later = listing("/t");
    Policies policies = admin.listPolicies("").value();

    Said said = restore("/", "/").refuses(7, "Restoring as task");

    assertThat(said.out().lines().filter(line -> line.startsWith("name taken")))
        .containsExactly("name taken: /t/a/replaced", "name taken: /t/b", "name taken: /t/b/below");
    Map<String, FileStatus> after = listing("/t");
    assertThat(after.remove("/a/lost")).isNotNull();
    later.put("/a", later.get("/a").toBuilder().setChildCount(4).build());
    assertThat(after).isEqualTo(later);
    assertThat(admin.listPolicies("").value()).isEqualTo(policies);
  }

  /** Stops a restore of /t in /t/b/m, after /t/a and /t/b/a. */
  private Said interrupted() {
    store.write("f", 1);
    files("/t/a/deleted", "/t/a/changed", "/t/b/a", "/t/b/z/late", "/t/c/last");
    mountAndLoad("/t/b/m");
    backUp();
    admin.unmount("/t/b/m");
    admin.delete("/t", RECURSIVE);
    store.faults().on(StoreOperation.STATUS).fail(UfsException.Kind.UNAVAILABLE);
    Said said = restore("/t", "/t").refuses(5, "Cannot check the store", "--skip-store-check");
    store.faults().clear();
    assertThat(admin.exists("/t/c").value()).isFalse();
    return said;
  }

  @Test
  void thePrintedCommandResumesAfterARestartWithoutUndoingWhatHappenedMeanwhile() {
    String resume =
        interrupted().err().lines().filter(line -> line.startsWith("  cadastre ")).findAny().get();
    admin.delete("/t/a/deleted", RECURSIVE);
    admin.setAttributes("/t/a/changed", AttributeChanges.NONE.mode(0600));
    master.restart();
    admin = master.client();
    assertThat(shell.run("fs", "tasks").out()).containsPattern("RUNNING +/t +restore --to-index");

    Said said = shell.run((resume.substring("  cadastre ".length()) + " --yes").split(" "));

    assertThat(said.succeeds().out()).contains("Restored 12 of 12 entries");
    assertThat(listing("/t").keySet())
        .containsExactly(
            "",
            "/a",
            "/a/changed",
            "/b",
            "/b/a",
            "/b/m",
            "/b/m/f",
            "/b/z",
            "/b/z/late",
            "/c",
            "/c/last");
    assertThat(status("/t/a/changed").getMode()).isEqualTo(0600);

    restore("/t", "/t").refuses(4, "already finished", "--again");
    assertThat(admin.exists("/t/a/deleted").value()).isFalse();
    restore("/t", "/t", "--again").succeeds();
    assertThat(admin.exists("/t/a/deleted").value()).isTrue();
  }

  @Test
  void aDirectoryThatWasReplacedDuringTheRestoreIsNotFilled() {
    interrupted();
    admin.unmount("/t/b/m");
    admin.delete("/t/b", RECURSIVE);
    admin.createDirectory("/t/b");

    Said said = restore("/t", "/t", "--json");

    assertThat(said.exit()).isEqualTo(7);
    assertThat(said.out())
        .contains("\"path\":\"/t/b/z/late\",\"outcome\":\"PARENT_REMOVED\"", "\"notRestored\":3");
    assertThat(status("/t/b").getChildCount()).isZero();
    assertThat(admin.exists("/t/c/last").value()).isTrue();
  }

  /**
   * Covers {@code --into} a path that has an unfinished restore from another source. The error
   * gives the options that resume it, and the command that cancels it. The exit code is 4.
   */
  @Test
  @Tag("bad-input:restore.unfinished")
  void anUnfinishedRestoreMustBeResumedOrCanceled() {
    interrupted();
    LoadTask task = admin.listTasks(0, 0).value().getTasks(0);
    String id = Long.toString(task.getTaskId());

    restore("/t/a", "/t").refuses(4, "different source", "fs sync-cancel " + id);
    RestoreEntries.Builder next =
        RestoreEntries.newBuilder()
            .setTaskId(task.getTaskId())
            .setPath("/t")
            .addEntries(entry(1, "x", InodeKind.FILE));
    refused(next, ErrorCode.INODE_CHANGED);
    shell.run("fs", "sync-cancel", id).succeeds();
    refused(next.setPosition(task.getRestore().getPosition()), ErrorCode.CANCELLED);

    restore("/t/a", "/t").succeeds();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnmountIsUndoneWithWhatTheStoreStillHas(boolean hasDirectories) {
    store.setDirectories(hasDirectories).setOwnership(hasDirectories).setPageEntries(7);
    IntStream.range(0, 40).forEach(i -> store.write("d/f" + i, i));
    store.write("gone/f", 1);
    admin.createDirectory("/m");
    mountAndLoad("/m");
    admin.setAttributes("/m/d/f1", AttributeChanges.NONE.xattr("user.k", ByteString.EMPTY));
    Map<String, FileStatus> before = listing("/m/d");
    backUp();
    admin.unmount("/m");
    store.remove("gone");
    store.remove("d/f20");
    store.write("d/f3", 1_000);
    long changes = storeChanges();
    long lookups = store.requests(StoreOperation.STATUS);

    Said said = restore("/m", "/m").refuses(7, "Restoring as task");

    assertThat(said.out().lines().filter(line -> line.contains("in store: ")))
        .containsExactly(
            "missing in store: /m/d/f20",
            "changed in store: /m/d/f3",
            "missing in store: /m/gone",
            "missing in store: /m/gone/f");
    assertThat(said.out()).contains("cadastre fs update-mount --activate --writable /m");
    assertThat(store.requests(StoreOperation.STATUS) - lookups < 20).isNotEqualTo(hasDirectories);
    assertThat(storeChanges()).isEqualTo(changes);
    Map<String, FileStatus> after = listing("/m/d");
    assertThat(after.remove("/f3").getSize()).isEqualTo(1_000);
    after.remove("");
    before.keySet().removeAll(Set.of("", "/f3", "/f20"));
    assertThat(after).isEqualTo(before);
    shell.run("fs", "mkdir", "/m/new").refuses(3, "is not active");
    shell.run("fs", "update-mount", "--activate", "--writable", "/m").succeeds();
    assertThat(status("/m/d/f1").getXattrsCount()).isOne();
    admin.unmount("/m");
    assertThat(status("/m").getChildCount()).as("the covered directory").isZero();
  }

  @Test
  void onALiveMountOnlyFilesThatTheStoreHasComeBack() {
    store.write("d/forgotten", 1);
    store.write("d/deleted", 2);
    store.write("d/denied", 3);
    mountAndLoad("/m");
    admin.setAttributes("/m/d/forgotten", AttributeChanges.NONE.xattr("user.k", ByteString.EMPTY));
    backUp();
    admin.delete("/m/d/deleted", RECURSIVE);
    admin.delete("/m/d", RECURSIVE.withCadastreOnly(true));
    store.faults().on(StoreOperation.STATUS).at("d/denied").fail(UfsException.Kind.DENIED);
    long changes = storeChanges();

    Said said = restore("/m/d", "/m/d", "--skip-store-check").refuses(7, "Restoring as task");

    assertThat(said.out())
        .contains("missing in store: /m/d/deleted", "unreadable in store: /m/d/denied");
    assertThat(storeChanges()).isEqualTo(changes);
    assertThat(
            admin
                .count("/m/d", ReadOptions.DEFAULT.withLoadType(LoadType.NEVER))
                .value()
                .getFiles())
        .isOne();
    assertThat(status("/m/d/forgotten").getXattrsCount()).isOne();
  }

  @Test
  void aReplacedStoreIsNotTakenForAnEmptyOne() {
    store.write("f", 1);
    mountAndLoad("/m");
    backUp();
    admin.unmount("/m");
    store.remove("f");
    store.setIdentity("another disk");

    restore("/m", "/m").refuses(4, "is not the one that was mounted");

    assertThat(restore("/m", "/m", "--skip-store-check").succeeds().out())
        .contains("Restored 1 of 2", "the store may no longer have them: 1");
    assertThat(admin.exists("/m/f").value()).isTrue();
  }

  @Test
  void aSecondCopyOfAMountCannotBeActivated() {
    store.write("f", 1);
    mountAndLoad("/m");
    backUp();
    restore("/m", "/copy").succeeds();

    shell.run("fs", "update-mount", "--activate", "/copy").refuses(4, "overlaps");
    admin.unmount("/m");
    shell.run("fs", "update-mount", "--activate", "/copy").succeeds();
  }

  @Test
  void aPathThatWouldBeTooLongIsReported() {
    String longPath = ("/" + "n".repeat(200)).repeat(20);
    files("/t" + longPath + "/f", "/t/z");
    backUp();

    Said said = restore("/t", "/" + "q".repeat(100)).refuses(7, "Restoring as task");

    assertThat(said.out().lines().filter(line -> line.startsWith("path too long"))).hasSize(2);
    assertThat(admin.exists("/" + "q".repeat(100) + "/z").value()).isTrue();
  }

  @Test
  void aDryRunListsWhatWasThereWithoutACluster() throws IOException {
    files("/t/a/x", "/t/b", "/beside");
    String listed = shell.run("fs", "ls", "-R", "/t").succeeds().out();
    backUp();
    shell = new Shell(directory, "");

    Said said = command(Stream.of("--path", "/t", "--dry-run")).succeeds();

    assertThat(said.out()).endsWith(listed).hasLineCount(4);
    assertThat(said.err()).contains("/t had 2 directories, 2 files");
    // The second run reuses the rebuilt state, so it reads no chunk.
    try (Stream<Path> files = Files.walk(directory.resolve("backups"))) {
      for (Path chunk : files.filter(SubtreeRestoreTest::isLz4).toList()) {
        Files.write(chunk, new byte[(int) Files.size(chunk)]);
      }
    }
    assertThat(command(Stream.of("--path", "/t", "--dry-run", "--json")).succeeds().out())
        .contains("\"path\":\"/t/a/x\",\"type\":\"file\"", "\"type\":\"summary\"");
  }

  private static boolean isLz4(Path file) {
    try {
      return Files.isRegularFile(file) && Files.readAllBytes(file)[0] == 0x04;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Covers {@code --path} with missing or conflicting options, a path that did not exist, an {@code
   * --into} without a parent or across a mount's boundary, or a caller who is not a superuser. The
   * error names the option or path, and the remedy. The exit code is 1 to 4.
   */
  @Test
  @Tag("bad-input:restore.subtree")
  void wrongInputChangesNothing() {
    store.write("d/f", 1);
    mountAndLoad("/m");
    files("/t/f");
    backUp();
    admin.delete("/t", RECURSIVE);
    Map<String, FileStatus> before = listing("/");

    command(Stream.of("--path", "/t")).refuses(2, "--into /t");
    command(Stream.of("--into", "/t")).refuses(2, "requires --path");
    restore("/t", "/t", "--take-over").refuses(2, "--take-over does not apply");
    command(Stream.of("--path", "/t", "--into", "/t")).refuses(2, "1 file", "--yes");
    restore("/t", "/t", "--user", "ann").refuses(3, "restore a subtree");
    restore("/never", "/t").refuses(1, "/never did not exist at state index");
    restore("/t/f", "/t/f").refuses(1, "The parent directory /t does not exist");
    restore("/t", "/m/t").refuses(4, "outside mounts");
    restore("/m/d", "/d").refuses(4, "was inside a mount");

    assertThat(listing("/")).isEqualTo(before);
    assertThat(admin.listTasks(0, 0).value().getTasksList()).isEmpty();
  }

  /**
   * Covers {@code --path} with a backup of another cluster. The error suggests {@code
   * --other-cluster}. The exit code is 2.
   */
  @Test
  @Tag("bad-input:restore.cluster")
  void anotherClusterNeedsAnOption() {
    files("/t/f");
    backUp();

    use(TestMaster.in(directory.resolve("other")));
    restore("/t", "/t").refuses(2, "--other-cluster");
    restore("/t", "/t", "--other-cluster").succeeds();

    assertThat(admin.exists("/t/f").value()).isTrue();
  }

  private static RestoredEntry entry(int depth, String name, InodeKind kind) {
    return RestoredEntry.newBuilder()
        .setDepth(depth)
        .setName(name)
        .setBody(InodeBody.newBuilder().setKind(kind).setOwner("ann"))
        .build();
  }

  private void refused(RestoreEntries.Builder request, ErrorCode code) {
    assertThatThrownBy(() -> admin.call(Operation.restoreEntries(request.build())))
        .isInstanceOfSatisfying(MetadataException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void entriesThatAreNotADepthFirstWalkNeverReachTheJournal() {
    StartRestore.Builder start = StartRestore.newBuilder().setPath("/t").setOtherCluster(true);
    start.getSourceBuilder().setPath("/t").setEntries(3);
    long id = admin.call(Operation.startRestore(start.build())).value().getTaskId();
    RestoreEntries empty = RestoreEntries.newBuilder().setTaskId(id).setPath("/t").build();
    RestoredEntry top = entry(0, "", InodeKind.DIRECTORY);
    RestoredEntry file = entry(1, "f", InodeKind.FILE);

    for (List<RestoredEntry> entries :
        List.of(
            List.<RestoredEntry>of(),
            List.of(file),
            List.of(top, top),
            List.of(top, file, file),
            List.of(top, file, entry(2, "below", InodeKind.FILE)),
            List.of(top, entry(2, "deep", InodeKind.FILE)),
            List.of(top, entry(1, "a/b", InodeKind.FILE)),
            List.of(top, entry(1, "a", InodeKind.INODE_KIND_UNSPECIFIED)),
            List.of(top, file, entry(1, "g", InodeKind.FILE), entry(1, "h", InodeKind.FILE)))) {
      refused(empty.toBuilder().addAllEntries(entries), ErrorCode.INVALID_ARGUMENT);
    }
    admin = admin.withCaller(new CallerIdentity("ann", List.of()));
    refused(empty.toBuilder().addEntries(top), ErrorCode.PERMISSION_DENIED);

    assertThat(admin.exists("/t").value()).isFalse();
  }

  /** Backs up a private directory of alice in a bucket, deletes it, and recovers its objects. */
  private void deleteAndRecover(String... names) {
    store.setDirectories(false).setOwnership(false);
    store.write("keep", 1);
    Stream.of(names).forEach(name -> store.write("d/" + name, 1));
    mountAndLoad("/m");
    AttributeChanges changes =
        AttributeChanges.NONE
            .owner("alice")
            .group("sales")
            .mode(0700)
            .xattr("user.k", ByteString.EMPTY);
    listing("/m/d").keySet().forEach(path -> admin.setAttributes("/m/d" + path, changes));
    admin.setPolicy("/m/d", Map.of(INTERVAL, "1h"));
    backUp();
    admin.delete("/m/d", RECURSIVE);
    Stream.of(names).forEach(name -> store.write("d/" + name, 1));
  }

  private void sync() {
    shell.run("fs", "load-metadata", "-R", "-F", "/m").succeeds();
  }

  private String attributes(String path) {
    FileStatus status = status(path);
    return "%s:%s %o %d"
        .formatted(status.getOwner(), status.getGroup(), status.getMode(), status.getXattrsCount());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recoveredObjectsGetTheirAttributesWhetherOrNotASyncLoadedThem(boolean synced) {
    deleteAndRecover("f", "sub/g");
    if (synced) {
      sync();
    }
    long changes = storeChanges();

    restore("/m/d", "/m/d").succeeds();
    sync();

    assertThat(Stream.of("/m/d", "/m/d/f", "/m/d/sub", "/m/d/sub/g").map(this::attributes))
        .containsOnly("alice:sales 700 1");
    assertThat(admin.listPolicies("/m/d").value().getPoliciesCount()).isOne();
    assertThat(storeChanges()).isEqualTo(changes);
    assertThat(restore("/m/d", "/m/d", "--again").succeeds().out()).contains("left unchanged: 4");
  }

  @Test
  void entriesThatInheritedFromADirectoryBelowTheMountPointGetTheirAttributes() {
    store.setDirectories(false).setOwnership(false);
    store.write("keep", 1);
    store.write("team/d/sub/f", 1);
    mountAndLoad("/m");
    shell.run("fs", "chown", "etl:ops", "/m/team").succeeds();
    shell.run("fs", "chmod", "770", "/m/team").succeeds();
    shell.run("fs", "chown", "-R", "alice:sales", "/m/team/d").succeeds();
    backUp();
    admin.delete("/m/team/d", RECURSIVE);
    store.write("team/d/sub/f", 1);
    sync();
    assertThat(attributes("/m/team/d/sub/f")).isEqualTo("etl:ops 660 0");

    restore("/m/team/d", "/m/team/d").succeeds();

    assertThat(Stream.of("/m/team/d/sub", "/m/team/d/sub/f").map(this::attributes))
        .containsExactly("alice:sales 755 0", "alice:sales 644 0");
  }

  @Test
  void whatAUserMadeOrSetAfterTheSyncStaysAndIsReported() {
    deleteAndRecover("a/chmod", "a/confirmed", "a/loaded", "b/made/f", "b/written", "opened/f");
    store.remove("d/b/made");
    sync();
    shell.run("fs", "chmod", "640", "/m/d/a/chmod").succeeds();
    // The next calls leave the owner and mode that a sync would give.
    shell.run("fs", "chmod", "644", "/m/d/a/confirmed").succeeds();
    shell.run("fs", "chmod", "755", "/m/d/opened").succeeds();
    admin.createDirectory("/m/d/b/made");
    admin.delete("/m/d/b/written", RECURSIVE);
    admin.createFile("/m/d/b/written");
    store.write("d/b/written", 1);
    shell.run("fs", "complete", "/m/d/b/written").succeeds();
    List<String> theirs =
        List.of("/m/d/a/chmod", "/m/d/a/confirmed", "/m/d/b/made", "/m/d/b/written", "/m/d/opened");
    List<String> before = theirs.stream().map(this::attributes).toList();

    Said said = restore("/m/d", "/m/d");

    assertThat(theirs.stream().map(this::attributes)).isEqualTo(before);
    assertThat(Stream.of("/m/d/a/loaded", "/m/d/b", "/m/d/opened/f").map(this::attributes))
        .containsOnly("alice:sales 700 1");
    assertThat(said.out()).contains("name taken: /m/d/a/chmod", "name taken: /m/d/b/written");
    said.refuses(7, "/m/d/opened keeps ", "0755; the backup has alice:sales 0700");
  }

  @Test
  void aStoreThatHoldsOwnersDecidesThemAlsoForLoadedEntries() {
    store.write("f", 1);
    mountAndLoad("/m");
    admin.setAttributes("/m/f", AttributeChanges.NONE.xattr("user.k", ByteString.EMPTY));
    backUp();
    admin.unmount("/m");
    store.attributes("f", "bob", "staff", 0640);
    mountAndLoad("/m");

    restore("/m", "/m").succeeds();

    assertThat(attributes("/m/f")).isEqualTo("bob:staff 640 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theAclComesFromTheStoreOrElseFromTheBackup(boolean checksStore) {
    Acl saved = Acl.parse("user:carol:r--,group::---");
    Acl current = Acl.parse("user:dave:r--,group::---");
    store.write("f", 1);
    store.setAcl("f", 0640, saved);
    mountAndLoad("/m");
    backUp();
    admin.unmount("/m");
    store.setAcl("f", 0640, current);

    (checksStore ? restore("/m", "/m") : restore("/m", "/m", "--skip-store-check")).succeeds();

    assertThat(InodeAcls.of(status("/m/f").getAcl())).isEqualTo(checksStore ? current : saved);
  }
}
