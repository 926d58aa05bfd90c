package io.cadastre.stores.bucket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cadastre.client.AttributeChanges;
import io.cadastre.client.BucketKeys;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.CompleteOptions;
import io.cadastre.client.CountOptions;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.KeyLease;
import io.cadastre.client.KeyQuery;
import io.cadastre.client.ListStream;
import io.cadastre.core.api.proto.KeyPage;
import io.cadastre.core.api.proto.KeyPage.Outcome;
import io.cadastre.core.error.ErrorCode;
import io.cadastre.server.namespace.upkeep.KeyLeaseExpirer;
import io.cadastre.server.namespace.upkeep.LeaseExpirer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that change keys directly in the bucket, under a lease. */
class S3KeyLeasesTest extends AbstractKeysTest {
  private List<String> names(String path) {
    List<String> names = new ArrayList<>();
    try (ListStream pages = client.list(path)) {
      pages.forEachRemaining(page -> page.entries().forEach(entry -> names.add(entry.getName())));
    }
    return names;
  }

  private BucketKeys as(String user) {
    return keysOf(client.withCaller(new CallerIdentity(user, List.of())), "/m");
  }

  @Test
  void aLeaseSendsNoRequestAndDirectoriesGoWithTheirLastKey() {
    startWith();
    mountKeys("/view");
    load("/", ALL);
    requests.set(0);
    leasedPut(keys, "a/b/c/f");
    assertThat(requests).hasValue(0);
    assertThat(client.count("/").value().getFiles()).isEqualTo(2);
    leasedDelete(keys, List.of("a/b/c/f"));
    assertThat(names("/m")).isEmpty();
    assertThat(names("/view")).isEmpty();
    awaitOutcome("", Outcome.SERVED);
  }

  @Test
  void theWriteOfADeadClientIsSeenUnderANewLeaderAndAfterTheExpiry() throws Exception {
    startWith("old");
    mountKeys("/view");
    load("/", ALL);
    keys.beginWrite(List.of("new/d/f")).join();
    restart();
    new KeyLeaseExpirer(Duration.ofHours(1)).runOnce(master.leadership());
    assertThat(names("/m")).containsExactly("old");
    put("new/d/f");
    assertThat(outcome("")).isEqualTo(Outcome.WRITING);
    assertThat(names("/m")).containsExactly("new", "old");
    new KeyLeaseExpirer(Duration.ZERO).runOnce(master.leadership());
    assertThat(names("/view")).containsExactly("new", "old");
    awaitOutcome("", Outcome.SERVED);
  }

  @Test
  void noWriterEndsTheLeaseOfAnother() throws Exception {
    startWith("f");
    KeyLease expired = keys.beginWrite(List.of("f")).join();
    new KeyLeaseExpirer(Duration.ZERO).runOnce(master.leadership());
    KeyLease slow = keys.beginWrite(List.of("f", "f")).join();
    assertFails(ErrorCode.FILE_STATE, expired.renew());
    expired.end().join();
    leasedPut(keys, "f");
    client.completeFile("/m/f", CompleteOptions.DEFAULT.withOverwrite(true));
    new LeaseExpirer(null, 0, 1).runOnce(master.leadership());
    slow.renew().join();
    assertThat(outcome("")).isEqualTo(Outcome.WRITING);
    assertThat(keys.checkRead("f").join()).isEmpty();
    put("f");
    slow.end().join();
    awaitOutcome("", Outcome.SERVED);
  }

  @Test
  void aThousandKeysOfTheGreatestLengthFitInOneLease() {
    String directory = ("d".repeat(250) + "/").repeat(4);
    List<String> many =
        IntStream.range(0, 1_000).mapToObj(i -> directory + "%015d".formatted(i)).toList();
    many.forEach(this::put);
    startWith("stays");
    load("/m", ALL);
    leasedDelete(keys, many);
    assertThat(names("/m")).containsExactly("stays");
  }

