package io.cadastre.stores.bucket;

import static io.cadastre.ufs.s3.BucketOperation.DELETE_OBJECT;
import static io.cadastre.ufs.s3.BucketOperation.PUT_OBJECT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.CountOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.KeyLease;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.ufs.s3.MemoryBucket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which directories of a bucket have a marker, and what it costs to create one. */
class S3MarkersTest extends AbstractMountedBucketTest {
  private static final FileOptions UPLOAD =
      FileOptions.DEFAULT.withParents(true).withOverwrite(true);
  private static final DirectoryOptions PARENTS = DirectoryOptions.DEFAULT.withParents(true);
  private static final LoadOptions SYNC = LoadOptions.DEFAULT.withRecursive(true).withForce(true);

  private static final List<ErrorCode> IN_THE_WAY =
      List.of(ErrorCode.ALREADY_EXISTS, ErrorCode.NOT_A_DIRECTORY);

  private final List<String> requests = new CopyOnWriteArrayList<>();

  private Set<String> keys() {
    return bucket.objects("").keySet();
  }

  private void recordRequests() {
    requests.clear();
    s3.between((request, store) -> {
      requests.add(request.method() + " " + request.query().getOrDefault("prefix", request.key()));
      return store.get();
    });
  }

  private void upload(String key) {
    client.createFile("/m/" + key, UPLOAD);
    commit(key);
  }

  private void commit(String key) {
    write(key, key);
    client.completeFile("/m/" + key, CompleteOptions.DEFAULT.withOverwrite(true));
  }

  private boolean exists(String path) {
    return client.exists(path).value();
  }

  @Test
  void aFileInANewPartitionCostsOneListingBeforeItAndOneAfterIt() {
    master.caching();
    start("t/day=0/f");
    recordRequests();

    upload("t/day=1/hour=1/f");

    assertThat(requests).containsExactly("GET t/", "GET t/day=1/hour=1/f");
    assertThat(keys()).containsExactly("t/day=0/f", "t/day=1/hour=1/f");
  }

  /**
   * These two requests are the price of the guarantee that the bucket has an acknowledged mkdir.
   */
  @Test
  void aPartitionIsInTheBucketUntilItsFirstFileReplacesTheMarker() {
    master.caching();
    start("t/other");
    client.createDirectory("/m/t/day=0", PARENTS);
    upload("t/day=0/f");
    recordRequests();

    client.createDirectory("/m/t/day=1/hour=1", PARENTS);
    assertThat(keys()).contains("t/day=1/hour=1/").doesNotContain("t/day=1/");
    upload("t/day=1/hour=1/f");

    assertThat(requests)
        .containsExactly(
            "GET t/",
            "PUT t/day=1/hour=1/",
            "GET t/day=1/hour=1/f",
            "GET t/day=1/hour=1/f",
            "DELETE t/day=1/hour=1/");
    assertThat(keys()).containsExactly("t/day=0/f", "t/day=1/hour=1/f", "t/other");
  }

  @ParameterizedTest
  @CsvSource({"inbox, true", "a/inbox, true", "env=prod, false"})
  void aDirectoryThatAUserHasMadeOutlastsItsLastFile(String directory, boolean parents) {
    start("other");
    client.createDirectory("/m/" + directory, PARENTS.withParents(parents).withMode(0777));
    recordRequests();
    upload(directory + "/f");
    assertThat(requests).allMatch(request -> request.startsWith("GET "));

    bucket.remove(directory + "/f");
    master.restart();
    client = master.client();
    upload(directory + "/g");
    bucket.remove(directory + "/g");

    assertThat(client.getStatus("/m/" + directory).value().getMode()).isEqualTo(0777);
    bucket.remove(directory + "/");
    assertThat(exists("/m/" + directory)).isFalse();
  }

  @Test
  void aMadeDirectoryKeepsItsMarkerThroughRenamesAndDeletesOfItsFiles() {
    start("other");
    client.createDirectory("/m/a/inbox", PARENTS);
    upload("a/inbox/f");
    client.delete("/m/a/inbox/f", DeleteOptions.DEFAULT);
    upload("a/inbox/g");

    client.rename("/m/a", "/m/b", false);
    assertThat(keys()).containsExactly("b/inbox/", "b/inbox/g", "other");

    deleteTree("/m/b");
    assertThat(keys()).containsExactly("other");
  }

