package io.cadastre.server.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.path.NamespacePath;
import io.cadastre.server.sync.run.SyncProgress;
import org.junit.jupiter.api.Test;

class SyncReasonTest {
  @Test
  void theReasonThatIsToldIsThatOfWhatFailedAndNotOfAnOddEntryBefore() {
    SyncProgress progress = new SyncProgress();
    progress.unreadable("/m/a//b", "UNSUPPORTED", "keys with an empty component", true);
    progress.fail(NamespacePath.of("/m"), ErrorCode.STORE_UNAVAILABLE, "not in UTF-8 byte order");
    progress.fail(NamespacePath.of("/m/later"), ErrorCode.STORE_UNAVAILABLE, "another");
    assertThat(progress.firstFailure()).isEqualTo("/m: not in UTF-8 byte order");
    assertThat(progress.failures()).hasSize(3);
  }
}