  @Test
  void concurrentWritersAlwaysFindTheirOwnChanges() {
    master.with("cadastre.master.metadata.sync.invalidated.rate", "200");
    startWith("stays");
    ExecutorService threads = Executors.newFixedThreadPool(3);
    try {
      AtomicInteger served = new AtomicInteger();
      IntStream.range(0, 3)
          .mapToObj(id -> CompletableFuture.runAsync(() -> writeAndList(id, served), threads))
          .toList()
          .forEach(CompletableFuture::join);
      assertThat(served).hasValueGreaterThan(30);
    } finally {
      threads.shutdownNow();
    }
    awaitOutcome("", Outcome.SERVED);
  }

  private void writeAndList(int id, AtomicInteger served) {
    Random random = new Random(id);
    String own = "t/" + id + "/";
    for (int i = 0; i < 40; i++) {
      String key = own + List.of("", "f", "d/", "d/f").get(random.nextInt(4));
      if (random.nextBoolean()) {
        leasedPut(keys, key);
      } else {
        leasedDelete(keys, List.of(key));
      }
      KeyPage page = page(KeyQuery.of(own).withDelimiter(random.nextBoolean() ? "/" : ""));
      served.addAndGet(page.getOutcome() == Outcome.SERVED ? 1 : 0);
      // These syncs overlap with the other writers.
      keys.list(KeyQuery.of("t/" + random.nextInt(3) + "/")).join();
      if (random.nextInt(5) == 0) {
        load("/m", ALL.withForce(random.nextBoolean()));
      }
    }
  }

  @Test
  void theReadOnlySwitchStopsWritesButNotTheirEnd() {
    startWith("f");
    KeyLease lease = keys.beginWrite(List.of("f")).join();
    client.readOnly().turnOn("", status -> {});
    assertFails(ErrorCode.READ_ONLY, keys.beginWrite(List.of("g")));
    assertFails(ErrorCode.READ_ONLY, keys.checkWrite("g"));
    assertFails(ErrorCode.READ_ONLY, lease.renew());
    lease.end().join();
    awaitOutcome("", Outcome.SERVED);
  }