  @ParameterizedTest
  @CsvSource({
    "alice, d/ d/f, 01777, false",
    "alice, d/f,    01777, true",
    "alice, d/,     01777, true",
    "alice, d/ d/f, 0755,  true",
  })
  void theGatewayRemovesAPrivateDirectoryWithItsMarkerAndAllItsFiles(
      String user, String deleted, String parentMode, boolean stays) {
    start("other");
    client.setAttributes("/m", AttributeChanges.NONE.mode(Integer.parseInt(parentMode, 8)));
    client.createDirectory("/m/d", DirectoryOptions.DEFAULT.withMode(0700));
    client.setAttributes("/m/d", AttributeChanges.NONE.owner(user));
    upload("d/f");
    List<String> keys = List.of(deleted.split(" "));

    KeyLease lease =
        client
            .withCaller(new CallerIdentity(user, List.of()))
            .keys(client.listMounts().value().getMounts(0))
            .beginDelete(keys)
            .join();
    keys.forEach(bucket::remove);
    lease.end().join();
    // A directory that still had a file is kept when another program empties it.
    bucket.remove("d/f");

    assertThat(exists("/m/d")).isEqualTo(stays);
  }

  /** The store remembers its young markers, and deletes them without a check. */
  @Test
  void aMadeDirectoryKeepsItsMarkerWhereAnotherMarkerHasJustBeen() {
    start("d/old", "other");
    client.delete("/m/d/old", DeleteOptions.DEFAULT);
    client.delete("/m/d", DeleteOptions.DEFAULT);
    client.createDirectory("/m/d");
    client.delete("/m/d", DeleteOptions.DEFAULT.withCadastreOnly(true));

    assertThat(exists("/m/d")).isTrue();
    upload("d/f");

    assertThat(keys()).containsExactly("d/", "d/f", "other");
  }

  /** The upload's own lookup finds the object, and only then is it loaded. */
  @ParameterizedTest
  @CsvSource({"ONCE, root", "NEVER, alice"})
  void anUploadOverAnUnloadedObjectKeepsItsOwnerIfItCanBeLoaded(String loadType, String owner) {
    start("d/other");
    client.setAttributes("/m/d", AttributeChanges.NONE.owner("root").mode(0777));
    client.setPolicy("/m/d", Map.of("cadastre.user.file.metadata.load.type", loadType));
    write("d/f", "another program's");
    client = client.withCaller(new CallerIdentity("alice", List.of()));

    upload("d/f");

    assertThat(client.getStatus("/m/d/f").value().getOwner()).isEqualTo(owner);
  }

  @Test
  void aReplacedPartitionHasAMarkerOnlyWhileItIsEmpty() {
    start("t/p/0", "t/p/1");

    client.delete("/m/t/p/0", DeleteOptions.DEFAULT);
    assertThat(keys()).containsExactly("t/p/1");
    client.delete("/m/t/p/1", DeleteOptions.DEFAULT);
    assertThat(keys()).containsExactly("t/p/");
    master.restart();
    client = master.client();
    upload("t/p/2");

    assertThat(keys()).containsExactly("t/p/2");
  }

  @Test
  void aLargeDirectoryThatLeavesDoesNotHideItsSiblings() {
    start(IntStream.range(0, 1_100).mapToObj(i -> "t/a/" + i).toArray(String[]::new));
    write("t/b/f", "");

    deleteTree("/m/t/a");

    assertThat(keys()).containsExactly("t/b/f");
  }

  @Test
  void theMarkersOfOtherProgramsStay() {
    bucket.write("plain/", new byte[0]);
    start();
    client.createDirectory("/m/changed=1", PARENTS);
    bucket.write("changed=1/", new byte[0], Map.of("x-amz-meta-mode", "493"));
    master.restart();
    client = master.client();

    upload("plain/f");
    upload("changed=1/f");

    assertThat(keys()).containsExactly("changed=1/", "changed=1/f", "plain/", "plain/f");
  }

  @Test
  void aStoreThatMayBeAFileSystemKeepsItsMarkers() {
    options.put("s3.ranges", "off");
    start("other");
    client.createDirectory("/m/d=1", PARENTS);

    upload("d=1/f");

    assertThat(keys()).containsExactly("d=1/", "d=1/f", "other");
  }

