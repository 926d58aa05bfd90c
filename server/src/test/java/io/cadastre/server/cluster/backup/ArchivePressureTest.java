package io.cadastre.server.cluster.backup;

import static io.cadastre.server.cluster.backup.ArchivePressure.STALL_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ArchivePressureTest {
  private final ArchivePressure pressure = new ArchivePressure();

  @Test
  void loadsWaitForASlowRepositoryAsLongAsItAcceptsFiles() {
    pressure.began(0);
    assertThat(pressure.shouldLoadsWait(1)).isFalse();

    pressure.backlog(true);
    for (long now = 0; now < 10 * STALL_NANOS; now += STALL_NANOS / 2) {
      assertThat(pressure.shouldLoadsWait(now)).isTrue();
      pressure.advanced(now);
    }
  }

  @Test
  void retriesAgainstABrokenRepositoryDoNotKeepLoadsWaiting() {
    pressure.backlog(true);
    pressure.began(0);
    pressure.began(STALL_NANOS - 1);

    assertThat(pressure.shouldLoadsWait(STALL_NANOS - 1)).isTrue();
    assertThat(pressure.shouldLoadsWait(STALL_NANOS)).isFalse();

    pressure.advanced(5 * STALL_NANOS);
    assertThat(pressure.shouldLoadsWait(5 * STALL_NANOS)).isTrue();
  }

  @Test
  void thePauseBetweenRoundsIsNoStall() {
    pressure.began(0);
    pressure.ended();
    pressure.backlog(true);

    assertThat(pressure.shouldLoadsWait(5 * STALL_NANOS)).isTrue();
  }
}
