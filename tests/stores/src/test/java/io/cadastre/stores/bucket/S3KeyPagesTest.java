package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.KeyLease;
import io.cadastre.client.KeyQuery;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MountChanges;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.KeyPage.Outcome;
import io.cadastre.core.api.proto.MountEvents;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.journal.apply.OldLevels;
import io.cadastre.journal.store.Family;
import io.cadastre.ufs.s3.BucketOperation;
import io.cadastre.ufs.s3.MemoryBucket;
import io.cadastre.ufs.s3.QueueServer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** When pages of keys are served, and what they cost the store. */
class S3KeyPagesTest extends AbstractKeysTest {
  /** Writes a table as s3a does, with a marker for each partition. */
  private String[] partitions(int count, int files) {
    String[] prefixes = new String[count];
    for (int i = 0; i < count; i++) {
      prefixes[i] = "t/p=%03d/".formatted(i);
      put(prefixes[i]);
      for (int file = 0; file < files; file++) {
        put(prefixes[i] + "part-" + file);
      }
    }
    return prefixes;
  }

  @Test
  void anExactMountForwardsEveryPageAndSendsNoRequestOfItsOwn() {
    master.exact();
    String[] partitions = partitions(2, 1);
    startWith();
    load("/m/t/p=000", ALL);
    int before = requests.get();

    for (String prefix : List.of("", "t/", partitions[0], partitions[1], "absent/")) {
      assertThat(outcome(prefix)).as(prefix).isEqualTo(Outcome.DUE);
    }

    assertThat(requests).hasValue(before);
  }

  @Test
  void aFlatLoadIsServedAcrossItsRangesAndAfterARestart() {
    String[] partitions = partitions(40, 100);
    startWith("", "t/");
    load("/m", ALL);
    assertServedWithoutRequests(partitions);
    restart();
    assertServedWithoutRequests(partitions);
    assertServedWithoutRequests("", "t", "t/p=01");
  }

  @Test
  void aPageWithExcludedKeysIsNeverServed() {
    startWith("t/a/part", "t/b/part", "t/b/_temporary/0/part", "t/c/_temporary/part");
    load("/m", ALL);
    assertServedWithoutRequests("t/a/", "t/b/");
    client.updateMount("/m", MountChanges.NONE.withSet(Map.of("exclude", "_temporary")));
    load("/m", ALL.withForce(true));
    assertThat(client.count("/m").value().getFiles()).isEqualTo(2);
    assertServedWithoutRequests("t/a/");
    for (String prefix : List.of("t/b/", "t/c/", "t/b/_temporary/", "t/b/_temporary/0/")) {
      assertThat(outcome(prefix)).as(prefix).isEqualTo(Outcome.INEXACT);
    }
    assertThat(page(KeyQuery.of("t/").withDelimiter("")).getOutcome()).isEqualTo(Outcome.INEXACT);
    assertFails(ErrorCode.PERMISSION_DENIED, keys.beginWrite(List.of("t/a/_temporary/new")));
    leasedDelete(keys, List.of("t/c/_temporary/part"));
    assertThat(client.exists("/m/t/c").value()).isFalse();
  }

  @Test
  void aRepeatedScanSendsNoRequestAlsoAfterWrites() {
    String[] partitions = partitions(20, 2);
    partitions[19] = "t/absent/";
    startWith();
    for (int scan = 0; scan < 2; scan++) {
      Arrays.stream(partitions).forEach(prefix -> awaitOutcome(prefix, Outcome.SERVED));
      assertServedWithoutRequests(partitions);
      leasedPut(keys, partitions[1] + "new");
      leasedDelete(keys, List.of(partitions[2], partitions[3] + "part-0"));
      assertServedWithoutRequests(partitions[0]);
    }
  }

  @Test
  void theOutputOfAJobThatCommitsByRenamesIsServed() {
    startWith("t/old");
    for (String file : List.of("tmp/p/a", "tmp/b")) {
      client.createFile("/m/" + file, FileOptions.DEFAULT.withParents(true));
      put(file);
      client.completeFile("/m/" + file, CompleteOptions.DEFAULT);
      awaitOutcome("", Outcome.SERVED);
    }
    for (String name : List.of("p", "b")) {
      skewSeconds.addAndGet(10);
      client.rename("/m/tmp/" + name, "/m/t/" + name, false);
      awaitOutcome("", Outcome.SERVED);
    }
    deleteTree("/m/tmp");
    awaitOutcome("", Outcome.SERVED);
  }

  @Test
  void aScanReadsAheadAndKeepsTheMarkers() {
    String[] partitions = partitions(60, 2);
    master.with("cadastre.user.file.metadata.sync.interval", "1h");
    startWith();
    load("/m/t", LoadOptions.DEFAULT);
    requests.set(0);
    Arrays.stream(partitions).forEach(prefix -> awaitOutcome(prefix, Outcome.SERVED));
    assertThat(requests).hasValueLessThan(30);
  }