  @Test
  void aCommitSucceedsIfTheMarkerCannotBeDeleted() {
    start("other");
    client.createDirectory("/m/d=1", PARENTS);
    bucket.faults().denyDelete("d=1/");

    upload("d=1/f");

    assertThat(keys()).containsExactly("d=1/", "d=1/f", "other");
    assertThat(exists("/m/d=1/f")).isTrue();
  }

  @Test
  void aCommitDeletesTheMarkerAfterAFailoverAndASync() {
    start("d/old", "other");
    client.delete("/m/d/old", DeleteOptions.DEFAULT);
    client.createFile("/m/d/f", UPLOAD);
    master.restart();
    client = master.client();
    write("d/f", "d/f");
    client.loadMetadata("/m", SYNC, progress -> {});

    client.completeFile("/m/d/f", CompleteOptions.DEFAULT.withOverwrite(true));

    assertThat(keys()).containsExactly("d/f", "other");
  }

  @Test
  void aCommitDeletesTheMarkerThatADeleteHasWrittenDuringItsUpload() {
    start("d/old", "other");
    client.createFile("/m/d/f", UPLOAD);
    client.delete("/m/d/old", DeleteOptions.DEFAULT);
    write("d/f", "d/f");
    client.loadMetadata("/m", SYNC, progress -> {});

    client.completeFile("/m/d/f", CompleteOptions.DEFAULT.withOverwrite(true));

    assertThat(keys()).containsExactly("d/f", "other");
  }

  /** Another mount stands for another cluster: neither sees the intents of the other. */
  @ParameterizedTest
  @ValueSource(strings = {"delete", "delete a tree", "rename"})
  void twoMountsThatRemoveTheLastEntriesKeepTheirDirectory(String change) {
    start(change.equals("delete") ? "d/0" : "d/0/f", "d/1", "other");
    mount("/peer");
    s3.between((request, store) -> {
      if (request.operation().name().startsWith("DELETE")) {
        bucket.remove("d/1");
      }
      return store.get();
    });

    switch (change) {
      case "delete" -> client.delete("/m/d/0", DeleteOptions.DEFAULT);
      case "rename" -> client.rename("/m/d/0", "/m/moved", false);
      default -> deleteTree("/m/d/0");
    }

    assertThat(bucket.objects("d/").keySet()).containsExactly("d/");
  }

  /** Each delete sees the other's file in the bucket. */
  @Test
  void concurrentDeletesOfTheLastFilesKeepTheirDirectory() {
    start("d/0", "d/1");
    CountDownLatch sent = new CountDownLatch(2);
    s3.between((request, store) -> {
      if (request.operation() == DELETE_OBJECT) {
        sent.countDown();
        await().until(() -> sent.getCount() == 0);
      }
      return store.get();
    });

    CompletableFuture.allOf(
            client.async().delete("/m/d/0", DeleteOptions.DEFAULT),
            client.async().delete("/m/d/1", DeleteOptions.DEFAULT))
        .join();

    assertThat(keys()).containsExactly("d/");
  }