  @Test
  void aReaderNeedsTheReadPermissionAndCanReportADifference() {
    startWith("open", "private", "closed/f");
    load("/m", ALL);
    client.setAttributes("/m/private", AttributeChanges.NONE.mode(0600));
    client.setAttributes("/m/closed", AttributeChanges.NONE.mode(0700));
    BucketKeys bob = as("bob");
    for (String key : List.of("private", "closed/f", "closed/", "closed/x//y", "/closed/f")) {
      assertFails(ErrorCode.PERMISSION_DENIED, bob.checkRead(key));
      assertFails(ErrorCode.PERMISSION_DENIED, bob.refresh(key));
    }
    assertFails(ErrorCode.PERMISSION_DENIED, bob.beginWrite(List.of("new/f")));
    assertThat(bob.checkRead("open/below").join()).isEmpty();
    awaitOutcome("", Outcome.SERVED);
    assertThat(bob.checkRead("open").join()).contains(page(KeyQuery.of("open")).getObjects(0));
    put("open");
    bob.refresh("open").join();
    assertThat(bob.checkRead("open").join()).isEmpty();
    awaitOutcome("", Outcome.SERVED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void writersKeepAccessToTheirKeysAndGainNoneToOthers(boolean inherits) {
    options.put("permissions.inherit", String.valueOf(inherits));
    startWith("home/", "tmp/unloaded");
    client.setAttributes("/m/home", AttributeChanges.NONE.owner("alice"));
    client.setAttributes("/m/tmp", AttributeChanges.NONE.mode(01777));
    assertFails(ErrorCode.PERMISSION_DENIED, as("alice").beginDelete(List.of("tmp/unloaded")));
    for (String key : List.of("home/new/d/f", "tmp/f", "tmp/new/f")) {
      leasedPut(as("alice"), key);
      load("/m", ALL.withForce(true));
      assertFails(ErrorCode.PERMISSION_DENIED, as("bob").beginDelete(List.of(key)));
      leasedDelete(as("alice"), List.of(key));
    }
  }

  @Test
  @Timeout(600) // 4,000 commits in a row
  void theBackgroundSyncLeavesWrittenKeysToTheirReaders() {
    master.with("cadastre.master.metadata.sync.invalidated.rate", "1000");
    startWith("t/old", "z/old");
    load("/m", ALL);
    List<String> written =
        IntStream.range(0, 1_000).mapToObj(i -> "t/day=" + i / 4 + "/" + i).toList();
    requests.set(0);

    written.forEach(key -> leasedPut(keys, key));
    awaitBackgroundSync("z/first");
    assertThat(requests).hasValueLessThan(5);
    assertThat(client.count("/m/t").value().getFiles()).isEqualTo(1_001);
    requests.set(0);
    written.forEach(key -> leasedDelete(keys, List.of(key)));
    awaitBackgroundSync("z/second");

    assertThat(requests).hasValueLessThan(5);
    assertThat(names("/m/t")).containsExactly("old");
  }

  /**
   * Waits for a pass that has begun after all earlier writes, and has reached the last directory.
   */
  private void awaitBackgroundSync(String key) {
    CountOptions known = CountOptions.DEFAULT.withSkipSync(true);
    long before = client.count("/m/z", known).value().getFiles();
    put(key);
    client.invalidate(List.of("/m/" + key), false);
    await().until(() -> client.count("/m/z", known).value().getFiles() > before);
  }

  @ParameterizedTest
  @CsvSource({"lease,true", "lease,false", "outside,true", "delete,true"})
  void aDirectoryKeepsItsChosenOwnershipWithoutAnyKey(String how, boolean otherKeys) {
    List<String> all = List.of("a/hr/d/f", "a/hr/f", "a/plain/f");
    startWith(all.toArray(String[]::new));
    if (otherKeys) {
      put("other");
    }
    load("/m", ALL);
    client.setAttributes("/m/a/hr", AttributeChanges.NONE.owner("alice").mode(0700));
    client.setAttributes("/m/a/hr/d", AttributeChanges.NONE.owner("alice").mode(0700));

    switch (how) {
      case "lease" -> leasedDelete(keys, all);
      case "outside" -> all.forEach(key -> bucket.remove(ROOT + key));
      default ->
          List.of("/m/a/hr/d", "/m/a/hr/f", "/m/a/plain")
              .forEach(path -> client.delete(path, DeleteOptions.DEFAULT.withRecursive(true)));
    }
    assertThat(client.exists("/m/a").value()).isTrue();
    load("/m", ALL.withForce(true));

    assertThat(names("/m/a")).containsExactly("hr");
    assertThat(names("/m/a/hr")).isEmpty();
    List.of("", "a/", "a/hr/").forEach(prefix -> page(KeyQuery.of(prefix).withDelimiter("/")));
    requests.set(0);
    client.count("/m");
    assertThat(requests).hasValue(0);
    leasedPut(as("alice"), "a/hr/new");
    assertFails(ErrorCode.PERMISSION_DENIED, as("bob").checkRead("a/hr/new"));
    awaitOutcome("", Outcome.SERVED);
  }

  @Test
  void aKeptDirectoryCanBeDeleted() {
    startWith("other");
    client.createDirectory("/m/private", DirectoryOptions.DEFAULT.withMode(0700));
    client.createDirectory("/m/usual");
    List.of("private/", "usual/").forEach(marker -> bucket.remove(ROOT + marker));
    client.invalidate(List.of("/m"), false);
    assertThat(names("/m")).containsExactly("other", "private");

    client.delete("/m/private", DeleteOptions.DEFAULT);

    assertThat(names("/m")).containsExactly("other");
    awaitOutcome("", Outcome.SERVED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"mkdir", "move a file in", "move a directory in", "rename"})
  void aKeptDirectoryWorksLikeAnyOther(String change) {
    startWith("file", "tree/f", "a/hr/f");
    client.setAttributes("/m/a/hr", AttributeChanges.NONE.mode(0700));
    leasedDelete(keys, List.of("a/hr/f"));
    assertThat(names("/m/a/hr")).isEmpty();

    switch (change) {
      case "mkdir" -> client.createDirectory("/m/a/hr/new");
      case "move a file in" -> client.rename("/m/file", "/m/a/hr/new", false);
      case "move a directory in" -> client.rename("/m/tree", "/m/a/hr/new", false);
      default -> client.rename("/m/a/hr", "/m/a/new", false);
    }

    load("/m", ALL.withForce(true));
    assertThat(names(change.equals("rename") ? "/m/a" : "/m/a/hr")).containsExactly("new");
    awaitOutcome("", Outcome.SERVED);
  }
}