  @Test
  void aLargeSubtreeIsLoadedAfterItsFirstPage() {
    partitions(30, 2);
    startWith();
    load("/m/t", LoadOptions.DEFAULT);
    CompletableFuture<Void> answered = new CompletableFuture<>();
    beforeFirst(BucketOperation.LIST_OBJECTS, answered::join);
    try {
      assertThat(outcome("t/")).isEqualTo(Outcome.DUE);
    } finally {
      answered.complete(null);
    }
    awaitOutcome("t/", Outcome.SERVED);
  }

  @Test
  void aLargeDirectoryIsListedAgainOnlyAfterAsManyForwardedPages() {
    String large = partitions(1, 3_500)[0];
    startWith();
    load("/m", ALL);
    leasedPut(keys, large + "new");
    requests.set(0);
    assertThat(List.of(outcome(large), outcome(large))).containsOnly(Outcome.DUE);
    assertThat(requests).hasValue(0);
    awaitOutcome(large, Outcome.SERVED);
  }

  @Test
  void aLookupDoesNotHideAnEventForAMarkerOrAnOddKey() throws Exception {
    try (QueueServer queues = new QueueServer()) {
      String queue = queues.make("events");
      options.put("s3.events.queue", queue);
      startWith("marked/f", "odd/f");
      awaitEvents(events -> events.getGaps() == 1);
      // The mount is exact until an event has arrived.
      queues.send(queue, QueueServer.notification("ObjectCreated:Put", "bucket", ROOT + "odd/f"));
      awaitEvents(events -> events.getChanges() == 1);
      awaitOutcome("", Outcome.SERVED);
      for (String key : List.of("marked/", "odd//f")) {
        put(key);
        queues.send(queue, QueueServer.notification("ObjectCreated:Put", "bucket", ROOT + key));
      }
      awaitEvents(events -> events.getChanges() >= 3);
      client.getStatus("/m/marked");
      client.getStatus("/m/odd");
      awaitOutcome("marked/", Outcome.SERVED);
      awaitOutcome("odd/", Outcome.INEXACT);
      assertServedWithoutRequests("marked/");
    }
  }

  @Test
  void anOlderResponseDoesNotRemoveAMarker() {
    master.with("cadastre.master.metadata.sync.mark.delay", "1m");
    startWith("d/f");
    client.getStatus("/m/d/f");
    Runnable sync = () -> load("/m/d", LoadOptions.DEFAULT.withForce(true));
    AtomicBoolean first = new AtomicBoolean(true);
    s3.between((request, store) -> {
      MemoryBucket.Answer older = store.get();
      if (request.query().containsKey("delimiter") && first.getAndSet(false)) {
        put("d/");
        sync.run();
      }
      return older;
    });
    sync.run();
    assertThat(first).isFalse();
    awaitOutcome("d/", Outcome.SERVED);
  }

  @Test
  void anOlderResponseDoesNotOutdateANewerSyncOfTheSubtree() {
    master.with("cadastre.master.metadata.sync.mark.delay", "1m");
    startWith("d/f", "e/f");
    load("/m", ALL);
    ReadOptions exact = ReadOptions.DEFAULT.withSyncIntervalMillis(0);
    AtomicBoolean first = new AtomicBoolean(true);
    s3.between((request, store) -> {
      MemoryBucket.Answer older = store.get();
      if (request.query().containsKey("delimiter") && first.getAndSet(false)) {
        long millis = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > millis);
        client.count("/m", exact);
      }
      return older;
    });
    try (ListStream listing = client.list("/m/d", ListOptions.DEFAULT.withRead(exact))) {
      listing.forEachRemaining(page -> {});
    }
    assertThat(first).isFalse();

