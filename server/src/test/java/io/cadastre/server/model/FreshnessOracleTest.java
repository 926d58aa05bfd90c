package io.cadastre.server.model;

import static io.cadastre.server.model.StoreValue.ABSENT;
import static io.cadastre.server.model.StoreValue.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.api.proto.LoadType;
import io.cadastre.server.model.FreshnessOracle.Call;
import io.cadastre.server.model.FreshnessOracle.Outcome;
import io.cadastre.server.model.FreshnessOracle.StoreChange;
import io.cadastre.server.model.FreshnessOracle.Tolerance;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the oracle must still reject beside the cases that it allows. */
class FreshnessOracleTest {
  private static final StoreValue FILE = StoreValue.file(1, "one");
  private static final Tolerance ANY = new Tolerance(FreshnessOracle.ANY_AGE, LoadType.ONCE);
  private static final Tolerance NOW = new Tolerance(0, LoadType.ONCE);

  private long nanos;
  private long changes;
  private final FreshnessOracle oracle =
      new FreshnessOracle(
          new Invariants(),
          () -> nanos,
          Map.of(
              "", DIRECTORY, "a", DIRECTORY, "a/f", FILE, "a/g", ABSENT, "b", ABSENT, "b/f", ABSENT,
              "b/g", ABSENT),
          true);

  @Test
  void anEntryIsJudgedByTheIntervalOfItsDirectory() {
    change(Map.of("a/f", ABSENT), false);
    Map<String, StoreValue> stale = Map.of("a", DIRECTORY, "a/f", FILE);
    read(NOW, ANY, stale);
    assertRejected("FRESH", () -> read(ANY, NOW, stale));
  }

  @Test
  void loadTypeAlwaysMustShowNewEntriesAndMayShowDeletedOnes() {
    change(Map.of("a/f", ABSENT, "a/g", FILE), false);
    Tolerance always = new Tolerance(FreshnessOracle.ANY_AGE, LoadType.ALWAYS);
    read(ANY, always, Map.of("a", DIRECTORY, "a/f", FILE));
    assertRejected("FRESH", () -> read(ANY, always, Map.of("a", DIRECTORY, "a/g", ABSENT)));
  }

  @Test
  void loadTypeAlwaysMayMissNewEntriesOnlyBelowAKnownFile() {
    change(Map.of("b", FILE), false);
    change(Map.of("b", DIRECTORY, "b/f", FILE), false);
    Tolerance always = new Tolerance(FreshnessOracle.ANY_AGE, LoadType.ALWAYS);
    read(always, always, Map.of("b", FILE, "b/f", ABSENT));
    assertRejected("FRESH", () -> read(always, always, Map.of("b/f", ABSENT)));
  }

  @Test
  void loadTypeNeverExcusesOnlyAbsencesInItsOwnDirectory() {
    Tolerance never = new Tolerance(FreshnessOracle.ANY_AGE, LoadType.NEVER);
    Map<String, StoreValue> empty = Map.of("a", DIRECTORY, "a/f", ABSENT);
    read(ANY, never, empty);
    assertRejected("FRESH", () -> read(never, ANY, empty));
    assertRejected("FRESH", () -> read(ANY, never, Map.of("a", DIRECTORY, "a/g", FILE)));
  }

  @Test
  void aLateAnnouncementOfACallReachesTheDestinationOfARename() {
    StoreChange deleted = change(Map.of("a/f", ABSENT), false);
    oracle.begin(Call.rename("a", "b"));
    StoreChange renamed = change(Map.of("a", ABSENT, "b", DIRECTORY), true);
    oracle.end(Outcome.DONE);
    oracle.announce(renamed);
    Map<String, StoreValue> stale = Map.of("b", DIRECTORY, "b/f", FILE);
    read(ANY, ANY, stale);
    oracle.announce(deleted);
    assertRejected("ANNOUNCED", () -> read(ANY, ANY, stale));
  }

  @Test
  void anEmptyWindowMayMissNewEntriesOnlyWhileItsPathMayBeAFile() {
    Tolerance always = new Tolerance(FreshnessOracle.ANY_AGE, LoadType.ALWAYS);
    Runnable window =
        () ->
            oracle.check(
                oracle.beginRead("b", path -> always),
                Map.of("b/f", ABSENT),
                path -> true,
                "a window");
    change(Map.of("b", FILE), false);
    change(Map.of("b", DIRECTORY, "b/f", FILE), false);
    window.run();
    read(always, always, Map.of("b", DIRECTORY));
    assertRejected("FRESH", window);
  }

  @Test
  void aRemovedDirectoryStaysOnlyWithAKeyWhoseEventIsLost() {
    oracle.announce(outside(Map.of("a/g", FILE, "b", DIRECTORY, "b/f", FILE)));
    outside(Map.of("a/f", ABSENT));
    oracle.announce(outside(Map.of("a", ABSENT, "a/g", ABSENT, "b", ABSENT, "b/f", ABSENT)));
    read(ANY, ANY, Map.of("a", DIRECTORY));
    assertRejected("ANNOUNCED", () -> read(ANY, ANY, Map.of("a/g", FILE)));
    assertRejected("ANNOUNCED", () -> read(ANY, ANY, Map.of("b", DIRECTORY)));
  }

  private StoreChange outside(Map<String, StoreValue> values) {
    return record(new StoreChange(++changes, values, false), false);
  }

  private StoreChange change(Map<String, StoreValue> values, boolean own) {
    return record(new StoreChange(++changes, values, true), own);
  }

  private StoreChange record(StoreChange change, boolean own) {
    oracle.changed(change, own);
    nanos++;
    return change;
  }

  private void read(Tolerance ofRoot, Tolerance below, Map<String, StoreValue> shown) {
    oracle.check(
        oracle.beginRead("", path -> path.isEmpty() ? ofRoot : below),
        shown,
        path -> true,
        "a read");
  }

  private static void assertRejected(String invariant, Runnable read) {
    assertThatThrownBy(read::run).hasMessageStartingWith(invariant + ":");
  }
}
