package io.cadastre.stores.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.client.FeedOptions;
import io.cadastre.client.ListOptions;
import io.cadastre.client.ListStream;
import io.cadastre.client.LoadOptions;
import io.cadastre.core.api.FeedStart;
import io.cadastre.core.api.proto.FeedChange;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.testing.Checkout;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.EventRows;
import io.cadastre.journal.record.proto.PutEventSource;
import io.cadastre.server.testing.TestMaster;
import io.cadastre.stores.events.ChangingCloud.Listed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs each row of the manual's tables of changes through listings, pages, a feed and the
 * verification of events.
 */
class StoreChangesTest {
  private static final String EVENTS = "cadastre.master.ufs.events.";

  private record Row(String change, String time, String etag, String event, boolean newContents) {
    String directory() {
      return change.replace(' ', '-') + "_";
    }
  }

  @TempDir Path directory;
  private volatile Instant now = Instant.now().minusSeconds(3_600);
  private TestMaster master;

  private static List<Row> rows(String store) throws IOException {
    return Files.readAllLines(Checkout.ROOT.resolve("docs/stores/events.md")).stream()
        .dropWhile(line -> !line.equals("## " + store))
        .dropWhile(line -> !line.startsWith("|--"))
        .skip(1)
        .takeWhile(line -> line.startsWith("|"))
        .map(line -> line.split(" *\\| *", -1))
        .map(cells ->
            new Row(
                cells[1],
                cells[2],
                cells[3],
                cells[4].replaceAll("`|,.*", ""),
                cells[5].equals("yes")))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Amazon S3",
        "Azure",
        "Azure with a hierarchical namespace",
        "Google Cloud Storage"
      })
  void eachChangeHasItsDocumentedEffect(String store) throws Exception {
    List<Row> rows = rows(store);
    assertThat(rows).hasSizeGreaterThan(5);
    master =
        TestMaster.in(directory.resolve("master"))
            .withInMemoryJournal()
            .withHttp()
            .with(EVENTS + "max.delay", "500ms")
            .with(EVENTS + "sample.interval", "0")
            // Only events correct the namespace, whatever the state of their source is.
            .with("cadastre.user.file.metadata.sync.interval", "1d");
    try (ChangingCloud cloud =
        store.startsWith("Azure")
            ? new ChangingContainer(directory, master, () -> now, store.contains("hierarchical"))
            : new ChangingBucket(directory, master, () -> now, store.startsWith("Google"))) {
      rows.forEach(row -> cloud.prepare(row.change(), row.directory()));
      cloud.prepare("overwrite", "lost");
      sync();
      master.client().feeds().create("/m", FeedOptions.DEFAULT);
      now = Instant.now().plusSeconds(3_600);
      for (Row row : rows) {
        run(cloud, row);
      }
      if (!store.startsWith("Google")) {
        assertOnlyALostEventIsEvidence(cloud);
      }
    }
  }

  private void run(ChangingCloud cloud, Row row) throws Exception {
    String position =
        master.client().feeds().read("/m", FeedStart.NOW, 1, Duration.ZERO).value().getPosition();
    cloud.assertPagesEqual(row.directory());
    cloud.change(row.change(), row.directory(), row.event());
    assertModelFollows(cloud, row);
    if (row.event().equals("none")) {
      sync();
    }
    Awaitility.await(row.change())
        .atMost(Waits.TIMEOUT)
        .untilAsserted(() -> assertThat(files()).isEqualTo(cloud.files()));
    cloud.assertPagesEqual(row.directory());
    List<FeedChange> changes =
        master.client().feeds().read("/m", position, 100, Duration.ZERO).value().getChangesList();
    assertThat(changes.stream().anyMatch(FeedChange::getNewContents))
        .as(row.change())
        .isEqualTo(row.newContents());
    sync();
  }

  private static void assertModelFollows(ChangingCloud cloud, Row row) {
    if (!row.time().isEmpty()) {
      Listed before = cloud.prepared(row.directory());
      // The name "new" sorts before "old".
      Listed after = new TreeMap<>(cloud.files()).ceilingEntry(row.directory()).getValue();
      assertThat(List.of(before.seconds() == after.seconds(), before.etag().equals(after.etag())))
          .as(row.change())
          .containsExactly(row.time().equals("same"), row.etag().equals("same"));
    }
  }

  /** Changes are judged in order, so all rows have been judged once the last one is. */
  private void assertOnlyALostEventIsEvidence(ChangingCloud cloud) throws Exception {
    long lostMillis = System.currentTimeMillis();
    cloud.change("overwrite", "lost", "none");
    sync();
    Awaitility.await()
        .atMost(Waits.TIMEOUT)
        .until(() -> source().getEvidenceMillis() >= lostMillis);
    assertThat(source().getMissed()).isEqualTo(1);
    assertThat(source().getGaps()).isEqualTo(1);
  }

  private PutEventSource source() {
    try (AppliedView view = master.view()) {
      return EventRows.all(view).get(0);
    }
  }

  private void sync() {
    master
        .client()
        .loadMetadata(
            "/m", LoadOptions.DEFAULT.withRecursive(true).withForce(true), progress -> {});
  }

  private Map<String, Listed> files() {
    Map<String, Listed> files = new TreeMap<>();
    try (ListStream pages = master.client().list("/m", ListOptions.DEFAULT.withRecursive(true))) {
      pages.forEachRemaining(page ->
          page.entries().stream()
              .filter(entry -> entry.getKind() == InodeKind.FILE)
              .forEach(file ->
                  files.put(
                      file.getPath().substring("/m/".length()),
                      new Listed(
                          file.getSize(),
                          file.getMtimeMillis() / 1_000,
                          file.getFingerprint().split("-", 2)[1]))));
    }
    return files;
  }
}
