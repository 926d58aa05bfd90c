package io.cadastre.server.cluster.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cadastre.core.error.ErrorCode;
import io.cadastre.core.error.MetadataException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StagedChangeTest {
  private static final Set<String> MEMBERS = Set.of("m1", "m2");

  private final StagedChange change = new StagedChange();

  private static Runnable failing(ErrorCode code) {
    return () -> {
      throw new MetadataException(code, code.name());
    };
  }

  @Test
  void aLongReplayIsNoFailure() {
    assertThat(change.attempt(MEMBERS, failing(ErrorCode.DEADLINE_EXCEEDED))).isFalse();
    assertThat(change.attempt(MEMBERS, failing(ErrorCode.BUSY))).isFalse();
    assertThat(change.attempt(MEMBERS, () -> {})).isTrue();

    assertThatThrownBy(() -> change.attempt(MEMBERS, failing(ErrorCode.BUSY)))
        .hasMessageContaining("BUSY");
  }

  @Test
  void anotherChangeAndAnUnreachableMasterStillFail() {
    assertThat(change.attempt(MEMBERS, failing(ErrorCode.DEADLINE_EXCEEDED))).isFalse();

    assertThatThrownBy(() -> change.attempt(Set.of("m1", "m3"), failing(ErrorCode.BUSY)))
        .hasMessageContaining("BUSY");
    assertThatThrownBy(() -> change.attempt(MEMBERS, failing(ErrorCode.UNAVAILABLE)))
        .hasMessageContaining("UNAVAILABLE");
  }
}
