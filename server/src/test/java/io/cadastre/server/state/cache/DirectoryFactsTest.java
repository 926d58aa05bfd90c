package io.cadastre.server.state.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.inode.InodeRow;
import io.cadastre.core.testing.Waits;
import io.cadastre.journal.apply.AppliedView;
import io.cadastre.journal.apply.ApplyEngine;
import io.cadastre.journal.apply.ApplyMetrics;
import io.cadastre.journal.store.Family;
import io.cadastre.journal.store.KeyLayout;
import io.cadastre.journal.store.RocksInodeStore;
import io.cadastre.journal.store.RowCursor;
import io.cadastre.journal.store.StoreSettings;
import io.cadastre.journal.testing.RandomJournal;
import io.cadastre.journal.testing.RandomJournal.LogEntry;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies a random journal with the real applier. After each entry, the newest view and a few older
 * ones compare the cached facts of every directory with their own snapshots. A record that changes
 * a directory without reporting it fails this test.
 */
class DirectoryFactsTest {
  private static final int ENTRIES = 300;
  private static final int VIEWS = 3;

  private final Map<Long, Set<String>> namesEverSeen = new HashMap<>();

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(ints = {16, 10_000})
  void everyViewGetsWhatItsSnapshotHolds(int slots) throws Exception {
    DirectoryCache cache = new DirectoryCache(slots);
    assertThat(wrongFacts(cache)).isEmpty();
    assertThat(cache.facts().hits().sum()).isPositive();
  }

  /** Shows that the test above can fail. */
  @Test
  void aFactThatIsInsertedAfterItsInvalidationIsFound() throws Exception {
    assertThat(wrongFacts(LateInsertions.facts(10_000, BlockCache.NONE, 1))).isNotEmpty();
  }

  private List<String> wrongFacts(DirectoryCache cache) throws Exception {
    List<String> wrong = new ArrayList<>();
    Deque<AppliedView> views = new ArrayDeque<>();
    Random random = new Random(1);
    try (RocksInodeStore store =
            RocksInodeStore.open(directory, new StoreSettings(8 << 20, 4 << 20, 16 << 20));
        ApplyEngine engine = new ApplyEngine(store, "m1", ApplyMetrics.NONE, failure -> {})) {
      engine.addListener(cache);
      for (LogEntry entry : RandomJournal.log(1, ENTRIES)) {
        if (entry.entry() != null) {
          engine
              .apply(entry.term(), entry.index(), entry.entry(), null)
              .get(Waits.TIMEOUT_SECONDS, TimeUnit.SECONDS);
          views.add(engine.view());
          List<AppliedView> shuffled = new ArrayList<>(views);
          Collections.shuffle(shuffled, random);
          shuffled.forEach(view -> compare(cache, view, wrong));
          if (views.size() == VIEWS) {
            views.remove().close();
          }
        }
      }
      views.forEach(AppliedView::close);
    }
    return wrong;
  }

  private void compare(DirectoryCache cache, AppliedView view, List<String> wrong) {
    DirectoryFacts facts = cache.facts();
    try (RowCursor rows = view.scan(Family.DIRECTORIES, new byte[0], null)) {
      for (; rows.valid(); rows.next()) {
        long id = KeyLayout.idOf(rows.key());
        if (!facts.state(view, id).equals(DirectoryState.read(view, id))) {
          wrong.add("state of " + id + " at " + view.stateIndex());
        }
        long[] cached = facts.logDirectories(view, id, (at, of) -> new long[] {entries(at, of)});
        if (cached[0] != entries(view, id)) {
          wrong.add("entries of " + id + " at " + view.stateIndex());
        }
        compareRows(cache.files(), view, id, wrong);
      }
    }
  }

  private void compareRows(FileRows files, AppliedView view, long id, List<String> wrong) {
    Set<String> names = namesEverSeen.computeIfAbsent(id, unused -> new TreeSet<>());
    try (RowCursor rows = view.children(id)) {
      for (; rows.valid(); rows.next()) {
        names.add(KeyLayout.nameOf(rows.key()));
      }
    }
    for (String name : names) {
      byte[] stored = view.get(Family.CHILDREN, KeyLayout.child(id, name));
      if (!Arrays.equals(files.get(view, id, name), stored)) {
        wrong.add("row of " + id + "/" + name + " at " + view.stateIndex());
      }
    }
  }

  /** A hash of the names and ids of all entries, which is all that a fact may use of them. */
  private static long entries(AppliedView view, long id) {
    long hash = 0;
    try (RowCursor rows = view.children(id)) {
      for (; rows.valid(); rows.next()) {
        hash = (hash * 31 + Arrays.hashCode(rows.key())) * 31 + InodeRow.id(rows.value());
      }
    }
    return hash;
  }
}
