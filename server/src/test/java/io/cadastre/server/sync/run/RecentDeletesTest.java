package io.cadastre.server.sync.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RecentDeletesTest {
  private static final long HOUR = 3_600_000;
  private static final long MOUNT = 1;

  private final RecentDeletes recent = new RecentDeletes();
  private SyncSettings.Guard guard = new SyncSettings.Guard(10, 0.5, HOUR);

  /** A run at a time deletes entries that were created at another. Returns whether it may. */
  private boolean deletes(long millis, long size, long count, long createdMillis) {
    long key = Objects.requireNonNullElse(recent.times(MOUNT).ceiling(createdMillis), millis);
    RecentDeletes.Loss own = new RecentDeletes.Loss(millis, size, count);
    return recent.add(MOUNT, own, new TreeMap<>(Map.of(key, count)), guard).isEmpty();
  }

  @Test
  void runsAddUpToTheLimitOfOne() {
    assertThat(deletes(1, 100, 30, 0)).isTrue();
    assertThat(deletes(2, 70, 20, 0)).isTrue();
    assertThat(deletes(3, 50, 1, 0)).isFalse();

    recent.forget(MOUNT);
    assertThat(deletes(4, 50, 1, 0)).isTrue();
  }

  @Test
  void filesThatComeAndGoDoNotAddUp() {
    for (long run = 1; run < 1_000; run++) {
      assertThat(deletes(10 * run, 100, 40, 10 * run - 5)).isTrue();
    }
    assertThat(recent.times(MOUNT)).hasSizeLessThanOrEqualTo(32);
  }

  @Test
  void entriesThatWereLoadedAfterAnEarlierDeleteAreGuardedToo() {
    assertThat(deletes(1, 5, 1, 0)).isTrue();
    assertThat(deletes(3, 100, 30, 2)).isTrue();
    assertThat(deletes(4, 70, 30, 2)).isFalse();
  }

  @Test
  void aMountThatHasGrownIsJudgedByItsNewSize() {
    assertThat(deletes(1, 120, 1, 0)).isTrue();
    assertThat(deletes(3, 519, 110, 0)).isTrue();
    assertThat(deletes(4, 409, 150, 2)).isFalse();
  }

  @Test
  void deletesCountForOnePeriod() {
    assertThat(deletes(1, 100, 30, 0)).isTrue();
    assertThat(deletes(HOUR, 70, 30, 0)).isFalse();
    assertThat(deletes(HOUR + 1, 70, 30, 0)).isTrue();
  }

  @Test
  void withoutAPeriodEachRunIsJudgedAlone() {
    guard = new SyncSettings.Guard(10, 0.5, 0);

    assertThat(deletes(1, 100, 50, 0)).isTrue();
    assertThat(deletes(1, 50, 25, 0)).isTrue();
    assertThat(deletes(1, 25, 13, 0)).isFalse();
  }
}
