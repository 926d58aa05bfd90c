package io.cadastre.server.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.inode.proto.InodeBody;
import io.cadastre.core.inode.proto.InodeKind;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.core.testing.ManualTimeSource;
import io.cadastre.daemon.metrics.MetricNames;
import io.cadastre.daemon.metrics.Metrics;
import io.cadastre.server.state.cache.DirectoryEntry;
import io.cadastre.server.state.cache.InodeAccess;
import io.cadastre.server.transaction.KeyHistory.PageFile;
import io.cadastre.server.transaction.KeyHistory.Servable;
import io.cadastre.server.transaction.access.Resolution;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which reads a gateway refuses, above all while the history is full. */
class KeyHistoryTest {
  /** Holds about 50 pages and 20 resizes. */
  private static final long SMALL = 20_000;

  private static final long DIRECTORY = 2;

  private final ManualTimeSource time = new ManualTimeSource();
  private final Metrics metrics = new Metrics();
  private KeyHistory history = new KeyHistory(SMALL, time, metrics);
  private long nextId = 1_000;

  /** An object, and the row that the namespace has for it. */
  private final class File {
    final long id = nextId++;
    final long directory;
    final long createdMillis = tick();
    long changedMillis = createdMillis;
    long knownSize = 100;
    long size = 100;
    long modifiedMillis = createdMillis;

    File(long directory) {
      this.directory = directory;
    }

    File replaced() {
      size++;
      modifiedMillis = tick();
      return this;
    }

    void sync() {
      changedMillis = tick();
      history.resized(directory, id, knownSize);
      knownSize = size;
    }

    Resolution resolution() {
      InodeBody.Builder body = InodeBody.newBuilder().setId(id).setKind(InodeKind.FILE);
      InodeAccess access = new InodeAccess("admin", "admin", 0755);
      return new Resolution(
          NamespacePath.of("/" + directory + "/" + id),
          List.of(
              new DirectoryEntry(InodeRow.ROOT_ID, access, 0),
              new DirectoryEntry(directory, access, 0)),
          InodeRow.encode(
              0, changedMillis, body.setSize(knownSize).setCreatedMillis(createdMillis).build()));
    }

    boolean isRefused(String user) {
      return isRefused(user, Servable.NOW);
    }

    /** The gateway's rule: another length was shown, although the object is older than the page. */
    boolean isRefused(String user, Servable servable) {
      long now = tick();
      return history
          .shown(user, resolution(), servable, now)
          .filter(shown -> shown.size() != size && now - modifiedMillis >= shown.age().toMillis())
          .isPresent();
    }
  }

  private long tick() {
    time.advance(Duration.ofMillis(3));
    return time.wallMillis();
  }

  private void list(String user, long directory, File... shown) {
    tick();
    history.began(user, directory, false);
    page(user, directory, true, shown);
  }

  private void page(String user, long directory, boolean first, File... shown) {
    tick();
    history.served(
        user,
        List.of(directory),
        List.of(shown).stream().map(file -> new PageFile(file.id, file.knownSize)).toList(),
        first);
  }

  private void fillWithPages() {
    long before = forgotten("page");
    LongStream.range(0, 200).forEach(i -> list("crawler", nextId++));
    assertThat(forgotten("page")).isGreaterThan(before);
  }

  private long forgotten(String kind) {
    return metrics.counter(MetricNames.KEY_HISTORY_FORGOTTEN, kind).getCount();
  }

  @Test
  void aFullHistoryRemembersTheNewestPage() {
    fillWithPages();
    File file = new File(DIRECTORY).replaced();
    list("presto", DIRECTORY, file);
    file.sync();
    assertThat(file.isRefused("presto")).isTrue();
    assertThat(file.isRefused("bystander")).isFalse();
  }

  @Test
  void aForgottenPageCountsAsStaleUntilItsUserListsAgainOrTheResizeExpires() {
    File file = new File(DIRECTORY).replaced();
    list("presto", DIRECTORY, file);
    fillWithPages();
    file.sync();
    assertThat(file.isRefused("presto")).isTrue();

    list("presto", DIRECTORY, file);
    fillWithPages();
    assertThat(file.isRefused("presto")).isFalse();
    assertThat(file.isRefused("bystander")).isTrue();
    time.advance(Duration.ofMinutes(15));
    assertThat(file.isRefused("bystander")).isFalse();
  }