  @Test
  void anotherWritersMarkerDoesNotFailConcurrentRenamesOfTheLastFiles() {
    start("d/0", "d/1", "e/other");
    CountDownLatch first = new CountDownLatch(1);
    CountDownLatch marker = new CountDownLatch(1);
    s3.between((request, store) -> {
      if (request.operation() == PUT_OBJECT
          && request.key().endsWith("d/")
          && marker.getCount() > 0) {
        write("d/", "");
        marker.countDown();
        // The retry is refused, and this attempt could still arrive.
        return MemoryBucket.Answer.error(504, "GatewayTimeout");
      } else if (request.operation() == DELETE_OBJECT) {
        first.countDown();
        await().until(() -> marker.getCount() == 0);
      }
      return store.get();
    });

    CompletableFuture<?> earlier = client.async().rename("/m/d/0", "/m/e/0", false);
    await().until(() -> first.getCount() == 0);
    client.rename("/m/d/1", "/m/e/1", false);
    earlier.join();

    assertThat(keys()).containsExactly("d/", "e/0", "e/1", "e/other");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSyncKeepsTheParentsOfAnOpenUploadAndTheirOwner(boolean overwrite) {
    master.caching();
    start("other");
    client.setAttributes("/m", AttributeChanges.NONE.mode(0777));
    client
        .withCaller(new CallerIdentity("alice", List.of()))
        .createFile("/m/t/p/f", UPLOAD.withOverwrite(overwrite));

    client.loadMetadata("/m", SYNC, progress -> {});

    assertThat(client.getStatus("/m/t/p").value().getOwner()).isEqualTo("alice");
    recordRequests();
    client.list("/m").forEachRemaining(page -> {});
    assertThat(requests).as("the listing above the dead writer is fresh").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theParentsOfAnExpiredUploadGoWithIt(boolean overwrite) {
    master
        .with("cadastre.master.file.incomplete.ttl", "1s")
        .with("cadastre.master.file.incomplete.scan.interval", "1s");
    start("other");
    client.createDirectory("/m/t");

    client.createFile("/m/t/p/q/f", UPLOAD.withOverwrite(overwrite));

    await().until(() -> !exists("/m/t/p"));
    assertThat(client.exists("/m/t", ReadOptions.DEFAULT.withSyncIntervalMillis(0)).value())
        .isTrue();
  }

  @Test
  void anUploadIntoAnEmptyBucketIsNoLossOfItsRoot() {
    start();
    client.createFile("/m/t/f", UPLOAD);

    client.loadMetadata("/m", SYNC, progress -> {});

    assertThat(exists("/m/t")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1, t/new", "101, t/new", "1, t", "101, t"})
  void noDirectoryHidesAnotherProgramsFile(int siblings, String file) {
    // The number of known siblings decides between a listing and lookups.
    start(IntStream.range(0, siblings).mapToObj(i -> "t/" + i).toArray(String[]::new));
    List.copyOf(bucket.objects(file + "/").keySet()).forEach(bucket::remove);
    write(file, "another program's");
    Set<String> before = Set.copyOf(keys());

    assertThat(failure(() -> client.createFile("/m/t/new/f", UPLOAD)).code()).isIn(IN_THE_WAY);
    assertThat(failure(() -> client.beginUploads(List.of("/m/t/new/f"))).code()).isIn(IN_THE_WAY);
    assertThat(failure(() -> client.createDirectory("/m/t/new/d", PARENTS)).code())
        .isIn(IN_THE_WAY);

    assertThat(keys()).isEqualTo(before);
  }

  /** MinIO would list the object, and no longer the files of the directory. */
  @Test
  void noDirectoryTakesTheNameOfAnOpenUpload() {
    ManualTimeSource time = new ManualTimeSource(System.currentTimeMillis());
    master.withClusterTime(time);
    start("d/f");
    client.createFile("/m/x", UPLOAD);

    assertThat(
            Stream.<Runnable>of(
                () -> client.createFile("/m/x/f", UPLOAD),
                () -> client.createFile("/m/x/d/f", FileOptions.DEFAULT.withParents(true)),
                () -> client.beginUploads(List.of("/m/x/f")),
                () -> client.createDirectory("/m/x"),
                () -> client.createDirectory("/m/x/d", PARENTS),
                () -> client.rename("/m/d", "/m/x", false)))
        .allSatisfy(call -> assertThat(failure(call).code()).isIn(IN_THE_WAY));
    assertThat(keys()).containsExactly("d/f");

    // The writer may be dead, and must not block the name for a day.
    time.advance(Duration.ofSeconds(61));
    upload("x/f");
  }

  /** All writers wait for the lock on the table's directory, which the first one creates. */
  @Test
  void theWritersOfANewTableDoNotTakeTurns() {
    master.caching();
    start("other");
    int writers = 6;
    CountDownLatch atStore = new CountDownLatch(writers - 1);
    s3.between((request, store) -> {
      String prefix = request.query().getOrDefault("prefix", "");
      if (prefix.equals("t")) {
        await().until(() -> master.leadership().locks().snapshot(writers).waiting() == writers - 1);
      } else if (prefix.startsWith("t/")) {
        atStore.countDown();
        await().until(() -> atStore.getCount() == 0);
      }
      return store.get();
    });

    IntStream.range(0, writers)
        .mapToObj(day -> client.async().createFile("/m/t/day=" + day + "/f", UPLOAD))
        .toList()
        .forEach(CompletableFuture::join);

    CountOptions known = CountOptions.DEFAULT.withSkipSync(true);
    assertThat(client.count("/m/t", known).value().getDirectories()).isEqualTo(1 + writers);
  }
}
