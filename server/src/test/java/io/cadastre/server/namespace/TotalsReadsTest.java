package io.cadastre.server.namespace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cadastre.client.AttributeChanges;
import io.cadastre.client.CallerIdentity;
import io.cadastre.client.DeleteOptions;
import io.cadastre.client.DirectoryOptions;
import io.cadastre.client.FileOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.client.MetadataClient;
import io.cadastre.client.MountOptions;
import io.cadastre.client.ReadOptions;
import io.cadastre.core.api.proto.CountResult;
import io.cadastre.core.api.proto.FileStatus;
import io.cadastre.core.json.JsonReader;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.testing.Lookups;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.ufs.testing.MemoryStore;
import io.cadastre.ufs.testing.StoreOperation;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads give the results of a walk from the totals. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TotalsReadsTest {
  private static final int PARTITIONS = 50;
  private static final long FUTURE = 4_000_000_000_000L;
  private static final ListOptions WITH_TOTALS = ListOptions.DEFAULT.withTotals(true);
  private static final ListOptions NEWER =
      ListOptions.DEFAULT.withRecursive(true).withSkipOlderThanMillis(FUTURE);

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<String> stores = new ArrayList<>();
  private TestMaster master;
  private MetadataClient admin;
  private MetadataClient bob;

  @BeforeAll
  void start(@TempDir Path directory) {
    master = TestMaster.in(directory).caching().withInMemoryJournal().withHttp();
    admin = master.start().client();
    bob = admin.withCaller(new CallerIdentity("bob", List.of("staff")));
    admin.exists("/");
  }

  @AfterAll
  void stop() {
    master.close();
    stores.forEach(MemoryStore::forget);
  }

  /** Mounts a table whose partition N holds one file of N bytes. */
  MemoryStore mountLake(String path, boolean flat) {
    String name = "totals-" + UUID.randomUUID();
    stores.add(name);
    MemoryStore store = MemoryStore.named(name).setFlat(flat);
    for (int i = 0; i < PARTITIONS; i++) {
      store.write("db/table/day=" + i + "/part-0", i);
    }
    admin.mount(path, store.uri(), MountOptions.DEFAULT);
    return store;
  }

  void file(String path, long size) {
    admin.createDirectory(
        NamespacePath.of(path).parent().toString(), DirectoryOptions.DEFAULT.withParents(true));
    admin.createFile(path, FileOptions.DEFAULT.withComplete(true));
    admin.setAttributes(path, AttributeChanges.NONE.size(size));
  }

  void chmod(String path, int mode) {
    admin.setAttributes(path, AttributeChanges.NONE.mode(mode));
  }

  void touch(String path, long millis) {
    admin.setAttributes(path, AttributeChanges.NONE.mtimeMillis(millis));
  }

  static CountResult count(long directories, long files, long bytes) {
    return CountResult.newBuilder()
        .setDirectories(directories)
        .setFiles(files)
        .setBytes(bytes)
        .build();
  }

  static List<FileStatus> list(MetadataClient client, String path, ListOptions options) {
    List<FileStatus> entries = new ArrayList<>();
    try (ListStream pages = client.list(path, options)) {
      pages.forEachRemaining(page -> entries.addAll(page.entries()));
    }
    return entries;
  }

  HttpResponse<String> get(String user, String target, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(master.httpAddress().resolve("/v1/" + target))
            .header("Cadastre-User", user);
    if (headers.length > 0) {
      request.headers(headers);
    }
    try {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  String etag(String target) {
    return get("admin", target).headers().firstValue("ETag").orElseThrow();
  }

  int revalidate(String user, String target, String etag) {
    return get(user, target, "If-None-Match", etag).statusCode();
  }

  @Test
  void aCountLoadsWhatIsMissingAndIncludesNestedMounts() {
    mountLake("/count", false);
    mountLake("/count/inner", true);

    assertThat(bob.count("/count").value()).isEqualTo(count(106, 100, 2 * 1225));
    assertThat(bob.count("/count/db/table/day=7/part-0").value()).isEqualTo(count(0, 1, 7));
  }

  @Test
  void aCountWithoutSyncSendsNoRequestToTheStore() {
    MemoryStore store = mountLake("/unsynced", false);
    long listings = store.requests(StoreOperation.LIST);

    assertThat(get("bob", "count?path=/unsynced&largest=1&skipSync&syncInterval=0").body())
        .contains("\"files\":0");
    assertThat(store.requests(StoreOperation.LIST)).isEqualTo(listings);
  }

  /** Each mode refuses one class of users only. */
  @ParameterizedTest
  @ValueSource(strings = {"bob:other:055", "ann:staff:705", "ann:other:754", "ann:other:751"})
  void aCountIsRefusedByAnyDirectoryBelow(String access) {
    String[] parts = access.split(":", -1);
    String top = "/refused" + parts[2];
    file(top + "/open/f", 1);
    file(top + "/a/b/closed/f", 2);
    admin.setAttributes(top + "/a/b/closed", AttributeChanges.NONE.owner(parts[0]).group(parts[1]));
    chmod(top + "/a/b/closed", Integer.parseInt(parts[2], 8));

    assertThatThrownBy(() -> bob.count(top)).hasMessageContaining("denied: " + top + "/a/b/closed");
    assertThatThrownBy(() -> list(bob, top, NEWER)).hasMessageContaining(top + "/a/b/closed");
    assertThat(list(bob, top, WITH_TOTALS).get(0).hasTotals()).isFalse();
    assertThat(admin.count(top).value()).isEqualTo(count(5, 2, 3));

    admin.setAttributes(top + "/a/b/closed", AttributeChanges.NONE.owner("bob").mode(0700));
    assertThat(bob.count(top).value()).isEqualTo(count(5, 2, 3));
  }

  @Test
  void entriesThatCannotBeReachedAreNeitherListedNorCounted() {
    file("/unreachable/d/f", 1);
    chmod("/unreachable", 0744);

    assertThatThrownBy(() -> list(bob, "/unreachable", WITH_TOTALS)).hasMessageContaining("denied");
    assertThatThrownBy(() -> bob.count("/unreachable/d")).hasMessageContaining("denied");
  }

  @Test
  void theLargestEntriesAreBoundedAndSkipOnlyWhatIsUnreadable() {
    file("/top/small/f", 1);
    file("/top/tie", 20);
    file("/top/half/f", 20);
    file("/top/half/closed/f", 500);
    file("/top/large/d/f", 30);
    chmod("/top/half/closed", 0700);

    Map<?, ?> result =
        (Map<?, ?>) JsonReader.read(get("bob", "count?path=/top&largest=3&skipUnreadable").body());

    assertThat(List.of(result.get("bytes"), result.get("entries"), result.get("unreadable")))
        .isEqualTo(List.of(71L, 4L, 1L));
    assertThat((List<?>) result.get("largest"))
        .map(entry -> (Map<?, ?>) entry)
        .map(it -> it.get("path") + " " + it.get("bytes") + " " + it.get("unreadable"))
        .containsExactly("/top/large 30 0", "/top/half 20 1", "/top/tie 20 0");
    assertThat(get("bob", "count?path=/top&largest=3").statusCode()).isEqualTo(403);
    assertThat(get("bob", "count?path=/top/half/closed&skipUnreadable").statusCode())
        .isEqualTo(403);
    assertThat(get("bob", "count?path=/top&largest=1001").body())
        .contains("largest", "expected 0 to 1000, got 1001");
  }

  @Test
  void aTimeThatAUserSetIsFoundAfterARename() {
    file("/elsewhere/moved/deep/f", 1);
    file("/newer/a/b/f", 1);
    file("/newer/c/dir/f", 1);
    touch("/elsewhere/moved/deep/f", FUTURE);
    touch("/newer/c/dir", FUTURE);
    admin.rename("/elsewhere/moved", "/newer/a/b/moved", false);

    assertThat(list(bob, "/newer", NEWER.withPageEntries(1)))
        .filteredOn(entry -> entry.getMtimeMillis() >= FUTURE)
        .map(FileStatus::getPath)
        .containsExactly("/newer/a/b/moved/deep/f", "/newer/c/dir");
  }

  @Test
  void anEtagHoldsUntilAListedEntryChanges() {
    file("/etag/a/b/f", 1);
    file("/etag/z/closed/f", 1);
    chmod("/etag/z/closed", 0700);
    String flat = "list?path=/etag";
    String tree = flat + "&recursive";
    String ofFlat = etag(flat);
    String ofTree = etag(tree);
    file("/beside", 1);
    assertThat(revalidate("admin", tree, ofTree)).isEqualTo(304);
    assertThat(revalidate("bob", tree, ofTree)).isEqualTo(403);

    chmod("/etag/a/b/f", 0600);
    assertThat(revalidate("admin", tree, ofTree)).isEqualTo(200);
    assertThat(revalidate("admin", flat, ofFlat)).isEqualTo(304);

    ofTree = etag(tree);
    admin.delete("/etag/a/b/f", DeleteOptions.DEFAULT);
    assertThat(revalidate("admin", tree, ofTree)).isEqualTo(200);
    admin.delete("/etag/a/b", DeleteOptions.DEFAULT);
    assertThat(revalidate("admin", flat, ofFlat)).isEqualTo(200);
  }

  private Lookups lookups() {
    return new Lookups(master.raft().store()::viewReads);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCountOnALoadedMountTakesAFewLookups(boolean flat) {
    String top = "/loaded-" + flat;
    mountLake(top, flat);
    admin.loadMetadata(top, LoadOptions.DEFAULT.withRecursive(true), progress -> {});

    for (String path : List.of(top, top + "/db/table", top + "/db/table/day=1")) {
      // The directory's row, its invalidations, and its totals.
      lookups().assertAtMost(3, () -> bob.count(path));
    }
  }

  @Test
  void aListingCarriesTotalsThatAreAsFreshAsACount() {
    MemoryStore store = mountLake("/listed", true);
    assertThat(list(bob, "/listed", WITH_TOTALS).get(0).getTotals()).isEqualTo(count(52, 50, 1225));

    store.write("db/table/day=1/part-1", 5);
    ListOptions now = WITH_TOTALS.withRead(ReadOptions.DEFAULT.withSyncIntervalMillis(0));
    assertThat(list(bob, "/listed", now).get(0).getTotals()).isEqualTo(count(52, 51, 1230));
  }

  @Test
  void aResumedListingHasTotalsOnlyIfItBeganWithThem() {
    file("/resumed/a/f", 1);
    file("/resumed/b/f", 2);
    for (boolean began : List.of(false, true)) {
      ByteString token;
      try (ListStream pages =
          admin.list("/resumed", ListOptions.DEFAULT.withTotals(began).withPageEntries(1))) {
        token = pages.next().resumeToken();
      }
      assertThat(
              list(admin, "/resumed", WITH_TOTALS.withResumeToken(token).withAllowNewerView(true)))
          .map(FileStatus::hasTotals)
          .containsExactly(began);
    }
  }

  @Test
  void aListingSkipsSubtreesWithNothingNewer() {
    file("/skip/new/f", 1);
    file("/skip/old/d/f", 1);
    touch("/skip/new/f", FUTURE);

    assertThat(list(bob, "/skip", NEWER))
        .map(FileStatus::getPath)
        .containsExactly("/skip/new", "/skip/new/f", "/skip/old");
  }

  @Test
  void anEtagIsCheckedWithoutAWalk() {
    mountLake("/tagged", true);
    String tree = "list?path=/tagged&recursive";
    String etag = etag(tree);
    file("/unrelated", 1);

    lookups().assertAtMost(6, () -> assertThat(revalidate("bob", tree, etag)).isEqualTo(304));
  }
}