  @Test
  void pagesThatAreEvictedAfterAResizeRefuseOnlyTheirOwnUser() {
    File file = new File(DIRECTORY).replaced();
    list("presto", DIRECTORY, file);
    file.sync();
    fillWithPages();
    assertThat(file.isRefused("presto")).isTrue();
    assertThat(file.isRefused("bystander")).isFalse();
  }

  @Test
  void aForgottenResizeRefusesOnlyFilesThatHaveChangedSinceThePage() {
    File file = new File(DIRECTORY).replaced();
    File unchanged = new File(DIRECTORY);
    list("presto", DIRECTORY, file, unchanged);
    file.sync();
    IntStream.range(0, 50).forEach(i -> new File(DIRECTORY).replaced().sync());
    assertThat(forgotten("resize")).isPositive();

    assertThat(file.isRefused("presto")).isTrue();
    assertThat(unchanged.isRefused("presto")).isFalse();
    assertThat(file.isRefused("bystander")).isFalse();
    list("presto", DIRECTORY, file, unchanged);
    assertThat(file.isRefused("presto")).isFalse();
  }

  @Test
  void writesAreWeighedByTheirPathsAndTheOldestIsForgotten() {
    NamespacePath first = NamespacePath.of("/first");
    List<NamespacePath> longer =
        IntStream.range(0, 6).mapToObj(i -> NamespacePath.of("/" + "x".repeat(250) + i)).toList();
    history.written(List.of(first));
    history.written(longer);
    assertThat(history.wasWritten(first)).isFalse();
    assertThat(history.wasWritten(longer.get(5))).isTrue();
    assertThat(forgotten("write")).isPositive();
  }

  @Test
  void aPageThatWasReadBeforeAResizeWasAppliedIsStale() {
    File file = new File(DIRECTORY).replaced();
    history.resized(DIRECTORY, file.id, file.knownSize);
    list("presto", DIRECTORY, file);
    file.knownSize = file.size;
    assertThat(file.isRefused("presto")).isTrue();
  }

  @Test
  void aNewTermAssumesPagesOnlyOfFilesThatCanHaveBeenServed() {
    File file = new File(DIRECTORY).replaced();
    history = new KeyHistory(SMALL, time, metrics);
    file.sync();
    assertThat(file.isRefused("presto", Servable.EARLIER)).isTrue();
    assertThat(file.isRefused("presto", Servable.NEVER)).isFalse();

    File loadedLater = new File(DIRECTORY).replaced();
    loadedLater.modifiedMillis = 0;
    loadedLater.sync();
    assertThat(loadedLater.isRefused("presto")).isFalse();
  }

  @Test
  void noStalePlanIsMissedAndNoRerunIsRefusedWhateverIsForgotten() {
    Random random = new Random(1);
    List<File> files = IntStream.range(0, 120).mapToObj(i -> new File(2 + i / 3)).toList();
    // The files whose old length a user has seen, with the length that they had in the store.
    Map<String, Map<File, Long>> stale = new HashMap<>();
    Map<String, Long> listedMillis = new HashMap<>();
    int checked = 0;
    for (int step = 0; step < 8_000; step++) {
      String user = "user" + random.nextInt(4);
      Map<File, Long> seen = stale.computeIfAbsent(user, unused -> new HashMap<>());
      File file = files.get(random.nextInt(files.size()));
      int action = random.nextInt(5);
      if (action == 0) {
        file.replaced();
      } else if (action == 1 && file.knownSize != file.size) {
        file.sync();
      } else if (action == 2) {
        seen.keySet().removeIf(other -> other.directory == file.directory);
        list(user, file.directory, file);
        listedMillis.put(user + "/" + file.directory, time.wallMillis());
        assertThat(file.isRefused(user)).as("step %d", step).isEqualTo(file.knownSize != file.size);
      } else if (action > 2) {
        page(user, file.directory, false, file);
      }
      if (action >= 2) {
        boolean older =
            file.modifiedMillis < listedMillis.getOrDefault(user + "/" + file.directory, 0L);
        seen.compute(file, (same, old) -> older && file.knownSize != file.size ? file.size : null);
      }
      for (File planned : seen.keySet()) {
        // Replaced again, it is newer than the listing, as it could be on the bare store.
        if (seen.get(planned) == planned.size && planned.knownSize == planned.size) {
          assertThat(planned.isRefused(user)).as("step %d", step).isTrue();
          checked++;
        }
      }
    }
    assertThat(checked).isGreaterThan(1_000);
    assertThat(List.of(forgotten("page"), forgotten("resize"))).allMatch(count -> count > 100);
  }
}