    countRequests();
    assertServedWithoutRequests("d/");
  }

  private void awaitEvents(Predicate<MountEvents> condition) {
    await().until(() -> client.listMounts().value().getMounts(0).getEvents(), condition);
  }

  @Test
  void theDirectoriesOfATableWithALogAreNeverServed() {
    startWith("t/.hoodie/1.commit", "t/p/f");
    keys = keysOf(client.withReadOptions(ReadOptions.DEFAULT.withFreshTables(true)), "/m");
    for (int i = 0; i < 2; i++) {
      assertThat(List.of(outcome("t/.hoodie/"), outcome("t/p/"))).containsOnly(Outcome.DUE);
    }
    assertThat(keys.checkRead("t/.hoodie/1.commit").join()).isEmpty();
  }

  @Test
  void aNamespaceOfAnEarlierReleaseIsListedAgainBeforeItIsServed() {
    startWith("a/", "a/f", "b/", "b/f");
    load("/m", ALL);
    master.migrateFrom(OldLevels.KEYS - 1, Family.KEYS);
    awaitOutcome("a/", Outcome.SERVED);
    load("/m", ALL.withForce(true));
    assertServedWithoutRequests("");
  }

  @Test
  void aFailingStoreIsNotShownAsEmpty() {
    startWith("a/f");
    s3.between((request, store) -> MemoryBucket.Answer.error(403, "AccessDenied"));
    assertThat(List.of(outcome(""), outcome("a/"))).containsOnly(Outcome.DUE);
  }

  @Test
  void aPageThatReachesAClosedDirectoryIsDeniedAlsoIfItIsForwarded() {
    startWith("t/a", "t/closed/f", "t/z");
    load("/m", ALL);
    client.setAttributes("/m/t/closed", AttributeChanges.NONE.mode(0700));
    awaitOutcome("t/", Outcome.SERVED);
    keys = keysOf(client.withCaller(new CallerIdentity("bob", List.of())), "/m");
    KeyQuery all = KeyQuery.of("t/");
    for (KeyQuery open : List.of(all.withLimit(1), all.withDelimiter("/"), all.withAfter("t/d"))) {
      assertThat(page(open).getOutcome()).isEqualTo(Outcome.SERVED);
    }
    for (String prefix : List.of("t/", "t/c", "t/closed/", "t/closed/absent/", "t//closed/")) {
      assertFails(ErrorCode.PERMISSION_DENIED, keys.list(KeyQuery.of(prefix)));
    }
    assertThat(page(all.withCheckOnly(true)).getCheckRange()).isTrue();
    keys.checkListed(all, Optional.of("t/a")).join();
    keys.checkListed(all.withAfter("t/d"), Optional.empty()).join();
    assertFails(ErrorCode.PERMISSION_DENIED, keys.checkListed(all, Optional.of("t/closed/")));
    assertFails(
        ErrorCode.PERMISSION_DENIED,
        keys.checkListed(all.withAfter("t/closed/a"), Optional.empty()));
  }

  @Test
  void invalidRequestsAreRefused() {
    startWith("f");
    assertFails(ErrorCode.INVALID_ARGUMENT, keys.list(KeyQuery.of("").withLimit(-1)));
    assertFails(ErrorCode.INVALID_ARGUMENT, keys.list(KeyQuery.of("x".repeat(1_025))));
    assertFails(ErrorCode.INVALID_ARGUMENT, keys.beginWrite(List.of()));
    assertFails(ErrorCode.INVALID_ARGUMENT, keys.beginDelete(Collections.nCopies(1_001, "f")));
    mountKeys("/m/nested");
    assertThat(outcome("")).isEqualTo(Outcome.INEXACT);
    assertFails(ErrorCode.PERMISSION_DENIED, keys.checkRead("nested/f"));
    client.unmount("/m/nested");
    client.unmount("/m");
    mountKeys("/m");
    assertFails(ErrorCode.NOT_FOUND, keys.list(KeyQuery.of("")));
  }

  /** Makes a file longer in the bucket, and returns its known length. */
  private long lengthen(String key) {
    write(ROOT + key, "x".repeat(100));
    return client.getStatus("/m/" + key).value().getSize();
  }

  @Test
  void aLaterPageExcusesOnlyTheFilesThatItShows() {
    startWith("t/a", "t/b", "t/c", "t/d");
    load("/m", ALL);
    long listed = lengthen("t/a");
    lengthen("t/d");
    KeyQuery query = KeyQuery.of("t/").withLimit(3);
    assertThat(keys.list(query).join().getOutcome()).isEqualTo(Outcome.SERVED);
    load("/m", ALL.withForce(true));
    assertThat(page(query.withAfter("t/c")).getOutcome()).isEqualTo(Outcome.SERVED);

    assertThat(keys.status("t/a").join().getShown().getSize()).isEqualTo(listed);
    assertThat(keys.status("t/d").join().getShown().getSize()).isEqualTo(100);
  }

  @Test
  void aSyncAfterAFailoverDoesNotHideAStalePage() {
    startWith("t/a");
    load("/m", ALL);
    long listed = lengthen("t/a");
    assertThat(keys.list(KeyQuery.of("t/")).join().getOutcome()).isEqualTo(Outcome.SERVED);
    restart();
    load("/m", ALL.withForce(true));
    assertThat(keys.status("t/a").join().getShown().getSize()).isEqualTo(listed);

    awaitOutcome("t/", Outcome.SERVED);
    assertThat(keys.status("t/a").join().getShown().getSize()).isEqualTo(100);
  }

  @Test
  void aLeasedWriteBeforeAFailoverIsNoStalePlan() {
    startWith("t/a");
    load("/m", ALL);
    KeyLease lease = keys.beginWrite(List.of("t/a")).join();
    write(ROOT + "t/a", "x".repeat(100));
    lease.end().join();
    restart();
    load("/m", ALL.withForce(true));

    assertThat(keys.status("t/a").join().getShown().getSize()).isEqualTo(100);
  }
}
