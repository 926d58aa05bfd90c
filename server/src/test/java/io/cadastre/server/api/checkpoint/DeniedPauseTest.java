package io.cadastre.server.api.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import org.junit.jupiter.api.Test;

class DeniedPauseTest {
  private long seconds;
  private int sent;
  private final DeniedPause pause = new DeniedPause(() -> seconds * 1_000_000_000);

  private void failEverySecond(int duration, ErrorCode code) {
    for (int i = 0; i < duration; i++, seconds++) {
      assertThatThrownBy(() ->
              pause.call(() -> {
                sent++;
                throw new MetadataException(code, "refused");
              }))
          .hasMessageContaining("refused");
    }
  }

  @Test
  void aMasterThatWaitsToBeAddedDoesNotFloodTheAuditLog() {
    failEverySecond(8 * 60, ErrorCode.PERMISSION_DENIED);
    assertThat(sent).isBetween(8, 15);
    pause.end();
    assertThat(pause.call(() -> "invited")).isEqualTo("invited");
  }

  @Test
  void otherFailuresCauseNoPause() {
    failEverySecond(10, ErrorCode.UNAVAILABLE);
    assertThat(sent).isEqualTo(10);
  }
}
